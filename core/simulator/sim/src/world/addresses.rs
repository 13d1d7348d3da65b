//! The addresses of nodes, and the steps that change them, close ports or place clients.
//!
//! A node keeps its name when its address changes. Only the prompts follow it; other nodes and
//! named clients have to find out through the protocol.

use std::net::Ipv4Addr;

use hashslot_base::{ActorId, Addr, EventId, Time};
use hashslot_node::{Fact, Service};

use super::apply::StepResult;
use crate::actor::{Process, UserKind};
use crate::client::Endpoint;
use crate::directory::{Directory, Hosts, LeaseKind, endpoint_of};
use crate::step::{
    AddressStep, BUS_OFFSET, ClientName, ClientPlace, NameTarget, NodeAddress, Port,
};
use crate::{Setup, Trace, World};

/// The ports of a node whose address names none.
const USUAL_PORTS: Addr = Addr::loopback(6379);

impl Setup {
    /// Returns the address at which the node `port` of the setup starts.
    pub fn addr_of(&self, port: Port) -> Addr {
        let index = port.number().saturating_sub(self.first_port);
        let Some(first) = self.address else {
            let addr = Addr::loopback(port.number());
            let bus_port = self.cluster_port().map_or(addr.bus_port, |it| it.saturating_add(index));
            return Addr { bus_port, ..addr };
        };
        let addr = first.or(USUAL_PORTS);
        Addr {
            ip: Ipv4Addr::from_bits(addr.ip.to_bits() + u32::from(index)),
            bus_port: first.bus_port().or(self.cluster_port()).unwrap_or(addr.bus_port),
            ..addr
        }
    }

    /// Explains why the nodes cannot use the `cluster-port` of the configuration, if they cannot.
    pub fn cluster_port_error(&self) -> Option<&'static str> {
        (self.config.cluster_port != 0 && self.cluster_port().is_none())
            .then_some("cluster-port leaves no bus port for some node: choose one such as 16000")
    }

    /// The `cluster-port` of the first node, if it is set and leaves each node a bus port.
    fn cluster_port(&self) -> Option<u16> {
        let bus_port = self.config.cluster_port;
        let is_free = match self.address {
            Some(first) => bus_port != first.or(USUAL_PORTS).port,
            None => {
                bus_port.abs_diff(self.first_port) >= self.nodes()
                    && bus_port.checked_add(self.nodes()).is_some()
            }
        };
        (bus_port != 0 && is_free).then_some(bus_port)
    }
}

impl World {
    /// Returns the address at which a node listens, or listened last.
    pub fn addr_of(&self, node: Port) -> Option<Addr> {
        self.network.paths().host(self.find(node)?).addr
    }

    /// Returns the node that has the client address `endpoint`, or had it last.
    pub fn node_at(&self, endpoint: Endpoint) -> Option<Port> {
        let port = Port::new(self.directory.port_at(endpoint, Time::MAX));
        port.filter(|&port| self.find(port).is_some())
    }

    /// The addresses that the nodes have had.
    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// The host names that clients can resolve.
    pub fn hosts(&self) -> &Hosts {
        &self.hosts
    }

    /// Returns the IP address that `$ name` has given a host name.
    pub fn resolve(&self, name: &str) -> Option<Ipv4Addr> {
        self.hosts.get(name)
    }

    pub(super) fn execute_address_step(
        &mut self,
        step: &AddressStep,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        match *step {
            AddressStep::Restart { node, data, at } => {
                self.restart(node, (data, Some(at)), cause, trace)?;
                let senders: Vec<Port> = self.bandwidths.keys().map(|&(from, _)| from).collect();
                senders.into_iter().try_for_each(|from| self.update_link_rates(from))?;
            }
            AddressStep::AddNode { node, at } => self.add_node(node, Some(at), cause, trace)?,
            AddressStep::Close { node, only } => {
                let actor = self.require_node(node)?;
                for service in services(only) {
                    self.network.close_port(actor, service, &mut self.queue);
                }
            }
            AddressStep::Open { node, only } => {
                let actor = self.require_node(node)?;
                if !services(only).any(|it| self.network.paths().is_closed(actor, it)) {
                    return Err(format!("this port of {node} is open already"));
                }
                services(only).for_each(|it| self.network.paths_mut().open_port(actor, it));
            }
            AddressStep::Publish { node, at } => self.publish(node, at)?,
            AddressStep::Name { ref host, target } => {
                let ip = match target {
                    NameTarget::Node(node) => self.require_addr(node)?.ip,
                    NameTarget::Ip(ip) => ip,
                };
                self.hosts.insert(host, ip);
                self.share_host_names();
            }
            AddressStep::Client { ref name, kind, via, place } => {
                if let ClientPlace::Beside(node) = place {
                    self.require_node(node)?;
                }
                let client = self.add_client(ClientName::Named(name.clone()), kind, via)?;
                self.place_client(client, via, place)?;
            }
        }
        Ok(())
    }

    pub(super) fn require_addr(&self, node: Port) -> Result<Addr, String> {
        let addr = self.network.paths().host(self.require_node(node)?).addr;
        Ok(addr.expect("a node has an address"))
    }

