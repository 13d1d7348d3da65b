//! The transport to a lab: sends requests with an ID and routes each response to its callback.
//!
//! There are three endpoints, all with the same protocol: a web worker, the main thread (if no
//! worker is available), and a WebSocket to a server that runs a cluster for real clients.
//!
//! A starting worker misses the messages posted to it, so requests are queued until it reports that
//! it is ready. If it crashes, the owner of the transport is notified and no further responses
//! arrive. A worker that computes for too long can be replaced by a new one with an empty lab; the
//! pending requests are dropped.
//!
//! A server may disconnect and come back. Requests made in between are rejected at once instead of
//! being queued, so that a node is not killed a minute after the click.
//!
//! Callbacks run with no borrow held, so they may send further requests.

mod main_thread;
mod socket;
mod worker;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::{Rc, Weak};

use wasm_bindgen::JsValue;

use crate::lab::{Answer, Ask, Request, Response};
use crate::{crash, wire};
use main_thread::PageEnd;
use socket::SocketEnd;
use worker::WorkerEnd;
pub use worker::worker_of;

/// The error message for requests made while the server is unreachable.
const AWAY: &str = "The server does not answer, so nothing was done. The page keeps trying.";

/// A connection to a lab. Clones share it.
#[derive(Clone)]
pub struct Carrier(Rc<Line>);

/// The state of the connection, as reported to the owner of the transport.
#[derive(Clone, Debug, PartialEq)]
pub enum Fate {
    /// The endpoint accepts requests.
    Up,
    /// The endpoint is busy until a cluster has formed; the text describes the progress.
    Forming(String),
    /// The server is unreachable; the next attempt is in `retry_s` seconds.
    Away { retry_s: u32 },
    /// The worker crashed, or a response could not be decoded.
    Broken,
}

struct Line {
    far_end: RefCell<FarEnd>,
    state: RefCell<State>,
    on_fate: Box<dyn Fn(Fate)>,
}

enum FarEnd {
    /// Not started or connected yet.
    None,
    Worker(WorkerEnd),
    Page(PageEnd),
    Socket(SocketEnd),
}

struct State {
    last_id: u64,
    readiness: Readiness,
    awaited: BTreeMap<u64, Awaited>,
}

enum Readiness {
    /// Requests are queued until the endpoint is ready.
    Starting(Vec<JsValue>),
    Ready,
    /// Not connected; requests are rejected.
    Away,
}

/// A pending request: its callback, and when it was sent, in ms.
struct Awaited {
    on_answer: Box<dyn FnOnce(Answer)>,
    since: f64,
}

impl Carrier {
    /// Starts a worker. `on_fate` is called when the connection state changes.
    pub fn to_worker(on_fate: impl Fn(Fate) + 'static) -> Carrier {
        let carrier = Carrier::new(Readiness::Starting(Vec::new()), on_fate);
        carrier.restart();
        carrier
    }

    /// Creates a transport to the server that served the app, without connecting yet.
    pub fn to_server(on_fate: impl Fn(Fate) + 'static) -> Carrier {
        Carrier::new(Readiness::Away, on_fate)
    }

    fn new(readiness: Readiness, on_fate: impl Fn(Fate) + 'static) -> Carrier {
        let state = State { last_id: 0, readiness, awaited: BTreeMap::default() };
        Carrier(Rc::new(Line {
            far_end: RefCell::new(FarEnd::None),
            state: RefCell::new(state),
            on_fate: Box::new(on_fate),
        }))
    }

    /// Sends a request; the response goes to `on_answer`.
    pub fn send(&self, ask: Ask, on_answer: impl FnOnce(Answer) + 'static) {
        let mut state = self.0.state.borrow_mut();
        if matches!(state.readiness, Readiness::Away) {
            drop(state);
            return on_answer(Answer::Refused { hint: AWAY.to_owned() });
        }
        state.last_id += 1;
        let id = state.last_id;
        let bytes = wire::encode(&Request { id, ask });
        let (on_answer, since) = (Box::new(on_answer), js_sys::Date::now());
        state.awaited.insert(id, Awaited { on_answer, since });
        match &mut state.readiness {
            Readiness::Starting(waiting) => waiting.push(bytes),
            Readiness::Ready | Readiness::Away => self.0.post(&bytes),
        }
    }

