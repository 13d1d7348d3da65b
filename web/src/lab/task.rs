//! The tasks that run in a worker of their own (`study.js`), beside the lab.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use hashslot_analysis::Job;
use hashslot_lab::authoring;
use js_sys::Promise;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};
use yew::Callback;

use super::examination::Text;
use super::transport::spawn_worker;
use super::wire;
use crate::browser::crash;
use crate::browser::locale::t;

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
    /// The files of a deployment so far; yields the paths of the files that they use.
    WantedFiles(Vec<Text>),
    /// The test of a draft; yields a `Report`.
    Check(String),
    /// An action of the editor at a line; yields an `Edit`.
    Edit { text: String, line: usize, action: authoring::Action },
    /// Yields the URL fragment that opens a draft.
    Link { file: String, text: String },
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

/// Runs a task in a new worker, and waits for its result.
pub async fn run<T: DeserializeOwned + 'static>(task: &Task) -> Result<T, String> {
    let result = Rc::new(Cell::new(None));
    let mut running = None;
    let ended = Promise::new(&mut |resolve, _| {
        let result = result.clone();
        let on_end = Callback::from(move |outcome| {
            result.set(Some(outcome));
            // Resolving a promise does not throw.
            resolve.call0(&JsValue::NULL).ok();
        });
        running = RunningTask::start(task, on_end);
    });

    JsFuture::from(ended).await.expect("the promise is never rejected");
    drop(running);
    result.take().expect("the task has ended")
}
