//! The hooks that bring a page up to date with its class: the lessons, the build, and the work that
//! the student has done on another device.

use gloo::utils::document_element;
use hashslot_lab::class::Request;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{Class, Mode};
use crate::browser::storage::Progress;
use crate::lab::client::LabClient;
use crate::lab::course::{self, Entry, Offered};
use crate::lab::model::{Arrival, Model};
use crate::lab::{RequestKind, revision};

/// Hook: loads the lessons again after each connection, since the server may have restarted.
/// Returns whether the server has another build than this page.
#[hook]
pub fn use_offer(connections: u32, on_course: &Callback<Vec<Entry>>) -> bool {
    let is_old_build = use_state_eq(|| false);
    let (setter, on_course) = (is_old_build.setter(), on_course.clone());
    use_effect_with(connections, move |&connections| {
        if connections == 0 {
            return;
        }
        spawn_local(async move {
            let Some(Offered { course, build }) = course::offered().await else { return };
            setter.set(build != document_element().get_attribute("data-build"));
            on_course.emit(course);
        });
    });
    *is_old_build
}

/// Hook: replaces another text of a lesson of the class by the class's own.
#[hook]
pub fn use_current_text(class: &Class, model: &Model, client: &LabClient) {
    // `use_following` opens the teacher's lesson in a follower's lab.
    let is_led = class.state.mode() == Some(Mode::Following) && class.state.lead.place.is_some();
    let is_due = class.lesson.is_none() && class.is_own && model.mode.is_learning() && !is_led;
    let open = model.lesson.as_ref().filter(|_| is_due);
    let entry = open.and_then(|lesson| revision::entry_for(lesson, &class.course));
    // A built-in lesson keeps its key, so another text of it is a file that the user has opened.
    let entry = entry.filter(|entry| entry.route.file().is_some()).cloned();
    let (client, tried) = (client.clone(), use_mut_ref(|| None));
    use_effect_with(entry.zip(model.key.clone()), move |wanted| {
        let Some((entry, _)) = wanted else { return };
        // If the list of lessons is outdated, the result is not in it either.
        if tried.replace(wanted.clone()) != *wanted {
            revision::open_entry(entry.clone(), client.checkpoint(), &client);
        }
    });
}

/// Hook: asks which votes count in the open text, and continues a level from another device.
#[hook]
pub fn use_recall(class: &Class, model: &Model, client: &LabClient) {
    let is_student = class.state.mode().is_some_and(|mode| mode != Mode::Teaching);
    let key = class.own_lesson().filter(|_| is_student).map(str::to_owned);
    let is_level = model.lesson.as_ref().is_some_and(|lesson| lesson.is_level());
    let is_fresh = is_level && model.arrival == Arrival::Anew && model.actions == 0;
    let on_send = class.on_send.clone();
    use_effect_with((key.clone(), class.state.connections), move |(key, _)| {
        let Some(key) = key else { return };
        let level = (is_fresh && Progress::of(key).is_none()).then(|| key.clone());
        on_send.emit(Request::Recall { level });
    });
    let client = client.clone();
    use_effect_with(class.state.recalled.clone(), move |recalled| {
        let Some((level, lab)) = recalled else { return };
        if is_fresh && key.as_ref() == Some(level) {
            revision::carry_over(RequestKind::Again, lab.to_string(), &client);
        }
    });
}
