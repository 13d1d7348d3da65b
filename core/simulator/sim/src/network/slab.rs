//! A slab of linked FIFO lists, which stores segments from write to arrival.
//!
//! A cluster of a thousand nodes has a million connections with two directions each, but only a few
//! dozen segments in flight at a time. A queue per direction would cost half a gigabyte while
//! empty. Instead all directions share one slab: each is a singly linked list with head and tail
//! indices. Freed entries are reused first, so a fault-free network keeps reusing the same few.

/// A FIFO list of segments stored in a [`Slab`].
#[derive(Clone, Copy, Debug, Default)]
pub struct SlabList {
    /// The slab index of the head; `last` is that of the tail. Both are meaningless while the list
    /// is empty.
    first: u32,
    last: u32,
    len: u32,
}

impl SlabList {
    /// The number of segments in the list.
    pub fn count(&self) -> u32 {
        self.len
    }
}

/// The shared storage for the elements of many FIFO lists.
#[derive(Clone, Debug)]
pub struct Slab<T = super::pipe::Segment> {
    entries: Vec<SlabEntry<T>>,
    /// The head of the free list: the most recently freed entry.
    free: Option<u32>,
    occupied: u32,
}

#[derive(Clone, Debug)]
struct SlabEntry<T> {
    segment: Option<T>,
    next: Option<u32>,
}

impl<T> Default for Slab<T> {
    fn default() -> Slab<T> {
        Slab { entries: Vec::new(), free: None, occupied: 0 }
    }
}

impl<T> Slab<T> {
    /// Returns whether all lists are empty.
    pub fn is_empty(&self) -> bool {
        self.occupied == 0
    }

    /// Appends a segment to a list.
    pub fn push(&mut self, list: &mut SlabList, segment: T) {
        let at = self.allocate(segment);
        if list.len == 0 {
            list.first = at;
        } else {
            self.entries[list.last as usize].next = Some(at);
        }
        list.last = at;
        list.len += 1;
    }

    fn allocate(&mut self, segment: T) -> u32 {
        self.occupied += 1;
        let Some(at) = self.free else {
            self.entries.push(SlabEntry { segment: Some(segment), next: None });
            return u32::try_from(self.entries.len() - 1).expect("fewer than 2^32 segments");
        };
        let entry = &mut self.entries[at as usize];
        self.free = entry.next.take();
        entry.segment = Some(segment);
        at
    }

    /// Removes and returns the first segment of a list.
    pub fn pop(&mut self, list: &mut SlabList) -> Option<T> {
        if list.len == 0 {
            return None;
        }
        let entry = &mut self.entries[list.first as usize];
        let segment = entry.segment.take();
        let next = std::mem::replace(&mut entry.next, self.free);
        self.free = Some(list.first);
        self.occupied -= 1;
        list.len -= 1;
        list.first = next.unwrap_or(list.first);
        segment
    }

    /// Returns the first segment of a list.
    pub fn first(&self, list: &SlabList) -> Option<&T> {
        if list.len == 0 { None } else { self.entries[list.first as usize].segment.as_ref() }
    }

    /// Returns the last segment of a list.
    pub fn last(&self, list: &SlabList) -> Option<&T> {
        if list.len == 0 { None } else { self.entries[list.last as usize].segment.as_ref() }
    }

    /// Iterates over the segments of a list, first to last.
    pub fn iter(&self, list: &SlabList) -> impl Iterator<Item = &T> + use<'_, T> {
        let mut next = list.first;
        (0..list.len).filter_map(move |_| {
            let entry = &self.entries[next as usize];
            next = entry.next.unwrap_or(next);
            entry.segment.as_ref()
        })
    }

    /// Discards all but the first `len` segments of a list.
    pub fn truncate(&mut self, list: &mut SlabList, len: u32) {
        let mut all = std::mem::take(list);
        while let Some(segment) = self.pop(&mut all) {
            if list.len < len {
                self.push(list, segment);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{ActorId, EventId};

    use super::*;
    use crate::network::pipe::{Payload, Segment};

    fn segment(count: u64) -> Segment {
        Segment { load: Payload::Fin, sent: EventId { owner: ActorId(0), count } }
    }

    fn drain(slab: &mut Slab<Segment>, list: &mut SlabList) -> Vec<u64> {
        std::iter::from_fn(|| slab.pop(list)).map(|segment| segment.sent.count).collect()
    }

    #[test]
    fn lists_keep_their_order_and_entries_are_reused() {
        let mut slab = Slab::default();
        let (mut one, mut other) = (SlabList::default(), SlabList::default());
        for count in 0..10 {
            slab.push(&mut one, segment(count));
            slab.push(&mut other, segment(100 + count));
        }
        assert_eq!(slab.last(&one).map(|segment| segment.sent.count), Some(9));
        slab.truncate(&mut one, 3);
        assert_eq!(one.count(), 3);
        assert_eq!(drain(&mut slab, &mut one), [0, 1, 2]);
        assert_eq!(drain(&mut slab, &mut other), (100..110).collect::<Vec<_>>());
        for count in 0..20 {
            slab.push(&mut one, segment(count));
        }
        assert_eq!(slab.entries.len(), 20);
        assert_eq!(drain(&mut slab, &mut one), (0..20).collect::<Vec<_>>());
        assert!(slab.last(&one).is_none() && slab.pop(&mut one).is_none());
    }
}
