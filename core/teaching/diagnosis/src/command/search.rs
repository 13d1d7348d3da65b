//! The search for a remedy: it applies a fix to a copy of the world, and runs the command again.
//!
//! If the command then fails at another check, the search goes on with the fixes of that check. The
//! first remedy that loses no key wins.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::{SimDuration, SlotSet, slot_of_key};
use hashslot_node::FailureScope;
use hashslot_sim::actor::{Process, Server};
use hashslot_sim::redis_cli::Status;
use hashslot_sim::session::rerun::EventBudget;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Trace, WaitOutcome, World};
use hashslot_store::Value;

use super::case::{self, Case};
use super::failure::{self, Ending, Failure};
use super::fix::{Correction, Fix, SHORT_WAIT, Then};
use super::line::Command;
use super::settling_time;
use crate::action::Operation;
use crate::evidence::old_copies::OldCopies;
use crate::evidence::past::Past;
use crate::evidence::world::Cluster;
use crate::planner::{Plan, Remedy, Round};
use crate::{Action, Loss};

/// The maximum number of simulated events: enough for a reshard of half of all slots.
const EVENTS_MAX: u64 = 1_500_000;
/// The maximum number of checks that one remedy satisfies one after the other.
const DEPTH_MAX: usize = 4;
/// The simulated time between two looks at the budget.
const SLICE: SimDuration = SimDuration::from_millis(250);

pub struct Search<'a> {
    past: &'a Past<'a>,
    old_copies: OldCopies,
    budget: EventBudget,
}

/// Rounds of actions that have worked on a copy.
struct Proven {
    rounds: Vec<Round>,
    loss: Loss,
}

/// The remedy of a command whose cause of failure is gone.
pub fn repetition(command: &Command) -> Remedy {
    Proven { rounds: vec![last_round(command, Correction::WorksNow)], loss: Loss::default() }.into()
}

/// The round that runs `command`. It is described as `unchanged` if it has no corrections.
fn last_round(command: &Command, unchanged: Correction) -> Round {
    let mut descriptions = command.corrections.clone();
    let otherwise = if command.is_only_a_check { Correction::Check } else { unchanged };
    let description = descriptions.pop().unwrap_or_else(|| otherwise.sentence());
    let remark = |description| Action::Specific { description, operations: Vec::new() };
    let run =
        Action::Specific { description, operations: vec![Operation::Step(command.step.clone())] };
    Round {
        actions: descriptions.into_iter().map(remark).chain([run]).collect(),
        waits: Vec::new(),
    }
}

