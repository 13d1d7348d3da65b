//! Live reload for lesson authors. `hashslot serve LESSON.md` serves the file, and the app reopens
//! it at the same position whenever it changes. If a folder is served, `#file=NAME` selects the
//! lesson.

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::window;
use serde::Deserialize;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::lab::Ask;
use crate::lab_client::Asker;
use crate::navigation::{beside, refuse};
use crate::storage::OWN_LEAD;
use crate::texts;
use crate::worlds::{self, Offer};

const LOOK_AGAIN_MS: u32 = 1_000;

/// The server's response: the current file, or the reason why it is unavailable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
struct Written {
    file: String,
    source: String,
    problem: Option<String>,
}

/// Hook: polls the lesson being edited, if the server has one. A URL that names another lesson is
/// honoured until the file changes.
#[hook]
pub fn use_written_lesson(asker: &Asker, offer: Offer) {
    let asker = asker.clone();
    let last = use_mut_ref(|| None::<Written>);
    let wanted = use_mut_ref(String::new);
    use_effect_with((), move |()| {
        let asked = worlds::wish(offer).unwrap_or_default();
        let is_own = asked.contains(OWN_LEAD) || beside(&asked).is_some();
        let is_elsewhere = !asked.is_empty() && !is_own;
        let look = move || {
            let (asker, last) = (asker.clone(), last.clone());
            if let Some(file) = beside(&worlds::address()) {
                *wanted.borrow_mut() = file.to_owned();
            }
            let path = format!("written.json?file={}", wanted.borrow());
            spawn_local(async move {
                // If the server is down or busy, the next poll retries. Error responses are JSON
                // too.
                let (Ok(text) | Err(text)) = texts::load(&path).await;
                let Ok(now) = serde_json::from_str::<Written>(&text) else { return };
                let before = last.replace(Some(now.clone()));
                if before.as_ref() != Some(&now) && !(before.is_none() && is_elsewhere) {
                    show(now, &asker);
                }
            });
        };
        let watch = (offer == Offer::Lesson).then(|| {
            look();
            let on_address = look.clone();
            let listener = EventListener::new(&window(), "hashchange", move |_| on_address());
            (listener, Interval::new(LOOK_AGAIN_MS, look))
        });
        move || drop(watch)
    });
}

fn show(written: Written, asker: &Asker) {
    let Written { file, source, problem } = written;
    if let Some(problem) = problem {
        return refuse(problem, asker);
    }
    // Errors are shown above the last version that parsed.
    asker.play(Ask::OpenRewritten { file, source });
}
