//! Replica migration: a spare replica moves to an orphaned master.
//!
//! The problem: a master whose last replica died cannot be failed over, while another has two
//! replicas. The idea: one of the masters with the most replicas gives one up, and each replica
//! decides locally whether it is that one.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCron, clusterHandleSlaveMigration`), in every cron run
//! of a replica. An *orphan* is a master with slots that is not FAIL, has no replica that is not
//! FAIL, and has the MIGRATE_TO flag: it once had a replica, or got its slots when some master had
//! one.
//! 1. There is an orphan, my master has as many replicas that are not FAIL as any other, at least
//!    two, and `cluster-allow-replica-migration` is on.
//! 2. My state is ok.
//! 3. My master has more than `cluster-migration-barrier` replicas that are neither FAIL nor PFAIL.
//! 4. Of all replicas of all masters with that many, mine is the smallest id.
//! 5. The first orphan in the table has been orphaned at every check for more than 5 s: after a
//!    failover, its own replicas may not have announced their new master yet.
//!
//! A migration is not undone when the dead replica returns.

use hashslot_base::NodeId;

use super::Member;
use super::peers::{Flags, MYSELF, PeerIdx, Peers};
use crate::io::bus_message::Health;
use crate::io::fact::{Fact, MigrationRefused, ReplicaReason};
use crate::server::Server;

/// A replica's migration state: the last reason for not migrating, so that it is reported once, and
/// cached counts.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Migration {
    refused: Option<(NodeId, MigrationRefused)>,
    /// The last counts, and the peer table version that they were computed from.
    census: Option<(u64, Census)>,
}

/// The counts of orphaned masters and working replicas that drive replica migration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Census {
    orphans: usize,
    /// The greatest number of non-FAIL replicas of any master.
    most: usize,
    /// The number of non-FAIL replicas of this node's master.
    mine: usize,
}

impl Member {
    /// Returns the replica counts, cached per peer table version. All are zero unless this node is
    /// a replica.
    pub(super) fn count_orphans(&mut self) -> Census {
        let version = self.peers.version();
        match self.migration.census {
            Some((at, census)) if at == version => census,
            Some(_) | None => {
                let census = self.take_census();
                self.migration.census = Some((version, census));
                census
            }
        }
    }

    /// Whether this replica might migrate to an orphaned master, or declined to at its last check.
    pub(super) fn has_orphans(&self) -> bool {
        let census = self.take_census();
        census.orphans > 0 && census.most > 1 || self.migration.refused.is_some()
    }

    fn take_census(&self) -> Census {
        let mut census = Census::default();
        let me = self.peers.me();
        if !me.is_replica() {
            return census;
        }
        for &index in self.peers.indices() {
            let uncounted = Flags::FAIL.with(Flags::NOADDR).with(Flags::HANDSHAKE);
            let peer = &self.peers[index];
            if !peer.is_master() || peer.flags.any(uncounted) {
                continue;
            }
            let replicas = living_replicas(&self.peers, index);
            let orphan = replicas == 0 && peer.serves() && peer.flags.any(Flags::MIGRATE_TO);
            census.orphans += usize::from(orphan);
            census.most = census.most.max(replicas);
            if me.master == Some(index) {
                census.mine = replicas;
            }
        }
        census
    }

    /// Runs replica migration, rules 1 to 5, with this cron run's counts
    /// (`clusterHandleSlaveMigration`).
    pub(super) fn consider_migration(&mut self, census: &Census, server: &mut Server) {
        let allowed = server.config().allow_replica_migration.is_on();
        if census.orphans == 0 || census.most < 2 || census.mine != census.most || !allowed {
            self.migration.refused = None;
            return;
        }
        match (self.may_leave(server), self.first_orphan()) {
            (Ok(()), _) => self.look_for_orphan(census.most, server),
            (Err(why), Some(orphan)) => self.note_refused_migration(orphan, why, server),
            (Err(_), None) => {}
        }
    }

