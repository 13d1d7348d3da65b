//! Facts: the state changes and decisions that a node reports.
//!
//! A node emits a fact for every change of its view or role, and for every negative decision: a
//! vote denied, a quorum not reached, an election not possible. The world turns facts into events,
//! which are rendered as sentences and causal chains. A timeout has no message as its cause, so its
//! fact records when the wait began.

mod reasons;
mod work;

pub use reasons::{
    ElectionImpossible, EpochSet, FailCleared, FailoverWay, FullSyncReason, HandoverRefused,
    ImportReason, MigrationFailure, MigrationRefused, Reassignment, ReplicaReason, ResetKind,
    StateHeld, StateReason, UpdateIgnored, VoteIgnored, VoteRefused,
};
pub use work::{Blocker, FailedWrite, Work};

use hashslot_base::{Addr, NodeId, Slot};
use serde::{Deserialize, Serialize};

use super::alert::Alert;
use super::bus_message::Health;
use super::notice::Notice;
use super::repl_message::ReplId;

/// A state change or decision reported by a node. Times are in milliseconds of the node's own
/// clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Fact {
    // Membership and links.
    /// A handshake with the node at an address has started.
    HandshakeStarted { with: Addr },
    /// A handshake timed out, and its node entry was deleted.
    HandshakeExpired { with: Addr },
    /// A node was discovered through gossip of `from`, or by completing a handshake (`None`).
    PeerLearned { peer: NodeId, from: Option<NodeId> },
    /// A different node (`found`) replied at `peer`'s address, so `peer` is flagged NOADDR.
    PeerIdMismatch { peer: NodeId, found: NodeId },
    /// A peer's address changed, according to gossip of `by` or to the peer itself (`None`).
    AddressChanged { peer: NodeId, to: Addr, by: Option<NodeId> },
    /// A peer's announced hostname changed.
    HostnameHeard { peer: NodeId, hostname: Option<Box<str>> },
    /// A peer was deleted and blacklisted (CLUSTER FORGET).
    PeerForgotten { peer: NodeId },
    /// Gossip about a blacklisted node was ignored; the ban ends at `until_ms`.
    GossipBlacklisted { peer: NodeId, from: NodeId, until_ms: u64 },
    /// CLUSTER RESET was executed.
    NodeReset { kind: ResetKind },
    /// The outbound bus link to a peer was closed by the other side.
    LinkLost { peer: NodeId },
    /// A bus connection to a peer was refused.
    LinkRefused { peer: NodeId },
    /// Like `LinkRefused`, from a node with an IP address of its own: `at` is the address tried.
    AddressRefused { peer: NodeId, at: Addr },
    /// This node closed its link to a peer after `silent_ms` without data, to reconnect.
    LinkDropped { peer: NodeId, silent_ms: u64 },
    /// The outbound bus link to a peer is up again.
    LinkRestored { peer: NodeId },
    // Failure detection.
    /// A peer was flagged PFAIL after `silent_ms` without a pong or other data.
    PfailSet { peer: NodeId, silent_ms: u64, ping_sent_ms: u64 },
    /// A pong cleared a peer's PFAIL flag.
    PfailCleared { peer: NodeId },
    /// Master `by` added a failure report about `peer`; FAIL takes `needed` masters.
    ReportAdded { peer: NodeId, by: NodeId, have: u64, needed: u64 },
    /// Master `by` withdrew its failure report about `peer`.
    ReportDropped { peer: NodeId, by: NodeId },
    /// A PFAIL peer has too few failure reports to be flagged FAIL.
    QuorumMissed { peer: NodeId, have: u64, needed: u64 },
    /// A peer was flagged FAIL because the failure reports reached the quorum.
    FailSet { peer: NodeId, have: u64, needed: u64 },
    /// A peer was flagged FAIL because of a FAIL message.
    FailHeard { peer: NodeId, from: NodeId },
    /// A peer's FAIL flag was cleared.
    FailCleared { peer: NodeId, why: FailCleared },
    /// A failed master with slots is reachable again, but stays flagged FAIL until `until_ms`.
    FailKept { peer: NodeId, until_ms: u64 },
    /// A FAIL message from an unknown sender was ignored.
    FailIgnored { from: NodeId, about: NodeId },
    // Debug commands.
    /// DEBUG SLEEP blocks the process for `span_ms`.
    FellAsleep { span_ms: u64 },
    // Pub/sub.
    /// `count` shard channels were unsubscribed because their slots left the shard; `slot` is that
    /// of the first.
    ShardChannelsClosed { count: u64, slot: Slot },
    // Epochs and slots.
    /// The current epoch was raised by a message from node `by`.
    EpochRaised { from: u64, to: u64, by: NodeId },
    /// A greater config epoch of a master was learned.
    ConfigEpochLearned { peer: NodeId, epoch: u64 },
    /// This node's own config epoch was set.
    ConfigEpochSet { epoch: u64, why: EpochSet },
    /// `count` slots, the lowest being `first`, moved to a master that claims them with config
    /// epoch `epoch`.
    SlotsMoved { from: Option<NodeId>, to: NodeId, count: u16, first: Slot, epoch: u64 },
    /// CLUSTER ADDSLOTS assigned `count` slots, the lowest being `first`, to this node.
    SlotsAssigned { count: u16, first: Slot },
    /// CLUSTER DELSLOTS or FLUSHSLOTS unassigned `count` slots, the lowest being `first`.
    SlotsFreed { count: u16, first: Slot },
    // Slot migration.
    /// A slot was marked as migrating to another node.
    SlotMigrating { slot: Slot, to: NodeId },
    /// A slot was marked as importing from another node.
    SlotImporting { slot: Slot, from: NodeId, why: ImportReason },
    /// CLUSTER SETSLOT STABLE cleared a slot's migrating and importing state.
    SlotClosed { slot: Slot },
    /// CLUSTER SETSLOT NODE assigned a slot to a node.
    SlotGiven { slot: Slot, from: Option<NodeId>, to: NodeId },
    /// At startup the node claimed an unassigned slot because it has keys in it.
    SlotTakenForKeys { slot: Slot },
    /// MIGRATE is sending `count` keys to the node on `to_port`.
    MigrationStarted { slot: Slot, to_port: u16, count: u64 },
    /// MIGRATE transferred `count` keys and deleted them locally.
    KeysMigrated { slot: Slot, to_port: u16, count: u64 },
    /// MIGRATE with COPY transferred `count` keys and kept them locally.
    KeysCopied { slot: Slot, to_port: u16, count: u64 },
    /// MIGRATE to the node on `to_port` failed.
    MigrationFailed { slot: Slot, to_port: u16, why: MigrationFailure },
    /// An atomic migration (CLUSTER MIGRATESLOTS) of `count` slots to another node has started.
    SlotsLeaving { count: u16, first: Slot, to: NodeId },
    /// An atomic slot migration failed or was cancelled.
    SlotsKept { count: u16, first: Slot, to: NodeId },
    /// An UPDATE with the slots of `about` was sent to a node with a stale configuration.
    UpdateSent { to: NodeId, about: NodeId },
    /// An UPDATE message about a node was ignored.
    UpdateIgnored { about: NodeId, why: UpdateIgnored },
    /// A peer became a replica of `master`, or a master (`None`).
    PeerRoleChanged { peer: NodeId, master: Option<NodeId> },
    // The cluster state in this node's view.
    /// The cluster state changed between ok and fail.
    StateChanged { to: Health, why: StateReason },
    /// A master delays the change to state ok until `until_ms`.
    StateHeld { why: StateHeld, until_ms: u64 },
    // Elections.
    /// A replica scheduled an election to start in `delay_ms`, given its rank and replication
    /// offset.
    ElectionScheduled { master: NodeId, delay_ms: u64, rank: u64, offset: u64 },
    /// A replica's rank grew, which delays its election by `added_ms`.
    RankRaised { rank: u64, added_ms: u64 },
    /// A replica's rank or shard rank changed (Valkey); its election now starts in `left_ms`.
    ElectionMoved { rank: u64, shards: u64, left_ms: u64 },
    /// A replica's failover cannot proceed. Emitted once each time the reason changes.
    ElectionImpossible { master: NodeId, why: ElectionImpossible },
    /// A replica logged why its failover cannot proceed (`clusterLogCantFailover`).
    ElectionStalled { master: NodeId, why: ElectionImpossible },
    /// A replica requested votes for `epoch`; it needs `needed` to win.
    ElectionStarted { epoch: u64, needed: u64 },
    /// This master voted for a replica.
    VoteGranted { to: NodeId, epoch: u64 },
    /// This master denied a replica's vote request.
    VoteRefused { to: NodeId, why: VoteRefused },
    /// A candidate counted a vote.
    VoteReceived { from: NodeId, epoch: u64, have: u64, needed: u64 },
    /// A vote was received but does not count towards an election.
    VoteIgnored { from: NodeId, why: VoteIgnored },
    /// A candidate received a majority of the votes.
    ElectionWon { epoch: u64, have: u64, needed: u64 },
    /// An election timed out without a majority.
    ElectionExpired { epoch: u64, have: u64, needed: u64 },
    /// This replica replaced its master `of` and took over its slots.
    BecameMaster { of: NodeId, epoch: u64, slots: u16 },
    /// This node became a replica of `of`.
    BecameReplica { of: NodeId, why: ReplicaReason },
    // Manual failover.
    /// A replica accepted CLUSTER FAILOVER.
    FailoverAccepted { master: NodeId, way: FailoverWay },
    /// A master received MFSTART and paused writes at `offset`.
    HandoverBegun { replica: NodeId, offset: u64 },
    /// MFSTART from node `by` was ignored.
    HandoverRefused { by: NodeId, why: HandoverRefused },
    /// A replica learned that its master paused at `offset`; its own offset is `mine`.
    MasterPaused { master: NodeId, offset: u64, mine: u64 },
    /// A replica reached its paused master's offset, so the election can start.
    CaughtUp { master: NodeId, offset: u64 },
    /// A manual failover with `peer` timed out.
    FailoverTimedOut { peer: NodeId },
    // Replica migration.
    /// A replica noticed an orphaned master: one with slots but no working replica.
    OrphanSeen { master: NodeId },
    /// A replica does not migrate to an orphaned master.
    MigrationRefused { master: NodeId, why: MigrationRefused },
    // Replication.
    /// A replica sent PSYNC to its master `of`; without a `replid` it requests a full resync.
    SyncAsked { of: NodeId, replid: Option<ReplId>, offset: u64 },
    /// A master started a full resync of a replica.
    FullSyncStarted { replica: Addr, why: FullSyncReason },
    /// A master accepted a partial resync, and sends the `missing` bytes after offset `from`.
    PartialSyncGranted { replica: Addr, from: u64, missing: u64 },
    /// A replica finished a full resync and loaded `keys` keys.
    FullSyncDone { of: NodeId, offset: u64, keys: u64 },
    /// A replica's partial resync was accepted by its master.
    PartialSyncDone { of: NodeId, offset: u64 },
    /// A master's replica finished its sync and is online.
    ReplicaOnline { replica: Addr },
    /// A master lost the connection to a replica.
    ReplicaLost { replica: Addr },
    /// A replica lost the link to its master at `offset`.
    MasterLinkLost { of: NodeId, offset: u64 },
    /// A replica timed out waiting for data from its master.
    MasterTimedOut { of: NodeId },
    /// The node deleted `count` keys of slots that it lost.
    KeysDropped { count: u64 },
    /// BGREWRITEAOF rewrote the append-only file, with `keys` keys.
    FileRewritten { keys: u64 },
    // Only logged.
    /// An event that appears only in the server log.
    Logged(Notice),

    // Standalone mode and Sentinel.
    /// A role change of a standalone server; `line` is its log message.
    Reassigned { how: Reassignment, line: Box<str> },
    /// A Sentinel event.
    Alert(Alert),

    // Added variants come last, because the encoding of a fact has its variant's index.
    /// A peer was flagged FAIL without a quorum, because it has no address.
    FailAssumed { peer: NodeId },
    /// The bus connection for a handshake was refused.
    HandshakeRefused { with: Addr },
    /// Slow work, an overflowing buffer or a full disk.
    Work(Work),
    /// In a design without votes, a replica decided by itself to replace its master.
    DecidedAlone { master: NodeId },
}

