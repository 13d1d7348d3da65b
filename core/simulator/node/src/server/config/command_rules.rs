//! The version-specific rules of command routing, commands and settings.
//!
//! Each field names the function of Redis or Valkey in which the versions differ.

/// How one server version routes and answers commands, and which settings it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CommandRules {
    /// Which requests are routed like a shard channel command (`getNodeByQuery`).
    pub pubsub_routing: PubsubRouting,
    /// Whether the keys of an open slot are looked up only at EXEC, not while a command is queued
    /// (`getNodeByQuery`).
    pub queuing_skips_key_lookup: bool,
    /// Whether MOVE, and COPY to another database, get TRYAGAIN in an open slot (`getNodeByQuery`).
    pub open_slots_pin_database: bool,
    /// Whether blocked clients stay connected when the node gets a master
    /// (`disconnectOrRedirectAllBlockedClients`).
    pub blocked_clients_are_redirected: bool,
    /// Whether a script gets separate errors for CROSSSLOT, TRYAGAIN and an unassigned slot
    /// (`scriptVerifyClusterState`).
    pub script_errors_name_cause: bool,
    /// The error for a script's key that another node serves (`scriptVerifyClusterState`).
    pub non_local_key_error: &'static str,
    /// Whether CLUSTER REPLICATE of the current master does nothing (`clusterCommandSpecial`).
    pub same_master_is_ignored: bool,
    /// Whether CLUSTER REPLICATE NO ONE exists (`clusterCommandSpecial`).
    pub has_replicate_no_one: bool,
    /// Whether CLUSTER FLUSHSLOT exists (`clusterCommandFlushslot`).
    pub has_flushslot: bool,
    /// Whether CLUSTER SLOT-STATS exists (`clusterSlotStatsCommand`).
    pub has_slot_stats: bool,
    /// Whether CLUSTER SLOTS and REPLICAS list replicas by id (`clusterNodeAddReplica`).
    pub replicas_are_sorted: bool,
    /// Whether CLUSTER SHARDS shows no slots for a shard whose nodes are all FAIL
    /// (`clusterGetMasterFromShard`).
    pub failed_shard_has_no_slots: bool,
    /// Whether CLUSTER FORGET of a blacklisted id succeeds (`clusterCommandSpecial`).
    pub forget_is_idempotent: bool,
    /// Whether CLUSTER RESET empties the blacklist (`clusterReset`).
    pub reset_clears_blacklist: bool,
    /// Whether CLUSTER RESET SOFT also generates a new shard id (`clusterReset`).
    pub soft_reset_renews_shard: bool,
    /// Whether CLUSTER MEET has errors for ports that are out of range (`clusterCommandSpecial`).
    pub meet_checks_port_range: bool,
    /// Whether CLUSTER FAILOVER takes several options, and REPLICAID from the master
    /// (`clusterCommandSpecial`).
    pub failover_takes_option_list: bool,
    /// The options of SHUTDOWN and `shutdown-on-sigterm`, in the order in which they are shown
    /// (`shutdownCommand`).
    pub shutdown_options: &'static [&'static str],
    /// The cluster commands that also work with `cluster-enabled no` (`readonlyCommand`,
    /// `clusterCommand`).
    pub standalone_commands: &'static [&'static str],
    /// The settings that this version has besides those of Redis 7.0 (`static_configs`).
    pub setting_groups: &'static [SettingGroup],
    /// The characters that `cluster-announce-human-nodename` rejects (`isValidAuxChar`).
    pub invalid_nodename_chars: &'static str,
}

/// The requests that are routed like a shard channel command: no ASK or TRYAGAIN, and served by
/// replicas without READONLY.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PubsubRouting {
    /// SSUBSCRIBE, SUNSUBSCRIBE and SPUBLISH, but never EXEC.
    ShardCommands,
    /// A command that subscribes or publishes, and an EXEC that contains one. The keys queued
    /// before it are still looked up.
    SubscribeOrPublish,
    /// A command with the `pubsub` flag, and an EXEC that contains one.
    PubsubFlag,
}

