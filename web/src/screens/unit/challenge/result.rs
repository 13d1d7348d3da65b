//! The result of a challenge: its stars, the cause of a missed one, and the way to another try.

use hashslot_lab::request::CursorRequest;
use hashslot_lesson::exercise::Exercise;
use hashslot_lesson::task::{ChallengeRequest, Score, StarState};
use yew::prelude::*;

use super::plan_card::Look;
use super::star_cause::StarTrial;
use super::{ChallengeView, day_chart, plan};
use crate::browser::files;
use crate::browser::locale::{markup, plain, t};
use crate::screens::unit::ending;
use crate::widgets::prose::{inline_md, mention};
use crate::widgets::stars::{self, STARS};

impl ChallengeView<'_> {
    /// Renders the result. `closing` is the text below the challenge, once that has a star.
    pub fn result(&self, score: &Score, closing: Html) -> Html {
        let ChallengeView { unit, task, state, buttons, .. } = *self;
        let is_perfect = score.stars == STARS;
        let goal = |(at, star): (usize, &StarState)| {
            let look = match (star.is_met, score.is_earned(at)) {
                (false, _) => Look::Missed,
                (true, false) => Look::Open,
                (true, true) => Look::Earned,
            };
            let is_explained = star.is_met || score.first_missed() == Some(at);
            html! {
                <>
                    { self.goal(at, look, self.count(at, star)) }
                    { for (!is_explained).then(|| self.on_request(score, at)).flatten() }
                </>
            }
        };
        let label = match (is_perfect, self.is_prepared()) {
            _ if self.challenge.is_call() => t!("Another call"),
            (true, _) => t!("Try another way"),
            (false, true) => t!("Change my plan"),
            (false, false) => t!("Try again"),
        };

        // A chapter ends with its conclusion, which a button that is always in view would skip.
        let is_chapter = !unit.lesson.is_level();
        let buttons_class =
            classes!("buttons", "level-buttons", is_chapter.then_some("after-text"));
        let met = score.checks.iter().filter(|star| star.is_met).count();
        let best = unit.marks.as_ref().map_or(0, |marks| marks.stars);
        let retry = buttons.challenge("retry", label, ChallengeRequest::Retry);
        html! {
            <>
                <section key="result" class="card" id="result" tabindex="-1"
                    aria-label={t!("Result")} data-stars={score.stars.to_string()}>
                    { stars::row(score.stars) }
                    { self.explanation(score) }
                    if let Some(redis) = &score.redis_chart {
                        { day_chart::beside_redis(&score.chart, redis) }
                    }
                </section>
                <ul class="goals">{ for score.checks.iter().enumerate().map(goal) }</ul>
                { self.settings_to_keep() }
                if met > usize::from(score.stars) {
                    <p class="how">{ t!("You win the stars in order, from the top.") }</p>
                }
                if best > score.stars {
                    <p class="how">{ markup!("Your best: {stars}", stars = stars::row(best)) }</p>
                }
                if self.is_borrowed(score) {
                    <p class="how" id="borrowed-stars">
                        { t!("This try has moves that came with a link, so its stars are not \
                              yours. Undo all moves, and make them yourself.") }
                    </p>
                }
                if is_perfect {
                    { closing }
                    { ending::practice(unit) }
                    <p class={buttons_class}>
                        { ending::next(unit, true) }{ retry.html() }
                    </p>
                } else {
                    <p class="buttons level-buttons">
                        { retry.primary() }{ buttons.hint(&task.hints) }
                        if score.stars > 0 { { ending::next(unit, false) } }
                    </p>
                    { buttons.advice(&Exercise::of_task(task, None, &[])) }
                    { plan::list(t!("Your moves"), &state.plan) }
                    if score.stars == 0 { <p class="aside">{ self.skip() }</p> }
                    { closing }
                    { ending::practice(unit) }
                }
            </>
        }
    }

    /// Renders the button that saves the learner's settings, if the challenge offers them.
    fn settings_to_keep(&self) -> Option<Html> {
        let text = self.challenge.redis_conf(&self.state.chosen)?;
        let onclick = move |_: MouseEvent| files::save("redis.conf", &text);
        Some(html! {
            <p class="how">
                <button id="save-settings" type="button" {onclick}>
                    { t!("Save my redis.conf") }
                </button>
            </p>
        })
    }

    /// Whether the stars rest on moves that came with a link.
    fn is_borrowed(&self, score: &Score) -> bool {
        let marks = self.unit.marks.as_ref();
        !self.unit.arrival.is_own() && marks.is_some_and(|marks| marks.stars < score.stars)
    }

    /// Renders the headline, and why the first missed star was missed.
    fn explanation(&self, score: &Score) -> Html {
        let Some(missed) = score.first_missed() else {
            return self.win(score);
        };
        let headline = match (&score.causes[missed], score.stars) {
            (Some(cause), _) => mention::message(&cause.headline),
            (None, 0) => t!("You have not reached the goal.").into(),
            (None, earned) => stars::label(&[earned]).into(),
        };
        let reasons = self.reasons(score, missed).unwrap_or_else(|| {
            let goal = inline_md(&self.challenge.stars[missed].text);
            html! { <p>{ markup!("Still open: {goal}", goal = goal) }</p> }
        });
        html! {
            <>
                <h3>{ headline }</h3>
                { reasons }
                <StarTrial star={missed} plan={self.state.plan.clone()} />
            </>
        }
    }

    /// Renders three stars: the day beside the first try's, and what the learner can do now.
    fn win(&self, score: &Score) -> Html {
        if self.is_borrowed(score) {
            return html! { <h3>{ stars::label(&[score.stars]) }</h3> };
        }

        let first = Some(&self.state.first_chart[..]).filter(|first| **first != score.chart);
        html! {
            <>
                <h3>{ t!("Three stars. Well done!") }</h3>
                if score.redis_chart.is_none() { { day_chart::beside(first, &score.chart) } }
                <p class="learned">
                    <span class="kind">{ t!("You can now") }</span>
                    { plain(&self.unit.lesson.front.about) }
                </p>
            </>
        }
    }

    /// Renders the folded explanation of a later missed star, if it has one.
    fn on_request(&self, score: &Score, star: usize) -> Option<Html> {
        let reasons = self.reasons(score, star)?;
        let headline = score.causes[star].as_ref().map(|cause| mention::message(&cause.headline));
        Some(html! {
            <li class="why-missed">
                <details>
                    <summary>{ t!("Why?") }</summary>
                    { for headline.map(|text| html! { <p><strong>{ text }</strong></p> }) }
                    { reasons }
                </details>
            </li>
        })
    }

    /// Renders the causes of a missed star, or the learner's values, and the author's note on it.
    fn reasons(&self, score: &Score, star: usize) -> Option<Html> {
        let causes = score.causes[star].as_ref().map(|main| main.by_time()).unwrap_or_default();
        let texts = causes.iter().map(|cause| &cause.text).chain(&score.shortfalls[star]);
        let note = score.notes[star].and_then(|note| self.task.notes.get(note));
        let paragraphs: Vec<Html> =
            texts.map(mention::message).chain(note.map(|(_, text)| inline_md(text))).collect();
        if paragraphs.is_empty() {
            return None;
        }

        let moment = causes.first().map(|first| {
            let client = self.buttons.client.clone();
            let elapsed = first.at.since(self.level.origin);
            let onclick = move |_: MouseEvent| client.look(CursorRequest::Seek(elapsed));
            html! {
                <button class="show-moment" type="button" {onclick}>
                    { t!("Show me that moment") }
                </button>
            }
        });
        Some(html! {
            <>
                { for paragraphs.into_iter().map(|text| html! { <p>{ text }</p> }) }
                { moment }
            </>
        })
    }
}
