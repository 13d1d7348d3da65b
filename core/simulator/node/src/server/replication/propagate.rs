//! Propagation of writes to the AOF, the backlog and the replicas.
//!
//! The rule (Redis 7.0, `server.c: alsoPropagate`, `replication.c: replicationFeedSlaves`): the
//! writes of one command are queued, and propagated together when it ends. The offset grows only
//! while there is a backlog.

use bytes::Bytes;

use crate::io::repl_message::ReplEntry;
use crate::server::Server;
use crate::server::client::Argv;
use crate::server::replication::DbSelected;

impl Server {
    /// Appends writes to the AOF and the replication stream. A replica's local writes are not
    /// replicated.
    pub(in crate::server) fn propagate(&mut self, calls: Vec<Argv>) {
        self.feed_append_only_file(calls.iter().map(|call| &call[..]));
        let is_replica = self.replication.master.is_some();
        if calls.is_empty() || is_replica || self.replication.backlog.is_none() {
            return;
        }
        if self.replication.db_selected == DbSelected::No {
            self.replication.db_selected = DbSelected::Yes;
            self.feed_replication_stream(
                [Bytes::from_static(b"SELECT"), Bytes::from_static(b"0")].into(),
            );
        }
        for call in calls {
            self.feed_replication_stream(call);
        }
    }

    pub(in crate::server) fn feed_replication_stream(&mut self, args: Argv) {
        self.replication.offset += hashslot_store::command_len(&args);
        let end = self.replication.offset;
        let position = Some(self.keyspace.history_position());
        self.feed_backlog_and_replicas(ReplEntry { args, end, position });
    }

    /// Adds a command to the backlog and sends it to the replicas. On a replica, this forwards its
    /// master's stream.
    pub(super) fn feed_backlog_and_replicas(&mut self, entry: ReplEntry) {
        let bytes = hashslot_store::command_len(&entry.args);
        self.feed_replicas(&entry, bytes);
        let bytes_max = self.config.repl_backlog_bytes;
        if let Some(backlog) = &mut self.replication.backlog {
            backlog.push(&entry, bytes_max);
        }
    }

    /// Queues writes for propagation at the end of the current command (`alsoPropagate`).
    pub(in crate::server) fn also_propagate(&mut self, calls: Vec<Argv>) {
        self.pending_propagation.extend(calls);
    }

    /// Propagates the queued writes, wrapped in MULTI/EXEC if there is more than one.
    pub(in crate::server) fn propagate_pending_commands(&mut self) {
        let calls = std::mem::take(&mut self.pending_propagation);
        self.propagate(hashslot_store::in_transaction(calls));
    }
}
