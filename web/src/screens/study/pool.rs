//! The pool of web workers that runs the jobs of one study. Dropping it terminates them, even
//! mid-job.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::utils::window;
use hashslot_analysis::{Job, Outcome, Study};
use hashslot_message::Message;
use wasm_bindgen::JsCast;
use web_sys::{MessageEvent, Worker};
use yew::Callback;

use crate::browser::locale::render;
use crate::browser::workers;
use crate::lab::task::{no_worker, report_failure};
use crate::lab::wire;
use hashslot_web_tasks::Task;

const WORKERS_MAX: usize = 8;

pub struct WorkerPool {
    me: Weak<RefCell<WorkerPool>>,
    study: Rc<RefCell<dyn Study>>,
    workers: Vec<PoolWorker>,
    waiting: VecDeque<Job>,
    /// The number of jobs dispatched to workers. `delivered` counts the outcomes delivered to the
    /// study.
    dispatched: usize,
    delivered: usize,
    /// Outcomes that arrived out of order, by job number.
    out_of_order: BTreeMap<usize, Outcome>,
    on_end: Callback<Result<(), String>>,
}

struct PoolWorker {
    worker: Worker,
    /// The number of the running job; `None` if the worker is idle.
    job: Option<usize>,
    _listeners: [EventListener; 2],
}

impl WorkerPool {
    /// Starts the study. `on_end` is called when it completes or fails.
    pub fn start(
        study: Rc<RefCell<dyn Study>>,
        on_end: Callback<Result<(), String>>,
    ) -> Rc<RefCell<WorkerPool>> {
        let pool = Rc::new_cyclic(|me| {
            RefCell::new(WorkerPool {
                me: me.clone(),
                study,
                workers: Vec::new(),
                waiting: VecDeque::new(),
                dispatched: 0,
                delivered: 0,
                out_of_order: BTreeMap::new(),
                on_end,
            })
        });
        pool.borrow_mut().advance(Ok(()));
        pool
    }

    fn advance(&mut self, result: Result<(), String>) {
        let result = result.and_then(|()| self.dispatch_jobs());
        if result.is_err() || self.delivered == self.dispatched {
            self.workers.clear();
            self.on_end.emit(result);
        }
    }

    fn dispatch_jobs(&mut self) -> Result<(), String> {
        if self.waiting.is_empty() && self.delivered == self.dispatched {
            self.waiting = self.study.borrow_mut().round().into();
        }
        // Leave one core for the UI.
        let processors = window().navigator().hardware_concurrency() as usize;
        let wanted = processors.saturating_sub(1).clamp(1, WORKERS_MAX).min(self.waiting.len());
        for index in self.workers.len()..wanted {
            self.workers.push(self.spawn(index).ok_or_else(no_worker)?);
        }
        for slot in self.workers.iter_mut().filter(|slot| slot.job.is_none()) {
            let Some(job) = self.waiting.pop_front() else { break };
            slot.worker
                .post_message(&wire::encode(&Task::Study(job.into())))
                .map_err(|_| no_worker())?;
            slot.job = Some(self.dispatched);
            self.dispatched += 1;
        }
        Ok(())
    }

    fn spawn(&self, index: usize) -> Option<PoolWorker> {
        let worker = workers::start_tasks().ok()?;
        let listen = |kind: &'static str, read: fn(&web_sys::Event) -> Result<Outcome, String>| {
            let me = self.me.clone();
            EventListener::new(&worker, kind, move |event| {
                let Some(pool) = me.upgrade() else { return };
                let mut pool = pool.borrow_mut();
                let result = read(event).map(|outcome| pool.on_outcome(index, outcome));
                pool.advance(result);
            })
        };
        let _listeners = [
            listen("message", |event| {
                let result: Result<Outcome, Message> =
                    wire::decode(&event.unchecked_ref::<MessageEvent>().data());
                result.map_err(|error| render(&error))
            }),
            listen("error", |event| Err(report_failure(event))),
        ];
        Some(PoolWorker { worker, job: None, _listeners })
    }

    fn on_outcome(&mut self, index: usize, outcome: Outcome) {
        self.out_of_order.extend(self.workers[index].job.take().map(|number| (number, outcome)));
        while let Some(outcome) = self.out_of_order.remove(&self.delivered) {
            self.delivered += 1;
            self.study.borrow_mut().take(outcome);
        }
    }
}

impl Drop for PoolWorker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
