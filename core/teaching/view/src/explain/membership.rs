//! Causal rules for facts about handshakes, known nodes and bus links.

use hashslot_base::ActorId;
use hashslot_node::Fact;
use hashslot_sim::event::{Event, EventKind, PacketSummary};

use crate::lookback::Lookback;

pub(super) fn reason(back: &Lookback, event: &Event, fact: &Fact) -> Option<usize> {
    match fact {
        Fact::HandshakeStarted { .. } => {
            back.handshake(bus_sender(back, event)?, back.names.actor(back.owner))
        }
        Fact::HandshakeRefused { with } | Fact::HandshakeExpired { with } => {
            back.handshake(back.owner, &back.names.addr_at(*with, event.at))
        }
        Fact::PeerLearned { peer, from: None } => {
            back.handshake(back.owner, &back.names.node(*peer))
        }
        Fact::PeerLearned { peer, from: Some(from) } => back.introduction(*peer, *from),
        Fact::PeerIdMismatch { peer, .. } => {
            let peer = back.names.actor_of(*peer)?;
            back.new_id_of(peer).max(back.move_of(peer))
        }
        Fact::AddressChanged { peer, .. } => back.move_of(back.names.actor_of(*peer)?),
        Fact::PeerForgotten { peer } => back.last_fact(
            bus_sender(back, event)?,
            |fact| matches!(fact, Fact::PeerForgotten { peer: of } if of == peer),
        ),
        Fact::LinkDropped { peer, .. }
        | Fact::LinkRefused { peer }
        | Fact::AddressRefused { peer, .. }
        | Fact::LinkLost { peer } => back.outage_of(*peer),
        _ => None,
    }
}

/// The sender of the bus message that caused `event`; `None` if a command caused it.
fn bus_sender(back: &Lookback, event: &Event) -> Option<ActorId> {
    match back.trace.find(event.cause?)?.kind {
        EventKind::Received { from, what: PacketSummary::Bus { .. }, .. } => from,
        _ => None,
    }
}
