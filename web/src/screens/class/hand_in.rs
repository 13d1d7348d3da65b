//! The button with which a student sends the progress in all lessons of the class to the teacher.

use hashslot_lab::class::{Delivery, HAND_IN_BYTES_MAX, Refusal, Request};
use yew::prelude::*;

use super::state::Event;
use super::{Class, use_class};
use crate::browser::locale::t;
use crate::browser::storage::{Progress, own_lessons};
use crate::lab::client::use_lab_client;
use crate::lab::course::Entry;
use crate::lab::query;

#[component]
pub fn HandInButton() -> Html {
    let (class, client) = (use_class(), use_lab_client());
    let name = match class.state.hand_in {
        None | Some(Delivery::Refused) => t!("Hand in"),
        Some(Delivery::Sending) => t!("Sending ..."),
        Some(Delivery::Stored) => t!("Handed in \u{2713}"),
    };
    let onclick = move |_: MouseEvent| {
        let class = class.clone();
        // The storage may be full, so the open lesson comes from the lab.
        client.ask(query::link(), move |link| hand_in(&class, link.ok()));
    };
    html! { <button class="hand-in" type="button" aria-live="polite" {onclick}>{ name }</button> }
}

fn hand_in(class: &Class, open: Option<String>) {
    // A lesson that was edited since the student had it open is handed in as it was.
    let earlier = |entry: &Entry| {
        let is_earlier = |(key, title): &(String, String)| {
            *title == entry.title && class.course.iter().all(|other| other.key != *key)
        };
        Progress::of(&own_lessons().into_iter().find(is_earlier)?.0)
    };
    let lab = |entry: &Entry| match &open {
        Some(text) if class.own_lesson() == Some(&entry.key) => Some(text.clone()),
        _ => Progress::of(&entry.key).or_else(|| earlier(entry)).map(|progress| progress.link),
    };
    let request = Request::HandIn { labs: class.course.iter().filter_map(lab).collect() };
    match serde_json::to_string(&request).is_ok_and(|text| text.len() <= HAND_IN_BYTES_MAX) {
        true => class.on_send.emit(request),
        false => class.state.dispatch(Event::Refusal(Some(Refusal::HandInTooLarge))),
    }
}
