//! The far end on the page itself: where the browser allows no worker, as in a frame with
//! `sandbox`, and where the worker's script is not to be had any more. A long simulation holds up
//! the page.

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
    /// A new lab, which is ready as soon as whoever asks for it has done.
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

    /// Answers later, as a worker does; the page draws in between.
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
