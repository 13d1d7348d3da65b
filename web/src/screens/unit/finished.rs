//! The line that a finished task or goal leaves in the text.

use hashslot_lesson::format::Markdown;
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::RunnerRequest;
use crate::widgets::prose::inline_md;

/// Renders the line of the exercise with this `text`.
pub fn line(text: &Markdown, verdict: Option<&RunnerRequest>) -> Html {
    let (class, spoken) = match verdict.is_some_and(is_success) {
        true => ("done", t!("Done:")),
        false => ("skipped", t!("Skipped:")),
    };
    html! {
        <div class={classes!("finished", class)}>
            <span class="unseen">{ spoken }{ " " }</span><span>{ inline_md(text) }</span>
        </div>
    }
}

/// Whether the learner has answered rightly, or reached the goal.
pub fn is_success(verdict: &RunnerRequest) -> bool {
    match verdict {
        RunnerRequest::Verdict { chosen, right, .. } => *right == Some(*chosen),
        RunnerRequest::QuizVerdict { is_right, .. } => *is_right,
        RunnerRequest::GoalVerdict { spent, .. } => spent.is_some(),
        _ => false,
    }
}
