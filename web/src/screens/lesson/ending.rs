//! The end of a lesson: the learner's stars, what they can do now, and the next lesson.

use hashslot_lesson::format::Block;
use yew::prelude::*;

use super::finished::is_success;
use crate::browser::locale::{course_page, lesson_hreflang, plain, t};
use crate::lab::course::Entry;
use crate::lab::{Lesson, LessonState, RunnerRequest};
use crate::widgets::prose::inline_md;
use crate::widgets::stars;

/// Renders the result card. `again` is the button that restarts the lesson.
pub fn ending(lesson: &Lesson, state: &LessonState, next: Option<&Entry>, again: Html) -> Html {
    let goals = goals(lesson, state);
    let earned: Vec<u8> = goals.iter().map(|&(_, stars)| stars).collect();
    let questions =
        state.verdicts.values().filter(|it| !matches!(it, RunnerRequest::GoalVerdict { .. }));
    let (all, right) = (questions.clone().count(), questions.filter(|it| is_success(it)).count());
    let is_perfect =
        !state.verdicts.is_empty() && right == all && earned.iter().all(|&it| it == stars::STARS);

    let reached = goals.iter().filter(|&&(_, stars)| stars > 0).map(|(task, earned)| {
        html! { <li>{ stars::row(*earned) }<span>{ task.clone() }</span></li> }
    });
    let hreflang = next.and_then(|next| lesson_hreflang(&next.key));
    let (address, words) = match next {
        Some(next) => (next.route.href(), t!("Next: {title} \u{2192}", title = plain(&next.title))),
        None => (course_page(), t!("Back to the course")),
    };
    html! {
        <section class={classes!("ending", "card", is_perfect.then_some("perfect"))} id="the-end"
            aria-label={t!("Result")}>
            if is_perfect { <p class="praise">{ t!("Everything right!") }</p> }
            <p><strong>{ t!("This is the end of the lesson.") }</strong></p>
            if !state.verdicts.is_empty() {
                <dl class="result">
                    if !earned.is_empty() {
                        <div>
                            <dt>{ t!("Goals") }</dt>
                            <dd>
                                <i aria-hidden="true">{ stars::sign(true) }</i>
                                { stars::label(&earned) }
                            </dd>
                        </div>
                    }
                    if all > 0 {
                        <div>
                            <dt>{ t!("Questions") }</dt>
                            <dd>{ t!("{right} of {all}", right, all) }</dd>
                        </div>
                    }
                </dl>
            }
            if earned.iter().any(|&stars| stars > 0) {
                <p class="kind">{ t!("You can now do this") }</p>
                <ul class="skills">{ for reached }</ul>
            }
            <p class="buttons">
                <a id="primary" class="primary next" href={address} {hreflang}>{ words }</a>
            </p>
            if let Some(next) = next { <p class="dim about">{ plain(&next.about) }</p> }
            <p>{ again }</p>
        </section>
    }
}

/// The task of each goal, with the stars that the learner has earned in it.
fn goals(lesson: &Lesson, state: &LessonState) -> Vec<(Html, u8)> {
    let goal =
        |(&block, verdict): (&usize, &RunnerRequest)| match (lesson.blocks.get(block)?, verdict) {
            (Block::Goal(goal), RunnerRequest::GoalVerdict { spent, .. }) => {
                Some((inline_md(&goal.task), spent.map_or(0, |spent| goal.stars(spent) as u8)))
            }
            _ => None,
        };
    state.verdicts.iter().filter_map(goal).collect()
}
