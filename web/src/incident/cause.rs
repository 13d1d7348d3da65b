//! The question for the cause before the debrief, and its answer in the debrief.

use hashslot_core::lab::incident::{CauseQuestion, IncidentRequest, NamedCause};
use yew::prelude::*;

use crate::components::prose::inline_md;
use crate::lab::RequestKind;
use crate::lab_client::LabClient;

/// Renders the options as buttons: one click answers.
pub fn question(question: &CauseQuestion, client: &LabClient) -> Html {
    let name = |option: Option<usize>| {
        let (client, request) = (client.clone(), IncidentRequest::NameCause { option });
        Callback::from(move |_: MouseEvent| client.look(RequestKind::Incident(request)))
    };
    let options = question.options.iter().enumerate().map(|(index, text)| {
        html! {
            <button class="cause" type="button" onclick={name(Some(index))}>
                { inline_md(text) }
            </button>
        }
    });
    html! {
        <section id="cause-question" class="card" aria-labelledby="cause-title" tabindex="-1">
            <span class="kind">
                { if question.is_solved { "It works again" } else { "Before the explanation" } }
            </span>
            <h2 id="cause-title">{ CauseQuestion::TEXT }</h2>
            <p class="dim">{ "A wrong guess costs nothing." }</p>
            { for options }
            <p class="buttons">
                <button id="pass-cause" type="button" onclick={name(None)}>
                    { "I do not know" }
                </button>
            </p>
        </section>
    }
}

pub fn answer(named: &NamedCause) -> Html {
    let row = |(label, text): (&str, &str)| {
        html! { <p><span class="dim">{ label }</span>{ " " }{ text }</p> }
    };
    html! {
        <section id="named-cause" class="card" aria-label="The cause"
            data-right={named.is_right.to_string()}>
            { for named.rows().into_iter().map(row) }
        </section>
    }
}
