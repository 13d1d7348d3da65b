//! Deprecated names of earlier releases. Nothing in hashslot uses them; `hashslot-core` exports
//! them at their old paths.

#![allow(deprecated, missing_docs)]

mod methods;

use std::cmp::Ordering;
use std::collections::BTreeMap;

#[deprecated(note = "use `BTreeMap`")]
pub type Few<K, V> = BTreeMap<K, V>;

#[deprecated(note = "use `slice::sort`")]
pub fn sort<T: Ord>(list: &mut [T]) {
    list.sort();
}

#[deprecated(note = "use `slice::sort_by`")]
pub fn sort_by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    list.sort_by(compare);
}

#[deprecated(note = "use `slice::sort_by_key`")]
pub fn sort_by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    list.sort_by_key(key);
}
