//! The reasons and details that facts carry. The run digest reads their `Debug` output, so their
//! variants and fields must keep their names.

use hashslot_base::{Addr, NodeId, Slot};
use serde::{Deserialize, Serialize};

/// A role change of a standalone server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reassignment {
    /// The server became a replica of the master at this address.
    Follows(Addr),
    /// The server became a master.
    Leads,
    /// The FAILOVER command has started.
    SwapBegun,
    /// The FAILOVER command was aborted.
    SwapAborted,
}

/// The mode of CLUSTER RESET.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResetKind {
    /// SOFT: the node keeps its id and its epochs.
    Soft,
    /// HARD: the node gets a new id, and its epochs are set to 0.
    Hard,
}

/// Why a FAIL flag was cleared (`clearNodeFailureIfNeeded`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailCleared {
    /// The node is a replica and is reachable again.
    ReplicaReachable,
    /// The node is a master without slots and is reachable again.
    MasterWithoutSlots,
    /// The master is reachable again, and no replica took over its slots in time.
    NobodyServesItsSlots,
}

/// Why a node's config epoch was set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum EpochSet {
    /// CLUSTER SET-CONFIG-EPOCH.
    ByCommand,
    /// The epoch was bumped without consensus, as by CLUSTER BUMPEPOCH.
    Alone,
    /// Another master had the same config epoch.
    Collision { with: NodeId },
    /// The node won an election.
    Won,
}

/// Why a slot was marked as importing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportReason {
    /// CLUSTER SETSLOT IMPORTING.
    ByCommand,
    /// At startup the node had keys in a slot that another node owns.
    KeysFound,
}

/// Why MIGRATE failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MigrationFailure {
    /// The connection to the target could not be established.
    Unreachable,
    /// The target did not reply, or not to all commands.
    Silent,
    /// The target replied with an error.
    Refused,
}

/// Why an UPDATE message was ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum UpdateIgnored {
    /// The UPDATE is about the receiver itself, so its slots are discarded.
    AboutMyself,
    /// The UPDATE is about an unknown node.
    UnknownNode,
    /// The UPDATE came from an unknown node.
    UnknownSender,
    /// The reported config epoch is not greater than the known one.
    NotNewer { known: u64, reported: u64 },
}

/// Why the cluster state changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum StateReason {
    /// All slots are covered and a majority of masters is reachable.
    AllCovered,
    /// This slot has no owner.
    SlotUnassigned(Slot),
    /// This master has slots and is flagged FAIL.
    OwnerFailed(NodeId),
    /// Only `reachable` of the `size` masters with slots are reachable, which is no majority.
    Minority { reachable: u64, size: u64 },
    /// A majority of masters is reachable, and `cluster-require-full-coverage no` permits the gaps.
    PartlyCovered,
}

/// Why a master delays the change to cluster state ok.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StateHeld {
    /// A restarted master waits before it serves (`CLUSTER_WRITABLE_DELAY`).
    Writable,
    /// A master that was in a minority partition waits before it serves.
    Rejoin,
}

/// Why a replica's failover cannot proceed (`clusterLogCantFailover`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ElectionImpossible {
    /// The replica's data is older than `cluster-replica-validity-factor` allows.
    DataTooOld { age_ms: u64, limit_ms: u64 },
    /// `cluster-replica-no-failover` is enabled.
    NoFailover,
    /// The failed master has no slots.
    MasterWithoutSlots,
    /// The election is scheduled and starts in `left_ms`.
    WaitingDelay { left_ms: u64 },
    /// The replica has too few votes so far.
    WaitingVotes { have: u64, needed: u64 },
    /// The election timed out; the next one can be scheduled in `retry_in_ms`.
    Expired { retry_in_ms: u64 },
}

