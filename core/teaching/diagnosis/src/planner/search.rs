//! The search for the remedies of a problem.
//!
//! A plan starts with actions that undo the faults, and either restart the ended nodes or replace
//! them. While problems remain, further rounds repair the configuration. A plan that works is then
//! shortened by every action that it does not need. If all plans lose keys that a replica has, one
//! more plan promotes that replica first. Only the plans that lose least are kept.

use std::cmp::Reverse;

use hashslot_base::SimDuration;
use hashslot_sim::World;
use hashslot_sim::step::{Port, Step};

use super::{Plan, Remedy, Round, faults, migration};
use crate::action::{Failover, NodeAction};
use crate::detect::{self, Detected};
use crate::evidence::world::{Absence, Cluster, Member};
use crate::loss::{self, Loss};
use crate::sorting::Arrange;
use crate::trial::{self, Budget, Forecast, Later, Outcome};
use crate::{Action, Problem};

/// The maximum number of batches of actions in a repair plan.
const ROUNDS_MAX: usize = 5;

/// The actions of each round. The cluster has time to settle between two rounds.
type Rounds = Vec<Vec<Action>>;

/// A repair plan that has restored the cluster in a simulation.
struct Proven {
    rounds: Rounds,
    /// The time from the last action until the cluster works.
    takes: SimDuration,
    loss: Loss,
    /// The replicas that an automatic failover promotes during the repair.
    promoted: Vec<Port>,
    after: World,
}

struct Search<'a> {
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    budget: &'a mut Budget,
}

/// Finds up to two remedies for a problem, best first.
pub fn remedies<'a>(
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    forecast: &Forecast,
    budget: &'a mut Budget,
) -> Vec<Remedy> {
    let (problem, mut search) = (&detected.problem, Search { cluster, detected, budget });
    let undo = faults::undo_all(cluster);
    let restore = [&undo[..], &faults::restart_all(cluster)].concat();
    let mut found: Vec<Proven> = Vec::new();
    if matches!(forecast, Forecast::Heals(_)) {
        found.extend(search.prove(Vec::new()));
    }
    let loss_of_waiting = found.first().map(|waiting| waiting.loss.clone());
    let all_lose = |found: &[Proven]| found.iter().all(|proven| proven.loss.keys > 0);
    if all_lose(&found) {
        let is_handshake = matches!(problem, Problem::HandshakeFailed(_));
        let meet = is_handshake.then(|| search.next_round(cluster.world)).flatten();
        let own = meet.unwrap_or_else(|| migration::after_failover(cluster, problem));
        found.extend(search.complete([restore.clone(), own].concat()));
        let subject = cluster.member(problem.subject());
        found.extend(search.with_failovers(|how| {
            let failovers =
                subject.map(|subject| problem.rules().replacement(cluster, subject, how));
            (undo.clone(), failovers.unwrap_or_default(), Vec::new())
        }));
    }
    if let Some(first) = found.first().filter(|_| all_lose(&found)) {
        let holders = first.loss.holders.clone();
        found.extend(
            search.with_failovers(|how| {
                (Vec::new(), rescues(cluster, &holders, how), restore.clone())
            }),
        );
    }
    if found.is_empty() && search.budget.is_spent() && !restore.is_empty() {
        let (plan, loss) = (Plan::of(restore), Loss::default());
        return vec![Remedy {
            plan,
            is_tried: false,
            loss,
            loss_of_waiting: None,
            promoted: Vec::new(),
            after: None,
        }];
    }
    let least = found.iter().map(|proven| proven.loss.keys).min();
    found.retain(|proven| Some(proven.loss.keys) == least);
    found.dedup_by(|one, other| one.rounds == other.rounds);
    found.truncate(if found.first().is_some_and(|first| first.rounds.is_empty()) { 1 } else { 2 });
    let mut remedies: Vec<Remedy> = found.into_iter().map(|proven| search.remedy(proven)).collect();
    if let Some(first) = remedies.first_mut() {
        first.loss_of_waiting = loss_of_waiting.filter(|loss| Some(loss.keys) > least);
    }
    remedies
}

/// The failovers that promote one replica per master among `holders`, the nodes with endangered
/// keys, before a resync from an empty master deletes those keys.
fn rescues(cluster: &Cluster, holders: &[Port], how: Failover) -> Vec<Action> {
    let mut replicas: Vec<Member> =
        holders.iter().filter_map(|&port| cluster.member(port)).collect();
    replicas.retain(|holder| holder.is_running() && holder.node().master().is_some());
    replicas.arrange_by(|replica| {
        (replica.node().master(), Reverse(replica.node().replication().offset()))
    });
    replicas.dedup_by_key(|replica| replica.node().master());
    replicas.retain(|replica| !replica.node().is_standalone());
    replicas.into_iter().map(|replica| how.by(replica.port)).collect()
}

