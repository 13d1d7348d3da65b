//! The sheet Study: the studies of the core (`hashslot_core::study`), a tab each.
//!
//! It is an application of its own, in the program that the page loads only when it is needed. It
//! gets the run as a text, and never touches the lab. It stays when it is closed, with its results.
//!
//! - `sheet`: the tabs; `messages`, `compare`, `odds`, `search`, `sweep`, `export`: one each;
//! - `work`: a study as a component sees it; `crew`: the workers that do its jobs;
//! - `form`: what a person fills in; `picture`: a drawing as a file.

mod compare;
mod crew;
mod export;
mod form;
mod messages;
mod odds;
mod picture;
mod search;
mod sheet;
mod sweep;
mod work;

use std::cell::RefCell;

use gloo::events::EventListener;
use gloo::utils::{body, document};
use hashslot_core::study::{Job, Run};
use hashslot_core::words::Span;
use wasm_bindgen::prelude::*;
use yew::{AppHandle, Callback};

use crate::wire;
use sheet::{Props, StudySheet};

thread_local! {
    static SHEET: RefCell<Option<AppHandle<StudySheet>>> = const { RefCell::new(None) };
}

/// Shows the sheet. The arguments are those of `components::study_button`.
#[wasm_bindgen]
pub fn open_study(
    run: &str,
    hint: String,
    elapsed_us: f64,
    tell: js_sys::Function,
) -> Result<(), JsValue> {
    let props = Props {
        run: if run.is_empty() { Err(hint) } else { Ok(Run::new(run)) },
        elapsed: Span::from_micros(elapsed_us as u64),
        on_show: Callback::from(move |elapsed: Span| {
            tell.call1(&JsValue::NULL, &(elapsed.micros() as f64).into())
                .expect_throw("the page listens");
        }),
    };
    SHEET.with_borrow_mut(|sheet| {
        if let Some(sheet) = sheet {
            sheet.update(props);
            return Ok(());
        }
        let root = document().create_element("div")?;
        body().append_child(&root)?;
        // The keys of the page behind it are not meant.
        EventListener::new(&root, "keydown", web_sys::Event::stop_propagation).forget();
        *sheet = Some(yew::Renderer::with_root_and_props(root, props).render());
        Ok(())
    })
}

/// Does one job, in a worker. Called by `study.js`.
#[wasm_bindgen]
pub fn do_job(job: &JsValue) -> JsValue {
    wire::encode(&wire::decode::<Job>(job).work())
}
