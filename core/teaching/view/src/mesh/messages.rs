//! The bus messages on the mesh: those on their way, and the one that is open.
//!
//! A message takes a fraction of a millisecond. It is drawn as if it had left earlier, so that it
//! arrives at its true time, and no node knows anything before its message is there.

use std::fmt;

use hashslot_base::{ActorId, EventId, SimDuration, SlotRange, Time};
use hashslot_node::{Body, Flags, Gossip, Kind, Message, Opinion, Version};
use hashslot_sim::Session;
use hashslot_sim::session::bus_capture::{BusDelivery, capture};
use serde::{Deserialize, Serialize};

use super::news::{Knowledge, NewsKind, Spread};
use super::port_of;
use crate::stage::Ports;

/// The simulated time for which a message is drawn on its way.
const FLIGHT: SimDuration = SimDuration::from_millis(500);
/// With more nodes than this, only a sample of the messages without the news is drawn.
const ALL_FLIGHTS_NODES_MAX: usize = 8;
const FLIGHTS_MAX: usize = 40;

/// The identity of a bus message: its `Received` event, with the time that a replay needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MessageId {
    /// The time of arrival.
    pub at: Time,
    /// The event of the arrival.
    pub event: EventId,
}

impl MessageId {
    /// Parses the `Display` form, which an element of the picture carries as an attribute.
    pub fn parse(text: &str) -> Option<MessageId> {
        let mut parts = text.split('-');
        let at = Time::from_micros(parts.next()?.parse().ok()?);
        let owner = ActorId(parts.next()?.parse().ok()?);
        Some(MessageId { at, event: EventId { owner, count: parts.next()?.parse().ok()? } })
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        let EventId { owner, count } = self.event;
        write!(formatter, "{}-{}-{count}", self.at.micros(), owner.0)
    }
}

/// A message on its way.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct BusFlight {
    /// The message.
    pub id: MessageId,
    /// The sender's port.
    pub from: u16,
    /// The receiver's port.
    pub to: u16,
    /// The part of the way that lies behind it, from 0 to 1.
    pub progress: f64,
    /// Whether it carries the news to a node that does not know it.
    pub has_news: bool,
}

/// The contents of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenedMessage {
    /// The message.
    pub id: MessageId,
    /// Its type.
    pub kind: Kind,
    /// The sender's port.
    pub from: u16,
    /// The receiver's port.
    pub to: u16,
    /// Its size on the wire of Redis 7.0.
    pub bytes: u64,
    /// Whether the sender is a later server, which adds extensions that are not counted.
    pub has_extensions: bool,
    /// Whether the sender is a master. A replica sends the epoch and the slots of its master.
    pub is_from_master: bool,
    /// The config epoch in the header.
    pub epoch: u64,
    /// The slots in the header.
    pub slots: Vec<SlotRange>,
    /// The node that a FAIL or an UPDATE names.
    pub subject: Option<u16>,
    /// The gossip section.
    pub gossip: Vec<GossipEntry>,
}

/// The sender's view of another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GossipEntry {
    /// The node's port.
    pub port: u16,
    /// Its flag.
    pub opinion: Opinion,
    /// The age of its last pong. The wire has whole seconds.
    pub pong_age_s: Option<u64>,
    /// Whether this entry is the news.
    pub is_news: bool,
}

impl Spread<'_> {
    fn is_in_entry(&self, entry: &Gossip) -> bool {
        entry.id == self.id
            && match self.kind {
                NewsKind::Joined | NewsKind::Returned => true,
                NewsKind::Failure => entry.flags.any(Flags::PFAIL.with(Flags::FAIL)),
                NewsKind::Forgotten | NewsKind::Recovered | NewsKind::Owner(_) => false,
            }
    }

    fn is_in(&self, message: &Message) -> bool {
        let header = &message.header;
        let is_from_subject = header.sender == self.id;
        let is_direct = match (self.kind, &message.body) {
            // A PING from an unknown node is answered, but adds nobody to a table.
            (NewsKind::Joined | NewsKind::Returned, Body::Meet(_) | Body::Pong(_))
            | (NewsKind::Recovered, Body::Pong(_)) => is_from_subject,
            (NewsKind::Failure, Body::Fail(failed)) => *failed == self.id,
            (NewsKind::Forgotten, _) => header.forgotten.iter().any(|(id, _)| *id == self.id),
            (NewsKind::Owner(_), Body::Update(update)) => update.id == self.id,
            (NewsKind::Owner(slot), _) => is_from_subject && header.slots.contains(slot),
            _ => false,
        };
        is_direct || message.gossip().iter().any(|entry| self.is_in_entry(entry))
    }
}

