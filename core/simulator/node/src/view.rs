//! Read-only access to a node's state, for views, invariants and conditions.
//!
//! This file has no protocol rules, and no node uses it to read another node's state.

use std::sync::Arc;

use hashslot_base::{ConnId, NodeId, Slot, SlotSet};
use hashslot_store::Keyspace;

use crate::cluster::Cluster;
use crate::server::Replication;
use crate::{
    Config, ElectionImpossible, FailureEvidence, FailureScope, Gauges, Health, Kind, LoadedDataset,
    MonitoredMaster, Node, NodesConf, Open, PeerView, Role, sentinel_view,
};

impl Node {
    /// The node's cluster id or Sentinel id; for a standalone server, its run id.
    pub fn id(&self) -> NodeId {
        if let Some(sentinel) = self.sentinel.as_deref() {
            return sentinel.id();
        }
        self.cluster.as_ref().map_or_else(|| self.server.run_id(), Cluster::id)
    }

    /// The id by which other nodes' views and [`Node::master`] refer to this node. Outside cluster
    /// mode it is derived from the address.
    pub fn known_as(&self) -> NodeId {
        if self.is_standalone() { NodeId::at(self.server.listen_addr()) } else { self.id() }
    }

    /// Whether the node runs in Sentinel mode.
    #[inline(always)]
    pub fn is_sentinel(&self) -> bool {
        self.sentinel.is_some()
    }

    /// The node's role in its own view.
    pub fn role(&self) -> Role {
        match self.is_master() {
            true => Role::Master,
            false if self.is_sentinel() => Role::Sentinel,
            false => Role::Replica { of: self.master() },
        }
    }

    /// Whether the node is a master in its own view.
    pub fn is_master(&self) -> bool {
        match &self.cluster {
            Some(cluster) => cluster.is_master(),
            None => !self.is_sentinel() && self.config().replica_of.is_none(),
        }
    }

    /// The master that this node replicates.
    pub fn master(&self) -> Option<NodeId> {
        match &self.cluster {
            Some(cluster) => cluster.master(),
            None => self.config().replica_of.map(NodeId::at),
        }
    }

    /// The cluster state in this node's view; always ok outside cluster mode.
    pub fn health(&self) -> Health {
        self.cluster.as_ref().map_or(Health::Ok, Cluster::health)
    }

    /// The node's `currentEpoch`; 0 outside cluster mode.
    pub fn current_epoch(&self) -> u64 {
        self.cluster.as_ref().map_or(0, Cluster::current_epoch)
    }

    /// The current epoch as saved in nodes.conf.
    pub fn saved_epoch(&self) -> u64 {
        self.cluster.as_ref().map_or(0, Cluster::saved_epoch)
    }

    /// This node's config epoch, or its master's if it is a replica.
    pub fn config_epoch(&self) -> u64 {
        self.cluster.as_ref().map_or(0, Cluster::config_epoch)
    }

    /// The slots that this node itself serves.
    pub fn own_slots(&self) -> &SlotSet {
        static NONE: SlotSet = SlotSet::EMPTY;
        self.cluster.as_ref().map_or(&NONE, Cluster::own_slots)
    }

    /// The owner of a slot in this node's view.
    pub fn owner_of(&self, slot: Slot) -> Option<NodeId> {
        self.cluster.as_ref()?.owner_of(slot)
    }