impl<'a> Search<'a> {
    pub fn new(cluster: &Cluster, past: &'a Past<'a>) -> Search<'a> {
        let old_copies = OldCopies::find(cluster, past);
        Search { past, old_copies, budget: EventBudget::new(EVENTS_MAX) }
    }

    /// Finds the steps after which `command`, which fails in `world`, has reached its goal.
    pub fn remedy(
        &mut self,
        world: &World,
        command: &Command,
        failure: &Failure,
    ) -> Option<Remedy> {
        self.solve((world, world), command, failure, DEPTH_MAX).map(Remedy::from)
    }

    /// Whether `command` still fails at the check of `failure` after the cluster has settled.
    pub fn lasts(&mut self, world: &World, command: &Command, failure: &Failure) -> bool {
        let mut later = world.clone();
        self.budget.run(&mut later, world.now() + settling_time(world));
        let ending = self.run(&mut later, &command.step);
        matches!(ending, Ending::Failed(again) if again.check == failure.check)
    }

    /// The remedy of `actions`, if they all succeed.
    pub fn verify(&mut self, world: &World, actions: Vec<Action>) -> Option<Remedy> {
        let after = self.play(world, &actions)?;
        Some(self.proven(world, after, Plan::of(actions).rounds).into())
    }

    /// The remedy of `actions`, if `command` succeeds after them.
    pub fn reach(
        &mut self,
        world: &World,
        actions: Vec<Action>,
        command: &Command,
    ) -> Option<Remedy> {
        self.try_fix((world, world), Fix::before(actions), command, None).map(Remedy::from)
    }

    /// Tries the fixes for `failure` in `world`, which is a later state of `start`.
    fn solve(
        &mut self,
        (start, world): (&World, &World),
        command: &Command,
        failure: &Failure,
        depth: usize,
    ) -> Option<Proven> {
        let cluster =
            case::cluster_of(command, failure, world)?.with_old_copies(self.old_copies.clone());
        let fixes = Case::new(&cluster, self.past, command, failure).reason()?.fixes;
        let mut best: Option<Proven> = None;
        for fix in fixes {
            let found = self.try_fix((start, world), fix, command, Some((failure, depth - 1)));
            best = best.into_iter().chain(found).min_by_key(|proven| proven.loss.keys);
            if best.as_ref().is_some_and(|proven| proven.loss.keys == 0) {
                break;
            }
        }
        best
    }

    /// Tries one fix. `cured` is the failure that it is meant for, with the number of further
    /// fixes that may follow.
    fn try_fix(
        &mut self,
        (start, world): (&World, &World),
        Fix { actions, then }: Fix,
        command: &Command,
        cured: Option<(&Failure, usize)>,
    ) -> Option<Proven> {
        let repaired = self.play(world, &actions)?;
        let (none, long) = (SimDuration::ZERO, settling_time(world));
        let (command, waits) = match &then {
            Then::Stop => return Some(self.proven(start, repaired, Plan::of(actions).rounds)),
            Then::Run(corrected) => (corrected, vec![none]),
            Then::Repeat if actions.is_empty() => (command, vec![SHORT_WAIT, long]),
            Then::Repeat => (command, vec![none, SHORT_WAIT, long]),
        };
        let first_round = |wait: SimDuration| {
            let is_waiting = actions.is_empty() && wait > none;
            let actions = if is_waiting { vec![Action::Wait] } else { actions.clone() };
            Round { actions, waits: Vec::from_iter((wait > none).then_some(Step::Run(wait))) }
        };

        // A check can fail merely because news is still on its way. So the failure that counts is
        // the one after the longest wait, and it is mended at the first time that it has shown.
        let mut lasting: Option<(SimDuration, World, Failure)> = None;
        for wait in waits {
            let mut ready = repaired.clone();
            self.budget.run(&mut ready, repaired.now() + wait)?;
            let mut after = ready.clone();
            match self.run(&mut after, &command.step) {
                Ending::Passed => {
                    // The keys that the user's own command deletes are no loss of the remedy.
                    let end = if command.words().is_some() { ready } else { after };
                    let rounds = vec![first_round(wait), last_round(command, Correction::Again)];
                    return Some(self.proven(start, end, rounds));
                }
                Ending::Failed(failure) => {
                    lasting.take_if(|(.., earlier)| earlier.check != failure.check);
                    lasting.get_or_insert((wait, ready, failure));
                }
                Ending::Unknown => {}
            }
        }

        let ((wait, ready, failure), (cured, depth)) = lasting.zip(cured)?;
        if depth == 0 || failure.check == cured.check {
            return None;
        }
        let mut rest = self.solve((start, &ready), command, &failure, depth)?;
        rest.rounds.insert(0, first_round(wait));
        Some(rest)
    }

    fn play(&mut self, world: &World, actions: &[Action]) -> Option<World> {
        let mut copy = world.clone();
        let mut steps = actions.iter().flat_map(Action::operations).map(|it| it.step());
        steps.all(|step| matches!(self.run(&mut copy, &step), Ending::Passed)).then_some(copy)
    }

    /// Runs one step to its end.
    pub fn run(&mut self, world: &mut World, step: &Step) -> Ending {
        let mut trace = Trace::new(Level::Facts);
        let begun = world.begin(step, &mut trace);

        // Only the reply at a prompt is read from the trace, and a reshard would fill it.
        let mut unrecorded = Trace::new(Level::Off);
        let events =
            if matches!(step, Step::Command { .. }) { &mut trace } else { &mut unrecorded };
        loop {
            let before = world.event_count();
            let outcome = world.wait(&begun, world.now() + SLICE, events);
            if self.budget.spend(world.event_count() - before).is_none() {
                return Ending::Unknown;
            }
            if outcome == WaitOutcome::ToTheEnd {
                break;
            }
        }

        // A redis-cli that asks a question has passed the checks before it.
        let status = world.redis_clis().next().map(|(_, process)| process.status());
        let is_unfinished = match step {
            Step::RedisCli(_) => matches!(status, Some(Status::Working | Status::Stalled)),
            Step::RunUntil { condition, .. } => !world.holds(condition),
            _ => false,
        };
        if is_unfinished {
            return Ending::Unknown;
        }
        let position = trace.position(begun.event).unwrap_or_default();
        failure::ending(&trace, (position, trace.len()), world)
    }

    fn proven(&mut self, start: &World, mut end: World, rounds: Vec<Round>) -> Proven {
        // A replica loses its keys only when it has copied a master that restarted empty. If the
        // budget ends first, the keys are counted at that point.
        let settled = end.now() + settling_time(&end);
        self.budget.run(&mut end, settled);
        Proven { rounds, loss: loss_between(start, &end, &self.old_copies) }
    }
}

