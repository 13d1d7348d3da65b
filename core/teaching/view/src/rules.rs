//! Rules: maps each event to the Redis function that decides it.
//!
//! The names let a reader check an explanation against the Redis source or `tests/EVIDENCE.md`.
//! User steps, network events and hazards (which no node observes) have no rule. A test checks that
//! EVIDENCE.md mentions every name.

use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};

pub const COMMAND: &str = "clusterCommand";
pub const CRON: &str = "clusterCron";
pub const ELECTION: &str = "clusterHandleSlaveFailover";
pub const MARK: &str = "markNodeAsFailingIfNeeded";
pub const CLEAR: &str = "clearNodeFailureIfNeeded";
pub const REPORT: &str = "clusterNodeAddFailureReport";
pub const PACKET: &str = "clusterProcessPacket";
pub const GOSSIP: &str = "clusterProcessGossipSection";
pub const HANDSHAKE: &str = "clusterStartHandshake";
pub const ADDRESS: &str = "nodeUpdateAddressIfNeeded";
pub const CONNECT: &str = "clusterLinkConnectHandler";
pub const COLLISION: &str = "clusterHandleConfigEpochCollision";
pub const BUMP_EPOCH: &str = "clusterBumpConfigEpochWithoutConsensus";
pub const VERIFY: &str = "verifyClusterConfigWithData";
pub const MIGRATE: &str = "migrateCommand";
pub const SLOTS: &str = "clusterUpdateSlotsConfigWith";
pub const DROPPED_KEYS: &str = "delKeysInSlot";
pub const UPDATE: &str = "clusterSendUpdate";
pub const STATE: &str = "clusterUpdateState";
pub const VOTE: &str = "clusterSendFailoverAuthIfNeeded";
pub const MANUAL: &str = "clusterHandleManualFailover";
pub const MANUAL_TIMEOUT: &str = "manualFailoverCheckTimeout";
pub const CANT_FAILOVER: &str = "clusterLogCantFailover";
pub const MIGRATION: &str = "clusterHandleSlaveMigration";
pub const REPLACE: &str = "clusterFailoverReplaceYourMaster";
pub const ROUTE: &str = "getNodeByQuery";
pub const EXTENSIONS: &str = "clusterProcessPingExtensions";
pub const SHARD_CHANNELS: &str = "removeChannelsInSlot";
pub const DEBUG: &str = "debug.c: debugCommand";
pub const RESET: &str = "clusterReset";
pub const SYNC: &str = "replication.c: syncWithMaster";
pub const RESYNC: &str = "replication.c: masterTryPartialResync";
pub const REPLICATION_CRON: &str = "replication.c: replicationCron";
pub const OUTPUT_LIMIT: &str = "networking.c: checkClientOutputBufferLimits";
pub const DISK_ERROR: &str = "server.c: writeCommandsDeniedByDiskError";
pub const LOADING: &str = "rdb.c: rdbLoadProgressCallback";
pub const REPLICAOF: &str = "replication.c: replicaofCommand, failoverCommand";
pub const SENTINEL_COMMAND: &str = "sentinel.c: sentinelCommand";
pub const SENTINEL_HELLO: &str = "sentinel.c: sentinelProcessHelloMessage";
pub const SENTINEL_INFO: &str = "sentinel.c: sentinelRefreshInstanceInfo";
pub const SDOWN: &str = "sentinel.c: sentinelCheckSubjectivelyDown";
pub const ODOWN: &str = "sentinel.c: sentinelCheckObjectivelyDown";
pub const TILT: &str = "sentinel.c: sentinelCheckTiltCondition";
pub const SENTINEL_ATTEMPT: &str = "sentinel.c: sentinelStartFailoverIfNeeded";
pub const SENTINEL_VOTE: &str = "sentinel.c: sentinelVoteLeader";
pub const SENTINEL_CHOICE: &str = "sentinel.c: sentinelSelectSlave";
pub const SENTINEL_FAILOVER: &str = "sentinel.c: sentinelFailoverStateMachine";

/// All names that [`rule_of`] can return.
pub const RULES: [&str; 47] = [
    COMMAND,
    CRON,
    ELECTION,
    MARK,
    CLEAR,
    REPORT,
    PACKET,
    GOSSIP,
    HANDSHAKE,
    ADDRESS,
    CONNECT,
    COLLISION,
    BUMP_EPOCH,
    VERIFY,
    MIGRATE,
    SLOTS,
    DROPPED_KEYS,
    UPDATE,
    STATE,
    VOTE,
    MANUAL,
    MANUAL_TIMEOUT,
    CANT_FAILOVER,
    MIGRATION,
    REPLACE,
    ROUTE,
    RESET,
    DEBUG,
    EXTENSIONS,
    SHARD_CHANNELS,
    SYNC,
    RESYNC,
    REPLICATION_CRON,
    OUTPUT_LIMIT,
    DISK_ERROR,
    LOADING,
    REPLICAOF,
    SENTINEL_COMMAND,
    SENTINEL_HELLO,
    SENTINEL_INFO,
    SDOWN,
    ODOWN,
    TILT,
    SENTINEL_ATTEMPT,
    SENTINEL_VOTE,
    SENTINEL_CHOICE,
    SENTINEL_FAILOVER,
];

/// Names the Redis C function whose logic produces `event`, if any; see `tests/EVIDENCE.md`.
pub fn rule_of(event: &Event) -> Option<&'static str> {
    match &event.kind {
        EventKind::Fact(fact) => super::facts::rule_of(fact),
        EventKind::Client(note) => match &**note {
            ClientNote::Redirected { .. } => Some(ROUTE),
            ClientNote::Answered { reply, .. } => {
                let hashslot_store::Reply::Error(text) = reply else { return None };
                let routed = ["MOVED", "ASK", "CLUSTERDOWN", "CROSSSLOT"];
                routed.iter().any(|lead| text.starts_with(lead)).then_some(ROUTE)
            }
            _ => None,
        },
        _ => None,
    }
}
