//! The stage of an open incident: a card for each node, with only what replies have shown.
//! Surprising observations come first, with a mark.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::base::SimDuration;
use hashslot_core::lab::incident::{KnownNode, Seen, Surprise};
use hashslot_core::sim::step::{ClientName, Line, Port, Query, Step};
use hashslot_core::view::RoleOnStage;
use hashslot_message::{Arg, Message, Piece, message};
use yew::prelude::*;

use super::enter;
use crate::components::stage::duration;
use crate::lab::{Lesson, ViewState};
use crate::lab_client::{LabClient, use_lab_client};
use crate::locale::{self, markup, render, t};

/// The age from which a card says how old an observation is.
const STALE_AFTER: SimDuration = SimDuration::from_secs(10);
/// The time that the button "Wait" lets pass.
const WAIT: SimDuration = SimDuration::from_secs(10);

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
    html! {
        <section class="stage known-nodes" aria-label={t!("What you have found out")}>
            <div class="known-cards" tabindex="-1">{ for cards }</div>
            if let Some(port) = asked.and_then(Port::new).filter(|_| !incident.has_ended()) {
                { ask_buttons(port, commands, &client) }
            }
        </section>
    }
}

/// Renders the buttons that send `commands` to a node, show its log, and let time pass.
fn ask_buttons(port: Port, commands: &[&str], client: &LabClient) -> Html {
    let button = |label: String, line: Line| {
        html! { <button type="button" onclick={enter(client, line.to_string())}>{ label }</button> }
    };
    let command = |command: &&str| {
        let args = command.split(' ').map(|word| word.to_owned().into()).collect();
        button((*command).to_owned(), Line::Step(Step::command(ClientName::Node(port), args)))
    };
    let node = html! { <b>{ locale::current().node(port.number()) }</b> };
    let wait = t!("Wait {seconds} s", seconds = WAIT.millis() / 1_000);
    html! {
        <p class="ask">
            <span>{ markup!("Ask {node}", node = node) }</span>
            { for commands.iter().map(command) }
            { button(t!("Log"), Line::Ask(Query::Log(port))) }
            <span class="wait">{ button(wait, Line::Step(Step::Run(WAIT))) }</span>
        </p>
    }
}

fn card(node: &KnownNode, now: SimDuration, is_asked: bool, onclick: Callback<MouseEvent>) -> Html {
    let age = |seen_at: SimDuration| {
        let age = now.saturating_sub(seen_at);
        html! {
            if age >= STALE_AFTER { <small>{ t!("{age} ago", age = duration(age)) }</small> }
        }
    };
    let with_source = |fact: &Message, by: u16| match by == node.port {
        true => message!("{fact}", fact),
        false => message!("{fact}, says {node}", fact, node = Arg::Node(by)),
    };
    let surprise = |seen: &Seen<Surprise>| {
        let statement = with_source(&seen.value.text(), seen.by);
        html! {
            <span class="seen surprise">
                <span class="sign-of-surprise" role="img" aria-label={t!("Surprising:")}>
                    { "!" }
                </span>
                { observation(&statement) }
                { age(seen.elapsed) }
            </span>
        }
    };
    let lines = node.ordinary_facts();
    let line = |seen: &Seen<Message>| {
        let statement = with_source(&seen.value, seen.by);
        html! {
            <span class="seen" title={render(&statement)}>
                { observation(&statement) }
                { age(seen.elapsed) }
            </span>
        }
    };
    let is_unasked = lines.is_empty() && node.surprises.is_empty();
    let class = classes!(
        "known",
        is_unasked.then_some("unasked"),
        node.role.as_ref().filter(|role| role.value == RoleOnStage::Master).map(|_| "master"),
        (!node.surprises.is_empty()).then_some("surprising"),
    );
    html! {
        <button {class} type="button" data-port={node.port.to_string()} {onclick}
            aria-pressed={is_asked.to_string()}>
            <b>{ node.port }</b>
            if is_unasked { <span class="seen">{ t!("not asked yet") }</span> }
            { for node.surprises.iter().map(surprise) }
            { for lines.iter().map(line) }
        </button>
    }
}

/// Renders a statement about a node. The words around its `{fact}` name the source, and have their
/// own class.
fn observation(statement: &Message) -> Html {
    let locale = locale::current();
    let (mut before, mut fact, mut after) = (String::new(), None, String::new());
    for piece in statement.pieces(locale) {
        let source = if fact.is_none() { &mut before } else { &mut after };
        match piece {
            Piece::Arg("fact", arg) => fact = Some(arg.render(locale)),
            Piece::Arg(_, arg) => source.push_str(&arg.render(locale)),
            Piece::Text(text) => source.push_str(&text),
        }
    }
    html! {
        <span>
            if !before.is_empty() { <span class="source">{ before }</span> }
            { fact }<span class="source">{ after }</span>
        </span>
    }
}
