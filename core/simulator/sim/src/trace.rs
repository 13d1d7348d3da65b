//! The trace: the recorded events of a run.
//!
//! The trace is append-only and stored in chunks shared between branches: a clone copies at most
//! the last chunk. Times never decrease, so lookup by time is a binary search; lookup by ID uses
//! each chunk's first ID per owner. The oldest chunks may be discarded, after which their events
//! are not found.

use std::sync::Arc;

use hashslot_base::{ActorId, EventId, Time};

use crate::event::Event;
use crate::session::bus_capture::BusDelivery;

const CHUNK: usize = 1024;

/// How much a trace records. Event IDs and digests are the same at every level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Records nothing.
    Off,
    /// Records everything except traffic: packets sent, received and held back.
    Facts,
    /// Records everything, including every packet.
    Full,
}

/// The recorded events of a run, oldest first.
#[derive(Clone, Debug)]
pub struct Trace {
    level: Level,
    chunks: Vec<Arc<Chunk>>,
    /// The number of events in discarded chunks.
    discarded: usize,
    bytes: usize,
    /// The buffer of a discarded chunk, reused for the next one.
    spare: Vec<Event>,
    /// The whole bus messages, if this trace collects them.
    pub(crate) bus_capture: Option<Vec<BusDelivery>>,
}

#[derive(Clone, Debug, Default)]
struct Chunk {
    events: Vec<Event>,
    bytes: usize,
    /// The first event number of each owner in this chunk, sorted by owner.
    first: Vec<(ActorId, u64)>,
}

impl Trace {
    /// Creates an empty trace that records at `level`.
    pub fn new(level: Level) -> Trace {
        Trace {
            level,
            chunks: Vec::new(),
            discarded: 0,
            bytes: 0,
            spare: Vec::new(),
            bus_capture: None,
        }
    }

    /// The level at which events are recorded.
    pub fn level(&self) -> Level {
        self.level
    }

    /// Returns whether traffic events are recorded; if not, they need not be built.
    pub fn keeps_traffic(&self) -> bool {
        self.level == Level::Full
    }

    /// Appends an event, unless the level excludes it.
    pub fn push(&mut self, event: Event) {
        let least = if event.kind.is_traffic() { Level::Full } else { Level::Facts };
        if self.level < least {
            return;
        }
        if self.chunks.last().is_none_or(|chunk| chunk.events.len() == CHUNK) {
            let events = std::mem::take(&mut self.spare);
            self.chunks.push(Arc::new(Chunk { events, ..Chunk::default() }));
        }
        let chunk = self.chunks.last_mut().expect("there is a chunk to fill");
        self.bytes += Arc::make_mut(chunk).push(event);
    }

    /// The number of events including discarded ones, which is the position of the next event.
    pub fn len(&self) -> usize {
        let full = self.chunks.len().saturating_sub(1) * CHUNK;
        self.discarded + full + self.chunks.last().map_or(0, |chunk| chunk.events.len())
    }

    /// Returns whether no event was ever recorded.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The position of the oldest event that has not been discarded.
    pub fn start(&self) -> usize {
        self.discarded
    }

    /// The estimated memory use of the retained events, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the event at a position; `None` if it is out of range or discarded.
    pub fn get(&self, position: usize) -> Option<&Event> {
        let at = position.checked_sub(self.discarded)?;
        self.chunks.get(at / CHUNK)?.events.get(at % CHUNK)
    }

    /// Iterates over the retained events from `position` on.
    pub fn from(&self, position: usize) -> impl DoubleEndedIterator<Item = &Event> + '_ {
        let at = position.saturating_sub(self.discarded);
        (at / CHUNK..self.chunks.len()).flat_map(move |index| {
            let events = &self.chunks[index].events;
            let skipped = if index == at / CHUNK { at % CHUNK } else { 0 };
            &events[skipped.min(events.len())..]
        })
    }

    /// Returns the position of the first event at or after `time`.
    pub fn at(&self, time: Time) -> usize {
        let ends_before = |chunk: &Arc<Chunk>| chunk.events.last().is_some_and(|e| e.at < time);
        let index = self.chunks.partition_point(ends_before);
        let within = match self.chunks.get(index) {
            Some(chunk) => chunk.events.partition_point(|event| event.at < time),
            None => return self.len(),
        };
        self.discarded + index * CHUNK + within
    }

    /// Returns the position of the event with this ID, if it is retained.
    pub fn position(&self, id: EventId) -> Option<usize> {
        // Chunks are few, and an owner may be absent from many, so search linearly from the end.
        let begun = |chunk: &Arc<Chunk>| chunk.first_of(id.owner).is_some_and(|n| n <= id.count);
        let index = self.chunks.iter().rposition(begun)?;
        let within = self.chunks[index].events.iter().position(|event| event.id == id)?;
        Some(self.discarded + index * CHUNK + within)
    }

    /// Returns the event with this ID, if it is retained.
    pub fn find(&self, id: EventId) -> Option<&Event> {
        self.get(self.position(id)?)
    }

    /// Removes all events from the position `len` on.
    pub fn truncate(&mut self, len: usize) {
        let keep = len.saturating_sub(self.discarded);
        self.chunks.truncate(keep.div_ceil(CHUNK));
        if let Some(last) = self.chunks.last_mut()
            && !keep.is_multiple_of(CHUNK)
            && last.events.len() > keep % CHUNK
        {
            Arc::make_mut(last).truncate(keep % CHUNK);
        }
        self.bytes = self.chunks.iter().map(|chunk| chunk.bytes).sum();
    }

    /// Discards the oldest whole chunks until at most `bytes_max` remain; the last chunk is kept.
    pub fn fit(&mut self, bytes_max: usize) {
        let mut drop = 0;
        while self.bytes > bytes_max && drop + 1 < self.chunks.len() {
            self.bytes -= self.chunks[drop].bytes;
            self.discarded += self.chunks[drop].events.len();
            drop += 1;
        }
        for chunk in self.chunks.drain(..drop) {
            // A clone of the trace may still share the chunk.
            if let Ok(chunk) = Arc::try_unwrap(chunk) {
                self.spare = chunk.events;
                self.spare.clear();
            }
        }
    }
}