/// The category of a fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// Membership, handshakes and bus links.
    Meeting,
    /// Failure detection and the cluster state.
    Failures,
    /// Failover elections and votes.
    Elections,
    /// Manual failover.
    Handover,
    /// Epochs, slot ownership and roles.
    Owners,
    /// Slot and key migration.
    Moves,
    /// Replication and replica migration.
    Replication,
    /// Slow work, output buffers and disk errors.
    Work,
    /// Events that appear only in the server log.
    Notices,
    /// Standalone servers and Sentinel.
    Standalone,
}

impl Topic {
    /// All topics, in declaration order.
    pub const ALL: [Topic; 10] = [
        Topic::Meeting,
        Topic::Failures,
        Topic::Elections,
        Topic::Handover,
        Topic::Owners,
        Topic::Moves,
        Topic::Replication,
        Topic::Work,
        Topic::Notices,
        Topic::Standalone,
    ];
}

impl Fact {
    /// The fact's category, which selects how it is rendered.
    pub fn topic(&self) -> Topic {
        match self {
            Fact::HandshakeStarted { .. }
            | Fact::HandshakeRefused { .. }
            | Fact::HandshakeExpired { .. }
            | Fact::PeerLearned { .. }
            | Fact::PeerIdMismatch { .. }
            | Fact::AddressChanged { .. }
            | Fact::HostnameHeard { .. }
            | Fact::PeerForgotten { .. }
            | Fact::GossipBlacklisted { .. }
            | Fact::NodeReset { .. }
            | Fact::FellAsleep { .. }
            | Fact::LinkLost { .. }
            | Fact::LinkRefused { .. }
            | Fact::AddressRefused { .. }
            | Fact::LinkRestored { .. }
            | Fact::LinkDropped { .. } => Topic::Meeting,
            Fact::PfailSet { .. }
            | Fact::PfailCleared { .. }
            | Fact::ReportAdded { .. }
            | Fact::ReportDropped { .. }
            | Fact::QuorumMissed { .. }
            | Fact::FailSet { .. }
            | Fact::FailAssumed { .. }
            | Fact::FailHeard { .. }
            | Fact::FailCleared { .. }
            | Fact::FailKept { .. }
            | Fact::FailIgnored { .. }
            | Fact::StateChanged { .. }
            | Fact::StateHeld { .. } => Topic::Failures,
            Fact::ElectionScheduled { .. }
            | Fact::DecidedAlone { .. }
            | Fact::RankRaised { .. }
            | Fact::ElectionMoved { .. }
            | Fact::ElectionImpossible { .. }
            | Fact::ElectionStalled { .. }
            | Fact::ElectionStarted { .. }
            | Fact::ElectionWon { .. }
            | Fact::ElectionExpired { .. }
            | Fact::VoteGranted { .. }
            | Fact::VoteReceived { .. }
            | Fact::VoteRefused { .. }
            | Fact::VoteIgnored { .. } => Topic::Elections,
            Fact::FailoverAccepted { .. }
            | Fact::HandoverBegun { .. }
            | Fact::HandoverRefused { .. }
            | Fact::MasterPaused { .. }
            | Fact::CaughtUp { .. }
            | Fact::FailoverTimedOut { .. } => Topic::Handover,
            Fact::EpochRaised { .. }
            | Fact::ConfigEpochLearned { .. }
            | Fact::ConfigEpochSet { .. }
            | Fact::SlotsMoved { .. }
            | Fact::SlotsAssigned { .. }
            | Fact::SlotsFreed { .. }
            | Fact::UpdateSent { .. }
            | Fact::UpdateIgnored { .. }
            | Fact::PeerRoleChanged { .. }
            | Fact::KeysDropped { .. }
            | Fact::FileRewritten { .. }
            | Fact::ShardChannelsClosed { .. }
            | Fact::BecameMaster { .. }
            | Fact::BecameReplica { .. } => Topic::Owners,
            Fact::SlotMigrating { .. }
            | Fact::SlotImporting { .. }
            | Fact::SlotClosed { .. }
            | Fact::SlotGiven { .. }
            | Fact::SlotTakenForKeys { .. }
            | Fact::MigrationStarted { .. }
            | Fact::KeysMigrated { .. }
            | Fact::KeysCopied { .. }
            | Fact::MigrationFailed { .. }
            | Fact::SlotsLeaving { .. }
            | Fact::SlotsKept { .. } => Topic::Moves,
            Fact::SyncAsked { .. }
            | Fact::FullSyncStarted { .. }
            | Fact::PartialSyncGranted { .. }
            | Fact::FullSyncDone { .. }
            | Fact::PartialSyncDone { .. }
            | Fact::ReplicaOnline { .. }
            | Fact::ReplicaLost { .. }
            | Fact::MasterLinkLost { .. }
            | Fact::MasterTimedOut { .. }
            | Fact::OrphanSeen { .. }
            | Fact::MigrationRefused { .. } => Topic::Replication,
            Fact::Work(_) => Topic::Work,
            Fact::Logged(_) => Topic::Notices,
            Fact::Reassigned { .. } | Fact::Alert(_) => Topic::Standalone,
        }
    }

