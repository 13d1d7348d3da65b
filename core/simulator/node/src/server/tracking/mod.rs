//! Client-side caching (CLIENT TRACKING): the server sends invalidations for keys that clients have
//! cached.
//!
//! The problem: a value cached by a client saves round trips only until the key changes. The idea:
//! the server remembers which client read which key, and sends each one invalidation. Or it
//! remembers nothing, and sends invalidations for all keys with the prefixes that the client
//! registered (BCAST).
//!
//! The rule (Redis 7.0, `tracking.c`, `server.c: call, afterCommand, beforeSleep`):
//! 1. The keys that a client reads are stored in the tracking table. When such a key changes,
//!    expires or is evicted, or when the table is full, its readers get an invalidation and the
//!    entry is removed.
//! 2. Changed keys with a registered prefix are collected, and sent before the event loop sleeps,
//!    in one message per prefix.
//! 3. A flush is sent to all tracking clients, with null in place of the keys.
//! 4. A client that modifies a key itself gets the invalidation after its reply, or not at all
//!    (NOLOOP).
//! 5. In RESP3 an invalidation is a push. A RESP2 client redirects invalidations to another client,
//!    which gets them as messages on the channel `__redis__:invalidate`.
//!
//! The submodules hold the per-client options, the tables, the invalidation logic and the CLIENT
//! subcommands.
//!
//! How we differ: when the table is full, keys are removed in sorted order, in Redis at random. The
//! null of rule 3 is encoded in the receiver's protocol, in Redis in that of the tracking client.

pub(super) mod command;
mod invalidate;
mod prefixes;
mod table;
#[cfg(test)]
mod tests;
mod tracker;

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Flags;

use prefixes::Prefixes;
use table::TrackingTable;
use tracker::{Tracker, TrackingFlag};

pub(super) use invalidate::{
    broadcast_invalidations, disable, end_command, invalidate_all, invalidate_keys,
    limit_used_slots, note_flush, remember_keys,
};

/// The client-side caching state of a server.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracking {
    /// The tracking clients, by client ID.
    trackers: BTreeMap<u64, Tracker>,
    table: TrackingTable,
    prefixes: Prefixes,
    /// The client whose command is running.
    caller: Option<ConnId>,
    /// The invalidations to send after the current reply, as `(client ID, key)`; `None` means all
    /// keys.
    pending: Vec<(u64, Option<Bytes>)>,
    /// How many of the next touched keys expired, rather than being modified by a client.
    expired: u64,
    /// Whether the next touched keys belong to a flush, whose invalidation has already been sent.
    flushed: bool,
    /// Whether the running command has read keys.
    reads: bool,
    /// The number of consecutive times that the table stayed above `tracking-table-max-keys`.
    over_limit_count: u64,
}

impl Tracking {
    /// Whether any client is tracking or any key is tracked.
    pub(super) fn is_active(&self) -> bool {
        !(self.trackers.is_empty() && self.table.is_empty())
    }

    pub(super) fn clients(&self) -> usize {
        self.trackers.len()
    }

    /// Returns the numbers of tracked keys, (key, client) pairs and prefixes, for INFO.
    pub(super) fn totals(&self) -> [usize; 3] {
        [self.table.len(), self.table.items(), self.prefixes.len()]
    }

    /// Returns the ID to which a client's invalidations are redirected: 0 without redirection, -1
    /// if tracking is off.
    pub(super) fn redirection(&self, id: u64) -> i64 {
        let tracker = self.trackers.get(&id);
        let listener = |listener: tracker::RedirectTarget| listener.id as i64;
        tracker.map_or(-1, |tracker| tracker.redirect().map_or(0, listener))
    }

    /// Returns the tracking flags of CLIENT LIST (`t`, `R`, `B`), each with whether it is set.
    pub(super) fn client_flags(&self, id: u64) -> [(bool, char); 3] {
        let holds = |holds: fn(&Tracker) -> bool| self.trackers.get(&id).is_some_and(holds);
        let broadcast = |tracker: &Tracker| tracker.has(TrackingFlag::Broadcast);
        [(holds(|_| true), 't'), (holds(|it| it.is_redirect_broken), 'R'), (holds(broadcast), 'B')]
    }

    pub(super) fn begin_command(&mut self, caller: ConnId) {
        self.caller = Some(caller);
    }

    /// Records that a data command ran, possibly in a script, and found `expired` keys expired.
    pub(super) fn note_command(&mut self, flags: Flags, expired: u64) {
        self.reads |= flags.contains(Flags::READONLY);
        self.expired = expired;
    }
}
