//! The server endpoint: a WebSocket that reconnects automatically.
//!
//! Each binary frame holds one request or one response. Reconnection uses exponential backoff up to
//! eight seconds; a successful connection resets it.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{BinaryType, MessageEvent, Url, WebSocket};

use super::Behind;
use crate::wire;

/// The relative URLs of the WebSocket and of the server's list of available worlds.
const ADDRESS: &str = "live";
const OFFER: &str = "worlds.json";
/// The maximum reconnection delay, in seconds.
const RETRY_MAX_S: u32 = 8;

/// The WebSocket and its event listeners; `None` if the browser rejected the URL.
pub struct SocketEnd(Option<(WebSocket, [EventListener; 3])>);

impl SocketEnd {
    /// Connects. `failures` is the number of consecutive failed attempts so far.
    pub fn open(line: &Behind, failures: u32) -> SocketEnd {
        let socket = address().and_then(|address| WebSocket::new(&address).ok());
        if socket.is_none() {
            retry(line, failures);
        }
        SocketEnd(socket.map(|socket| {
            socket.set_binary_type(BinaryType::Arraybuffer);
            let failures = Rc::new(Cell::new(failures));
            let listeners = [
                hear_opening(&socket, line, &failures),
                hear_messages(&socket, line),
                hear_closing(&socket, line, &failures),
            ];
            (socket, listeners)
        }))
    }

    pub fn post(&self, bytes: &JsValue) {
        if let Some((socket, _)) = &self.0 {
            // If the socket is closing, its `close` event reports the failure.
            socket.send_with_js_u8_array(bytes.unchecked_ref()).ok();
        }
    }
}

/// The WebSocket's URL: resolved against the document, with the scheme `ws` or `wss`.
fn address() -> Option<String> {
    let url = Url::new_with_base(ADDRESS, &document().base_uri().ok()??).ok()?;
    url.set_protocol(if url.protocol() == "https:" { "wss:" } else { "ws:" });
    url.set_hash("");
    Some(url.href())
}

fn hear_opening(socket: &WebSocket, line: &Behind, failures: &Rc<Cell<u32>>) -> EventListener {
    let (line, failures) = (line.clone(), failures.clone());
    EventListener::new(socket, "open", move |_| {
        failures.set(0);
        if let Some(line) = line.upgrade() {
            line.on_ready();
        }
    })
}

fn hear_messages(socket: &WebSocket, line: &Behind) -> EventListener {
    let line = line.clone();
    EventListener::new(socket, "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        let Some(line) = line.upgrade() else { return };
        match wire::read(&event.data()) {
            Ok(response) => line.on_answer(response),
            Err(error) => line.on_broken(&format!("the page cannot read the answer: {error}")),
        }
    })
}

fn hear_closing(socket: &WebSocket, line: &Behind, failures: &Rc<Cell<u32>>) -> EventListener {
    let (line, failures) = (line.clone(), failures.clone());
    EventListener::new(socket, "close", move |_| retry(&line, failures.get()))
}

/// Reports the disconnection and schedules a reconnection attempt.
fn retry(line: &Behind, failures: u32) {
    let seconds = wait_s(failures);
    let again = line.clone();
    Timeout::new(seconds * 1000, move || {
        spawn_local(async move {
            renew_ticket().await;
            if let Some(line) = again.upgrade() {
                line.connect(failures + 1);
            }
        });
    })
    .forget();
    if let Some(line) = line.upgrade() {
        line.on_away(seconds);
    }
}

/// Makes an HTTP request to get a new authentication ticket, for browsers that send no password
/// with a WebSocket.
async fn renew_ticket() {
    // If this fails, the connection attempt that follows fails too, and is retried.
    JsFuture::from(window().fetch_with_str(OFFER)).await.ok();
}

fn wait_s(failures: u32) -> u32 {
    1_u32.checked_shl(failures).unwrap_or(RETRY_MAX_S).min(RETRY_MAX_S)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_wait_is_longer_up_to_a_limit() {
        let waits: Vec<u32> = [0, 1, 2, 3, 4, 40].map(wait_s).to_vec();
        assert_eq!(waits, [1, 2, 4, 8, 8, 8]);
    }
}