    /// Checks the cluster state and the migration barrier (rules 2 and 3).
    fn may_leave(&self, server: &Server) -> Result<(), MigrationRefused> {
        if self.state.health != Health::Ok {
            return Err(MigrationRefused::StateFail);
        }
        let barrier = server.config().migration_barrier;
        let left = self.peers.me().master.map_or(0, |master| {
            let doubted = Flags::FAIL.with(Flags::PFAIL);
            let replicas = self.peers.replicas_of(master);
            replicas.filter(|&replica| !self.peers[replica].flags.any(doubted)).count() as u64
        });
        if left <= barrier {
            return Err(MigrationRefused::Barrier { left, barrier });
        }
        Ok(())
    }

    /// Records since when each master is orphaned, and migrates if this replica is the candidate
    /// and the delay has passed (rules 4 and 5).
    fn look_for_orphan(&mut self, most: usize, server: &mut Server) {
        let now_ms = server.now_ms();
        for index in self.peers.indices().to_vec() {
            let known = self.peers.cold(index).seldom().orphaned_ms;
            let since_ms = self.is_orphan(index).then(|| known.unwrap_or(now_ms));
            if since_ms == known {
                continue;
            }
            self.peers.cold_mut(index).seldom_mut().orphaned_ms = since_ms;
            if known.is_none() && self.peers[index].serves() {
                server.out().note(Fact::OrphanSeen { master: self.peers[index].id });
            }
        }
        let Some(orphan) = self.first_orphan() else { return };
        let candidate = self.candidate(most);
        if candidate != MYSELF {
            let why = MigrationRefused::AnotherGoes { who: self.peers[candidate].id };
            return self.note_refused_migration(orphan, why, server);
        }
        let since_ms = self.peers.cold(orphan).seldom().orphaned_ms.unwrap_or(now_ms);
        if now_ms.saturating_sub(since_ms) > server.profile().migration_delay_ms {
            self.become_replica_of(orphan, ReplicaReason::Migration, server);
        }
    }

    /// Whether a node is a non-FAIL master with MIGRATE_TO and no working replica. Its slots are
    /// not checked.
    fn is_orphan(&self, index: PeerIdx) -> bool {
        let peer = &self.peers[index];
        let has_replica = peer.is_master() && living_replicas(&self.peers, index) > 0;
        let unfit = peer.flags.any(Flags::REPLICA.with(Flags::FAIL));
        peer.flags.any(Flags::MIGRATE_TO) && !unfit && !has_replica
    }

    fn first_orphan(&self) -> Option<PeerIdx> {
        let is_it = |&index: &PeerIdx| self.is_orphan(index) && self.peers[index].serves();
        self.peers.indices().iter().copied().find(is_it)
    }

    /// The replica with the smallest id among those of the masters with the most replicas,
    /// including FAIL ones (rule 4).
    fn candidate(&self, most: usize) -> PeerIdx {
        let rich = |&index: &PeerIdx| {
            self.peers[index].is_master() && living_replicas(&self.peers, index) == most
        };
        let masters = self.peers.indices().iter().copied().filter(rich);
        let replicas = masters.flat_map(|master| self.peers.replicas_of(master));
        replicas.min_by_key(|&replica| self.peers[replica].id).unwrap_or(MYSELF)
    }

    fn note_refused_migration(
        &mut self,
        orphan: PeerIdx,
        why: MigrationRefused,
        server: &mut Server,
    ) {
        let master = self.peers[orphan].id;
        if self.migration.refused != Some((master, why)) {
            self.migration.refused = Some((master, why));
            server.out().note(Fact::MigrationRefused { master, why });
        }
    }
}

/// Counts the replicas of a master that are not FAIL (`clusterCountNonFailingSlaves`).
fn living_replicas(peers: &Peers, master: PeerIdx) -> usize {
    peers.replicas_of(master).filter(|&replica| !peers[replica].is_fail()).count()
}
