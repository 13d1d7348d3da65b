//! The Data tab: acknowledged and lost writes, the nodes that hold each key, and replica lag.

use std::rc::Rc;

use hashslot_core::view::{
    EventDescription, KeyCopies, KeyInfo, OwnWrite, ProcessStatus, ReplStream, ReplicaProgress,
    WriteStatus, Writes, counted,
};
use yew::prelude::*;

use super::moment;
use crate::components::format_time;
use crate::lab::{RequestKind, ResponseKind, ViewState};
use crate::lab_client::{LabClient, use_lab_client, use_response};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Rc<ViewState>,
}

#[component]
pub fn WritesTab(props: &Props) -> Html {
    let client = use_lab_client();
    let answer = use_response(Some(RequestKind::Writes), moment(&props.shown));
    let Some(ResponseKind::Writes(writes)) = answer.as_deref() else {
        return html! { <p class="empty" role="status">{ "Reading the writes ..." }</p> };
    };
    html! {
        <div class="writes">
            { own_writes(writes, &client) }
            { workload(writes, &client) }
            { streams(&writes.streams) }
            { keys(writes) }
        </div>
    }
}

/// Renders the learner's own writes, newest first.
fn own_writes(writes: &Writes, client: &LabClient) -> Html {
    let is_nothing = writes.own.is_empty() && !writes.is_loaded && writes.key_count == 0;
    let row = |write: &OwnWrite| {
        let position = write.position;
        let client = client.clone();
        let on_click = move |_: MouseEvent| client.look(RequestKind::ShowEvent { position });
        let (class, outcome) = describe_outcome(&write.fate);
        html! {
            <li key={position} class={class}>
                <button type="button" class="told" onclick={on_click}>
                    <time>{ format_time(write.elapsed) }</time>
                    <span>
                        <code>{ &write.command }</code>
                        <span class="fate">{ outcome }</span>
                    </span>
                </button>
            </li>
        }
    };
    html! {
        <section>
            <h3>{ "Your writes" }</h3>
            if is_nothing {
                <p class="hint">
                    { "Nothing has been written yet. Open the terminal and type " }
                    <code>{ "SET user:1 alice" }</code>{ ", or let clients write by themselves: " }
                    <code>{ "$ workload 50/s" }</code>{ "." }
                </p>
            } else if writes.own.is_empty() {
                <p class="hint">{ "You have written nothing up to this moment." }</p>
            } else {
                <ol class="rows own">{ for writes.own.iter().rev().map(row) }</ol>
            }
        </section>
    }
}

/// The CSS class and the description of a write's outcome.
fn describe_outcome(fate: &WriteStatus) -> (&'static str, String) {
    match fate {
        WriteStatus::Open => ("open", "No answer yet.".to_owned()),
        WriteStatus::Refused(why) => ("refused", format!("Not written: {why}")),
        WriteStatus::Unanswered => (
            "open",
            "The connection ended first: the write may or may not have happened.".to_owned(),
        ),
        WriteStatus::Acknowledged { by } => ("kept", format!("{by} acknowledged it.")),
        WriteStatus::Replaced { by } => {
            ("past", format!("{by} acknowledged it; a later write replaced it."))
        }
        WriteStatus::Kept { owner, copies } if copies.is_empty() => {
            ("alone", format!("Acknowledged; only {owner} has it, no replica."))
        }
        WriteStatus::Kept { owner, copies } => {
            let replicas = counted(copies.len() as u64, "replica");
            ("kept", format!("Acknowledged; {owner} has it, and {replicas}: {}.", list(copies)))
        }
        WriteStatus::Lost { by, owner, copies } => {
            let owner = match owner {
                Some(owner) => format!("{owner}, which owns the slot now, does not have it"),
                None => "its slot has no owner now".to_owned(),
            };
            let copies = match copies.as_slice() {
                [] => String::new(),
                copies => format!("; {} still has it", list(copies)),
            };
            ("lost", format!("Lost: {by} acknowledged it, but {owner}{copies}."))
        }
    }
}

fn list(ports: &[u16]) -> String {
    ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", ")
}

/// Renders the workload's count of acknowledged writes and lists the lost ones.
fn workload(writes: &Writes, client: &LabClient) -> Html {
    if !writes.is_loaded {
        return Html::default();
    }
    let row = |entry: &EventDescription| {
        let position = entry.position;
        let client = client.clone();
        let on_click = move |_: MouseEvent| client.look(RequestKind::ShowEvent { position });
        html! {
            <li key={position} class="lost">
                <button type="button" class="told" onclick={on_click}>
                    <time>{ format_time(entry.elapsed) }</time><span>{ &entry.text }</span>
                </button>
            </li>
        }
    };
    let lost = match writes.lost.len() as u64 {
        0 => "none lost".to_owned(),
        count => format!("{count} lost"),
    };
    html! {
        <section>
            <h3>{ "The workload" }</h3>
            <p>{ format!("{} acknowledged, {lost}.", counted(writes.acknowledged, "write")) }</p>
            <ol class="rows">{ for writes.lost.iter().rev().map(row) }</ol>
        </section>
    }
}

