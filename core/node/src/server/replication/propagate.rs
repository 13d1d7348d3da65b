//! Propagation of writes to the AOF, the backlog and the replicas.
//!
//! The rule (Redis 7.0, `server.c: alsoPropagate`, `replication.c: replicationFeedSlaves`): the
//! writes of one command are queued, and propagated together when it ends. The offset grows only
//! while there is a backlog.

use bytes::Bytes;

use crate::io::repl_message::Entry;
use crate::server::Server;
use crate::server::client::Call;
use crate::server::process::stats::Stat;
use crate::server::replication::Selected;

impl Server {
    /// Appends writes to the AOF and the replication stream. A replica's local writes are not
    /// replicated.
    pub(in crate::server) fn propagate(&mut self, calls: Vec<Call>) {
        self.append(calls.iter().map(|call| &call[..]));
        let follows = self.replication.source.is_some();
        if calls.is_empty() || follows || self.replication.backlog.is_none() {
            return;
        }
        if self.replication.selected == Selected::No {
            self.replication.selected = Selected::Yes;
            self.feed([Bytes::from_static(b"SELECT"), Bytes::from_static(b"0")].into());
        }
        for call in calls {
            self.feed(call);
        }
    }

    pub(in crate::server) fn feed(&mut self, args: Call) {
        self.replication.offset += hashslot_store::call_len(&args);
        let end = self.replication.offset;
        self.pass_on(Entry { args, end });
    }

    /// Adds a command to the backlog and sends it to the replicas. On a replica, this forwards its
    /// master's stream.
    pub(super) fn pass_on(&mut self, entry: Entry) {
        let bytes = hashslot_store::call_len(&entry.args);
        for replica in self.replication.replicas.iter().filter(|replica| replica.gets_stream()) {
            self.stats.add(Stat::StreamBytesOut, bytes);
            replica.tell(&entry, &mut self.out);
        }
        let bytes_max = self.config.repl_backlog_bytes;
        if let Some(backlog) = &mut self.replication.backlog {
            backlog.push(&entry, bytes_max);
        }
    }

    /// Queues writes for propagation at the end of the current command (`alsoPropagate`).
    pub(in crate::server) fn also_propagate(&mut self, calls: Vec<Call>) {
        self.unit.extend(calls);
    }

    /// Propagates the queued writes, wrapped in MULTI/EXEC if there is more than one.
    pub(in crate::server) fn propagate_unit(&mut self) {
        let calls = std::mem::take(&mut self.unit);
        self.propagate(hashslot_store::in_transaction(calls));
    }
}
