//! Detection of problems at a node that does not have an outage.

use hashslot_node::{Fact, LinkPhase, Open, Opinion};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::EventKind;
use hashslot_sim::step::Port;
use hashslot_view::lookback::fact_of;

use crate::barrier::{self, Traffic};
use crate::cause::Past;
use crate::members::{Cluster, Member};
use crate::problem::Problem;

type Found = Option<(Port, Problem)>;

pub fn writes_refused(_: &Cluster, member: Member) -> Found {
    let (have, needed) = member.node().replica_shortage()?;
    Some((member.port, Problem::WritesRefused { have, needed }))
}

/// Finds a replica whose link is down, or is up but carries no data.
pub fn replication_down(cluster: &Cluster, member: Member) -> Found {
    let id = member.node().master()?;
    let master = cluster.holder(id)?;
    let is_up = member.node().replication().is_connected()
        && cluster.absence_of(id).is_none()
        && barrier::between(cluster, member, master, Traffic::Replication).is_none();
    let is_copying = member.node().replication().link_phase() == Some(LinkPhase::Sync);
    (!is_up)
        .then_some((member.port, Problem::ReplicationDown { id, master: master.port, is_copying }))
}

pub fn old_id(cluster: &Cluster, member: Member) -> Found {
    let mut known = member.node().peer_views().filter(|view| cluster.current(view.id).is_none());
    let (id, port) = known.find_map(|view| Some((view.id, cluster.holder(view.id)?.port)))?;
    Some((member.port, Problem::OldId { id, port }))
}

pub fn peer_unreachable(cluster: &Cluster, member: Member) -> Found {
    let is_flagged = |opinion| !matches!(opinion, Opinion::Ok | Opinion::Handshake);
    let flagged = member.node().peer_views().filter(|view| is_flagged(view.opinion));
    let peer = flagged.filter_map(|view| cluster.current(view.id)).find(|it| it.is_running())?;
    Some((member.port, Problem::PeerUnreachable(peer.port)))
}

pub fn slot_open(cluster: &Cluster, member: Member) -> Found {
    let (slot, open) = member.node().open_slots().next().filter(|_| member.node().is_master())?;
    let (source, target) = match open {
        Open::MigratingTo(to) => (member.port, cluster.holder(to)?.port),
        Open::ImportingFrom(from) => (cluster.holder(from)?.port, member.port),
    };
    Some((member.port, Problem::SlotOpen { slot, source, target }))
}

/// Finds the last expired handshake by or with `member`, if a step has caused it and the two nodes
/// have not met since.
pub fn handshake_failed(cluster: &Cluster, member: Member, past: &Past) -> Found {
    let expired = |fact: Option<&Fact>| match fact {
        Some(Fact::HandshakeExpired { with }) => Some(*with),
        _ => None,
    };
    let directory = cluster.world.directory();
    let position = past.at(member).last(|event| {
        let with = expired(fact_of(event));
        let is_member = |it| directory.port_at(endpoint_of(it), event.at) == member.port.number();
        with.is_some_and(|it| event.id.owner == member.actor || is_member(it))
    })?;
    // A handshake that gossip has started is the symptom of another problem.
    let root = past.trace().get(*past.with_root(Some(position)).last()?)?;
    matches!(root.kind, EventKind::Step(_)).then_some(())?;
    let event = past.trace().get(position)?;
    let addr = expired(fact_of(event))?;
    let subject = cluster.everyone().find(|it| it.actor == event.id.owner && it.is_running())?;
    let announces = |it: &Member| it.node().config().announce_port == u64::from(addr.port);
    let peer = cluster.world.node_at(endpoint_of(addr)).and_then(|port| cluster.member(port));
    let peer = peer.or_else(|| cluster.everyone().find(announces));
    let learned = past.at(subject).own_fact(|fact| matches!(fact, Fact::PeerLearned { .. }));
    let is_settled = match peer {
        Some(peer) => subject.knows(peer),
        // A mistyped address is no problem any more once the node has met another.
        None => learned > Some(position),
    };
    let name = directory.name_at(endpoint_of(addr), event.at);
    let problem = Problem::HandshakeFailed { addr, name, peer: peer.map(|it| it.port), position };
    (!is_settled).then_some((subject.port, problem))
}
