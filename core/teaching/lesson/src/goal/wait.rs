//! The time that passes by itself after a learner's step towards a goal.
//!
//! Time must not simply run on: some goals need two steps in quick succession. So it runs until the
//! goal's states hold, if waiting alone brings them about, and at least as long as the lesson's
//! solution waits after the corresponding step. The wait is recorded as a `$ run` step, so a link
//! does not depend on these rules.

use hashslot_base::{SimDuration, Time};
use hashslot_sim::session::Session;
use hashslot_sim::step::Step;

use crate::format::{Goal, Move, StepUse, Tool};
use crate::goal::attempt::Attempt;
use crate::goal::validation::{GOAL_TIMEOUT, longest};
use crate::player::LESSON;

/// The simulated time between checks, when looking ahead for the goal's conditions to hold.
const SEARCH_INTERVAL: SimDuration = SimDuration::from_secs(5);
/// How long to simulate if the awaited condition never holds, so the learner sees the outcome.
const FUTILE_WAIT: SimDuration = SimDuration::from_secs(10);

/// The reason for a wait.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Trigger {
    /// The learner has taken a step.
    Step,
    /// The learner has asked for time to pass.
    Request,
}

/// Returns how long to advance the simulation automatically during a goal; `None` for no wait.
pub fn useful_wait(session: &Session, goal: &Goal, trigger: Trigger) -> Option<SimDuration> {
    let attempt = Attempt::of(session, goal, LESSON)?;
    if trigger == Trigger::Step && !attempt.ends_with_tool() {
        return None;
    }
    let (used, since) = attempt.tools_used();
    let states_hold_at = (!used.is_empty()).then(|| when_states_hold(session, goal)).flatten();
    // A wait that misses a timed goal could use up the time window for the learner's next step.
    // Once they have taken as many steps as the solution, time passes as it would after that.
    let enough = goal.par().min(goal.budget.most);
    let may_fail = trigger == Trigger::Request || attempt.spent() >= enough;
    let is_timed = longest(goal).is_some_and(|held| held > SimDuration::ZERO);
    if is_timed && states_hold_at.is_none() && !may_fail {
        return None;
    }
    let mut copy = copy_of(session);
    let mut until = since;
    for wait in solution_waits(goal, &used) {
        match wait {
            Step::Run(span) => until = until + *span,
            Step::RunUntil { condition, within } if copy.run_until(condition, *within) => {
                until = copy.now();
            }
            _ if may_fail => return Some(FUTILE_WAIT).max(span_until(session, states_hold_at)),
            _ => break,
        }
        copy.run_for(until.max(copy.now()).since(copy.now()));
    }
    span_until(session, states_hold_at.max(Some(until)))
}

/// The span from the session's current time to a later `time`, rounded up to milliseconds.
fn span_until(session: &Session, time: Option<Time>) -> Option<SimDuration> {
    let span = time.filter(|&time| time > session.now())?.since(session.now());
    Some(SimDuration::from_millis(span.micros().div_ceil(1_000)))
}

fn copy_of(session: &Session) -> Session {
    let mut copy = session.clone();
    copy.fork("waiting");
    copy
}

/// Returns when all of the goal's state conditions would hold, if no further step is taken.
fn when_states_hold(session: &Session, goal: &Goal) -> Option<Time> {
    let held = longest(goal)?;
    let mut copy = copy_of(session);
    while copy.now() < session.now() + held + GOAL_TIMEOUT {
        let since = copy.now();
        copy.run_for(held + SEARCH_INTERVAL);
        if let Ok(time) = Attempt::of(&copy, goal, LESSON)?.states_hold_at(since) {
            return Some(time);
        }
    }
    None
}

/// Returns the `$ run` steps that follow the reference solution's counterpart of the learner's last
/// step in `used`. The counterpart is the n-th use of the same command or verb, or else the step at
/// the same index. If `used` is empty, returns the solution's leading waits.
fn solution_waits<'a>(goal: &'a Goal, used: &[Step]) -> impl Iterator<Item = &'a Step> + use<'a> {
    let moves = goal.moves.iter().map(|written| &written.what);
    let tools = moves.clone().enumerate().filter(|(_, what)| match what {
        Move::Step(step) => goal.use_of(step) == StepUse::Tool,
        _ => true,
    });
    let corresponding = used.last().and_then(|last| {
        let is_same = |step: &Step| Tool::of(step) == Tool::of(last);
        let uses = used.iter().filter(|step| is_same(step)).count();
        let same = tools.clone().filter(|(_, what)| matches!(what, Move::Step(it) if is_same(it)));
        same.take(uses).last().or_else(|| tools.take(used.len()).last())
    });
    moves.skip(corresponding.map_or(0, |(index, _)| index + 1)).map_while(|what| match what {
        Move::Step(step) if step.only_waits() => Some(step),
        _ => None,
    })
}
