//! The recent redirects of external clients, picked out of their possibly very many commands.

use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_sim::client::{ClientNote, Redirect};
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::requests::RequestRecord;
use hashslot_sim::trace::Trace;
use serde::{Deserialize, Serialize};

use crate::clients::card_of;
use crate::names::Names;

/// A redirect sent to an external client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Redirected {
    /// The redirect's position in the trace.
    pub position: usize,
    /// The time since the cluster was formed.
    pub elapsed: SimDuration,
    /// The node that sent the redirect; `None` if the trace does not record traffic.
    pub by: Option<String>,
    /// The redirect's text: `MOVED 3999 127.0.0.1:7000`.
    pub text: String,
    /// The card of the client that got the redirect, if it is known.
    #[serde(default)]
    pub card: Option<String>,
}

/// The maximum number of redirects returned.
const SHOWN_MAX: usize = 8;
/// The maximum number of events scanned for redirects.
const SCANNED_MAX: usize = 20_000;

/// Returns the last redirects of external clients before trace position `until`, oldest first.
pub fn redirects_of(
    (trace, record): (&Trace, Option<&RequestRecord>),
    names: &Names,
    (outside, origin): (ActorId, Time),
    until: usize,
) -> Vec<Redirected> {
    let first = trace.start().max(until.saturating_sub(SCANNED_MAX));
    let found = |position: usize| {
        let event = trace.get(position).filter(|event| event.id.owner == outside)?;
        redirected((trace, record), names, origin, position, event)
    };
    let mut last: Vec<Redirected> =
        (first..until).rev().filter_map(found).take(SHOWN_MAX).collect();
    last.reverse();
    last
}

fn redirected(
    (trace, record): (&Trace, Option<&RequestRecord>),
    names: &Names,
    origin: Time,
    position: usize,
    event: &Event,
) -> Option<Redirected> {
    let EventKind::Client(note) = &event.kind else { return None };
    let ClientNote::Redirected { kind, slot, to, host, .. } = &**note else { return None };
    let kind = match kind {
        Redirect::Moved => "MOVED",
        Redirect::Ask => "ASK",
    };
    let to = match host {
        Some(host) => format!("{host}:{}", to.port()),
        None => to.to_string(),
    };
    let arrival = event.cause.and_then(|cause| trace.find(cause));
    let (by, card) = match arrival.map(|event| &event.kind) {
        Some(&EventKind::Received { from: Some(from), conn, .. }) => {
            (Some(names.actor(from).to_owned()), card_of(record, conn))
        }
        _ => (None, None),
    };
    let text = format!("{kind} {slot} {to}");
    Some(Redirected { position, elapsed: event.at.since(origin), by, text, card })
}
