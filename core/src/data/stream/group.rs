//! Groups of consumers, who share the entries of a stream.
//!
//! The rule (Redis 7.0, `t_stream.c: streamCreateNACK, streamReplyWithRange, streamDelConsumer`): a
//! group remembers the last entry that it has given out, and each one that nobody has confirmed
//! yet: to whom it went, when, and how often. Such an entry is pending, with the group and with
//! exactly one of its consumers. A consumer exists from the first time on that somebody uses its
//! name.

use bytes::Bytes;
use imbl::{OrdMap, OrdSet};

use super::entries::Entries;
use super::id::Id;
use crate::data::Dialect;

/// A group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Group {
    /// The last entry that was given out.
    pub last: Id,
    /// How many entries of the stream come up to that one, if that is known.
    pub read: Option<i64>,
    pub pending: OrdMap<Id, Pending>,
    pub consumers: OrdMap<Bytes, Consumer>,
}

/// An entry that was given out and not confirmed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pending {
    /// Who has it.
    pub consumer: Bytes,
    /// When it was given out last, in milliseconds of unix time.
    pub given_ms: i64,
    /// How often it was given out.
    pub times: u64,
}

/// A consumer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Consumer {
    /// When it was there last, in milliseconds of unix time.
    pub seen_ms: i64,
    /// When it got something last, where that is noted.
    pub active_ms: Option<i64>,
    pub pending: OrdSet<Id>,
}

impl Group {
    pub fn new(last: Id, read: Option<i64>) -> Group {
        Group { last, read, ..Group::default() }
    }

    /// Notes that a consumer is there; whether it is a new one.
    pub fn see(&mut self, name: &Bytes, now_ms: i64) -> bool {
        if let Some(consumer) = self.consumers.get_mut(name) {
            consumer.seen_ms = now_ms;
            return false;
        }
        self.consumers.insert(name.clone(), Consumer { seen_ms: now_ms, ..Consumer::default() });
        true
    }

    /// Notes that a consumer gets something.
    pub fn serve(&mut self, name: &Bytes, now_ms: i64) {
        if let Some(consumer) = self.consumers.get_mut(name) {
            consumer.active_ms = Some(now_ms);
        }
    }

    /// Notes that an entry is given out.
    pub fn pass(&mut self, id: Id, entries: &Entries, dialect: &Dialect) {
        if id <= self.last {
            return;
        }
        let is_on_the_way = match dialect.minds_all_gaps {
            true => self.last >= entries.first && !entries.has_gap_from(self.last),
            false => !has_gap_from(entries, id, dialect),
        };
        match self.read {
            Some(read) if is_on_the_way => self.read = Some(read.wrapping_add(1)),
            _ if entries.added > 0 => self.read = read_up_to(entries, id, dialect),
            _ => {}
        }
        self.last = id;
    }

    /// Makes an entry pending, whoever had it before.
    pub fn hold(&mut self, id: Id, pending: Pending) {
        self.release(id);
        if let Some(consumer) = self.consumers.get_mut(&pending.consumer) {
            consumer.pending.insert(id);
        }
        self.pending.insert(id, pending);
    }

    /// Makes an entry no longer pending; what was known of it.
    pub fn release(&mut self, id: Id) -> Option<Pending> {
        let pending = self.pending.remove(&id)?;
        if let Some(consumer) = self.consumers.get_mut(&pending.consumer) {
            consumer.pending.remove(&id);
        }
        Some(pending)
    }

    /// Takes a consumer out, with all that is pending with it; how much that was.
    pub fn remove(&mut self, name: &[u8]) -> Option<usize> {
        let consumer = self.consumers.remove(name)?;
        for id in &consumer.pending {
            self.pending.remove(id);
        }
        Some(consumer.pending.len())
    }

    /// How many entries of the stream it has not given out yet, if that can be told.
    pub fn lag(&self, entries: &Entries, dialect: &Dialect) -> Option<i64> {
        let is_behind = self.last < entries.first && entries.deleted < entries.first;
        let read = match self.read {
            _ if entries.added == 0 => return Some(0),
            _ if dialect.lag_counts_the_rest && (entries.len == 0 || is_behind) => {
                return Some(entries.len as i64);
            }
            Some(read) if !has_gap_from(entries, self.last, dialect) => read,
            _ => read_up_to(entries, self.last, dialect)?,
        };
        Some((entries.added as i64).wrapping_sub(read))
    }
}

/// Whether something was deleted behind this id that counts.
fn has_gap_from(entries: &Entries, id: Id, dialect: &Dialect) -> bool {
    entries.has_gap_from(id) && (dialect.minds_all_gaps || entries.first <= entries.deleted)
}

/// How many entries a group has read that is at this id, if that can be told.
fn read_up_to(entries: &Entries, id: Id, dialect: &Dialect) -> Option<i64> {
    let is_before_gap = entries.len > 0 && id != Id::LEAST && id < entries.deleted;
    let is_known = !(dialect.minds_all_gaps && is_before_gap);
    entries.added_up_to(id).filter(|_| is_known).map(|added| added as i64)
}