impl Search<'_> {
    /// Searches for a plan with CLUSTER FAILOVER FORCE, and then with TAKEOVER if that fails or
    /// loses keys. `actions` returns the actions before the failovers, the failovers, and those
    /// after.
    fn with_failovers(
        &mut self,
        actions: impl Fn(Failover) -> (Vec<Action>, Vec<Action>, Vec<Action>),
    ) -> Option<Proven> {
        let mut best: Option<Proven> = None;
        for how in [Failover::Force, Failover::Takeover] {
            let (before, failovers, after) = actions(how);
            let failover = failovers.last()?.clone();
            // Reject a plan that has dropped the failover and restarts the nodes instead.
            let is_alternative = |proven: &Proven| {
                let actions = || proven.rounds.iter().flatten();
                actions().any(|action| action.is_like(&failover))
                    || !actions().any(|action| matches!(action, Action::On(_, NodeAction::Restart)))
            };
            let found = self.complete([before, failovers, after].concat()).filter(is_alternative);
            best = best.into_iter().chain(found).min_by_key(|proven| proven.loss.keys);
            if best.as_ref().is_some_and(|proven| proven.loss.keys == 0) {
                break;
            }
        }
        best
    }

    /// Extends the actions `first` by further repairs until the simulated cluster recovers, and
    /// then drops the unneeded actions; `None` if it does not recover.
    fn complete(&mut self, first: Vec<Action>) -> Option<Proven> {
        let mut rounds: Rounds = Vec::from_iter((!first.is_empty()).then_some(first));
        while rounds.len() <= ROUNDS_MAX && !self.budget.is_spent() {
            if !rounds.is_empty()
                && let Some(proven) = self.prove(rounds.clone())
            {
                return Some(self.shorten(proven));
            }
            let mut later = self.play(&rounds);
            if !rounds.is_empty() {
                later.apply(&self.settle_step(), self.budget);
            }
            let is_blocked = |member: Member| member.absence() == Some(Absence::Blocked);
            let is_pending = rounds.is_empty() && self.cluster.members().any(is_blocked);
            let next = self.next_round(&later.world).or(is_pending.then(|| vec![Action::Wait]))?;
            if rounds.last() == Some(&next) {
                return None;
            }
            rounds.push(next);
        }
        None
    }

    /// The repairs for what is still wrong in `world`; `None` if no problem has one.
    fn next_round(&self, world: &World) -> Option<Vec<Action>> {
        let cluster = Cluster::around(world, self.detected.observer)?;
        let repair = |problem: &Problem| {
            let actions = problem.rules().repair(&cluster, cluster.member(problem.subject())?);
            Some(actions).filter(|actions| !actions.is_empty())
        };
        // A repair can turn one slot outage into another, so outages are detected anew below.
        let is_pending = !self.detected.is_slot_outage() && !self.detected.is_solved_in(world);
        let own = is_pending.then(|| repair(&self.detected.problem)).flatten();
        own.or_else(|| {
            cluster.running().find_map(|member| repair(&detect::own_outage(&cluster, member)?))
        })
    }

    /// Drops each action without which the plan still succeeds and loses no more keys.
    fn shorten(&mut self, mut best: Proven) -> Proven {
        for action in best.rounds.concat() {
            let mut rounds = best.rounds.clone();
            rounds.iter_mut().for_each(|round| round.retain(|other| *other != action));
            rounds.retain(|round| !round.is_empty());
            if rounds.is_empty() || action.is_always_kept() || self.budget.is_spent() {
                continue;
            }
            if let Some(shorter) =
                self.prove(rounds).filter(|shorter| shorter.loss.keys <= best.loss.keys)
            {
                best = shorter;
            }
        }
        best
    }

    /// Simulates a plan on a clone of the world; `None` unless the cluster recovers.
    fn prove(&mut self, rounds: Rounds) -> Option<Proven> {
        let mut later = self.play(&rounds);
        let detected = self.detected;
        let outcome = later.wait_for(|world| detected.is_repaired_in(world), self.budget);
        let Outcome::Holds(takes) = outcome else { return None };
        let after = Cluster::around(&later.world, detected.observer)?;
        let is_told = |port| rounds.iter().flatten().any(|action| action.node() == Some(port));
        let is_promoted = |before: &Member| {
            before.node().master().is_some()
                && after.member(before.port).is_some_and(|now| now.node().is_master())
                && !is_told(before.port)
        };
        let promoted =
            self.cluster.members().filter(is_promoted).map(|member| member.port).collect();
        let loss = loss::of_repair(self.cluster, &after);
        Some(Proven { rounds, takes, promoted, loss, after: later.world })
    }

    fn play(&mut self, rounds: &Rounds) -> Later {
        let mut later = Later::of(self.cluster.world);
        self.plan(rounds.clone()).steps().iter().for_each(|step| later.apply(step, self.budget));
        later
    }

    /// Puts a wait between each two rounds.
    fn plan(&self, rounds: Rounds) -> Plan {
        let round = |actions| Round { actions, waits: vec![self.settle_step()] };
        let mut rounds: Vec<Round> = rounds.into_iter().map(round).collect();
        if let Some(last) = rounds.last_mut() {
            last.waits.clear();
        }
        Plan { rounds }
    }

    /// The wait between two rounds: long enough for gossip, a handshake or an election.
    fn settle_step(&self) -> Step {
        let timeout = trial::failure_timeout(self.cluster.world);
        Step::Run(SimDuration::from_secs(timeout.millis() * 2 / 1_000 + 3))
    }

    fn remedy(&self, Proven { rounds, takes, loss, promoted, after }: Proven) -> Remedy {
        let plan = if rounds.is_empty() { Plan::of(vec![Action::Wait]) } else { self.plan(rounds) };
        let wait = Step::Run(SimDuration::from_secs(takes.millis().div_ceil(1_000).max(1)));
        let (plan, after) = (plan.then(wait), Some(after));
        Remedy { plan, is_tried: true, loss, loss_of_waiting: None, promoted, after }
    }
}
