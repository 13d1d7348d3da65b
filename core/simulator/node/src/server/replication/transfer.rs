//! The transfer of a snapshot that takes time, on both sides.
//!
//! The rule (Redis 7.0, `rdb.c: rdbSaveToSlavesSockets`; `replication.c: rdbPipeReadHandler,
//! readSyncBulkPayload`):
//! 1. The child writes the snapshot in chunks of 16 kB, at the pace of the slowest replica. A
//!    replica that gets no chunk for `repl-timeout` starts again.
//! 2. If all its replicas are gone, the child is killed when it writes its next chunk. Until then,
//!    no other full resync starts.
//! 3. The replica stores the chunks on its disk, and keeps its old data until it has them all.
//!
//! How we differ: the sync is always diskless, on one connection. The master reports the progress
//! once a second, and does not wait for a replica that has stopped reading.

use hashslot_base::ConnId;
use hashslot_store::Keyspace;

use super::LinkPhase;
use super::replica_link::ReplicaPhase;
use crate::io::fact::{Fact, FailedWrite, Work};
use crate::io::notice::Notice;
use crate::io::repl_message::{ReplEntry, ReplMessage};
use crate::server::work::{Child, Job, Purpose};
use crate::server::{Mode, Server};

const CHUNK_BYTES: u64 = 16 << 10;

impl Server {
    /// Starts a child that sends the keyspace to the replicas that are in `Transfer`.
    pub(super) fn begin_transfer(&mut self, job: Job) {
        let (replid, offset) = (self.replication.replid, self.replication.offset);
        for conn in self.receivers() {
            let Some(replica) = self.replication.replica_mut(conn) else { continue };
            replica.buffer.is_held = true;
            let (replica, bytes, span_ms) = (replica.addr, job.bytes, job.span().millis());
            self.out.note(Fact::Work(Work::TransferStarted { replica, bytes, span_ms }));
            self.send_to_replica(conn, ReplMessage::SlowFullResync { replid, offset });
        }
        let purpose = Purpose::Sync { keyspace: self.keyspace.clone(), offset, sent_bytes: 0 };
        self.work.child = Some(Box::new(Child { job, purpose }));
    }

    /// Reports new chunks to the replicas, or kills a child that has none (rules 1 and 2).
    pub(in crate::server) fn continue_transfer(&mut self) {
        let (receivers, is_due) = (self.receivers(), self.is_new_second());
        let Some(Child { job, purpose: Purpose::Sync { sent_bytes, .. } }) =
            self.work.child.as_deref_mut()
        else {
            return;
        };
        let bytes = job.done_bytes(self.now) / CHUNK_BYTES * CHUNK_BYTES;
        if bytes <= *sent_bytes {
            return;
        }
        if receivers.is_empty() {
            self.work.child = None;
            self.log(Notice::TransferAbandoned);
        } else if is_due {
            *sent_bytes = bytes;
            for conn in receivers {
                self.send_to_replica(conn, ReplMessage::Transferred { bytes });
            }
        }
    }

    /// Completes a transfer: sends the snapshot to the replicas that are left.
    pub(in crate::server) fn send_snapshot(&mut self, offset: u64, keyspace: &Keyspace) {
        let (receivers, now_s) = (self.receivers(), self.now.seconds());
        for &conn in &receivers {
            if let Some(replica) = self.replication.replica_mut(conn) {
                replica.last_ack_s = now_s;
            }
            self.deliver_snapshot(conn, offset, keyspace);
        }
        self.log(match receivers.len() as u64 {
            0 => Notice::TransferAbandoned,
            replicas => Notice::SnapshotRead { replicas },
        });
    }

    /// The connections of the replicas that are getting a snapshot.
    pub(super) fn receivers(&self) -> Vec<ConnId> {
        let replicas = self.replication.replicas.iter();
        replicas.filter(|it| it.phase == ReplicaPhase::Transfer).map(|it| it.conn).collect()
    }

    /// Gives up a full resync whose snapshot does not fit on the disk (rule 3).
    pub(super) fn refuse_snapshot(&mut self) {
        self.out.note(Fact::Work(Work::WriteFailed(FailedWrite::Received)));
        self.drop_master_link();
        if let Some(link) = &mut self.replication.master {
            link.phase = LinkPhase::Connect;
        }
    }

    /// Ends a full resync whose snapshot came on `conn` and has been loaded, then applies `stream`.
    pub(in crate::server) fn finish_slow_resync(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        stream: Vec<ReplEntry>,
    ) {
        let now_s = self.now.seconds();
        let Some(link) = &mut self.replication.master else { return };
        let is_open = link.conn == Some(conn);
        if !is_open && (link.conn.is_some() || link.phase != LinkPhase::Sync) {
            // The node has been given another master meanwhile.
            return;
        }
        link.last_io_s = now_s;
        self.finish_resync();
        if is_open {
            stream.into_iter().for_each(|entry| self.apply_command(mode, conn, entry));
        } else {
            self.handle_master_disconnection();
        }
    }
}
