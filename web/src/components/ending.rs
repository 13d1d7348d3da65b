//! The end of a lesson: the learner's result, and the next lesson.

use yew::prelude::*;

use crate::course::Entry;
use crate::lab::{LessonState, RunnerRequest};

/// Renders the result card. `again` is the button that restarts the lesson.
pub fn ending(state: &LessonState, next: Option<&Entry>, again: Html) -> Html {
    let results: Vec<Html> = ["Predictions", "Questions", "Goals"]
        .into_iter()
        .enumerate()
        .filter_map(|(kind, name)| {
            let outcomes = state.verdicts.values().filter_map(outcome).filter(|it| it.0 == kind);
            let (right, all) =
                outcomes.fold((0, 0), |(right, all), it| (right + usize::from(it.1), all + 1));
            (all > 0).then(
                || html! { <div><dt>{ name }</dt><dd>{ format!("{right} of {all}") }</dd></div> },
            )
        })
        .collect();
    let (address, words) = match next {
        Some(next) => (format!("#{}", next.address), format!("Next: {} \u{2192}", next.title)),
        None => ("lessons.html".to_owned(), "Back to the course".to_owned()),
    };
    html! {
        <section class="ending card" id="the-end" aria-label="Result">
            <p><strong>{ "This is the end of the lesson." }</strong></p>
            if !results.is_empty() { <dl class="result">{ for results }</dl> }
            <p class="buttons"><a id="primary" class="primary next" href={address}>{ words }</a></p>
            <p>{ again }</p>
        </section>
    }
}

/// Returns the kind of a verdict (0 prediction, 1 quiz, 2 goal) and whether the learner succeeded.
fn outcome(verdict: &RunnerRequest) -> Option<(usize, bool)> {
    match verdict {
        RunnerRequest::Verdict { chosen, right, .. } => Some((0, *right == Some(*chosen))),
        RunnerRequest::QuizVerdict { is_right, .. } => Some((1, *is_right)),
        RunnerRequest::GoalVerdict { spent, .. } => Some((2, spent.is_some())),
        _ => None,
    }
}
