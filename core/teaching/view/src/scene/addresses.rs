//! Reachability: which node, if any, answers at each address that clients and nodes use.

use std::net::Ipv4Addr;

use hashslot_base::{ActorId, Time};
use hashslot_message::Arg;
use hashslot_node::Service;
use hashslot_sim::client::Endpoint;
use hashslot_sim::network::paths::AddrLookup;
use serde::{Deserialize, Serialize};

use super::{Context, Subject};

/// From where clients can reach a node at its announced address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reach {
    /// The address is a published port, reachable from inside and outside the container network.
    Published,
    /// The address is reachable only from inside the nodes' container network.
    Inner,
    /// No client can reach the node at the announced address.
    Nobody,
    /// The node announces a hostname that does not lead to a published port.
    Hostname,
}

/// An entry of a node's table whose address does not lead to the peer's cluster bus.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrongAddress {
    /// The peer's port.
    pub peer: u16,
    /// The wrong IP address, with the bus port if only the port is wrong; `None` for NOADDR.
    pub address: Option<String>,
    /// Whether the peer had this address before it moved.
    pub is_old: bool,
}

/// Returns the node to which `endpoint` leads from the network of `client`.
pub(super) fn listener(context: &Context, client: ActorId, endpoint: Endpoint) -> Option<ActorId> {
    let paths = context.world.network().paths();
    match paths.find_from(client, (*endpoint.ip(), endpoint.port()), Service::Client) {
        AddrLookup::Listener(node) => Some(node),
        AddrLookup::Nobody | AddrLookup::Nothing => None,
    }
}

/// Whether `client` is outside the nodes' container network, and so reaches only published ports.
pub(super) fn is_outside(context: &Context, client: ActorId) -> bool {
    let mut own = context.world.servers().filter_map(|(_, port, _)| context.world.addr_of(port));
    own.all(|addr| listener(context, client, Endpoint::new(addr.ip, addr.port)).is_none())
}

/// Returns `None` if `client` can connect to `endpoint`. Otherwise returns the address if no node
/// listens there, or the node if a partition or firewall blocks it.
pub(super) fn unreachable(context: &Context, client: ActorId, endpoint: Endpoint) -> Option<Arg> {
    let Some(node) = listener(context, client, endpoint) else {
        return Some(Arg::verbatim(endpoint));
    };
    let paths = context.world.network().paths();
    let is_cut = paths.is_cut(client, node) || paths.is_cut(node, client);
    (is_cut || paths.is_closed(node, Service::Client))
        .then(|| Arg::Node(context.port_at(endpoint, Time::MAX)))
}

pub(super) fn announced_reach(context: &Context, subject: &Subject) -> Reach {
    let (paths, config) = (context.world.network().paths(), subject.server.node.config());
    let Some(own) = paths.host(subject.actor).addr else { return Reach::Nobody };
    let port = u16::try_from(config.announce_port).ok().filter(|&port| port != 0);
    let port = port.unwrap_or(own.port);
    let is_published = |ip: Ipv4Addr| paths.publisher(ip, port) == Some(subject.actor);
    if !config.announce_hostname.is_empty() {
        let is_published =
            context.world.resolve(&config.announce_hostname).is_some_and(is_published);
        return if is_published { Reach::Published } else { Reach::Hostname };
    }
    match config.announce_ip.parse().unwrap_or(own.ip) {
        ip if is_published(ip) => Reach::Published,
        ip if paths.find(ip, port, Service::Client) == AddrLookup::Listener(subject.actor) => {
            Reach::Inner
        }
        _ => Reach::Nobody,
    }
}

pub(super) fn wrong(context: &Context, subject: &Subject) -> Vec<WrongAddress> {
    let (world, node) = (context.world, &subject.server.node);
    if node.is_standalone() || world.directory().is_plain() {
        return Vec::new();
    }
    let entries = world.servers().filter(|&(actor, ..)| actor != subject.actor);
    let wrong = entries.filter_map(|(actor, peer, server)| {
        let addr = node.peer_view(server.node.id())?.addr;
        let address = match world.network().paths().find(addr.ip, addr.bus_port, Service::Bus) {
            AddrLookup::Listener(found) if found == actor => return None,
            _ if addr.ip.is_unspecified() => None,
            AddrLookup::Nobody => Some(format!("{}:{}", addr.ip, addr.bus_port)),
            AddrLookup::Listener(_) | AddrLookup::Nothing => Some(addr.ip.to_string()),
        };
        let former = (peer, Endpoint::new(addr.ip, addr.port));
        let is_old = world.directory().history().any(|lease| lease == former)
            && world.network().paths().published(actor) != Some((addr.ip, addr.port));
        Some(WrongAddress { peer: peer.number(), address, is_old })
    });
    wrong.collect()
}
