//! The editor: a lesson's Markdown beside the lesson itself.
//!
//! The text is the only state. The lab plays it up to the caret, so the lesson column and the stage
//! are the preview. Task workers test the text and generate blocks, with
//! [`hashslot_lab::authoring`]. Nothing is sent anywhere.

mod drafts;
mod help;
mod highlight;
mod hooks;
mod mistakes;
mod recording;
mod save;
mod source;
mod start;
mod state;
mod toolbar;
mod workbench;

use std::ops::Range;
use std::rc::Rc;

use hashslot_base::SimDuration;
use hashslot_lab::authoring::Draft;
use hashslot_lesson::format::Lesson;
use wasm_bindgen_futures::spawn_local;
use web_sys::FileList;
use yew::prelude::*;

use crate::browser::files;
use crate::lab::ViewState;
use crate::lab::client::LabClient;
use crate::lab::model::{Action, Editor, Model, OpenDraft, Sheet};
use crate::lab::query::{self, SavedText};
use crate::lab::route::Route;
use start::StartPage;
use workbench::Workbench;

const GONE: &str = "This browser does not have that draft. A draft stays in the browser in which \
                    it was written. To move it, save it as a file.";

/// The lab's branch, unless it is the lesson's, and the time at its end.
type Run = (Option<usize>, SimDuration);

/// Renders the editor's current page.
pub fn view(editor: &Editor, model: &Model) -> Html {
    match editor {
        Editor::Start => html! { <StartPage lessons={model.lessons.clone()} /> },
        Editor::Draft(opened) => html! {
            <Workbench key={opened.id.clone()} opened={opened.clone()} lesson={model.lesson.clone()}
                actions={model.actions} is_saving={model.panels.sheet == Some(Sheet::Share)}
                run={model.shown.as_deref().map(run_of)} />
        },
    }
}

fn run_of(shown: &ViewState) -> Run {
    (shown.branch().map(|lane| lane.branch), shown.present)
}

/// Opens the start page.
pub fn open_start_page(client: &LabClient) {
    client.dispatch(Action::OpenEditor(Editor::Start));
}

/// Opens a stored draft.
pub fn open_draft(id: &str, client: &LabClient) {
    match drafts::load(id) {
        Some(draft) => show(OpenDraft { id: id.to_owned(), draft, selection: None }, client),
        None => {
            open_start_page(client);
            complain(GONE, client);
        }
    }
}

/// Starts a draft with the text of the lesson or sandbox that the lab has open.
pub fn copy_open_lesson(client: &LabClient) {
    let handle = client.clone();
    client.ask(query::source(), move |answer| match answer {
        Ok(SavedText { file, text }) => {
            // A sandbox has no file, and its lesson goes on at the end.
            let end = file.is_empty().then_some(text.len()..text.len());
            create(Draft::new(&file, &text), end, &handle);
        }
        Err(hint) => complain(&hint, &handle),
    });
}

/// Starts a draft of the first file of a list.
fn open_file(list: Option<FileList>, client: &LabClient) {
    let Some(file) = list.and_then(|list| list.get(0)) else { return };
    let (name, client) = (file.name(), client.clone());
    // UTF-16 takes twice the bytes.
    if file.size() > 2.0 * Lesson::SIZE_MAX as f64 {
        return complain(&format!("{name} is too large. A lesson has at most 1 MB."), &client);
    }
    spawn_local(async move {
        let unreadable = |why| format!("{name} cannot be read: {why}.");
        let bytes = files::bytes_of(&file).await;
        match bytes.and_then(|bytes| Draft::of_file(&name, &bytes).map_err(unreadable)) {
            Ok(draft) => create(draft, None, &client),
            Err(why) => complain(&why, &client),
        }
    });
}

/// Opens a new draft at an address of its own.
fn create(draft: Draft, selection: Option<Range<usize>>, client: &LabClient) {
    let id = drafts::new_id();
    client.push_route(&Route::Draft(id.clone()));
    show(OpenDraft { id, draft, selection }, client);
}

fn show(opened: OpenDraft, client: &LabClient) {
    client.dispatch(Action::Notice(None));
    client.dispatch(Action::OpenEditor(Editor::Draft(Rc::new(opened))));
}

fn complain(text: &str, client: &LabClient) {
    client.dispatch(Action::Notice(Some(text.to_owned().into())));
}

fn button(id: &'static str, text: &'static str, onclick: Callback<()>) -> Html {
    html! { <button {id} type="button" onclick={onclick.reform(|_| ())}>{ text }</button> }
}
