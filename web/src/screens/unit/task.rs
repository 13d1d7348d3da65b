//! The card of an open task. One that allows the whole terminal also lists its conditions.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_lab::level::{LevelRequest, LevelState, WorkshopState};
use hashslot_lesson::format::{Block, Gesture, Markdown, Task};
use hashslot_lesson::level::ChallengeRequest;
use hashslot_lesson::workshop::{Check, WorkshopRequest};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::buttons::{Buttons, use_buttons};
use super::controls::{Controls, has_primary, menu_label};
use crate::browser::locale::{render, t};
use crate::lab::client::use_lab_client;
use crate::lab::{Lesson, RequestKind, ViewState};
use crate::widgets::prose::inline_md;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub lesson: Arc<Lesson>,
    pub index: usize,
    pub shown: Rc<ViewState>,
}

#[component]
pub fn TaskCard(Props { lesson, index, shown }: &Props) -> Html {
    let buttons = use_buttons();
    let Some((task, level)) = lesson.task(*index).zip(shown.level.as_ref()) else {
        return Html::default();
    };

    // The stage may still be playing the action that has finished the task.
    let is_open = *index == shown.lesson.block;
    let skip = match level.workshop {
        Some(_) => LevelRequest::Workshop(WorkshopRequest::Skip),
        None => LevelRequest::Skip,
    };

    html! {
        <>
            <section class="card open" aria-label={t!("Your turn")}>
                <div class="task" id={(!has_primary(task)).then_some("primary")} tabindex="-1">
                    <span class="kind">{ heading(lesson, *index) }</span>
                    <p class="what">{ inline_md(&task.text) }</p>
                </div>
                { progress(task, level) }
                if is_played_on_cards(task) {
                    <p class="rules">{ t!("Click a server in the picture.") }</p>
                }
                if level.workshop.is_none() {
                    <Controls task={task.clone()} shown={shown.clone()} />
                }
                { buttons.advice(task, level.note) }
                if level.workshop.as_ref().is_some_and(|state| state.offers_rebuild) {
                    { rebuild_offer(&buttons) }
                }
                <p class="buttons">
                    { buttons.hint(task) }
                    { buttons.undo(shown.lesson.can_undo) }
                    { buttons.request("skip-task", t!(context "exercise": "Skip"), skip)
                        .enabled(is_open).quiet() }
                </p>
            </section>
            <SkipTour lesson={lesson.clone()} />
        </>
    }
}

#[derive(Properties, PartialEq)]
pub struct SkipTourProps {
    pub lesson: Arc<Lesson>,
}

/// The link below the open card of a level, which leads to its challenge.
#[component]
pub fn SkipTour(SkipTourProps { lesson }: &SkipTourProps) -> Html {
    let buttons = use_buttons();
    let label = t!("Go straight to the challenge");
    html! {
        if lesson.is_level() && lesson.challenge().is_some() {
            <p class="aside">
                { buttons.challenge("to-challenge", label, ChallengeRequest::Begin).html() }
            </p>
        }
    }
}

/// The words above the goal or the task in the block `index`.
pub fn heading(lesson: &Lesson, index: usize) -> String {
    let is_step = |block: &&Block| match block {
        Block::Task(task) => task.challenge.is_none(),
        other => matches!(other, Block::Goal(_)),
    };
    let number = lesson.blocks[..=index].iter().filter(is_step).count();
    let count = lesson.blocks.iter().filter(is_step).count();
    if count == 1 { t!("Your turn") } else { t!("Task {number} of {count}", number, count) }
}

/// Whether the task is played by clicks on servers. The picture itself shows what to drag.
fn is_played_on_cards(task: &Task) -> bool {
    let is_dragged = |gesture| matches!(gesture, Gesture::MoveSlots | Gesture::Place);
    task.tools.iter().any(|tool| menu_label(tool.gesture).is_some() && !is_dragged(tool.gesture))
}

/// Renders how far the learner has come, where a task has several parts.
fn progress(task: &Task, level: &LevelState) -> Html {
    if let Some(state) = &level.workshop {
        return conditions(task, state);
    }

    let met = level.met.iter().filter(|is_met| **is_met).count();
    html! {
        if met > 0 && task.tool(Gesture::Ask).is_some() {
            <p class="dim">{ t!("{met} of {total} done", met, total = level.met.len()) }</p>
        }
    }
}

fn conditions(task: &Task, state: &WorkshopState) -> Html {
    let labels = task.terminal.as_ref().map_or(&[][..], |terminal| &terminal.labels);
    let checks = state.checks.iter().enumerate();
    let checks = checks.map(|(at, it)| check(it, labels.get(at).and_then(Option::as_ref)));
    html! {
        <>
            <ul class="checks">{ for checks }</ul>
            if task.number().is_some() { <NumberField /> }
        </>
    }
}

fn check(check: &Check, label: Option<&Markdown>) -> Html {
    let (class, sign, spoken) = match check.is_met {
        true => ("met", "\u{2713}", t!("Done:")),
        false => ("unmet", "", t!("Not yet:")),
    };
    html! {
        <li {class}>
            <span class="box" aria-hidden="true">{ sign }</span>
            <div>
                <span class="unseen">{ spoken }{ " " }</span>
                { label.map_or_else(|| render(&check.wording).into(), inline_md) }
                if let Some(value) = &check.value {
                    { " " }<span class="remark">{ render(value) }</span>
                }
            </div>
        </li>
    }
}

fn rebuild_offer(buttons: &Buttons) -> Html {
    let request = LevelRequest::Workshop(WorkshopRequest::Rebuild);
    html! {
        <div class="advice" role="status">
            <p>
                { t!("The solution does not fit your cluster. You can go on with the \
                      cluster that the solutions build. Your ticks stay.") }
                { buttons.request("rebuild", t!("Replace my cluster"), request).html() }
            </p>
        </div>
    }
}

/// The field for a task's `number:`.
#[component]
fn NumberField() -> Html {
    let (client, field) = (use_lab_client(), use_node_ref());
    let refusal = use_state_eq(|| None::<String>);

    let onsubmit = {
        let (field, refusal) = (field.clone(), refusal.setter());
        move |event: SubmitEvent| {
            event.prevent_default();
            let typed = field.cast::<HtmlInputElement>().map(|field| field.value());
            let digits = hashslot_base::narrowed(typed.unwrap_or_default().trim());
            let Ok(number) = digits.parse() else {
                return refusal.set(Some(t!("Write a whole number.")));
            };

            let request = LevelRequest::Workshop(WorkshopRequest::Number(number));
            let refusal = refusal.clone();
            client.try_act(RequestKind::Level(request), move |reason| refusal.set(Some(reason)));
        }
    };
    html! {
        <form {onsubmit}>
            <p class="choices">
                <input id="number" type="text" inputmode="numeric" autocomplete="off" ref={field}
                    aria-label={t!("Your number")} placeholder={t!("Your number")} />
                <button id="check-number" class="primary" type="submit">{ t!("Check") }</button>
            </p>
            <p class="wrong" role="status">{ (*refusal).clone() }</p>
        </form>
    }
}
