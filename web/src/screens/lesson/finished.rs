//! The line to which a finished exercise or section folds.

use hashslot_lesson::format::{Block, Markdown};
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::RunnerRequest;
use crate::widgets::prose::inline_md;
use crate::widgets::stars;

/// Renders the line of a section.
pub fn section(heading: Option<Markdown>, is_open: bool, on_toggle: Callback<MouseEvent>) -> Html {
    let title = heading.map_or_else(|| t!("The beginning").into(), |it| inline_md(&it));
    line("section", title, Html::default(), is_open, on_toggle)
}

/// Renders the line of an exercise; `None` for any other block.
pub fn exercise(
    block: &Block,
    verdict: &RunnerRequest,
    is_open: bool,
    on_toggle: Callback<MouseEvent>,
) -> Option<Html> {
    let (text, earned) = match (block, verdict) {
        (Block::Goal(goal), RunnerRequest::GoalVerdict { spent, .. }) => {
            (&goal.task, spent.map(|spent| stars::row(goal.stars(spent) as u8)))
        }
        (Block::Predict(predict), _) => (&predict.ask, None),
        (Block::Quiz(quiz), _) => (&quiz.question, None),
        _ => return None,
    };
    let class = if is_success(verdict) { "right" } else { "passed" };
    Some(line(class, inline_md(text), earned.unwrap_or_default(), is_open, on_toggle))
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

/// The button covers the line instead of containing it, since the text can have links.
fn line(
    class: &'static str,
    text: Html,
    stars: Html,
    is_open: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <div class={classes!("finished", class)}>
            <span class="what">{ text }</span>
            { stars }
            <button class="fold" type="button" aria-expanded={is_open.to_string()}
                aria-label={t!("Show this part")} {onclick} />
        </div>
    }
}
