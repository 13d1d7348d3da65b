//! The tasks that run in a worker of their own (`study.js`), beside the lab.

use gloo::events::EventListener;
use hashslot_core::analysis::Job;
use hashslot_core::lab::authoring;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};
use yew::Callback;

use crate::doctor::{self, Text};
use crate::locale::t;
use crate::transport::spawn_worker;
use crate::{crash, wire};

/// The error if the browser refuses to start a worker.
pub fn no_worker() -> String {
    t!("the browser cannot start a worker: check the network, and open the lab in a tab of its own")
}

/// Reports the `error` event of a task worker as a crash if it is one, and returns the text for
/// the user. A plain event means that the script could not be loaded.
pub fn report_failure(event: &Event) -> String {
    let Some(panic) = event.dyn_ref::<ErrorEvent>() else { return no_worker() };
    crash::report(&panic.message());
    t!("the work has stopped because of an error")
}

/// A message to such a worker. The reply is a `Result` with a message for the user as its error.
#[derive(Serialize, Deserialize)]
pub enum Task {
    /// A job of a study; yields an `Outcome`.
    Study(Box<Job>),
    /// The texts of Diagnose; yields an `Examination`.
    Examine(Vec<Text>),
    /// The test of a draft; yields a `Report`.
    Check(String),
    /// An action of the editor at a line; yields an `Edit`.
    Edit { text: String, line: usize, action: authoring::Action },
    /// Yields the URL fragment that opens a draft.
    Link { file: String, text: String },
}

/// Runs one task; called by `study.js`. A panic is thrown as an error with its message.
#[wasm_bindgen]
pub fn run_job(task: &JsValue) -> JsValue {
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_str(&panic.to_string())));
    match wire::decode(task) {
        Task::Study(job) => wire::encode(&job.run()),
        Task::Examine(texts) => wire::encode(&Ok::<_, String>(doctor::examine(&texts))),
        Task::Check(text) => wire::encode(&Ok::<_, String>(authoring::check(&text))),
        Task::Edit { text, line, action } => wire::encode(&authoring::edit(&text, line, &action)),
        Task::Link { file, text } => wire::encode(&authoring::link(&file, &text)),
    }
}

/// One task in a new worker, which ends with the task or when this is dropped.
pub struct RunningTask {
    worker: Worker,
    _listeners: [EventListener; 2],
}

impl RunningTask {
    /// Starts a task, and passes its result to `on_end`. Returns `None` if that is at once an
    /// error.
    pub fn start<T: DeserializeOwned + 'static>(
        task: &Task,
        on_end: Callback<Result<T, String>>,
    ) -> Option<RunningTask> {
        let worker = spawn_worker("study.js")
            .filter(|worker| worker.post_message(&wire::encode(task)).is_ok());
        let Some(worker) = worker else {
            on_end.emit(Err(no_worker()));
            return None;
        };
        let (on_message, done) = (on_end.clone(), worker.clone());
        let message = EventListener::new(&worker, "message", move |event| {
            done.terminate();
            on_message.emit(wire::decode(&event.unchecked_ref::<MessageEvent>().data()));
        });
        let error = EventListener::new(&worker, "error", move |event| {
            on_end.emit(Err(report_failure(event)));
        });
        Some(RunningTask { worker, _listeners: [message, error] })
    }
}

impl Drop for RunningTask {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
