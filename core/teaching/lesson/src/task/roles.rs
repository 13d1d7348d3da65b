//! The nodes of a world by their roles.

use std::collections::BTreeSet;
use std::net::SocketAddrV4;

use hashslot_base::{NodeId, Slot};
use hashslot_node::{Node, Service};
use hashslot_sim::World;
use hashslot_sim::actor::Process;
use hashslot_sim::step::{Name, Port};
use hashslot_view::is_stranger;

use crate::format::SlotRole;

#[derive(Clone, Copy)]
pub(super) struct Roles<'a>(pub &'a World);

impl<'a> Roles<'a> {
    /// The nodes that have a process, even a paused one.
    pub fn live(self) -> impl Iterator<Item = (Port, &'a Node)> {
        let live =
            self.0.servers().filter(|(.., server)| !matches!(server.process, Process::Ended));
        live.map(|(_, port, server)| (port, &server.node))
    }

    /// Whether the node has a process that is not paused.
    pub fn is_running(self, node: Port) -> bool {
        self.0.servers().any(|(_, port, server)| port == node && server.is_running())
    }

    pub fn masters(self) -> impl Iterator<Item = Port> {
        self.live().filter(|(_, node)| node.is_master() && !is_stranger(node)).map(|(port, _)| port)
    }

    pub fn port_of(self, id: NodeId) -> Option<Port> {
        self.0.servers().find(|(.., server)| server.node.known_as() == id).map(|(_, port, _)| port)
    }

    pub fn master_of(self, node: &Node) -> Option<Port> {
        self.port_of(node.master()?)
    }

    /// The name of the live node, or of the machine, that has `role` for `slot`.
    pub fn name_of(self, role: SlotRole, slot: Slot) -> Option<String> {
        let owner = hashslot_view::owner_in(&hashslot_view::stage(self.0).ring, slot);
        let master = Port::new(owner?)?;
        let found = match role {
            SlotRole::Machine => {
                return Some(self.0.placement().machine_of(master)?.as_str().into());
            }
            SlotRole::Master => self.live().find(|(port, _)| *port == master),
            SlotRole::Replica => self.live().find(|(_, node)| self.master_of(node) == Some(master)),
        };
        found.map(|(port, _)| port.to_string())
    }

    /// The nodes whose path to `node` matters in a failover, and is not cut: all but those between
    /// the replicas of different shards.
    pub(crate) fn peers_of(self, port: Port, node: &Node) -> impl Iterator<Item = Port> {
        let faults = hashslot_view::stage(self.0).faults;
        let is_cut = move |other: Port| {
            faults.iter().any(|it| it.is_cut && [it.from, it.to] == [port.number(), other.number()])
        };

        let own = node.master();
        let matters =
            move |other: &Node| own.is_none() || other.is_master() || other.master() == own;
        let peers = self.live().filter(move |(_, other)| matters(other));
        peers.map(|(other, _)| other).filter(move |&other| other != port && !is_cut(other))
    }

    /// The nodes to which the path from `node` is cut.
    pub fn cut_from(self, node: Port) -> impl Iterator<Item = Port> {
        let faults = hashslot_view::stage(self.0).faults.into_iter();
        let cuts = faults.filter(move |fault| fault.is_cut && fault.from == node.number());
        cuts.filter_map(|cut| Port::new(cut.to))
    }

    pub fn is_closed(self, node: Port, service: Service) -> bool {
        self.0.find(node).is_some_and(|actor| self.0.network().paths().is_closed(actor, service))
    }

    /// The sender of each path that is cut.
    pub fn cuts(self) -> impl Iterator<Item = u16> {
        let faults = hashslot_view::stage(self.0).faults.into_iter();
        faults.filter(|fault| fault.is_cut).map(|cut| cut.from)
    }

    /// The machines, including those whose nodes have moved away.
    pub fn machines(self) -> BTreeSet<&'a Name> {
        let placement = self.0.placement();
        self.ports()
            .filter_map(|port| placement.machine_of(port))
            .chain(placement.vacant())
            .collect()
    }

    pub fn ports(self) -> impl Iterator<Item = Port> {
        self.0.servers().map(|(_, port, _)| port)
    }

    pub fn address(self, node: Port) -> Option<SocketAddrV4> {
        self.0.addr_of(node).map(|addr| SocketAddrV4::new(addr.ip, addr.port))
    }
}
