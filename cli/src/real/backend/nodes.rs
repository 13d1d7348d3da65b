//! The interface to real nodes, independent of the backend they run on.
//!
//! A backend applies the same operations and faults to real nodes that a script applies to
//! simulated ones. An unsupported operation fails with the reason and a remedy; it is never
//! silently skipped.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::PathBuf;

use hashslot_core::base::{Addr, SimDuration};
use hashslot_core::node::{Service, Version};
use hashslot_core::sim::step::{DiskState, MessageKind, Port};

use super::docker::Containers;
use crate::real::backend::{NodeRegistry, ProcessState};
use crate::real::error::{LiveError, LiveResult};
use crate::real::observe::LogLine;

/// The name of a node's cluster configuration file.
pub const NODES_CONF: &str = "nodes.conf";

/// Whether a node's keys survive a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// Every write goes to an append-only file, as `$ restart` assumes.
    Keep,
    /// Neither an append-only file nor snapshots.
    Nothing,
}

/// The cleanup policy for the nodes, applied when the cluster is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CleanupPolicy {
    /// Stop the nodes and remove their files.
    Remove,
    /// Keep the nodes running for inspection, until `hashslot clean` removes them.
    Leave,
}

/// Options for starting real nodes.
#[derive(Clone, Debug)]
pub struct Options {
    pub persistence: Persistence,
    /// Extra redis.conf settings, as name and value.
    pub settings: Vec<(String, String)>,
    pub afterwards: CleanupPolicy,
    /// The ports of the nodes that start as Sentinels.
    pub sentinels: std::ops::Range<u16>,
    /// The ports of the Sentinels that were added later.
    pub added_sentinels: Vec<Port>,
    /// Whether to refuse steps that could make a node or a client reach outside the run.
    pub is_confined: bool,
    /// Whether new nodes get the node IDs and shard IDs of their simulated counterparts, so that
    /// ties and ranks are decided alike on both sides. Only for processes in a cluster.
    pub has_simulated_ids: bool,
    /// The script's address of each initial node; empty if all have their usual one.
    pub addresses: Vec<Addr>,
}

impl Default for Options {
    /// Nodes that persist their keys and are removed on drop.
    fn default() -> Options {
        Options {
            is_confined: false,
            has_simulated_ids: false,
            addresses: Vec::new(),
            persistence: Persistence::Keep,
            settings: Vec::new(),
            afterwards: CleanupPolicy::Remove,
            sentinels: 0..0,
            added_sentinels: Vec::new(),
        }
    }
}

impl Options {
    /// Returns the script's address of each initial node.
    pub(crate) fn initial_addresses(&self, first_port: u16, count: u16) -> Vec<(Port, Addr)> {
        let ports = (first_port..first_port + count).filter_map(Port::new);
        let placed = |(index, port): (usize, Port)| {
            (port, self.addresses.get(index).copied().unwrap_or(Addr::loopback(port.number())))
        };
        ports.enumerate().map(placed).collect()
    }

    pub(crate) fn is_sentinel(&self, port: Port) -> bool {
        self.sentinels.contains(&port.number()) || self.added_sentinels.contains(&port)
    }
}

/// The real nodes of one cluster, on any backend.
pub trait Nodes: Send {
    /// Returns the registry of nodes and their process states.
    fn roll(&self) -> &NodeRegistry;

    /// Describes the server version and backend, as in `redis-server 7.0.15 as processes`.
    fn describe(&self) -> String;

    /// Returns these nodes if they are containers that hashslot has started.
    #[doc(hidden)]
    fn as_containers(&mut self) -> Option<&mut Containers> {
        None
    }

    /// Returns the ports of all nodes, in order of creation.
    fn ports(&self) -> Vec<Port> {
        self.roll().ports().collect()
    }

    fn standing(&self, port: Port) -> Option<ProcessState> {
        self.roll().state(port)
    }

    /// Returns a node's client address as its peers see it.
    fn place(&self, port: Port) -> Option<SocketAddrV4> {
        self.roll().place(port)
    }

    /// Returns the address at which this machine reaches a node's client port.
    fn door(&self, port: Port) -> Option<SocketAddrV4> {
        self.place(port)
    }

    /// Returns a node's data directory, if it is on this machine's file system.
    fn folder(&self, _port: Port) -> Option<PathBuf> {
        None
    }

    /// Returns the PID of a node's process, if it has one on this machine.
    fn pid(&self, port: Port) -> Option<u32>;

    /// Reads a file from a node's data directory; empty if it does not exist.
    fn file(&self, port: Port, name: &str) -> String;

