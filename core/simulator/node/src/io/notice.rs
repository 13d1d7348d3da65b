//! Notices: events that appear only in a node's log.
//!
//! The Redis log has lines that report no change of view or role: the stages of a handshake, a
//! snapshot in progress, a freed backlog. They matter when reading logs, but are noise when
//! following a failover. So they are one kind of fact, [`Fact::Logged`], which lists and timelines
//! omit and the log view prints.
//!
//! [`Fact::Logged`]: super::Fact::Logged

use std::net::Ipv4Addr;

use hashslot_base::{Addr, NodeId, Slot};
use serde::{Deserialize, Serialize};

use super::repl_message::ReplId;

/// An event that produces one or a few lines in the server log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Notice {
    // The process.
    /// A cluster node has started, with a loaded or newly generated id.
    Started { id: NodeId, identity: Identity },
    /// A standalone server has started.
    StartedAlone,
    /// A Sentinel has started.
    StartedSentinel,
    /// The server is ready to accept connections.
    Ready,
    /// The node learned its own IP address from an inbound bus link.
    OwnAddress { ip: Ipv4Addr },
    /// CONFIG REWRITE succeeded.
    ConfigRewritten,
    /// A node in handshake turned out to be an already known node.
    KnownAlready { peer: NodeId },
    /// CLUSTER RESET HARD set the config epoch to 0 and generated a new id.
    HardReset { id: NodeId },
    /// A bus message was dropped by DEBUG DROP-CLUSTER-PACKET-FILTER.
    MessageDropped,
    // Replication, on the replica.
    /// A master that becomes a replica caches its own replication id and offset for a partial
    /// resync.
    OffersHistory,
    /// The replica connects to its master.
    Connects { to: Addr },
    /// The replica reconnects to its master.
    Reconnects { to: Addr },
    /// The replica reconnects to its master after a failed handshake or sync.
    ReconnectsAfterFailure { to: Addr },
    /// REPLICAOF named the current master and had no effect.
    SameMaster,
    /// PSYNC FAILOVER was received: the master requests that this replica take over.
    SwapAsked { replid: ReplId },
    /// The connection to the master is established.
    ConnectFired,
    /// The connection to the master was refused.
    ConnectRefused,
    /// The master replied to the handshake PING.
    MasterGreeted,
    /// The master rejected a REPLCONF option. The handshake continues.
    NotHeard { gave: AuthFailure, told: ReplconfOption },
    /// The master rejected the replica's AUTH or PSYNC.
    Denied { gave: AuthFailure },
    /// The link closed before the master had replied to all handshake commands.
    HandshakeBroken,
    /// The replication handshake timed out.
    HandshakeTimedOut,
    /// The link closed before the master had replied to PSYNC.
    SyncUnanswered,
    /// The master replied NOMASTERLINK to PSYNC; the replica will retry.
    SyncPutOff,
    /// The link closed before the snapshot arrived.
    TransferBroken,
    /// The replica cannot read the RDB version of its master's snapshot.
    SnapshotUnreadable { version: u16 },
    /// The replica timed out waiting for the snapshot.
    TransferTimedOut,
    /// The replica closed the link to its master.
    MasterLeft,
    /// The master replied FULLRESYNC with this replication id and offset.
    FullResync { replid: ReplId, offset: u64 },
    /// The replica is receiving the RDB snapshot.
    Receives,
    /// The replica discarded its cached master state.
    ForgetsHistory,
    /// A partial resync succeeded.
    Continued,
    /// The master's replication id changed during a partial resync.
    ReplidChanged { to: ReplId },
    /// The server switched to replication id `new`; `old` stays valid as the secondary id up to
    /// offset `until`.
    SecondId { old: ReplId, until: u64, new: ReplId },
    // Slots.
    /// The config epoch was bumped after a slot import.
    EpochForImport { slot: Slot },
    /// An UPDATE was due, but there is no link to the stale node.
    UpdateUnsent { to: NodeId, about: NodeId },
    // Replication, on the master.
    /// The master rejected a partial resync.
    NotContinued(NotContinued),
    /// The replication backlog was created, with a new replication id.
    BacklogMade { replid: ReplId },
    /// The BGSAVE for a diskless sync is delayed.
    SnapshotDelayed,
    /// The BGSAVE for a diskless sync has started.
    SnapshotBegun,
    /// The diskless snapshot was read from the child's pipe; `replicas` replicas are still
    /// connected.
    SnapshotRead { replicas: u64 },
    /// The background RDB transfer succeeded.
    SnapshotDone,
    /// The snapshot was streamed to a replica; the master waits for its REPLCONF ACK.
    Streamed { replica: Addr },
    /// The master disconnected a replica that timed out.
    ReplicaTimedOut { replica: Addr },
    /// A replica whose ACL user may not run REPLCONF got an error for its ACK, and is disconnected.
    ReplicaAnswered,
    /// The backlog was freed after `after_s` seconds without replicas.
    BacklogFreed { after_s: u64 },
    // Persistence and shutdown.
    /// A `save` rule (`changes` changes in `seconds` seconds) triggered a background save.
    SavePoint { changes: u64, seconds: u64 },
    /// A background save has started.
    SaveBegun,
    /// A background save succeeded.
    SaveDone,
    /// The RDB file was written to disk.
    Saved,
    /// The dataset was loaded from disk at startup.
    Loaded { keys: u64, from: LoadedFrom },
    /// A shutdown was requested.
    ShutdownAsked,
    /// The shutdown waits for replicas to catch up.
    WaitsForReplicas,
    /// At shutdown, a replica is `behind` bytes behind, and its last ACK is `lag_s` seconds old.
    ReplicaLags { replica: Addr, behind: u64, lag_s: u64, state: ReplicaState },
    /// At shutdown, `ready` of `all` replicas are in sync.
    ReplicasInSync { ready: u64, all: u64 },
    /// The AOF is fsynced before exit.
    AofForced,
    /// A final RDB snapshot is saved before exit.
    FinalSave,
    /// The process is about to exit.
    Bye,
    // The replication handshake, on the replica.
    /// The master replied to the handshake PING with an error; the replica will retry.
    PingRejected { error: HandshakeError },
    /// The master replied to PSYNC, and then to SYNC, with an error.
    PsyncRejected { error: HandshakeError },
    // A lasting full resync, on the master.
    /// The child of a diskless sync is killed, because its replicas are gone.
    TransferAbandoned,
    // The check of the keys against the slot configuration.
    /// The node deletes its keys in a slot that another master owns.
    ForeignKeysDeleted { slot: Slot },
}

