//! The causes of a problem: the events of the trace that led to it, back to the user's steps.
//!
//! A cause is looked up from the state, such as the kill of the master that is not running, and not
//! from the last event. So a later, unrelated fault is never blamed.

use std::ops::ControlFlow;

use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_node::{Fact, Health};
use hashslot_sim::step::Step;
use hashslot_sim::{EventKind, Session, Trace, World};
use hashslot_view::lookback::{Lookback, fact_of};
use hashslot_view::{self as view, EventDescription, Names};

use crate::barrier::{self, Traffic};
use crate::members::{Absence, Cluster, Member};
use crate::problem::{Detected, LostMaster, Problem};
use crate::{addresses, sentinel};

/// The maximum number of causes of one problem or obstacle.
const CAUSES_MAX: usize = 6;

/// The history of a session up to its present. Causes are lists of trace positions.
pub struct Past<'a> {
    session: &'a Session,
    names: &'a Names,
}

impl<'a> Past<'a> {
    pub fn new(session: &'a Session, names: &'a Names) -> Past<'a> {
        Past { session, names }
    }

    pub fn trace(&self) -> &'a Trace {
        self.session.trace()
    }

    /// Starts a backward search from the present, for the events of `member`.
    pub fn at(&self, member: Member) -> Lookback<'a> {
        self.of_actor(member.actor)
    }

    fn of_actor(&self, owner: ActorId) -> Lookback<'a> {
        Lookback {
            trace: self.trace(),
            names: self.names,
            position: self.session.position(),
            owner,
        }
    }

    /// The whole causal chain of the event at `position`, effect first.
    pub fn chain(&self, position: usize) -> Vec<usize> {
        let chain = view::full_chain(self.trace(), self.names, position);
        chain.into_iter().map(|link| link.position).collect()
    }

    /// The event at `position` and the root of its chain. A process event is left out if its step
    /// says the same.
    pub fn with_root(&self, position: Option<usize>) -> Vec<usize> {
        let mut chain = position.map_or_else(Vec::new, |position| self.chain(position));
        let kind = |at: usize| self.trace().get(at).map(|event| &event.kind);
        if matches!(chain[..], [first, _, ..] if !matches!(kind(first), Some(EventKind::Fact(_)))) {
            chain.remove(0);
        }
        if chain.len() > 2 {
            chain.drain(1..chain.len() - 1);
        }
        chain
    }

    /// The last step that satisfies `found`.
    pub fn step(&self, found: impl Fn(&Step) -> bool) -> Vec<usize> {
        self.of_actor(ActorId::WORLD).last_step(found).into_iter().collect()
    }

    /// The last step that changed the setting `name` of `member`.
    pub fn setting(&self, member: Member, name: &str) -> Vec<usize> {
        self.with_root(self.at(member).setting(name))
    }

    /// The last step that sent `member` a command with the argument `word`.
    pub fn command(&self, member: Member, word: &str) -> Vec<usize> {
        self.with_root(self.at(member).command_to(member.actor, word))
    }

    /// The last fact of `member` that satisfies `found`, and its root.
    pub fn fact(&self, member: Member, found: impl Fn(&Fact) -> bool) -> Vec<usize> {
        self.with_root(self.at(member).own_fact(found))
    }

    pub fn fact_at(&self, position: usize) -> Option<&'a Fact> {
        self.trace().get(position).and_then(fact_of)
    }

    /// The world just before the instant of the event at `position`.
    pub fn world_before(&self, position: usize) -> Option<World> {
        let at = self.trace().get(position)?.at;
        self.world_at(Time::from_micros(at.micros().checked_sub(1)?))
    }

    /// Replays the world up to `time`; `None` if that part of the history was discarded.
    pub fn world_at(&self, time: Time) -> Option<World> {
        let mut found = None;
        if time >= self.session.begins_at() {
            self.session.sample_history(time, SimDuration::MAX, |world| {
                found = Some(world.clone());
                ControlFlow::Break(())
            });
        }
        found
    }

    /// Describes causes: facts first, in their given order, then the steps, oldest first.
    pub fn describe(&self, positions: &[usize]) -> Vec<EventDescription> {
        let is_step = |&at: &usize| {
            self.trace().get(at).is_some_and(|event| matches!(event.kind, EventKind::Step(_)))
        };
        let (mut steps, mut facts): (Vec<usize>, Vec<usize>) =
            positions.iter().copied().partition(is_step);
        steps.sort_unstable();
        steps.dedup();
        facts.dedup();
        facts.truncate(CAUSES_MAX / 2);
        let origin = self.session.world().origin();
        let describe = |at| view::describe_event(self.trace(), at, origin, self.names);
        facts.into_iter().chain(steps).take(CAUSES_MAX).filter_map(describe).collect()
    }
}

/// Finds the causes of a problem.
pub fn of(cluster: &Cluster, detected: &Detected, past: &Past) -> Vec<usize> {
    find(cluster, detected, past).unwrap_or_default()
}

