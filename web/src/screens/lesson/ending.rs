//! The end of a lesson: the learner's result, and the next lesson.

use yew::prelude::*;

use crate::browser::locale::{course_page, lesson_hreflang, plain, t};
use crate::lab::course::Entry;
use crate::lab::{LessonState, RunnerRequest};

/// The kinds of blocks that have a verdict.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BlockKind {
    Prediction,
    Quiz,
    Goal,
}

/// Renders the result card. `again` is the button that restarts the lesson.
pub fn ending(state: &LessonState, next: Option<&Entry>, again: Html) -> Html {
    let kinds = [
        (BlockKind::Prediction, t!("Predictions")),
        (BlockKind::Quiz, t!("Questions")),
        (BlockKind::Goal, t!("Goals")),
    ];
    let result = |(kind, name): (BlockKind, String)| {
        let outcomes = state.verdicts.values().filter_map(outcome).filter(|(of, _)| *of == kind);
        let (all, right) = (outcomes.clone().count(), outcomes.filter(|&(_, won)| won).count());
        let score = t!("{right} of {all}", right, all);
        (all > 0).then(|| html! { <div><dt>{ name }</dt><dd>{ score }</dd></div> })
    };
    let results: Vec<Html> = kinds.into_iter().filter_map(result).collect();
    let hreflang = next.and_then(|next| lesson_hreflang(&next.key));
    let (address, words) = match next {
        Some(next) => (next.route.href(), t!("Next: {title} \u{2192}", title = plain(&next.title))),
        None => (course_page(), t!("Back to the course")),
    };
    html! {
        <section class="ending card" id="the-end" aria-label={t!("Result")}>
            <p><strong>{ t!("This is the end of the lesson.") }</strong></p>
            if !results.is_empty() { <dl class="result">{ for results }</dl> }
            <p class="buttons">
                <a id="primary" class="primary next" href={address} {hreflang}>{ words }</a>
            </p>
            <p>{ again }</p>
        </section>
    }
}

/// Returns the kind of a verdict's block, and whether the learner succeeded.
fn outcome(verdict: &RunnerRequest) -> Option<(BlockKind, bool)> {
    match verdict {
        RunnerRequest::Verdict { chosen, right, .. } => {
            Some((BlockKind::Prediction, *right == Some(*chosen)))
        }
        RunnerRequest::QuizVerdict { is_right, .. } => Some((BlockKind::Quiz, *is_right)),
        RunnerRequest::GoalVerdict { spent, .. } => Some((BlockKind::Goal, spent.is_some())),
        _ => None,
    }
}
