//! Dead ends: attempts that no way of the author can finish.
//!
//! The learner may know another way, so this is a reason for a warning, and never for a verdict.

use hashslot_sim::session::Session;

use super::attempt::Attempt;
use super::validation::{is_reached, reaches_goal};
use crate::format::{Goal, WrittenMove};
use crate::judge::StepOutcome;
use crate::player::LESSON;
use crate::task::Operator;

/// Whether no rest of any listed way reaches `goal` from the end of the current branch.
pub(crate) fn is_dead_end(session: &Session, goal: &Goal) -> bool {
    let mut start = session.clone();
    start.seek(start.ends_at());
    start.fork("a way on");

    let others = goal.ways.also.iter().chain(&goal.ways.shortcuts).map(|way| &way.moves);
    let mut ways = [&goal.moves].into_iter().chain(others);
    let can_finish = ways.any(|moves| {
        // The learner may have done any number of its moves already.
        (0..moves.len()).any(|done| finishes(start.clone(), goal, &moves[done..]))
    });

    let now = start.now();
    !can_finish && !reaches_goal(&mut start, goal, now)
}

fn finishes(mut session: Session, goal: &Goal, moves: &[WrittenMove]) -> bool {
    for written in moves {
        let since = session.now();
        let Ok(steps) = Operator::of(session.world()).steps_of(&written.what) else { return false };
        if steps.iter().any(|step| StepOutcome::run(&mut session, step).refusal.is_some()) {
            return false;
        }

        let spent = Attempt::of(&session, goal, LESSON).map(|attempt| attempt.spent());
        if spent.is_none_or(|spent| spent > goal.budget.most) {
            return false;
        }
        if is_reached(&session, goal, since) {
            return true;
        }
    }
    false
}
