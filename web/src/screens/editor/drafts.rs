//! The storage of drafts. A draft's id is the time of its creation, in ms.
//!
//! If local storage is full or forbidden, a draft goes to session storage, which has a quota of its
//! own, or else to the history entry. Both survive a reload, but not the closing of the tab.

use gloo::utils::{history, window};
use hashslot_lab::authoring::Draft;
use js_sys::Date;
use wasm_bindgen::JsValue;
use web_sys::Storage;

use crate::browser::storage::{local_storage, prefixed};

/// For how long a draft is stored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Lifetime {
    Browser,
    Tab,
}

fn key_of(id: &str) -> String {
    prefixed(&format!("draft {id}"))
}

fn session_storage() -> Option<Storage> {
    window().session_storage().ok().flatten()
}

pub fn new_id() -> String {
    (Date::now() as u64).to_string()
}

pub fn save(id: &str, draft: &Draft) -> Lifetime {
    let (key, value) = (key_of(id), draft.store());
    let set =
        |storage: Option<Storage>| storage.is_some_and(|it| it.set_item(&key, &value).is_ok());
    let is_lasting = set(local_storage());
    if is_lasting {
        session_storage().and_then(|storage| storage.remove_item(&key).ok());
    }
    let state = match is_lasting || set(session_storage()) {
        true => in_history(&key).map(|_| JsValue::NULL),
        false => Some(JsValue::from_str(&format!("{key}\n{value}"))),
    };
    // If this fails too, the author has the warning that `Lifetime::Tab` causes.
    state.and_then(|state| history().replace_state(&state, "").ok());
    if is_lasting { Lifetime::Browser } else { Lifetime::Tab }
}

fn in_history(key: &str) -> Option<String> {
    let state = history().state().ok()?.as_string()?;
    Some(state.strip_prefix(key)?.strip_prefix('\n')?.to_owned())
}

/// Loads the newest version of a draft.
pub fn load(id: &str) -> Option<Draft> {
    let key = key_of(id);
    let get = |storage: Option<Storage>| storage?.get_item(&key).ok().flatten();
    Draft::load(
        &in_history(&key).or_else(|| get(session_storage())).or_else(|| get(local_storage()))?,
    )
}

pub fn remove(id: &str) {
    for storage in [local_storage(), session_storage()].into_iter().flatten() {
        // Removing does not fail once the storage is available.
        storage.remove_item(&key_of(id)).ok();
    }
}

/// All drafts with their ids, the newest first.
pub fn all() -> Vec<(String, Draft)> {
    let (prefix, mut ids) = (key_of(""), Vec::new());
    for storage in [local_storage(), session_storage()].into_iter().flatten() {
        let keys =
            (0..storage.length().unwrap_or(0)).filter_map(|it| storage.key(it).ok().flatten());
        ids.extend(keys.filter_map(|key| key.strip_prefix(&prefix).map(str::to_owned)));
    }
    ids.sort();
    ids.dedup();
    ids.into_iter().rev().filter_map(|id| load(&id).map(|draft| (id, draft))).collect()
}

/// The local date and time at which a draft was created.
pub fn created(id: &str) -> String {
    let date = Date::new(&JsValue::from_f64(id.parse::<u64>().unwrap_or(0) as f64));
    let (year, month, day) = (date.get_full_year(), date.get_month() + 1, date.get_date());
    format!("{year}-{month:02}-{day:02} {:02}:{:02}", date.get_hours(), date.get_minutes())
}
