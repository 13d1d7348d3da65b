//! The replication layer: offsets, lag, the backlog, and the kind of the last resync.

use hashslot_base::SimDuration;
use hashslot_node::{Fact, LinkPhase, Work};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::{EventKind, Lifecycle};
use serde::{Deserialize, Serialize};

use super::{Context, Subject};

/// One node's replication offset, backlog, master link and resyncs, for display.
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
    /// The full resyncs that this replica has begun since one last succeeded.
    pub sync_attempts: u32,
    /// How often the master has disconnected this replica for a full output buffer, since the last
    /// successful resync.
    pub overflows: u32,
}

/// The state of a replica's link to its master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Link {
    /// Not connected.
    Down,
    /// Setting up the link, or waiting for the master to begin its snapshot.
    Connecting,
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
    let facts = context.history.facts_of(subject.actor);
    let recent = facts.iter().rev().take_while(|(event, _)| {
        event.at > context.world.origin() && context.world.now().since(event.at) < RESYNC_SHOWN
    });
    let is_new = recent.clone().any(|(_, fact)| matches!(fact, Fact::BecameReplica { .. }));

    let link = node.master().map(|_| match node.replication().link_phase() {
        Some(LinkPhase::Connected) => Link::Up {
            writes: match master.filter(|master| master.node.replication().offset() > offset) {
                Some(master) => master.node.writes_after(offset),
                None => Some(0),
            },
        },
        Some(LinkPhase::Sync) => Link::Syncing,
        Some(LinkPhase::Handshake) => Link::Connecting,
        // A new replica has had no link that could be down.
        _ if is_new => Link::Connecting,
        _ => Link::Down,
    });
    let resync = recent.into_iter().find_map(|(_, fact)| match fact {
        Fact::FullSyncDone { .. } => Some(Resync::Full),
        Fact::PartialSyncDone { .. } => Some(Resync::Partial),
        _ => None,
    });
    let (sync_attempts, overflows) = link.map_or((0, 0), |_| attempts(context, subject));
    Replication {
        sync_attempts,
        overflows,
        offset,
        backlog: (subject.gauges.backlog_bytes, node.config().repl_backlog_bytes),
        are_writes_paused: subject.gauges.are_writes_paused,
        link,
        resync,
    }
}

/// Returns a replica's `(full resyncs begun, output buffer overflows)` since its last successful
/// resync.
fn attempts(context: &Context, replica: &Subject) -> (u32, u32) {
    let (mut attempts, mut overflows, mut is_dropped) = (0, 0, false);
    for (_, event) in &context.history.facts {
        let is_own = event.id.owner == replica.actor;
        let is_about = |addr| context.port_at(endpoint_of(addr), event.at) == replica.port;
        match &event.kind {
            EventKind::Life(Lifecycle::Started) if is_own => (attempts, overflows) = (0, 0),
            EventKind::Fact(fact) => match **fact {
                Fact::FullSyncStarted { replica, .. } if is_about(replica) => {
                    (attempts, is_dropped) = (attempts + 1, false);
                }
                Fact::Work(Work::ReplicaOverflowed { replica, .. }) if is_about(replica) => {
                    (overflows, is_dropped) = (overflows + 1, true);
                }
                // Not a successful resync: the master disconnected the replica while it was loading
                // the snapshot, so the replica must sync again.
                Fact::FullSyncDone { .. } if is_dropped => {}
                Fact::FullSyncDone { .. }
                | Fact::PartialSyncDone { .. }
                | Fact::BecameReplica { .. }
                    if is_own =>
                {
                    (attempts, overflows) = (0, 0);
                }
                _ => {}
            },
            _ => {}
        }
    }
    (attempts, overflows)
}
