//! The commands that the gestures stand for, given the displayed cluster.

use std::net::{Ipv4Addr, SocketAddrV4};

use hashslot_core::base::{SlotRange, push_quoted};
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage};

use crate::lab::ViewState;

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
    fn address(self, node: u16) -> SocketAddrV4 {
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

    /// Starts an empty node. If the nodes have IP addresses of their own, it gets the next one.
    pub fn add(self, node: u16) -> String {
        let addresses = self.0.ports.iter().map(|&port| self.address(port));
        match addresses.filter(|address| !address.ip().is_loopback()).max() {
            Some(last) => {
                let ip = Ipv4Addr::from_bits(last.ip().to_bits() + 1);
                format!("$ add node {node} at {ip}:{}", last.port())
            }
            None => format!("$ add node {node}"),
        }
    }

    /// The address of a member other than `except`, through which redis-cli finds the cluster.
    fn seed(self, except: Option<u16>) -> Option<SocketAddrV4> {
        let mut candidates = self.owners().into_iter().chain(self.members());
        candidates.find(|&port| Some(port) != except).map(|port| self.address(port))
    }

    pub fn create(self, replicas: &str) -> String {
        let nodes: Vec<String> =
            self.strangers().into_iter().map(|port| self.address(port).to_string()).collect();
        manage(&format!("create {} --cluster-replicas {replicas} --cluster-yes", nodes.join(" ")))
    }

    pub fn join(self, node: u16) -> Option<String> {
        Some(manage(&format!("add-node {} {}", self.address(node), self.seed(None)?)))
    }

    /// Makes `node` a replica of `master`, in whatever way its state needs.
    pub fn replicate(self, node: u16, master: u16) -> Option<String> {
        Some(match (self.is_cluster(), self.is_stranger(node)) {
            (false, _) => {
                let master = self.address(master);
                self.send(node, &format!("REPLICAOF {} {}", master.ip(), master.port()))
            }
            (true, false) => self.send(node, &format!("CLUSTER REPLICATE <id {master}>")),
            (true, true) => {
                format!("{} --cluster-slave --cluster-master-id <id {master}>", self.join(node)?)
            }
        })
    }

    /// Moves the lowest `count` slots of `source`.
    pub fn reshard(self, source: &str, target: &str, count: &str) -> Option<String> {
        Some(manage(&format!(
            "reshard {} --cluster-from <id {source}> --cluster-to <id {target}> --cluster-slots \
             {count} --cluster-yes",
            self.seed(None)?
        )))
    }

    pub fn rebalance(self) -> Option<String> {
        Some(manage(&format!("rebalance {} --cluster-use-empty-masters", self.seed(None)?)))
    }

    pub fn drain(self, node: u16) -> Option<String> {
        Some(manage(&format!(
            "rebalance {} --cluster-weight <id {node}>=0",
            self.seed(Some(node))?
        )))
    }

    pub fn remove(self, node: u16) -> Option<String> {
        Some(manage(&format!("del-node {} <id {node}>", self.seed(Some(node))?)))
    }

    pub fn fix(self) -> Option<String> {
        Some(manage(&format!("fix {} <<< \"yes\\nyes\\nyes\"", self.seed(None)?)))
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
            None => Some(manage(&format!("call {} {command}", self.seed(None)?))),
        }
    }
}

fn manage(arguments: &str) -> String {
    format!("$ redis-cli --cluster {arguments}")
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
