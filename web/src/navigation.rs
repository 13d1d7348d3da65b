//! Navigation: opens the lesson or lab that the URL fragment names, and saves and resumes progress.
//!
//! Progress is the serialized lab, as in a shared link, so resuming is opening a link. It is stored
//! in the current history entry, which survives a reload even without storage, and per lesson in
//! local storage, which survives closing the window.
//!
//! A site may serve its own lessons in `course/`; `#file=NAME` opens one.

use gloo::events::EventListener;
use gloo::utils::window;
use hashslot_core::lab::FIRST_LESSON;
use hashslot_core::lesson::Block;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::lab::{Answer, Ask, LINK_LEAD, Lesson, LessonState, RunnerAsk, Shown};
use crate::lab_client::{Asker, Came};
use crate::model::{Action, Arrival, Model};
use crate::reveal::is_setup;
use crate::storage::{self, OWN_LEAD, Progress};
use crate::worlds::{self, Offer};
use crate::{course, texts};

const CHANGED: &str = "This lesson, or the simulator, has changed since you were here. What you \
                       see may differ from what you saw then.";
const GONE: &str = "This lesson came from a file of your own, and the browser has lost it. Open \
                    the file again: menu, Open a file.";
const NOT_KEPT: &str = "Your browser cannot keep your place in this lesson: its storage is full or \
                        switched off. Before you close this page, save a file: Share, Save as a \
                        file.";

/// Hook: opens what the URL fragment names: a lesson (`#lesson=ID`) or a whole lab (`#lab=...`). A
/// fragment for the served cluster leaves the open lesson unchanged.
#[hook]
pub fn use_address(asker: &Asker, offer: Offer) {
    let asker = asker.clone();
    use_effect_with((), move |()| {
        match (worlds::wish(offer), storage::place_here()) {
            (Some(asked), Some((link, arrival))) => {
                asker.come_to(&asked);
                resume(link, arrival, plain(&asked), &asker);
            }
            _ => open_address(&asker, offer),
        }
        if window().location().search().is_ok_and(|search| search.contains("present")) {
            asker.tell(Action::TogglePresent);
        }
        let listener =
            EventListener::new(&window(), "hashchange", move |_| open_address(&asker, offer));
        move || drop(listener)
    });
}

/// The lesson name in a `file=NAME` fragment; `None` for any other fragment.
pub fn beside(asked: &str) -> Option<&str> {
    asked.strip_prefix("file=")
}

/// The request that opens a fragment, ignoring stored progress.
fn plain(asked: &str) -> Ask {
    if asked.starts_with(LINK_LEAD) {
        return Ask::OpenText { file: "link".to_owned(), source: asked.to_owned() };
    }
    Ask::Open { lesson: asked.strip_prefix("lesson=").unwrap_or(FIRST_LESSON).to_owned() }
}

fn open_address(asker: &Asker, offer: Offer) {
    let Some(asked) = worlds::wish(offer) else { return };
    let is_written = offer == Offer::Lesson && (asked.is_empty() || beside(&asked).is_some());
    // Returning from the served cluster keeps the open lesson. A lesson being edited is opened by
    // its own hook.
    if asker.come_to(&asked) == Came::Anew && !is_written {
        open_place(&asked, asker);
    }
}

/// Navigates to a fragment of the in-browser world, as if a link were clicked.
pub fn go(asked: &str, asker: &Asker) {
    worlds::rename(asked);
    asker.come_to(asked);
    open_place(asked, asker);
}

fn open_place(asked: &str, asker: &Asker) {
    if asked.starts_with(LINK_LEAD) {
        return open_text("link".to_owned(), asked.to_owned(), None, asker, |_| ());
    }
    if let Some(file) = beside(asked) {
        return open_beside(file.to_owned(), asker.clone());
    }
    match asked.strip_prefix("lesson=") {
        Some(id) if !id.is_empty() => open_lesson(id, asker),
        _ if asked.is_empty() => {
            let last = storage::last_lesson().unwrap_or_else(|| FIRST_LESSON.to_owned());
            open_lesson(&last, asker);
        }
        _ => {
            let hint = format!(
                "This link does not say what to open: after the # it has \"{asked}\". Copy the \
                 whole link again, or choose a lesson:"
            );
            refuse(hint, asker);
        }
    }
}

fn open_beside(file: String, asker: Asker) {
    spawn_local(async move {
        let entry = course::load().await.into_iter().find(|it| beside(&it.address) == Some(&file));
        let former_key = entry.and_then(|entry| entry.former_key);
        let file = format!("{file}.md");
        match texts::load(&format!("course/{file}")).await {
            Ok(source) => open_text(file, source, former_key, &asker, |_| ()),
            Err(_) => {
                let hint = format!("There is no lesson \"{file}\" here. Choose another one:");
                refuse(hint, &asker);
            }
        }
    });
}

/// Opens a lesson at its stored progress, or from the beginning.
fn open_lesson(key: &str, asker: &Asker) {
    let from_start = Ask::Open { lesson: key.to_owned() };
    match Progress::of(key) {
        Some(own) => resume(own.link, Arrival::Resumed, from_start, asker),
        None if key.starts_with(OWN_LEAD) => refuse(GONE.to_owned(), asker),
        None => {
            asker.tell(Action::Leave);
            asker.play(from_start);
        }
    }
}

