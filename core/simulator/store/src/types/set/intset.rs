//! The intset encoding: a sorted array of integers.
//!
//! The rule (Redis 7.0, `intset.c: intsetAdd, intsetUpgradeAndAdd, intsetRemove`): every integer
//! takes 2, 4 or 8 bytes, as the widest one requires. Removing that one does not narrow the others.

use crate::types::sequence::{Item, Sequence};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IntSet {
    sorted: Sequence<i64>,
    /// The bytes per integer.
    width: u8,
}

impl Default for IntSet {
    fn default() -> IntSet {
        IntSet { sorted: Sequence::default(), width: 2 }
    }
}

impl IntSet {
    pub fn sorted(&self) -> &Sequence<i64> {
        &self.sorted
    }

    /// Returns the index of `integer`, or its insertion point as the error.
    fn search(&self, integer: i64) -> Result<usize, usize> {
        self.sorted.search_rank(integer.rank(), |known| known.cmp(&integer))
    }

    pub fn contains(&self, integer: i64) -> bool {
        self.search(integer).is_ok()
    }

    /// Adds an integer; returns whether it is new.
    pub fn add(&mut self, integer: i64) -> bool {
        let Err(index) = self.search(integer) else { return false };
        self.sorted.insert(index, integer);
        self.width = self.width.max(width_of(integer));
        true
    }

    /// Removes an integer; returns whether it was present.
    pub fn remove(&mut self, integer: i64) -> bool {
        self.search(integer).is_ok_and(|index| self.sorted.remove(index).is_some())
    }

    /// Serializes the intset in Redis's layout: the width, the length and the integers.
    pub fn packed(&self) -> Vec<u8> {
        let mut bytes = u32::from(self.width).to_le_bytes().to_vec();
        bytes.extend((self.sorted.len() as u32).to_le_bytes());
        let width = usize::from(self.width);
        self.sorted.iter().for_each(|integer| bytes.extend(&integer.to_le_bytes()[..width]));
        bytes
    }
}

const fn width_of(integer: i64) -> u8 {
    match integer {
        -0x8000..=0x7fff => 2,
        -0x8000_0000..=0x7fff_ffff => 4,
        _ => 8,
    }
}
