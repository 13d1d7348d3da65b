//! The phases of an automatic failover, from the fault to the new master.
//!
//! Each phase ends with the first event of its kind at any node. Only past events are read, so the
//! phases never give away what comes next.

use hashslot_base::{NodeId, SimDuration, Time};
use hashslot_node::Fact;
use hashslot_sim::event::{Event, EventKind, Lifecycle};
use serde::{Deserialize, Serialize};

use super::{Context, NodeScene};
use crate::{NodeOnStage, ProcessStatus, RoleOnStage, is_fault};

/// A failover, up to the displayed instant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failover {
    /// The port of the master that has failed.
    pub master: u16,
    /// Whether its process has stopped or paused. If not, it is cut off.
    pub has_stopped: bool,
    /// The port of the replica that has taken over; `None` while none has.
    pub successor: Option<u16>,
    /// The phases so far, in order, each with its length.
    pub phases: Vec<(Phase, SimDuration)>,
}

/// A phase of a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// From the fault to the first ping that gets no PONG.
    Unnoticed,
    /// From that ping to the first PFAIL.
    Timeout,
    /// From the first PFAIL to the first FAIL.
    Agreement,
    /// From FAIL to the first request for votes.
    Delay,
    /// From that request to the promotion, with any retries.
    Election,
    /// Since FAIL, if the master has no running replica.
    NoReplica,
}

impl Failover {
    /// The time since the fault or, if the failover is over, its whole length.
    pub fn total(&self) -> SimDuration {
        self.phases.iter().fold(SimDuration::ZERO, |sum, &(_, length)| sum + length)
    }
}

/// The times at which the phases began.
#[derive(Default)]
struct Marks {
    stopped: Option<Time>,
    pinged: Option<Time>,
    suspected: Option<Time>,
    failed: Option<Time>,
    asked: Option<Time>,
}

pub(super) fn of(
    context: &Context,
    nodes: &[NodeScene],
    shards: &[(u16, u16)],
) -> Option<Failover> {
    // These are the phases of Redis, some of which a design may lack.
    if nodes.is_empty() || context.stage.seen_by.is_some() || !context.world.designs().is_redis() {
        return None;
    }
    under_way(context, nodes, shards).or_else(|| finished(context, shards))
}

fn under_way(context: &Context, nodes: &[NodeScene], shards: &[(u16, u16)]) -> Option<Failover> {
    let stage = context.stage;
    let is_owner = |node: &&NodeOnStage| stage.ring.iter().any(|arc| arc.owner == Some(node.port));
    let owners = || stage.nodes.iter().filter(is_owner);
    let is_cut_off = |master: &NodeOnStage| {
        let is_apart = |other: &&NodeOnStage| {
            let mut cuts = stage.faults.iter().filter(|fault| fault.is_cut);
            cuts.any(|cut| [cut.from, cut.to] == [master.port, other.port])
        };
        2 * owners().filter(is_apart).count() > owners().count()
    };
    let has_replica = |master: &NodeOnStage| {
        let role = RoleOnStage::Replica { of: Some(master.port) };
        stage.nodes.iter().any(|node| node.role == role && node.truth == ProcessStatus::Running)
    };
    let missed = owners().filter(|node| node.truth != ProcessStatus::Running || is_cut_off(node));
    let master = missed.min_by_key(|master| !has_replica(master))?;

    let now = context.world.now();
    let mut marks = Marks::read(context, &context.history.facts, shards, master.port);
    if marks.pinged.is_none() {
        let suspicions = nodes.iter().flat_map(|node| &node.suspicions);
        let waits = suspicions.filter(|one| one.peer == master.port).filter_map(|one| one.waited);
        marks.pinged = waits.max().map(|waited| earlier(now, waited));
    }

    // A slow command silences a node too, but is no failover until somebody suspects it.
    if marks.stopped.is_none() && marks.suspected.is_none() && !is_cut_off(master) {
        return None;
    }
    let after_fail = if has_replica(master) { Phase::Delay } else { Phase::NoReplica };
    marks.into_failover(context, master.port, after_fail, now)
}

