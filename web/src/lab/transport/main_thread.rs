//! The main-thread endpoint: the fallback if the browser allows no worker (as in a frame with
//! `sandbox`) or the worker script cannot be loaded. A long simulation blocks the UI.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use wasm_bindgen::JsValue;

use super::WeakConnection;
use crate::browser::{locale, texts};
use crate::lab::{Lab, Request, wire};

pub struct MainThreadEndpoint {
    lab: Rc<RefCell<Lab>>,
    connection: WeakConnection,
}

impl MainThreadEndpoint {
    /// Creates a lab, and reports it ready in a later turn of the event loop.
    pub fn start(connection: &WeakConnection) -> MainThreadEndpoint {
        let weak = connection.clone();
        Timeout::new(0, move || {
            if let Some(connection) = weak.upgrade() {
                connection.on_ready();
            }
        })
        .forget();
        let lab = Lab::with_texts_from(texts::fetch);
        MainThreadEndpoint { lab: Rc::new(RefCell::new(lab)), connection: connection.clone() }
    }

    /// Handles the request asynchronously, like a worker, so that the browser can render in
    /// between.
    pub fn post(&self, bytes: &JsValue) {
        let request: Request = wire::decode(bytes);
        let (lab, connection) = (self.lab.clone(), self.connection.clone());
        Timeout::new(0, move || {
            let answers = lab.borrow_mut().handle_in(request, locale::of_lab);
            if let Some(connection) = connection.upgrade() {
                answers.into_iter().for_each(|answer| connection.on_response(answer));
            }
        })
        .forget();
    }
}
