//! Shard ids: the identity of a master and its replicas across failovers.
//!
//! The problem: a node that sees slots change owner must know whether they went to another shard,
//! or only from a master to its own replica. The idea: each shard has an id, which its nodes
//! announce and which outlives its masters.
//!
//! The rule (Redis 8.0, `cluster_legacy.c: updateShardId, clusterProcessPingExtensions,
//! clusterProcessPacket`; Redis 7.0 has no such ids):
//! 1. A new node has a shard of its own; a replica has that of its master.
//! 2. The shard id that a master announces applies to its replicas too. The one that a replica
//!    announces counts only if it matches its master's.
//! 3. A master that turns out to replicate another node of its shard has lost its slots to that
//!    node.
//!
//! In Valkey (8.1, `clusterUpdateSlotsConfigWith, clusterMoveNodeSlots`) open slots are updated
//! too: if the other node of the migration fails over, the slot stays open for its successor, and
//! if the slot goes to another shard it is closed.

use hashslot_base::{NodeId, Slot, SlotSet};

use super::Cluster;
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::io::bus_message::Header;
use crate::server::Server;

impl Cluster {
    /// A node's shard id; `None` if it is unknown or the version has no shard ids.
    pub(super) fn shard_of(&self, index: PeerIdx) -> Option<NodeId> {
        self.peers.cold(index).extra().shard
    }

    /// Whether two nodes have the same known shard id.
    pub(super) fn same_shard(&self, one: PeerIdx, other: PeerIdx) -> bool {
        let shard = self.shard_of(one);
        shard.is_some() && shard == self.shard_of(other)
    }

    /// Whether two nodes are in one shard: by their shard ids or, if one has none, by their master.
    pub(super) fn share_data(&self, one: PeerIdx, other: PeerIdx) -> bool {
        let master_of = |index| self.peers.shard_master(index).unwrap_or(index);
        match self.shard_of(one).zip(self.shard_of(other)) {
            Some((shard, other_shard)) => shard == other_shard,
            None => master_of(one) == master_of(other),
        }
    }

    /// Gives this node a new random shard id, in versions that have shard ids.
    pub(super) fn create_shard(&mut self, server: &mut Server) {
        if server.profile().shards_have_ids {
            let id = NodeId::random(server.rng());
            self.set_shard(MYSELF, Some(id));
        }
    }

    /// Moves a node to the end of a shard's member list, unless it is a member already.
    fn set_shard(&mut self, index: PeerIdx, shard: Option<NodeId>) {
        if self.shard_of(index) != shard {
            self.shard_joins += 1;
            let extra = self.peers.cold_mut(index).extra_mut();
            (extra.shard, extra.shard_join) = (shard, self.shard_joins);
        }
    }

    /// Copies a master's shard id to its replica (rule 1).
    pub(super) fn join_shard_of(&mut self, replica: PeerIdx, master: PeerIdx) {
        let shard = self.shard_of(master);
        if shard.is_some() {
            self.set_shard(replica, shard);
        }
    }

    /// Records the shard id that a sender announces (`updateShardId`). A master's id also applies
    /// to its replicas; a replica's id is accepted only if it matches its master's.
    pub(super) fn update_shard_id(&mut self, sender: PeerIdx, header: &Header, server: &Server) {
        let is_understood = header.shard.is_some() && server.profile().shards_have_ids;
        if !is_understood || header.shard == self.shard_of(sender) {
            return;
        }
        let reaches_all = server.profile().bus.shard_id_reaches_all_replicas;
        let is_reached = |&index: &PeerIdx| reaches_all || index == MYSELF;
        let replicas = match self.peers[sender].master {
            None => self.peers.replicas_of(sender).filter(is_reached).collect(),
            Some(master) if self.shard_of(master) == header.shard => Vec::new(),
            Some(_) => return,
        };
        for index in [sender].into_iter().chain(replicas) {
            self.set_shard(index, header.shard);
        }
        self.todo.save = true;
    }

    /// The master named in a sender's header, if it is in the sender's shard (rule 3).
    pub(super) fn successor_in_shard(&self, sender: PeerIdx, header: &Header) -> Option<PeerIdx> {
        let successor = self.peers.find(header.master?)?;
        self.same_shard(sender, successor).then_some(successor)
    }

    /// Whether a header is stale: it shows a master as a replica of its own shard, with a config
    /// epoch from before its last promotion.
    pub(super) fn is_stale_role(&self, sender: PeerIdx, header: &Header, server: &Server) -> bool {
        let is_newer = |index| {
            let master = self.peers.shard_master(index).unwrap_or(index);
            self.peers.cold(master).config_epoch > header.config_epoch
        };
        self.peers[sender].is_master()
            && self.successor_in_shard(sender, header).is_some_and(|successor| {
                is_newer(successor)
                    || server.profile().bus.own_epoch_outdates_role && is_newer(sender)
            })
    }

