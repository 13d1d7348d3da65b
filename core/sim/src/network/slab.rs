//! A slab of linked FIFO lists, which stores segments from write to arrival.
//!
//! A cluster of a thousand nodes has a million connections with two directions each, but only a few
//! dozen segments in flight at a time. A queue per direction would cost half a gigabyte while
//! empty. Instead all directions share one slab: each is a singly linked list with head and tail
//! indices. Freed entries are reused first, so a fault-free network keeps reusing the same few.

/// A FIFO list of segments stored in a [`Yard`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Line {
    /// The slab index of the head; `last` is that of the tail. Both are meaningless while the list
    /// is empty.
    first: u32,
    last: u32,
    len: u32,
}

impl Line {
    /// The number of segments in the list.
    pub fn count(&self) -> u32 {
        self.len
    }
}

/// The shared storage for the elements of many FIFO lists.
#[derive(Clone, Debug)]
pub struct Yard<T = super::pipe::Segment> {
    places: Vec<Place<T>>,
    /// The head of the free list: the most recently freed entry.
    free: Option<u32>,
    taken: u32,
}

#[derive(Clone, Debug)]
struct Place<T> {
    segment: Option<T>,
    next: Option<u32>,
}

impl<T> Default for Yard<T> {
    fn default() -> Yard<T> {
        Yard { places: Vec::new(), free: None, taken: 0 }
    }
}

impl<T> Yard<T> {
    /// Returns whether all lists are empty.
    pub fn is_empty(&self) -> bool {
        self.taken == 0
    }

    /// Appends a segment to a list.
    pub fn push(&mut self, line: &mut Line, segment: T) {
        let at = self.take_place(segment);
        if line.len == 0 {
            line.first = at;
        } else {
            self.places[line.last as usize].next = Some(at);
        }
        line.last = at;
        line.len += 1;
    }

    fn take_place(&mut self, segment: T) -> u32 {
        self.taken += 1;
        let Some(at) = self.free else {
            self.places.push(Place { segment: Some(segment), next: None });
            return u32::try_from(self.places.len() - 1).expect("fewer than 2^32 segments");
        };
        let place = &mut self.places[at as usize];
        self.free = place.next.take();
        place.segment = Some(segment);
        at
    }

    /// Removes and returns the first segment of a list.
    pub fn pop(&mut self, line: &mut Line) -> Option<T> {
        if line.len == 0 {
            return None;
        }
        let place = &mut self.places[line.first as usize];
        let segment = place.segment.take();
        let next = std::mem::replace(&mut place.next, self.free);
        self.free = Some(line.first);
        self.taken -= 1;
        line.len -= 1;
        line.first = next.unwrap_or(line.first);
        segment
    }

    /// Returns the first segment of a list.
    pub fn first(&self, line: &Line) -> Option<&T> {
        if line.len == 0 { None } else { self.places[line.first as usize].segment.as_ref() }
    }

    /// Returns the last segment of a list.
    pub fn last(&self, line: &Line) -> Option<&T> {
        if line.len == 0 { None } else { self.places[line.last as usize].segment.as_ref() }
    }

    /// Iterates over the segments of a list, first to last.
    pub fn iter(&self, line: &Line) -> impl Iterator<Item = &T> + use<'_, T> {
        let mut next = line.first;
        (0..line.len).filter_map(move |_| {
            let place = &self.places[next as usize];
            next = place.next.unwrap_or(next);
            place.segment.as_ref()
        })
    }

    /// Discards all but the first `len` segments of a list.
    pub fn truncate(&mut self, line: &mut Line, len: u32) {
        let mut all = std::mem::take(line);
        while let Some(segment) = self.pop(&mut all) {
            if line.len < len {
                self.push(line, segment);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{ActorId, EventId};

    use super::*;
    use crate::network::pipe::{Load, Segment};

    fn segment(count: u64) -> Segment {
        Segment { load: Load::Fin, sent: EventId { owner: ActorId(0), count } }
    }

    fn drain(yard: &mut Yard<Segment>, line: &mut Line) -> Vec<u64> {
        std::iter::from_fn(|| yard.pop(line)).map(|segment| segment.sent.count).collect()
    }

    #[test]
    fn lines_keep_their_order_and_places_are_used_again() {
        let mut yard = Yard::default();
        let (mut one, mut other) = (Line::default(), Line::default());
        for count in 0..10 {
            yard.push(&mut one, segment(count));
            yard.push(&mut other, segment(100 + count));
        }
        assert_eq!(yard.last(&one).map(|segment| segment.sent.count), Some(9));
        yard.truncate(&mut one, 3);
        assert_eq!(one.count(), 3);
        assert_eq!(drain(&mut yard, &mut one), [0, 1, 2]);
        assert_eq!(drain(&mut yard, &mut other), (100..110).collect::<Vec<_>>());
        for count in 0..20 {
            yard.push(&mut one, segment(count));
        }
        assert_eq!(yard.places.len(), 20);
        assert_eq!(drain(&mut yard, &mut one), (0..20).collect::<Vec<_>>());
        assert!(yard.last(&one).is_none() && yard.pop(&mut one).is_none());
    }
}
