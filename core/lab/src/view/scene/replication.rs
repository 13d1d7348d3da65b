//! The replication layer: offsets, lag, the backlog, and the kind of the last resync.

use hashslot_base::SimDuration;
use hashslot_node::{Fact, LinkPhase};
use serde::{Deserialize, Serialize};

use super::{Context, Subject};

/// The replication layer of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replication {
    /// The node's replication offset.
    pub offset: u64,
    /// The bytes in the backlog, and `repl-backlog-size`.
    pub backlog: (u64, u64),
    /// Whether the node has paused client writes.
    pub are_writes_paused: bool,
    /// The state of the link to the master; `None` unless the node is a replica.
    pub link: Option<Link>,
    /// A resync that has just ended.
    pub resync: Option<Resync>,
}

/// The state of a replica's link to its master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Link {
    /// Not connected.
    Down,
    /// Waiting for a snapshot.
    Syncing,
    /// Connected. `writes` is the replica's lag in writes; `None` if there are too many to count.
    Up { writes: Option<u64> },
}

/// The kind of a completed resynchronization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resync {
    /// A full resync from a snapshot.
    Full,
    /// A partial resync from the backlog.
    Partial,
}

/// How long a completed resync is displayed.
const RESYNC_SHOWN: SimDuration = SimDuration::from_secs(2);

pub(super) fn of(context: &Context, subject: &Subject) -> Replication {
    let node = &subject.server.node;
    let offset = node.replication().offset();
    let master = node.master().and_then(|id| context.server(context.ports.get(id)?));
    let link = node.master().map(|_| match node.replication().link_phase() {
        Some(LinkPhase::Connected) => Link::Up {
            writes: match master.filter(|master| master.node.replication().offset() > offset) {
                Some(master) => master.node.writes_after(offset),
                None => Some(0),
            },
        },
        Some(LinkPhase::Sync) => Link::Syncing,
        _ => Link::Down,
    });
    let actor = context.world.servers().find(|(_, port, _)| port.number() == subject.port);
    let facts = actor.map(|(actor, ..)| context.history.facts_of(actor)).unwrap_or_default();
    let recent = facts.iter().rev().take_while(|(event, _)| {
        event.at > context.world.origin() && context.world.now().since(event.at) < RESYNC_SHOWN
    });
    let resync = recent.into_iter().find_map(|(_, fact)| match fact {
        Fact::FullSyncDone { .. } => Some(Resync::Full),
        Fact::PartialSyncDone { .. } => Some(Resync::Partial),
        _ => None,
    });
    Replication {
        offset,
        backlog: (subject.gauges.backlog_bytes, node.config().repl_backlog_bytes),
        are_writes_paused: subject.gauges.are_writes_paused,
        link,
        resync,
    }
}
