//! The former names of renamed methods.

use std::borrow::Cow;

use crate::normalize_input::LineKind;
use crate::rng::SimRng;
use crate::slot::SlotSet;
use crate::time::SimDuration;

#[doc(hidden)]
impl LineKind {
    #[deprecated(note = "renamed to `original_column`")]
    pub fn column(self, line: &str, column: usize) -> usize {
        self.original_column(line, column)
    }

    #[deprecated(note = "renamed to `normalize`")]
    pub fn line(self, line: &str) -> Cow<'_, str> {
        self.normalize(line)
    }

    #[deprecated(note = "renamed to `trim_invisible_start`")]
    pub fn visible(line: &str) -> &str {
        Self::trim_invisible_start(line)
    }
}

#[doc(hidden)]
impl SimDuration {
    #[deprecated(note = "renamed to `saturating_sub`")]
    pub const fn less(self, other: SimDuration) -> SimDuration {
        self.saturating_sub(other)
    }
}

#[doc(hidden)]
impl SimRng {
    #[deprecated(note = "renamed to `range`")]
    pub fn below(&mut self, limit: u64) -> u64 {
        self.range(limit)
    }

    #[deprecated(note = "renamed to `next_u64`")]
    pub fn bits(&mut self) -> u64 {
        self.next_u64()
    }

    #[deprecated(note = "renamed to `from_seed`")]
    pub fn of(number: u64) -> SimRng {
        Self::from_seed(number)
    }

    #[deprecated(note = "renamed to `index`")]
    pub fn place(&mut self, limit: usize) -> usize {
        self.index(limit)
    }

    #[deprecated(note = "renamed to `sample`")]
    pub fn several(&mut self, count: usize, limit: usize) -> Vec<usize> {
        self.sample(count, limit)
    }

    #[deprecated(note = "renamed to `reseed`")]
    pub fn turn(&mut self, by: u64) {
        self.reseed(by);
    }
}

#[doc(hidden)]
impl SlotSet {
    #[deprecated(note = "renamed to `share_if_equal`")]
    pub fn is_or_becomes(&mut self, other: &SlotSet) -> bool {
        self.share_if_equal(other)
    }

    #[deprecated(note = "renamed to `same_except`")]
    pub fn same_but_for(&self, other: &SlotSet, some: &SlotSet) -> bool {
        self.same_except(other, some)
    }
}
