//! One direction of a TCP connection: computes when its segments arrive.
//!
//! The rules follow Linux, as far as they affect a Redis Cluster:
//! 1. Segments arrive in send order: jitter delays but never reorders.
//! 2. A segment lost to a cut is retransmitted after 200 ms, with the interval doubling up to two
//!    minutes; later writes queue behind it. Loss therefore appears as delay. The sender gives up
//!    after 15 failed retransmissions (8 for an orphaned socket).
//! 3. Data whose ACK is lost counts as lost for its sender, which keeps sending for those 200 ms
//!    and then stalls until a retransmission is acknowledged. So a one-way cut soon stalls both
//!    directions.
//! 4. Nagle: without TCP_NODELAY, a small segment waits while an earlier one is unacknowledged. An
//!    ACK is piggybacked on the next data in the opposite direction, or sent alone after 40 ms.
//! 5. All output for a connection from one event loop iteration leaves in one write and arrives
//!    together (Redis 7.0, `cluster.c: clusterSendMessage, clusterWriteHandler`), so Nagle delays
//!    only the output of later iterations.
//!
//! Only observable behaviour is simulated. An ACK is a stored time rather than a packet, and a
//! timer exists only while data waits for it. On a fault-free path a segment costs one queue entry.
//!
//! Simplifications: no windows or congestion control; held segments leave together; data queued
//! behind a retransmission leaves with it; a sender with nothing to write does not count its failed
//! retransmissions.

use hashslot_base::{Dice, EventId, Span, Time};
use hashslot_node::Packet;

use crate::network::connection::Place;
use crate::network::slab::{self, Line};
use crate::scheduler::{Due, NetDue, Queue};

/// The initial retransmission timeout (Linux: TCP_RTO_MIN).
const RETRY_FIRST: Span = Span::from_millis(200);
/// The maximum retransmission timeout (Linux: TCP_RTO_MAX).
const RETRY_LONGEST: Span = Span::from_secs(120);
/// The number of failed retransmissions after which an open connection is dropped (tcp_retries2).
const RETRIES_MAX: u8 = 15;
/// The retransmission limit for a socket that its process has closed (tcp_orphan_retries).
const ORPHAN_RETRIES_MAX: u8 = 8;
/// The delay of an ACK that cannot be piggybacked (TCP_DELACK_MIN).
const DELAYED_ACK: Span = Span::from_millis(40);

/// The data of one write to a connection.
#[derive(Clone, Debug)]
pub struct Segment {
    /// The payload.
    pub load: Load,
    /// The event of the write.
    pub sent: EventId,
}

/// The shared storage for the segments of all pipes.
pub type Yard = slab::Yard<Segment>;

/// The payload of a segment.
#[derive(Clone, Debug)]
pub enum Load {
    /// Application data.
    Packet(Packet),
    /// A FIN: the end of the stream.
    Fin,
}

/// Whether a socket uses Nagle's algorithm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nagle {
    /// A small segment waits until the previous one is acknowledged.
    On,
    /// TCP_NODELAY: segments are sent immediately.
    Off,
}

/// Whether a directed path delivers packets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// Packets are delivered.
    Open,
    /// Packets are lost: the path is cut or a machine is down.
    Shut,
}

/// The path conditions, RNG and event queue that a pipe needs in order to send.
pub struct Road<'a> {
    /// The sending end.
    pub place: Place,
    /// The state of the path to the receiver.
    pub forward: Way,
    /// The state of the reverse path, which carries the ACKs.
    pub back: Way,
    /// The minimum delay to the receiver.
    pub latency: Span,
    /// The maximum additional delay to the receiver.
    pub jitter: Span,
    /// The minimum delay of the reverse path.
    pub back_latency: Span,
    /// The RNG of the forward path.
    pub dice: &'a mut Dice,
    /// The event queue, for scheduling arrivals and timers.
    pub queue: &'a mut Queue,
}

