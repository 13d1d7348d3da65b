//! Shards: a master and its replicas, whoever of them leads.
//!
//! The problem: a node that learns of a failover must know whether a slot went to somebody else, or
//! only from a master to its own replica. The idea: each shard has an id, which its nodes tell and
//! which outlives its masters.
//!
//! The rule (Redis 8.0, `cluster_legacy.c: updateShardId, clusterProcessPingExtensions,
//! clusterProcessPacket`; Redis 7.0 has no such ids):
//! 1. A new node has a shard of its own; a replica has that of its master.
//! 2. What a master says of its shard holds for its replicas too. What a replica says counts if its
//!    master says the same.
//! 3. A master that turns out to follow another node of its shard has lost its slots to that one.
//!
//! In Valkey (8.1, `clusterUpdateSlotsConfigWith, clusterMoveNodeSlots`) the marks of an open slot
//! follow, too: if its other side fails over, the slot stays open for the successor, and if the
//! slot goes to another shard it is closed.

use super::Member;
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::port::bus::Header;
use crate::server::Server;
use crate::words::{NodeId, Slot, SlotSet};

impl Member {
    /// The id of a node's shard; nothing if shards have none.
    pub(super) fn shard_of(&self, index: PeerIdx) -> Option<NodeId> {
        self.peers.cold(index).seldom().shard
    }

    /// Whether two nodes say that they belong together.
    pub(super) fn are_one_shard(&self, one: PeerIdx, other: PeerIdx) -> bool {
        let shard = self.shard_of(one);
        shard.is_some() && shard == self.shard_of(other)
    }

    /// This node begins a shard of its own.
    pub(super) fn found_shard(&mut self, server: &mut Server) {
        if server.profile().shards_have_ids {
            let id = NodeId::random(server.dice());
            self.peers.cold_mut(MYSELF).seldom_mut().shard = Some(id);
        }
    }

    /// Rule 1: a replica belongs to its master's shard.
    pub(super) fn join_shard_of(&mut self, replica: PeerIdx, master: PeerIdx) {
        let shard = self.shard_of(master);
        if shard.is_some() {
            self.peers.cold_mut(replica).seldom_mut().shard = shard;
        }
    }

    /// Rule 2.
    pub(super) fn learn_shard(&mut self, sender: PeerIdx, header: &Header) {
        if header.shard.is_none() || header.shard == self.shard_of(sender) {
            return;
        }
        let followers = match self.peers[sender].master {
            None => self.peers.replicas_of(sender).collect(),
            Some(master) if self.shard_of(master) == header.shard => Vec::new(),
            Some(_) => return,
        };
        for index in followers.into_iter().chain([sender]) {
            self.peers.cold_mut(index).seldom_mut().shard = header.shard;
        }
        self.todo.save = true;
    }

    /// Rule 3: the node of its own shard that a master says it follows now.
    pub(super) fn heir_in_shard(&self, sender: PeerIdx, header: &Header) -> Option<PeerIdx> {
        let heir = self.peers.find(header.master?)?;
        self.are_one_shard(sender, heir).then_some(heir)
    }

    /// Whether a master says that it follows another node of its shard, in a message from before
    /// its last promotion.
    pub(super) fn is_old_role(&self, sender: PeerIdx, header: &Header) -> bool {
        let heir = self.heir_in_shard(sender, header).filter(|_| self.peers[sender].is_master());
        let epoch = |index| self.peers.cold(index).config_epoch;
        heir.is_some_and(|heir| epoch(sender).max(epoch(heir)) > header.config_epoch)
    }

    /// Rule 3. What is older than the master's last claim changes nothing.
    pub(super) fn give_slots_to_heir(
        &mut self,
        sender: PeerIdx,
        heir: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        if self.peers.cold(sender).config_epoch > header.config_epoch {
            return;
        }
        for slot in self.peers.cold(sender).slots().clone().iter() {
            self.slots.bind(&mut self.peers, slot, heir);
        }
        if server.profile().replicas_know_open_slots {
            for other in self.open.other_sides() {
                if *other == sender {
                    *other = heir;
                }
            }
        }
        self.set_master_role(heir, server);
        self.peers.cold_mut(heir).config_epoch = header.config_epoch;
    }

    /// Somebody has taken an open slot.
    pub(super) fn follow_taken(&mut self, slot: Slot, taker: PeerIdx) {
        if !self.are_one_shard(taker, MYSELF) {
            self.open.migrating.remove(&slot);
        }
        let from = self.open.importing.get(&slot).copied();
        match from.filter(|&from| from != taker) {
            Some(from) if self.are_one_shard(taker, from) => {
                self.open.importing.insert(slot, taker);
            }
            Some(_) => drop(self.open.importing.remove(&slot)),
            None => {}
        }
    }

    /// Open slots that a master does not claim: it may have succeeded the one to which they go; or
    /// it has given them away, and only this node does not know yet that they are its own.
    pub(super) fn follow_left(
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
            if to != sender && is_succeeded && self.are_one_shard(to, sender) {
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
                self.bump_epoch_alone(server);
            }
        }
    }

    /// How many shards come before that of this replica, since their masters have failed too and
    /// their ids are smaller (Valkey 8.1, `cluster_legacy.c: clusterGetFailedPrimaryRank`).
    pub(super) fn shard_rank(&self, server: &Server) -> u64 {
        if server.profile().shard_delay_ms == 0 {
            return 0;
        }
        let (now_ms, config) = (server.now_ms(), server.config());
        let valid_ms = config.node_timeout_ms * config.replica_validity_factor;
        let comes_before = |&&index: &&PeerIdx| {
            let (peer, cold) = (&self.peers[index], self.peers.cold(index));
            let failed_ms = now_ms.saturating_sub(cold.seldom().fail_time_ms);
            peer.is_fail()
                && peer.is_master()
                && peer.serves()
                && self.peers.replicas_of(index).next().is_some()
                && (valid_ms == 0 || failed_ms <= valid_ms)
                && self.shard_of(index) < self.shard_of(MYSELF)
        };
        self.peers.indices().iter().filter(comes_before).count() as u64
    }

    /// Whether all replicas of a master say that it has failed (Valkey 9, `cluster_legacy.c:
    /// clusterAllReplicasThinkPrimaryIsFail`).
    pub(super) fn all_replicas_know_of_failure(&self, master: PeerIdx) -> bool {
        let mut replicas = self.peers.replicas_of(master);
        replicas.all(|index| self.peers[index].flags.any(Flags::MASTER_FAILED))
    }
}
