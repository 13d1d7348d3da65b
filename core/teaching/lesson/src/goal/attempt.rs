//! Goal attempts: runs that fork at the start of a goal.
//!
//! A learner tries something, rewinds, and tries something else. So no counters are kept: the cost
//! is computed from the steps and output in the run's trace, up to the displayed time. Rewinding
//! therefore refunds the budget.
//!
//! A required state may hold only briefly and be gone when a step finishes. So the world is polled
//! ten times per simulated second, as one would poll a real cluster.

use std::ops::ControlFlow;

use hashslot_base::{SimDuration, Time};
use hashslot_sim::World;
use hashslot_sim::condition::Condition;
use hashslot_sim::session::{Branch, Session};
use hashslot_sim::step::{ClientName, Line, Step};
use serde::{Deserialize, Serialize};

use super::NearMiss;
use crate::Refusal;
use crate::format::{ConditionKind, Goal, GoalCondition, Measure, StepUse};
use crate::judge::{Counters, Evidence, StepOutcome, moved_keys, released};

/// The interval at which conditions are polled.
const POLL_INTERVAL: SimDuration = SimDuration::from_millis(100);

/// The status of a goal condition at the displayed time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Check {
    /// Not met.
    Open,
    /// The state has held for this long, which is not yet long enough.
    Holding(SimDuration),
    /// Met.
    Met,
    /// The state ended after this long, before the required duration.
    Broken(SimDuration),
    /// A count is not met, and has this value.
    Counted(u64),
    /// A count that never falls has passed its bound, and has this value.
    Exceeded(u64),
}

impl Check {
    /// Whether the condition has failed, so that the learner must go back or begin again.
    pub fn is_lost(self) -> bool {
        matches!(self, Check::Broken(_) | Check::Exceeded(_))
    }
}

/// A run in which the learner tries to reach a goal.
pub(crate) struct Attempt<'a> {
    session: &'a Session,
    goal: &'a Goal,
    /// The branch on which the lesson arrived at the goal. Every attempt forks from its end.
    before: &'a Branch,
}