/// A set of settings that Redis 7.0 lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SettingGroup {
    /// Added by Redis 7.2, from which Valkey descends.
    Shared,
    /// Only in Redis 8.
    Redis8,
    /// Added by Valkey 8.
    Valkey8,
    /// Added by Valkey 9.
    Valkey9,
    /// Added by Redis 8.2 to 8.8.
    Redis8_8,
}

impl CommandRules {
    /// The rules of Redis 7.0.
    pub const REDIS_7_0: CommandRules = CommandRules {
        pubsub_routing: PubsubRouting::ShardCommands,
        queuing_skips_key_lookup: false,
        open_slots_pin_database: false,
        blocked_clients_are_redirected: false,
        script_errors_name_cause: false,
        non_local_key_error: "Script attempted to access a non local key in a cluster node",
        same_master_is_ignored: false,
        has_replicate_no_one: false,
        has_flushslot: false,
        has_slot_stats: false,
        replicas_are_sorted: false,
        failed_shard_has_no_slots: false,
        forget_is_idempotent: false,
        reset_clears_blacklist: false,
        soft_reset_renews_shard: false,
        meet_checks_port_range: false,
        failover_takes_option_list: false,
        shutdown_options: &["save", "nosave", "now", "force"],
        standalone_commands: &[],
        setting_groups: &[],
        invalid_nodename_chars: "",
    };

    /// The rules of Redis 8.0.
    pub const REDIS_8_0: CommandRules = CommandRules {
        pubsub_routing: PubsubRouting::SubscribeOrPublish,
        script_errors_name_cause: true,
        failed_shard_has_no_slots: true,
        forget_is_idempotent: true,
        reset_clears_blacklist: true,
        setting_groups: &[SettingGroup::Shared, SettingGroup::Redis8],
        invalid_nodename_chars: "!#$%&()*+:;<>?@[]^{|}~",
        ..CommandRules::REDIS_7_0
    };

    /// The rules of Redis 8.8.
    pub const REDIS_8_8: CommandRules = CommandRules {
        has_slot_stats: true,
        setting_groups: &[SettingGroup::Shared, SettingGroup::Redis8, SettingGroup::Redis8_8],
        ..CommandRules::REDIS_8_0
    };

    /// The rules of Valkey 8.1.
    pub const VALKEY_8_1: CommandRules = CommandRules {
        pubsub_routing: PubsubRouting::PubsubFlag,
        same_master_is_ignored: true,
        has_slot_stats: true,
        replicas_are_sorted: true,
        failed_shard_has_no_slots: false,
        meet_checks_port_range: true,
        standalone_commands: &["readonly", "readwrite"],
        setting_groups: &[SettingGroup::Shared, SettingGroup::Valkey8],
        invalid_nodename_chars: "!#$%&()*+;<>?@[]^{|}~",
        ..CommandRules::REDIS_8_0
    };

    /// The rules of Valkey 9.
    pub const VALKEY_9: CommandRules = CommandRules {
        queuing_skips_key_lookup: true,
        open_slots_pin_database: true,
        blocked_clients_are_redirected: true,
        script_errors_name_cause: false,
        non_local_key_error: "Attempted to access a non local key in a cluster node",
        has_replicate_no_one: true,
        has_flushslot: true,
        soft_reset_renews_shard: true,
        failover_takes_option_list: true,
        shutdown_options: &["save", "nosave", "now", "force", "safe", "failover"],
        standalone_commands: &["readonly", "readwrite", "cluster|keyslot"],
        setting_groups: &[SettingGroup::Shared, SettingGroup::Valkey8, SettingGroup::Valkey9],
        invalid_nodename_chars: " !\"#$%&'()*+,;<=>?@[\\]^{|}~",
        ..CommandRules::VALKEY_8_1
    };
}
