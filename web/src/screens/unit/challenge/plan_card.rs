//! The card of a challenge: its goal, its three stars, and the learner's choices.

use hashslot_base::quote_arg;
use hashslot_lab::task::TaskRequest;
use hashslot_lesson::exercise::Exercise;
use hashslot_lesson::format::{Decision, Measure};
use hashslot_lesson::task::{ChallengeRequest, StarState};
use hashslot_view::Layer;
use yew::prelude::*;

use super::{ChallengeView, plan};
use crate::browser::locale::{gap, markup, t, tn};
use crate::screens::unit::controls::{Controls, moves_in_menus};
use crate::widgets::prose::{inline_md, prose};
use crate::widgets::stars;

impl ChallengeView<'_> {
    /// Whether the learner plans before the shop opens, and does not operate an open one.
    pub fn is_prepared(&self) -> bool {
        self.challenge.pace.is_none()
    }

    /// Renders the challenge before its result.
    pub fn in_play(&self) -> Html {
        let ChallengeView { shown, level, task, challenge, state, buttons, .. } = *self;
        let is_open = !level.is_day;
        let has_moves = !state.plan.is_empty();
        let finish = |id, label| buttons.challenge(id, label, ChallengeRequest::Finish);
        let has_shop = challenge.layers.is_none_or(|layers| layers.has(Layer::Shop));
        let (kind, go) = match challenge.is_call() {
            true => (t!("You are on call"), t!("Check my repair")),
            false if has_shop => (t!("The challenge"), t!("Open the shop")),
            false => (t!("The challenge"), t!("Let it run")),
        };
        let goals = state.stars.iter().enumerate().map(|(at, star)| self.live_goal(at, star));
        let choices = challenge.choices.iter().enumerate().map(|(at, one)| self.choice(at, one));
        html! {
            <>
                <section key="challenge" id="challenge" tabindex="-1" class="card open"
                    aria-label={kind.clone()}>
                    <span class="kind">{ kind }</span>
                    <div class="brief">{ prose(&task.text) }</div>
                    <ul class="goals">{ for goals }</ul>
                </section>
                { self.next_question() }
                if !challenge.choices.is_empty() { <div class="decisions">{ for choices }</div> }
                if let Some(moves) = moves_in_menus(task) { <p class="how">{ moves }</p> }
                <Controls task={task.clone()} shown={shown.clone()} />
                <p class="buttons level-buttons">
                    if self.is_prepared() {
                        { finish("open-shop", go).enabled(is_open).primary() }
                    }
                    { buttons.undo(state.can_undo && is_open).html() }
                    { buttons.hint(&task.hints) }
                    if !self.is_prepared() {
                        { finish("finish", t!("I am done")).enabled(is_open && has_moves).html() }
                    }
                    if let Some(text) = self.moves_left() { <b class="moves-left">{ text }</b> }
                    if !challenge.choices.is_empty() { { button_to_choices() } }
                </p>
                { buttons.advice(&Exercise::of_task(task, level.note, &[])) }
                { plan::list(t!("Your moves"), &state.plan) }
                if !self.is_prepared() && is_open {
                    { plan::list(t!("Your last try"), &state.previous) }
                }
                if is_open {
                    <p class="aside">
                        { self.skip() }
                        if has_moves && !challenge.is_call() {
                            { buttons.challenge("restart", t!("Undo all moves"),
                                ChallengeRequest::Restart).html() }
                        }
                    </p>
                }
            </>
        }
    }

    pub fn skip(&self) -> Html {
        let label = t!("Skip the challenge");
        self.buttons.challenge("skip-challenge", label, ChallengeRequest::Skip).html()
    }

    /// Renders the row of star `at`.
    pub fn goal(&self, at: usize, look: Look, value: Option<String>) -> Html {
        let (class, status) = match look {
            Look::Open => ("open", None),
            Look::Earned => ("earned", Some(t!("Done:"))),
            Look::Missed => ("missed", Some(t!("Missed:"))),
        };
        html! {
            <li {class}>
                <i aria-hidden="true">{ stars::sign(look == Look::Earned) }</i>
                <span class="goal-text">
                    <span class="unseen">{ status }{ " " }</span>
                    { self.challenge.stars.get(at).map(|star| inline_md(&star.text)) }
                </span>
                <span class="value">{ value }</span>
            </li>
        }
    }

    fn live_goal(&self, at: usize, star: &StarState) -> Html {
        // In a call, only the shop and the replies may tell how the cluster is.
        if self.challenge.is_call() {
            return self.goal(at, Look::Open, None);
        }

        let value = self.count(at, star).filter(|_| star.value != Some(0));
        self.goal(at, if star.is_broken { Look::Missed } else { Look::Open }, value)
    }

    fn choice(&self, choice: usize, decision: &Decision) -> Html {
        let options = decision.options.iter().enumerate().map(|(option, written)| {
            let request = TaskRequest::Challenge(ChallengeRequest::Choose { choice, option });
            html! {
                <label>
                    <input type="radio" name={decision.name.clone()} value={option.to_string()}
                        checked={self.state.chosen.get(choice) == Some(&option)}
                        onchange={self.buttons.sender::<Event>(request.into())} />
                    <span>{ inline_md(&written.label) }</span>
                </label>
            }
        });
        html! {
            <fieldset class="decision" disabled={self.level.is_day}>
                <legend>{ inline_md(&decision.question) }</legend>
                { for options }
            </fieldset>
        }
    }

    /// Renders the command that the learner must get answered next, if servers can be asked.
    fn next_question(&self) -> Option<Html> {
        let all = &self.level.met;
        let words: Vec<String> =
            self.task.question(all)?.iter().map(|arg| quote_arg(arg)).collect();
        let command = html! { <code>{ words.join(" ") }</code> };
        let met = all.iter().filter(|is_met| **is_met).count();
        Some(html! {
            <p class="next-question" role="status">
                <strong>{ markup!("Now: {command}", command = command) }</strong>{ gap() }
                <span class="dim">{ t!("{met} of {total} done", met, total = all.len()) }</span>
            </p>
        })
    }

    /// The warning that the challenge's limit of moves is near.
    fn moves_left(&self) -> Option<String> {
        match self.challenge.limit.saturating_sub(self.state.moves) {
            _ if self.level.is_day => None,
            0 => Some(t!("You have no move left. Undo one, or open the shop.")),
            left @ 1..=2 => {
                Some(tn!(left, "You have {count} move left.", "You have {count} moves left."))
            }
            _ => None,
        }
    }

    /// The number by which star `at` is judged. It has a unit if the star has several conditions.
    pub fn count(&self, at: usize, star: &StarState) -> Option<String> {
        let count = star.value.filter(|&count| count > 0 || !star.is_met)?;
        Some(match star.measure? {
            Measure::MostMemory | Measure::MostRequests => format!("{count} %"),
            Measure::Stopped(_) | Measure::StoppedMasters | Measure::RestartsOf(_) => return None,
            Measure::MastersWithoutKeys | Measure::UnservedSlots => return None,
            Measure::TurnedAway => t!("{count} turned away", count),
            Measure::Servers => tn!(count, "{count} server", "{count} servers"),
            _ if self.challenge.stars.get(at)?.wanted.len() == 1 => count.to_string(),
            Measure::Sold => t!("{count} sold", count),
            Measure::Lost => t!("{count} lost", count),
            Measure::Unconfirmed => t!("{count} unconfirmed", count),
            Measure::Moves => tn!(count, "{count} move", "{count} moves"),
            Measure::SlotsOn(_) => tn!(count, "{count} slot", "{count} slots"),
            Measure::KeysOn(_) | Measure::MovedKeys => tn!(count, "{count} key", "{count} keys"),
            _ => return None,
        })
    }
}

/// The state of a star in its row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Look {
    Open,
    Earned,
    Missed,
}

/// Renders the arrow that scrolls to the choices. It is shown only while the buttons cover some.
fn button_to_choices() -> Html {
    let onclick = |_: MouseEvent| {
        if let Ok(Some(challenge)) = gloo::utils::document().query_selector(".unit .challenge") {
            challenge.scroll_into_view_with_bool(false);
        }
    };
    html! {
        <button class="to-choices" type="button" tabindex="-1" {onclick}
            aria-label={t!("Show all choices")}>{ "\u{2193}" }</button>
    }
}