fn find(cluster: &Cluster, detected: &Detected, past: &Past) -> Option<Vec<usize>> {
    let subject = cluster.member(detected.subject)?;
    let lost = |master: &LostMaster| of_lost_master(cluster, subject, master, past);
    Some(match &detected.problem {
        Problem::Absent => of_silence(cluster, subject, subject, past),
        Problem::Alone => {
            let back = past.at(subject);
            let is_exit =
                |it: &Fact| matches!(it, Fact::NodeReset { .. } | Fact::PeerForgotten { .. });
            past.with_root(back.own_fact(is_exit).max(back.start_of_process(subject.actor)))
        }
        Problem::Minority { missing, .. } => {
            missing.iter().take(CAUSES_MAX).flat_map(lost).collect()
        }
        Problem::MasterLost(master) => lost(master),
        Problem::SlotsUnassigned(_) => of_lost_slots(subject, past),
        Problem::SlotsDisowned { owner, slots } => {
            let given = past.fact(subject, |fact| match fact {
                Fact::SlotGiven { slot, .. } => slots.contains(*slot),
                _ => false,
            });
            given.max(of_lost_slots(cluster.member(*owner)?, past))
        }
        Problem::Superseded { by, .. } => {
            past.with_root(past.at(subject).claim_of(cluster.member(*by)?.node().id()))
        }
        Problem::Waiting => {
            let back = past.at(subject);
            let down =
                back.own_fact(|it| matches!(it, Fact::StateChanged { to: Health::Fail, .. }));
            let learned = back
                .own_fact(|it| matches!(it, Fact::SlotsMoved { .. } | Fact::SlotsAssigned { .. }));
            past.with_root(down.max(back.start_of_process(subject.actor)).or(learned))
        }
        Problem::HandshakeFailed { position, .. } => past.with_root(Some(*position)),
        Problem::WritesRefused { .. } => {
            let replicas = cluster.replicas_of(subject.node().known_as());
            let gone = replicas.flat_map(|it| of_broken_stream(cluster, it, subject, past));
            gone.chain(past.setting(subject, "min-replicas-to-write")).collect()
        }
        Problem::Refuses(refusal) => refusal.causes(subject, past),
        Problem::ReplicationDown { id, master, .. } => match cluster.current(*id) {
            Some(master) => of_broken_stream(cluster, subject, master, past),
            None => past.with_root(past.at(subject).new_id_of(cluster.member(*master)?.actor)),
        },
        Problem::PeerUnreachable(peer) | Problem::MonitoredMasterDown { master: peer, .. } => {
            of_silence(cluster, subject, cluster.member(*peer)?, past)
        }
        Problem::Estranged { peer, .. } => addresses::moves(subject, cluster.member(*peer)?, past),
        Problem::PortClosed { service, .. } => {
            Vec::from_iter(past.at(subject).closing_of(subject.actor, *service))
        }
        Problem::OldId { id, port } => {
            let back = past.at(subject);
            let failed = back.failure_of(*id);
            let noticed =
                failed.filter(|&at| matches!(past.fact_at(at), Some(Fact::FailAssumed { .. })));
            let renamed = past.with_root(back.new_id_of(cluster.member(*port)?.actor));
            noticed.into_iter().chain(renamed).collect()
        }
        Problem::SlotOpen { slot, .. } => past.fact(subject, |fact| match fact {
            Fact::SlotMigrating { slot: it, .. } => it == slot,
            Fact::SlotImporting { slot: it, .. } => it == slot,
            _ => false,
        }),
        Problem::TooFewSentinels { name } => {
            sentinel::too_few_votes(cluster, (subject, name), past)?.1
        }
    })
}

/// Finds why `observer` gets no answer from `peer`, or got none when it flagged the peer.
pub fn of_silence(cluster: &Cluster, observer: Member, peer: Member, past: &Past) -> Vec<usize> {
    if !peer.is_running() {
        return of_absence(peer, past);
    }
    let is_cluster = !observer.node().is_standalone();
    let traffic = if is_cluster { Traffic::Heartbeats } else { Traffic::Commands };
    if let Some(barrier) = barrier::between(cluster, observer, peer, traffic) {
        return barrier.causes(past);
    }
    let until = past.session.position();
    let flagged = view::why_belief(past.trace(), past.names, (observer.actor, peer.actor), until);
    past.with_root(flagged)
}

/// Finds why the process of `member` does not handle commands.
pub fn of_absence(member: Member, past: &Past) -> Vec<usize> {
    let back = past.at(member);
    past.with_root(match member.absence() {
        Some(Absence::Blocked) => back.blocking_of(member.actor),
        _ => back.stop_of(member.actor),
    })
}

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

/// Finds the last event that took slots out of `member`'s table.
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
    let demoted = || {
        back.own_fact(|it| {
            matches!(it, Fact::PeerRoleChanged { master: Some(_), .. } | Fact::BecameReplica { .. })
        })
    };
    let found = lost.or_else(demoted).or_else(|| back.start_of_process(member.actor));
    past.with_root(found.or_else(|| back.own_fact(|it| matches!(it, Fact::SlotsAssigned { .. }))))
}

/// Finds why `replica` does not receive the stream of `master`.
fn of_broken_stream(cluster: &Cluster, replica: Member, master: Member, past: &Past) -> Vec<usize> {
    if let Some(absent) = [replica, master].into_iter().find(|it| !it.is_running()) {
        return of_absence(absent, past);
    }
    if let Some(barrier) = barrier::between(cluster, replica, master, Traffic::Replication) {
        return barrier.causes(past);
    }
    let back = past.at(replica);
    past.with_root(back.interruption_of_stream().max(back.overflow_at(master.actor)))
}
