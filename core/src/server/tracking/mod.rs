//! Client-side caching: clients keep values, and the server tells them which ones changed.
//!
//! The problem: a value that lies in the memory of a client needs no question any more, until
//! somebody changes it. The idea: the server remembers who fetched which key, and tells each of
//! them once. Or it remembers nothing, and tells of every key that begins as the client said
//! (BCAST).
//!
//! The rule (Redis 7.0, `tracking.c`, `server.c: call, afterCommand, beforeSleep`):
//! 1. Keys that a client fetched are remembered (`fetched`). When such a key changes, expires or is
//!    evicted, or when too many keys are remembered, whoever fetched it is told, and it is
//!    forgotten.
//! 2. Keys with a prefix that somebody named gather (`prefixes`), and are told before the server
//!    sleeps, one message for each prefix.
//! 3. When all keys go at once, everybody is told so, with null in the place of the keys.
//! 4. Who changes a key with a call of its own hears of it after the reply, or not at all (NOLOOP).
//! 5. The news is a push in RESP3. A client of RESP2 names another one that hears it instead, as a
//!    message of the channel `__redis__:invalidate`.
//!
//! `tracker` is what one client wants, `news` tells it, `command` is CLIENT TRACKING and its kin.
//!
//! How we differ: if too many keys are remembered, they go in their order, in Redis at random. The
//! null of rule 3 is that of who hears it, in Redis that of who asked for it.

pub(in crate::server) mod command;
mod fetched;
mod news;
mod prefixes;
#[cfg(test)]
mod tests;
mod tracker;

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::data::Flags;
use crate::words::ConnId;
use fetched::Fetched;
use prefixes::Prefixes;
use tracker::{Tracker, Way};

pub(in crate::server) use news::{
    end_call, flush, forget_client, hold_to_limit, note_flush, remember_keys, tell_of_prefixes,
    touch,
};

/// Who tracks keys, and which.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct Tracking {
    /// By the numbers of the clients.
    trackers: BTreeMap<u64, Tracker>,
    fetched: Fetched,
    prefixes: Prefixes,
    /// Whose call runs.
    caller: Option<ConnId>,
    /// Who is told of what after the reply; `None` is all keys.
    pending: Vec<(u64, Option<Bytes>)>,
    /// How many of the keys that are touched next were found expired, and changed by nobody.
    expired: u64,
    /// Whether the keys that are touched next went all at once, and everybody was told.
    flushed: bool,
    /// Whether the call that runs has read keys.
    reads: bool,
    /// How often in a row there were more keys than allowed.
    excesses: u64,
}

impl Tracking {
    /// Whether anything is to be done for anybody.
    pub(in crate::server) fn is_on(&self) -> bool {
        !(self.trackers.is_empty() && self.fetched.is_empty())
    }

    pub(in crate::server) fn clients(&self) -> usize {
        self.trackers.len()
    }

    /// How many keys were fetched, how often, and how many prefixes were named.
    pub(in crate::server) fn totals(&self) -> [usize; 3] {
        [self.fetched.len(), self.fetched.items(), self.prefixes.len()]
    }

    /// The number of the client that hears the news of this one; 0 if it does so itself, -1 if
    /// there is no news.
    pub(in crate::server) fn redirection(&self, id: u64) -> i64 {
        let tracker = self.trackers.get(&id);
        let listener = |listener: tracker::Listener| listener.id as i64;
        tracker.map_or(-1, |tracker| tracker.listener().map_or(0, listener))
    }

    /// The letters that CLIENT LIST may show of a client, and whether it does.
    pub(in crate::server) fn letters(&self, id: u64) -> [(bool, char); 3] {
        let holds = |holds: fn(&Tracker) -> bool| self.trackers.get(&id).is_some_and(holds);
        let broadcast = |tracker: &Tracker| tracker.has(Way::Broadcast);
        [(holds(|_| true), 't'), (holds(|it| it.is_broken), 'R'), (holds(broadcast), 'B')]
    }

    pub(in crate::server) fn begin_call(&mut self, caller: ConnId) {
        self.caller = Some(caller);
    }

    /// A command on keys ran, maybe in a script, and found so many of them expired.
    pub(in crate::server) fn note_command(&mut self, flags: Flags, expired: u64) {
        self.reads |= flags.contains(Flags::READONLY);
        self.expired = expired;
    }
}
