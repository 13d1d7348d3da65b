//! The result of the test, below the text.

use std::ops::Range;
use std::rc::Rc;

use hashslot_lesson::format::Diagnostic;
use hashslot_message::plural;
use yew::prelude::*;

use super::button;
use super::hooks::Checked;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub checked: Option<Rc<Checked>>,
    /// Whether the text has changed since.
    pub is_outdated: bool,
    /// Whether the buttons are disabled. They would end a recording, and lose its steps.
    pub is_locked: bool,
    pub on_mistake: Callback<Diagnostic>,
    /// Gets the bytes of a sample text.
    pub on_sample: Callback<Range<usize>>,
    pub on_update: Callback<()>,
}

#[component]
pub fn Mistakes(props: &Props) -> Html {
    let report = props.checked.as_ref().map(|checked| &checked.report);
    let tested = report.and_then(|report| report.as_ref().ok());
    let mistakes = tested.map_or(&[][..], |report| &report.mistakes);
    let warnings = tested.map_or(&[][..], |report| &report.warnings);
    let (state, summary) = match report {
        Some(Ok(_)) if !props.is_outdated && mistakes.is_empty() && !warnings.is_empty() => {
            ("warned", plural!(warnings.len(), "{count} warning", "{count} warnings").english())
        }
        Some(Ok(_)) if !props.is_outdated && mistakes.is_empty() => {
            ("passed", "\u{2713} No mistakes".to_owned())
        }
        Some(Ok(_)) if !props.is_outdated => {
            ("failed", plural!(mistakes.len(), "{count} mistake", "{count} mistakes").english())
        }
        Some(Err(why)) if !props.is_outdated => ("failed", format!("Not tested: {why}.")),
        _ => ("testing", "Testing the lesson ...".to_owned()),
    };
    let samples = tested.map_or(&[][..], |report| &report.samples);
    let sample = samples.first().filter(|_| state == "passed").cloned();
    let item = |mistake: &Diagnostic| {
        let (on_mistake, chosen) = (props.on_mistake.clone(), mistake.clone());
        html! {
            <li>
                <button type="button" onclick={move |_| on_mistake.emit(chosen.clone())}>
                    <b>{ format!("Line {}: ", mistake.line) }</b>{ with_code(&mistake.message) }
                    <span class="dim">{ with_code(&mistake.help) }</span>
                </button>
            </li>
        }
    };
    html! {
        <fieldset id="test" data-state={state} aria-label="Test" disabled={props.is_locked}>
            <div class="summary">
                <p role="status">{ summary }</p>
                if tested.is_some_and(|report| report.has_other_output) {
                    { button("update-output", "Use what the cluster printed",
                        props.on_update.clone()) }
                }
                if let Some(sample) = sample {
                    <button id="next-sample" type="button"
                        onclick={props.on_sample.reform(move |_| sample.clone())}>
                        { plural!(samples.len(), "{count} sample text to replace",
                            "{count} sample texts to replace").english() }
                    </button>
                }
            </div>
            if !mistakes.is_empty() || !warnings.is_empty() {
                <ul>{ for mistakes.iter().chain(warnings).map(item) }</ul>
            }
        </fieldset>
    }
}

/// Renders the parts of a message that stand between backticks as code.
fn with_code(text: &str) -> Html {
    if text.contains("``") {
        return html! { { text } };
    }
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => html! { { part } },
        _ => html! { <code>{ part }</code> },
    };
    text.split('`').enumerate().map(part).collect()
}