    /// Promotes the successor of a demoted master, and gives it the master's slots (rule 3). Does
    /// nothing if the header is older than the master's last claim.
    pub(super) fn promote_successor(
        &mut self,
        sender: PeerIdx,
        successor: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        let rules = server.profile().bus;
        let is_outdated = match rules.successor_must_be_replica {
            true => !self.peers[successor].is_replica(),
            false => self.peers.cold(sender).config_epoch > header.config_epoch,
        };
        if is_outdated {
            return;
        }
        if rules.successor_inherits_slots {
            self.move_slots(sender, successor, server);
        }
        self.set_node_as_master(successor, server);
        self.peers.cold_mut(successor).config_epoch = header.config_epoch;
    }

    /// Moves all slots of one node to another, and the open slots that name it
    /// (`clusterMoveNodeSlots`).
    fn move_slots(&mut self, from: PeerIdx, to: PeerIdx, server: &Server) {
        for slot in self.peers.cold(from).slots().clone().iter() {
            self.slots.bind(&mut self.peers, slot, to);
        }
        if server.profile().replicas_know_open_slots {
            self.open.peers_mut().filter(|other| **other == from).for_each(|other| *other = to);
        }
    }

    /// Closes or redirects an open slot after a node has claimed it (Valkey).
    pub(super) fn update_claimed_open_slot(&mut self, slot: Slot, new_owner: PeerIdx) {
        if !self.same_shard(new_owner, MYSELF) {
            self.open.migrating.remove(&slot);
        }
        let from = self.open.importing.get(&slot).copied();
        match from.filter(|&from| from != new_owner) {
            Some(from) if self.same_shard(new_owner, from) => {
                self.open.importing.insert(slot, new_owner);
            }
            Some(_) => drop(self.open.importing.remove(&slot)),
            None => {}
        }
    }

    /// Updates the open slots that a sending master does not claim (Valkey). A migrating slot is
    /// retargeted if the sender has replaced its target. An importing slot that its source has
    /// given up becomes this node's own.
    pub(super) fn update_unclaimed_open_slots(
        &mut self,
        sender: PeerIdx,
        epoch: u64,
        claimed: &SlotSet,
        server: &mut Server,
    ) {
        let left = |slot: &Slot| !claimed.contains(*slot);
        let migrating: Vec<_> = self.open.migrating.iter().map(|(slot, to)| (*slot, *to)).collect();
        for (slot, to) in migrating.into_iter().filter(|(slot, _)| left(slot)) {
            let is_succeeded =
                self.peers[to].is_replica() || self.peers.cold(to).config_epoch < epoch;
            if to != sender && is_succeeded && self.same_shard(to, sender) {
                self.open.migrating.insert(slot, sender);
            }
        }
        let importing = self.open.importing.iter().filter(|(_, from)| **from == sender);
        let given: Vec<Slot> = importing.map(|(slot, _)| *slot).filter(left).collect();
        let given = if self.is_master() { given } else { Vec::new() };
        for slot in given {
            self.open.importing.remove(&slot);
            if self.slots.owner(slot) != Some(MYSELF) {
                self.slots.bind(&mut self.peers, slot, MYSELF);
                self.bump_epoch_without_consensus(server);
            }
        }
    }

    /// The number of other failed shards with a smaller shard id, which hold their elections first
    /// (Valkey 8.1, `cluster_legacy.c: clusterGetFailedPrimaryRank`).
    pub(super) fn shard_rank(&self, server: &Server) -> u64 {
        if server.profile().shard_delay_ms == 0 {
            return 0;
        }
        let (now_ms, config) = (server.now_ms(), server.config());
        let valid_ms = config.node_timeout_ms * config.replica_validity_factor;
        let comes_before = |&&index: &&PeerIdx| {
            let (peer, cold) = (&self.peers[index], self.peers.cold(index));
            let failed_ms = now_ms.saturating_sub(cold.extra().fail_time_ms);
            peer.is_fail()
                && peer.is_master()
                && peer.has_slots()
                && self.peers.replicas_of(index).next().is_some()
                && (valid_ms == 0 || failed_ms <= valid_ms)
                && self.shard_of(index) < self.shard_of(MYSELF)
        };
        self.peers.indices().iter().filter(comes_before).count() as u64
    }

    /// Whether all replicas of a master report it as failed (Valkey 9, `cluster_legacy.c:
    /// clusterAllReplicasThinkPrimaryIsFail`).
    pub(super) fn all_replicas_think_master_failed(&self, master: PeerIdx) -> bool {
        let mut replicas = self.peers.replicas_of(master);
        replicas.all(|index| self.peers[index].flags.any(Flags::MASTER_FAILED))
    }
}