/// The outcome of an attempt to send a pipe's waiting segments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passage {
    /// There was nothing to send.
    Idle,
    /// The segments are in flight and arrive at `arrival`.
    Sent { arrival: Time },
    /// The segments wait for an ACK (Nagle).
    Held,
    /// The segments were sent and lost.
    Lost,
    /// The segments are queued behind one that was lost, or whose ACK was lost.
    Behind,
}

/// The outcome of a retransmission timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retried {
    /// The timer was stale.
    Void,
    /// The retransmission was acknowledged, and the stream flows again.
    Resumed(Passage),
    /// The retransmission failed, and another is scheduled.
    Again,
    /// The retry limit was exceeded; the connection is dropped.
    GaveUp,
}

/// The owner of the sending socket, which determines the retry limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holder {
    /// A process has the socket open.
    Process,
    /// The socket is orphaned: its process has closed it.
    Nobody,
}

/// The time at which all sent data is acknowledged. A lost ACK is `Time::MAX`; only a
/// retransmission produces another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Ack(Time);

impl Ack {
    const LOST: Ack = Ack(Time::MAX);

    fn is_lost(self) -> bool {
        self == Ack::LOST
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Head {
    /// The oldest waiting segment was lost.
    Swallowed,
    /// All sent data has arrived, but its ACK was lost.
    Delivered,
}

#[derive(Clone, Copy, Debug)]
struct Stall {
    due: Time,
    retries: u8,
    head: Head,
}

/// One direction of a TCP connection.
#[derive(Clone, Debug)]
pub struct Pipe {
    /// The segments written but not yet delivered; the first `flying` are in flight.
    segments: Line,
    flying: u32,
    /// The number of scheduled arrivals to ignore, because the receiver crashed while they were in
    /// flight.
    void: u32,
    /// The arrival time of the last segment sent.
    arrival: Time,
    /// The send time of the oldest unacknowledged segment.
    oldest: Time,
    ack: Ack,
    stall: Option<Box<Stall>>,
    nagle: Nagle,
}

/// The send and arrival times of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passed {
    /// The time at which the segment was sent.
    pub sent: Time,
    /// The time at which the segment arrives.
    pub arrival: Time,
}

impl Pipe {
    /// Creates an idle pipe.
    pub fn new(nagle: Nagle) -> Pipe {
        Pipe {
            segments: Line::default(),
            flying: 0,
            void: 0,
            arrival: Time::ZERO,
            oldest: Time::ZERO,
            ack: Ack(Time::ZERO),
            stall: None,
            nagle,
        }
    }

    /// Prevents segments from arriving before `time`.
    pub fn not_before(&mut self, time: Time) {
        self.arrival = self.arrival.max(time);
    }

    /// Appends a segment to the send buffer, without sending it.
    pub fn push(&mut self, segment: Segment, yard: &mut Yard) {
        yard.push(&mut self.segments, segment);
    }