/// Why a node denied a vote request (`clusterSendFailoverAuthIfNeeded`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum VoteRefused {
    /// The voter is not a master with slots.
    NoSlots,
    /// The voter has just started and does not serve yet.
    JustStarted,
    /// The request's epoch is less than the voter's current epoch.
    OldEpoch { request: u64, mine: u64 },
    /// The voter has already voted in this epoch.
    AlreadyVoted { epoch: u64 },
    /// The candidate is a master.
    IsMaster,
    /// The voter does not know the candidate's master.
    UnknownMaster,
    /// The candidate's master is not flagged FAIL, and this is not a manual failover.
    MasterUp { master: NodeId },
    /// The voter recently voted for a replica of the same master, and must wait `wait_ms` more.
    VotedRecently { master: NodeId, wait_ms: u64 },
    /// A claimed slot has an owner whose config epoch (`owner`) is greater than the request's.
    SlotEpoch { slot: Slot, owner: u64, request: u64 },
}

/// Why a received vote does not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum VoteIgnored {
    /// The sender is not a master with slots.
    NotAVoter,
    /// The vote is for an epoch before that of the election.
    OldEpoch { vote: u64, election: u64 },
    /// The receiver has no election in progress.
    NoElection,
}

/// Why a node became a replica, or changed its master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicaReason {
    /// CLUSTER REPLICATE.
    ByCommand,
    /// The node, or its master, lost its last slot to the new master.
    SlotsTaken,
    /// The node's master became a replica, so the node replicates that master's master.
    SubReplica,
    /// Replica migration: the new master had no working replica.
    Migration,
}

/// Why a replica needs a full resync.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FullSyncReason {
    /// The replica has no replication history to continue.
    FirstSync,
    /// The replica's history does not match the master's.
    OtherHistory,
    /// The requested offset is not in the master's backlog.
    BeyondBacklog,
    /// The replica followed the master's previous history beyond the offset at which it ended.
    Diverged,
}

/// The run digest hashes this text, and saved runs have `OtherHistory` for both mismatches. The
/// `NotContinued` notice that follows the fact tells them apart in the digest.
impl std::fmt::Debug for FullSyncReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            FullSyncReason::FirstSync => "FirstSync",
            FullSyncReason::OtherHistory | FullSyncReason::Diverged => "OtherHistory",
            FullSyncReason::BeyondBacklog => "BeyondBacklog",
        })
    }
}

/// The three forms of CLUSTER FAILOVER.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailoverWay {
    /// No option: coordinated with the master, and authorized by a majority.
    Plain,
    /// FORCE: not coordinated with the master, but authorized by a majority.
    Force,
    /// TAKEOVER: without the master and without an election.
    Takeover,
}

/// Why MFSTART was ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HandoverRefused {
    /// The sender is an unknown node.
    UnknownSender,
    /// The sender is not a replica of the receiver.
    NotMyReplica,
}

/// Why a replica does not migrate to an orphaned master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum MigrationRefused {
    /// The cluster state is fail.
    StateFail,
    /// The replica's master has only `left` working replicas, and must keep `barrier`.
    Barrier { left: u64, barrier: u64 },
    /// Another replica has a smaller id and migrates instead.
    AnotherGoes { who: NodeId },
}

impl ElectionImpossible {
    /// The Redis log message for this reason; `None` if it is never logged.
    pub const fn log_text(&self) -> Option<&'static str> {
        match self {
            ElectionImpossible::DataTooOld { .. } => Some(
                "Disconnected from master for longer than allowed. Please check the \
                 'cluster-replica-validity-factor' configuration option.",
            ),
            ElectionImpossible::WaitingDelay { .. } => {
                Some("Waiting the delay before I can start a new failover.")
            }
            ElectionImpossible::Expired { .. } => Some("Failover attempt expired."),
            ElectionImpossible::WaitingVotes { .. } => {
                Some("Waiting for votes, but majority still not reached.")
            }
            ElectionImpossible::NoFailover | ElectionImpossible::MasterWithoutSlots => None,
        }
    }
}
