//! Deprecated `Network` methods that let a caller carry heartbeats; they need private fields.

#![allow(deprecated, missing_docs)]

use hashslot_base::{ActorId, ConnId, Time};
use hashslot_node::Service;

use super::pipe::{Segment, SegmentTimes};
use super::{Network, find};
use crate::network::connection::{Side, Socket, SocketId, SocketState};
use crate::network::paths::Delay;
use crate::scheduler::{Due, NetDue, Queue};

#[doc(hidden)]
impl Network {
    /// Returns the delay between any two nodes; `None` if a segment is in flight or the network has
    /// a fault.
    #[deprecated(note = "internal to the simulator")]
    pub fn calm_delay(&self) -> Option<Delay> {
        if self.slab.is_empty() { self.paths.fault_free_delay() } else { None }
    }

    /// Returns the acceptor of a bus link and its connection ID, if the link is open and idle in
    /// both directions.
    #[deprecated(note = "internal to the simulator")]
    pub fn calm_link(&self, opener: ActorId, conn: ConnId, now: Time) -> Option<(ActorId, ConnId)> {
        let table = &self.tables[usize::from(opener.0)];
        let place = table.held(conn).filter(|place| place.side == Side::Opener)?;
        let is_bus = table.get(place.key)?.service == Service::Bus;
        let (near, far) = self.ends(place)?;
        let flows = |end: &Socket| end.state == SocketState::Open && end.pipe.is_free(now);
        (is_bus && flows(near) && flows(far)).then_some((far.actor, far.conn))
    }

    /// Returns whether `due` is a stale timer that will do nothing. It stays stale while nothing is
    /// in flight and no connection is opened.
    #[deprecated(note = "internal to the simulator")]
    pub fn is_void(&self, due: NetDue) -> bool {
        match due {
            NetDue::Flush(place) | NetDue::Retry(place) => {
                self.ends(place).is_none_or(|(end, _)| end.pipe.is_idle())
            }
            NetDue::SynRetry(key) => {
                let opener = self.ends(SocketId { key, side: Side::Opener });
                opener.is_none_or(|(end, _)| end.state == SocketState::Open)
            }
            NetDue::SynArrives(_)
            | NetDue::Established(_)
            | NetDue::Refused(_)
            | NetDue::Arrives(_)
            | NetDue::Reset(_) => false,
        }
    }

    /// Returns the actor that `due` may cause to act; `None` for handshake events and removed
    /// connections.
    #[deprecated(note = "internal to the simulator")]
    pub fn acts_on(&self, due: NetDue) -> Option<ActorId> {
        let place = match due {
            NetDue::Arrives(place) => place.opposite(),
            NetDue::Flush(place) | NetDue::Retry(place) | NetDue::Reset(place) => place,
            NetDue::SynArrives(_)
            | NetDue::SynRetry(_)
            | NetDue::Established(_)
            | NetDue::Refused(_) => return None,
        };
        Some(self.ends(place)?.0.actor)
    }

    /// Updates a link after fast-forward, given the last heartbeat sent by its opener (`there`) and
    /// by its acceptor (`back`).
    #[deprecated(note = "internal to the simulator")]
    pub fn resume_link(
        &mut self,
        (opener, conn): (ActorId, ConnId),
        there: Option<SegmentTimes>,
        back: Option<SegmentTimes>,
    ) {
        let Some(place) = self.tables[usize::from(opener.0)].held(conn) else { return };
        let Some(connection) = find(&mut self.tables, place.key) else { return };
        let (near, far) = connection.pair_mut(place.side);
        let latency = |from, to| self.paths.delay(from, to).latency;
        near.pipe.resume(there, back, latency(far.actor, near.actor));
        far.pipe.resume(back, there, latency(near.actor, far.actor));
    }

    /// Puts a segment that is still in flight after fast-forward back on its connection and
    /// schedules its arrival.
    #[deprecated(note = "internal to the simulator")]
    pub fn put_on_way(
        &mut self,
        (from, conn): (ActorId, ConnId),
        segment: Segment,
        (at, sequence): (Time, u64),
        queue: &mut Queue,
    ) {
        let Some(place) = self.tables[usize::from(from.0)].held(conn) else { return };
        let Some(connection) = find(&mut self.tables, place.key) else { return };
        connection.end_mut(place.side).pipe.put_in_flight(segment, &mut self.slab);
        queue.put_back(at, sequence, Due::Net(NetDue::Arrives(place)));
    }
}
