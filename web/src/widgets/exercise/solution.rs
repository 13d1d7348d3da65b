//! The author's solution of a goal.

use hashslot_lesson::format::{Goal, Move};
use yew::prelude::*;

use crate::browser::locale::t;
use crate::widgets::console::step::{lesson_row, step_row};

/// Renders the steps of the author's solution.
pub fn solution(goal: &Goal) -> Html {
    let steps = goal.moves.iter().map(|written| match &written.what {
        Move::Step(step) => lesson_row(step, None),
        other => step_row(&other.to_string()),
    });
    html! {
        <>
            <p>{ t!("This is a solution:") }</p>
            <div class="transcript">{ for steps }</div>
        </>
    }
}
