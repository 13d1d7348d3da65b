//! Strategies for descending a `Sequence`: by index, to an insertion point, or by search key.

use std::cmp::Ordering;

use super::Child;

/// A strategy that chooses the next step at each node while descending the tree.
pub(super) trait Locator<T> {
    /// Returns the index of the child that holds, or should hold, the target.
    fn child(&mut self, children: &[Child<T>]) -> usize;

    /// Returns the target's index in a leaf, or its insertion point as the error. `first` is the
    /// rank of the leaf's first item.
    fn item(&mut self, first: u64, items: &[T]) -> Result<usize, usize>;
}

/// Locates the item at an index.
pub(super) struct AtIndex(pub usize);

impl<T> Locator<T> for AtIndex {
    fn child(&mut self, children: &[Child<T>]) -> usize {
        let (index, below) = locate(children, self.0);
        self.0 = below;
        index
    }

    fn item(&mut self, _: u64, items: &[T]) -> Result<usize, usize> {
        if self.0 < items.len() { Ok(self.0) } else { Err(self.0) }
    }
}

/// Locates the insertion point before an index.
pub(super) struct BeforeIndex(pub usize);

impl<T> Locator<T> for BeforeIndex {
    fn child(&mut self, children: &[Child<T>]) -> usize {
        // An insertion between two children goes to the left one.
        let Some(last) = self.0.checked_sub(1) else { return 0 };
        let (index, below) = locate(children, last);
        self.0 = below + 1;
        index
    }

    fn item(&mut self, _: u64, _: &[T]) -> Result<usize, usize> {
        Err(self.0)
    }
}

/// Returns the child that holds index `at`, or else the last child, and the index within it.
fn locate<T>(children: &[Child<T>], mut at: usize) -> (usize, usize) {
    let last = children.len() - 1;
    for (index, child) in children[..last].iter().enumerate() {
        if at < child.len {
            return (index, at);
        }
        at -= child.len;
    }
    (last, at)
}

/// Locates an item by its rank and a comparison function.
pub(super) struct ByRank<C> {
    rank: u64,
    /// An upper bound on the ranks in the current subtree.
    end: u64,
    compare: C,
}

impl<C> ByRank<C> {
    pub fn new(rank: u64, compare: C) -> ByRank<C> {
        ByRank { rank, end: u64::MAX, compare }
    }
}

impl<T, C: FnMut(&T) -> Ordering> Locator<T> for ByRank<C> {
    /// Returns the last child that does not start after the target, or else the first.
    fn child(&mut self, children: &[Child<T>]) -> usize {
        let near = self.interpolate(children[0].first, children.len());
        let found = gallop(children, near, |child| {
            child.first.cmp(&self.rank).then_with(|| (self.compare)(&child.leaf(0).0[0]))
        });
        let index = found.unwrap_or_else(|next| next.saturating_sub(1));
        self.end = children.get(index + 1).map_or(self.end, |next| next.first);
        index
    }

    fn item(&mut self, first: u64, items: &[T]) -> Result<usize, usize> {
        gallop(items, self.interpolate(first, items.len()), &mut self.compare)
    }
}

impl<C> ByRank<C> {
    /// Interpolates the target's index among `len` entries starting at rank `first`, assuming
    /// evenly distributed ranks.
    fn interpolate(&self, first: u64, len: usize) -> usize {
        let (way, whole) = (self.rank.saturating_sub(first), self.end.saturating_sub(first));
        (way as f64 / (whole as f64 + 1.0) * len as f64) as usize
    }
}

/// Searches sorted `items` by galloping outwards from the guess `near`.
fn gallop<T>(
    items: &[T],
    near: usize,
    mut compare: impl FnMut(&T) -> Ordering,
) -> Result<usize, usize> {
    let (mut low, mut high) = (0, items.len());
    let (mut index, mut step) = (near.min(high.saturating_sub(1)), 1);
    while low < high {
        match compare(&items[index]) {
            Ordering::Equal => return Ok(index),
            Ordering::Less => {
                low = index + 1;
                index += step;
            }
            Ordering::Greater => {
                high = index;
                index = index.saturating_sub(step);
            }
        }
        if !(low..high).contains(&index) {
            index = usize::midpoint(low, high);
        }
        step *= 2;
    }
    Err(low)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_may_begin_anywhere() {
        for len in [0, 1, 2, 3, 10, 64] {
            let items: Vec<i64> = (0..len).map(|n| n * 2).collect();
            for wanted in -1..=len * 2 {
                let expected = items.binary_search(&wanted);
                for near in 0..70 {
                    assert_eq!(gallop(&items, near, |item| item.cmp(&wanted)), expected);
                }
            }
        }
    }
}
