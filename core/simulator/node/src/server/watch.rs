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
struct WatchedKey {
    conn: ConnId,
    key: Bytes,
    state: KeyState,
}

/// The state of a key at the time it was watched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KeyState {
    Alive,
    Expired,
}

/// The watched keys, in the order of WATCH, and the clients marked as dirty.
#[derive(Clone, Debug, Default)]
pub(super) struct Watches {
    list: Vec<WatchedKey>,
    dirty: BTreeSet<ConnId>,
}

impl Watches {
    fn watch(&mut self, conn: ConnId, key: &Bytes, state: KeyState) {
        if !self.list.iter().any(|watch| watch.conn == conn && watch.key == *key) {
            self.list.push(WatchedKey { conn, key: key.clone(), state });
        }
    }

    /// Unwatches all keys of a client and clears its dirty mark (rule 3).
    pub(super) fn unwatch_all(&mut self, conn: ConnId) {
        self.list.retain(|watch| watch.conn != conn);
        self.dirty.remove(&conn);
    }

    /// Marks the watchers of modified keys as dirty (rule 1, with the exception of rule 2).
    pub(super) fn touch(&mut self, keys: &[Bytes], keyspace: &Keyspace) {
        if self.list.is_empty() {
            return;
        }
        for watch in self.list.iter_mut().filter(|watch| keys.contains(&watch.key)) {
            if watch.state == KeyState::Expired && keyspace.get_stored(&watch.key).is_none() {
                watch.state = KeyState::Alive;
            } else {
                self.dirty.insert(watch.conn);
            }
        }
    }

    pub(super) fn is_dirty(&self, conn: ConnId) -> bool {
        self.dirty.contains(&conn)
    }

    /// Whether a client's EXEC must fail, because a watched key was modified or has expired.
    pub(super) fn should_abort(&self, conn: ConnId, keyspace: &Keyspace, now: Time) -> bool {
        let expired = |watch: &WatchedKey| {
            watch.conn == conn
                && watch.state == KeyState::Alive
                && keyspace.is_expired(&watch.key, now)
        };
        self.dirty.contains(&conn) || self.list.iter().any(expired)
    }
}

impl Server {
    /// Signals modified keys to client tracking and WATCH (`signalModifiedKey`).
    pub(super) fn touch_keys(&mut self, keys: &[Bytes]) {
        tracking::invalidate_keys(self, keys);
        self.watches.touch(keys, &self.keyspace);
    }

    /// Signals that the keyspace `before` was replaced by the current one, as in a full resync.
    pub(super) fn touch_all_keys(&mut self, before: &Keyspace) {
        let changed = |watch: &WatchedKey| {
            let is_there = |keyspace: &Keyspace| keyspace.get_stored(&watch.key).is_some();
            is_there(before) || is_there(&self.keyspace)
        };
        let watched = self.watches.list.iter().filter(|watch| changed(watch));
        let keys: Vec<Bytes> = watched.map(|watch| watch.key.clone()).collect();
        self.watches.touch(&keys, &self.keyspace);
        if self.tracking.is_active() {
            tracking::invalidate_all(self);
        }
    }
}

/// WATCH.
pub(super) fn watch(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if server.client(conn).expect(CONNECTED).queue().is_some() {
        return Err(Reply::error("ERR WATCH inside MULTI is not allowed"));
    }
    if !server.watches.is_dirty(conn) {
        for key in &args[1..] {
            let expired = server.keyspace.is_expired(key, server.now);
            server.watches.watch(
                conn,
                key,
                if expired { KeyState::Expired } else { KeyState::Alive },
            );
        }
    }
    Ok(Reply::ok())
}

/// UNWATCH.
pub(super) fn unwatch(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    server.watches.unwatch_all(conn);
    Ok(Reply::ok())
}
