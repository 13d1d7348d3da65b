//! One node's reply to CLUSTER NODES.

use std::collections::BTreeMap;

use hashslot_base::{NodeId, Slot, SlotRange};
use hashslot_node::Opinion;
use hashslot_sim::cluster_nodes::Entry;

use crate::names::printable;

pub struct Table {
    /// The time of the poll that has read the table.
    pub time_ms: u64,
    pub text: String,
    /// The entries, without those in handshake, whose ids are provisional.
    pub rows: BTreeMap<NodeId, Row>,
    /// The node's open slots, each with whether it is importing, and the other node of the move.
    pub open: Vec<(Slot, bool, Option<NodeId>)>,
}

#[derive(Clone)]
pub struct Row {
    /// `HOST:PORT`; `None` if the node's IP address is unknown.
    pub address: Option<String>,
    pub hostname: Option<String>,
    pub is_replica: bool,
    pub master: Option<NodeId>,
    pub opinion: Opinion,
    pub epoch: u64,
    pub slots: Vec<SlotRange>,
}

impl Table {
    /// Returns `None` if a line is malformed, or if the table is not that of the node `id`.
    pub fn read(text: &str, id: NodeId, time_ms: u64) -> Option<Table> {
        let lines = text.lines().filter(|line| !line.trim().is_empty());
        let entries: Vec<Entry> = lines.map(Entry::parse).collect::<Option<_>>()?;
        let members = || entries.iter().filter(|entry| !entry.has("handshake"));
        let own = members().find(|entry| entry.id == id && entry.has("myself"))?;
        let open = (own.open_slots.iter())
            .map(|open| (open.slot, open.is_importing, NodeId::parse(open.peer.as_bytes())));
        let rows = members().map(|entry| (entry.id, Row::new(entry))).collect();
        Some(Table { time_ms, text: text.to_owned(), rows, open: open.collect() })
    }
}

impl Row {
    fn new(entry: &Entry) -> Row {
        let address = entry.client_and_bus().map(|(client, _)| client);
        let has_host = |at: &&str| at.rsplit_once(':').is_some_and(|(host, _)| !host.is_empty());
        let hostname = entry.address.split(',').nth(1).filter(|name| !name.is_empty());
        Row {
            address: address.filter(has_host).map(printable),
            hostname: hostname.map(printable),
            is_replica: entry.has("slave"),
            master: entry.master,
            opinion: match (entry.has("fail"), entry.has("fail?")) {
                (true, _) => Opinion::Fail,
                (false, true) => Opinion::Pfail,
                (false, false) => Opinion::Ok,
            },
            epoch: entry.config_epoch,
            slots: entry.slots.iter().copied().filter(|range| range.first <= range.last).collect(),
        }
    }
}
