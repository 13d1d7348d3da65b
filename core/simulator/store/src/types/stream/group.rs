//! Consumer groups.
//!
//! The rule (Redis 7.0, `t_stream.c: streamCreateNACK, streamReplyWithRange, streamDelConsumer`): a
//! group records its last delivered ID and, for each unacknowledged entry, the consumer, the
//! delivery time and the delivery count. Such an entry is in the pending entries list (PEL) of the
//! group and of exactly one consumer. A consumer is created when its name is first used.

use bytes::Bytes;
use imbl::{OrdMap, OrdSet};

use super::entries::Entries;
use super::id::Id;
use crate::Dialect;

/// A consumer group of a stream (`streamCG`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ConsumerGroup {
    /// The last delivered ID.
    pub last_delivered: Id,
    /// `entries-read`: the number of stream entries up to `last`, if known.
    pub entries_read: Option<i64>,
    pub pending: OrdMap<Id, Pending>,
    pub consumers: OrdMap<Bytes, Consumer>,
}

/// A PEL entry: a delivered but unacknowledged stream entry (`streamNACK`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pending {
    /// The consumer that owns the entry.
    pub consumer: Bytes,
    /// The time of the last delivery, in Unix milliseconds.
    pub delivered_ms: i64,
    /// The number of deliveries.
    pub delivery_count: u64,
}

/// A consumer of a group, with its own PEL.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Consumer {
    /// The time of the last attempted read or claim, in Unix milliseconds.
    pub seen_ms: i64,
    /// The time of the last successful read or claim, in versions that track it.
    pub active_ms: Option<i64>,
    pub pending: OrdSet<Id>,
}

impl ConsumerGroup {
    pub fn new(last_delivered: Id, entries_read: Option<i64>) -> ConsumerGroup {
        ConsumerGroup { last_delivered, entries_read, ..ConsumerGroup::default() }
    }

    /// Updates the consumer's seen time, creating it if needed; returns whether it is new.
    pub fn touch_consumer(&mut self, name: &Bytes, now_ms: i64) -> bool {
        if let Some(consumer) = self.consumers.get_mut(name) {
            consumer.seen_ms = now_ms;
            return false;
        }
        self.consumers.insert(name.clone(), Consumer { seen_ms: now_ms, ..Consumer::default() });
        true
    }

    /// Updates the consumer's active time.
    pub fn mark_active(&mut self, name: &Bytes, now_ms: i64) {
        if let Some(consumer) = self.consumers.get_mut(name) {
            consumer.active_ms = Some(now_ms);
        }
    }

    /// Advances the last delivered ID to `id` and updates `entries-read`.
    pub fn advance(&mut self, id: Id, entries: &Entries, dialect: &Dialect) {
        if id <= self.last_delivered {
            return;
        }
        let is_on_the_way = match dialect.minds_all_gaps {
            true => {
                self.last_delivered >= entries.first && !entries.has_gap_from(self.last_delivered)
            }
            false => !has_gap_from(entries, id, dialect),
        };
        match self.entries_read {
            Some(read) if is_on_the_way => self.entries_read = Some(read.wrapping_add(1)),
            _ if entries.added > 0 => self.entries_read = read_up_to(entries, id, dialect),
            _ => {}
        }
        self.last_delivered = id;
    }

    /// Adds `id` to the PEL, replacing any previous owner.
    pub fn add_pending(&mut self, id: Id, pending: Pending) {
        self.remove_pending(id);
        if let Some(consumer) = self.consumers.get_mut(&pending.consumer) {
            consumer.pending.insert(id);
        }
        self.pending.insert(id, pending);
    }

    /// Removes `id` from the PEL and returns its PEL entry.
    pub fn remove_pending(&mut self, id: Id) -> Option<Pending> {
        let pending = self.pending.remove(&id)?;
        if let Some(consumer) = self.consumers.get_mut(&pending.consumer) {
            consumer.pending.remove(&id);
        }
        Some(pending)
    }

    /// Removes a consumer and its pending entries; returns how many it had.
    pub fn remove_consumer(&mut self, name: &[u8]) -> Option<usize> {
        let consumer = self.consumers.remove(name)?;
        for id in &consumer.pending {
            self.pending.remove(id);
        }
        Some(consumer.pending.len())
    }

    /// Returns the number of entries not yet delivered to the group, if it can be determined.
    pub fn lag(&self, entries: &Entries, dialect: &Dialect) -> Option<i64> {
        let is_behind = self.last_delivered < entries.first && entries.max_deleted < entries.first;
        let read = match self.entries_read {
            _ if entries.added == 0 => return Some(0),
            _ if dialect.lag_counts_the_rest && (entries.len == 0 || is_behind) => {
                return Some(entries.len as i64);
            }
            Some(read) if !has_gap_from(entries, self.last_delivered, dialect) => read,
            _ => read_up_to(entries, self.last_delivered, dialect)?,
        };
        Some((entries.added as i64).wrapping_sub(read))
    }
}

/// Whether there is a tombstone at or after `id` that this version takes into account.
fn has_gap_from(entries: &Entries, id: Id, dialect: &Dialect) -> bool {
    entries.has_gap_from(id) && (dialect.minds_all_gaps || entries.first <= entries.max_deleted)
}

/// Returns `entries-read` for a group at `id`, if it can be determined.
fn read_up_to(entries: &Entries, id: Id, dialect: &Dialect) -> Option<i64> {
    let is_before_gap = entries.len > 0 && id != Id::MIN && id < entries.max_deleted;
    let is_known = !(dialect.minds_all_gaps && is_before_gap);
    entries.added_up_to(id).filter(|_| is_known).map(|added| added as i64)
}