fn finished(context: &Context, shards: &[(u16, u16)]) -> Option<Failover> {
    let facts = &context.history.facts;
    let promotion = |(index, &(position, event)): (usize, &(usize, &Event))| match fact_of(event)? {
        Fact::BecameMaster { of, .. } => Some((index, position, context.ports.get(*of)?)),
        _ => None,
    };
    let (index, position, master) = facts.iter().enumerate().rev().find_map(promotion)?;
    if faults(context).any(|(at, _)| at > position) {
        return None;
    }

    // A manual failover has no FAIL, and none of these phases.
    let event = facts[index].1;
    let marks = Marks::read(context, &facts[..index], shards, master);
    marks.failed?;
    let failover = marks.into_failover(context, master, Phase::Delay, event.at)?;
    Some(Failover { successor: context.port_of(event.id.owner), ..failover })
}

impl Marks {
    /// Reads the marks of the latest failure of `master` from `facts`.
    fn read(
        context: &Context,
        facts: &[(usize, &Event)],
        shards: &[(u16, u16)],
        master: u16,
    ) -> Marks {
        let is_master = |id: NodeId| context.ports.get(id) == Some(master);
        let shard = |port| shards.iter().find(|&&(node, _)| Some(node) == port).map(|it| it.1);
        let mut marks = Marks::default();

        for (_, event) in facts {
            let (port, at) = (context.port_of(event.id.owner), event.at);
            match (&event.kind, fact_of(event)) {
                // Once it is FAIL, a master that returns may still be replaced.
                (EventKind::Life(Lifecycle::Started | Lifecycle::Resumed), _)
                    if port == Some(master) && marks.failed.is_none() =>
                {
                    marks = Marks::default();
                }
                (EventKind::Life(Lifecycle::Started | Lifecycle::Resumed), _) => {}
                (EventKind::Life(_), _) if port == Some(master) && marks.suspected.is_none() => {
                    marks.stopped.get_or_insert(at);
                }
                (_, Some(&Fact::PfailSet { peer, silent_ms, .. })) if is_master(peer) => {
                    marks.pinged.get_or_insert(earlier(at, SimDuration::from_millis(silent_ms)));
                    marks.suspected.get_or_insert(at);
                }
                (_, Some(&(Fact::FailSet { peer, .. } | Fact::FailAssumed { peer })))
                    if is_master(peer) =>
                {
                    marks.failed.get_or_insert(at);
                }
                (_, Some(Fact::ElectionStarted { .. }))
                    if marks.failed.is_some() && shard(port) == shard(Some(master)) =>
                {
                    marks.asked.get_or_insert(at);
                }
                (_, Some(&Fact::PfailCleared { peer }))
                    if marks.failed.is_none() && is_master(peer) =>
                {
                    marks = Marks::default();
                }
                (
                    _,
                    Some(&(Fact::FailCleared { peer, .. } | Fact::BecameMaster { of: peer, .. })),
                ) if is_master(peer) => {
                    marks = Marks::default();
                }
                _ => {}
            }
        }
        marks
    }

    fn into_failover(
        self,
        context: &Context,
        master: u16,
        after_fail: Phase,
        end: Time,
    ) -> Option<Failover> {
        // A ping may already have been on its way when the fault came.
        let noticed = self.pinged.unwrap_or(end) + SimDuration::from_millis(1);
        let cut = || faults(context).map(|(_, at)| at).filter(|&at| at <= noticed).last();
        let start = self.stopped.or_else(cut).or(self.pinged)?;

        let beginnings = [
            (Phase::Unnoticed, Some(start)),
            (Phase::Timeout, self.pinged),
            (Phase::Agreement, self.suspected),
            (after_fail, self.failed),
            (Phase::Election, self.asked),
        ];
        let mut phases = Vec::new();
        let mut until = end;
        for (phase, began) in beginnings.into_iter().rev() {
            let Some(began) = began.map(|began| began.max(start).min(until)) else { continue };
            phases.insert(0, (phase, until.since(began)));
            until = began;
        }
        Some(Failover { master, has_stopped: self.stopped.is_some(), successor: None, phases })
    }
}

/// The trace positions and times of the recent steps that are faults, oldest first.
fn faults<'a>(context: &'a Context) -> impl Iterator<Item = (usize, Time)> + 'a {
    context.history.notes.iter().filter_map(|&(position, event)| match &event.kind {
        EventKind::Step(step) if is_fault(step) => Some((position, event.at)),
        _ => None,
    })
}

fn fact_of(event: &Event) -> Option<&Fact> {
    if let EventKind::Fact(fact) = &event.kind { Some(fact) } else { None }
}

fn earlier(time: Time, by: SimDuration) -> Time {
    Time::from_micros(time.micros().saturating_sub(by.micros()))
}
