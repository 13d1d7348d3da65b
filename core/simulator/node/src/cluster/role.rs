//! Role changes: of this node, and of its peers as their headers report them.
//!
//! The rule (Redis 7.0, `cluster.c: clusterSetMaster, clusterSetNodeAsMaster,
//! clusterProcessPacket`): a header names the sender's master, if it has one. A master that turns
//! out to be a replica loses its slots. A node that gets a master closes its open slots, ends its
//! manual failover, and asks for a partial resync.
//!
//! Valkey distinguishes a failover within the shard from a move to another shard. Only the former
//! keeps the open slots and the replication history.

use hashslot_store::Role;

use super::Cluster;
use super::peers::{Flags, MYSELF, OpenSlots, PeerIdx};
use crate::io::bus_message::Header;
use crate::io::fact::{Fact, ReplicaReason};
use crate::server::Server;

impl Cluster {
    /// Sets this node's role in both the peer table and the server.
    pub(super) fn set_role(&mut self, role: Role, server: &mut Server) {
        self.peers[MYSELF].set_role(role);
        server.set_role(role);
    }

    /// Makes this node a replica of `master` (`clusterSetMaster`).
    pub(super) fn become_replica_of(
        &mut self,
        master: PeerIdx,
        why: ReplicaReason,
        server: &mut Server,
    ) {
        let profile = *server.profile();
        let is_failover = matches!(why, ReplicaReason::SlotsTaken | ReplicaReason::SubReplica)
            && self.same_shard(MYSELF, master);
        if !(profile.replicas_know_open_slots && is_failover && why == ReplicaReason::SlotsTaken) {
            self.open = OpenSlots::default();
        }
        if self.peers.myself().is_master() {
            self.set_role(Role::Replica, server);
        } else {
            // Even if the master is unchanged, this node moves to the end of its replica list.
            self.peers.set_master(MYSELF, None);
        }
        self.peers.set_master(MYSELF, Some(master));
        self.join_shard_of(MYSELF, master);
        let (of, at) = (self.peers[master].id, self.peers[master].addr);
        let scope = server.out().begin(Fact::BecameReplica { of, why });
        if profile.bus.new_shard_needs_full_resync && !is_failover {
            server.set_master_for_full_resync(of, at);
        } else {
            server.set_master(of, at);
        }
        if profile.commands.blocked_clients_are_redirected {
            server.redirect_blocked_clients(self);
        }
        self.reset_manual_failover(server);
        self.reset_election_timer(server);
        server.out().end(scope);
        if profile.bus.new_master_closes_channels {
            self.slots.remove_from_shard(&self.peers.cold(master).slots().complement());
        }
        // Replica migration does not trigger a save; it is saved with the next change.
        if why != ReplicaReason::Migration || profile.bus.every_new_master_is_broadcast {
            self.todo.update_state_and_save();
        }
        self.todo.broadcast |= profile.bus.every_new_master_is_broadcast
            || profile.tells_role_at_once && why == ReplicaReason::ByCommand;
    }

    /// Makes the server replicate `master` (`replicationSetMaster`).
    pub(super) fn start_replication(&self, master: PeerIdx, server: &mut Server) {
        server.set_master(self.peers[master].id, self.peers[master].addr);
    }

    /// Updates the sender's role and master from its header.
    pub(super) fn process_sender_role(
        &mut self,
        sender: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        let Some(master) = header.master else {
            return self.set_node_as_master(sender, server);
        };
        let known = self.peers[sender].master;
        if self.peers[sender].is_replica() && known.is_some_and(|at| self.peers[at].id == master) {
            return;
        }
        if self.peers[sender].is_master() {
            match self.successor_in_shard(sender, header) {
                Some(successor) => self.promote_successor(sender, successor, header, server),
                None => self.slots.free_all_of(&mut self.peers, sender),
            }
            self.peers[sender].set_role(Role::Replica);
            self.todo.update_state_and_save();
        }
        if let Some(index) = self.peers.find(master)
            && self.peers[sender].master != Some(index)
        {
            self.peers.set_master(sender, Some(index));
            let (peer, master) = (self.peers[sender].id, Some(master));
            server.out().note(Fact::PeerRoleChanged { peer, master });
            if server.profile().bus.sub_replica_moves_at_once
                && let Some(grandmaster) = self.grandmaster()
            {
                self.become_replica_of(grandmaster, ReplicaReason::SubReplica, server);
            }
            self.join_shard_of(sender, index);
            self.todo.save = true;
        }
    }

    /// Marks a node as a master (`clusterSetNodeAsMaster`).
    pub(super) fn set_node_as_master(&mut self, index: PeerIdx, server: &mut Server) {
        if self.peers[index].is_master() {
            return;
        }
        if self.peers[index].master.is_some() {
            self.peers.set_master(index, None);
            if index != MYSELF {
                self.peers[index].flags.set(Flags::MIGRATE_TO);
            }
        }
        self.peers[index].set_role(Role::Master);
        if index == MYSELF {
            server.set_role(Role::Master);
            if server.profile().bus.reported_promotion_stops_replication {
                server.unset_master();
            }
        }
        server.out().note(Fact::PeerRoleChanged { peer: self.peers[index].id, master: None });
        self.todo.update_state_and_save();
    }

    /// The master of this node's master, unless that is this node itself.
    pub(super) fn grandmaster(&self) -> Option<PeerIdx> {
        let master = self.peers.myself().master?;
        let grandmaster = self.peers[master].master?;
        (grandmaster != MYSELF).then_some(grandmaster)
    }
}
