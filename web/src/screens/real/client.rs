//! The requests to the CLI, and the polling of its view.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use hashslot_watch::Diagnosis;
use hashslot_watch::protocol::{Phase, Request, Response, View};
use js_sys::{JSON, Reflect};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

use crate::browser::locale::{render, t};
use crate::browser::texts::fetch_with;
use crate::lab::wire;

const POLL_MS: u32 = 250;
const RETRY_MS: u32 = 1_000;
const TIMEOUT_MS: u32 = 5_000;
/// A diagnosis simulates the cluster several times.
const DIAGNOSIS_TIMEOUT_MS: u32 = 180_000;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = AbortSignal, js_name = timeout)]
    fn abort_after(millis: u32) -> JsValue;
}

/// Sends a request; `None` if no readable response arrives in time.
async fn send(request: Request, timeout_ms: u32) -> Option<Response> {
    let options = r#"{"method":"POST","headers":{"Content-Type":"application/octet-stream"}}"#;
    let options = JSON::parse(options).ok()?;
    Reflect::set(&options, &"body".into(), &wire::encode(&request)).ok()?;
    Reflect::set(&options, &"signal".into(), &abort_after(timeout_ms)).ok()?;
    let response = JsFuture::from(fetch_with("real", &options)).await.ok()?;
    let response: web_sys::Response = response.unchecked_into();
    let body = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
    wire::try_decode(&body).ok().filter(|_| response.ok())
}

/// Sends a request of a replay. The next poll shows its outcome.
pub fn command(request: Request) {
    spawn_local(async move { drop(send(request, TIMEOUT_MS).await) });
}

async fn view(at_ms: Option<u64>) -> Option<View> {
    match send(Request::View { at_ms }, TIMEOUT_MS).await? {
        Response::View(view) => Some(*view),
        Response::Diagnosis(_) | Response::Refused(_) => None,
    }
}

/// Fetches the problems and the copy of a moment. An error is a text for the user.
pub async fn diagnose(time_ms: u64) -> Result<Diagnosis, String> {
    let at_ms = Some(time_ms);
    let frame = view(at_ms).await.and_then(|view| view.frame);
    if frame.is_some_and(|frame| time_ms < frame.first_ms) {
        return Err(t!("hashslot no longer has this moment. Choose a later one."));
    }
    match send(Request::Diagnose { at_ms }, DIAGNOSIS_TIMEOUT_MS).await {
        Some(Response::Diagnosis(diagnosis)) => Ok(*diagnosis),
        Some(Response::Refused(why)) => Err(render(&why)),
        Some(Response::View(_)) | None => {
            Err(t!("hashslot does not answer. Check that it still runs in your terminal."))
        }
    }
}

/// The state of the connection to the CLI.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Connection {
    Open,
    /// The last poll has failed, and is being repeated.
    Lost,
    /// The replay is over, and the CLI has exited.
    Ended,
}

/// Hook: the last view that has arrived, polled for the moment `at_ms` or for the present.
#[hook]
pub fn use_view(at_ms: Option<u64>) -> (Option<Rc<View>>, Connection) {
    let view = use_state(|| None);
    let connection = use_state_eq(|| Connection::Open);
    let is_wanted = Rc::new(Cell::new(true));
    let poller = Poller {
        at_ms,
        is_wanted: is_wanted.clone(),
        view: view.setter(),
        connection: connection.setter(),
    };
    use_effect_with(at_ms, move |_| {
        poller.poll();
        move || is_wanted.set(false)
    });
    ((*view).clone(), *connection)
}

struct Poller {
    at_ms: Option<u64>,
    is_wanted: Rc<Cell<bool>>,
    view: UseStateSetter<Option<Rc<View>>>,
    connection: UseStateSetter<Connection>,
}

impl Poller {
    fn poll(self) {
        if self.is_wanted.get() {
            spawn_local(async move {
                let view = view(self.at_ms).await;
                if self.is_wanted.get() {
                    self.receive(view);
                }
            });
        }
    }

    fn receive(self, view: Option<View>) {
        let phase = view.as_ref().map(|view| view.replay.as_ref().map(|replay| &replay.phase));
        let (connection, pause_ms) = match phase {
            None => (Connection::Lost, Some(RETRY_MS)),
            Some(Some(Phase::Ended { .. })) => (Connection::Ended, None),
            Some(_) => (Connection::Open, Some(POLL_MS)),
        };
        if let Some(view) = view {
            self.view.set(Some(Rc::new(view)));
        }
        self.connection.set(connection);
        if let Some(pause_ms) = pause_ms {
            Timeout::new(pause_ms, move || self.poll()).forget();
        }
    }
}
