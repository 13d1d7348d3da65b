//! The worker's end: requests in, answers out, and the last words when something breaks.
//!
//! It owns the `Lab`. A request is handled to its end before the next is read, so the lab needs
//! no lock. A panic here is a bug of ours; without a word the page would wait for ever, so the
//! panic hook tells it why before the module stops.
//!
//! While a cluster forms, which may take seconds, the page is told how far it is.

use std::cell::{Cell, RefCell};
use std::panic::PanicHookInfo;

use gloo::console;
use gloo::events::EventListener;
use wasm_bindgen::{JsCast, UnwrapThrowExt};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use hashslot_core::world::forming::{self, Forming};

use crate::lab::Lab;
use crate::texts;
use crate::wire::{self, FromWorker};

/// The page is told of a cluster that forms after so many ms, and again after as many.
const TELL_AFTER_MS: f64 = 250.0;

thread_local! {
    /// When the page was last told anything, or has asked, in ms.
    static HEARD_AT: Cell<f64> = const { Cell::new(0.0) };
}

/// Listens to the page until the page goes away.
pub fn start() {
    std::panic::set_hook(Box::new(report_crash));
    forming::listen(tell_how_far);
    let lab = RefCell::new(Lab::with_texts_from(texts::fetch));
    EventListener::new(&scope(), "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        HEARD_AT.set(js_sys::Date::now());
        post(&FromWorker::Answers(lab.borrow_mut().handle(wire::decode(&event.data()))));
    })
    .forget();
    post(&FromWorker::Ready);
}

fn tell_how_far(forming: Forming) {
    let now = js_sys::Date::now();
    if forming != Forming::Over && now - HEARD_AT.get() >= TELL_AFTER_MS {
        HEARD_AT.set(now);
        post(&FromWorker::Forming(forming.to_string()));
    }
}

fn report_crash(info: &PanicHookInfo<'_>) {
    let why = info.to_string();
    console::error!(&why);
    post(&FromWorker::Crashed(why));
}

fn post(message: &FromWorker) {
    scope().post_message(&wire::encode(message)).expect_throw("bytes can always be posted");
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}