    /// Whether this fact is a negative decision: something did not happen, and why.
    pub fn is_refusal(&self) -> bool {
        matches!(
            self,
            Fact::QuorumMissed { .. }
                | Fact::FailKept { .. }
                | Fact::FailIgnored { .. }
                | Fact::UpdateIgnored { .. }
                | Fact::StateHeld { .. }
                | Fact::ElectionImpossible { .. }
                | Fact::VoteRefused { .. }
                | Fact::VoteIgnored { .. }
                | Fact::HandoverRefused { .. }
                | Fact::MigrationRefused { .. }
                | Fact::PeerIdMismatch { .. }
                | Fact::GossipBlacklisted { .. }
        ) || self.alert().is_some_and(|alert| alert.signal.is_refusal())
    }

    /// Whether this fact is shown only in the server log.
    pub fn is_logged_only(&self) -> bool {
        matches!(self, Fact::Logged(_))
            || self.alert().is_some_and(|alert| alert.signal.is_logged_only())
    }

    /// The fact about slow work, if this is one.
    pub fn work(&self) -> Option<&Work> {
        if let Fact::Work(work) = self { Some(work) } else { None }
    }

    /// The Sentinel event, if this fact is one.
    #[inline(always)]
    pub fn alert(&self) -> Option<&Alert> {
        if let Fact::Alert(alert) = self { Some(alert) } else { None }
    }
}