    /// Returns the last segment written, unless it is already in flight.
    pub fn last_waiting<'a>(&self, yard: &'a Yard) -> Option<&'a Segment> {
        if self.waiting() > 0 { yard.last(&self.segments) } else { None }
    }

    /// Iterates over the segments written but not yet delivered, oldest first.
    pub fn segments<'a>(&self, yard: &'a Yard) -> impl Iterator<Item = &'a Segment> + use<'a> {
        yard.iter(&self.segments)
    }

    /// Discards all undelivered segments, when the connection is removed.
    pub fn clear(&mut self, yard: &mut Yard) {
        yard.truncate(&mut self.segments, 0);
    }

    /// Sends the waiting segments, unless Nagle or a pending retransmission holds them back.
    pub fn pump(&mut self, road: &mut Road<'_>) -> Passage {
        if self.waiting() == 0 {
            return Passage::Idle;
        }
        if self.stall.is_some() {
            return Passage::Behind;
        }
        let now = road.queue.now();
        let has_nagle = self.nagle == Nagle::On;
        if self.ack.is_lost() && (has_nagle || now >= self.oldest + RETRY_FIRST) {
            self.stall(Head::Delivered, road.place, road.queue);
            return Passage::Behind;
        }
        if !self.ack.is_lost() && has_nagle && self.ack > Ack(now) {
            if self.oldest == now && road.forward == Way::Open {
                self.fly(self.waiting(), road);
                return Passage::Sent { arrival: self.arrival };
            }
            if self.waiting() == 1 {
                road.queue.push(self.ack.0, Due::Net(NetDue::Flush(road.place)));
            }
            return Passage::Held;
        }
        self.transmit(road)
    }

    /// Sends all waiting segments regardless of Nagle, as a FIN does.
    pub fn finish(&mut self, road: &mut Road<'_>) -> Passage {
        if self.stall.is_some() { Passage::Behind } else { self.transmit(road) }
    }

    /// Handles the retransmission timer.
    pub fn retry(&mut self, holder: Holder, road: &mut Road<'_>) -> Retried {
        let now = road.queue.now();
        let Some(mut stall) = self.stall.as_deref().copied().filter(|stall| stall.due == now)
        else {
            return Retried::Void;
        };
        match (road.forward, road.back) {
            (Way::Open, Way::Open) => {
                self.stall = None;
                self.ack = Ack(now);
                return Retried::Resumed(self.transmit(road));
            }
            (Way::Open, Way::Shut) if stall.head == Head::Swallowed => {
                stall.head = Head::Delivered;
                self.launch(1, road);
            }
            (Way::Open | Way::Shut, _) => {}
        }
        stall.retries += 1;
        let limit = match holder {
            Holder::Process => RETRIES_MAX,
            Holder::Nobody => ORPHAN_RETRIES_MAX,
        };
        if stall.retries > limit {
            return Retried::GaveUp;
        }
        stall.due = now + pause(stall.retries);
        road.queue.push(stall.due, Due::Net(NetDue::Retry(road.place)));
        self.stall = Some(Box::new(stall));
        Retried::Again
    }

    /// Removes the oldest in-flight segment on its arrival; `None` if it was lost in a crash.
    pub fn land(&mut self, yard: &mut Yard) -> Option<Segment> {
        if self.void > 0 {
            self.void -= 1;
            return None;
        }
        self.flying = self.flying.checked_sub(1).expect("an arrival belongs to a segment");
        yard.pop(&mut self.segments)
    }

    /// Applies an ACK for all delivered data, piggybacked on reverse traffic that arrives at `at`.
    pub fn acknowledge(&mut self, at: Time, place: Place, queue: &mut Queue) {
        if self.stall.is_some() || self.arrival > queue.now() {
            return;
        }
        if Ack(at) < self.ack {
            self.ack = Ack(at);
            if self.waiting() > 0 {
                queue.push(at, Due::Net(NetDue::Flush(place)));
            }
        }
    }

    /// Handles a cut of the reverse path: an ACK not yet sent is lost.
    pub fn on_way_back_cut(&mut self, back_latency: Span, now: Time) {
        if !self.ack.is_lost() && self.ack > Ack(now + back_latency) {
            self.ack = Ack::LOST;
            let earliest = now.micros().saturating_sub(DELAYED_ACK.micros());
            self.oldest = self.oldest.max(Time::from_micros(earliest));
        }
    }

    /// Handles both directions being open again: schedules a retransmission if the ACK was lost.
    pub fn on_healed(&mut self, place: Place, queue: &mut Queue) {
        if self.ack.is_lost() && self.stall.is_none() {
            self.stall(Head::Delivered, place, queue);
        }
    }

    /// Handles a crash of the receiving machine: the segments in flight are lost.
    pub fn on_receiver_crashed(&mut self, place: Place, queue: &mut Queue) {
        let swallowed = self.flying > 0;
        self.void += self.flying;
        self.flying = 0;
        if swallowed && self.stall.is_none() {
            self.stall(Head::Swallowed, place, queue);
        }
        self.on_way_back_cut(Span::ZERO, queue.now());
    }

    /// Handles a crash of the sending machine: segments in flight still arrive, and the rest are
    /// discarded.
    pub fn on_sender_crashed(&mut self, yard: &mut Yard) {
        yard.truncate(&mut self.segments, self.flying);
        self.stall = None;
        self.ack = Ack(Time::ZERO);
    }

    /// Returns whether the pipe has no segments and no pending retransmission.
    pub fn is_idle(&self) -> bool {
        self.segments.count() == 0 && self.stall.is_none()
    }

    /// Returns whether the pipe is idle and would send the next segment immediately.
    pub fn is_free(&self, now: Time) -> bool {
        let may_send = match self.nagle {
            Nagle::On => self.ack <= Ack(now),
            Nagle::Off => !self.ack.is_lost(),
        };
        self.is_idle() && self.arrival <= now && may_send
    }

    /// Rebuilds the pipe's state after fast-forward from the last segment sent on it (`last`) and
    /// on the reverse pipe (`back`), which carries an ACK.
    pub fn resume(&mut self, last: Option<Passed>, back: Option<Passed>, back_latency: Span) {
        if let Some(Passed { sent, arrival }) = last {
            (self.oldest, self.arrival) = (sent, arrival);
            self.ack = Ack(arrival + DELAYED_ACK + back_latency);
        }
        if let Some(back) = back.filter(|back| back.sent >= self.arrival) {
            self.ack = self.ack.min(Ack(back.arrival));
        }
    }

    /// Adds a segment that is already in flight; the caller schedules its arrival.
    pub fn put_on_way(&mut self, segment: Segment, yard: &mut Yard) {
        yard.push(&mut self.segments, segment);
        self.flying += 1;
    }

    fn waiting(&self) -> u32 {
        self.segments.count() - self.flying
    }

    fn transmit(&mut self, road: &mut Road<'_>) -> Passage {
        let now = road.queue.now();
        let count = self.waiting();
        if count == 0 {
            return Passage::Idle;
        }
        if !self.ack.is_lost() && self.ack <= Ack(now) {
            self.oldest = now;
        }
        if road.forward == Way::Shut {
            self.oldest = now;
            self.stall(Head::Swallowed, road.place, road.queue);
            return Passage::Lost;
        }
        self.launch(count, road);
        Passage::Sent { arrival: self.arrival }
    }

    /// Sends the next `count` waiting segments together, sampling their delay.
    fn launch(&mut self, count: u32, road: &mut Road<'_>) {
        let jitter = Span::from_micros(road.dice.below(road.jitter.micros() + 1));
        let now = road.queue.now();
        self.arrival = self.arrival.max(now + road.latency + jitter);
        self.fly(count, road);
        self.ack = match road.back {
            Way::Open => Ack(self.arrival + DELAYED_ACK + road.back_latency),
            Way::Shut => Ack::LOST,
        };
    }

    /// Schedules the next `count` waiting segments to arrive with the last one sent.
    fn fly(&mut self, count: u32, road: &mut Road<'_>) {
        for _ in 0..count {
            road.queue.push(self.arrival, Due::Net(NetDue::Arrives(road.place)));
            self.flying += 1;
        }
    }

    /// Stalls the pipe until a retransmission succeeds. Schedules the next future one in the
    /// back-off series of the oldest segment.
    fn stall(&mut self, head: Head, place: Place, queue: &mut Queue) {
        let mut retries = 0;
        let mut due = self.oldest + RETRY_FIRST;
        while due <= queue.now() {
            retries += 1;
            due = due + pause(retries);
        }
        queue.push(due, Due::Net(NetDue::Retry(place)));
        self.stall = Some(Box::new(Stall { due, retries, head }));
    }
}

/// Returns the retransmission timeout after `retries` failed attempts.
fn pause(retries: u8) -> Span {
    (RETRY_FIRST * (1 << retries.min(20))).min(RETRY_LONGEST)
}
