//! `/live`: the WebSocket over which the web app watches the served cluster, with the same protocol
//! as its worker.
//!
//! Each watcher has its own lab. At the present time, each request is answered from a fresh
//! snapshot of the session; a watcher that rewinds keeps its snapshot. Script lines and clock
//! changes go to the served cluster itself.

use std::ops::ControlFlow;
use std::time::Duration;

use axum::extract::State;
use axum::extract::ws::{
    Message, WebSocket, WebSocketUpgrade, rejection::WebSocketUpgradeRejection,
};
use axum::http::StatusCode;
use axum::response::Response;
use tokio::time::timeout;

use super::World;
use super::error::Problem;
use super::watcher::{Watcher, Words};

/// Maximum size of a WebSocket request. Requests are short, and there are no uploads.
const QUESTION_BYTES_MAX: usize = 256 << 10;
/// The idle time after which a client is pinged. If it stays silent for as long again, it is
/// disconnected.
const SILENCE: Duration = Duration::from_secs(60);
/// The send timeout, after which the client is disconnected.
const PATIENCE: Duration = Duration::from_secs(30);

pub async fn live(
    State(world): State<World>,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Result<Response, Problem> {
    let upgrade = upgrade.map_err(|_| {
        let help = "open a WebSocket here, or use /api/status for single questions";
        Problem::new(StatusCode::UPGRADE_REQUIRED, "only WebSockets are answered here", help)
    })?;
    let Ok(place) = world.watchers.clone().try_acquire_owned() else {
        let help = "close another page of this server, and try again";
        return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "too many pages are open", help));
    };
    let upgrade = upgrade.max_message_size(QUESTION_BYTES_MAX).max_frame_size(QUESTION_BYTES_MAX);
    Ok(upgrade.on_upgrade(async move |socket| {
        watch(socket, Watcher::new(world.control.clone())).await;
        drop(place);
    }))
}

async fn watch(mut socket: WebSocket, mut watcher: Watcher) {
    let mut is_asked = false;
    loop {
        let message = match timeout(SILENCE, socket.recv()).await {
            Ok(Some(Ok(message))) => message,
            Ok(Some(Err(_)) | None) => return,
            Err(_) if is_asked => return,
            Err(_) => {
                is_asked = true;
                match say(&mut socket, Message::Ping(Default::default())).await {
                    ControlFlow::Continue(()) => continue,
                    ControlFlow::Break(()) => return,
                }
            }
        };
        is_asked = false;
        let asked = match message {
            Message::Text(text) => Words::Json(text.to_string()),
            Message::Binary(bytes) => Words::Bytes(bytes.to_vec()),
            _ => continue,
        };
        for answer in watcher.answer(asked).await {
            let answer = match answer {
                Words::Json(text) => Message::text(text),
                Words::Bytes(bytes) => Message::binary(bytes),
            };
            if say(&mut socket, answer).await.is_break() {
                return;
            }
        }
    }
}

async fn say(socket: &mut WebSocket, message: Message) -> ControlFlow<()> {
    match timeout(PATIENCE, socket.send(message)).await {
        Ok(Ok(())) => ControlFlow::Continue(()),
        Ok(Err(_)) | Err(_) => ControlFlow::Break(()),
    }
}
