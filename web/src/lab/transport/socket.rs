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

use super::WeakConnection;
use crate::lab::wire;

/// The relative URLs of the WebSocket and of the server's list of available worlds.
const SOCKET_PATH: &str = "live";
const WORLDS_PATH: &str = "worlds.json";
/// The maximum reconnection delay, in seconds.
const RETRY_MAX_S: u32 = 8;

/// The WebSocket and its event listeners; `None` if the browser rejected the URL.
pub struct SocketEndpoint(Option<(WebSocket, [EventListener; 3])>);

impl SocketEndpoint {
    /// Connects. `failures` is the number of consecutive failed attempts so far.
    pub fn open(connection: &WeakConnection, failures: u32) -> SocketEndpoint {
        let socket = address(SOCKET_PATH).and_then(|address| WebSocket::new(&address).ok());
        if socket.is_none() {
            retry(connection, failures);
        }
        SocketEndpoint(socket.map(|socket| {
            socket.set_binary_type(BinaryType::Arraybuffer);
            let failures = Rc::new(Cell::new(failures));
            let listeners = [
                open_listener(&socket, connection, &failures),
                message_listener(&socket, connection),
                close_listener(&socket, connection, &failures),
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

/// A WebSocket's URL: resolved against the document, with the scheme `ws` or `wss`.
pub fn address(path: &str) -> Option<String> {
    let url = Url::new_with_base(path, &document().base_uri().ok()??).ok()?;
    url.set_protocol(if url.protocol() == "https:" { "wss:" } else { "ws:" });
    url.set_hash("");
    Some(url.href())
}

fn open_listener(
    socket: &WebSocket,
    connection: &WeakConnection,
    failures: &Rc<Cell<u32>>,
) -> EventListener {
    let (connection, failures) = (connection.clone(), failures.clone());
    EventListener::new(socket, "open", move |_| {
        failures.set(0);
        if let Some(connection) = connection.upgrade() {
            connection.on_ready();
        }
    })
}

fn message_listener(socket: &WebSocket, connection: &WeakConnection) -> EventListener {
    let connection = connection.clone();
    EventListener::new(socket, "message", move |event| {
        let event: &MessageEvent = event.unchecked_ref();
        let Some(connection) = connection.upgrade() else { return };
        match wire::try_decode(&event.data()) {
            Ok(response) => connection.on_response(response),
            Err(error) => connection.on_crash(&format!("the page cannot read the answer: {error}")),
        }
    })
}

fn close_listener(
    socket: &WebSocket,
    connection: &WeakConnection,
    failures: &Rc<Cell<u32>>,
) -> EventListener {
    let (connection, failures) = (connection.clone(), failures.clone());
    EventListener::new(socket, "close", move |_| retry(&connection, failures.get()))
}

/// Reports the disconnection and schedules a reconnection attempt.
fn retry(connection: &WeakConnection, failures: u32) {
    let seconds = backoff_s(failures);
    let again = connection.clone();
    Timeout::new(seconds * 1000, move || {
        spawn_local(async move {
            renew_ticket().await;
            if let Some(connection) = again.upgrade() {
                connection.connect(failures + 1);
            }
        });
    })
    .forget();
    if let Some(connection) = connection.upgrade() {
        connection.on_disconnect(seconds);
    }
}

/// Makes an HTTP request to get a new authentication ticket, for browsers that send no password
/// with a WebSocket.
async fn renew_ticket() {
    // If this fails, the connection attempt that follows fails too, and is retried.
    JsFuture::from(window().fetch_with_str(WORLDS_PATH)).await.ok();
}

fn backoff_s(failures: u32) -> u32 {
    1_u32.checked_shl(failures).unwrap_or(RETRY_MAX_S).min(RETRY_MAX_S)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_wait_is_longer_up_to_a_limit() {
        let waits: Vec<u32> = [0, 1, 2, 3, 4, 40].map(backoff_s).to_vec();
        assert_eq!(waits, [1, 2, 4, 8, 8, 8]);
    }
}
