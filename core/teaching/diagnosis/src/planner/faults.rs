//! The actions that undo faults of the network, of settings and of processes.
//!
//! Nothing here decides whether an action helps; `search` tries it.

use std::collections::BTreeSet;

use hashslot_base::SimDuration;
use hashslot_node::{Service, Version};
use hashslot_sim::step::ClockOffset;

use crate::Action;
use crate::action::NodeAction;
use crate::evidence::Peer;
use crate::evidence::world::{Absence, Cluster, Member};
use crate::obstacle::addresses;
use crate::sorting::Arrange;

/// The largest clock offset that a repair corrects.
const CLOCK_SHIFT_MAX: SimDuration = SimDuration::from_secs(3_600);

/// The actions that undo every fault of the network, of a setting or of a process that still runs.
pub fn undo_all(cluster: &Cluster) -> Vec<Action> {
    let paths = cluster.world.network().paths();
    let mut actions = Vec::new();
    if paths.faults().any(|fault| fault.is_cut || fault.delay.is_some()) {
        actions.push(Action::Heal);
    }
    if paths.faults().any(|fault| !fault.drops.is_empty()) {
        actions.push(Action::Undrop);
    }
    let paused = cluster.everyone().filter(|node| node.absence() == Some(Absence::Paused));
    actions.extend(paused.map(|node| NodeAction::Resume.on(node.port)));
    let full = cluster.everyone().filter(|node| node.node().hardware().is_disk_full);
    actions.extend(full.map(|node| NodeAction::FreeDisk.on(node.port)));
    for node in cluster.everyone().filter(|node| node.is_alive()) {
        actions.extend(undo_misconfiguration(cluster, node).map(|action| action.on(node.port)));
    }
    for node in cluster.everyone() {
        let services = [Service::Client, Service::Bus].into_iter();
        let closed = services.filter(|&service| paths.is_closed(node.actor, service));
        actions.extend(closed.map(|service| NodeAction::OpenPort(service).on(node.port)));
    }
    actions.extend(introductions(cluster));
    actions
}

fn undo_misconfiguration(
    cluster: &Cluster,
    member: Member,
) -> impl Iterator<Item = NodeAction> + use<> {
    let ahead = member.server.clock_offset();
    let is_shifted = ahead != 0 && ahead.unsigned_abs() <= CLOCK_SHIFT_MAX.micros();
    let announcements = addresses::wrong_announcements(cluster, member);
    (announcements.into_iter().map(NodeAction::ResetAnnouncement))
        .chain(member.node().is_running_script().then_some(NodeAction::KillScript))
        .chain(member.node().dropped_bus_messages().map(|_| NodeAction::RemoveDebugFilter))
        .chain(is_shifted.then(|| NodeAction::ShiftClock(ClockOffset::from_micros(-ahead))))
}

/// The CLUSTER MEET actions that reconnect nodes after address changes. One node that meets all
/// others is enough: its gossip spreads their addresses.
fn introductions(cluster: &Cluster) -> Vec<Action> {
    let (mut actions, mut met) = (Vec::new(), BTreeSet::new());
    let lost = addresses::lost_pairs(cluster);
    for pairs in lost.chunk_by(|(one, _), (other, _)| one.port == other.port) {
        let (host, _) = pairs[0];
        let peers = pairs.iter().map(|(_, peer)| peer.as_peer());
        let peers: Vec<Peer> = peers.filter(|peer| met.insert(peer.port)).collect();
        actions.extend((!peers.is_empty()).then(|| NodeAction::Locate(peers).on(host.port)));
    }
    actions
}

/// The actions that restart the stopped nodes. Replicas come first, because the planner tries to
/// drop earlier actions first.
pub fn restart_all(cluster: &Cluster) -> Vec<Action> {
    let mut ended: Vec<Member> = cluster.members().filter(|member| !member.is_alive()).collect();
    ended.arrange_by(|member| member.node().is_master());
    ended.into_iter().map(|member| restart(cluster, member)).collect()
}

/// The action that restarts `member`, rolling back an upgrade whose version failed to start.
pub fn restart(cluster: &Cluster, member: Member) -> Action {
    match failed_program(cluster, member) {
        Some(_) => NodeAction::Upgrade(member.node().version()).on(member.port),
        None => NodeAction::Restart.on(member.port),
    }
}

/// The version that is installed at `member`, if it has failed to start.
pub fn failed_program(cluster: &Cluster, member: Member) -> Option<Version> {
    let installed = cluster.world.installed_profile(member.port).version;
    (!member.is_alive() && installed != member.node().version()).then_some(installed)
}
