//! Follows a client's command through the trace: around a circle of redirects, and to the replicas.

use hashslot_base::{ActorId, Time};
use hashslot_sim::client::{ClientNote, Endpoint, Recovery};
use hashslot_sim::event::{Event, EventKind, PacketSummary, ReplicationPart};

use super::StopKind;

/// Detects a circle of redirects, of which only the first round is told.
#[derive(Clone, Debug, Default)]
pub(super) struct Circles {
    /// The commands that have no final answer yet.
    calls: Vec<Call>,
}

#[derive(Clone, Debug)]
struct Call {
    client: ActorId,
    asked: Endpoint,
    redirected_by: Vec<Endpoint>,
    is_circle: bool,
}

impl Circles {
    /// Reads a note of `client`. Returns `None` if it only repeats a circle.
    pub fn follow(&mut self, client: ActorId, note: &ClientNote) -> Option<StopKind> {
        let call = self.calls.iter_mut().find(|call| call.client == client);
        match (note, call) {
            (
                ClientNote::Answered { .. } | ClientNote::Failed { then: Recovery::GivesUp, .. },
                _,
            ) => {
                self.calls.retain(|call| call.client != client);
            }
            (_, Some(call)) if call.is_circle => return None,
            (&ClientNote::Asked { node, .. }, Some(call)) => call.asked = node,
            (&ClientNote::Asked { node: asked, .. }, None) => {
                self.calls.push(Call {
                    client,
                    asked,
                    redirected_by: Vec::new(),
                    is_circle: false,
                });
            }
            (ClientNote::Redirected { to, .. }, Some(call)) => {
                call.redirected_by.push(call.asked);
                call.is_circle = call.redirected_by.contains(to);
                if call.is_circle {
                    return Some(StopKind::Circle);
                }
            }
            _ => {}
        }
        Some(StopKind::Notable)
    }
}

/// The way of the last write from a client to the replicas.
///
/// The replication stream also carries PINGs and the workload's writes. The trace does not link a
/// write to its request, but a master propagates it at the instant of its arrival.
#[derive(Clone, Debug, Default)]
pub(super) enum Propagation {
    #[default]
    Idle,
    Requested {
        client: ActorId,
    },
    Executed {
        master: ActorId,
        at: Time,
    },
    Sent {
        master: ActorId,
        offset: u64,
        received_by: Vec<ActorId>,
    },
}

impl Propagation {
    /// Begins to follow the command in `note`, if it is a write.
    pub fn note_request(&mut self, client: ActorId, note: &ClientNote) {
        if let ClientNote::Asked { args, .. } = note
            && hashslot_node::spec_of(args).is_some_and(|spec| spec.is_write())
        {
            *self = Propagation::Requested { client };
        }
    }

    /// Returns the kind of stop if the write leaves its master in `event`, or reaches a replica.
    pub fn follow(&mut self, event: &Event) -> Option<StopKind> {
        let owner = event.id.owner;
        match (&mut *self, &event.kind) {
            (Propagation::Requested { client }, EventKind::Received { from, .. })
                if *from == Some(*client) =>
            {
                *self = Propagation::Executed { master: owner, at: event.at };
                None
            }
            (Propagation::Executed { master, at }, EventKind::Sent { what, .. })
                if (*master, *at) == (owner, event.at) =>
            {
                let offset = stream_offset(what)?;
                *self = Propagation::Sent { master: owner, offset, received_by: Vec::new() };
                Some(StopKind::WriteSent)
            }
            (
                Propagation::Sent { master, offset, received_by },
                EventKind::Received { from, what, .. },
            ) if *from == Some(*master) && stream_offset(what) >= Some(*offset) => {
                (!received_by.contains(&owner)).then(|| {
                    received_by.push(owner);
                    StopKind::WriteReceived
                })
            }
            _ => None,
        }
    }
}

/// The offset at the end of a packet of the replication stream; `None` for any other packet.
pub(crate) fn stream_offset(packet: &PacketSummary) -> Option<u64> {
    match *packet {
        PacketSummary::Replication { part: ReplicationPart::Command, offset } => Some(offset),
        _ => None,
    }
}
