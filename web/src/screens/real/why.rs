//! Why: the doctor's findings on one moment, in place of the column.

use hashslot_report::Outcome;
use hashslot_watch::Diagnosis;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::{client, copy, time_of_day};
use crate::browser::locale::{self, t};
use crate::screens::doctor::{FindingView, disagreements, facts, verdict};
use crate::widgets::language;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub time_ms: u64,
    /// Whether an event lies between that moment and the one on the stage.
    pub is_outdated: bool,
    pub on_close: Callback<()>,
}

#[component]
pub fn Why(props: &Props) -> Html {
    let time_ms = props.time_ms;
    let root = use_node_ref();
    let answer = use_state(|| None::<Result<Diagnosis, String>>);
    use_effect_with(time_ms, {
        let (root, answer) = (root.clone(), answer.setter());
        move |_| {
            if let Some(root) = root.cast::<HtmlElement>() {
                // On a phone, this also scrolls to the column. Focusing does not fail.
                root.focus().ok();
            }
            spawn_local(async move { answer.set(Some(client::diagnose(time_ms).await)) });
        }
    });
    let on_close = props.on_close.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            on_close.emit(());
        }
    };
    let (heading, body) = match &*answer {
        None => (t!("Looking for problems ..."), Html::default()),
        Some(Err(why)) => (t!("Why?"), html! { <p class="trouble" role="alert">{ why }</p> }),
        Some(Ok(report))
            if report.findings.is_empty() && report.outcome != Outcome::Inconclusive =>
        {
            (t!("No problem found"), findings(report, time_ms))
        }
        Some(Ok(report)) => (verdict(report), findings(report, time_ms)),
    };
    html! {
        <main class="lesson doctor" aria-label={t!("Why?")} tabindex="-1" ref={root} {onkeydown}>
            <article id="report">
                <header>
                    <h2 aria-live="polite">{ heading }</h2>
                    <button id="close-why" type="button" onclick={props.on_close.reform(|_| ())}>
                        { t!("Close") }
                    </button>
                </header>
                if props.is_outdated {
                    <p id="outdated" role="status">
                        { t!("The picture shows another state now. Ask why again.") }
                    </p>
                }
                { body }
            </article>
        </main>
    }
}

fn findings(report: &Diagnosis, time_ms: u64) -> Html {
    let findings = report.findings.iter().enumerate().map(|(index, finding)| {
        html! { <FindingView finding={finding.clone()} is_open={index == 0} is_observed=true /> }
    });
    let time = time_of_day(time_ms);
    html! {
        <>
            <p class="dim" id="was-read">
                { t!("From the replies of your nodes at {time}.", time) }
            </p>
            if locale::language().is_translated() {
                { language::note(t!("The findings are still in English.")) }
            }
            { facts(report) }
            { for findings }
            { disagreements(report) }
            if report.copy.is_some() {
                <p>
                    <a href={copy::link(time_ms)}>{ t!("Open a simulated copy of this moment") }</a>
                </p>
            }
        </>
    }
}
