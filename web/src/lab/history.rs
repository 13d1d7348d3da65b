//! The lab in the browser's history entry, where it survives a reload even without storage.

use gloo::utils::{document_element, history};
use wasm_bindgen::JsValue;

use super::model::Arrival;
use crate::browser::storage::prefixed;

/// The prefix of a history state for each kind of lab that is not the user's own work.
const VISITS: [(&str, Arrival); 2] = [("visit ", Arrival::Visit), ("figure ", Arrival::Figure)];

/// The prefix that ties a history entry to the current student, since the next student in the tab
/// can navigate back to it.
fn owner() -> String {
    if document_element().has_attribute("data-student") { prefixed("") } else { String::new() }
}

/// Stores the lab in the current history entry, so that it survives a reload even without storage.
pub fn save_to_history(link: &str, arrival: &Arrival) {
    let lead = VISITS.into_iter().find(|(_, visit)| visit == arrival).map_or("", |(lead, _)| lead);
    let place = format!("{}{lead}{link}", owner());
    // Some browsers allow only 100 calls in 30 seconds; a later call will catch up.
    history().replace_state(&JsValue::from_str(&place), "").ok();
}

/// The lab stored in the current history entry, and how it was opened.
pub fn load_from_history() -> Option<(String, Arrival)> {
    let place = history().state().ok()?.as_string()?.strip_prefix(&owner())?.to_owned();
    let as_visit =
        |(lead, visit): (&str, Arrival)| Some((place.strip_prefix(lead)?.to_owned(), visit));
    VISITS.into_iter().find_map(as_visit).or(Some((place, Arrival::Resumed)))
}
