//! A node as the tool knows it, parsed from a line of CLUSTER NODES.

use std::fmt;
use std::net::Ipv4Addr;

use hashslot_base::{Slot, SlotSet};

use crate::client::{Endpoint, resolve};
use crate::cluster_nodes::Entry;
use crate::redis_cli::options::Address;

const BUS_OFFSET: u32 = 10_000;

#[derive(Clone, Debug)]
pub(super) struct Node {
    pub id: String,
    /// The address that the output shows.
    pub address: Address,
    pub endpoint: Endpoint,
    pub bus_port: u32,
    /// The flags without `myself`.
    pub flags: Vec<String>,
    pub is_myself: bool,
    pub is_connected: bool,
    /// The ID of its master, if it is a replica.
    pub master: Option<String>,
    pub slots: SlotSet,
    /// Its migrating slots, each with the ID of the target.
    pub migrating: Vec<(Slot, String)>,
    pub importing: Vec<Slot>,
    /// The number of reachable nodes that replicate it.
    pub replicas: usize,
}

impl Node {
    /// Creates a node of which only the address on the command line is known.
    pub fn at(address: &Address, endpoint: Endpoint) -> Node {
        Node {
            id: String::new(),
            address: address.clone(),
            endpoint,
            bus_port: 0,
            flags: Vec::new(),
            is_myself: false,
            is_connected: true,
            master: None,
            slots: SlotSet::default(),
            migrating: Vec::new(),
            importing: Vec::new(),
            replicas: 0,
        }
    }

    /// Parses a line of CLUSTER NODES.
    pub fn parse(line: &str) -> Option<Node> {
        let entry = Entry::parse(line)?;
        let (client, bus_port) = entry.client_and_bus()?;
        let address = Address::parse(client)?;
        let ip = resolve(&address.host, Ipv4Addr::LOCALHOST)?;
        let open = |is_importing| {
            entry.open_slots.iter().filter(move |open| open.is_importing == is_importing)
        };
        let numbers =
            entry.slots.iter().flat_map(|range| range.first.number()..=range.last.number());
        let flags = entry.flags.iter().filter(|flag| **flag != "myself");
        let master = || entry.master.map_or("-".to_owned(), |id| id.to_string());
        Some(Node {
            id: entry.id.to_string(),
            bus_port,
            flags: flags.map(|&flag| flag.to_owned()).collect(),
            is_myself: entry.has("myself"),
            is_connected: entry.is_connected,
            master: entry.has("slave").then(master),
            slots: numbers.filter_map(|number| Slot::new(number.into())).collect(),
            migrating: open(false).map(|open| (open.slot, open.peer.to_owned())).collect(),
            importing: open(true).map(|open| open.slot).collect(),
            ..Node::at(&address, Endpoint::new(ip, address.port))
        })
    }

    /// Takes over what the node says about itself. It stays a replica if a peer has said so.
    pub fn update(&mut self, own: Node) {
        let (address, endpoint) = (self.address.clone(), self.endpoint);
        let master = own.master.clone().or(self.master.take());
        *self = Node { address, endpoint, master, ..own };
    }

    pub fn has_flag(&self, flag: &str) -> bool {
        self.flags.iter().any(|name| name == flag)
    }

    pub fn is_master(&self) -> bool {
        self.master.is_none()
    }

    /// Returns the ID of the node to which it migrates `slot`.
    pub fn migrates(&self, slot: Slot) -> Option<&str> {
        self.migrating.iter().find(|(open, _)| *open == slot).map(|(_, target)| &**target)
    }

    /// Returns the arguments of CLUSTER MEET that name this node.
    pub fn meet_arguments(&self) -> String {
        let (ip, port) = (self.endpoint.ip(), self.endpoint.port());
        match self.bus_port == u32::from(port) + BUS_OFFSET {
            true => format!("{ip} {port}"),
            false => format!("{ip} {port} {}", self.bus_port),
        }
    }

    /// Formats the node's entry in a listing, with each line indented.
    pub fn describe(&self, indent: &str) -> String {
        let Node { id, slots, replicas, .. } = self;
        let role = if self.is_master() { 'M' } else { 'S' };
        let (ranges, count, flags) = (slot_ranges(slots), slots.len(), self.flags.join(","));
        let relation = match &self.master {
            Some(master) => format!("\n{indent}   replicates {master}"),
            None if *replicas > 0 => format!("\n{indent}   {replicas} additional replica(s)"),
            None => String::new(),
        };
        format!(
            "{indent}{role}: {id} {self}\n{indent}   slots:{ranges} ({count} slots) {flags}\
             {relation}"
        )
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

/// Formats slots as `[0-99],[101]`.
pub(super) fn slot_ranges(slots: &SlotSet) -> String {
    joined(slots.ranges().iter().map(|range| format!("[{range}]")))
}

/// Joins items with commas.
pub(super) fn joined(items: impl IntoIterator<Item = impl ToString>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(",")
}
