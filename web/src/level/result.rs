//! The result of a challenge: its stars, the cause of a missed one, and the way to another try.

use hashslot_lesson::level::{ChallengeRequest, Score, StarState};
use yew::prelude::*;

use super::challenge::{ChallengeView, Look};
use super::stars::{self, STARS};
use super::{ending, plan};
use crate::components::mention;
use crate::components::prose::inline_md;
use crate::lab::RequestKind;
use crate::locale::{markup, t};

impl ChallengeView<'_> {
    /// Renders the result. `closing` is the level's last text, if the level is won.
    pub fn result(&self, score: &Score, closing: Html) -> Html {
        let ChallengeView { props, task, state, buttons, .. } = *self;
        let is_perfect = score.stars == STARS;
        let goal = |(at, star): (usize, &StarState)| {
            let look = match (star.is_met, score.stars) {
                (false, _) => Look::Missed,
                (true, 0) => Look::Open,
                (true, _) => Look::Earned,
            };
            self.goal(at, look, self.count(at, star))
        };
        let label = match (is_perfect, self.is_prepared()) {
            (true, _) => t!("Try another way"),
            (false, true) => t!("Change my plan"),
            (false, false) => t!("Try again"),
        };
        let retry = buttons.challenge("retry", label, ChallengeRequest::Retry);
        html! {
            <>
                <section key="result" class="card" id="result" tabindex="-1"
                    aria-label={t!("Result")} data-stars={score.stars.to_string()}>
                    { stars::row(score.stars) }
                    { self.explanation(score) }
                </section>
                <ul class="goals">{ for score.checks.iter().enumerate().map(goal) }</ul>
                if score.stars == 0 && score.checks.iter().any(|star| star.is_met) {
                    <p class="how">{ t!("The other stars count once you have the first.") }</p>
                }
                if state.best > score.stars {
                    <p class="how">
                        { markup!("Your best: {stars}", stars = stars::row(state.best)) }
                    </p>
                }
                if is_perfect {
                    { closing }
                    <p class="buttons level-buttons">
                        { ending::next(props, true) }{ retry.html() }
                    </p>
                } else {
                    <p class="buttons level-buttons">
                        { retry.primary(true) }{ buttons.hint(task) }
                        if score.stars > 0 { { ending::next(props, false) } }
                    </p>
                    { self.advice(None) }
                    { plan::list(t!("Your moves"), &state.plan) }
                    if score.stars == 0 { <p class="aside">{ self.skip() }</p> }
                    { closing }
                }
            </>
        }
    }

    /// Renders the headline, and why the first missed star was missed.
    fn explanation(&self, score: &Score) -> Html {
        let Some(missed) = score.checks.iter().position(|star| !star.is_met) else {
            return html! { <h3>{ t!("Three stars. Well done!") }</h3> };
        };
        let note = score.note.and_then(|note| self.task.notes.get(note));
        let note = note.map(|(_, text)| html! { <p>{ inline_md(text) }</p> });
        let Some(cause) = score.causes.iter().flatten().next() else {
            let headline = match score.stars {
                0 => t!("You have not reached the goal."),
                _ => t!("It works, but you can do better."),
            };
            let goal = inline_md(&self.challenge.stars[missed].text);
            let goal = html! { <p>{ markup!("Still open: {goal}", goal = goal) }</p> };
            return html! { <><h3>{ headline }</h3>{ note.unwrap_or(goal) }</> };
        };
        let client = self.buttons.client.clone();
        let elapsed = cause.at.since(self.props.level.origin);
        let onclick = move |_: MouseEvent| client.look(RequestKind::Seek { elapsed });
        html! {
            <>
                <h3>{ mention::message(&cause.headline) }</h3>
                <p>{ mention::message(&cause.text) }</p>
                { note }
                <button class="show-moment" type="button" {onclick}>
                    { t!("Show me that moment") }
                </button>
            </>
        }
    }
}
