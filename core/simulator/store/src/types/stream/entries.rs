//! The entries of a stream, and its metadata about deleted ones.
//!
//! The rule (Redis 7.0, `t_stream.c: streamAppendItem, streamTrim, streamDeleteItem,
//! streamEstimateDistanceFromFirstEverEntry`): a new entry's ID is greater than all earlier ones.
//! The stream counts the entries ever added and records the greatest ID deleted by XDEL. Together
//! they give the logical position of an entry at either end, if there are no gaps between.
//!
//! XSETID can move the last ID back while tombstones with greater IDs remain. So only the IDs of
//! live entries are ordered, and a node is searched linearly.

use std::sync::Arc;

use bytes::Bytes;

use super::id::Id;
use super::node::{BYTES_MAX, Entry, Node, State};
use crate::types::sequence::Sequence;
use crate::{EncodingLimits, Reply};

/// The entries of a stream.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Entries {
    pub nodes: Sequence<Node>,
    /// The number of live entries.
    pub len: u64,
    /// The ID of the first live entry; `0-0` if there is none.
    pub first: Id,
    /// The last generated ID.
    pub last: Id,
    /// The greatest ID deleted by XDEL.
    pub max_deleted: Id,
    /// The number of entries ever added.
    pub added: u64,
}

/// The ID argument of XADD.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NewId {
    /// `*`: the current time, or the successor of the last ID.
    Auto,
    /// `ms-*`: the next sequence number in this millisecond.
    AutoSeq(u64),
    Explicit(Id),
}

/// The threshold for trimming a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrimThreshold {
    /// MAXLEN: keep this many entries.
    MaxLen(u64),
    /// MINID: drop the entries with a smaller ID.
    MinId(Id),
}

/// The trimming mode: exact or approximate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrimMode {
    Exact,
    /// `~`: drop only whole nodes, and at most `limit` entries.
    Nodes {
        limit: Option<u64>,
    },
}

impl Entries {
    /// Iterates over the live entries in `start..=stop`.
    pub fn range(&self, start: Id, stop: Id) -> impl Iterator<Item = &Entry> {
        let nodes = self.nodes.range(self.node_of(start)..self.nodes.len());
        let all = nodes.flat_map(Node::entries);
        all.filter(move |entry| entry.is_live() && entry.id >= start)
            .take_while(move |entry| entry.id <= stop)
    }

    /// Iterates backwards over the live entries in `start..=stop`.
    pub fn range_back(&self, start: Id, stop: Id) -> impl Iterator<Item = &Entry> {
        let nodes = self.nodes.range(0..self.node_of(stop) + 1).rev();
        let all = nodes.flat_map(|node| node.entries().rev());
        all.filter(move |entry| entry.is_live() && entry.id <= stop)
            .take_while(move |entry| entry.id >= start)
    }

    /// Returns the index of the node that would hold `id`.
    fn node_of(&self, id: Id) -> usize {
        let found = self.nodes.search(|node| node.id().cmp(&id));
        found.unwrap_or_else(|behind| behind.saturating_sub(1))
    }

    pub fn get(&self, id: Id) -> Option<&Entry> {
        self.range(id, id).next()
    }

    /// The ID of the last live entry.
    pub fn greatest(&self) -> Option<Id> {
        self.range_back(Id::MIN, Id::MAX).next().map(|entry| entry.id)
    }

    /// Appends an entry of alternating fields and values; returns its ID.
    pub fn add(
        &mut self,
        id: NewId,
        texts: Arc<[Bytes]>,
        now_ms: u64,
        sizes: &EncodingLimits,
    ) -> Result<Id, Reply> {
        if self.last == Id::MAX {
            return Err(Reply::error(
                "ERR The stream has exhausted the last possible ID, unable to add more items",
            ));
        }
        let id = self.new_id(id, now_ms).filter(|&id| id > self.last).ok_or_else(|| {
            Reply::error(
                "ERR The ID specified in XADD is equal or smaller than the target stream top item",
            )
        })?;
        let bytes: usize = texts.iter().map(Bytes::len).sum();
        if bytes > BYTES_MAX {
            return Err(Reply::error("ERR Elements are too large to be stored"));
        }
        let entry = Entry { id, texts, state: State::Live };
        // A node of only tombstones may start with a greater ID. It takes this entry so that the
        // nodes stay ordered.
        let has_room = |node: &Node| !node.is_full_for(bytes, sizes) || node.id() >= id;
        let behind = self.nodes.len();
        match self.nodes.last().is_some_and(has_room) {
            true => self.nodes.get_mut(behind - 1).expect("it has room").push(entry),
            false => self.nodes.push(Node::new(entry)),
        }
        self.len += 1;
        self.added = self.added.wrapping_add(1);
        self.last = id;
        if self.len == 1 {
            self.first = id;
        }
        Ok(id)
    }

