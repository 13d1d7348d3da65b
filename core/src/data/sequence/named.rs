//! Things with names, in the order in which scans go through a table: that of the digests of their
//! names.

use std::cmp::Ordering;

use bytes::Bytes;

use super::{Item, Sequence};
use crate::words::Digest;

/// A name and what belongs to it. The digest is made once, and so names are found without a look at
/// their bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named<T> {
    digest: u64,
    entry: (Bytes, T),
}

impl<T> Named<T> {
    pub fn new(name: Bytes, thing: T) -> Named<T> {
        Named { digest: digest_of(&name), entry: (name, thing) }
    }

    pub fn digest(&self) -> u64 {
        self.digest
    }

    pub fn name(&self) -> &Bytes {
        &self.entry.0
    }

    /// The name with what belongs to it.
    pub fn entry(&self) -> &(Bytes, T) {
        &self.entry
    }

    pub fn into_entry(self) -> (Bytes, T) {
        self.entry
    }

    /// The name stays; what belongs to it may change.
    pub fn entry_mut(&mut self) -> (&Bytes, &mut T) {
        let (name, thing) = &mut self.entry;
        (name, thing)
    }

    /// How it stands to a name with this digest.
    fn order(&self, digest: u64, name: &[u8]) -> Ordering {
        self.digest.cmp(&digest).then_with(|| self.name()[..].cmp(name))
    }
}

impl<T: Clone> Item for Named<T> {
    fn rank(&self) -> u64 {
        self.digest
    }
}

/// Puts things in the order of a table.
pub fn sort<T: Clone>(things: &mut Vec<Named<T>>) {
    crate::words::sort_by(things, |one, other| one.order(other.digest, other.name()));
}

impl<T> Sequence<Named<T>> {
    /// What has a name in a table.
    pub fn named(&self, name: &[u8]) -> Option<&Named<T>> {
        let digest = digest_of(name);
        self.find_rank(digest, |known| known.order(digest, name))
    }

    /// Where a name is if the names are in no order; or else how many there are.
    pub fn find_anywhere(&self, name: &[u8]) -> Result<usize, usize> {
        let digest = digest_of(name);
        let is_found = |known: &Named<T>| known.digest == digest && known.name() == name;
        self.iter().position(is_found).ok_or(self.len())
    }
}

impl<T: Clone> Sequence<Named<T>> {
    /// What has a name in a table, to be changed.
    pub fn named_mut(&mut self, name: &[u8]) -> Option<&mut Named<T>> {
        let digest = digest_of(name);
        self.find_rank_mut(digest, |known| known.order(digest, name))
    }

    /// Takes what has a name out of a table.
    pub fn take(&mut self, name: &[u8]) -> Option<Named<T>> {
        let digest = digest_of(name);
        self.take_rank(digest, |known| known.order(digest, name))
    }

    /// Puts what has a new name into a table.
    pub fn put(&mut self, named: Named<T>) {
        let (digest, name) = (named.digest, named.name().clone());
        self.put_rank(named, |known| known.order(digest, &name));
    }
}

fn digest_of(name: &[u8]) -> u64 {
    let mut digest = Digest::new();
    digest.bytes(name);
    digest.value()
}
