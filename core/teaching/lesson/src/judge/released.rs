//! How releases up to `62058529` judged a reply: by the step's prompt and its printed output.
//!
//! Nothing is marked by these rules any more. Their links record no verdicts, though, and the
//! actions after an exercise depend on when it ended. So the migration of such a link must tell
//! whether an exercise that is won now was won then.

use hashslot_sim::step::{ClientName, Step};

use super::StepOutcome;
use crate::format::{ConditionKind, Goal, GoalCondition, StepUse};

impl StepOutcome {
    /// Whether the step's own prompt and output show the reply that `wanted` asks for. The last
    /// reply to `>` also counts for the prompt of the node that gave it.
    pub(crate) fn prints_answer(&self, wanted: &GoalCondition) -> bool {
        let shows = |step: &Step| wanted.is_answered_by(step, &self.printed);
        let at_last_node = |step: &Step| match (step, self.answered_by) {
            (Step::Command { client: ClientName::Cli, args, .. }, Some(port)) => {
                shows(&Step::command(ClientName::Node(port), args.clone()))
            }
            _ => false,
        };
        [&self.step, &self.with_id_args].into_iter().any(|step| shows(step) || at_last_node(step))
    }
}

/// Whether `steps` print each reply that the `wanted` conditions ask for.
pub(crate) fn are_printed<'a>(
    wanted: impl IntoIterator<Item = &'a GoalCondition>,
    steps: &[&StepOutcome],
) -> bool {
    wanted.into_iter().all(|wanted| {
        !matches!(wanted.what, ConditionKind::Answer { .. })
            || steps.iter().any(|step| step.prints_answer(wanted))
    })
}

/// Whether an earlier release would have accepted `steps`, which reach `goal` now. It charged for
/// slips, and for redirects unless a condition named a prompt.
pub(crate) fn has_reached(goal: &Goal, steps: &[StepOutcome]) -> bool {
    let names_prompt = |wanted: &GoalCondition| {
        matches!(wanted.what, ConditionKind::Answer { client: Some(_), .. })
    };
    let charges_redirects = !goal.wanted.iter().any(names_prompt);
    let is_tool =
        |done: &&StepOutcome| done.refusal.is_none() && goal.use_of(&done.step) == StepUse::Tool;
    let cost = |done: &StepOutcome| 1 + if charges_redirects { done.redirects_followed } else { 0 };

    let spent: u32 = steps.iter().filter(is_tool).map(cost).sum();
    spent <= goal.budget.most && are_printed(&goal.wanted, &Vec::from_iter(steps))
}