    /// The text of a node's log.
    fn log_text(&self, port: Port) -> String;

    /// Returns the parsed lines of a node's log.
    fn log(&self, port: Port) -> Vec<LogLine> {
        self.log_text(port).lines().filter_map(LogLine::parse).collect()
    }

    /// Starts an additional empty node.
    fn add(&mut self, port: Port) -> LiveResult;

    /// Makes the node that is added at `port` start as a Sentinel.
    fn expect_sentinel(&mut self, port: Port) -> LiveResult {
        Err(LiveError::unsupported(format!("{port} cannot be started as a Sentinel here")))
    }

    /// Kills the node's process with SIGKILL. Connections to it are refused.
    fn kill(&mut self, port: Port) -> LiveResult;

    /// Sends SIGTERM to the node's process, without waiting for it to exit.
    fn terminate(&mut self, port: Port) -> LiveResult {
        Err(LiveError::unsupported(format!("{port} cannot get a signal here: send it SHUTDOWN")))
    }

    /// Crashes the node's machine: the process is killed and all its packets are dropped.
    fn crash(&mut self, port: Port) -> LiveResult;

    /// Crashes each of these nodes, at one instant if the backend can.
    fn crash_all(&mut self, ports: &[Port]) -> LiveResult {
        ports.iter().try_for_each(|&port| self.crash(port))
    }

    /// Restarts a killed or crashed node. `data` selects which of its files survive.
    fn restart(&mut self, port: Port, data: DiskState) -> LiveResult;

    /// Like [`Nodes::restart`], at the real address that stands for the script's address `at`.
    fn restart_at(&mut self, _port: Port, _data: DiskState, _at: Addr) -> LiveResult {
        Err(needs_processes())
    }

    /// Like [`Nodes::add`], at the real address that stands for the script's address `at`.
    fn add_at(&mut self, _port: Port, _at: Addr) -> LiveResult {
        Err(needs_processes())
    }

    /// Resets the connections of other nodes to exactly these ports.
    fn close_ports(&mut self, _ports: &[(Port, Service)]) -> LiveResult {
        Err(needs_processes())
    }

    /// Drops the packets to exactly these real addresses, which no node has any more.
    fn vacate(&mut self, _ips: &[Ipv4Addr]) -> LiveResult {
        Err(needs_processes())
    }

    /// Restarts a node with the server of another version, after SIGTERM if it runs. A server that
    /// exits at its start is no error: the node stays down.
    fn upgrade(&mut self, port: Port, _to: Version) -> LiveResult {
        Err(LiveError::unsupported(format!(
            "{port} cannot get another server here: use --on processes"
        )))
    }

    /// Suspends the node's process. Its connections stay open.
    fn pause(&mut self, port: Port) -> LiveResult;

    fn resume(&mut self, port: Port) -> LiveResult;

    /// Drops all packets from `from` to `to`: a one-way partition.
    fn cut(&mut self, from: Port, to: Port) -> LiveResult;

    /// Cuts each of these links, at one instant if the backend can.
    fn cut_all(&mut self, links: &[(Port, Port)]) -> LiveResult {
        links.iter().try_for_each(|&(from, to)| self.cut(from, to))
    }

    /// Ends the partition, latency and loss on the link from `from` to `to`.
    fn heal(&mut self, from: Port, to: Port) -> LiveResult;

    /// Ends the partitions, latency and loss on all links.
    fn heal_all(&mut self) -> LiveResult;

    /// Delays traffic from `from` to `to` by `latency`, plus a random time of up to `jitter`.
    fn slow(
        &mut self,
        from: Port,
        to: Port,
        latency: SimDuration,
        jitter: SimDuration,
    ) -> LiveResult;

    /// Loses `percent` percent of the chunks sent from `from` to `to`. They are retransmitted, so
    /// the receiver sees only delay.
    fn lose(&mut self, from: Port, to: Port, percent: u8) -> LiveResult;

    /// Drops the bus messages of one type from `from` to `to`.
    fn drop_kind(&mut self, kind: MessageKind, from: Port, to: Port) -> LiveResult;

    /// Stops dropping bus messages on all links.
    fn drop_none(&mut self) -> LiveResult;

    /// Resets all current connections between two nodes.
    fn sever(&mut self, one: Port, other: Port) -> LiveResult;
}

/// The error of a backend that cannot choose addresses or close ports.
fn needs_processes() -> LiveError {
    LiveError::unsupported("these nodes keep their addresses and ports: use --on processes")
}
