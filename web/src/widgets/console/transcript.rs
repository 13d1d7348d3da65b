//! A `lab` block: its steps as a console. The output of a step appears when the stage has shown it.

use hashslot_lab::decoded_text;
use hashslot_lesson::format::{Exchange, Lab};
use yew::prelude::*;

use super::step::step_row;
use crate::browser::locale::t;
use crate::lab::StepRecord;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;

/// The longest line that is easy to read when it wraps in the lesson column, in characters.
const NARROW_MAX: usize = 90;

/// Renders a `lab` block. If `is_playing`, the first step that is not done is marked as playing.
pub fn transcript(lab: &Lab, done: &[StepRecord], is_playing: bool) -> Html {
    let find = |exchange: &Exchange| done.iter().find(|done| done.line == exchange.line);
    let current = lab.exchanges.iter().position(|step| find(step).is_none()).filter(|_| is_playing);
    let step = |(index, exchange): (usize, &Exchange)| {
        let (class, printed) = match find(exchange) {
            Some(done) => ("step done", &done.printed[..]),
            None if current == Some(index) => ("step playing", &[][..]),
            None => ("step later", &[][..]),
        };
        html! {
            <div {class}>
                { step_row(&exchange.action.to_string()) }
                { output(printed) }
                if is_wide(printed) {
                    <WideButton step={exchange.action.to_string()} lines={printed.to_vec()} />
                }
            </div>
        }
    };
    let console = html! {
        <div class="transcript" role="group" aria-label={t!("Console")}>
            { for lab.exchanges.iter().enumerate().map(step) }
        </div>
    };
    match lab.is_setup() {
        true => {
            let summary = html! { <summary>{ t!("Set-up") }</summary> };
            html! { <details class="setup">{ summary }{ console }</details> }
        }
        false => console,
    }
}

/// Renders output lines as console text.
pub fn output(lines: &[String]) -> Html {
    let Some(last) = lines.last() else { return Html::default() };
    let class = classes!("output", last.starts_with("(error)").then_some("error"));
    // Each line is a block, so that its continuation can be indented.
    html! {
        <div {class}>
            for line in lines { <pre data-decoded={decoded_text(line)}>{ line }</pre> }
        </div>
    }
}

fn is_wide(lines: &[String]) -> bool {
    lines.len() > 1 && lines.iter().any(|line| line.len() > NARROW_MAX)
}

#[derive(Properties, PartialEq)]
struct WideProps {
    step: String,
    lines: Vec<String>,
}

/// The button that shows a reply in the terminal, as wide as the page.
#[component]
fn WideButton(props: &WideProps) -> Html {
    let client = use_lab_client();
    let lines = [std::slice::from_ref(&props.step), &props.lines].concat();
    let onclick = move |_: MouseEvent| client.dispatch(Action::Print(lines.clone()));
    html! {
        <button class="wide-reply" type="button" {onclick}>{ t!("Show in full width") }</button>
    }
}
