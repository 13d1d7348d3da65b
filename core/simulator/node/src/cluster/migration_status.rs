//! Read-only access to a node's atomic slot migrations, in the same terms for Redis and Valkey.

use hashslot_base::{NodeId, SlotRange};
use serde::{Deserialize, Serialize};

use crate::Node;

/// One atomic slot migration, as its source or its target knows it.
#[derive(Clone, Debug)]
pub struct MigrationStatus {
    /// The slots that move.
    pub slots: Vec<SlotRange>,
    /// The node that gives the slots away.
    pub source: NodeId,
    /// The node that gets the slots.
    pub target: NodeId,
    /// The state on this node.
    pub phase: MigrationPhase,
    /// How often the migration has been started again after a failure.
    pub retries: u64,
    /// When it ended, in ms of the node's clock; `None` while it runs or will be retried.
    pub ended_ms: Option<u64>,
}

/// The state of an atomic slot migration. The final states are ordered before the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MigrationPhase {
    /// It was cancelled, and the source keeps the slots.
    Cancelled,
    /// It has failed, and the source keeps the slots.
    Failed,
    /// The target owns the slots.
    Done,
    /// One node connects to the other and announces the slots.
    Starting,
    /// Both nodes have agreed, and the source still accepts writes.
    Copying,
    /// The source has paused writes, and waits for the target to claim the slots.
    Handover,
}

/// Iterates over a node's atomic slot migrations, newest first.
pub fn migration_statuses(node: &Node) -> impl Iterator<Item = MigrationStatus> + '_ {
    node.cluster.iter().flat_map(|cluster| {
        cluster.migration_tasks.statuses().chain(cluster.slot_migrations.statuses())
    })
}
