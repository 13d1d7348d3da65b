//! The tasks that run in a worker of their own (`task_worker.js`), beside the lab.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::Promise;
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};
use yew::Callback;

use super::wire;
use crate::browser::locale::t;
use crate::browser::{crash, workers};
use hashslot_web_tasks::Task;

/// The error if the browser refuses to start a worker, or the tools cannot be fetched.
pub fn no_worker() -> String {
    t!("this tool could not start: check the network, and open the lab in a tab of its own. If \
        the site was updated just now, copy any text that you have pasted, and reload the page")
}

/// Reports the `error` event of a task worker as a crash if it is one, and returns the text for
/// the user. A plain event means that the script could not be loaded.
pub fn report_failure(event: &Event) -> String {
    let Some(panic) = event.dyn_ref::<ErrorEvent>() else { return no_worker() };
    crash::report_in_worker(&panic.message());
    t!("the work has stopped because of an error")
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
        let worker = workers::start_tasks()
            .ok()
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