impl Chunk {
    /// Appends an event and returns its size in bytes.
    fn push(&mut self, event: Event) -> usize {
        if self.events.capacity() == 0 {
            self.events.reserve_exact(CHUNK);
        }
        if let Err(at) = self.first.binary_search_by_key(&event.id.owner, |&(owner, _)| owner) {
            self.first.insert(at, (event.id.owner, event.id.count));
        }
        let bytes = size_of::<Event>() + event.kind.heap_bytes();
        self.bytes += bytes;
        self.events.push(event);
        bytes
    }

    fn truncate(&mut self, len: usize) {
        let events = std::mem::take(&mut self.events);
        *self = Chunk::default();
        for event in events.into_iter().take(len) {
            self.push(event);
        }
    }

    fn first_of(&self, owner: ActorId) -> Option<u64> {
        let at = self.first.binary_search_by_key(&owner, |&(known, _)| known).ok()?;
        Some(self.first[at].1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::event::{EventKind, Lifecycle};

    fn event(owner: u16, count: u64) -> Event {
        let id = EventId { owner: ActorId(owner), count };
        let at = Time::from_millis(count);
        Event { id, at, cause: None, changed: false, kind: EventKind::Life(Lifecycle::Started) }
    }

    fn filled(count: u64) -> Trace {
        let mut trace = Trace::new(Level::Full);
        (0..count).for_each(|n| trace.push(event((n % 3) as u16, n)));
        trace
    }

    #[test]
    fn events_are_found_by_name_and_by_time() {
        let trace = filled(5_000);
        for count in [0, 1, 1_023, 1_024, 3_333, 4_999] {
            let found = trace.find(EventId { owner: ActorId((count % 3) as u16), count });
            assert_eq!(found.map(|event| event.id.count), Some(count));
            assert_eq!(trace.at(Time::from_millis(count)), count as usize);
        }
        assert_eq!(trace.find(EventId { owner: ActorId(0), count: 1 }), None);
        assert_eq!(trace.at(Time::MAX), 5_000);
        assert_eq!(trace.from(4_000).count(), 1_000);
        assert_eq!(trace.from(9_000).count(), 0);
    }

    #[test]
    fn a_branch_shares_the_past_and_not_the_future() {
        let mut trunk = filled(2_500);
        let branch = trunk.clone();
        assert!(Arc::ptr_eq(&trunk.chunks[0], &branch.chunks[0]));
        trunk.push(event(0, 2_500));
        assert_eq!((trunk.len(), branch.len()), (2_501, 2_500));
        trunk.truncate(1_500);
        trunk.push(event(7, 1_500));
        assert_eq!(trunk.len(), 1_501);
        assert_eq!(
            branch.find(EventId { owner: ActorId(0), count: 1_500 }).map(|e| e.id.count),
            Some(1_500)
        );
        assert_eq!(trunk.find(EventId { owner: ActorId(0), count: 1_500 }), None);
    }

    #[test]
    fn the_oldest_is_forgotten_first() {
        let mut trace = filled(5_000);
        trace.fit(2_000 * size_of::<Event>());
        assert_eq!(trace.len(), 5_000);
        assert_eq!(trace.start(), 3 * CHUNK);
        assert!(trace.find(EventId { owner: ActorId(0), count: 0 }).is_none());
        assert_eq!(trace.get(4_999).map(|event| event.id.count), Some(4_999));
    }

    #[test]
    fn the_level_decides_what_is_kept() {
        let mut trace = Trace::new(Level::Off);
        trace.push(event(0, 0));
        assert!(trace.is_empty());
    }
}
