//! Runs the hidden steps of a challenge: its set-up, its events and its day.

use hashslot_base::SimDuration;
use hashslot_sim::Session;
use hashslot_sim::shop::ShopStep;
use hashslot_sim::step::{Line, Step};
use hashslot_store::Reply;

use super::REST_MIN;
use super::operator::Operator;
use crate::format::{Challenge, HiddenStep, Mismatch, Order};
use crate::judge::StepOutcome;

/// The longest wait for a shop to close by itself, and then for its last customers.
const CLOSING_MAX: SimDuration = SimDuration::from_secs(300);

/// Runs `steps`, and returns those that failed. The learner's moves can make a step pointless, as
/// when its node is stopped already, so the others still run.
pub(crate) fn run_hidden<'a>(
    session: &mut Session,
    (challenge, chosen): (&Challenge, &[usize]),
    steps: impl IntoIterator<Item = &'a HiddenStep>,
) -> Vec<Mismatch> {
    let run = |hidden: &HiddenStep| {
        let operator = Operator(session.world());
        let step = challenge.step_of(hidden, chosen, |role, slot| operator.name_of(role, slot));
        let done = StepOutcome::run(session, &step.ok()??);
        let has_failed = done.refusal.is_some() || matches!(done.reply, Some(Reply::Error(_)));
        has_failed.then_some(Mismatch {
            line: hidden.line,
            action: Line::Step(done.step),
            order: Order::Ordered,
            expected: Vec::new(),
            got: done.printed,
        })
    };
    steps.into_iter().filter_map(run).collect()
}

/// Closes the shop, at its planned time if it has one, and lets the last customers finish.
pub(crate) fn close_shop(session: &mut Session) {
    let Some((_, shop)) = session.world().shop() else { return };
    if let Some(end) = shop.closes_at().filter(|&end| end > session.now()) {
        session.run_for(end.since(session.now()).min(CLOSING_MAX) + REST_MIN);
    }
    if session.world().shop().is_some_and(|(_, shop)| shop.is_open()) {
        session.apply(&Step::Shop(ShopStep::Close));
    }
    let deadline = session.now() + CLOSING_MAX;
    while session.now() < deadline
        && session.world().shop().is_some_and(|(_, shop)| !shop.is_idle())
    {
        session.run_for(REST_MIN);
    }
}