pub(super) fn flights(session: &Session, spread: Option<&Spread>) -> Vec<BusFlight> {
    let now = session.now();
    let from = Time::ZERO + now.since(Time::ZERO).saturating_sub(FLIGHT);
    let deliveries = capture(session, from, now + FLIGHT);
    let all = deliveries.iter().filter_map(|delivery| flight(session, spread, delivery));

    // The sample depends only on the message, so that none appears or vanishes half way.
    let stride = session.world().servers().count().div_ceil(ALL_FLIGHTS_NODES_MAX).pow(2) as u64;
    let sample = all.filter(|one| one.has_news || one.id.at.micros().is_multiple_of(stride));
    sample.take(FLIGHTS_MAX).collect()
}

fn flight(session: &Session, spread: Option<&Spread>, delivery: &BusDelivery) -> Option<BusFlight> {
    let world = session.world();
    let arrival = match delivery.message.kind() {
        Kind::Publish | Kind::PublishShard => return None,
        // An answer is drawn after its PING, unless the receiver would then know too early.
        Kind::Pong if !delivery.changed => delivery.at + FLIGHT,
        _ => delivery.at,
    };
    if arrival <= world.now() || arrival > world.now() + FLIGHT {
        return None;
    }

    let mut has_news = false;
    if let Some(spread) = spread.filter(|spread| spread.is_in(&delivery.message)) {
        // The news must not be seen to leave a node that does not have it yet.
        if spread.knowledge(world, delivery.from) == Some(Knowledge::Unaware) {
            return None;
        }
        let receiver = spread.knowledge(world, delivery.event.owner);
        has_news = receiver.is_some_and(|knowledge| knowledge != Knowledge::Knows);
    }

    Some(BusFlight {
        id: MessageId { at: delivery.at, event: delivery.event },
        from: port_of(world, delivery.from)?,
        to: port_of(world, delivery.event.owner)?,
        progress: 1.0 - arrival.since(world.now()).micros() as f64 / FLIGHT.micros() as f64,
        has_news,
    })
}

/// Reads a message; `None` if this branch has no such message, or it has not left yet.
pub(super) fn open(
    session: &Session,
    spread: Option<&Spread>,
    id: MessageId,
) -> Option<OpenedMessage> {
    let world = session.world();
    if id.at > world.now() + FLIGHT || id.at < session.begins_at() {
        return None;
    }
    let delivery = capture(session, id.at, id.at).into_iter().find(|one| one.event == id.event)?;
    let message = &delivery.message;
    let sender = world.server(delivery.from)?;

    let ports = Ports::of(world);
    let clock_s = sender.clock(world.setup().epoch, id.at).seconds();
    let gossip = message.gossip().iter().map(|entry| GossipEntry {
        port: ports.get(entry.id).unwrap_or(entry.addr.port),
        opinion: opinion_in(entry.flags),
        pong_age_s: (entry.pong_received_s > 0)
            .then(|| clock_s.saturating_sub(entry.pong_received_s.into())),
        is_news: spread.is_some_and(|spread| spread.is_in_entry(entry)),
    });

    Some(OpenedMessage {
        id,
        kind: message.kind(),
        from: port_of(world, delivery.from)?,
        to: port_of(world, id.event.owner)?,
        bytes: message.wire_bytes(),
        has_extensions: sender.node.version() != Version::default(),
        is_from_master: message.header.master.is_none(),
        epoch: message.header.config_epoch,
        slots: message.header.slots.ranges(),
        subject: match &message.body {
            Body::Fail(failed) => ports.get(*failed),
            Body::Update(update) => ports.get(update.id),
            _ => None,
        },
        gossip: gossip.collect(),
    })
}

fn opinion_in(flags: Flags) -> Opinion {
    if flags.any(Flags::FAIL) {
        Opinion::Fail
    } else if flags.any(Flags::PFAIL) {
        Opinion::Pfail
    } else {
        Opinion::Ok
    }
}
