//! Problems with addresses: peers that have lost each other after a move, and closed ports.
//!
//! A node that has moved tells its peers with its next ping, so one lost address heals by itself.
//! Only two nodes that have both lost the other need CLUSTER MEET.

use std::collections::BTreeSet;

use hashslot_base::Addr;
use hashslot_message::Sentence;
use hashslot_node::Service;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::network::paths::AddrLookup;
use hashslot_sim::step::{AddressStep, BUS_OFFSET, Port};

use crate::barrier::wrong_announcements;
use crate::cause::Past;
use crate::members::{Cluster, Member};
use crate::obstacle::Explained;
use crate::problem::{Problem, listed};
use crate::repair::Action;

/// How a subject and a peer have lost each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Estrangement {
    /// The subject has taken the address of its master, and replicates itself.
    OwnMaster,
    /// Neither has a working address of the other.
    Lost,
}

/// Finds two running members that have lost each other, preferably `observer` or a replica first.
pub fn estranged(cluster: &Cluster, observer: Member) -> Option<(Port, Problem)> {
    let is_its_master = |one: Member, other: Member| one.node().master() == Some(other.node().id());
    let pairs = lost_pairs(cluster).into_iter().flat_map(|(a, b)| [(a, b), (b, a)]);
    let (subject, peer) = pairs.min_by_key(|&(one, other)| {
        (!is_its_master(one, other), one.port != observer.port && other.port != observer.port)
    })?;
    let own = (peer.port, endpoint_of(subject.addr));
    let has_taken = cluster.world.directory().history().any(|it| it == own);
    let how = match is_its_master(subject, peer) && has_taken {
        true => Estrangement::OwnMaster,
        false => Estrangement::Lost,
    };
    Some((subject.port, Problem::Estranged { peer: peer.port, how }))
}

/// Finds a running member whose client port is closed.
pub fn client_port_closed(cluster: &Cluster, observer: Member) -> Option<(Port, Problem)> {
    let serves = |it: &Member| it.port == observer.port || !it.node().own_slots().is_empty();
    port_closed(cluster, cluster.running().filter(serves), Service::Client)
}

/// Finds a running member whose bus port is closed.
pub fn bus_port_closed(cluster: &Cluster, _: Member) -> Option<(Port, Problem)> {
    port_closed(cluster, cluster.running().filter(|it| !it.node().is_standalone()), Service::Bus)
}

fn port_closed<'a>(
    cluster: &Cluster,
    mut members: impl Iterator<Item = Member<'a>>,
    service: Service,
) -> Option<(Port, Problem)> {
    let member = members.find(|it| cluster.world.network().paths().is_closed(it.actor, service))?;
    Some((member.port, Problem::PortClosed { service, addr: member.addr }))
}

/// Whether `addr` leads to this port of `member`.
pub fn leads_to(cluster: &Cluster, addr: Addr, service: Service, member: Member) -> bool {
    let found = cluster.world.network().paths().find(addr.ip, port_of(addr, service), service);
    found == AddrLookup::Listener(member.actor)
}

/// Whether a move has left both nodes without a working address of the other.
pub fn have_lost_each_other(cluster: &Cluster, one: Member, other: Member) -> bool {
    let has_lost = |from: Member, to: Member| {
        let known = from.node().peer_view(to.node().id());
        known.is_some_and(|view| !leads_to(cluster, view.addr, Service::Bus, to))
            && wrong_announcements(cluster, to).is_empty()
    };
    !cluster.world.directory().is_plain()
        && !one.node().is_standalone()
        && has_lost(one, other)
        && has_lost(other, one)
}

/// Explains why two nodes that have lost each other do not meet again.
pub fn obstacle(subject: Member, peer: Member, past: &Past) -> Explained {
    let known = subject.node().peer_view(peer.node().id()).map(|view| view.addr);
    let reason = match known.filter(|addr| addr.port != 0) {
        Some(old) => Sentence::new("obstacle-old-address").with("old", endpoint_of(old)),
        None => Sentence::new("obstacle-address-dropped"),
    };
    let reason = reason.with("node", subject.port).with("peer", peer.port);
    (reason.with("address", endpoint_of(peer.addr)), moves(subject, peer, past))
}

/// The steps that moved two nodes.
pub fn moves(one: Member, other: Member, past: &Past) -> Vec<usize> {
    [one, other].into_iter().filter_map(|it| past.at(it).move_of(it.actor)).collect()
}

/// The actions that open every closed port, and introduce the nodes that have lost each other.
pub fn repairs(cluster: &Cluster) -> Vec<Action> {
    let paths = cluster.world.network().paths();
    let mut actions = Vec::new();
    for member in cluster.everyone() {
        let closed = [Service::Client, Service::Bus].into_iter();
        actions.extend(closed.filter(|&it| paths.is_closed(member.actor, it)).map(|service| {
            let step = AddressStep::Open { node: member.port, only: Some(service) };
            let sentence = Sentence::new("action-open-port").with("kind", kind_of(service));
            Action { sentence, node: Some(member.port), steps: vec![step.to_string()] }
        }));
    }
    // One node that meets all others is enough: its gossip spreads their addresses.
    let mut met = BTreeSet::new();
    for pairs in lost_pairs(cluster).chunk_by(|one, other| one.0.port == other.0.port) {
        let host = pairs[0].0;
        let peers: Vec<Member> =
            pairs.iter().map(|pair| pair.1).filter(|peer| met.insert(peer.port)).collect();
        let meet = |peer: &Member| format!("{}> {}", host.port, meet_command(peer.addr));
        let names = listed(peers.iter().map(|peer| peer.port));
        actions.extend((!peers.is_empty()).then(|| Action {
            sentence: Sentence::new("action-new-address").with("peer", names),
            node: Some(host.port),
            steps: peers.iter().map(meet).collect(),
        }));
    }
    actions
}

/// The CLUSTER MEET that names `addr`, with the bus port unless it is the default.
pub fn meet_command(Addr { ip, port, bus_port }: Addr) -> String {
    match port.checked_add(BUS_OFFSET) == Some(bus_port) {
        true => format!("CLUSTER MEET {ip} {port}"),
        false => format!("CLUSTER MEET {ip} {port} {bus_port}"),
    }
}

/// Starts a sentence about one port of a node, with its `kind` and its `address`.
pub fn about_port(key: &str, addr: Addr, service: Service) -> Sentence {
    let address = format!("{}:{}", addr.ip, port_of(addr, service));
    Sentence::new(key).with("kind", kind_of(service)).with("address", address)
}

fn kind_of(service: Service) -> &'static str {
    match service {
        Service::Client => "client",
        Service::Bus => "bus",
    }
}

fn port_of(addr: Addr, service: Service) -> u16 {
    match service {
        Service::Client => addr.port,
        Service::Bus => addr.bus_port,
    }
}

/// The pairs of running members that have lost each other, in ascending order.
fn lost_pairs<'a>(cluster: &Cluster<'a>) -> Vec<(Member<'a>, Member<'a>)> {
    if cluster.world.directory().is_plain() {
        return Vec::new();
    }
    let pairs = cluster.running().flat_map(|one| cluster.running().map(move |other| (one, other)));
    pairs.filter(|&(a, b)| a.port < b.port && have_lost_each_other(cluster, a, b)).collect()
}
