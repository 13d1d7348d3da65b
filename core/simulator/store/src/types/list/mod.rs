//! The list type.
//!
//! The rule (Redis 7.0, `t_list.c`, `quicklist.c`): a list is a chain of nodes that each pack
//! several elements, and its encoding is always `quicklist`. A list that becomes empty is deleted.
//! Indexes count from 0; negative ones count from the end, where -1 is the last element.
//!
//! How we differ: we store only the elements, and derive the node boundaries on demand.

pub(crate) mod index;
pub(crate) mod moves;
pub(crate) mod mpop;
pub(crate) mod push_pop;
mod quicklist;
pub(crate) mod search;

use std::ops::Range;

use bytes::Bytes;

use crate::debug::DebugDigest;
use crate::types::sequence::Sequence;
use crate::value::DataType;
use crate::{EncodingLimits, Group, KeySpec, Reply, Spec};
use quicklist::NodeLimit;

/// The defaults for the specs of list commands.
const LIST: Spec = Spec { keys: KeySpec::ONE, group: Group::List, ..Spec::BLANK };

/// A Redis list: its elements from head to tail, and its quicklist node limit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct List(pub(crate) Sequence<Bytes>, NodeLimit);

/// One of the two ends of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    Left,
    Right,
}

impl End {
    /// Parses LEFT or RIGHT.
    fn parse(word: &[u8]) -> Result<End, Reply> {
        match word.to_ascii_uppercase().as_slice() {
            b"LEFT" => Ok(End::Left),
            b"RIGHT" => Ok(End::Right),
            _ => Err(Reply::syntax_error()),
        }
    }

    /// The keyspace event for a push at this end.
    const fn push_event(self) -> &'static str {
        match self {
            End::Left => "lpush",
            End::Right => "rpush",
        }
    }

    /// The keyspace event for a pop at this end.
    const fn pop_event(self) -> &'static str {
        match self {
            End::Left => "lpop",
            End::Right => "rpop",
        }
    }
}

impl List {
    /// Creates a list of `elements` with the node limit from `sizes`.
    pub(crate) fn of(elements: Sequence<Bytes>, sizes: &EncodingLimits) -> List {
        List(elements, NodeLimit::of(sizes))
    }

    fn len(&self) -> usize {
        self.0.len()
    }

    fn push(&mut self, element: Bytes, end: End) {
        match end {
            End::Left => self.0.push_front(element),
            End::Right => self.0.push(element),
        }
    }

    fn pop(&mut self, end: End) -> Option<Bytes> {
        match end {
            End::Left => self.0.pop_front(),
            End::Right => self.0.pop(),
        }
    }

    /// Pops up to `count` elements from `end`, outermost first.
    fn take(&mut self, count: usize, end: End) -> Vec<Bytes> {
        let count = count.min(self.len());
        let positions = match end {
            End::Left => 0..count,
            End::Right => self.len() - count..self.len(),
        };
        let mut taken: Vec<Bytes> = self.0.range(positions.clone()).cloned().collect();
        if end == End::Right {
            taken.reverse();
        }
        self.0.remove_range(positions);
        taken
    }

    /// Removes the elements at the given indexes, which must be ascending.
    fn remove_all(&mut self, positions: &[usize]) {
        // Remove a few one by one; rebuild the list for many.
        if positions.len() * 8 < self.len() {
            positions.iter().rev().for_each(|&position| drop(self.0.remove(position)));
            return;
        }
        let mut going = positions.iter().peekable();
        let stays = |(position, _): &(usize, &Bytes)| going.next_if_eq(&position).is_none();
        self.0 =
            self.0.iter().enumerate().filter(stays).map(|(_, element)| element.clone()).collect();
    }

    /// Resolves a possibly negative index; `None` if it is out of range.
    fn resolve_index(&self, index: i64) -> Option<usize> {
        let from_end = || self.len().checked_sub(usize::try_from(index.unsigned_abs()).ok()?);
        let position = if index < 0 { from_end()? } else { usize::try_from(index).ok()? };
        (position < self.len()).then_some(position)
    }

    /// Resolves the inclusive range `start..=stop` of possibly negative indexes, clamped to the
    /// list.
    fn resolve_range(&self, start: i64, stop: i64) -> Range<usize> {
        let len = self.len() as i64;
        let position = |index: i64| if index < 0 { index + len } else { index };
        let (begin, end) = (position(start).max(0), position(stop).min(len - 1) + 1);
        if begin < end { begin as usize..end as usize } else { 0..0 }
    }
}

impl DataType for List {
    fn type_name(&self) -> &'static str {
        "list"
    }

    fn encoding(&self) -> &'static str {
        "quicklist"
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn rdb_type(&self) -> u8 {
        quicklist::RDB_TYPE
    }

    fn save(&self, file: &mut Vec<u8>) {
        self.save_nodes(file);
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&1_u32.to_be_bytes());
        self.0.iter().for_each(|element| digest.mix(element));
    }

    fn memory(&self) -> usize {
        self.memory_of_nodes()
    }

    fn sampled_memory(&self) -> usize {
        self.approx_memory()
    }

    fn elements(&self) -> usize {
        self.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(range: Range<usize>) -> Vec<Bytes> {
        range.map(|number| Bytes::from(number.to_string())).collect()
    }

    fn list(len: usize) -> List {
        List::of(numbers(0..len).into_iter().collect(), &EncodingLimits::DEFAULT)
    }

    #[test]
    fn places_are_counted_from_both_ends() {
        let list = list(5);
        for (index, position) in [
            (0, Some(0)),
            (4, Some(4)),
            (5, None),
            (-1, Some(4)),
            (-5, Some(0)),
            (-6, None),
            (i64::MAX, None),
            (i64::MIN, None),
        ] {
            assert_eq!(list.resolve_index(index), position, "{index}");
        }
        for (start, stop, positions) in [
            (0, -1, 0..5),
            (1, 3, 1..4),
            (-2, 100, 3..5),
            (-100, 1, 0..2),
            (3, 1, 0..0),
            (5, 9, 0..0),
            (0, -6, 0..0),
            (i64::MIN, i64::MAX, 0..5),
            (i64::MAX, i64::MIN, 0..0),
        ] {
            assert_eq!(list.resolve_range(start, stop), positions, "{start} {stop}");
        }
    }

    #[test]
    fn few_and_many_elements_go_alike() {
        for step in [1, 2, 7, 50, 999] {
            let mut list = list(1_000);
            let going: Vec<usize> = (0..1_000).step_by(step).collect();
            list.remove_all(&going);
            let stays =
                |element: &Bytes| !going.iter().any(|position| *element == position.to_string());
            assert!(list.0.iter().eq(numbers(0..1_000).iter().filter(|one| stays(one))), "{step}");
        }
    }

    #[test]
    fn the_outermost_element_is_taken_first() {
        let mut list = list(10);
        assert_eq!(list.take(2, End::Left), ["0", "1"]);
        assert_eq!(list.take(2, End::Right), ["9", "8"]);
        assert_eq!(list.take(usize::MAX, End::Right), ["7", "6", "5", "4", "3", "2"]);
        assert!(list.is_empty());
    }
}
