//! The lab's web worker: handles requests, posts responses, and reports panics.
//!
//! It owns the `Lab`. Each request is handled to completion before the next is read, so the lab
//! needs no lock. The panic hook reports a panic to the UI before the module stops; otherwise the
//! UI would wait forever.
//!
//! Forming a cluster may take seconds, so the worker posts progress messages meanwhile.

use std::cell::{Cell, RefCell};
use std::panic::PanicHookInfo;

use gloo::console;
use gloo::events::EventListener;
use hashslot_message::message;
use hashslot_sim::bootstrap::progress::{self, Forming};
use wasm_bindgen::{JsCast, UnwrapThrowExt};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::Lab;
use super::wire::{self, FromWorker};
use crate::browser::{locale, texts};

/// The delay before the first progress message, and the interval between them, in ms.
const PROGRESS_INTERVAL_MS: f64 = 250.0;

thread_local! {
    /// The time of the last request or progress message, in ms.
    static HEARD_AT: Cell<f64> = const { Cell::new(0.0) };
}

/// Installs the panic hook and the message handler, then reports that the worker is ready.
pub fn start() {
    std::panic::set_hook(Box::new(report_crash));
    progress::listen(report_progress);
    let lab = RefCell::new(Lab::with_texts_from(texts::fetch));
    EventListener::new(&scope(), "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        HEARD_AT.set(js_sys::Date::now());
        let request = wire::decode(&event.data());
        post(&FromWorker::Answers(lab.borrow_mut().handle_in(request, locale::of_lab)));
    })
    .forget();
    post(&FromWorker::Ready);
}

fn report_progress(forming: Forming) {
    let now = js_sys::Date::now();
    if now - HEARD_AT.get() < PROGRESS_INTERVAL_MS {
        return;
    }
    let progress = match forming {
        // A single node has nobody to wait for.
        Forming::Joining { nodes: 1, .. } | Forming::Settling { nodes: 1 } => return,
        Forming::Joining { known, nodes } => message!(
            "{nodes} nodes are forming a cluster: each knows {known} of them so far",
            nodes = u32::from(nodes),
            known = u32::from(known)
        ),
        Forming::Settling { nodes } => message!(
            "{nodes} nodes are forming a cluster: their replicas are connecting",
            nodes = u32::from(nodes)
        ),
        Forming::Over => return,
    };
    HEARD_AT.set(now);
    post(&FromWorker::Forming(progress));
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
