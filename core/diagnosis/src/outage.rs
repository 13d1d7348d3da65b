//! Detection of outages: states in which a node's clients cannot reach every slot.
//!
//! The node's table says where it sends clients, and the world says what they find there. So an
//! outage is found before any node has noticed it.

use hashslot_base::{SLOT_COUNT, SlotSet};
use hashslot_node::{Opinion, PeerView, Role};
use hashslot_sim::step::Port;

use crate::members::{Absence, Cluster, Member};
use crate::problem::{LostMaster, Problem};
use crate::sentinel;

/// Finds an outage at `observer`, or at a master to which it redirects. A server outside cluster
/// mode has the outage of its Sentinels.
pub fn seen_from(cluster: &Cluster, observer: Member) -> Option<(Port, Problem)> {
    let at = |member: Member| Some((member.port, own(cluster, member)?));
    let node = observer.node();
    if node.is_standalone() && !node.is_sentinel() {
        return cluster.running().filter(|it| it.knows(observer)).find_map(at);
    }
    let masters = owners(observer).filter_map(|owner| cluster.current(owner.id));
    at(observer).or_else(|| masters.filter(|master| master.is_cluster_down()).find_map(at))
}

/// Finds an outage at the running node `member`.
pub fn own(cluster: &Cluster, member: Member) -> Option<Problem> {
    let node = member.node();
    if node.is_standalone() {
        return sentinel::master_down(cluster, member);
    }
    if node.known_nodes() == 1 && node.own_slots().is_empty() {
        return Some(Problem::Alone);
    }
    minority(cluster, member)
        .or_else(|| lost_masters(cluster, member).into_iter().next().map(Problem::MasterLost))
        .or_else(|| unassigned(member))
        .or_else(|| disowned(cluster, member))
        .or_else(|| superseded(cluster, member))
        .or_else(|| member.is_cluster_down().then_some(Problem::Waiting))
}

/// The nodes with slots in `member`'s table.
pub fn owners(member: Member<'_>) -> impl Iterator<Item = PeerView<'_>> {
    member.node().peer_views().filter(|view| !view.slots.is_empty())
}

/// The masters with slots in `member`'s table: the voters of an election.
pub fn voters(member: Member<'_>) -> impl Iterator<Item = PeerView<'_>> {
    owners(member).filter(|view| view.role == Role::Master)
}

/// The owners in `member`'s table that do not serve. Those without a running replica come first,
/// since no failover will replace them.
pub fn lost_masters(cluster: &Cluster, member: Member) -> Vec<LostMaster> {
    let lost = owners(member).filter_map(|owner| {
        let is_failed = owner.opinion == Opinion::Fail && member.is_cluster_down();
        let is_lost = is_failed || owner.addr.port == 0 || cluster.absence_of(owner.id).is_some();
        lost_master(cluster, &owner).filter(|_| is_lost)
    });
    let mut lost: Vec<LostMaster> = lost.collect();
    lost.sort_by_cached_key(|master| {
        (master.absence == Absence::Unreachable, cluster.best_replica_of(master.id).is_some())
    });
    lost
}

/// The running master with the best claim to the first of `slots`: a member if there is one.
pub fn claimant<'a>(cluster: &Cluster<'a>, slots: &SlotSet) -> Option<Member<'a>> {
    let slot = slots.iter().next()?;
    let claims = |it: &Member| it.is_running() && it.node().own_slots().contains(slot);
    cluster
        .everyone()
        .filter(claims)
        .max_by_key(|it| (cluster.contains(it.port), it.node().config_epoch()))
}

fn lost_master(cluster: &Cluster, owner: &PeerView) -> Option<LostMaster> {
    Some(LostMaster {
        id: owner.id,
        port: cluster.holder(owner.id)?.port,
        slots: owner.slots.clone(),
        absence: cluster.absence_of(owner.id).unwrap_or(Absence::Unreachable),
    })
}

fn minority(cluster: &Cluster, member: Member) -> Option<Problem> {
    let flagged = voters(member).filter(|it| matches!(it.opinion, Opinion::Pfail | Opinion::Fail));
    let missing: Vec<LostMaster> = flagged.filter_map(|it| lost_master(cluster, &it)).collect();
    let size = voters(member).count();
    // With a single master, its loss describes the state better.
    let is_minority = size > 1 && size - missing.len() <= size / 2 && member.is_cluster_down();
    is_minority.then_some(Problem::Minority { size, missing })
}

/// Finds slots without an owner in `member`'s table.
pub fn unassigned(member: Member) -> Option<Problem> {
    let assigned: u32 = owners(member).map(|owner| u32::from(owner.slots.len())).sum();
    let slots = || owners(member).fold(SlotSet::EMPTY, |all, it| all.with(it.slots)).complement();
    (assigned < u32::from(SLOT_COUNT)).then(|| Problem::SlotsUnassigned(slots()))
}

fn disowned(cluster: &Cluster, member: Member) -> Option<Problem> {
    owners(member).find_map(|view| {
        let owner = cluster.current(view.id)?;
        let slots = view.slots.without(owner.node().own_slots());
        (!slots.is_empty()).then_some(Problem::SlotsDisowned { owner: owner.port, slots })
    })
}

fn superseded(cluster: &Cluster, member: Member) -> Option<Problem> {
    let (own, epoch) = (member.node().own_slots(), member.node().config_epoch());
    let mut newer =
        cluster.running().filter(|it| !own.is_empty() && it.node().config_epoch() > epoch);
    newer.find_map(|other| {
        let slots = own.common_with(other.node().own_slots());
        (!slots.is_empty()).then_some(Problem::Superseded { by: other.port, slots })
    })
}
