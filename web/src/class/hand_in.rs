//! The button with which a student sends the progress in all lessons of the class to the teacher.

use hashslot_core::lab::class::{HAND_IN_BYTES_MAX, Request};
use hashslot_lab::class::Refusal;
use yew::prelude::*;

use super::state::Delivery;
use super::{Class, use_class};
use crate::lab::{RequestKind, ResponseKind};
use crate::lab_client::{LabClient, use_lab_client};
use crate::locale::{self, t};
use crate::model::Action;
use crate::storage::Progress;

#[component]
pub fn HandInButton() -> Html {
    let (class, client) = (use_class(), use_lab_client());
    let name = match class.state.hand_in {
        None | Some(Delivery::Refused) => t!("Hand in"),
        Some(Delivery::Sending) => t!("Sending ..."),
        Some(Delivery::Stored) => t!("Handed in \u{2713}"),
    };
    let onclick = move |_: MouseEvent| {
        let (class, handle) = (class.clone(), client.clone());
        // The storage may be full, so the open lesson comes from the lab.
        client.fetch(RequestKind::Link, move |answer| hand_in(&class, &answer, &handle));
    };
    html! { <button class="hand-in" type="button" aria-live="polite" {onclick}>{ name }</button> }
}

fn hand_in(class: &Class, open: &ResponseKind, client: &LabClient) {
    let lab = |key: &String| match open {
        ResponseKind::Link { text } if class.lesson.as_deref() == Some(key) => Some(text.clone()),
        _ => Progress::of(key).map(|progress| progress.link),
    };
    let request = Request::HandIn { labs: class.lessons.iter().filter_map(lab).collect() };
    match serde_json::to_string(&request).is_ok_and(|text| text.len() <= HAND_IN_BYTES_MAX) {
        true => class.on_send.emit(request),
        false => {
            let notice = locale::render(&Refusal::HandInTooLarge.reason());
            client.dispatch(Action::Notice(Some(notice.into())));
        }
    }
}
