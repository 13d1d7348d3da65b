//! The search for the remedies of a problem.
//!
//! A plan starts with actions that undo the faults, and either restart the ended nodes or replace
//! them. While problems remain, further rounds repair the configuration. A plan that works is then
//! shortened by every action that it does not need. If all plans lose keys that a replica has, one
//! more plan promotes that replica first. Each plan is repeated under other seeds, because it may
//! have worked by luck. Only the plans that lose least are kept, and of those the sure ones.

use std::cmp::Reverse;

use hashslot_base::SimDuration;
use hashslot_node::Fact;
use hashslot_sim::World;
use hashslot_sim::step::{Port, Step};

use super::{OtherSeeds, Plan, Remedy, Round, faults, merge, migration};
use crate::action::{Failover, NodeAction};
use crate::detect::{self, Detected};
use crate::evidence::world::{Absence, Cluster, Member};
use crate::loss::{self, Loss};
use crate::sorting::Arrange;
use crate::trial::{self, Budget, Forecast, Later, Outcome};
use crate::{Action, Problem, seeds};

/// The maximum number of batches of actions in a repair plan.
const ROUNDS_MAX: usize = 5;
/// The number of other seeds under which a plan is repeated, and the events for all of them.
const SEEDS: u64 = 7;
const SEEDS_EVENTS_MAX: u64 = 80_000;
/// The factor for both if the problem can heal by luck, because a useless plan then often works.
const RACE_FACTOR: u64 = 4;

/// The actions of each round. The cluster has time to settle between two rounds.
type Rounds = Vec<Vec<Action>>;

/// A repair plan that has restored the cluster in a simulation.
#[derive(Clone)]
struct Proven {
    rounds: Rounds,
    /// The time from the last action until the cluster works.
    takes: SimDuration,
    loss: Loss,
    /// The replicas that an automatic failover promotes during the repair.
    promoted: Vec<Port>,
    other_seeds: OtherSeeds,
    after: World,
}

/// The harm that a plan can do. Less is better, and a loss counts before a failure.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Risk {
    lost_keys: usize,
    can_fail: bool,
}

impl Proven {
    fn risk(&self) -> Risk {
        let worst = self.other_seeds.greater_loss.as_ref().unwrap_or(&self.loss);
        Risk { lost_keys: worst.keys, can_fail: self.other_seeds.failures > 0 }
    }

    fn is_safe(&self) -> bool {
        self.risk() == Risk::default()
    }
}

struct Search<'a> {
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    budget: &'a mut Budget,
    /// Whether the problem ends by itself under some seeds only.
    is_race: bool,
}

