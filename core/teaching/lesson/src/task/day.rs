//! Runs the hidden steps of a challenge: its set-up, its events and its day.

use hashslot_base::SimDuration;
use hashslot_diagnosis::experiment::is_fault;
use hashslot_sim::shop::{Shop, ShopStep};
use hashslot_sim::step::{Line, Step};
use hashslot_sim::{EventKind, Session};
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use super::REST_MIN;
use super::roles::Roles;
use crate::format::{Challenge, HiddenStep, Mismatch, Order};
use crate::judge::StepOutcome;

/// The longest wait for a shop to close by itself, and then for its last customers.
const CLOSING_MAX: SimDuration = SimDuration::from_secs(300);

/// A fault that a day has injected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DayFault {
    /// The line of its step in the level's file.
    pub line: usize,
    /// Its time since the day began.
    pub after: SimDuration,
}

/// Runs the day's steps, except those on the lines `skipped`. Returns the steps that failed, and
/// the faults.
pub(crate) fn run_day(
    session: &mut Session,
    (challenge, chosen): (&Challenge, &[usize]),
    skipped: &[usize],
) -> (Vec<Mismatch>, Vec<DayFault>) {
    let (began, mut failures, mut faults) = (session.now(), Vec::new(), Vec::new());
    for hidden in challenge.day.iter().filter(|hidden| !skipped.contains(&hidden.line)) {
        let Some(done) = run_step(session, (challenge, chosen), hidden) else { continue };
        if is_fault(&done.step) && done.refusal.is_none() {
            faults.push(DayFault { line: hidden.line, after: done.at.since(began) });
        }
        failures.extend(failure(hidden, done));
    }
    (failures, faults)
}

/// Runs `steps`, and returns those that failed. The learner's moves can make a step pointless, as
/// when its node is stopped already, so the others still run.
pub(crate) fn run_hidden<'a>(
    session: &mut Session,
    (challenge, chosen): (&Challenge, &[usize]),
    steps: impl IntoIterator<Item = &'a HiddenStep>,
) -> Vec<Mismatch> {
    let run = |hidden| failure(hidden, run_step(session, (challenge, chosen), hidden)?);
    steps.into_iter().filter_map(run).collect()
}

/// Fills in the variables of `hidden`, and runs it; `None` if that leaves no step.
fn run_step(
    session: &mut Session,
    (challenge, chosen): (&Challenge, &[usize]),
    hidden: &HiddenStep,
) -> Option<StepOutcome> {
    let operator = Roles(session.world());
    let step = challenge.step_of(hidden, chosen, |role, slot| operator.name_of(role, slot));
    Some(StepOutcome::run(session, &step.ok()??))
}

fn failure(hidden: &HiddenStep, done: StepOutcome) -> Option<Mismatch> {
    let has_failed = done.refusal.is_some() || matches!(done.reply, Some(Reply::Error(_)));
    has_failed.then_some(Mismatch {
        line: hidden.line,
        action: Line::Step(done.step),
        order: Order::Ordered,
        expected: Vec::new(),
        got: done.printed,
    })
}

/// Closes the shop, at its limit if it has one, and lets the last customers finish.
pub(crate) fn close_shop(session: &mut Session) {
    if has_limit(session) {
        run_while(session, Shop::is_open);
    }
    if session.world().shop().is_some_and(|(_, shop)| shop.is_open()) {
        session.apply(&Step::Shop(ShopStep::Close));
    }
    run_while(session, |shop| !shop.is_idle());
}

/// Whether the shop was last opened for a time, or for a number of customers.
fn has_limit(session: &Session) -> bool {
    let mut openings = session.trace().from(0).filter_map(|event| {
        let EventKind::Step(step) = &event.kind else { return None };
        let Step::Shop(ShopStep::Open { limit, .. }) = &**step else { return None };
        Some(limit.is_some())
    });
    openings.next_back().unwrap_or(false)
}

fn run_while(session: &mut Session, holds: fn(&Shop) -> bool) {
    let deadline = session.now() + CLOSING_MAX;
    while session.now() < deadline && session.world().shop().is_some_and(|(_, shop)| holds(shop)) {
        session.run_for(REST_MIN);
    }
}