/// An error with which the state of a master ends a replica's handshake.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum HandshakeError {
    /// The master is a replica that has lost its own master and serves no stale data.
    MasterDown,
    /// The master is running a busy script.
    BusyScript,
    /// The master is running a busy function.
    BusyFunction,
    /// The master has reached `maxclients`.
    MaxClients,
    /// The master is loading its data.
    Loading,
    /// The master cannot write its AOF.
    AofError,
    /// The master's last background save has failed.
    RdbError,
}

impl HandshakeError {
    pub(crate) const ALL: [HandshakeError; 7] = [
        Self::MasterDown,
        Self::BusyScript,
        Self::BusyFunction,
        Self::MaxClients,
        Self::Loading,
        Self::AofError,
        Self::RdbError,
    ];

    /// The text of the error reply.
    pub const fn text(self) -> &'static str {
        match self {
            Self::MasterDown => {
                "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."
            }
            Self::BusyScript => {
                "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN \
                 NOSAVE."
            }
            Self::BusyFunction => {
                "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN \
                 NOSAVE."
            }
            Self::MaxClients => "ERR max number of clients + cluster connections reached",
            Self::Loading => "LOADING Redis is loading the dataset in memory",
            Self::AofError => "MISCONF Errors writing to the AOF file: No space left on device",
            Self::RdbError => {
                "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to \
                 persist to disk. Commands that may modify the data set are disabled, because \
                 this instance is configured to report errors during writes if RDB snapshotting \
                 fails (stop-writes-on-bgsave-error option). Please check the Redis logs for \
                 details about the RDB error."
            }
        }
    }
}

/// A replica's sync state, as tracked by its master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicaState {
    WaitsForSnapshot,
    Online,
}

impl ReplicaState {
    /// The state's name in INFO and in the log.
    pub const fn name(self) -> &'static str {
        match self {
            ReplicaState::WaitsForSnapshot => "wait_bgsave",
            ReplicaState::Online => "online",
        }
    }
}

/// A REPLCONF option that a replica sends before PSYNC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplconfOption {
    /// `listening-port`: the replica's client port.
    Port,
    /// `capa`: the replica's capabilities.
    Capa,
}

/// Why a replica's authentication or authorization at its master failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuthFailure {
    /// The master requires a password, and the replica sent none (NOAUTH).
    NoPassword,
    /// The user name or password is wrong (WRONGPASS).
    WrongPassword,
    /// The ACL user lacks permission for the replication commands (NOPERM).
    NoRight,
}

/// The file that the dataset was loaded from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LoadedFrom {
    /// The RDB snapshot.
    Snapshot,
    /// The append-only file.
    AppendOnlyFile,
}

/// The origin of a node's id at startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Identity {
    /// Loaded from nodes.conf.
    Loaded,
    /// Newly generated.
    Made,
}

/// Why a master rejected a partial resync.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum NotContinued {
    /// The replica requested a full resync.
    NothingKnown { replica: Addr },
    /// The requested replication id matches neither the master's own nor its secondary id.
    OtherId { asked: ReplId, own: ReplId, second: Option<ReplId> },
    /// The requested offset is past `end`, the last offset valid for the secondary id.
    BeyondSecondId { asked: u64, end: u64 },
    /// The requested offset is outside the backlog.
    NotInBacklog { replica: Addr, asked: u64, held: BacklogMiss },
}

/// On which side of the backlog a requested offset lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BacklogMiss {
    /// The offset is older than the backlog.
    Before,
    /// The offset is greater than the master's own.
    NotYet,
}
