//! The column beside the stage for a served cluster: how to connect, the number of clients, and the
//! latest redirects.

use std::rc::Rc;

use yew::prelude::*;

use super::format_time;
use crate::lab::{Clock, Redirected, ServedStatus, ViewState};
use crate::model::ConnectionStatus;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Option<Rc<ViewState>>,
    /// The latest redirects of real clients, oldest first.
    pub redirects: Rc<Vec<Redirected>>,
    pub far_end: ConnectionStatus,
}

#[component]
pub fn ServedColumn(props: &Props) -> Html {
    let shown = props.shown.as_deref();
    let served = shown.and_then(|shown| shown.live.as_ref()).map(|live| &live.served);
    let port = shown.and_then(|shown| shown.ports.first().copied());
    html! {
        <main class="lesson" aria-label="Served cluster" tabindex="0">
          <div class="lesson-block">
            <h2>{ "Served cluster" }</h2>
            <p id="far-end" role="status">{ status(props.far_end, served) }</p>
            if let Some(port) = port {
                <p>{ "Connect a client of your own to any node, for example:" }</p>
                <pre><code>{ format!("redis-cli -c -p {port}") }</code></pre>
                <p class="dim">
                    { "What you do here happens to the cluster itself: stop a node on the stage, \
                       and your clients notice. They keep running while you look at the past." }
                </p>
            }
            <h3>{ "Redirects" }</h3>
            if props.redirects.is_empty() {
                <p class="dim">{ "No client has been redirected yet." }</p>
            } else {
                <ul class="redirects">{ for props.redirects.iter().rev().map(redirect) }</ul>
            }
          </div>
        </main>
    }
}

fn redirect(entry: &Redirected) -> Html {
    let by = entry.by.as_ref().map_or_else(String::new, |by| format!("by {by}, "));
    html! {
        <li key={entry.position}>
            <code>{ &entry.text }</code>
            <span class="dim">{ format!("{by}at {}", format_time(entry.elapsed)) }</span>
        </li>
    }
}

/// Describes the state of the connection, the number of clients, and whether the clock is paused.
fn status(far_end: ConnectionStatus, served: Option<&ServedStatus>) -> String {
    match (far_end, served) {
        (ConnectionStatus::Disconnected { retry_s }, _) => {
            format!("The server does not answer. The page tries again in {retry_s} s.")
        }
        (ConnectionStatus::Connecting, _) | (ConnectionStatus::Connected, None) => {
            "Connecting to the server ...".to_owned()
        }
        (ConnectionStatus::Connected, Some(served)) => {
            let clients = match served.clients {
                0 => "No client is connected".to_owned(),
                1 => "1 client is connected".to_owned(),
                count => format!("{count} clients are connected"),
            };
            match served.clock {
                Clock::Running => format!("{clients}."),
                Clock::Paused => format!("{clients}. The clock is paused: they wait."),
            }
        }
    }
}
