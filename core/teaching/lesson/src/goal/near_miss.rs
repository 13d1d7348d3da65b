//! Near misses: the learner has sent a command that a goal asks for, and it has not counted.

use hashslot_message::{Message, message};
use serde::{Deserialize, Serialize};

use crate::format::{ConditionKind, Goal, GoalCondition, Ids, begins_with, is_answer};
use crate::judge::{Evidence, StepOutcome};

/// The part of a required exchange that the learner's last command lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NearMiss {
    /// The command and the reply are right, but the conditions above them did not hold yet.
    TooEarly,
    /// The reply is right, but the arguments or the sender are not.
    OtherCommand,
    /// The reply is another one.
    OtherReply,
}

impl NearMiss {
    pub(crate) fn of(goal: &Goal, evidence: &Evidence) -> Option<NearMiss> {
        let last = evidence.steps.iter().rfind(|done| !done.step.only_waits())?;
        let (met, missing): (Vec<_>, Vec<_>) =
            goal.wanted.iter().partition(|wanted| evidence.holds(*wanted));
        if met.iter().any(|wanted| last.answers(wanted)) {
            return None;
        }

        let miss = missing.into_iter().find_map(|wanted| NearMiss::at(wanted, last))?;

        // The solution itself may send a command several times before the reply changes.
        let is_on_the_way = miss != NearMiss::TooEarly
            && last.error().is_none()
            && goal.solution.iter().rev().skip(1).any(|it| it.step == last.with_id_args);
        (!is_on_the_way).then_some(miss)
    }

    fn at(wanted: &GoalCondition, last: &StepOutcome) -> Option<NearMiss> {
        let ConditionKind::Answer { words, output, .. } = &wanted.what else { return None };
        if !begins_with(&last.step.sent_command()?, words.get(..1)?) {
            return None;
        }

        Some(if last.answers(wanted) {
            NearMiss::TooEarly
        } else if is_answer(output, &last.printed, &mut Ids::default()) {
            NearMiss::OtherCommand
        } else {
            NearMiss::OtherReply
        })
    }

    /// The feedback for the learner. It names no value, since finding that may be the puzzle.
    pub fn message(self) -> Message {
        match self {
            NearMiss::TooEarly => message!(
                "That is the right reply, but it came too early. First do the lines above it in \
                 the task, and then send the command again."
            ),
            NearMiss::OtherCommand => message!(
                "Close: that is the reply that we want, but not yet the command. Check its \
                 arguments, and who sends it."
            ),
            NearMiss::OtherReply => message!(
                "That is not yet the reply that we want. Read what Redis answered, and compare it \
                 with the lines of the task."
            ),
        }
    }
}
