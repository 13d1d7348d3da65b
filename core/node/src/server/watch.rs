//! WATCH: optimistic locking for transactions.
//!
//! The problem: a client reads a key, decides, and writes; another client may write in between.
//! WATCH guarantees that such a write is detected.
//!
//! The rule (Redis 7.0, `multi.c: watchForKey, touchWatchedKey, touchAllWatchedKeysInDb,
//! isWatchedKeyExpired`):
//! 1. A write to a watched key marks its watchers as dirty; so does a flush, if the key existed.
//! 2. A key that has expired by the time of EXEC counts as modified, deleted or not, unless it was
//!    already expired when it was watched: then its deletion changes nothing that the client saw.
//! 3. The dirty mark lasts until EXEC, DISCARD or UNWATCH, which also unwatch all keys.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::{ConnId, Time};
use hashslot_store::{Keyspace, Reply};

use super::commands::CONNECTED;
use super::{Server, tracking};

#[derive(Clone, Debug)]
struct Watch {
    conn: ConnId,
    key: Bytes,
    seen: Seen,
}

/// The state of a key at the time it was watched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Seen {
    Alive,
    Expired,
}

/// The watched keys, in the order of WATCH, and the clients marked as dirty.
#[derive(Clone, Debug, Default)]
pub(super) struct Watches {
    list: Vec<Watch>,
    marked: BTreeSet<ConnId>,
}

impl Watches {
    fn watch(&mut self, conn: ConnId, key: &Bytes, seen: Seen) {
        if !self.list.iter().any(|watch| watch.conn == conn && watch.key == *key) {
            self.list.push(Watch { conn, key: key.clone(), seen });
        }
    }

    /// Unwatches all keys of a client and clears its dirty mark (rule 3).
    pub(super) fn forget(&mut self, conn: ConnId) {
        self.list.retain(|watch| watch.conn != conn);
        self.marked.remove(&conn);
    }

    /// Marks the watchers of modified keys as dirty (rule 1, with the exception of rule 2).
    pub(super) fn touch(&mut self, keys: &[Bytes], keyspace: &Keyspace) {
        if self.list.is_empty() {
            return;
        }
        for watch in self.list.iter_mut().filter(|watch| keys.contains(&watch.key)) {
            if watch.seen == Seen::Expired && keyspace.get_stored(&watch.key).is_none() {
                watch.seen = Seen::Alive;
            } else {
                self.marked.insert(watch.conn);
            }
        }
    }

    pub(super) fn is_marked(&self, conn: ConnId) -> bool {
        self.marked.contains(&conn)
    }

    /// Whether a client's EXEC must fail, because a watched key was modified or has expired.
    pub(super) fn forbid(&self, conn: ConnId, keyspace: &Keyspace, now: Time) -> bool {
        let expired = |watch: &Watch| {
            watch.conn == conn && watch.seen == Seen::Alive && keyspace.is_expired(&watch.key, now)
        };
        self.marked.contains(&conn) || self.list.iter().any(expired)
    }
}

impl Server {
    /// Signals modified keys to client tracking and WATCH (`signalModifiedKey`).
    pub(super) fn touch_keys(&mut self, keys: &[Bytes]) {
        tracking::touch(self, keys);
        self.watches.touch(keys, &self.keyspace);
    }

    /// Signals that the keyspace `before` was replaced by the current one, as in a full resync.
    pub(super) fn touch_all_keys(&mut self, before: &Keyspace) {
        let changed = |watch: &Watch| {
            let is_there = |keyspace: &Keyspace| keyspace.get_stored(&watch.key).is_some();
            is_there(before) || is_there(&self.keyspace)
        };
        let watched = self.watches.list.iter().filter(|watch| changed(watch));
        let keys: Vec<Bytes> = watched.map(|watch| watch.key.clone()).collect();
        self.watches.touch(&keys, &self.keyspace);
        if self.tracking.is_on() {
            tracking::flush(self);
        }
    }
}

/// WATCH.
pub(super) fn watch(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if server.client(conn).expect(CONNECTED).queue().is_some() {
        return Err(Reply::error("ERR WATCH inside MULTI is not allowed"));
    }
    if !server.watches.is_marked(conn) {
        for key in &args[1..] {
            let expired = server.keyspace.is_expired(key, server.now);
            server.watches.watch(conn, key, if expired { Seen::Expired } else { Seen::Alive });
        }
    }
    Ok(Reply::ok())
}

/// UNWATCH.
pub(super) fn unwatch(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    server.watches.forget(conn);
    Ok(Reply::ok())
}