/// Closes the lesson and shows an error, after all earlier requests have been answered.
pub fn refuse(hint: String, asker: &Asker) {
    asker.tell(Action::Leave);
    let again = asker.clone();
    asker.fetch(Ask::Version, move |_| again.tell(Action::Answered(Answer::Refused { hint })));
}

/// Restores a lab from a link; if that fails, sends `instead`.
pub fn resume(link: String, arrival: Arrival, instead: Ask, asker: &Asker) {
    asker.tell(Action::Leave);
    let again = asker.clone();
    let ask = Ask::OpenText { file: "kept".to_owned(), source: link };
    asker.fetch(ask, move |mut answer| match &mut answer {
        Answer::Opened { note, shown, lesson, .. } => {
            *note = note.take().map(|_| CHANGED.to_owned());
            let arrival = if is_begun(Some(lesson), shown) { arrival } else { Arrival::Anew };
            again.tell(Action::Arrived(arrival, answer));
        }
        _ => again.play(instead),
    });
}

/// Opens a file and sets the URL fragment to its lesson, so that navigating to any other fragment
/// counts as a change.
pub fn open_file(file: String, source: String, asker: &Asker) {
    let namer = asker.clone();
    open_text(file, source, None, asker, move |own| {
        let address = own.map(|key| format!("lesson={key}")).unwrap_or_default();
        worlds::rename(&address);
        namer.come_to(&address);
    });
}

/// Opens a text: a lesson, a run, or a shared lab. If it holds no progress, the user's stored
/// progress is resumed; if both have progress, it opens as a visit and the stored progress is kept.
/// `on_own` gets the lesson's key, or `None` for a visit or a failure. Progress under `former_key`
/// is used if there is none under the lesson's key.
fn open_text(
    file: String,
    source: String,
    former_key: Option<String>,
    asker: &Asker,
    on_own: impl FnOnce(Option<&str>) + 'static,
) {
    asker.tell(Action::Leave);
    let again = asker.clone();
    asker.fetch(Ask::OpenText { file, source }, move |answer| {
        let Answer::Opened { key, shown, lesson, .. } = &answer else {
            on_own(None);
            return again.tell(Action::Answered(answer));
        };
        let own = Progress::of(key).or_else(|| Progress::of(&former_key?));
        let is_begun = is_begun(Some(lesson), shown);
        let is_visit = own.is_some() && is_begun;
        on_own((!is_visit).then_some(key));
        match own {
            Some(own) if !is_begun => resume(own.link, Arrival::Resumed, Ask::Again, &again),
            _ if is_visit => again.tell(Action::Arrived(Arrival::Visit, answer)),
            _ => again.tell(Action::Answered(answer)),
        }
    });
}

/// Restarts the open lesson. This can be undone until the learner makes progress again.
pub fn start_again(arrival: &Arrival, asker: &Asker) {
    let (asker, again) = (asker.clone(), asker.clone());
    let is_visit = *arrival == Arrival::Visit;
    asker.fetch(Ask::Link, move |answer| {
        let arrival = match answer {
            _ if is_visit => Arrival::Visit,
            Answer::Link { text } => Arrival::Again(text.into()),
            _ => Arrival::Anew,
        };
        again.tell(Action::Leave);
        let teller = again.clone();
        again.fetch(Ask::Again, move |answer| teller.tell(Action::Arrived(arrival, answer)));
    });
}

/// Hook: saves the lesson's progress after every action. A visit to a shared link does not
/// overwrite the user's own progress.
#[hook]
pub fn use_progress(model: &UseReducerHandle<Model>, asker: &Asker) {
    let asker = asker.clone();
    let arrival = model.arrival.clone();
    let title = model.lesson.as_ref().map(|lesson| lesson.front.title.clone()).unwrap_or_default();
    let deeds = model.shown.as_ref().map(|shown| {
        let lesson = &shown.lesson;
        let stand = (lesson.block, lesson.ask.clone(), lesson.done.len());
        let setup = model.lesson.as_deref();
        (stand, shown.lanes.len(), shown.present, model.hold.is_some(), is_begun(setup, shown))
    });
    use_effect_with((model.key.clone(), arrival, deeds), move |(key, arrival, deeds)| {
        let (Some(key), Some((stand, .., is_begun))) = (key.clone(), deeds) else { return };
        let (arrival, is_done) = (arrival.clone(), stand.1 == RunnerAsk::Done);
        let is_own = *is_begun && arrival != Arrival::Visit;
        let keeper = asker.clone();
        asker.fetch(Ask::Link, move |answer| {
            let Answer::Link { text: link } = answer else { return };
            storage::keep_here(&link, &arrival);
            let progress = Progress { is_done, link: link.clone() };
            if is_own && !progress.keep(&key, &title) {
                keeper.warn_once(NOT_KEPT);
            }
            keeper.keep(link);
        });
    });
}

fn is_begun(lesson: Option<&Lesson>, shown: &Shown) -> bool {
    lesson.is_some_and(|lesson| has_progress(lesson, &shown.lesson)) || shown.lanes.len() > 1
}

/// Whether the learner has done anything in the lesson. Setup blocks run automatically and do not
/// count.
pub fn has_progress(lesson: &Lesson, state: &LessonState) -> bool {
    let setup_steps =
        lesson.blocks.iter().take_while(|it| it.is_text() || is_setup(it)).map(|it| match it {
            Block::Lab(lab) => lab.exchanges.len(),
            _ => 0,
        });
    state.done.len() > setup_steps.sum() || !state.verdicts.is_empty()
}
