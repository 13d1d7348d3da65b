//! Causes: the events of the trace that led to a problem, back to the user's steps.
//!
//! A cause is looked up from the state, such as the kill of the master that is not running, and not
//! from the last event. So a later, unrelated fault is never blamed. The searches here serve
//! several problems, and return trace positions.

use hashslot_node::{Fact, Service};
use hashslot_sim::EventKind;
use hashslot_sim::step::{AddressStep, DomainAction, Party, Port, Step};
use hashslot_view as view;
use hashslot_view::lookback::is_cut_between;

use crate::evidence::past::Past;
use crate::evidence::world::{Absence, Cluster, Member};
use crate::obstacle::barrier::{self, Traffic};
use crate::problem::master_lost::LostMaster;

/// The maximum number of causes of one problem or obstacle.
pub const CAUSES_MAX: usize = 6;

/// An event that led to a problem or an obstacle, by its position in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Something that happened at a node or in the network.
    Event(usize),
    /// A command or fault that the user has entered, such as `$ kill 7001`.
    Step(usize),
}

impl Cause {
    /// The position in the trace.
    pub fn position(self) -> usize {
        let (Cause::Event(position) | Cause::Step(position)) = self;
        position
    }

    /// Selects the causes to report: events first, in their given order, then steps, oldest first.
    pub(crate) fn select(positions: &[usize], past: &Past) -> Vec<Cause> {
        let (mut steps, mut events): (Vec<usize>, Vec<usize>) =
            positions.iter().partition(|&&position| past.is_step(position));
        steps.sort_unstable();
        steps.dedup();
        events.dedup();
        let events = events.into_iter().take(CAUSES_MAX / 2).map(Cause::Event);
        events.chain(steps.into_iter().map(Cause::Step)).take(CAUSES_MAX).collect()
    }
}

/// The trace positions of the events that explain why `peer` does not answer `observer`, or did not
/// when it was flagged as failing.
pub fn of_silence(cluster: &Cluster, observer: Member, peer: Member, past: &Past) -> Vec<usize> {
    if !peer.is_running() {
        return of_absence(peer, past);
    }
    if let Some(barrier) = barrier::between(cluster, observer, peer, Traffic::probes_of(observer)) {
        return barrier.causes(past);
    }
    let until = past.session.position();
    let flagged = view::why_belief(past.trace(), past.names, (observer.actor, peer.actor), until);
    past.with_root(flagged)
}

/// The trace positions of the events that stopped, paused or blocked the process of `member`.
pub fn of_absence(member: Member, past: &Past) -> Vec<usize> {
    let back = past.at(member);
    past.with_root(match member.absence() {
        Some(Absence::Blocked) => back.blocking_of(member.actor),
        _ => back.stop_of(member.actor),
    })
}

/// The trace positions of the events that made `master` unreachable for `observer`.
pub fn of_lost_master(
    cluster: &Cluster,
    observer: Member,
    master: &LostMaster,
    past: &Past,
) -> Vec<usize> {
    let Some(holder) = cluster.member(master.port) else { return Vec::new() };
    match master.absence {
        Absence::NewId => past.with_root(past.at(observer).new_id_of(holder.actor)),
        _ => of_silence(cluster, observer, holder, past),
    }
}

/// The trace positions of the last event that unassigned slots at `member`, and of its root cause.
pub fn of_lost_slots(member: Member, past: &Past) -> Vec<usize> {
    let back = past.at(member);
    let own = member.node().id();
    let lost = back.own_fact(|fact| match fact {
        Fact::SlotsMoved { from, .. } | Fact::SlotGiven { from, .. } => *from == Some(own),
        _ => matches!(
            fact,
            Fact::SlotsFreed { .. } | Fact::NodeReset { .. } | Fact::PeerForgotten { .. }
        ),
    });
    let is_demotion = |fact: &Fact| {
        matches!(fact, Fact::PeerRoleChanged { master: Some(_), .. } | Fact::BecameReplica { .. })
    };
    let found = lost
        .or_else(|| back.own_fact(is_demotion))
        .or_else(|| back.start_of_process(member.actor))
        .or_else(|| back.own_fact(|fact| matches!(fact, Fact::SlotsAssigned { .. })));
    past.with_root(found)
}

/// The trace positions of the events that broke replication from `master` to `replica`.
pub fn of_broken_stream(
    cluster: &Cluster,
    replica: Member,
    master: Member,
    past: &Past,
) -> Vec<usize> {
    if let Some(absent) = [replica, master].into_iter().find(|member| !member.is_running()) {
        return of_absence(absent, past);
    }
    if let Some(barrier) = barrier::between(cluster, replica, master, Traffic::Replication) {
        return barrier.causes(past);
    }
    let back = past.at(replica);
    past.with_root(back.interruption_of_stream().max(back.overflow_at(master.actor)))
}

/// The trace positions of the faults that keep the data of `from` from `to` at the end of `past`.
/// Reads only the trace, so it also explains an earlier instant. `from` is `None` for a simulated
/// client, whose path has no faults.
pub fn of_no_delivery(from: Option<Party>, to: Member, past: &Past) -> Vec<usize> {
    let back = past.at(to);
    let life =
        back.last(|event| event.id.owner == to.actor && matches!(event.kind, EventKind::Life(_)));
    let stop = back.stop_of(to.actor).filter(|&stop| Some(stop) == life);
    let closed = back.closing_of(to.actor, Service::Client).filter(|&closed| {
        let is_opening = |step: &Step| {
            matches!(step, Step::Address(AddressStep::Open { node, only })
                if *node == to.port && *only != Some(Service::Bus))
        };
        back.last_step(is_opening) < Some(closed)
    });
    let path = from.and_then(|from| path_fault(from, to.port, past));
    [stop, closed, path].into_iter().flat_map(|fault| past.with_root(fault)).collect()
}

/// The trace position of the last step that cut or slowed a path, unless the path was healed since.
fn path_fault(one: Party, other: Port, past: &Past) -> Option<usize> {
    let joins = |ends: [Party; 2]| ends.contains(&one) && ends.contains(&other.into());
    let fault = past.step(|step| match *step {
        Step::Cut { from, to, .. } | Step::Slow { from, to, .. } => joins([from, to]),
        _ => one.node().is_some_and(|one| is_cut_between(step, one, other)),
    });
    let healed = past.step(|step| match step {
        Step::Heal(ends) => ends.is_none_or(|(from, to)| joins([from, to])),
        Step::Machine(step) => {
            one.node().is_some_and(|one| step.separates(DomainAction::Restore, one, other))
        }
        _ => false,
    });
    fault.first().copied().filter(|_| fault > healed)
}
