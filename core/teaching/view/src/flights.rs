//! Flights: the messages in transit during a time window, for animation.
//!
//! Most messages are heartbeats that change nothing, so the user chooses to see none, those that
//! changed the receiver's state, or all. Messages lost to a partition are included: they depart but
//! never arrive.

use hashslot_base::{ActorId, ConnId, SimDuration, Time};
use hashslot_sim::event::{Event, EventKind, PacketSummary};
use hashslot_sim::requests::RequestRecord;
use hashslot_sim::trace::Trace;
use serde::{Deserialize, Serialize};

use crate::clients::card_of;
use crate::events::named;
use crate::names::Names;

/// The filter that selects the in-flight messages drawn on the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Traffic {
    /// No messages.
    Quiet,
    /// Messages that changed the receiver's state.
    #[default]
    News,
    /// All messages.
    All,
}

/// A message in transit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flight {
    /// The sender's name.
    pub from: String,
    /// The receiver's name.
    pub to: String,
    /// The message's label: `PING`, `FAIL`, `AUTH-REQUEST`, `replication command`, `command`.
    pub what: String,
    /// The departure time, since the cluster was formed.
    pub left: SimDuration,
    /// The arrival time, since the cluster was formed; `None` if the message was lost.
    pub arrived: Option<SimDuration>,
    /// The card of the real client that is the sender or the receiver, if it is known.
    #[serde(default)]
    pub card: Option<String>,
}

/// The maximum number of flights returned; more would be unreadable.
const FLIGHTS_MAX: usize = 400;
/// The maximum number of external clients' messages that are animated even if they changed no
/// state. Users want to see their own commands, but not a flood.
const EXTERNAL_MAX: usize = 16;

/// Returns the messages that arrived or were lost in `(after, until]`, filtered by `traffic`.
/// `outside` is the actor that represents external clients, and `record` tells them apart.
pub fn flights_of(
    (trace, record): (&Trace, Option<&RequestRecord>),
    names: &Names,
    (origin, outside): (Time, Option<ActorId>),
    (after, until): (Time, Time),
    traffic: Traffic,
) -> Vec<Flight> {
    if traffic == Traffic::Quiet {
        return Vec::new();
    }
    let instant = SimDuration::from_micros(1);
    let window = trace.at(after + instant)..trace.at(until + instant);
    let mut room = EXTERNAL_MAX;
    let mut is_shown = |event: &Event| {
        if event.changed || traffic == Traffic::All {
            return true;
        }
        let is_outside = outside.is_some() && involves(event, outside) && room > 0;
        room -= usize::from(is_outside);
        is_outside
    };
    let events = window.filter_map(|position| trace.get(position));
    let shown = events.filter(|event| is_shown(event));
    let with_card = |event: &Event| {
        let conn = outside.and_then(|outside| connection_of(trace, event, outside));
        let card = conn.and_then(|conn| card_of(record, conn));
        Some(Flight { card, ..flight(trace, names, origin, event)? })
    };
    shown.filter_map(with_card).take(FLIGHTS_MAX).collect()
}

/// Returns the connection on which `party` received or sent the message that arrives in `event`.
fn connection_of(trace: &Trace, event: &Event, party: ActorId) -> Option<ConnId> {
    let own = if event.id.owner == party { event } else { trace.find(event.cause?)? };
    match own.kind {
        EventKind::Received { conn, .. } | EventKind::Sent { conn, .. } => {
            (own.id.owner == party).then_some(conn)
        }
        _ => None,
    }
}

/// Whether `event` is the arrival of a message to or from the given actor.
fn involves(event: &Event, party: Option<ActorId>) -> bool {
    match event.kind {
        EventKind::Received { from, .. } => from == party || Some(event.id.owner) == party,
        _ => false,
    }
}

fn flight(trace: &Trace, names: &Names, origin: Time, event: &Event) -> Option<Flight> {
    let (from, to, what, arrived) = match &event.kind {
        EventKind::Received { from, what, .. } => ((*from)?, event.id.owner, what, Some(event.at)),
        EventKind::Lost { from, to, what, .. } => (*from, *to, what, None),
        _ => return None,
    };
    let sent = event.cause.and_then(|cause| trace.find(cause)).filter(|sent| {
        sent.id.owner == from
            && matches!(sent.kind, EventKind::Sent { .. } | EventKind::Held { .. })
    });
    let left = sent.map_or(event.at, |sent| sent.at);
    Some(Flight {
        from: names.actor(from).to_owned(),
        to: names.actor(to).to_owned(),
        what: kind_of(what, names, from, sent),
        left: left.since(origin),
        arrived: arrived.map(|at| at.since(origin)),
        card: None,
    })
}

/// Returns a message's label. RESP traffic is a `reply` if a node sent it on a connection that it
/// accepted, and otherwise a `command`.
fn kind_of(what: &PacketSummary, names: &Names, from: ActorId, sent: Option<&Event>) -> String {
    let is_caller = sent.is_some_and(
        |sent| matches!(sent.kind, EventKind::Sent { conn, .. } if !conn.is_accepted()),
    );
    match what {
        PacketSummary::Client { .. } if names.is_node(from) && !is_caller => "reply".to_owned(),
        PacketSummary::Client { .. } => "command".to_owned(),
        other => named(other),
    }
}
