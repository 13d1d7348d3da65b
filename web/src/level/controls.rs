//! The buttons and text fields of the current task.

use std::rc::Rc;

use hashslot_core::lesson::{Control, Gesture, Task};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::lab::ViewState;
use crate::lab_client::use_lab_client;
use crate::locale::{plain, t};
use crate::sandbox::gestures::Nodes;
use crate::sandbox::perform_all;

/// The longest text of a field, in characters.
const TEXT_MAX: &str = "40";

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
    let is_open = shown.level.as_ref().is_some_and(|level| level.block == shown.lesson.block);
    let run = Callback::from({
        let shown = shown.clone();
        move |lines: Vec<String>| {
            if is_open {
                perform_all(&client, &shown, lines);
            }
        }
    });
    let nodes = Nodes(shown);
    let gestures = task.tools.iter().filter_map(|tool| match tool.gesture {
        Gesture::AddMaster => Some((t!("+ Add a server"), nodes.add_master())),
        Gesture::Balance => {
            Some((t!("Balance the slots"), nodes.rebalance().map(|line| vec![line])))
        }
        Gesture::Heal => {
            let is_cut = shown.stage.faults.iter().any(|fault| fault.is_cut);
            Some((t!("Repair the network"), is_cut.then(|| vec!["$ heal".to_owned()])))
        }
        _ => None,
    });
    let buttons = task.controls.iter().filter(|control| !control.is_field);
    let buttons: Vec<_> = gestures
        .chain(buttons.map(|button| (plain(&button.label), Some(lines(button, "")))))
        .collect();
    let button = |(index, (label, lines)): (usize, (String, Option<Vec<String>>))| {
        let (run, is_disabled) = (run.clone(), (lines.is_none() || !is_open).to_string());
        let onclick = move |_: MouseEvent| lines.iter().for_each(|lines| run.emit(lines.clone()));
        html! {
            <button id={(index == 0).then_some("primary")} class="primary" type="button" {onclick}
                aria-disabled={is_disabled}>{ label }</button>
        }
    };
    let field = |field: &Control| html! { <Field control={field.clone()} run={run.clone()} /> };
    let fields = task.controls.iter().filter(|control| control.is_field);
    html! {
        <>
            if !buttons.is_empty() {
                <p class="choices">{ for buttons.into_iter().enumerate().map(button) }</p>
            }
            { for fields.map(field) }
        </>
    }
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
            input.set_value("");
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
