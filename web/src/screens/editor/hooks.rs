//! The effects of a changing text: it is stored, tested and played.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::{Interval, Timeout};
use gloo::utils::window;
use hashslot_lab::authoring::{AuthorRequest, Draft, Report};
use web_sys::ScrollLogicalPosition;
use yew::prelude::*;

use super::drafts::{self, Lifetime};
use super::open_file;
use crate::browser::dom::{element, scroll_to};
use crate::browser::files;
use crate::lab::Lesson;
use crate::lab::client::LabClient;
use crate::lab::model::OpenDraft;
use crate::lab::task::RunningTask;
use hashslot_web_tasks::Task;

/// The pauses in typing after which the text is played and tested, in ms.
const PREVIEW_AFTER_MS: u32 = 300;
const CHECK_AFTER_MS: u32 = 600;

/// The result of the last test, and the text that it was of.
#[derive(PartialEq)]
pub struct Checked {
    pub text: AttrValue,
    pub report: Result<Report, String>,
}

/// Hook: starts a draft of a file that is dropped in the window.
#[hook]
pub fn use_dropped_lessons(client: &LabClient) {
    let client = client.clone();
    use_effect_with((), move |()| {
        let listeners = files::on_drop(move |files| open_file(files, &client));
        move || drop(listeners)
    });
}

/// Hook: keeps the draft at `text`, and stores it. `on_other_tab` gets the text if another tab
/// changes the same draft.
#[hook]
pub fn use_stored_draft(
    opened: &OpenDraft,
    text: &AttrValue,
    on_other_tab: Callback<String>,
) -> (Rc<RefCell<Draft>>, Lifetime) {
    let draft = use_mut_ref(|| opened.draft.clone());
    let lifetime = use_state_eq(|| Lifetime::Browser);
    let is_stored = use_mut_ref(|| false);
    use_effect_with(text.clone(), {
        let (id, draft, lifetime) = (opened.id.clone(), draft.clone(), lifetime.setter());
        move |text| {
            // Storing another tab's text again would overwrite what was typed there since.
            if is_stored.replace(true) && draft.borrow().text() == **text {
                return;
            }
            draft.borrow_mut().set_text(text);
            lifetime.set(drafts::save(&id, &draft.borrow()));
        }
    });
    use_effect_with(*lifetime, {
        let (id, draft) = (opened.id.clone(), draft.clone());
        move |lifetime| {
            let listener = match lifetime {
                Lifetime::Browser => EventListener::new(&window(), "storage", move |_| {
                    let is_new = |stored: &Draft| stored.text() != draft.borrow().text();
                    let Some(stored) = drafts::load(&id).filter(is_new) else { return };
                    let text = stored.text();
                    draft.replace(stored);
                    on_other_tab.emit(text);
                }),
                // The browser then asks before it closes the tab.
                Lifetime::Tab => {
                    let active = EventListenerOptions::enable_prevent_default();
                    let ask = |event: &Event| event.prevent_default();
                    EventListener::new_with_options(&window(), "beforeunload", active, ask)
                }
            };
            move || drop(listener)
        }
    });
    (draft, *lifetime)
}

/// Hook: tests the text after a pause in typing. A newer text ends the test of an older one.
#[hook]
pub fn use_check(text: &AttrValue) -> Option<Rc<Checked>> {
    let checked = use_state(|| None);
    let setter = checked.setter();
    use_effect_with(text.clone(), move |text| {
        let (text, task) = (text.clone(), Rc::new(Cell::new(None)));
        let slot = Rc::downgrade(&task);
        let timeout = Timeout::new(CHECK_AFTER_MS, move || {
            let check = Task::Check(text.to_string());
            let on_end =
                move |report| setter.set(Some(Rc::new(Checked { text: text.clone(), report })));
            slot.upgrade().inspect(|slot| slot.set(RunningTask::start(&check, on_end.into())));
        });
        move || drop((timeout, task))
    });
    (*checked).clone()
}

/// Hook: plays `text` up to the block with the caret, and scrolls to that block. The last version
/// that parsed stays. Without a text, the lab is left alone.
#[hook]
pub fn use_preview(
    text: Option<AttrValue>,
    line: usize,
    lesson: Option<&Lesson>,
    client: &LabClient,
) {
    let block = lesson.and_then(|it| it.blocks.iter().rposition(|block| block.line() <= line));
    // In a challenge, the line selects the way that is played.
    let way = lesson.and_then(Lesson::challenge).filter(|(index, ..)| Some(*index) == block);
    let client = client.clone();
    use_effect_with((text, block, way.map(|_| line)), move |(text, ..)| {
        let mut request =
            text.as_ref().map(|it| AuthorRequest::Preview { text: it.to_string(), line });
        let is_current = Rc::new(());
        let current = Rc::downgrade(&is_current);
        // Requests must not pile up behind a long simulation.
        let timer = Interval::new(PREVIEW_AFTER_MS, move || {
            let Some(request) = request.take_if(|_| !client.is_waiting()) else { return };
            let current = current.clone();
            client.preview(request, move |lesson| {
                let block = lesson.blocks.iter().rposition(|block| block.line() <= line);
                let is_current = current.upgrade().is_some();
                if is_current {
                    Timeout::new(0, move || show_block(block.unwrap_or(0))).forget();
                }
                is_current
            });
        });
        move || drop((timer, is_current))
    });
}

fn show_block(index: usize) {
    let block = element(&format!("[data-block='{index}']"));
    block.inspect(|block| scroll_to(block, ScrollLogicalPosition::Nearest));
}