/// Finds up to two remedies for a problem, best first.
pub fn remedies<'a>(
    cluster: &'a Cluster<'a>,
    detected: &'a Detected,
    forecast: &Forecast,
    budget: &'a mut Budget,
) -> Vec<Remedy> {
    let problem = &detected.problem;
    let is_race = matches!(forecast, Forecast::Chance(_));
    let mut search = Search { cluster, detected, budget, is_race };
    let undo = faults::undo_all(cluster);
    let restore = [&undo[..], &faults::restart_all(cluster)].concat();
    let mut found: Vec<Proven> = Vec::new();
    if matches!(forecast, Forecast::Heals(_)) {
        found.extend(search.prove(Vec::new()).map(|waiting| search.repeat(waiting)));
    }
    let loss_of_waiting = found.first().map(|waiting| waiting.loss.clone());
    if !found.iter().any(Proven::is_safe) {
        let joined = merge::reset_and_join(cluster).and_then(|actions| search.prove(vec![actions]));
        found.extend(joined.map(|proven| search.repeat(proven)));
    }
    if !found.iter().any(Proven::is_safe) {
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
    if !found.iter().any(Proven::is_safe) && !migration::finish_all(cluster).is_empty() {
        // A target that has just started or joined refuses keys for a while.
        found.extend(search.complete([&restore[..], &[Action::Wait]].concat()));
    }
    if let Some(first) = found.first()
        && found.iter().all(|proven| proven.risk().lost_keys > 0)
    {
        let worst = first.other_seeds.greater_loss.as_ref().unwrap_or(&first.loss);
        let holders = worst.holders.clone();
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
            other_seeds: OtherSeeds::default(),
            after: None,
        }];
    }
    let least = found.iter().map(Proven::risk).min().unwrap_or_default();
    found.retain(|proven| proven.risk() == least);
    found.dedup_by(|one, other| one.rounds == other.rounds);
    found.truncate(if found.first().is_some_and(|first| first.rounds.is_empty()) { 1 } else { 2 });
    let mut remedies: Vec<Remedy> = found.into_iter().map(|proven| search.remedy(proven)).collect();
    if let Some(first) = remedies.first_mut() {
        first.loss_of_waiting = loss_of_waiting.filter(|loss| loss.keys > least.lost_keys);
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
    /// Searches for a plan with CLUSTER FAILOVER FORCE, and then with TAKEOVER if that can
    /// fail or lose keys. `actions` returns the actions before the failovers, the failovers, and
    /// those after.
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
            best = best.into_iter().chain(found).min_by_key(Proven::risk);
            if best.as_ref().is_some_and(Proven::is_safe) {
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
                return Some(self.finish(proven));
            }
            let mut later = self.play(self.cluster.world, &rounds);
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
        let cluster = Cluster::around(world, self.detected.observer)?
            .with_old_copies(self.cluster.old_copies.clone());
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

    /// Shortens a plan, unless the dropped actions were needless only by luck.
    fn finish(&mut self, whole: Proven) -> Proven {
        let shorter = self.shorten(whole.clone());
        let shorter = self.repeat(shorter);
        if shorter.is_safe() || shorter.rounds == whole.rounds {
            return shorter;
        }

        let whole = self.repeat(whole);
        if whole.risk() < shorter.risk() { whole } else { shorter }
    }

    /// Plays a plan again under other seeds, and notes how those runs differ.
    fn repeat(&self, mut own: Proven) -> Proven {
        let world = self.cluster.world;
        let after = Cluster::around(&own.after, self.detected.observer);
        let merged = after.map(|after| merge::loss_at_worst(self.cluster, &after));
        let greater_loss = merged.filter(|worst| worst.keys > own.loss.keys);
        let mut others = OtherSeeds { greater_loss, ..OtherSeeds::default() };

        let factor = if self.is_race { RACE_FACTOR } else { 1 };
        let run = (world, &own.after);
        for seed in seeds::affordable(SEEDS * factor, SEEDS_EVENTS_MAX * factor, run) {
            let mut budget = Budget::new();
            let start = seeds::reseeded(world, seed);
            let mut search = Search { budget: &mut budget, ..*self };
            others.runs += 1;
            let Some(other) = search.prove_from(&start, own.rounds.clone()) else {
                others.failures += 1;
                continue;
            };

            others.has_other_winners |= other.promoted != own.promoted;
            if other.loss.keys > others.greater_loss.as_ref().unwrap_or(&own.loss).keys {
                others.greater_loss = Some(other.loss);
            }
        }
        own.other_seeds = others;
        own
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
        self.prove_from(self.cluster.world, rounds)
    }

    /// Like [`Self::prove`], from `start`, which differs from the world at most in its seed.
    fn prove_from(&mut self, start: &World, rounds: Rounds) -> Option<Proven> {
        let mut later = self.play(start, &rounds);

        // The next line of the plan would hand the slot over, and so delete the keys that stayed.
        let failed_migrate =
            |fact: &Fact| matches!(fact, Fact::MigrationFailed { .. }).then_some(());
        if later.last_fact(failed_migrate).is_some() {
            return None;
        }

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
        let other_seeds = OtherSeeds::default();
        Some(Proven { rounds, takes, promoted, loss, other_seeds, after: later.world })
    }

    fn play(&mut self, start: &World, rounds: &Rounds) -> Later {
        let mut later = Later::of(start);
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

    fn remedy(&self, proven: Proven) -> Remedy {
        let Proven { rounds, takes, loss, promoted, other_seeds, after } = proven;
        let plan = if rounds.is_empty() { Plan::of(vec![Action::Wait]) } else { self.plan(rounds) };
        let wait = Step::Run(SimDuration::from_secs(takes.millis().div_ceil(1_000).max(1)));
        let (plan, after) = (plan.then(wait), Some(after));
        Remedy { plan, is_tried: true, loss, loss_of_waiting: None, promoted, other_seeds, after }
    }
}