    /// Whether any request is pending.
    pub fn is_waiting(&self) -> bool {
        !self.0.state.borrow().awaited.is_empty()
    }

    /// The age of the oldest pending request, in ms; 0 if there is none.
    pub fn silence(&self) -> f64 {
        let state = self.0.state.borrow();
        let oldest = state.awaited.values().next();
        oldest.map_or(0.0, |awaited| js_sys::Date::now() - awaited.since)
    }

    /// Terminates the worker, drops the pending requests and starts a new worker.
    pub fn restart(&self) {
        let mut state = self.0.state.borrow_mut();
        state.readiness = Readiness::Starting(Vec::new());
        state.awaited.clear();
        drop(state);
        self.0.start_worker();
    }

    /// Connects to the server. Later calls do nothing.
    pub fn connect(&self) {
        if matches!(*self.0.far_end.borrow(), FarEnd::None) {
            self.0.connect(0);
        }
    }
}

impl PartialEq for Carrier {
    fn eq(&self, other: &Carrier) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Line {
    fn post(&self, bytes: &JsValue) {
        match &*self.far_end.borrow() {
            FarEnd::Worker(worker) => worker.post(bytes),
            FarEnd::Page(page) => page.post(bytes),
            FarEnd::Socket(socket) => socket.post(bytes),
            FarEnd::None => {}
        }
    }

    fn connect(self: &Rc<Self>, failures: u32) {
        *self.far_end.borrow_mut() =
            FarEnd::Socket(SocketEnd::open(&Rc::downgrade(self), failures));
    }

    fn start_worker(self: &Rc<Self>) {
        let line = Rc::downgrade(self);
        let worker = WorkerEnd::start(&line).map(FarEnd::Worker);
        *self.far_end.borrow_mut() = worker.unwrap_or_else(|| FarEnd::Page(PageEnd::start(&line)));
    }

    /// Falls back to running the lab on the main thread.
    fn do_without_worker(self: &Rc<Self>) {
        *self.far_end.borrow_mut() = FarEnd::Page(PageEnd::start(&Rc::downgrade(self)));
    }

    fn on_ready(&self) {
        let before = std::mem::replace(&mut self.state.borrow_mut().readiness, Readiness::Ready);
        if let Readiness::Starting(waiting) = before {
            waiting.iter().for_each(|bytes| self.post(bytes));
        }
        (self.on_fate)(Fate::Up);
    }

    fn on_forming(&self, how_far: String) {
        (self.on_fate)(Fate::Forming(how_far));
    }

    fn on_answer(&self, response: Response) {
        let awaited = self.state.borrow_mut().awaited.remove(&response.id);
        if let Some(awaited) = awaited {
            (awaited.on_answer)(response.answer);
        }
    }

    /// The server disconnected: rejects the pending requests.
    fn on_away(&self, retry_s: u32) {
        let mut state = self.state.borrow_mut();
        state.readiness = Readiness::Away;
        let awaited = std::mem::take(&mut state.awaited);
        drop(state);
        (self.on_fate)(Fate::Away { retry_s });
        for awaited in awaited.into_values() {
            (awaited.on_answer)(Answer::Refused { hint: AWAY.to_owned() });
        }
    }

    /// The worker crashed: drops the pending requests and reports the error.
    fn on_broken(&self, why: &str) {
        if let FarEnd::Worker(worker) = &*self.far_end.borrow() {
            worker.end();
        }
        self.state.borrow_mut().awaited.clear();
        crash::report(why);
        (self.on_fate)(Fate::Broken);
    }
}

/// An endpoint's back reference to its connection.
type Behind = Weak<Line>;
