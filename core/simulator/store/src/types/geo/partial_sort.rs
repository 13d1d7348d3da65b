//! Partial sorting, for geo searches with COUNT.
//!
//! The rule (Redis 7.0, `geo.c: georadiusGeneric`, `pqsort.c`): a result that is returned in full
//! is sorted stably. A truncated one is sorted only as far as needed, with the quicksort of Bentley
//! and McIlroy ("Engineering a Sort Function", 1993), which is unstable. The order of ties shows in
//! the reply, so we use the same algorithm.

use std::cmp::Ordering;

/// Sorts `items` far enough that the first `wanted`, at least one, are in their final order.
pub(super) fn partial_sort<T>(
    items: &mut [T],
    wanted: usize,
    compare: impl Fn(&T, &T) -> Ordering,
) {
    if wanted >= items.len() {
        items.sort_by(compare);
    } else {
        quicksort(items, wanted, &compare);
    }
}

fn quicksort<T>(mut items: &mut [T], mut wanted: usize, compare: &impl Fn(&T, &T) -> Ordering) {
    const FEW: usize = 7;
    while items.len() >= FEW {
        items.swap(0, choose_pivot(items, compare));
        let (less, greater) = partition(items, compare);
        let behind = items.len() - greater;
        let (before, after) = std::mem::take(&mut items).split_at_mut(behind);
        let (before, wanted_after) = (&mut before[..less], wanted.saturating_sub(behind));
        // Recurse into the shorter partition to bound the stack depth.
        if wanted_after == 0 {
            items = before;
        } else if before.len() < after.len() {
            quicksort(before, wanted, compare);
            (items, wanted) = (after, wanted_after);
        } else {
            quicksort(after, wanted_after, compare);
            items = before;
        }
    }
    for end in 1..items.len() {
        let mut at = end;
        while at > 0 && compare(&items[at - 1], &items[at]).is_gt() {
            items.swap(at - 1, at);
            at -= 1;
        }
    }
}

/// Returns the index of the pivot: the middle item, a median of three or a ninther, depending on
/// the length.
fn choose_pivot<T>(items: &[T], compare: &impl Fn(&T, &T) -> Ordering) -> usize {
    const MANY: usize = 40;
    let of_three = |one: usize, two: usize, three: usize| {
        let is = |a: usize, b: usize| compare(&items[a], &items[b]);
        if is(one, two).is_lt() {
            match is(two, three) {
                Ordering::Less => two,
                _ if is(one, three).is_lt() => three,
                _ => one,
            }
        } else {
            match is(two, three) {
                Ordering::Greater => two,
                _ if is(one, three).is_lt() => one,
                _ => three,
            }
        }
    };
    let (middle, last) = (items.len() / 2, items.len() - 1);
    match items.len() {
        ..=7 => middle,
        8..=MANY => of_three(0, middle, last),
        len => {
            let step = len / 8;
            of_three(
                of_three(0, step, 2 * step),
                of_three(middle - step, middle, middle + step),
                of_three(last - 2 * step, last - step, last),
            )
        }
    }
}

/// Partitions `items` three ways around the first one; returns the numbers of smaller and greater
/// items. Equal items are collected at both ends, then swapped to the middle.
fn partition<T>(items: &mut [T], compare: &impl Fn(&T, &T) -> Ordering) -> (usize, usize) {
    let len = items.len();
    // Equal items are before `first` and after `last`; `low..=high` is not yet examined.
    let (mut first, mut low, mut high, mut last) = (1, 1, len - 1, len - 1);
    loop {
        while low <= high {
            match compare(&items[low], &items[0]) {
                Ordering::Greater => break,
                Ordering::Equal => {
                    items.swap(first, low);
                    first += 1;
                }
                Ordering::Less => {}
            }
            low += 1;
        }
        while low <= high {
            match compare(&items[high], &items[0]) {
                Ordering::Less => break,
                Ordering::Equal => {
                    items.swap(high, last);
                    last -= 1;
                }
                Ordering::Greater => {}
            }
            high -= 1;
        }
        if low > high {
            break;
        }
        items.swap(low, high);
        low += 1;
        high -= 1;
    }
    let (less, greater) = (low - first, last - high);
    swap_ends(&mut items[..low], first.min(less));
    swap_ends(&mut items[low..], greater.min(len - 1 - last));
    (less, greater)
}

/// Swaps the first `count` items with the last `count`.
fn swap_ends<T>(items: &mut [T], count: usize) {
    let end = items.len() - count;
    (0..count).for_each(|at| items.swap(at, end + at));
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    #[test]
    fn the_first_ones_are_those_of_a_whole_sort() {
        let mut rng = SimRng::new(1, "nearest", 0);
        for _ in 0..2_000 {
            let (len, most) = (1 + rng.range(200), 1 + rng.range(100));
            let items: Vec<u64> = (0..len).map(|_| rng.range(most)).collect();
            let wanted = 1 + rng.range(len) as usize;
            let (mut sorted, mut part) = (items.clone(), items.clone());
            sorted.sort_unstable();
            partial_sort(&mut part, wanted, u64::cmp);
            assert_eq!(part[..wanted], sorted[..wanted], "{wanted} of {items:?}");
            part.sort_unstable();
            assert_eq!(part, sorted);
        }
    }
}
