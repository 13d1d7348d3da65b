//! Rarely used per-peer fields: failure bookkeeping, hostname and shard id.
//!
//! A cluster of a thousand has a million peer entries, and nearly all need none of these fields, so
//! they are allocated on demand.

use std::sync::Arc;

use hashslot_base::NodeId;

use crate::io::bus_message::Announced;

#[derive(Clone, Debug, Default)]
pub struct PeerExtra {
    pub fail_time_ms: u64,
    pub voted_time_ms: u64,
    /// When this master was first seen orphaned, in ms, as of the last replica migration check.
    pub orphaned_ms: Option<u64>,
    /// Whether the outbound link was lost and has not been restored.
    pub link_lost: bool,
    /// The number of failure reports at which `QuorumMissed` was last emitted.
    pub missed_quorum: u64,
    /// The deadline of the last `FailKept` emitted for this master, in ms.
    pub kept_fail_ms: u64,
    /// The node's announced hostname.
    pub hostname: Option<Arc<str>>,
    /// The node's shard id, in versions that have shard ids.
    pub shard: Option<NodeId>,
    /// The sequence number of the node's entry into its shard, which orders CLUSTER SHARDS.
    pub shard_join: u64,
    /// The node's announced name and client address, in versions that have them.
    pub announced: Option<Arc<Announced>>,
    /// When the inbound link was last closed, in ms, in versions that repeat MEET.
    pub inbound_lost_ms: u64,
    /// When MEET was last sent, in ms, in versions that repeat it.
    pub meet_sent_ms: u64,
    /// When the outbound link was last opened, in ms, in versions that throttle reconnects.
    pub connect_ms: u64,
}

/// The defaults for a peer that has no extra fields allocated.
pub static NO_EXTRA: PeerExtra = PeerExtra {
    fail_time_ms: 0,
    voted_time_ms: 0,
    orphaned_ms: None,
    link_lost: false,
    missed_quorum: 0,
    kept_fail_ms: 0,
    hostname: None,
    shard: None,
    shard_join: 0,
    announced: None,
    inbound_lost_ms: 0,
    meet_sent_ms: 0,
    connect_ms: 0,
};
