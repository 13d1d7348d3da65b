//! Where a person is: what the address asks for, and how far each lesson is.
//!
//! A place is the text of the lab, as in a shared link, so that to come back is to open a link. The
//! entry of the browser's history has the place of this page: that outlives a reload, also where
//! the browser keeps nothing else. `memory` has one for each lesson: that outlives the window.
//!
//! A site may have lessons of its own beside the page, in `course/`: `#file=NAME` opens one.

use gloo::events::EventListener;
use gloo::utils::window;
use hashslot_core::lab::FIRST_LESSON;
use hashslot_core::lesson::Block;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::asker::{Asker, Came};
use crate::course;
use crate::lab::{Answer, Ask, LINK_LEAD, Lesson, LessonState, RunnerAsk, Shown};
use crate::memory::{self, OWN_LEAD, Progress};
use crate::model::{Action, Arrival, Model};
use crate::reveal::is_setup;
use crate::texts;
use crate::worlds::{self, Offer};

const CHANGED: &str = "This lesson, or the simulator, has changed since you were here. What you \
                       see may differ from what you saw then.";
const GONE: &str = "This lesson came from a file of your own, and the browser has lost it. Open \
                    the file again: menu, Open a file.";
const NOT_KEPT: &str = "Your browser cannot keep your place in this lesson: its storage is full or \
                        switched off. Before you close this page, save a file: Share, Save as a \
                        file.";

/// Opens what the address asks for: a lesson by its id, `#lesson=ID`, or a whole lab, `#lab=...`.
/// While it asks for the other world, all that is open stays as it is.
#[hook]
pub fn use_address(asker: &Asker, offer: Offer) {
    let asker = asker.clone();
    use_effect_with((), move |()| {
        match (worlds::wish(offer), memory::place_here()) {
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

/// The lesson that lies beside the page, if the address asks for one.
pub fn beside(asked: &str) -> Option<&str> {
    asked.strip_prefix("file=")
}

/// What an address asks for, whatever the browser has kept.
fn plain(asked: &str) -> Ask {
    if asked.starts_with(LINK_LEAD) {
        return Ask::OpenText { file: "link".to_owned(), source: asked.to_owned() };
    }
    Ask::Open { lesson: asked.strip_prefix("lesson=").unwrap_or(FIRST_LESSON).to_owned() }
}

fn open_address(asker: &Asker, offer: Offer) {
    let Some(asked) = worlds::wish(offer) else { return };
    let is_written = offer == Offer::Lesson && (asked.is_empty() || beside(&asked).is_some());
    // Whoever comes back from the other world finds what was open; the author's own lesson opens by
    // itself.
    if asker.come_to(&asked) == Came::Anew && !is_written {
        open_place(&asked, asker);
    }
}

/// Goes to a place of the page's own world, as by a link.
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
            let last = memory::last_lesson().unwrap_or_else(|| FIRST_LESSON.to_owned());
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

/// Opens a lesson where it was left, or from its beginning.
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

/// Says why nothing is open, after all that was asked before is answered.
pub fn refuse(hint: String, asker: &Asker) {
    asker.tell(Action::Leave);
    let again = asker.clone();
    asker.fetch(Ask::Version, move |_| again.tell(Action::Answered(Answer::Refused { hint })));
}

/// Opens a lab as it was left; if that is not possible any more, asks for something else.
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

/// Opens a file. From now on the address names it, so that every other address can be gone to.
pub fn open_file(file: String, source: String, asker: &Asker) {
    let namer = asker.clone();
    open_text(file, source, None, asker, move |own| {
        let address = own.map(|key| format!("lesson={key}")).unwrap_or_default();
        worlds::rename(&address);
        namer.come_to(&address);
    });
}

/// Opens a text: a lesson, a run, or a lab that somebody shared. If nothing was done in it yet, the
/// person goes on where they left it; else they visit, and their own place stays as it is. The key
/// of the lesson goes to `on_own`, or nothing if it is no place of their own. Progress under
/// `former_key` counts if the lesson has none under its key.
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

/// Opens what is open from its beginning. Until something is done there, one can go back.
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

/// Keeps how far the lesson is, after every deed; not over the person's own place in a lesson of
/// which they look at somebody else's link.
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
            memory::keep_here(&link, &arrival);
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

/// Whether the learner has done something. Set-up runs by itself, and does not count.
pub fn has_progress(lesson: &Lesson, state: &LessonState) -> bool {
    let setup_steps =
        lesson.blocks.iter().take_while(|it| it.is_text() || is_setup(it)).map(|it| match it {
            Block::Lab(lab) => lab.exchanges.len(),
            _ => 0,
        });
    state.done.len() > setup_steps.sum() || !state.verdicts.is_empty()
}
