//! The column of `watch`: the changes that were seen, the newest first.

use hashslot_watch::{Event, EventKind, Frame};
use yew::prelude::*;

use super::time_of_day;
use crate::browser::locale::{render, t};
use crate::lab::playback::Control;

/// Renders the column. Each event is a button that shows its moment.
pub fn column(frame: Option<&Frame>, on_move: &Callback<Control>) -> Html {
    let events = frame.map_or(&[][..], |frame| &frame.events);
    let item = |(position, event): (usize, &Event)| {
        let is_ahead = frame.is_some_and(|frame| event.time_ms > frame.time_ms);
        // A position changes when old events are dropped; the rank within a poll does not.
        let rank = position - events.partition_point(|other| other.time_ms < event.time_ms);
        html! {
            <li key={format!("{} {rank}", event.time_ms)}
                class={classes!(tone(event.kind), is_ahead.then_some("ahead"))}>
                <button type="button"
                    onclick={on_move.reform(move |_| Control::ShowEvent(position))}>
                    <time>{ time_of_day(event.time_ms) }</time>
                    <span>{ render(&event.text) }</span>
                </button>
            </li>
        }
    };
    html! {
        <main class="lesson watching" aria-label={t!("Events")} tabindex="0">
            <h2>{ t!("Your cluster, for real") }</h2>
            <p class="dim">
                { t!("hashslot asks your nodes what they see. It only reads.") }
            </p>
            { for frame.map(notes) }
            if frame.is_some_and(has_no_slots) {
                <p class="no-events">
                    { t!("No node has slots yet. Make a cluster of your nodes with redis-cli \
                          --cluster create.") }
                </p>
            } else if events.is_empty() {
                <p class="no-events">
                    { t!("Nothing has changed yet. If this cluster is for practice, stop a \
                          master, and watch what the other nodes do.") }
                </p>
            }
            <ol id="seen">{ for events.iter().enumerate().rev().map(item) }</ol>
        </main>
    }
}

fn has_no_slots(frame: &Frame) -> bool {
    let nodes = &frame.cluster.nodes;
    let is_complete = frame.answered == nodes.len() && frame.notes.is_empty();
    is_complete && nodes.iter().all(|node| node.slots.is_empty())
}

/// Renders the things that the CLI cannot see.
pub fn notes(frame: &Frame) -> Html {
    let note = |note| html! { <li>{ render(note) }</li> };
    html! { <ul id="notes">{ for frame.notes.iter().map(note) }</ul> }
}

/// The CSS class for the colour of an event.
pub fn tone(kind: EventKind) -> &'static str {
    match kind {
        EventKind::Fail | EventKind::Down => "tone-bad",
        EventKind::Pfail => "tone-warn",
        EventKind::NewMaster | EventKind::Up => "tone-good",
        EventKind::SlotOpened | EventKind::SlotsMoved | EventKind::NewReplica => "tone-accent",
        _ => "tone-plain",
    }
}
