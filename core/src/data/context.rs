//! What a call on the keys needs to know beside them, and what it leaves behind.

use bytes::Bytes;

use super::keyspace::Expiry;
use super::keyspace::used::Uses;
use super::outcome::{Outcome, delete};
use super::{Args, Classes, Dialect, Group, KeyEvent, Sizes};
use crate::words::{Dice, Time};

/// In which part a server plays when it runs a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Deletes expired keys and propagates their DEL.
    Master,
    /// Reads expired keys as missing, and keeps them.
    Replica,
    /// A replica that runs a call of its master's stream: no key is expired.
    Applying,
}

/// Which keys a call may read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sight {
    AllKeys,
    /// Only those that it names, since its user may not read all.
    NamedKeys,
}

/// As many databases a server has, unless it is told otherwise.
pub const DATABASES: i64 = 16;

/// What a call needs to know beside the keys, and what it leaves behind.
#[derive(Clone, Debug)]
pub struct Context {
    /// The server's own unix clock.
    pub now: Time,
    pub role: Role,
    /// How many databases the server has; no key is in another one than the first.
    pub databases: i64,
    pub sight: Sight,
    dialect: &'static Dialect,
    pub sizes: Sizes,
    /// What is remembered of the uses of keys.
    pub uses: Uses,
    /// Whose the small integers are.
    pub integers: Integers,
    /// For commands that choose at random.
    pub dice: Dice,
    /// Of which events somebody wants to hear.
    pub listened: Classes,
    /// What happened, as far as somebody wants to hear of it.
    pub events: Vec<KeyEvent>,
    /// The key for which the client of this call has waited, if it has; see [`Waits`].
    pub woken_by: Option<Bytes>,
    /// Keys that may have something for those who wait, or nothing ever again, each with the group
    /// of commands that are to look at it; see [`Waits`].
    pub ready: Vec<(Group, Bytes)>,
    /// Keys that this call found expired and deleted.
    pub(super) expired: Vec<Bytes>,
    /// What replicas are told of fields that were found expired, with their keys.
    pub(super) expired_fields: Vec<(Args, Bytes)>,
    /// Keys that went with their last element, which nobody was told of yet.
    pub(super) emptied: Vec<Bytes>,
    /// How the questions of this call came out.
    pub seen: Seen,
}

/// Whether keys that hold the same small integer share it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Integers {
    Shared,
    /// Each key has its own, which remembers when it was used.
    Own,
}

/// How the questions after keys came out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    pub hits: u64,
    pub misses: u64,
    pub expired: u64,
}

impl Context {
    pub fn new(now: Time, role: Role) -> Context {
        Context {
            now,
            role,
            databases: DATABASES,
            sight: Sight::AllKeys,
            dialect: &Dialect::REDIS_7_0,
            sizes: Sizes::USUAL,
            uses: Uses::Last,
            integers: Integers::Shared,
            dice: Dice::of(0),
            listened: Classes::NONE,
            events: Vec::new(),
            woken_by: None,
            ready: Vec::new(),
            expired: Vec::new(),
            expired_fields: Vec::new(),
            emptied: Vec::new(),
            seen: Seen::default(),
        }
    }

    /// The same with what other versions than 7.0 do otherwise.
    pub fn with_dialect(self, dialect: &'static Dialect) -> Context {
        Context { dialect, ..self }
    }

    /// The version-specific behaviour of the server.
    pub(super) fn dialect(&self) -> &'static Dialect {
        self.dialect
    }

    pub(super) fn tell(&mut self, class: Classes, name: &'static str, key: &Bytes) {
        if self.listened.any(class) {
            self.events.push(KeyEvent { class, name, key: key.clone() });
        }
    }

    /// The clock in milliseconds, as expiries count.
    pub(super) const fn now_ms(&self) -> i64 {
        self.now.millis() as i64
    }

    /// Whether a key that gets this expiry is to be deleted at once (`expire.c:
    /// checkAlreadyExpired`).
    pub(super) fn is_due(&self, expiry: Expiry) -> bool {
        match self.role {
            Role::Master => expiry.millis() <= self.now_ms(),
            Role::Replica | Role::Applying => false,
        }
    }

    /// Puts the DELs of the keys found expired before what the call itself propagates.
    pub(super) fn precede_with_expired(&mut self, mut outcome: Outcome) -> Outcome {
        if !self.expired_fields.is_empty() {
            let (deletes, keys): (Vec<_>, Vec<_>) =
                std::mem::take(&mut self.expired_fields).into_iter().unzip();
            outcome.propagate.splice(0..0, deletes);
            outcome.touched.splice(0..0, keys);
        }
        if !self.expired.is_empty() {
            let expired = std::mem::take(&mut self.expired);
            let deletes = expired.iter().map(delete);
            outcome.propagate.splice(0..0, deletes);
            outcome.touched.splice(0..0, expired);
        }
        outcome
    }
}