    /// Returns the address for a node that is added without one: on 127.0.0.1, or at the next IP
    /// address that no node has had.
    pub(super) fn next_addr(&self, node: Port) -> Addr {
        if self.setup.address.is_none() {
            return Addr::loopback(node.number());
        }
        let mut addr = self.setup.addr_of(Port::new(self.setup.first_port).unwrap_or(node));
        while self.directory.history().any(|(_, known)| *known.ip() == addr.ip) {
            addr.ip = Ipv4Addr::from_bits(addr.ip.to_bits() + 1);
        }
        addr
    }

    /// Fails with a hint if a process other than `node`, or a port mapping, has a port of `addr`.
    pub(super) fn require_free(&self, node: Port, addr: Addr) -> StepResult {
        let paths = self.network.paths();
        let ports = [addr.port, addr.bus_port];
        for (actor, other, server) in self.servers().filter(|&(_, other, _)| other != node) {
            let has_process = !matches!(server.process, Process::Ended);
            let own = paths.host(actor).addr.filter(|own| has_process && own.ip == addr.ip);
            let is_used = |port: &u16| {
                own.is_some_and(|own| [own.port, own.bus_port].contains(port))
                    || paths.publisher(addr.ip, *port) == Some(actor)
            };
            if let Some(port) = ports.into_iter().find(is_used) {
                let ip = addr.ip;
                return Err(format!("{other} has {ip}:{port}: give {node} another address"));
            }
        }
        Ok(())
    }

    /// Makes a node listen at `addr`. The prompts that talk to the node follow it.
    pub(crate) fn listen(&mut self, actor: ActorId, node: Port, addr: Addr) {
        let old = self.network.paths().host(actor).addr.map(endpoint_of);
        let new = endpoint_of(addr);
        self.network.paths_mut().listen(actor, node, addr);
        if self.directory.is_plain() && new == endpoint_of(Addr::loopback(node.number())) {
            return;
        }
        self.directory.assign((node, LeaseKind::Own), old, new, self.queue.now());
        self.hosts.note_ip(addr.ip);
        for name in [ClientName::Node(node), ClientName::Cli] {
            let follows = |at| name != ClientName::Cli || Some(at) == old;
            if let Some((prompt, _)) = self.client(&name).filter(|(_, it)| follows(it.at())) {
                self.point_client(prompt, new);
            }
        }
    }

    /// Returns a node and the clients beside it.
    pub(super) fn with_neighbours(&self, node: ActorId) -> Vec<ActorId> {
        let clients = self.beside.iter().filter(|&&(_, at)| at == node).map(|&(client, _)| client);
        std::iter::once(node).chain(clients).collect()
    }

    /// Replaces the port in a fact about MIGRATE with the name of the node that has the address.
    #[cold]
    pub(super) fn name_migration_target(&self, source: ActorId, fact: &mut Fact) {
        if let Fact::MigrationStarted { to_port, .. }
        | Fact::KeysMigrated { to_port, .. }
        | Fact::KeysCopied { to_port, .. }
        | Fact::MigrationFailed { to_port, .. } = fact
            && let Some(ip) = self.server(source).and_then(|it| it.node.last_migration_ip())
        {
            *to_port = self.directory.port_at(Endpoint::new(ip, *to_port), Time::MAX);
        }
    }

    fn publish(&mut self, node: Port, at: NodeAddress) -> StepResult {
        let (actor, own) = (self.require_node(node)?, self.require_addr(node)?);
        let addr = Addr { bus_port: at.bus_port().unwrap_or(0), ..at.or(own) };
        let has_ip = |(_, other, _): &(_, Port, _)| {
            self.addr_of(*other).is_some_and(|inner| inner.ip == addr.ip)
        };
        if let Some((_, other, _)) = self.servers().find(has_ip) {
            let (ip, bus) = (addr.ip, u32::from(node.number()) + u32::from(BUS_OFFSET));
            return Err(format!(
                "{ip} is the inner address of {other}: write an outer one, as in \
                 192.0.2.10:{node}@{bus}"
            ));
        }
        self.require_free(node, addr)?;

        self.network.paths_mut().publish(actor, addr);
        self.directory.assign(
            (node, LeaseKind::Published),
            None,
            endpoint_of(addr),
            self.queue.now(),
        );
        self.hosts.note_ip(addr.ip);
        Ok(())
    }

    fn place_client(&mut self, client: ActorId, via: Port, place: ClientPlace) -> StepResult {
        match place {
            ClientPlace::Outside => {
                self.network.paths_mut().put_outside(client);
                if let Some((ip, port)) = self.network.paths().published(self.require_node(via)?) {
                    self.point_client(client, Endpoint::new(ip, port));
                }
            }
            ClientPlace::Beside(node) => {
                let node = self.require_node(node)?;
                self.beside.push((client, node));
                let cuts: Vec<_> = self.network.paths().faults().filter(|it| it.is_cut).collect();
                for cut in cuts.iter().filter(|cut| cut.from == node || cut.to == node) {
                    let own = |end| if end == node { client } else { end };
                    self.network.cut(own(cut.from), own(cut.to), &mut self.queue);
                }
            }
        }
        Ok(())
    }

    fn point_client(&mut self, client: ActorId, to: Endpoint) {
        if let Some(UserKind::Client(client)) = self.user_mut(client).map(|it| &mut it.who) {
            client.move_to(to);
        }
    }
}

/// Iterates over one port of a node, or over both.
fn services(only: Option<Service>) -> impl Iterator<Item = Service> {
    [Service::Client, Service::Bus].into_iter().filter(move |&it| only.is_none_or(|one| one == it))
}
