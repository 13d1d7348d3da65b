//! Goes on from the last action after the lab's worker has crashed.
//!
//! The page is not reloaded, so this also keeps a lab that is never stored, such as the copy of a
//! real cluster.

use gloo::events::EventListener;
use gloo::utils::window;
use yew::prelude::*;

use super::client::LabClient;
use super::model::{Model, UiError};
use crate::browser::crash;

/// Hook: restores the lab in a new worker when the user asks for it in the crash report.
#[hook]
pub fn use_crash_recovery(model: &Model, client: &LabClient) {
    let client = client.clone();
    let has_crashed = model.error == Some(UiError::Crashed);

    use_effect_with(has_crashed.then(|| model.arrival.clone()), move |arrival| {
        let listener = arrival.clone().map(|arrival| {
            EventListener::once(&window(), crash::GO_ON, move |_| client.recover(arrival))
        });
        move || drop(listener)
    });
}
