//! A stable sort whose code exists only once.
//!
//! The standard library's sort is compiled again for each type and key, which adds about a
//! kilobyte with gzip to a wasm module. Why and the doctor sort many kinds of short lists.

use std::cmp::Ordering;

/// Sorts a slice through its indices.
pub trait Arrange<T> {
    /// Gives the same order as `sort_by_key`.
    fn arrange_by<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> Arrange<T> for [T] {
    fn arrange_by<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        let places = places(self.len(), &|one, other| key(&self[one]).cmp(&key(&self[other])));
        move_to(places, &mut |one, other| self.swap(one, other));
    }
}

/// Returns the place of each item in the sorted list.
#[inline(never)]
fn places(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sorted = Vec::from_iter(0..len);
    sorted.sort_by(|&one, &other| compare(one, other));

    let mut places = vec![0; len];
    for (place, index) in sorted.into_iter().enumerate() {
        places[index] = place;
    }
    places
}

#[inline(never)]
fn move_to(mut places: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for index in 0..places.len() {
        // Each swap puts one item in its place.
        while places[index] != index {
            let place = places[index];
            swap(index, place);
            places.swap(index, place);
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    #[test]
    fn the_order_is_that_of_the_standard_stable_sort() {
        let mut rng = SimRng::from_seed(1);
        for len in 0..100 {
            let mut items = Vec::from_iter((0..len).map(|number| (rng.index(5), number)));
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            items.arrange_by(|item| item.0);
            assert_eq!(items, expected);
        }
    }
}
