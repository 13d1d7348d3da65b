//! The pool of web workers that runs the jobs of one study. Dropping it terminates them, even
//! mid-job.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::utils::window;
use hashslot_core::analysis::{Job, Outcome, Study};
use wasm_bindgen::JsCast;
use web_sys::{ErrorEvent, MessageEvent, Worker};
use yew::Callback;

use crate::transport::worker_of;
use crate::{crash, wire};

const WORKERS_MAX: usize = 8;
const NO_WORKER: &str = "the browser cannot start a worker: check the network, and open the lab in \
                         a tab of its own";

pub struct Crew {
    me: Weak<RefCell<Crew>>,
    study: Rc<RefCell<dyn Study>>,
    hands: Vec<Hand>,
    waiting: VecDeque<Job>,
    /// The number of jobs dispatched to workers. `taken` counts the outcomes delivered to the
    /// study.
    given: usize,
    taken: usize,
    /// Outcomes that arrived out of order, by job number.
    early: BTreeMap<usize, Outcome>,
    on_end: Callback<Result<(), String>>,
}

struct Hand {
    worker: Worker,
    /// The number of the running job; `None` if the worker is idle.
    job: Option<usize>,
    _listeners: [EventListener; 2],
}

impl Crew {
    /// Starts the study. `on_end` is called when it completes or fails.
    pub fn start(
        study: Rc<RefCell<dyn Study>>,
        on_end: Callback<Result<(), String>>,
    ) -> Rc<RefCell<Crew>> {
        let crew = Rc::new_cyclic(|me| {
            RefCell::new(Crew {
                me: me.clone(),
                study,
                hands: Vec::new(),
                waiting: VecDeque::new(),
                given: 0,
                taken: 0,
                early: BTreeMap::new(),
                on_end,
            })
        });
        crew.borrow_mut().go_on(Ok(()));
        crew
    }

    fn go_on(&mut self, so_far: Result<(), String>) {
        let so_far = so_far.and_then(|()| self.hand_out());
        if so_far.is_err() || self.taken == self.given {
            self.hands.clear();
            self.on_end.emit(so_far);
        }
    }

    fn hand_out(&mut self) -> Result<(), String> {
        if self.waiting.is_empty() && self.taken == self.given {
            self.waiting = self.study.borrow_mut().round().into();
        }
        // Leave one core for the UI.
        let processors = window().navigator().hardware_concurrency() as usize;
        let wanted = processors.saturating_sub(1).clamp(1, WORKERS_MAX).min(self.waiting.len());
        for place in self.hands.len()..wanted {
            self.hands.push(self.hire(place).ok_or(NO_WORKER)?);
        }
        for hand in self.hands.iter_mut().filter(|hand| hand.job.is_none()) {
            let Some(job) = self.waiting.pop_front() else { break };
            hand.worker.post_message(&wire::encode(&job)).map_err(|_| NO_WORKER)?;
            hand.job = Some(self.given);
            self.given += 1;
        }
        Ok(())
    }

    fn hire(&self, place: usize) -> Option<Hand> {
        let worker = worker_of("study.js")?;
        let listen = |kind: &'static str, read: fn(&web_sys::Event) -> Result<Outcome, String>| {
            let me = self.me.clone();
            EventListener::new(&worker, kind, move |event| {
                let Some(crew) = me.upgrade() else { return };
                let mut crew = crew.borrow_mut();
                let so_far = read(event).map(|outcome| crew.take(place, outcome));
                crew.go_on(so_far);
            })
        };
        let _listeners = [
            listen("message", |event| wire::decode(&event.unchecked_ref::<MessageEvent>().data())),
            listen("error", |event| {
                Err(match event.dyn_ref::<ErrorEvent>() {
                    Some(error) => {
                        crash::report(&error.message());
                        "the work has stopped because of an error".to_owned()
                    }
                    None => NO_WORKER.to_owned(),
                })
            }),
        ];
        Some(Hand { worker, job: None, _listeners })
    }

    fn take(&mut self, place: usize, outcome: Outcome) {
        self.early.extend(self.hands[place].job.take().map(|number| (number, outcome)));
        while let Some(outcome) = self.early.remove(&self.taken) {
            self.taken += 1;
            self.study.borrow_mut().take(outcome);
        }
    }
}

impl Drop for Hand {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
