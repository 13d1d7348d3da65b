//! Planning of remedies.
//!
//! A plan starts with actions that undo the faults, and either restart the ended nodes or replace
//! them. While problems remain, further rounds repair the configuration. A plan that works is then
//! shortened by every action that it does not need. If all plans lose keys that a replica has, one
//! more plan promotes that replica first. Only the plans that lose least are kept.

use hashslot_base::SimDuration;
use hashslot_message::Sentence;
use hashslot_sim::World;
use hashslot_sim::step::{Port, Step};

use crate::loss::{self, Loss};
use crate::members::{Absence, Cluster, Member};
use crate::problem::{Detected, Problem, listed};
use crate::repair::{self, Action, Failover};
use crate::trial::{self, Budget, Forecast, Later, Outcome};
use crate::{Remedy, migration, outage};

/// The most rounds of a plan.
const ROUNDS_MAX: usize = 5;

/// Rounds of actions. The cluster has time to settle between two rounds.
type Plan = Vec<Vec<Action>>;

/// A plan that works.
struct Proven {
    plan: Plan,
    /// The time from the last action until the cluster works.
    takes: SimDuration,
    loss: Loss,
    /// The replicas that become masters without being told to.
    promoted: Vec<Port>,
}

struct Planner<'a> {
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    budget: &'a mut Budget,
}

/// Finds up to two remedies for a problem, best first.
pub fn plan<'a>(
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    forecast: &Forecast,
    budget: &'a mut Budget,
) -> Vec<Remedy> {
    let mut planner = Planner { cluster, detected, budget };
    let undo = repair::undo_faults(cluster);
    let restore = [&undo[..], &repair::restarts(cluster)].concat();
    let mut found: Vec<Proven> = Vec::new();
    if matches!(forecast, Forecast::Heals(_)) {
        found.extend(planner.prove(Vec::new()));
    }
    let waiting_loss = found.first().map(|it| it.loss.clone());
    let all_lose = |found: &[Proven]| found.iter().all(|it| it.loss.keys > 0);
    if all_lose(&found) {
        let is_handshake = matches!(detected.problem, Problem::HandshakeFailed { .. });
        let meet = is_handshake.then(|| planner.next_round(cluster.world)).flatten();
        let own = meet.unwrap_or_else(|| migration::after_failover(cluster, detected));
        found.extend(planner.complete([restore.clone(), own].concat()));
        found.extend(planner.with_failovers(|how| {
            (undo.clone(), repair::replacements(cluster, detected, how), Vec::new())
        }));
    }
    if let Some(holders) =
        found.first().filter(|_| all_lose(&found)).map(|it| it.loss.holders.clone())
    {
        found.extend(planner.with_failovers(|how| {
            (Vec::new(), repair::rescues(cluster, &holders, how), restore.clone())
        }));
    }
    if found.is_empty() && planner.budget.is_spent() && !restore.is_empty() {
        let (actions, steps) = (describe(&restore), planner.script(&vec![restore]));
        return vec![Remedy { actions, steps, is_tried: false, loss: None }];
    }
    let least = found.iter().map(|it| it.loss.keys).min();
    found.retain(|it| Some(it.loss.keys) == least);
    found.dedup_by(|one, other| one.plan == other.plan);
    let count = if found.first().is_some_and(|it| it.plan.is_empty()) { 1 } else { 2 };
    let mut remedies: Vec<Remedy> = found.iter().take(count).map(|it| planner.remedy(it)).collect();
    if let (Some(loss), Some(first)) =
        (waiting_loss.filter(|it| Some(it.keys) > least), remedies.first_mut())
    {
        first.actions.splice(..0, loss.sentence("remedy-no-wait"));
    }
    remedies
}

