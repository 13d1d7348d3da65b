//! Full resync on a master: replicas wait for a snapshot, and share it.
//!
//! The rule (Redis 7.0, `replication.c: syncCommand, replicationCron`): once a second, if any
//! replica has waited for `repl-diskless-sync-delay`, all waiting replicas get the same snapshot,
//! unless a child is still running. The first replica of a master without a backlog starts a new
//! history.

use hashslot_base::ConnId;
use hashslot_store::Keyspace;

use crate::io::notice::Notice;
use crate::io::repl_message::{ReplId, ReplMessage};
use crate::server::Server;
use crate::server::replication::DbSelected;
use crate::server::replication::backlog::Backlog;
use crate::server::replication::replica_link::{Replica, ReplicaPhase};

impl Server {
    pub(super) fn queue_snapshot(&mut self, conn: ConnId) {
        if self.replication.backlog.is_none() && self.replication.master.is_none() {
            self.replication.replid = ReplId::random(&mut self.rng);
            self.replication.previous = None;
            self.replication.backlog = Some(Backlog::new(self.replication.offset));
            self.log(Notice::BacklogMade { replid: self.replication.replid });
        }
        let since_s = self.now.seconds();
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.phase = ReplicaPhase::WaitsForSnapshot { since_s };
        if self.config.repl_sync_delay_s == 0 || replica.skips_sync_delay() {
            self.send_snapshots();
        } else {
            self.log(Notice::SnapshotDelayed);
        }
    }

    /// Sends one snapshot to all waiting replicas, if any of them has waited for
    /// `repl-diskless-sync-delay`.
    pub(super) fn send_snapshots(&mut self) {
        let now_s = self.now.seconds();
        let delay_s = self.config.repl_sync_delay_s;
        let waited = |replica: &Replica| match replica.phase {
            ReplicaPhase::WaitsForSnapshot { since_s } => {
                replica.skips_sync_delay() || now_s.saturating_sub(since_s) >= delay_s
            }
            ReplicaPhase::Handshake
            | ReplicaPhase::Transfer
            | ReplicaPhase::Loading
            | ReplicaPhase::Online => false,
        };
        if self.work.child.is_some() || !self.replication.replicas.iter().any(waited) {
            return;
        }
        let (replid, offset) = (self.replication.replid, self.replication.offset);
        self.replication.db_selected = DbSelected::No;
        self.log(Notice::SnapshotBegun);
        self.fork();
        let waiting =
            |replica: &&mut Replica| matches!(replica.phase, ReplicaPhase::WaitsForSnapshot { .. });
        let mut places = Vec::new();
        for replica in self.replication.replicas.iter_mut().filter(waiting) {
            replica.phase = ReplicaPhase::Transfer;
            replica.buffer.begin_sync();
            places.push(replica.endpoint());
        }
        if let Some(job) = self.transfer_job(&places) {
            return self.begin_transfer(job);
        }
        let keyspace = self.keyspace.clone();
        for conn in self.receivers() {
            self.send_to_replica(conn, ReplMessage::FullResync { replid, offset });
            self.deliver_snapshot(conn, offset, &keyspace);
        }
        self.log(Notice::SnapshotRead { replicas: places.len() as u64 });
    }

    /// Sends the snapshot itself to one replica.
    pub(super) fn deliver_snapshot(&mut self, conn: ConnId, offset: u64, keyspace: &Keyspace) {
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.phase = replica.phase_after_snapshot();
        if replica.is_online() {
            replica.buffer.end_sync();
        }
        let (leaves, keyspace) = (replica.is_rdb_only(), Box::new(keyspace.clone()));
        let rdb_version = self.profile.rdb_version_of_sync();
        self.send_to_replica(conn, ReplMessage::Snapshot { offset, keyspace, rdb_version });
        if leaves {
            self.drop_replica(conn);
        }
    }

    /// Sends a keepalive newline to the replicas that are waiting for a snapshot.
    pub(super) fn ping_waiting_replicas(&mut self) {
        let waiting =
            |replica: &&Replica| matches!(replica.phase, ReplicaPhase::WaitsForSnapshot { .. });
        let waiting = self.replication.replicas.iter().filter(waiting);
        for conn in waiting.map(|replica| replica.conn).collect::<Vec<ConnId>>() {
            self.send_to_replica(conn, ReplMessage::Newline);
        }
    }
}
