//! A full resync between servers of different versions.
//!
//! The problem: a snapshot has the RDB version of the master, and an older replica cannot read it.
//!
//! The rule (Redis 7.0, `replication.c: readSyncBulkPayload`; Valkey 9, `replicaRdbVersion`): the
//! replica deletes its keys before it looks at the version, fails, and asks again without end.
//! Valkey 9 looks first, and as a master it writes version 11 for replicas of other versions. A
//! partial resync sends only commands, and works between all versions.
//!
//! How we differ: Valkey 9 always sends version 11, even if a hash field has a TTL, which that
//! version cannot hold. A replica asks again at most twice a second.

use crate::io::notice::Notice;
use crate::server::Server;

impl Server {
    pub(super) fn reject_snapshot(&mut self, version: u16) {
        self.replace_history(self.replication.replid, self.replication.offset);
        if !self.profile.unreadable_sync_keeps_keys {
            self.drop_all_keys();
        }
        self.reconnect_after_denial(Notice::SnapshotUnreadable { version });
    }
}
