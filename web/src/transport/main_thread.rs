//! The main-thread endpoint: the fallback if the browser allows no worker (as in a frame with
//! `sandbox`) or the worker script cannot be loaded. A long simulation blocks the UI.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use wasm_bindgen::JsValue;

use super::Behind;
use crate::lab::{Lab, Request};
use crate::texts;
use crate::wire;

pub struct PageEnd {
    lab: Rc<RefCell<Lab>>,
    line: Behind,
}

impl PageEnd {
    /// Creates a lab, and reports it ready in a later turn of the event loop.
    pub fn start(line: &Behind) -> PageEnd {
        let behind = line.clone();
        Timeout::new(0, move || {
            if let Some(line) = behind.upgrade() {
                line.on_ready();
            }
        })
        .forget();
        let lab = Lab::with_texts_from(texts::fetch);
        PageEnd { lab: Rc::new(RefCell::new(lab)), line: line.clone() }
    }

    /// Handles the request asynchronously, like a worker, so that the browser can render in
    /// between.
    pub fn post(&self, bytes: &JsValue) {
        let request: Request = wire::decode(bytes);
        let (lab, line) = (self.lab.clone(), self.line.clone());
        Timeout::new(0, move || {
            let answers = lab.borrow_mut().handle(request);
            if let Some(line) = line.upgrade() {
                answers.into_iter().for_each(|answer| line.on_answer(answer));
            }
        })
        .forget();
    }
}
