//! `Nodes`, the released interface of all backends, on top of their abilities.
//!
//! The adapter does not use it, so a new fault needs no change here.

use std::any::Any;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::PathBuf;

use hashslot_core::base::{Addr, SimDuration};
use hashslot_core::node::{Service, Version};
use hashslot_core::sim::step::{DiskState, MessageKind, Port};

use crate::backend::Backend;
use crate::docker::Containers;
use crate::{
    Cluster, LiveError, LiveResult, LogLine, NodeRegistry, Options, ProcessState, Processes, Target,
};

/// Every operation on real nodes, in one trait. An operation that the backend lacks fails as
/// `Unsupported`, and a file or log that it cannot read is empty.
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

impl Cluster {
    /// Returns the nodes, for their addresses, files and logs.
    pub fn nodes(&self) -> &dyn Nodes {
        &self.backend
    }

    /// Mutable access to the nodes, for operations that have no script step.
    pub fn nodes_mut(&mut self) -> &mut dyn Nodes {
        &mut self.backend
    }
}

impl Target {
    /// Starts `count` empty, unconnected nodes on consecutive ports from `first_port`.
    pub fn start(
        &self,
        first_port: u16,
        count: u16,
        options: Options,
    ) -> Result<Box<dyn Nodes>, LiveError> {
        Ok(Box::new(self.launch(first_port, count, options)?))
    }
}

/// The types that implement [`Nodes`].
pub trait AsBackend: Send {
    fn backend(&self) -> &dyn Backend;
    fn backend_mut(&mut self) -> &mut dyn Backend;
}

impl AsBackend for Processes {
    fn backend(&self) -> &dyn Backend {
        self
    }

    fn backend_mut(&mut self) -> &mut dyn Backend {
        self
    }
}

impl AsBackend for Containers {
    fn backend(&self) -> &dyn Backend {
        self
    }

    fn backend_mut(&mut self) -> &mut dyn Backend {
        self
    }
}

impl AsBackend for Box<dyn Backend> {
    fn backend(&self) -> &dyn Backend {
        self.as_ref()
    }

    fn backend_mut(&mut self) -> &mut dyn Backend {
        self.as_mut()
    }
}

impl<T: AsBackend> Nodes for T {
    fn roll(&self) -> &NodeRegistry {
        self.backend().registry()
    }

    fn describe(&self) -> String {
        self.backend().describe()
    }

    fn as_containers(&mut self) -> Option<&mut Containers> {
        (self.backend_mut() as &mut dyn Any).downcast_mut()
    }

    fn place(&self, port: Port) -> Option<SocketAddrV4> {
        self.backend().peer_addr(port)
    }

    fn door(&self, port: Port) -> Option<SocketAddrV4> {
        self.backend().dial_addr(port)
    }

    fn folder(&self, port: Port) -> Option<PathBuf> {
        Some(as_processes(self.backend())?.node_folder(port))
    }

    fn pid(&self, port: Port) -> Option<u32> {
        as_processes(self.backend())?.pid_of(port)
    }

    fn file(&self, port: Port, name: &str) -> String {
        self.backend().data_files().and_then(|files| files.file(port, name)).unwrap_or_default()
    }

    fn log_text(&self, port: Port) -> String {
        self.backend().logs().map(|logs| logs.log_text(port)).unwrap_or_default()
    }

    fn add(&mut self, port: Port) -> LiveResult {
        self.add_at(port, Addr::loopback(port.number()))
    }

    fn add_at(&mut self, port: Port, at: Addr) -> LiveResult {
        self.backend_mut().provisioning()?.add(port, at)
    }

    fn expect_sentinel(&mut self, port: Port) -> LiveResult {
        self.backend_mut().provisioning()?.expect_sentinel(port)
    }

    fn restart_at(&mut self, port: Port, data: DiskState, at: Addr) -> LiveResult {
        self.backend_mut().provisioning()?.restart_at(port, data, at)
    }

    fn vacate(&mut self, ips: &[Ipv4Addr]) -> LiveResult {
        self.backend_mut().provisioning()?.vacate(ips)
    }

    fn kill(&mut self, port: Port) -> LiveResult {
        self.backend_mut().process_control()?.kill(port)
    }

    fn terminate(&mut self, port: Port) -> LiveResult {
        self.backend_mut().process_control()?.terminate(port)
    }

    fn crash(&mut self, port: Port) -> LiveResult {
        self.backend_mut().process_control()?.crash(port)
    }

    fn pause(&mut self, port: Port) -> LiveResult {
        self.backend_mut().process_control()?.pause(port)
    }

    fn resume(&mut self, port: Port) -> LiveResult {
        self.backend_mut().process_control()?.resume(port)
    }

    fn crash_all(&mut self, ports: &[Port]) -> LiveResult {
        self.backend_mut().process_control()?.crash_all(ports)
    }

    fn restart(&mut self, port: Port, data: DiskState) -> LiveResult {
        self.backend_mut().process_control()?.restart(port, data)
    }

    fn cut(&mut self, from: Port, to: Port) -> LiveResult {
        self.backend_mut().partitions()?.cut(&[(from, to)])
    }

    fn cut_all(&mut self, links: &[(Port, Port)]) -> LiveResult {
        self.backend_mut().partitions()?.cut(links)
    }

    fn heal(&mut self, from: Port, to: Port) -> LiveResult {
        self.backend_mut().partitions()?.heal(from, to)
    }

    fn heal_all(&mut self) -> LiveResult {
        self.backend_mut().partitions()?.heal_all()
    }

    fn slow(
        &mut self,
        from: Port,
        to: Port,
        latency: SimDuration,
        jitter: SimDuration,
    ) -> LiveResult {
        self.backend_mut().link_faults()?.slow(from, to, latency, jitter)
    }

    fn lose(&mut self, from: Port, to: Port, percent: u8) -> LiveResult {
        self.backend_mut().link_faults()?.lose(from, to, percent)
    }

    fn drop_kind(&mut self, kind: MessageKind, from: Port, to: Port) -> LiveResult {
        self.backend_mut().link_faults()?.drop_kind(kind, from, to)
    }

    fn sever(&mut self, one: Port, other: Port) -> LiveResult {
        self.backend_mut().link_faults()?.sever(one, other)
    }

    fn upgrade(&mut self, port: Port, to: Version) -> LiveResult {
        self.backend_mut().local_processes()?.upgrade(port, to)
    }

    fn close_ports(&mut self, ports: &[(Port, Service)]) -> LiveResult {
        match self.backend_mut().local_processes() {
            Ok(local) => local.close_ports(ports),
            Err(_) if ports.is_empty() => Ok(()),
            Err(error) => Err(error),
        }
    }

    fn drop_none(&mut self) -> LiveResult {
        if let Ok(links) = self.backend_mut().link_faults() {
            links.drop_none();
        }
        Ok(())
    }
}

fn as_processes(backend: &dyn Backend) -> Option<&Processes> {
    (backend as &dyn Any).downcast_ref()
}
