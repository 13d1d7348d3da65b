//! The buttons and text fields of the current task.

use std::rc::Rc;

use hashslot_lesson::format::{Control, Gesture, Move, Task};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::locale::{plain, t};
use crate::lab::ViewState;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;
use crate::lab::perform::perform_all;
use crate::widgets::exercise::moves::button_label;

/// The longest text of a field, in characters.
const TEXT_MAX: &str = "40";

/// A button: its gesture, if it has one, its label, and its script lines while it is offered.
type Button = (Option<Gesture>, String, Option<Vec<String>>);

#[derive(Properties, PartialEq)]
pub struct Props {
    pub task: Task,
    pub shown: Rc<ViewState>,
}

#[component]
pub fn Controls(props: &Props) -> Html {
    let client = use_lab_client();
    let Props { task, shown } = props;
    // While the stage shows the action that has finished the task, nothing more can be done.
    let level = shown.level.as_ref();
    let level = level.filter(|level| level.block == shown.lesson.block && !level.is_day);
    let is_open = level.is_some();
    // A challenge marks nothing.
    let class = task.challenge.is_none().then_some("primary");
    let on_type = {
        let client = client.clone();
        move |_: MouseEvent| client.dispatch(Action::Connect(None))
    };
    let run = Callback::from({
        let shown = shown.clone();
        move |lines: Vec<String>| {
            if is_open {
                perform_all(&client, &shown, lines);
            }
        }
    });
    let gestures = task.tools.iter().filter_map(|tool| {
        let is_it =
            |what: &Move| matches!(what, Move::Gesture(play) if play.gesture == tool.gesture);
        let offer = level.and_then(|level| level.offers.iter().find(|offer| is_it(&offer.what)));
        let lines = offer.map(|offer| offer.steps.iter().map(ToString::to_string).collect());
        Some((Some(tool.gesture), button_label(tool.gesture)?, lines))
    });
    let buttons = task.controls.iter().filter(|control| !control.is_field);
    let buttons: Vec<Button> = gestures
        .chain(buttons.map(|button| (None, plain(&button.label), Some(lines(button, "")))))
        .collect();
    let button = |(index, (gesture, label, lines)): (usize, Button)| {
        let (run, is_disabled) = (run.clone(), (lines.is_none() || !is_open).to_string());
        let onclick = move |_: MouseEvent| lines.iter().for_each(|lines| run.emit(lines.clone()));
        html! {
            <button id={class.filter(|_| index == 0)} {class} type="button" {onclick}
                data-gesture={gesture.map(|gesture| gesture.to_string())}
                aria-disabled={is_disabled}>{ label }</button>
        }
    };
    let field = |field: &Control| html! { <Field control={field.clone()} run={run.clone()} /> };
    let fields = task.controls.iter().filter(|control| control.is_field);
    html! {
        <>
            if !buttons.is_empty() || task.needs_typing() {
                <p class="choices">
                    { for buttons.into_iter().enumerate().map(button) }
                    if task.needs_typing() {
                        <button id="type-command" {class} type="button" onclick={on_type}>
                            { t!("Type a command") }
                        </button>
                    }
                </p>
            }
            { for fields.map(field) }
        </>
    }
}

/// Whether one of the controls of `task` is the primary one.
pub fn has_primary(task: &Task) -> bool {
    let has_button = task.tools.iter().any(|tool| button_label(tool.gesture).is_some());
    has_button || !task.controls.is_empty()
}

/// The words by which a server's menu offers a gesture, unless the card itself shows it.
pub fn menu_label(gesture: Gesture) -> Option<String> {
    Some(match gesture {
        Gesture::AddReplica => t!("Add a replica"),
        Gesture::MoveSlots => t!("Move slots"),
        Gesture::Stop => t!("Stop"),
        Gesture::Start => t!(context "node": "Start"),
        Gesture::CutLink => t!("Cut the link"),
        Gesture::CutBetween => t!("Cut a link"),
        Gesture::CutOff => t!("Cut off from all"),
        Gesture::MoveKey => t!("Move a key"),
        Gesture::HandOver => t!("Hand the slot over"),
        Gesture::FailOver => t!("Fail over"),
        Gesture::Place => t!("Move to a machine"),
        Gesture::PowerOff => t!("Power off"),
        Gesture::PowerOn => t!("Power on"),
        Gesture::Drain => t!("Give all slots away"),
        Gesture::Remove => t!("Remove from the cluster"),
        Gesture::Replicate => t!("Become a replica"),
        _ => return None,
    })
}

fn lines(control: &Control, text: &str) -> Vec<String> {
    control.steps_with(text).iter().map(ToString::to_string).collect()
}

#[derive(Properties, PartialEq)]
struct FieldProps {
    control: Control,
    run: Callback<Vec<String>>,
}

#[component]
fn Field(props: &FieldProps) -> Html {
    let input = use_node_ref();
    let onsubmit = {
        let (input, control, run) = (input.clone(), props.control.clone(), props.run.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            let Some(input) = input.cast::<HtmlInputElement>() else { return };
            run.emit(lines(&control, input.value().trim()));
            input.select();
        }
    };
    let label = plain(&props.control.label);
    html! {
        <form class="choices" {onsubmit}>
            <input id="primary" type="text" ref={input} required=true maxlength={TEXT_MAX}
                aria-label={label.clone()} placeholder={label} autocapitalize="off"
                autocomplete="off" spellcheck="false" />
            <button class="primary" type="submit">{ t!("Store") }</button>
        </form>
    }
}
