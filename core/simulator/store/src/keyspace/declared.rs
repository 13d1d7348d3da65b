//! Declared data: bytes that a keyspace counts as its own without storing them.
//!
//! The problem: forks, copies and flushes are slow only with gigabytes of data, which a simulator
//! cannot hold. The idea: a keyspace carries sizes, one for anonymous data and one for each big
//! key. They travel with every snapshot, and end with a flush or with their key. Redis has no
//! counterpart.

use bytes::Bytes;
use imbl::OrdMap;

use super::Keyspace;

/// The declared sizes of a keyspace, in bytes.
#[derive(Clone, Debug, Default)]
pub(super) struct Declared {
    anonymous: u64,
    keys: OrdMap<Bytes, u64>,
    /// The sum of all sizes.
    total: u64,
}

impl Declared {
    /// Drops the size of a key whose value is deleted or replaced.
    pub(super) fn forget(&mut self, key: &[u8]) {
        if self.total > self.anonymous {
            self.total -= self.keys.remove(key).unwrap_or(0);
        }
    }
}

impl Keyspace {
    /// Declares the size of `key`'s value, or with `None` that of the data beside the stored keys.
    /// It replaces the earlier size.
    pub fn declare(&mut self, key: Option<&Bytes>, bytes: u64) {
        let declared = &mut self.declared;
        let before = match key {
            None => std::mem::replace(&mut declared.anonymous, bytes),
            Some(key) if bytes == 0 => declared.keys.remove(key).unwrap_or(0),
            Some(key) => declared.keys.insert(key.clone(), bytes).unwrap_or(0),
        };
        declared.total = declared.total - before + bytes;
    }

    /// The sum of all declared sizes, in bytes.
    pub fn declared_bytes(&self) -> u64 {
        self.declared.total
    }

    /// The declared size of `key`'s value, in bytes; 0 if it has none.
    pub fn declared_bytes_of(&self, key: &[u8]) -> u64 {
        self.declared.keys.get(key).copied().unwrap_or(0)
    }
}
