//! The version-specific rules of failure detection and elections.
//!
//! Each field names the function of `cluster_legacy.c` in which the versions differ.

/// How one server version detects failures and runs elections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FailoverRules {
    /// Which nodes count the failure reports as soon as they set PFAIL (`clusterCron`).
    pub quorum_check_at_pfail: QuorumCheck,
    /// Whether a node without an address is flagged FAIL without a quorum (`clusterProcessPacket`,
    /// `clusterLoadConfig`).
    pub noaddr_is_fail: bool,
    /// Whether a node that is flagged FAIL for this reason keeps its PFAIL flag.
    pub noaddr_keeps_pfail: bool,
    /// Whether a replica's gossip also triggers the quorum check and withdraws its old reports
    /// (`clusterProcessGossipSection`).
    pub replica_gossip_triggers_check: bool,
    /// Whether a report is dropped when its sender is no longer a master with slots
    /// (`clusterNodeCleanupFailureReports`).
    pub reports_end_with_role: bool,
    /// Whether reports about a FAIL node are no longer recorded (`clusterNodeAddFailureReport`).
    pub reports_stop_at_fail: bool,
    /// Whether a report's time is rounded up to the next second (`clusterNodeAddFailureReport`).
    pub report_times_are_rounded: bool,
    /// Whether a manual failover, a role change or a rival's victory cancels the wait between two
    /// elections (`failover_auth_time`).
    pub election_timer_is_reset: bool,
    /// Whether CLUSTER FAILOVER FORCE requests votes without waiting for the next cron run
    /// (`clusterCommandSpecial`).
    pub force_starts_at_once: bool,
    /// Whether a master without slots can be failed over (`clusterHandleReplicaFailover`).
    pub empty_master_fails_over: bool,
    /// Whether the best-ranked replica sets FORCEACK in its vote request
    /// (`clusterRequestFailoverAuth`).
    pub best_replica_forces_votes: bool,
    /// Whether the cluster state is recomputed before the election is handled
    /// (`clusterBeforeSleep`).
    pub state_precedes_election: bool,
    /// Whether a blocked election is logged without a quiet period (`clusterLogCantFailover`).
    pub obstacle_is_logged_at_once: bool,
}

/// The nodes that count the failure reports about a peer when they flag it PFAIL. All others wait
/// for the next gossip about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum QuorumCheck {
    /// No node.
    Never,
    /// Any master, if only one master has slots.
    InSingleShard,
    /// Any master with slots.
    AtVoters,
}

impl FailoverRules {
    /// The rules of Redis 7.0.
    pub const REDIS_7_0: FailoverRules = FailoverRules {
        quorum_check_at_pfail: QuorumCheck::Never,
        noaddr_is_fail: false,
        noaddr_keeps_pfail: false,
        replica_gossip_triggers_check: false,
        reports_end_with_role: false,
        reports_stop_at_fail: false,
        report_times_are_rounded: false,
        election_timer_is_reset: false,
        force_starts_at_once: false,
        empty_master_fails_over: false,
        best_replica_forces_votes: false,
        state_precedes_election: false,
        obstacle_is_logged_at_once: false,
    };

    /// The rules of Redis 8.0.
    pub const REDIS_8_0: FailoverRules = FailoverRules {
        quorum_check_at_pfail: QuorumCheck::InSingleShard,
        ..FailoverRules::REDIS_7_0
    };

    /// The rules of Valkey 8.1.
    pub const VALKEY_8_1: FailoverRules = FailoverRules {
        quorum_check_at_pfail: QuorumCheck::AtVoters,
        noaddr_is_fail: true,
        noaddr_keeps_pfail: true,
        replica_gossip_triggers_check: true,
        reports_end_with_role: true,
        election_timer_is_reset: true,
        force_starts_at_once: true,
        empty_master_fails_over: true,
        obstacle_is_logged_at_once: true,
        ..FailoverRules::REDIS_8_0
    };

    /// The rules of Valkey 9.
    pub const VALKEY_9: FailoverRules = FailoverRules {
        noaddr_keeps_pfail: false,
        reports_end_with_role: false,
        reports_stop_at_fail: true,
        report_times_are_rounded: true,
        best_replica_forces_votes: true,
        state_precedes_election: true,
        ..FailoverRules::VALKEY_8_1
    };
}
