//! The displayed nodes, and the commands that the sandbox's forms put together for them.
//!
//! A click or a drag only names its move, and the lab builds the steps.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddrV4};

use hashslot_base::{Slot, SlotRange, push_quoted};
use hashslot_lesson::level::gesture_lines::{self, manage};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::ViewState;
use crate::browser::locale;

/// The port of a first node.
const FIRST_PORT: u16 = 7000;

/// The displayed nodes, as the subjects of commands.
#[derive(Clone, Copy)]
pub struct Nodes<'a>(pub &'a ViewState);

impl<'a> Nodes<'a> {
    pub fn is_cluster(self) -> bool {
        !self.0.stage.ring.is_empty() || self.0.stage.nodes.is_empty()
    }

    pub fn find(self, port: u16) -> Option<&'a NodeOnStage> {
        self.running().find(|node| node.port == port)
    }

    fn running(self) -> impl Iterator<Item = &'a NodeOnStage> {
        self.0.stage.nodes.iter().filter(|node| node.truth == ProcessStatus::Running)
    }

    fn ports(self, is_wanted: impl Fn(&NodeOnStage) -> bool) -> Vec<u16> {
        self.running().filter(|node| is_wanted(node)).map(|node| node.port).collect()
    }

    pub fn is_stranger(self, port: u16) -> bool {
        self.0.strangers.contains(&port)
    }

    /// The running nodes that could form a cluster.
    pub fn strangers(self) -> Vec<u16> {
        self.ports(|node| self.is_stranger(node.port))
    }

    /// The running servers, without strangers and Sentinels.
    pub fn members(self) -> Vec<u16> {
        self.ports(|node| !self.is_stranger(node.port) && node.role != RoleOnStage::Sentinel)
    }

    pub fn masters(self) -> Vec<u16> {
        self.ports(|node| !self.is_stranger(node.port) && node.role == RoleOnStage::Master)
    }

    /// The running masters that have slots.
    pub fn owners(self) -> Vec<u16> {
        self.ports(|node| !node.slots.is_empty())
    }

    /// The address at which a node listens.
    pub fn address(self, node: u16) -> SocketAddrV4 {
        let known = self.0.scene.location(node).and_then(|location| location.address.parse().ok());
        known.unwrap_or(SocketAddrV4::new(Ipv4Addr::LOCALHOST, node))
    }

    /// The options with which redis-cli connects to a node.
    fn server(self, node: u16) -> String {
        match self.address(node) {
            address if *address.ip() == Ipv4Addr::LOCALHOST => format!("-p {}", address.port()),
            address => format!("-h {} -p {}", address.ip(), address.port()),
        }
    }

    /// The line that sends `command` to one node.
    pub fn send(self, node: u16, command: &str) -> String {
        format!("$ redis-cli {} {command}", self.server(node))
    }

    /// The line that starts an empty node, and that node's address.
    pub fn start(self) -> (String, SocketAddrV4) {
        gesture_lines::start(self.free_port(), self.0.ports.iter().map(|&port| self.address(port)))
    }

    /// The address of a member, through which redis-cli finds the cluster.
    fn seed(self) -> Option<SocketAddrV4> {
        self.owners().into_iter().chain(self.members()).next().map(|port| self.address(port))
    }

    pub fn create(self, replicas: &str) -> String {
        let nodes: Vec<String> =
            self.strangers().into_iter().map(|port| self.address(port).to_string()).collect();
        manage(&format!("create {} --cluster-replicas {replicas} --cluster-yes", nodes.join(" ")))
    }

    pub fn join(self, node: u16) -> Option<String> {
        Some(gesture_lines::join(self.seed()?, self.address(node), None))
    }

    /// The port for a new node.
    pub fn free_port(self) -> u16 {
        let next = self.0.ports.last().map_or(FIRST_PORT, |last| last.saturating_add(1));
        let first = self.0.sandbox.as_ref().map_or(next, |sandbox| sandbox.free_port);

        // In a copy, a port that is free in the simulator can be the name of a real node.
        let names = locale::node_names();
        let is_free = |port: &u16| !names.is_taken(*port) && !self.0.ports.contains(port);
        (first..u16::MAX).find(is_free).unwrap_or(first)
    }

    /// Sets a slot to IMPORTING and MIGRATING.
    pub fn open_slot(self, slot: Slot, source: u16, target: u16) -> Vec<String> {
        vec![
            format!("{target}> CLUSTER SETSLOT {slot} IMPORTING <id {source}>"),
            format!("{source}> CLUSTER SETSLOT {slot} MIGRATING <id {target}>"),
        ]
    }

    /// The names of the machines, sorted.
    pub fn machines(self) -> BTreeSet<&'a String> {
        let used = self.0.scene.locations.iter().filter_map(|location| location.machine.as_ref());
        used.chain(&self.0.scene.empty_machines).collect()
    }

    pub fn new_machine(self) -> String {
        let (known, mut names) = (self.machines(), (1..).map(|number| format!("m{number}")));
        names.find(|name| !known.contains(name)).unwrap_or_default()
    }

    /// Reads a key from one node, without following a redirect.
    pub fn ask(self, node: u16, key: &str) -> String {
        self.send(node, &format!("GET {}", quoted(key)))
    }

    /// Moves the lowest `count` slots of `source`.
    pub fn reshard(self, source: &str, target: &str, count: &str) -> Option<String> {
        Some(gesture_lines::reshard(self.seed()?, source, target, count))
    }

    pub fn fix(self) -> Option<String> {
        Some(manage(&format!("fix {} <<< \"yes\\nyes\\nyes\"", self.seed()?)))
    }

    pub fn write(self, key: &str, value: &str) -> Option<String> {
        let replicated = |port: &u16| {
            self.running().any(|node| node.role == RoleOnStage::Replica { of: Some(*port) })
        };
        let masters = self.masters();
        let node = masters.iter().copied().find(replicated).or(masters.first().copied());
        let node = node.or(self.strangers().first().copied())?;
        let follow = if self.is_cluster() { " -c" } else { "" };
        Some(format!(
            "$ redis-cli{follow} {} SET {} {}",
            self.server(node),
            quoted(key),
            quoted(value)
        ))
    }

    /// Changes a setting of `node`, or else of every member of the cluster.
    pub fn configure(self, node: Option<u16>, name: &str, value: &str) -> Option<String> {
        let command = format!("CONFIG SET {} {}", quoted(name), quoted(value));
        match node {
            Some(node) => Some(self.send(node, &command)),
            None => Some(manage(&format!("call {} {command}", self.seed()?))),
        }
    }
}

/// Quotes the user's text, so that no part of it is syntax.
fn quoted(text: &str) -> String {
    let mut quoted = String::new();
    push_quoted(&mut quoted, text.as_bytes());
    quoted
}

pub fn slot_count(ranges: &[SlotRange]) -> u32 {
    ranges.iter().map(|range| u32::from(range.last.number() - range.first.number()) + 1).sum()
}
