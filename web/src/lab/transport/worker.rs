//! The web worker endpoint.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use wasm_bindgen::{JsCast, JsValue, UnwrapThrowExt};
use web_sys::{ErrorEvent, MessageEvent, Worker};

use super::{Connection, WeakConnection};
use crate::browser::workers;
use crate::lab::wire::{self, FromWorker};

/// A worker and its event listeners. Dropping it terminates the worker.
pub struct WorkerEndpoint {
    worker: Worker,
    _listeners: [EventListener; 2],
}

impl WorkerEndpoint {
    /// Starts a worker; `None` if the browser allows none.
    pub fn start(connection: &WeakConnection) -> Option<WorkerEndpoint> {
        let worker = workers::start_lab().ok()?;
        let listeners =
            [message_listener(&worker, connection), error_listener(&worker, connection)];
        Some(WorkerEndpoint { _listeners: listeners, worker })
    }

    pub fn post(&self, bytes: &JsValue) {
        self.worker.post_message(bytes).expect_throw("bytes can always be posted");
    }

    pub fn terminate(&self) {
        self.worker.terminate();
    }
}

impl Drop for WorkerEndpoint {
    fn drop(&mut self) {
        self.terminate();
    }
}

fn message_listener(worker: &Worker, connection: &WeakConnection) -> EventListener {
    let connection = connection.clone();
    EventListener::new(worker, "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        if let Some(connection) = connection.upgrade() {
            handle_message(&connection, wire::decode(&event.data()));
        }
    })
}

fn handle_message(connection: &Connection, message: FromWorker) {
    match message {
        FromWorker::Ready => connection.on_ready(),
        FromWorker::Forming(progress) => connection.on_forming(progress),
        FromWorker::Answers(answers) => {
            answers.into_iter().for_each(|answer| connection.on_response(answer))
        }
        FromWorker::Crashed(why) => connection.on_crash(&why),
    }
}

/// Listens for worker errors. An `ErrorEvent` means that the script failed. A plain event means
/// that the script could not be loaded (the server is gone), and the lab falls back to the main
/// thread.
fn error_listener(worker: &Worker, connection: &WeakConnection) -> EventListener {
    let connection = connection.clone();
    EventListener::new(worker, "error", move |event| {
        let Some(connection) = connection.upgrade() else { return };
        match event.dyn_ref::<ErrorEvent>() {
            Some(error) => connection.on_crash(&error.message()),
            // Deferred, because replacing the worker drops this listener while it is running.
            None => {
                Timeout::new(0, move || connection.fall_back_to_main_thread()).forget();
            }
        }
    })
}
