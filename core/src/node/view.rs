//! What others may see of a node, without touching it: for views, invariants and conditions.
//!
//! Nothing here is a protocol rule, and no node ever reads another one through this file.

use std::sync::Arc;

use super::{Belief, Config, Durable, End, Found, Gauges, Health, Node, Open, Role, sighted};
use crate::cluster::Member;
use crate::data::Keyspace;
use crate::server::Replication;
use crate::words::{ConnId, NodeId, Slot, SlotSet};

impl Node {
    /// Its id in the cluster, or as a Sentinel; a server alone has only the name of its run.
    pub fn id(&self) -> NodeId {
        if let Some(sentinel) = self.sentinel.as_deref() {
            return sentinel.id();
        }
        self.member.as_ref().map_or_else(|| self.server.run_id(), Member::id)
    }

    /// The id that stands for it in the beliefs of others, and in [`Node::master`].
    pub fn known_as(&self) -> NodeId {
        if self.is_alone() { NodeId::at(self.server.listens_at()) } else { self.id() }
    }

    #[inline(always)]
    pub fn is_sentinel(&self) -> bool {
        self.sentinel.is_some()
    }

    /// What it takes itself for.
    pub fn role(&self) -> Role {
        match self.is_master() {
            true => Role::Master,
            false if self.is_sentinel() => Role::Sentinel,
            false => Role::Replica { of: self.master() },
        }
    }

    pub fn is_master(&self) -> bool {
        match &self.member {
            Some(member) => member.is_master(),
            None => !self.is_sentinel() && self.config().replica_of.is_none(),
        }
    }

    /// The master that this node replicates.
    pub fn master(&self) -> Option<NodeId> {
        match &self.member {
            Some(member) => member.master(),
            None => self.config().replica_of.map(NodeId::at),
        }
    }

    pub fn health(&self) -> Health {
        self.member.as_ref().map_or(Health::Ok, Member::health)
    }

    pub fn current_epoch(&self) -> u64 {
        self.member.as_ref().map_or(0, Member::current_epoch)
    }

    /// The current epoch as it stands in nodes.conf.
    pub fn saved_epoch(&self) -> u64 {
        self.member.as_ref().map_or(0, Member::saved_epoch)
    }

    /// The config epoch of this node's own slots, or its master's.
    pub fn config_epoch(&self) -> u64 {
        self.member.as_ref().map_or(0, Member::config_epoch)
    }

    /// The slots that this node itself serves.
    pub fn own_slots(&self) -> &SlotSet {
        static NONE: SlotSet = SlotSet::EMPTY;
        self.member.as_ref().map_or(&NONE, Member::own_slots)
    }

    /// Who, as this node believes, owns a slot.
    pub fn owner_of(&self, slot: Slot) -> Option<NodeId> {
        self.member.as_ref()?.owner_of(slot)
    }

    /// The slots that this node has open, and the node at the other side of each.
    pub fn open_slots(&self) -> impl Iterator<Item = (Slot, Open<NodeId>)> + '_ {
        self.member.iter().flat_map(Member::open_slots)
    }

    /// What this node believes of every node that it knows, itself first.
    pub fn beliefs(&self) -> impl Iterator<Item = Belief<'_>> {
        let offset = self.replication().offset();
        self.member.iter().flat_map(move |member| member.beliefs(offset)).chain(self.sighted())
    }

    /// What it believes as a Sentinel.
    #[inline(always)]
    fn sighted(&self) -> Vec<Belief<'_>> {
        let Some(sentinel) = self.sentinel.as_deref() else { return Vec::new() };
        sighted::beliefs(sentinel, self.server.listens_at())
    }

    /// What this node believes of another one; `None` if it does not know it.
    pub fn belief_about(&self, id: NodeId) -> Option<Belief<'_>> {
        if self.is_sentinel() {
            return self.sighted().into_iter().find(|belief| belief.id == id);
        }
        self.member.as_ref()?.belief_about(id, self.replication().offset())
    }

    /// Whether it belongs to no cluster, and never will.
    pub fn is_alone(&self) -> bool {
        self.member.is_none()
    }

    /// nodes.conf as it was last written: what a restart will read. A server alone has none.
    pub fn durable(&self) -> Arc<Durable> {
        self.member.as_ref().map_or_else(Arc::default, Member::durable)
    }

    /// What a start after this end finds.
    pub fn on_disk(&self, end: End) -> Found {
        self.server.on_disk(end)
    }

    /// The settings with which the next start begins: those of this start, or what CONFIG REWRITE
    /// wrote.
    pub fn config(&self) -> &Config {
        self.server.config()
    }

    pub fn config_file(&self) -> &Config {
        self.server.config_file()
    }

    pub fn replication(&self) -> &Replication {
        self.server.replication()
    }

    pub fn keyspace(&self) -> &Keyspace {
        self.server.keyspace()
    }

    pub fn gauges(&self) -> Gauges {
        Gauges::of(&self.server)
    }

    /// How many writes its replication stream has after `offset`, if the backlog can tell.
    pub fn writes_after(&self, offset: u64) -> Option<u64> {
        Gauges::writes_after(&self.server, offset)
    }

    /// How many commands its process has run, or its counters have counted since they were reset.
    pub fn commands_processed(&self) -> u64 {
        self.server.commands_processed()
    }

    /// How much a client has sent that is no whole call yet, in bytes.
    pub fn unused_input(&self, conn: ConnId) -> usize {
        self.server.unused_input(conn)
    }
}
