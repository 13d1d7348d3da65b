//! A `level-challenge` block: its start, the learner's plan, its result, and the text below it.

mod day_chart;
mod plan;
mod plan_card;
mod result;
mod star_cause;

use std::rc::Rc;

use hashslot_lab::task::TaskState;
use hashslot_lesson::format::{Block, Challenge, Task};
use hashslot_lesson::task::{ChallengeRequest, ChallengeState};
use yew::prelude::*;

use super::buttons::{Buttons, use_buttons};
use super::{Unit, ending};
use crate::browser::locale::t;
use crate::lab::{Lesson, ViewState};
use crate::widgets::prose::prose;
use crate::widgets::stars::STARS;

/// The progress of a challenge.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// The learner makes their moves.
    Plan,
    /// The stage shows the end of the challenge for the first time.
    Day,
    Result,
    Skipped,
}

impl Phase {
    /// `None` until the learner has begun or skipped the challenge.
    pub fn of(lesson: &Lesson, shown: &ViewState) -> Option<Phase> {
        let level = shown.task()?;
        let is_past = lesson.challenge().is_some_and(|(block, ..)| level.block > block);
        let stars = level.challenge.as_ref().map(|state| Some(state.result.as_ref()?.stars));
        Some(match stars {
            Some(Some(1..)) => Phase::Result,
            _ if is_past => Phase::Skipped,
            Some(Some(0)) => Phase::Result,
            Some(None) if level.is_day => Phase::Day,
            Some(None) => Phase::Plan,
            None => return None,
        })
    }

    pub fn name(self) -> &'static str {
        match self {
            Phase::Plan => "plan",
            Phase::Day => "day",
            Phase::Result => "result",
            Phase::Skipped => "skipped",
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub(super) unit: Unit,
    pub shown: Rc<ViewState>,
}

/// A challenge that has begun.
#[derive(Clone, Copy)]
struct ChallengeView<'a> {
    unit: &'a Unit,
    shown: &'a Rc<ViewState>,
    level: &'a TaskState,
    task: &'a Task,
    challenge: &'a Challenge,
    state: &'a ChallengeState,
    buttons: &'a Buttons,
}

#[component]
pub fn ChallengeBlock(Props { unit, shown }: &Props) -> Html {
    let buttons = &use_buttons(None);
    let lesson = &unit.lesson;
    let Some((block, task, challenge)) = lesson.challenge() else { return Html::default() };
    let begin = |id, label| buttons.challenge(id, label, ChallengeRequest::Begin);

    let Some((phase, level)) = Phase::of(lesson, shown).zip(shown.task()) else {
        return html! {
            <p class="buttons" id="tour-end">
                { begin("begin", start_label(challenge.is_call())).primary() }
                if shown.lesson.can_undo { { buttons.undo(true).html() } }
            </p>
        };
    };

    let closing =
        html! { if level.block > block { { closing(&lesson.blocks[block + 1..], level) } } };
    let content = match level.challenge.as_ref().filter(|_| phase != Phase::Skipped) {
        Some(state) => {
            let view = ChallengeView { unit, shown, level, task, challenge, state, buttons };
            match &state.result {
                Some(score) => view.result(score, closing),
                None => view.in_play(),
            }
        }
        None => html! {
            <>
                <p class="how">{ t!("You can come back to this challenge at any time.") }</p>
                { closing }
                <p class="buttons level-buttons">
                    { ending::next(unit, true) }{ begin("retry", t!("Try the challenge")).html() }
                </p>
            </>
        },
    };

    html! { <div class="challenge">{ content }</div> }
}

/// The words on the button that begins a challenge.
pub fn start_label(is_call: bool) -> String {
    if is_call { t!("Take the call \u{2192}") } else { t!("Start the challenge \u{2192}") }
}

/// Renders the `blocks` below the challenge. They tell its solution, so they are folded until the
/// learner has all stars.
fn closing(blocks: &[Block], level: &TaskState) -> Html {
    let text = |block: &Block| match block {
        Block::Prose(text) => Some(prose(&text.text)),
        _ => None,
    };
    let text: Html = blocks.iter().filter_map(text).collect();

    html! {
        <div class="closing" id="the-end">
            if level.challenge.as_ref().is_some_and(|state| state.best == STARS) {
                { text }
            } else if !blocks.is_empty() {
                <details class="folded-note">
                    <summary>{ t!("Tell me the idea behind it") }</summary>
                    { text }
                </details>
            }
        </div>
    }
}