impl Planner<'_> {
    /// Completes a plan around failovers, with votes if possible. `actions` returns the actions
    /// before the failovers, the failovers, and the actions after them.
    fn with_failovers(
        &mut self,
        actions: impl Fn(Failover) -> (Vec<Action>, Vec<Action>, Vec<Action>),
    ) -> Option<Proven> {
        let mut best: Option<Proven> = None;
        for how in [Failover::Force, Failover::Takeover] {
            let (before, failovers, after) = actions(how);
            let kind = failovers.last()?.sentence.clone();
            // A plan that has come to restart the nodes after all is no alternative.
            let is_needed = |it: &Proven| {
                let actions = it.plan.concat();
                actions.iter().any(|it| it.sentence == kind)
                    || !actions.iter().any(Action::is_restart)
            };
            let found = self.complete([before, failovers, after].concat()).filter(is_needed);
            best = best.into_iter().chain(found).min_by_key(|it| it.loss.keys);
            if best.as_ref().is_some_and(|it| it.loss.keys == 0) {
                break;
            }
        }
        best
    }

    /// Adds rounds to `first` until the plan works, and shortens it.
    fn complete(&mut self, first: Vec<Action>) -> Option<Proven> {
        let mut plan: Plan = Some(first).filter(|it| !it.is_empty()).into_iter().collect();
        while plan.len() <= ROUNDS_MAX && !self.budget.is_spent() {
            if !plan.is_empty()
                && let Some(proven) = self.prove(plan.clone())
            {
                return Some(self.shorten(proven));
            }
            let mut later = self.play(&plan);
            if !plan.is_empty() {
                later.apply(&self.settle_step(), self.budget);
            }
            let is_pending = plan.is_empty()
                && self.cluster.members().any(|it| it.absence() == Some(Absence::Blocked));
            let next = self.next_round(&later.world).or(is_pending.then(|| vec![Action::wait()]))?;
            if plan.last() == Some(&next) {
                return None;
            }
            plan.push(next);
        }
        None
    }

    /// The repairs for what is still wrong in `world`; `None` if no rule has one.
    fn next_round(&self, world: &World) -> Option<Vec<Action>> {
        let cluster = Cluster::around(world, self.detected.observer)?;
        let repair = |port: Port, problem: &Problem| {
            let actions = repair::reconfiguration(&cluster, cluster.member(port)?, problem);
            Some(actions).filter(|actions| !actions.is_empty())
        };
        let is_outage = !matches!(
            self.detected.problem,
            Problem::HandshakeFailed { .. }
                | Problem::OldId { .. }
                | Problem::Refuses(_)
                | Problem::ReplicationDown { .. }
                | Problem::SlotOpen { .. }
                | Problem::WritesRefused { .. }
        );
        let is_pending = !is_outage && !self.detected.is_solved_in(world);
        let own =
            is_pending.then(|| repair(self.detected.subject, &self.detected.problem)).flatten();
        own.or_else(|| {
            cluster.running().find_map(|it| repair(it.port, &outage::own(&cluster, it)?))
        })
    }

    /// Removes the actions that a plan works without, as long as it loses no more.
    fn shorten(&mut self, mut best: Proven) -> Proven {
        for action in best.plan.concat() {
            let without = |round: &Vec<Action>| {
                Some(round.iter().filter(|it| **it != action).cloned().collect::<Vec<_>>())
                    .filter(|round| !round.is_empty())
            };
            let plan: Plan = best.plan.iter().filter_map(without).collect();
            if plan.is_empty() || action.is_always_kept() || self.budget.is_spent() {
                continue;
            }
            if let Some(shorter) = self.prove(plan).filter(|it| it.loss.keys <= best.loss.keys) {
                best = shorter;
            }
        }
        best
    }

    /// Plays a plan and waits; `None` unless the cluster then works.
    fn prove(&mut self, plan: Plan) -> Option<Proven> {
        let mut later = self.play(&plan);
        let detected = self.detected;
        let Outcome::Holds(takes) = later.wait_for(|it| detected.is_repaired_in(it), self.budget)
        else {
            return None;
        };
        let after = Cluster::around(&later.world, detected.observer)?;
        let is_told = |port| plan.iter().flatten().any(|action| action.node == Some(port));
        let is_promoted = |it: &Member| {
            it.node().master().is_some()
                && after.member(it.port).is_some_and(|it| it.node().is_master())
                && !is_told(it.port)
        };
        let promoted = self.cluster.members().filter(is_promoted).map(|it| it.port).collect();
        Some(Proven { plan, takes, promoted, loss: loss::of_repair(self.cluster, &after) })
    }

    fn play(&mut self, plan: &Plan) -> Later {
        let mut later = Later::of(self.cluster.world);
        self.script(plan).iter().for_each(|line| later.apply(line, self.budget));
        later
    }

    /// The steps of a plan, with the waits between its rounds.
    fn script(&self, plan: &Plan) -> Vec<String> {
        let steps = |round: &Vec<Action>| round.iter().flat_map(|it| it.steps.clone()).collect();
        plan.iter().map(steps).collect::<Vec<Vec<String>>>().join(&self.settle_step())
    }

    /// The wait between two rounds: long enough for gossip, a handshake or an election.
    fn settle_step(&self) -> String {
        let timeout = trial::failure_timeout(self.cluster.world);
        Step::Run(SimDuration::from_secs(timeout.millis() * 2 / 1_000 + 3)).to_string()
    }

    fn remedy(&self, proven: &Proven) -> Remedy {
        let mut steps = self.script(&proven.plan);
        let seconds = proven.takes.millis().div_ceil(1_000).max(1);
        steps.push(Step::Run(SimDuration::from_secs(seconds)).to_string());
        let mut actions: Vec<Sentence> = proven.plan.iter().flat_map(|it| describe(it)).collect();
        if actions.is_empty() {
            actions.push(Action::wait().sentence);
        }
        if !proven.promoted.is_empty() {
            actions.push(
                Sentence::new("remedy-promotes").with("node", listed(proven.promoted.clone())),
            );
        }
        Remedy { actions, steps, is_tried: true, loss: proven.loss.sentence("remedy-loss") }
    }
}

/// Describes actions, with one sentence for equal actions on several nodes.
fn describe(actions: &[Action]) -> Vec<Sentence> {
    let mut groups: Vec<(&Sentence, Vec<Port>)> = Vec::new();
    for action in actions {
        match groups.iter_mut().find(|(sentence, _)| **sentence == action.sentence) {
            Some((_, nodes)) => nodes.extend(action.node),
            None => groups.push((&action.sentence, action.node.into_iter().collect())),
        }
    }
    let with_nodes = |(sentence, nodes): (&Sentence, Vec<Port>)| match nodes.is_empty() {
        true => sentence.clone(),
        false => sentence.clone().with("node", listed(nodes)),
    };
    groups.into_iter().map(with_nodes).collect()
}
