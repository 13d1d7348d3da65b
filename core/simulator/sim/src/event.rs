//! Events: the timestamped, causally linked records of a run.
//!
//! Event IDs are counted per owner whether or not the event is recorded, so a replay assigns the
//! same IDs. A cause is an earlier event; a fact without a cause was triggered by a timer. Events
//! are numerous and therefore small: large or rare payloads are boxed, and messages are summarised.

use hashslot_base::{ActorId, ConnId, EventId, NodeId, Time};
use hashslot_node::{Body, Fact, Kind, Message, Packet, ReplMessage, Service};
use serde::{Deserialize, Serialize};

use crate::checker::hazard::Hazard;
use crate::client::{ClientNote, Endpoint};
use crate::step::Step;

/// One record in a trace: what happened, when, and its cause.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// The owning actor and its sequence number for this event.
    pub id: EventId,
    /// The simulated time of the event.
    pub at: Time,
    /// The event that caused this one, if any.
    pub cause: Option<EventId>,
    /// For an arrival: whether the receiver recorded a fact other than a rejection or a mere log
    /// line.
    pub changed: bool,
    /// The type and payload of the event.
    pub kind: EventKind,
}

/// The type and payload of an event.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum EventKind {
    /// A step was applied.
    Step(Box<Step>),
    /// A step was rejected; the text is a hint for the user.
    Refused(Box<str>),
    /// A process or its machine changed state.
    Life(Lifecycle),
    /// The owner began to open a connection to `addr`, where the node `to` listens.
    Connecting { conn: ConnId, to: Option<ActorId>, addr: Endpoint, service: Service },
    /// The owner accepted a connection.
    Accepted { conn: ConnId, from: Option<ActorId>, service: Service },
    /// An outgoing connection was established.
    LinkUp { conn: ConnId, to: Option<ActorId> },
    /// An outgoing connection attempt failed.
    LinkRefused { conn: ConnId },
    /// The peer closed or reset the connection.
    LinkClosed { conn: ConnId, by: Option<ActorId> },
    /// The owner closed the connection.
    Closed { conn: ConnId, to: Option<ActorId> },
    /// The owner sent a packet.
    Sent { conn: ConnId, to: Option<ActorId>, what: PacketSummary },
    /// The owner received a packet.
    Received { conn: ConnId, from: Option<ActorId>, what: PacketSummary },
    /// The network lost a segment in transit.
    Lost { from: ActorId, to: ActorId, what: PacketSummary, why: LossReason },
    /// The network is holding a segment back at its sender.
    Held { from: ActorId, to: ActorId, what: PacketSummary, why: HoldReason },
    /// A node recorded a fact.
    Fact(Box<Fact>),
    /// A client recorded a note.
    Client(Box<ClientNote>),
    /// The checker found a hazard: behaviour that Redis permits but that harms applications.
    Hazard(Box<Hazard>),
}

/// A state change of a process or its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lifecycle {
    /// The process started.
    Started,
    /// The process failed to start because its nodes.conf could not be parsed.
    Failed,
    /// The process exited by itself.
    Exited,
    /// The process was killed; its machine stays up.
    Killed,
    /// The machine crashed.
    Crashed,
    /// The process was paused.
    Paused,
    /// The paused process was resumed.
    Resumed,
    /// The process failed to start because it cannot read the data on its disk.
    Incompatible {
        /// The RDB version of that data.
        rdb_version: u16,
    },
}

/// A summary of a packet, as stored in the trace.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum PacketSummary {
    /// A bus message without a subject node; `epoch` is the sender's current epoch.
    Bus { kind: Kind, epoch: u32 },
    /// A FAIL or UPDATE message, which has a subject node.
    News(Box<SubjectMessage>),
    /// A replication message: its type and the offset it carries (0 if none).
    Replication { part: ReplicationPart, offset: u64 },
    /// RESP traffic between a client and a server, with its size.
    Client { bytes: u32 },
    /// A TCP FIN.
    End,
}

/// A summary of a FAIL or UPDATE bus message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SubjectMessage {
    /// The message type.
    pub kind: Kind,
    /// The node that the message is about.
    pub about: NodeId,
    /// The sender's current epoch for FAIL; the subject's config epoch for UPDATE.
    pub epoch: u64,
}

/// The type of a replication message ([`ReplMessage`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicationPart {
    /// The replica's PING during the handshake.
    Ping,
    /// The reply to the handshake's PING.
    Pong,
    /// AUTH with `masterauth`.
    Auth,
    /// An authentication error from the master.
    Denied,
    /// The master is itself a replica and currently has no replication stream to serve.
    NoStream,
    /// REPLCONF listening-port.
    Port,
    /// REPLCONF capa.
    Capa,
    /// The OK reply to a handshake command.
    Ok,
    /// A keepalive newline to a replica that is waiting for its snapshot.
    Newline,
    /// PSYNC, with or without FAILOVER.
    Psync,
    /// The `+FULLRESYNC` reply to PSYNC.
    FullResync,
    /// The RDB snapshot of a full resynchronization.
    Snapshot,
    /// The `+CONTINUE` reply to PSYNC.
    Continue,
    /// Commands of the replication stream.
    Command,
    /// REPLCONF ACK.
    Ack,
}

