//! The Experiments dialog, with one tab for each study of the core.
//!
//! It is a separate Yew application. It gets the run as text and never touches the lab. Its results
//! are kept while it is closed.

mod compare;
mod export;
mod field;
mod form;
mod messages;
mod odds;
mod picture;
mod pool;
mod search;
mod sheet;
mod sweep;
mod work;

use std::cell::RefCell;

use gloo::events::EventListener;
use gloo::utils::{body, document};
use hashslot_analysis::SavedRun;
use hashslot_base::SimDuration;
use yew::{AppHandle, Callback};

use sheet::{Props, StudySheet};

thread_local! {
    static SHEET: RefCell<Option<AppHandle<StudySheet>>> = const { RefCell::new(None) };
}

/// Opens the dialog for a run, or with the error that explains why there is none. `on_show` seeks
/// the stage.
pub fn open(run: Result<SavedRun, String>, elapsed: SimDuration, on_show: Callback<SimDuration>) {
    let props = Props { run, elapsed, on_show };
    SHEET.with_borrow_mut(|sheet| {
        if let Some(sheet) = sheet {
            return sheet.update(props);
        }
        let root = document().create_element("div").expect("div is a valid tag name");
        body().append_child(&root).expect("the body accepts a div");
        // The shortcuts of the page behind the sheet must not fire.
        EventListener::new(&root, "keydown", web_sys::Event::stop_propagation).forget();
        *sheet = Some(yew::Renderer::with_root_and_props(root, props).render());
    });
}
