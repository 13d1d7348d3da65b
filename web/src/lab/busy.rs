//! Notices when the lab takes long over a request.

use gloo::timers::callback::Interval;
use yew::prelude::*;

use super::client::LabClient;
use super::model::Action;

/// The time in ms after which a pending request is reported as busy, with a button to stop it.
const BUSY_AFTER_MS: f64 = 2_000.0;

/// Hook: polls the age of the oldest pending request and updates the model's busy flag.
#[hook]
pub fn use_busy_indicator(client: &LabClient) {
    let client = client.clone();
    use_effect_with((), move |()| {
        let mut was_busy = false;
        let interval = Interval::new(500, move || {
            let is_busy = client.busy_ms() > BUSY_AFTER_MS;
            if is_busy != was_busy {
                client.dispatch(Action::Busy(is_busy));
            }
            was_busy = is_busy;
        });
        move || drop(interval)
    });
}
