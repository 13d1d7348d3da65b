//! The controls that choose where the terminal's lines go.

use hashslot_lesson::format::{CommandForm, Recipient, Task};
use hashslot_sim::step::{ClientName, Step};
use hashslot_view::Actor;
use yew::prelude::*;

use super::sender::Sender;
use crate::components::selected_value;
use crate::lab::ViewState;
use crate::locale::{node_names, t};

/// The sender of a task's command. `port` stands in until the learner chooses a node.
pub fn of(form: &CommandForm, port: u16) -> Sender {
    match form.to {
        Recipient::Chosen => Sender::Node(port),
        Recipient::All => Sender::All,
        Recipient::Cli => Sender::Follow,
    }
}

/// The node that a task of the tour tells the learner to ask. A challenge gives nothing away.
pub fn named_by(task: &Task) -> Option<u16> {
    match task.solution.first().filter(|_| task.challenge.is_none())?.step {
        Step::Command { client: ClientName::Node(port), .. } => Some(port.number()),
        _ => None,
    }
}

/// The label of the plain client of a node.
fn plain_client(port: u16) -> String {
    match node_names().name(port) {
        Some(name) => format!("{name}>"),
        None => format!("redis-cli -p {port}"),
    }
}

/// Renders the list of all clients.
pub fn list(shown: &ViewState, current: &Sender, on_choose: &Callback<Sender>) -> Html {
    let mut all = vec![(Sender::Follow, "redis-cli -c".to_owned())];
    all.push((Sender::World, t!("$ the world")));
    all.extend(shown.ports.iter().map(|&port| (Sender::Node(port), plain_client(port))));
    for client in &shown.client_actors {
        if let Actor::Named(name) = client {
            all.push((Sender::Named(name.clone()), t!("client {name}", name)));
        }
    }
    // A list that the user has changed ignores `selected`, unless its option is a new element.
    let option = |(sender, text): (Sender, String)| {
        let (value, selected) = (sender.value(), sender == *current);
        let key = format!("{value} {selected}");
        html! { <option {key} {value} {selected}>{ text }</option> }
    };
    let onchange =
        on_choose.reform(|event| Sender::parse(&selected_value(&event).unwrap_or_default()));
    html! {
        <label>
            { t!("Terminal") }{ " " }
            <select aria-label={t!("Who asks")} {onchange}>
                { for all.into_iter().map(option) }
            </select>
        </label>
    }
}

/// Renders a button for each recipient of a task's `commands`.
pub fn buttons(
    shown: &ViewState,
    commands: &[CommandForm],
    current: &Sender,
    on_choose: &Callback<Sender>,
) -> Html {
    let groups = [(Sender::All, t!("all servers")), (Sender::Follow, t!("the cluster"))];
    let is_offered = |sender: &Sender| match commands {
        [] => *sender == Sender::Follow,
        _ => commands.iter().any(|form| of(form, 0) == *sender),
    };
    let groups = groups.into_iter().filter(|(sender, _)| is_offered(sender));
    let nodes = shown.ports.iter().map(|&port| (Sender::Node(port), port.to_string()));
    let button = |(sender, text): (Sender, String)| {
        let (value, is_chosen) = (sender.value(), sender == *current);
        html! {
            <button type="button" data-sender={value} aria-pressed={is_chosen.to_string()}
                onclick={on_choose.reform(move |_| sender.clone())}>{ text }</button>
        }
    };
    html! {
        <div id="recipients" role="group" aria-label={t!("Send to")}>
            <span aria-hidden="true">{ t!("Send to") }</span>
            { for groups.chain(nodes).map(button) }
        </div>
    }
}
