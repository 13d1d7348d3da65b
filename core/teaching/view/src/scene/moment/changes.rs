//! The part of a node's state that a fact has changed, or has left as it is for a reason.

use hashslot_base::{NodeId, Slot};
use hashslot_node::{Design, Fact, Opinion, VoteRefused};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::Event;
use serde::{Deserialize, Serialize};

use crate::scene::Context;
use crate::story::reaction;

/// The part of a node's state to which a moment points. Nodes are given by their ports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Change {
    /// The timer that waits for a PONG from `peer`.
    Timer { peer: u16 },
    /// The flag of `peer`, which was `before` if that is known. `told_by` has sent a FAIL message.
    Flag { peer: u16, before: Option<Opinion>, told_by: Option<u16> },
    /// The reports about `peer`.
    Reports { peer: u16 },
    /// The bus connection to `peer`.
    Connection { peer: u16, state: Connection },
    /// The entry for `peer` in the node's table.
    Entry { peer: u16, state: Entry },
    /// The role of `peer`: a replica of `master`, or else a master.
    Role { peer: u16, master: Option<u16> },
    /// The owner of `count` slots from `first` on, if the number is known.
    Owner { slots: Option<(Slot, u16)>, winner: Claim, loser: Option<Claim> },
    /// The node's own config epoch.
    Epoch(u64),
    /// The cluster state.
    Health,
    /// The node's election.
    Election,
    /// The node's vote.
    Vote,
    /// The reason for which the node has not voted.
    Refusal(VoteRefused),
    /// The node's replication link, or its offset.
    Stream,
}

/// A master's claim to slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// The master's port.
    pub port: u16,
    /// The config epoch of the claim.
    pub epoch: u64,
}

/// The way in which a bus connection has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Connection {
    /// The other side has closed it.
    Lost,
    /// Nobody listens.
    Refused,
    /// The node has closed it after a silence of this many milliseconds.
    Dropped(u64),
}

/// The state of an entry in a node's table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Entry {
    /// The node has only the address, and waits for an answer.
    Handshake,
    /// The handshake got no answer.
    Unanswered,
    /// The entry is new.
    Added,
    /// The entry is deleted, and gossip cannot bring it back for a while.
    Banned,
}

pub(super) fn of(context: &Context, position: usize, event: &Event, fact: &Fact) -> Vec<Change> {
    // A master that steps down does so for a claim, which explains more than the new role.
    let facts = reaction(context.history.trace, position);
    let claims = facts.filter(|other| matches!(other, Fact::SlotsMoved { .. }));
    let claims = claims.filter(|_| matches!(fact, Fact::BecameReplica { .. }));
    claims.chain([fact]).filter_map(|fact| of_fact(context, event, fact)).collect()
}

fn of_fact(context: &Context, event: &Event, fact: &Fact) -> Option<Change> {
    let port = |id: NodeId| context.ports.get(id);
    let port_at = |addr| context.port_at(endpoint_of(addr), event.at);
    let flag = |peer, before| Some(Change::Flag { peer: port(peer)?, before, told_by: None });
    let connection = |peer, state| Some(Change::Connection { peer: port(peer)?, state });
    let entry = |peer, state| Some(Change::Entry { peer, state });

    // The loser's epoch is still in this node's own table.
    let node = &context.world.server(event.id.owner)?.node;
    let claim = |id| Some(Claim { port: port(id)?, epoch: node.peer_view(id)?.config_epoch });
    let has_duels = !context.world.designs().has(Design::LastClaimWins);

    match *fact {
        Fact::PfailSet { peer, .. } | Fact::FailAssumed { peer } => flag(peer, None),
        Fact::FailSet { peer, .. } | Fact::PfailCleared { peer } => {
            flag(peer, Some(Opinion::Pfail))
        }
        Fact::FailCleared { peer, .. } => flag(peer, Some(Opinion::Fail)),
        Fact::FailKept { peer, .. } => flag(peer, None),
        Fact::FailHeard { peer, from } => {
            Some(Change::Flag { peer: port(peer)?, before: None, told_by: port(from) })
        }
        Fact::ReportAdded { peer, .. } | Fact::QuorumMissed { peer, .. } => {
            Some(Change::Reports { peer: port(peer)? })
        }

        Fact::LinkLost { peer } => connection(peer, Connection::Lost),
        Fact::LinkRefused { peer } | Fact::AddressRefused { peer, .. } => {
            connection(peer, Connection::Refused)
        }
        Fact::LinkDropped { peer, silent_ms } => connection(peer, Connection::Dropped(silent_ms)),

        Fact::HandshakeStarted { with } => entry(port_at(with), Entry::Handshake),
        Fact::HandshakeExpired { with } | Fact::HandshakeRefused { with } => {
            entry(port_at(with), Entry::Unanswered)
        }
        Fact::PeerLearned { peer, .. } => entry(port(peer)?, Entry::Added),
        Fact::PeerForgotten { peer } | Fact::GossipBlacklisted { peer, .. } => {
            entry(port(peer)?, Entry::Banned)
        }
        Fact::PeerRoleChanged { peer, master } => {
            Some(Change::Role { peer: port(peer)?, master: master.and_then(port) })
        }

        Fact::SlotsMoved { from, to, count, first, epoch } => Some(Change::Owner {
            slots: Some((first, count)),
            winner: Claim { port: port(to)?, epoch },
            loser: from.and_then(claim).filter(|loser| has_duels && loser.epoch < epoch),
        }),
        Fact::UpdateSent { to, about } => {
            let winner = claim(about)?;
            let loser = claim(to).filter(|loser| loser.epoch < winner.epoch);
            Some(Change::Owner { slots: None, winner, loser })
        }
        Fact::ConfigEpochSet { epoch, .. } => Some(Change::Epoch(epoch)),
        Fact::StateChanged { .. } | Fact::StateHeld { .. } => Some(Change::Health),

        Fact::ElectionScheduled { .. }
        | Fact::RankRaised { .. }
        | Fact::ElectionMoved { .. }
        | Fact::ElectionImpossible { .. }
        | Fact::ElectionStarted { .. }
        | Fact::VoteReceived { .. }
        | Fact::ElectionWon { .. }
        | Fact::DecidedAlone { .. }
        | Fact::ElectionExpired { .. }
        | Fact::BecameMaster { .. } => Some(Change::Election),
        Fact::VoteGranted { .. } => Some(Change::Vote),
        Fact::VoteRefused { why, .. } => Some(Change::Refusal(why)),

        Fact::FullSyncStarted { .. }
        | Fact::PartialSyncGranted { .. }
        | Fact::FullSyncDone { .. }
        | Fact::PartialSyncDone { .. }
        | Fact::MasterLinkLost { .. }
        | Fact::MasterTimedOut { .. } => Some(Change::Stream),
        _ => None,
    }
}