    /// This node's migrating and importing slots, each with its target or source node.
    pub fn open_slots(&self) -> impl Iterator<Item = (Slot, Open<NodeId>)> + '_ {
        self.cluster.iter().flat_map(Cluster::open_slots)
    }

    /// Whether the slot is MIGRATING here, or this node is the source of its atomic migration.
    pub fn is_exporting(&self, slot: Slot) -> bool {
        self.cluster.as_ref().is_some_and(|cluster| cluster.is_exporting(slot))
    }

    /// Whether the node loads data, and answers LOADING.
    pub fn is_loading(&self) -> bool {
        self.server.is_loading()
    }

    /// The number of cluster nodes that this node knows, including itself (`cluster_known_nodes`);
    /// 0 outside a cluster. Takes constant time.
    pub fn known_nodes(&self) -> usize {
        self.cluster.as_ref().map_or(0, crate::cluster::Cluster::known_nodes)
    }

    /// This node's view of every known node, itself first. Empty for a standalone server.
    pub fn peer_views(&self) -> impl Iterator<Item = PeerView<'_>> {
        let offset = self.replication().offset();
        self.cluster
            .iter()
            .flat_map(move |cluster| cluster.peer_views(offset))
            .chain(self.sentinel_views())
    }

    /// A Sentinel's view of itself and its instances; empty for other nodes.
    #[inline(always)]
    fn sentinel_views(&self) -> Vec<PeerView<'_>> {
        let Some(sentinel) = self.sentinel.as_deref() else { return Vec::new() };
        sentinel_view::peer_views(sentinel, self.server.listen_addr())
    }

    /// This node's view of the node `id`; `None` if it is unknown.
    pub fn peer_view(&self, id: NodeId) -> Option<PeerView<'_>> {
        if self.is_sentinel() {
            return self.sentinel_views().into_iter().find(|view| view.id == id);
        }
        self.cluster.as_ref()?.peer_view(id, self.replication().offset())
    }

    /// This node's evidence against the node `id`; `None` if it is unknown, or outside a cluster.
    pub fn failure_evidence(&self, id: NodeId) -> Option<FailureEvidence> {
        self.cluster.as_ref()?.failure_evidence(id, &self.server)
    }

    /// Whether cluster mode is disabled, as on a standalone server or a Sentinel.
    pub fn is_standalone(&self) -> bool {
        self.cluster.is_none()
    }

    /// The version of Redis or Valkey that this process runs.
    pub fn version(&self) -> crate::Version {
        self.server.profile().version
    }

    /// The last saved nodes.conf, which a restart will load. Empty outside cluster mode.
    pub fn nodes_conf(&self) -> Arc<NodesConf> {
        self.cluster.as_ref().map_or_else(Arc::default, Cluster::nodes_conf)
    }

    /// The dataset that a restart would load if the process ended now in the way `end`.
    pub fn on_disk(&self, end: FailureScope) -> LoadedDataset {
        self.server.on_disk(end)
    }

    /// The node's current configuration.
    pub fn config(&self) -> &Config {
        self.server.config()
    }

    /// The configuration that the next start loads: that of this start, or what CONFIG REWRITE
    /// wrote.
    pub fn config_file(&self) -> &Config {
        self.server.config_file()
    }

    /// The node's replication state.
    pub fn replication(&self) -> &Replication {
        self.server.replication()
    }

    /// The node's keyspace.
    pub fn keyspace(&self) -> &Keyspace {
        self.server.keyspace()
    }

    /// Why this replica may not start an election if its master fails; `None` if it may.
    pub fn failover_obstacle(&self) -> Option<ElectionImpossible> {
        self.cluster.as_ref()?.failover_obstacle(&self.server)
    }

    /// The number of good replicas and the number that `min-replicas-to-write` requires, if this
    /// master refuses writes for lack of them.
    pub fn replica_shortage(&self) -> Option<(u64, u64)> {
        self.server.replica_shortage()
    }

    /// Whether a script that does not terminate is blocking the node.
    pub fn is_running_script(&self) -> bool {
        self.server.is_busy()
    }

    /// The type of bus message that DEBUG DROP-CLUSTER-PACKET-FILTER makes the node ignore.
    pub fn dropped_bus_messages(&self) -> Option<Kind> {
        self.cluster.as_ref()?.drop_packet_filter()
    }

    /// The masters that this Sentinel monitors; empty for other nodes.
    pub fn monitored_masters(&self) -> Vec<MonitoredMaster> {
        self.sentinel.as_deref().map_or_else(Vec::new, |sentinel| sentinel.monitored_masters())
    }

    /// A snapshot of the metrics that INFO, PUBSUB and ACL USERS would report.
    pub fn gauges(&self) -> Gauges {
        Gauges::of(&self.server)
    }

    /// The number of writes in the replication stream after `offset`; `None` if the backlog does
    /// not cover it.
    pub fn writes_after(&self, offset: u64) -> Option<u64> {
        Gauges::writes_after(&self.server, offset)
    }

    /// The number of commands processed since startup or the last reset of the statistics.
    pub fn commands_processed(&self) -> u64 {
        self.server.commands_processed()
    }

    /// The number of bytes in a client's query buffer that do not yet form a complete command.
    pub fn unused_input(&self, conn: ConnId) -> usize {
        self.server.query_buffer_len(conn)
    }
}
