//! Epochs: the cluster's logical clock, and the version number of each master's slots.
//!
//! The rule (Redis 7.0, `cluster.c: clusterProcessPacket, clusterHandleConfigEpochCollision`): the
//! *current epoch* is the greatest that a node has seen in any message of a node that it knows; it
//! only grows. Each election takes a new one, and the winner keeps it as the *config epoch* of its
//! slots. If two masters have the same config epoch, the one with the smaller id takes a new one.
//!
//! An operator can make a node take a greater config epoch without a vote (`cluster.c:
//! clusterBumpConfigEpochWithoutConsensus`): it does so unless its own is already the greatest. Two
//! nodes that do this at once may get the same epoch; the collision rule above then separates them.

use super::Cluster;
use super::peers::{MYSELF, PeerIdx};
use crate::io::bus_message::Header;
use crate::io::fact::{EpochSet, Fact};
use crate::server::{BrokenRule, Server};

/// The epochs that a node persists before it acts on them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Epochs {
    pub current: u64,
    /// The epoch of this node's last vote (`lastVoteEpoch`); 0 if it never voted.
    pub last_vote: u64,
}

impl Epochs {
    /// Increments the current epoch and returns it.
    pub(super) fn advance(&mut self) -> u64 {
        self.current += 1;
        self.current
    }
}

impl Cluster {
    /// Raises the current epoch and the sender's config epoch to those in its header.
    pub(super) fn update_epochs(&mut self, sender: PeerIdx, header: &Header, server: &mut Server) {
        let from = self.epochs.current;
        if header.current_epoch > from {
            self.epochs.current = header.current_epoch;
            let (to, by) = (header.current_epoch, self.peers[sender].id);
            server.out().note(Fact::EpochRaised { from, to, by });
        } else if server.profile().breaks(BrokenRule::EpochFalls) {
            self.epochs.current = header.current_epoch;
        }
        let is_claim = header.master.is_none() || !server.profile().bus.only_masters_claim;
        if is_claim && header.config_epoch > self.peers.cold(sender).config_epoch {
            self.peers.cold_mut(sender).config_epoch = header.config_epoch;
            if self.peers[sender].is_master() {
                let (peer, epoch) = (self.peers[sender].id, header.config_epoch);
                server.out().note(Fact::ConfigEpochLearned { peer, epoch });
            }
            self.todo.save = true;
            self.abandon_outdated_election(header.config_epoch, server);
        }
    }

    /// Takes a new config epoch without an election, unless this node's is already the greatest.
    /// Returns whether it did (`clusterBumpConfigEpochWithoutConsensus`).
    pub(super) fn bump_epoch_without_consensus(&mut self, server: &mut Server) -> bool {
        let known = self.peers.indices().iter();
        let greatest = known.map(|&index| self.peers.cold(index).config_epoch).max();
        let greatest = greatest.unwrap_or(0).max(self.epochs.current);
        let mine = self.peers.cold(MYSELF).config_epoch;
        if mine != 0 && mine == greatest {
            return false;
        }
        let epoch = self.epochs.advance();
        self.peers.cold_mut(MYSELF).config_epoch = epoch;
        server.out().note(Fact::ConfigEpochSet { epoch, why: EpochSet::Alone });
        self.todo.broadcast |= server.profile().bus.new_epoch_is_broadcast;
        self.todo.save = true;
        true
    }

    /// Resolves a config epoch collision between two masters: the one with the smaller id takes a
    /// new epoch (`clusterHandleConfigEpochCollision`).
    pub(super) fn handle_epoch_collision(
        &mut self,
        sender: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        let both_masters = self.peers.myself().is_master() && self.peers[sender].is_master();
        let mine = self.peers.cold(MYSELF).config_epoch;
        // The header's epoch may be less than the one already known for the sender.
        let known = self.peers.cold(sender).config_epoch;
        let collide = both_masters && header.config_epoch == mine && known == mine;
        if !collide || self.peers.myself().id >= self.peers[sender].id {
            return;
        }
        let epoch = self.epochs.advance();
        self.peers.cold_mut(MYSELF).config_epoch = epoch;
        let with = self.peers[sender].id;
        server.out().note(Fact::ConfigEpochSet { epoch, why: EpochSet::Collision { with } });
        self.todo.broadcast |= server.profile().bus.new_epoch_is_broadcast;
        self.save_config();
    }
}