impl<'a> Attempt<'a> {
    /// Returns the current branch as an attempt; `None` if it does not start at the end of branch
    /// `before`.
    pub fn of(session: &'a Session, goal: &'a Goal, before: usize) -> Option<Attempt<'a>> {
        let branches = session.branches();
        let start = branches.get(before)?;
        let attempt = Attempt { session, goal, before: start };
        if session.current() == before {
            return session.is_at_end().then_some(attempt);
        }
        let mut number = session.current();
        let forked_at = loop {
            match branches.get(number)?.from()? {
                (from, at) if from == before => break at,
                (from, _) => number = from,
            }
        };
        let last = attempt.begins().checked_sub(1);
        let last = |branch: &'a Branch| last.and_then(|last| branch.trace().get(last));
        let is_same = last(session.branch()) == last(attempt.before);
        (forked_at >= attempt.before.ends_at() && is_same).then_some(attempt)
    }

    /// The trace position of the attempt's first event.
    fn begins(&self) -> usize {
        self.before.trace().len()
    }

    /// Returns the steps up to the displayed time, each with its output.
    fn steps(&self) -> Vec<StepOutcome> {
        StepOutcome::since(self.session, self.begins())
    }

    fn evidence<'e>(&'e self, steps: &'e [StepOutcome]) -> Evidence<'e> {
        // Comparing all keys is slow, so it is done only for a goal that asks.
        let mut conditions = self.goal.wanted.iter().chain(self.goal.notes.iter().map(|n| &n.0));
        let counts_keys = conditions.any(|wanted| {
            matches!(&wanted.what, ConditionKind::Count(it) if it.measure == Measure::MovedKeys)
        });
        let counters = Counters {
            began: Some(self.before.ends_at()),
            moves: steps.iter().map(|done| done.cost(self.goal)).sum(),
            moved_keys: match counts_keys {
                true => moved_keys(self.before.world(), self.session.world()),
                false => 0,
            },
            ..Counters::default()
        };
        Evidence { counters, ..Evidence::new(self.session, steps) }
    }

    /// Calls `look` with the evidence at the displayed time.
    pub(crate) fn with_evidence<T>(&self, look: impl FnOnce(&Evidence) -> T) -> T {
        look(&self.evidence(&self.steps()))
    }

    /// The index of the first of the goal's notes that applies. There is none before the first
    /// step.
    pub fn note(&self) -> Option<usize> {
        if self.goal.notes.is_empty() {
            return None;
        }
        self.with_evidence(|evidence| {
            let mut notes = self.goal.notes.iter();
            notes.position(|(when, _)| !evidence.steps.is_empty() && evidence.holds(when))
        })
    }

    /// The way in which the last command has just missed the goal, if it has.
    pub fn near_miss(&self) -> Option<NearMiss> {
        self.with_evidence(|evidence| NearMiss::of(self.goal, evidence))
    }

    /// The time of the learner's last step, and the steps that precede it in that instant.
    pub fn last_instant(&self) -> Option<(Time, Vec<Step>)> {
        let mut steps = self.steps();
        let last = steps.iter().rposition(|done| !done.step.only_waits())?;
        let at = steps[last].at;

        steps.truncate(last);
        Some((at, steps.into_iter().filter(|done| done.at == at).map(|done| done.step).collect()))
    }

    /// Whether each reply that the goal asks for is the output of a step.
    pub(crate) fn prints_replies(&self) -> bool {
        released::are_printed(&self.goal.wanted, &Vec::from_iter(&self.steps()))
    }

    /// Whether the releases up to `62058529` would have accepted this successful attempt too.
    pub(crate) fn is_accepted_by_released_rules(&self) -> bool {
        released::has_reached(self.goal, &self.steps())
    }

    /// The cost of the steps up to the displayed time.
    pub fn spent(&self) -> u32 {
        self.steps().iter().map(|done| done.cost(self.goal)).sum()
    }

    /// Whether the last step counted against the goal's budget and printed no error.
    pub(crate) fn ends_with_tool(&self) -> bool {
        self.steps().last().is_some_and(|done| done.cost(self.goal) > 0 && done.error().is_none())
    }

    /// Returns the steps that counted against the budget, and the time at which the last of them
    /// ended (the attempt's start if there are none).
    pub(crate) fn tools_used(&self) -> (Vec<Step>, Time) {
        let steps = self.steps();
        let is_tool = |done: &StepOutcome| done.cost(self.goal) > 0;
        let since = match steps.iter().rposition(is_tool) {
            Some(last) => steps.get(last + 1).map_or(self.session.now(), |next| next.at),
            None => self.before.ends_at(),
        };
        (steps.into_iter().filter(is_tool).map(|done| done.step).collect(), since)
    }

    /// Whether the attempt is stuck: its step budget is spent, and one of the unmet `checks` needs
    /// more than a read-only command. Always `false` while the past is displayed.
    pub fn is_out_of_steps(&self, checks: &[Check]) -> bool {
        let is_free = |wanted: &GoalCondition| {
            let ConditionKind::Answer { words, .. } = &wanted.what else { return false };
            let args = words.iter().map(|word| word.clone().into()).collect();
            let step = Step::Command { client: ClientName::Cli, args, ids: Default::default() };
            self.goal.use_of(&step) == StepUse::Free
        };
        let mut conditions = self.goal.wanted.iter().zip(checks);
        let is_open = |check: &Check| matches!(check, Check::Open | Check::Counted(_));
        self.session.is_at_end()
            && conditions.any(|(wanted, check)| is_open(check) && !is_free(wanted))
            && self.spent() >= self.goal.budget.most
    }

    /// Whether all conditions have held together at some instant.
    pub fn is_reached(&self) -> bool {
        self.missing(self.before.ends_at()).is_empty()
    }

    /// Returns an error message and help text if the goal does not allow `line` now.
    pub fn check_allowed(&self, line: &Line) -> Result<(), Refusal> {
        self.goal.check_allowed(line, self.spent())
    }

    /// Returns the conditions that are unmet at the end of the run; empty if all of them held
    /// together at some instant from `since` on.
    pub fn missing(&self, since: Time) -> Vec<&'a GoalCondition> {
        let steps = self.steps();
        let evidence = self.evidence(&steps);
        let states = self.states_hold_at(since).err().unwrap_or_default();
        let is_missing = |wanted: &&GoalCondition| match polled_for(wanted) {
            Some(_) => states.contains(wanted),
            None => !evidence.holds(*wanted),
        };
        self.goal.wanted.iter().filter(is_missing).collect()
    }

    /// Returns the status of each condition at the displayed time.
    pub fn checks(&self) -> Vec<Check> {
        let steps = self.steps();
        let evidence = self.evidence(&steps);
        let check = |wanted: &GoalCondition| match &wanted.what {
            ConditionKind::State { condition, held } if *held > SimDuration::ZERO => {
                self.check_held(condition, *held)
            }
            _ if evidence.holds(wanted) => Check::Met,
            // It is 0 or 1, which says no more than the check mark.
            ConditionKind::Count(it) if matches!(it.measure, Measure::Stopped(_)) => Check::Open,
            ConditionKind::Count(wanted) => match evidence.measure(wanted.measure) {
                count if wanted.measure.only_grows() && count > *wanted.range.end() => {
                    Check::Exceeded(count)
                }
                count => Check::Counted(count),
            },
            _ => Check::Open,
        };
        self.goal.wanted.iter().map(check).collect()
    }

    /// Returns the status of a condition that must hold for `held`. Looks back at most four times
    /// that long.
    fn check_held(&self, condition: &Condition, held: SimDuration) -> Check {
        let (start, now) = (self.before.ends_at(), self.session.now());
        let skipped = now.since(start).micros().saturating_sub(4 * held.micros());
        let (mut since, mut check) = (None, Check::Open);
        let mut look = |world: &World| {
            let lasted = |since: Time| world.now().since(since);
            check = match (world.holds(condition), since) {
                (true, _) if lasted(*since.get_or_insert(world.now())) >= held => Check::Met,
                (true, _) => Check::Holding(since.map_or(SimDuration::ZERO, lasted)),
                (false, Some(began)) if check != Check::Met => Check::Broken(lasted(began)),
                (false, _) => check,
            };
            since = since.filter(|_| world.holds(condition));
        };
        self.session.sample_history(
            start + SimDuration::from_micros(skipped),
            POLL_INTERVAL,
            |world| {
                if world.now() >= now {
                    return ControlFlow::Break(());
                }
                look(world);
                ControlFlow::Continue(())
            },
        );
        look(self.session.world());
        check
    }

    /// Returns the first instant from `since` on at which all polled conditions hold, or else those
    /// that are unmet at the end of the run.
    pub(crate) fn states_hold_at(&self, since: Time) -> Result<Time, Vec<&'a GoalCondition>> {
        let mut states: Vec<StateTracker> =
            self.goal.wanted.iter().filter_map(StateTracker::of).collect();
        let Some(longest) = states.iter().map(|state| state.held).max() else { return Ok(since) };
        let start = self.before.ends_at();
        let passed = since.since(start).micros().saturating_sub(longest.micros());
        let counters = Counters { began: Some(start), ..Counters::default() };
        let evidence = Evidence { counters, ..Evidence::new(self.session, []) };

        let (mut untrue, mut at) = (Vec::new(), since);
        self.session.sample_history(
            start + SimDuration::from_micros(passed),
            POLL_INTERVAL,
            |world| {
                at = world.now();
                let evidence = evidence.at(world);
                let states = states.iter_mut();
                untrue = states
                    .filter_map(|state| (!state.holds(&evidence)).then_some(state.wanted))
                    .collect();
                match untrue.is_empty() && world.now() >= since {
                    true => ControlFlow::Break(()),
                    false => ControlFlow::Continue(()),
                }
            },
        );
        if untrue.is_empty() { Ok(at) } else { Err(untrue) }
    }
}

/// The time for which `wanted` must hold, if it can come and go as time passes; otherwise `None`.
pub(super) fn polled_for(wanted: &GoalCondition) -> Option<SimDuration> {
    match &wanted.what {
        ConditionKind::State { held, .. } => Some(*held),
        ConditionKind::Count(count) if !count.measure.counts_steps() => Some(SimDuration::ZERO),
        ConditionKind::Count(_) | ConditionKind::Answer { .. } | ConditionKind::Survives(_) => None,
    }
}

/// Tracks one condition while the world is polled.
struct StateTracker<'a> {
    wanted: &'a GoalCondition,
    held: SimDuration,
    true_since: Option<Time>,
}

impl StateTracker<'_> {
    fn of(wanted: &GoalCondition) -> Option<StateTracker<'_>> {
        Some(StateTracker { wanted, held: polled_for(wanted)?, true_since: None })
    }

    /// Whether the condition holds and has held for the required duration.
    fn holds(&mut self, evidence: &Evidence) -> bool {
        if !evidence.holds(self.wanted) {
            self.true_since = None;
            return false;
        }
        let now = evidence.world.now();
        now.since(*self.true_since.get_or_insert(now)) >= self.held
    }
}
