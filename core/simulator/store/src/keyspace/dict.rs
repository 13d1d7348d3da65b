//! The main dictionary of a keyspace: a persistent map from key names to entries.
//!
//! The tree is ordered by a fixed hash of the name, then by the name. A lookup thus compares
//! integers inside the tree's nodes, and reads a name from the heap only when the hashes match.

use std::cmp::Ordering;

use bytes::Bytes;
use equivalent::{Comparable, Equivalent};
use hashslot_base::Digest;
use imbl::OrdMap;

use super::Entry;

/// A map from key names to entries. Cloning takes constant time.
#[derive(Clone, Debug, Default)]
pub(super) struct Dict(OrdMap<(u64, Bytes), Entry>);

impl Dict {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn get(&self, name: &[u8]) -> Option<&Entry> {
        self.0.get(&Lookup::of(name))
    }

    pub fn get_mut(&mut self, name: &[u8]) -> Option<&mut Entry> {
        self.0.get_mut(&Lookup::of(name))
    }

    pub fn insert(&mut self, name: Bytes, entry: Entry) {
        self.0.insert((Lookup::of(&name).hash, name), entry);
    }

    pub fn remove(&mut self, name: &[u8]) -> Option<Entry> {
        self.0.remove(&Lookup::of(name))
    }

    /// Iterates in hash order.
    pub fn iter(&self) -> impl Iterator<Item = (&Bytes, &Entry)> {
        self.0.iter().map(|((_, name), entry)| (name, entry))
    }
}

/// A borrowed key of the tree.
struct Lookup<'a> {
    hash: u64,
    name: &'a [u8],
}

impl Lookup<'_> {
    fn of(name: &[u8]) -> Lookup<'_> {
        let mut digest = Digest::new();
        digest.bytes(name);
        Lookup { hash: digest.value(), name }
    }
}

impl Equivalent<(u64, Bytes)> for Lookup<'_> {
    fn equivalent(&self, key: &(u64, Bytes)) -> bool {
        self.compare(key).is_eq()
    }
}

impl Comparable<(u64, Bytes)> for Lookup<'_> {
    fn compare(&self, (hash, name): &(u64, Bytes)) -> Ordering {
        self.hash.cmp(hash).then_with(|| self.name.cmp(name))
    }
}
