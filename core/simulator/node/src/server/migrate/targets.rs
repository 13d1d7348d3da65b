//! The cache of connections to MIGRATE targets (rule 3).

use bytes::{Bytes, BytesMut};
use hashslot_base::ConnId;

/// How long a connection is kept after its last use, in seconds.
pub(in crate::server) const SOCKET_TTL_S: u64 = 10;

/// A cached connection to a MIGRATE target.
#[derive(Clone, Debug)]
pub(in crate::server) struct CachedSocket {
    pub(in crate::server) host: Bytes,
    pub(in crate::server) port: Bytes,
    pub(in crate::server) conn: ConnId,
    /// The database that was last selected successfully.
    pub(in crate::server) database: Option<i64>,
    pub(in crate::server) input: BytesMut,
    pub(in crate::server) used_s: u64,
}

#[derive(Clone, Debug, Default)]
pub(in crate::server) struct SocketCache {
    pub(in crate::server) list: Vec<CachedSocket>,
}

impl SocketCache {
    /// Looks up a cached connection by literal host and port, and marks it as used.
    pub(in crate::server) fn reuse(
        &mut self,
        host: &[u8],
        port: &[u8],
        now_s: u64,
    ) -> Option<ConnId> {
        let found = self.list.iter_mut().find(|target| target.host == host && target.port == port);
        found.map(|target| {
            target.used_s = now_s;
            target.conn
        })
    }

    pub(in crate::server) fn add(&mut self, conn: ConnId, host: Bytes, port: Bytes, now_s: u64) {
        let (database, input) = (None, BytesMut::new());
        self.list.push(CachedSocket { host, port, conn, database, input, used_s: now_s });
    }

    pub(in crate::server) fn get_mut(&mut self, conn: ConnId) -> Option<&mut CachedSocket> {
        self.list.iter_mut().find(|target| target.conn == conn)
    }

    pub(in crate::server) fn remove(&mut self, conn: ConnId) {
        self.list.retain(|target| target.conn != conn);
    }

    /// Returns the connections that have been idle for too long
    /// (`cluster.c: migrateCloseTimedoutSockets`).
    pub(in crate::server) fn timed_out(&self, now_s: u64) -> Vec<ConnId> {
        let is_unused = |target: &&CachedSocket| now_s.saturating_sub(target.used_s) > SOCKET_TTL_S;
        self.list.iter().filter(is_unused).map(|target| target.conn).collect()
    }
}
