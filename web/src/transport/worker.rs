//! The web worker endpoint.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use wasm_bindgen::{JsCast, JsValue, UnwrapThrowExt};
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

use super::{Behind, Line};
use crate::wire::{self, FromWorker};

/// A worker and its event listeners. Dropping it terminates the worker.
pub struct WorkerEnd {
    worker: Worker,
    _listeners: [EventListener; 2],
}

impl WorkerEnd {
    /// Starts a worker; `None` if the browser allows none.
    pub fn start(line: &Behind) -> Option<WorkerEnd> {
        let worker = worker_of("worker.js")?;
        let listeners = [hear_messages(&worker, line), hear_errors(&worker, line)];
        Some(WorkerEnd { _listeners: listeners, worker })
    }

    pub fn post(&self, bytes: &JsValue) {
        self.worker.post_message(bytes).expect_throw("bytes can always be posted");
    }

    pub fn end(&self) {
        self.worker.terminate();
    }
}

impl Drop for WorkerEnd {
    fn drop(&mut self) {
        self.end();
    }
}

fn hear_messages(worker: &Worker, line: &Behind) -> EventListener {
    let line = line.clone();
    EventListener::new(worker, "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        if let Some(line) = line.upgrade() {
            hear(&line, wire::decode(&event.data()));
        }
    })
}

fn hear(line: &Line, message: FromWorker) {
    match message {
        FromWorker::Ready => line.on_ready(),
        FromWorker::Forming(how_far) => line.on_forming(how_far),
        FromWorker::Answers(answers) => answers.into_iter().for_each(|it| line.on_answer(it)),
        FromWorker::Crashed(why) => line.on_broken(&why),
    }
}

/// Listens for worker errors. An `ErrorEvent` means that the script failed. A plain event means
/// that the script could not be loaded (the server is gone), and the lab falls back to the main
/// thread.
fn hear_errors(worker: &Worker, line: &Behind) -> EventListener {
    let line = line.clone();
    EventListener::new(worker, "error", move |event| {
        let Some(line) = line.upgrade() else { return };
        match event.dyn_ref::<ErrorEvent>() {
            Some(error) => line.on_broken(&error.message()),
            // Deferred, because replacing the worker drops this listener while it is running.
            None => {
                Timeout::new(0, move || line.do_without_worker()).forget();
            }
        }
    })
}

/// Starts a worker with a script of this build and posts the page's compiled module to it. `None`
/// if the browser allows no worker.
pub fn worker_of(script: &str) -> Option<Worker> {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    let version = document().document_element()?.get_attribute("data-build")?;
    let worker = Worker::new_with_options(&format!("{script}?{version}"), &options).ok()?;
    worker.post_message(&wasm_bindgen::module()).expect_throw("a compiled module can be posted");
    Some(worker)
}
