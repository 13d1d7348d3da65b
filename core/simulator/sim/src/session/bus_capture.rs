//! The whole bus messages of a short span of a run.
//!
//! The trace keeps only a summary of each packet. A run is deterministic, so a replay from the
//! nearest checkpoint recovers the rest.

use hashslot_base::{ActorId, EventId, SimDuration, Time};
use hashslot_node::SharedMessage;

use super::Session;
use crate::{Level, Trace};

/// A bus message that a node has read.
#[derive(Clone, Debug)]
pub struct BusDelivery {
    /// The `Received` event. Its owner is the receiver.
    pub event: EventId,
    /// The time of that event.
    pub at: Time,
    /// The sender.
    pub from: ActorId,
    /// Whether the message has changed the receiver's state.
    pub changed: bool,
    /// The message.
    pub message: SharedMessage,
}

/// Returns the bus messages that nodes read from `from` to `to`, both included. Beyond the end of
/// the branch, these are the messages that will arrive if no further step is taken.
pub fn capture(session: &Session, from: Time, to: Time) -> Vec<BusDelivery> {
    let branch = session.branch();
    let before = from.since(Time::ZERO).saturating_sub(SimDuration::from_micros(1));
    let mut replay = branch.at((Time::ZERO + before).max(branch.begins_at()));

    let mut trace = Trace::new(Level::Full);
    trace.bus_capture = Some(Vec::new());
    replay.play(&branch.script, to, &mut trace);
    if replay.world.now() < to {
        replay.world.run_until(to, &mut trace);
    }

    let mut deliveries = trace.bus_capture.unwrap_or_default();
    deliveries.retain(|delivery| delivery.at >= from);
    deliveries
}
