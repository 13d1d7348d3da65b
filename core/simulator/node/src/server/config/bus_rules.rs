//! The version-specific rules of the cluster bus: links, gossip, roles and slot ownership.
//!
//! Each field names the function of `cluster_legacy.c` in which the versions differ.

/// How one server version handles links, gossip, roles and slot ownership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BusRules {
    /// Whether gossip omits its receiver, and a node ignores gossip about itself
    /// (`clusterSendPing`).
    pub gossip_skips_receiver: bool,
    /// Whether gossip entries are drawn in one sample without repeats (`clusterSendPing`).
    pub gossip_is_one_sample: bool,
    /// Whether gossip leaves the pong time of a PFAIL or FAIL node unchanged
    /// (`clusterProcessGossipSection`).
    pub gossip_spares_failing_nodes: bool,
    /// Whether a replica reconnects when gossip changes its master's address
    /// (`clusterProcessGossipSection`).
    pub gossip_redirects_replication: bool,
    /// Whether the gossip in the MEET of an unknown node adds nodes (`clusterProcessPacket`).
    pub meet_gossip_adds_nodes: bool,
    /// Whether MEET is repeated until the peer answers and connects back
    /// (`clusterNodeCronHandleReconnect`).
    pub meet_is_repeated: bool,
    /// Whether connection attempts to a silent peer are rate-limited
    /// (`clusterNodeCronHandleReconnect`).
    pub reconnects_are_throttled: bool,
    /// Whether only the header of a master raises its config epoch or causes an UPDATE
    /// (`clusterProcessPacket`).
    pub only_masters_claim: bool,
    /// Whether a config epoch that was taken without an election is broadcast at once
    /// (`clusterBumpConfigEpochWithoutConsensus`, `clusterHandleConfigEpochCollision`).
    pub new_epoch_is_broadcast: bool,
    /// Whether a change of master is broadcast and saved whatever its reason (`clusterSetPrimary`,
    /// the callers of `clusterSetMaster`).
    pub every_new_master_is_broadcast: bool,
    /// Whether shard ids, not slot counts, tell a failover from a resharding
    /// (`clusterUpdateSlotsConfigWith`).
    pub follows_by_shard_id: bool,
    /// Whether a replica of a replica moves up as soon as it hears of the role change
    /// (`clusterProcessPacket`).
    pub sub_replica_moves_at_once: bool,
    /// Whether a node that joins another shard discards its replication history
    /// (`clusterSetPrimary`).
    pub new_shard_needs_full_resync: bool,
    /// Whether a demoted master promotes its successor only if that is still known as a replica
    /// (`clusterProcessPacket`).
    pub successor_must_be_replica: bool,
    /// Whether the slots of a demoted master move to its successor (`clusterProcessPacket`).
    pub successor_inherits_slots: bool,
    /// Whether a demotion is also stale if the sender's known config epoch exceeds the header's
    /// (`clusterProcessPacket`).
    pub own_epoch_outdates_role: bool,
    /// Whether a replica that learns of its own promotion from a peer stops replicating
    /// (`clusterSetNodeAsPrimary`).
    pub reported_promotion_stops_replication: bool,
    /// Whether a master's new shard id applies to all its replicas, not only to this node
    /// (`updateShardId`).
    pub shard_id_reaches_all_replicas: bool,
    /// Whether unassigning a slot clears its unclaimed mark and closes its shard channels, whoever
    /// owned it (`clusterDelSlot`).
    pub unassigning_resets_slot: bool,
    /// Whether a new master closes the shard channels of the slots that it does not own
    /// (`clusterSetMaster`).
    pub new_master_closes_channels: bool,
    /// Whether a starting master deletes its keys in another master's slots, instead of marking the
    /// slots as importing (`verifyClusterConfigWithData`).
    pub foreign_keys_are_deleted: bool,
    /// Whether a promoted replica checks its keys as a starting master does
    /// (`clusterFailoverReplaceYourPrimary`).
    pub promotion_verifies_keys: bool,
    /// The value of `cluster_size` before the state is first computed (`clusterInit`).
    pub initial_size: u64,
    /// How long a replica blocks when a replicated SETSLOT gives it another master, in ms. It
    /// connects twice, and waits on one connection for the reply to the other's PING
    /// (`replicationHandlePrimaryDisconnection`, `syncWithPrimary`).
    pub setslot_stall_ms: u64,
}

impl BusRules {
    /// The rules of Redis 7.0.
    pub const REDIS_7_0: BusRules = BusRules {
        gossip_skips_receiver: false,
        gossip_is_one_sample: false,
        gossip_spares_failing_nodes: false,
        gossip_redirects_replication: false,
        meet_gossip_adds_nodes: false,
        meet_is_repeated: false,
        reconnects_are_throttled: false,
        only_masters_claim: false,
        new_epoch_is_broadcast: false,
        every_new_master_is_broadcast: false,
        follows_by_shard_id: false,
        sub_replica_moves_at_once: false,
        new_shard_needs_full_resync: false,
        successor_must_be_replica: false,
        successor_inherits_slots: false,
        own_epoch_outdates_role: false,
        reported_promotion_stops_replication: false,
        shard_id_reaches_all_replicas: false,
        unassigning_resets_slot: false,
        new_master_closes_channels: false,
        foreign_keys_are_deleted: false,
        promotion_verifies_keys: false,
        initial_size: 1,
        setslot_stall_ms: 0,
    };

    /// The rules of Redis 8.0.
    pub const REDIS_8_0: BusRules = BusRules {
        gossip_skips_receiver: true,
        successor_inherits_slots: true,
        shard_id_reaches_all_replicas: true,
        unassigning_resets_slot: true,
        new_master_closes_channels: true,
        initial_size: 0,
        ..BusRules::REDIS_7_0
    };

    /// The rules of Redis 8.8.
    pub const REDIS_8_8: BusRules = BusRules {
        new_epoch_is_broadcast: true,
        every_new_master_is_broadcast: true,
        foreign_keys_are_deleted: true,
        ..BusRules::REDIS_8_0
    };

    /// The rules of Valkey 8.1.
    pub const VALKEY_8_1: BusRules = BusRules {
        gossip_redirects_replication: true,
        meet_gossip_adds_nodes: true,
        meet_is_repeated: true,
        only_masters_claim: true,
        new_epoch_is_broadcast: true,
        follows_by_shard_id: true,
        sub_replica_moves_at_once: true,
        new_shard_needs_full_resync: true,
        successor_must_be_replica: true,
        successor_inherits_slots: false,
        shard_id_reaches_all_replicas: false,
        foreign_keys_are_deleted: true,
        setslot_stall_ms: 5_000,
        ..BusRules::REDIS_8_0
    };

    /// The rules of Valkey 9.
    pub const VALKEY_9: BusRules = BusRules {
        gossip_is_one_sample: true,
        gossip_spares_failing_nodes: true,
        reconnects_are_throttled: true,
        every_new_master_is_broadcast: true,
        successor_inherits_slots: true,
        own_epoch_outdates_role: true,
        reported_promotion_stops_replication: true,
        promotion_verifies_keys: true,
        setslot_stall_ms: 0,
        ..BusRules::VALKEY_8_1
    };
}