    fn new_id(&self, id: NewId, now_ms: u64) -> Option<Id> {
        match id {
            NewId::Explicit(id) => Some(id),
            NewId::AutoSeq(ms) if ms == self.last.ms => {
                self.last.seq.checked_add(1).map(|seq| Id { ms, seq })
            }
            NewId::AutoSeq(ms) => Some(Id { ms, seq: 0 }),
            NewId::Auto if now_ms > self.last.ms => Some(Id { ms: now_ms, seq: 0 }),
            NewId::Auto => self.last.next(),
        }
    }

    /// Deletes the entry `id`; returns whether it existed.
    pub fn delete(&mut self, id: Id) -> bool {
        let index = self.node_of(id);
        let Some(node) = self.nodes.get_mut(index) else { return false };
        if !node.delete(id) {
            return false;
        }
        if node.live() == 0 {
            self.nodes.remove(index);
        }
        self.len -= 1;
        self.max_deleted = self.max_deleted.max(id);
        if self.first == id {
            self.find_first();
        }
        true
    }

    /// Drops the oldest entries up to `bound`; returns how many.
    pub fn trim(&mut self, bound: TrimThreshold, extent: TrimMode) -> u64 {
        let mut dropped = 0;
        while let Some(node) = self.nodes.first() {
            let live = node.live() as u64;
            let goes_whole = match bound {
                TrimThreshold::MaxLen(len) if self.len <= len => break,
                TrimThreshold::MaxLen(len) => self.len - live >= len,
                TrimThreshold::MinId(id) => node.last_id() < id,
            };
            if let TrimMode::Nodes { limit: Some(limit) } = extent
                && dropped + live > limit
            {
                break;
            }
            if !goes_whole {
                if extent == TrimMode::Exact {
                    dropped += self.trim_first_node(bound);
                }
                break;
            }
            self.nodes.pop_front();
            self.len -= live;
            dropped += live;
        }
        if dropped > 0 {
            self.find_first();
        }
        dropped
    }

    fn trim_first_node(&mut self, bound: TrimThreshold) -> u64 {
        let len = self.len;
        let goes = |entry: &Entry, deleted: usize| match bound {
            TrimThreshold::MaxLen(most) => len - deleted as u64 > most,
            TrimThreshold::MinId(id) => entry.id < id,
        };
        let deleted = self.nodes.get_mut(0).map_or(0, |node| node.delete_while(goes)) as u64;
        self.len -= deleted;
        deleted
    }

    /// Recomputes `first` from the first live entry.
    pub fn find_first(&mut self) {
        let first = self.range(Id::MIN, Id::MAX).next();
        self.first = first.map_or(Id::MIN, |entry| entry.id);
    }

    /// Returns the number of entries added up to and including `id`, if it can be determined.
    pub fn added_up_to(&self, id: Id) -> Option<u64> {
        let gone = self.added.wrapping_sub(self.len);
        if self.added == 0 {
            Some(0)
        } else if id == self.last || self.len == 0 && id < self.last {
            Some(self.added)
        } else if id > self.last || self.max_deleted != Id::MIN && self.max_deleted >= self.first {
            None
        } else if id < self.first {
            Some(gone)
        } else {
            (id == self.first).then_some(gone.wrapping_add(1))
        }
    }

    /// Whether XDEL has deleted an entry at or after `id` in a non-empty stream.
    pub fn has_gap_from(&self, id: Id) -> bool {
        self.len > 0 && self.max_deleted != Id::MIN && id <= self.max_deleted
    }
}