impl From<Proven> for Remedy {
    fn from(Proven { rounds, loss }: Proven) -> Remedy {
        let (plan, promoted) = (Plan { rounds }, Vec::new());
        Remedy {
            plan,
            is_tried: true,
            loss,
            loss_of_waiting: None,
            promoted,
            other_seeds: crate::planner::OtherSeeds::default(),
            after: None,
        }
    }
}

/// The keys without an expiry that exist in `start`, and are deleted, overwritten by a
/// move or out of reach in `end`.
///
/// Unlike [`crate::loss::of_repair`], this does not expect a healthy cluster at the end. The remedy
/// of a command leaves unrelated faults as they are, and is not to blame for them.
fn loss_between(start: &World, end: &World, old_copies: &OldCopies) -> Loss {
    let (mut stored, mut served) = (BTreeSet::new(), BTreeSet::new());
    for (.., server) in end.servers() {
        for (key, is_served) in keys_of(server, end) {
            served.extend(is_served.then(|| key.clone()));
            stored.insert(key);
        }
    }

    // The keys of a slot without an owner return with it, unless another master gets the slot.
    let claimed = |world: &World| {
        world.servers().fold(SlotSet::EMPTY, |all, (.., it)| all.with(it.node.own_slots()))
    };
    let assigned = claimed(end).without(&claimed(start));

    let (mut lost, mut holders) = (BTreeSet::new(), Vec::new());
    for (_, port, server) in start.servers() {
        let is_lost = |(key, was_served): &(Bytes, bool)| {
            let is_due = *was_served || assigned.contains(slot_of_key(key));
            !stored.contains(key) || is_due && !served.contains(key)
        };
        let mut own: Vec<Bytes> =
            keys_of(server, start).into_iter().filter(is_lost).map(|it| it.0).collect();
        own.extend(overwritten(server, start, end));
        own.retain(|key| !old_copies.contains(port, key));
        holders.extend((!own.is_empty()).then_some(port));
        lost.extend(own);
    }
    Loss { keys: lost.len(), holders }
}

/// The keys that `server` and another master hold with different values in `start`, and whose
/// value at `server` no master has in `end`.
fn overwritten(server: &Server, start: &World, end: &World) -> Vec<Bytes> {
    let has_value = |world: &World, key: &Bytes, is_wanted: &dyn Fn(&Value) -> bool| {
        let mut masters = world.servers().map(|(.., it)| &it.node).filter(|it| it.is_master());
        masters.any(|node| node.keyspace().get_stored(key).is_some_and(is_wanted))
    };
    let is_overwritten = |key: &Bytes, value: &Value| {
        has_value(start, key, &|other| other != value)
            && !has_value(end, key, &|other| other == value)
    };

    let open: SlotSet = server.node.open_slots().map(|(slot, _)| slot).collect();
    let keys = server.node.keyspace().iter().filter(|(key, ..)| open.contains(slot_of_key(key)));
    keys.filter(|(key, value, _)| is_overwritten(key, value)).map(|it| it.0.clone()).collect()
}

/// The keys of `server` that count, each with whether its slot leads to this server.
fn keys_of(server: &Server, world: &World) -> Vec<(Bytes, bool)> {
    let node = &server.node;
    let has_ended = |server: &Server| matches!(server.process, Process::Ended);
    let mut others = world.servers().map(|(.., other)| other).filter(|other| !has_ended(other));
    let keyspace = match node.master() {
        // The disk of a master that was replaced has only old data.
        _ if has_ended(server) => {
            let is_owner = |other: &Server| {
                other.node.peer_view(node.id()).is_some_and(|view| !view.slots.is_empty())
            };
            others.any(is_owner).then(|| node.on_disk(FailureScope::Process).keyspace)
        }
        // A replica has the only copy only while its master is gone.
        Some(master) => {
            (!others.any(|other| other.node.id() == master)).then(|| node.keyspace().clone())
        }
        None => Some(node.keyspace().clone()),
    };
    let is_served = |key: &Bytes| {
        let slot = slot_of_key(key);
        node.own_slots().contains(slot) || node.open_slots().any(|(open, _)| open == slot)
    };
    let keys = keyspace.iter().flat_map(|keyspace| keyspace.iter());
    keys.filter(|(.., expiry)| expiry.is_none())
        .map(|(key, ..)| (key.clone(), is_served(key)))
        .collect()
}
