//! The stage of an open incident: a card for each node, with only what replies have shown.
//! Surprising observations come first, with a mark.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::base::SimDuration;
use hashslot_core::lab::incident::{KnownNode, Seen, Surprise};
use hashslot_core::view::RoleOnStage;
use yew::prelude::*;

use super::enter;
use crate::components::stage::duration;
use crate::lab::{Lesson, ViewState};
use crate::lab_client::use_lab_client;

/// The age from which a card says how old an observation is.
const STALE_AFTER: SimDuration = SimDuration::from_secs(10);

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Rc<ViewState>,
    pub lesson: Arc<Lesson>,
}

#[component]
pub fn KnownNodes(props: &Props) -> Html {
    let client = use_lab_client();
    let chosen = use_state_eq(|| None::<u16>);
    let Some(incident) = &props.shown.incident else { return Html::default() };
    let ports = &props.shown.ports;
    let asked = chosen.filter(|port| ports.contains(port)).or(ports.first().copied());
    let cards = incident.nodes.iter().map(|node| {
        let (chosen, port) = (chosen.setter(), node.port);
        let onclick = Callback::from(move |_| chosen.set(Some(port)));
        card(node, props.shown.elapsed, asked == Some(port), onclick)
    });
    let commands: &[&str] = match props.lesson.front.cluster.is_standalone {
        false => &["CLUSTER NODES", "CLUSTER INFO", "INFO replication"],
        true => &["ROLE", "INFO"],
    };
    let button = |text: &'static str, line: String| {
        html! { <button type="button" onclick={enter(&client, line)}>{ text }</button> }
    };
    html! {
        <section class="stage known-nodes" aria-label="What you have found out">
            <div class="known-cards" tabindex="-1">{ for cards }</div>
            if let Some(port) = asked.filter(|_| !incident.has_ended()) {
                <p class="ask">
                    <span>{ "Ask " }<b>{ port }</b></span>
                    { for commands.iter().map(|it| button(it, format!("{port}> {it}"))) }
                    { button("Log", format!("$ log {port}")) }
                    <span class="wait">{ button("Wait 10 s", "$ run 10s".to_owned()) }</span>
                </p>
            }
        </section>
    }
}

fn card(node: &KnownNode, now: SimDuration, is_asked: bool, onclick: Callback<MouseEvent>) -> Html {
    let age = |seen_at: SimDuration| {
        let age = now.saturating_sub(seen_at);
        html! { if age >= STALE_AFTER { <small>{ format!("{} ago", duration(age)) }</small> } }
    };
    let surprise = |seen: &Seen<Surprise>| {
        let source = (seen.by != node.port).then(|| format!(", says {}", seen.by));
        html! {
            <span class="seen surprise">
                <span class="sign-of-surprise" role="img" aria-label="Surprising:">{ "!" }</span>
                <span>{ seen.value.text() }<span class="source">{ source }</span></span>
                { age(seen.elapsed) }
            </span>
        }
    };
    let lines = node.ordinary_lines();
    let line = |(text, seen_at): &(String, SimDuration)| {
        let (fact, source) = text.split_at(text.rfind(", says ").unwrap_or(text.len()));
        html! {
            <span class="seen" title={text.clone()}>
                <span>{ fact }<span class="source">{ source }</span></span>
                { age(*seen_at) }
            </span>
        }
    };
    let is_unasked = lines.is_empty() && node.surprises.is_empty();
    let class = classes!(
        "known",
        is_unasked.then_some("unasked"),
        node.role.as_ref().filter(|it| it.value == RoleOnStage::Master).map(|_| "master"),
        (!node.surprises.is_empty()).then_some("surprising"),
    );
    html! {
        <button {class} type="button" data-port={node.port.to_string()} {onclick}
            aria-pressed={is_asked.to_string()}>
            <b>{ node.port }</b>
            if is_unasked { <span class="seen">{ "not asked yet" }</span> }
            { for node.surprises.iter().map(surprise) }
            { for lines.iter().map(line) }
        </button>
    }
}
