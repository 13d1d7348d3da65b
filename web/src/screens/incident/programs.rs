//! The form that restarts an application with other settings. Every incident with an application
//! has it, so it gives no cause away.

use yew::prelude::*;

use super::enter;
use crate::browser::dom::selected_value;
use crate::browser::locale::t;
use crate::lab::client::use_lab_client;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub names: Vec<String>,
    pub ports: Vec<u16>,
}

#[component]
pub fn Programs(props: &Props) -> Html {
    let client = use_lab_client();
    let (name, names) = use_choice(t!("Program"), props.names.clone());
    let ports = props.ports.iter().map(u16::to_string).collect();
    let (port, ports) = use_choice(t!("First server to ask"), ports);
    let button = |kind: &'static str, label: String| {
        let onclick = enter(&client, format!("$ client {name} {kind} via {port}"));
        html! { <button type="button" data-kind={kind} {onclick}>{ label }</button> }
    };
    html! {
        <details id="programs">
            <summary>{ t!("Restart a program") }</summary>
            <p class="buttons">{ names }{ ports }</p>
            <p class="buttons">
                { button("plain", t!("Start in single-server mode")) }
                { button("aware", t!("Start in cluster mode")) }
            </p>
        </details>
    }
}

/// Hook: returns the chosen option, at first the first one, and the list that changes it.
#[hook]
fn use_choice(label: String, options: Vec<String>) -> (String, Html) {
    let state = use_state_eq(|| None::<String>);
    let chosen = (*state).as_ref().filter(|chosen| options.contains(chosen)).or(options.first());
    let chosen = chosen.cloned().unwrap_or_default();
    let onchange = move |event: Event| state.set(selected_value(&event));
    let option = |text: &String| html! { <option selected={*text == chosen}>{ text }</option> };
    let list = html! {
        <label>{ label }<select {onchange}>{ for options.iter().map(option) }</select></label>
    };
    (chosen, list)
}
