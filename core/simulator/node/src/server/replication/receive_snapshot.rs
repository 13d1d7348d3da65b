//! Full resync on a replica: it waits for the snapshot, and replaces its data.
//!
//! The rule (Redis 7.0, `replication.c: slaveTryPartialResynchronization, readSyncBulkPayload`):
//! until the whole snapshot has arrived, the replica keeps its data, its history and its own
//! replicas. Then it drops them, loads the snapshot, and acknowledges the snapshot's offset.
//!
//! How we differ: for a snapshot that takes no time, it drops the history at FULLRESYNC.

use hashslot_base::ConnId;
use hashslot_store::Keyspace;

use super::LinkPhase;
use super::backlog::Backlog;
use super::master_link::History;
use crate::io::fact::Fact;
use crate::io::notice::Notice;
use crate::io::repl_message::ReplId;
use crate::server::Server;
use crate::server::work::Source;

impl Server {
    pub(super) fn expect_snapshot(&mut self, replid: ReplId, offset: u64) {
        let Some(link) = &mut self.replication.master else { return };
        (link.phase, link.incoming) = (LinkPhase::Sync, Some((replid, 0)));
        self.log(Notice::FullResync { replid, offset });
        self.log(Notice::Receives);
    }

    /// Records that the first `bytes` of the snapshot have arrived.
    pub(super) fn count_received(&mut self, bytes: u64) {
        let link = self.replication.master.as_mut();
        if let Some((_, received)) = link.and_then(|link| link.incoming.as_mut()) {
            *received = bytes;
        }
    }

    /// Drops the history and the replicas of the old data, and takes the snapshot's history.
    pub(super) fn replace_history(&mut self, replid: ReplId, offset: u64) {
        let Some(link) = &mut self.replication.master else { return };
        if std::mem::replace(&mut link.history, History::None) == History::Known {
            self.log(Notice::ForgetsHistory);
        }
        let replication = &mut self.replication;
        (replication.replid, replication.previous, replication.offset) = (replid, None, offset);
        self.drop_replicas();
    }

    pub(super) fn load_snapshot(&mut self, conn: ConnId, offset: u64, keyspace: Keyspace) {
        let incoming = self.replication.master.as_ref().and_then(|link| link.incoming);
        self.replace_history(incoming.map_or(self.replication.replid, |(id, _)| id), offset);
        self.kill_saving_child();
        let before = std::mem::replace(&mut self.keyspace, keyspace);
        self.touch_all_keys(&before);
        if self.config.append_only.is_on() {
            self.rewrite_aof();
        }
        self.replication.backlog = Some(Backlog::new(offset));
        self.replication.master_client = None;
        self.keep_received_snapshot();
        self.block_for_flush(conn, before.declared_bytes());
        if !self.begin_loading(Source::Master { conn, stream: Vec::new() }) {
            self.finish_resync();
        }
    }

    /// Marks the link as connected once the snapshot is loaded.
    pub(super) fn finish_resync(&mut self) {
        let (offset, keys) = (self.replication.offset, self.keyspace.len() as u64);
        if let Some(of) = self.mark_master_connected() {
            self.out.note(Fact::FullSyncDone { of, offset, keys });
        }
        self.send_ack();
    }
}