/// The reason a segment was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LossReason {
    /// The path is cut; the segment will be retransmitted.
    Cut,
    /// A machine is down; the segment will be retransmitted.
    MachineDown,
    /// A message filter dropped it; there is no retransmission.
    Filtered,
}

/// The reason a segment is held back at its sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HoldReason {
    /// Nagle's algorithm: an earlier small segment is still unacknowledged.
    Nagle,
    /// An earlier segment is being retransmitted.
    Retransmission,
}

impl EventKind {
    /// Returns whether this is packet traffic, which only a full trace records.
    pub fn is_traffic(&self) -> bool {
        matches!(self, EventKind::Sent { .. } | EventKind::Received { .. } | EventKind::Held { .. })
    }

    /// Estimates the heap memory owned by the event, in bytes.
    pub fn heap_bytes(&self) -> usize {
        match self {
            EventKind::Step(_) => size_of::<Step>(),
            EventKind::Refused(text) => text.len(),
            EventKind::Fact(_) => size_of::<Fact>(),
            EventKind::Hazard(_) => size_of::<Hazard>(),
            EventKind::Client(note) => {
                let args: &[_] = match &**note {
                    ClientNote::Asked { args, .. } => args,
                    _ => &[],
                };
                size_of::<ClientNote>() + args.iter().map(|arg| arg.len() + 32).sum::<usize>()
            }
            EventKind::Sent { what, .. }
            | EventKind::Received { what, .. }
            | EventKind::Lost { what, .. }
            | EventKind::Held { what, .. } => match what {
                PacketSummary::News(_) => size_of::<SubjectMessage>(),
                PacketSummary::Bus { .. }
                | PacketSummary::Replication { .. }
                | PacketSummary::Client { .. }
                | PacketSummary::End => 0,
            },
            EventKind::Life(_)
            | EventKind::Connecting { .. }
            | EventKind::Accepted { .. }
            | EventKind::LinkUp { .. }
            | EventKind::LinkRefused { .. }
            | EventKind::LinkClosed { .. }
            | EventKind::Closed { .. } => 0,
        }
    }
}

impl PacketSummary {
    /// Summarises a packet.
    pub fn of(packet: &Packet) -> PacketSummary {
        match packet {
            Packet::Bus(message) => PacketSummary::of_bus(message),
            Packet::Replication(part) => PacketSummary::of_replication(part),
            Packet::Client(bytes) => {
                PacketSummary::Client { bytes: saturating_u32(bytes.len() as u64) }
            }
        }
    }

    fn of_bus(message: &Message) -> PacketSummary {
        let kind = message.kind();
        let news =
            |about, epoch| PacketSummary::News(Box::new(SubjectMessage { kind, about, epoch }));
        match &message.body {
            Body::Fail(about) => news(*about, message.header.current_epoch),
            Body::Update(update) => news(update.id, update.config_epoch),
            Body::Ping(_)
            | Body::Pong(_)
            | Body::Meet(_)
            | Body::AuthRequest
            | Body::AuthAck
            | Body::MfStart
            | Body::Publish(_)
            | Body::PublishShard(_) => {
                PacketSummary::Bus { kind, epoch: saturating_u32(message.header.current_epoch) }
            }
        }
    }

    fn of_replication(part: &ReplMessage) -> PacketSummary {
        let (part, offset) = match part {
            ReplMessage::Ping => (ReplicationPart::Ping, 0),
            ReplMessage::Pong => (ReplicationPart::Pong, 0),
            ReplMessage::Auth(_) => (ReplicationPart::Auth, 0),
            ReplMessage::Denied => (ReplicationPart::Denied, 0),
            ReplMessage::NoStream => (ReplicationPart::NoStream, 0),
            ReplMessage::Port { .. } | ReplMessage::Announce { .. } => (ReplicationPart::Port, 0),
            ReplMessage::Capa => (ReplicationPart::Capa, 0),
            ReplMessage::Ok => (ReplicationPart::Ok, 0),
            ReplMessage::Newline => (ReplicationPart::Newline, 0),
            ReplMessage::Psync { want } => {
                (ReplicationPart::Psync, want.map_or(0, |(_, offset)| offset))
            }
            ReplMessage::Swap { offset, .. } => (ReplicationPart::Psync, *offset),
            ReplMessage::FullResync { offset, .. } | ReplMessage::SlowFullResync { offset, .. } => {
                (ReplicationPart::FullResync, *offset)
            }
            ReplMessage::Transferred { .. } => (ReplicationPart::Snapshot, 0),
            ReplMessage::Snapshot { offset, .. } => (ReplicationPart::Snapshot, *offset),
            ReplMessage::Continue { .. } => (ReplicationPart::Continue, 0),
            ReplMessage::Commands(entries) => {
                (ReplicationPart::Command, entries.last().map_or(0, |entry| entry.end))
            }
            ReplMessage::Ack { offset } => (ReplicationPart::Ack, *offset),
        };
        PacketSummary::Replication { part, offset }
    }
}

fn saturating_u32(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_fits_in_64_bytes() {
        assert!(size_of::<Event>() <= 64, "{}", size_of::<Event>());
    }
}