/// Renders the replication offset of each node and the lag of each replica.
fn streams(streams: &[ReplStream]) -> Html {
    let follower = |stream: &ReplStream, follower: &ReplicaProgress| {
        let lag = stream.offset.saturating_sub(follower.offset);
        let state = match (follower.truth, follower.is_linked) {
            (ProcessStatus::Gone, _) => "gone",
            (ProcessStatus::Paused, _) => "paused",
            (ProcessStatus::Running, true) => "link up",
            (ProcessStatus::Running, false) => "link down",
        };
        let behind = match lag {
            0 => "none".to_owned(),
            lag => format!("{} behind", counted(lag, "byte")),
        };
        html! {
            <tr key={follower.port} class={classes!("replica", (lag > 0).then_some("behind"))}>
                <th scope="row">{ follower.port }</th>
                <td>{ follower.offset }</td><td>{ behind }</td>
                <td class={classes!((state != "link up").then_some("down"))}>{ state }</td>
            </tr>
        }
    };
    let one = |stream: &ReplStream| {
        let state = match stream.truth {
            ProcessStatus::Gone => "gone",
            ProcessStatus::Paused => "paused",
            ProcessStatus::Running => "",
        };
        html! {
            <tbody key={stream.master}>
                <tr class="master">
                    <th scope="row">{ stream.master }</th>
                    <td>{ stream.offset }</td><td>{ "master" }</td><td class="down">{ state }</td>
                </tr>
                { for stream.replicas.iter().map(|replica| follower(stream, replica)) }
            </tbody>
        }
    };
    html! {
        <section>
            <h3>{ "Replication" }</h3>
            <p class="hint">{ "A master numbers the bytes that it sends to its replicas." }</p>
            <table class="streams">
                <thead><tr>
                    <th scope="col">{ "Node" }</th><th scope="col">{ "Offset" }</th>
                    <th scope="col">{ "Lag" }</th><th scope="col">{ "Link" }</th>
                </tr></thead>
                { for streams.iter().map(one) }
            </table>
        </section>
    }
}

/// Formats a key's type, encoding and time to live, as reported by TYPE, OBJECT ENCODING and TTL.
fn describe_key(nature: &KeyInfo) -> String {
    let KeyInfo { type_name, encoding, left } = nature;
    let form = if type_name == encoding { String::new() } else { format!(", {encoding}") };
    let left = left.map_or(String::new(), |left| format!(", {} left", format_time(left)));
    format!("{type_name}{form}{left}")
}

/// Renders each key with its value on every node that holds it.
fn keys(writes: &Writes) -> Html {
    let row = |copies: &KeyCopies| {
        let owners = copies.held.iter().find(|(port, _)| Some(*port) == copies.owner);
        let value = owners.map(|(_, value)| value);
        let holder = |(port, held): &(u16, String)| {
            let is_owner = Some(*port) == copies.owner;
            let differs = value.is_some_and(|value| value != held);
            html! {
                <li class={classes!(is_owner.then_some("owner"), differs.then_some("differs"))}>
                    <b>{ port }</b>{ if is_owner { " (owner) " } else { " " } }<code>{ held }</code>
                </li>
            }
        };
        html! {
            <tr key={copies.key.clone()}>
                <th scope="row">
                    <code>{ &copies.key }</code><span>{ format!("slot {}", copies.slot) }</span>
                    if let Some(nature) = &copies.nature { <span>{ describe_key(nature) }</span> }
                </th>
                <td>
                    <ul>{ for copies.held.iter().map(holder) }</ul>
                    if value.is_none() {
                        <p class="differs">{ match copies.owner {
                            Some(owner) => format!("{owner} owns the slot but lacks the key"),
                            None => "the slot has no owner".to_owned(),
                        } }</p>
                    }
                </td>
            </tr>
        }
    };
    let rest = writes.key_count.saturating_sub(writes.keys.len() as u64);
    html! {
        if writes.key_count > 0 {
            <section>
                <h3>{ "Keys" }</h3>
                <table class="copies"><tbody>{ for writes.keys.iter().map(row) }</tbody></table>
                if rest > 0 { <p class="hint">{ format!("and {rest} more keys") }</p> }
            </section>
        }
    }
}
