//! Secondary indexes of the keyspace: large values, and hashes with expiring fields.

use bytes::Bytes;
use hashslot_base::Time;
use imbl::OrdSet;

use super::large::{LargeKeys, is_large};
use super::{Expiry, Keyspace};
use crate::Value;

/// The properties of a value that the secondary indexes track.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct IndexedProps {
    is_large: bool,
    /// The earliest field expiry, for a hash.
    due: Option<Expiry>,
}

impl IndexedProps {
    /// The properties of a missing value.
    pub const NONE: IndexedProps = IndexedProps { is_large: false, due: None };

    pub fn of(value: &Value) -> IndexedProps {
        let due = match value {
            Value::Hash(hash) => hash.next_expiry(),
            _ => None,
        };
        IndexedProps { is_large: is_large(value), due }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct ValueIndexes {
    pub large: LargeKeys,
    /// The hashes with expiring fields, ordered by their earliest field expiry.
    field_expiries: OrdSet<(Expiry, Bytes)>,
}

impl ValueIndexes {
    /// Updates the indexes after the value of `key` changed from `before` to `after`.
    pub fn update(&mut self, key: &[u8], before: IndexedProps, after: IndexedProps) {
        self.large.note(key, before.is_large, after.is_large);
        if before.due == after.due {
            return;
        }
        let entry = |due: Expiry| (due, Bytes::copy_from_slice(key));
        if let Some(due) = before.due {
            self.field_expiries.remove(&entry(due));
        }
        if let Some(due) = after.due {
            self.field_expiries.insert(entry(due));
        }
    }

    /// Returns empty indexes, for a flushed keyspace.
    pub fn without_keys(&self) -> ValueIndexes {
        ValueIndexes { large: self.large.without_keys(), field_expiries: OrdSet::new() }
    }
}

impl Keyspace {
    /// Returns the key of the hash with the earliest expired field, if any field is expired.
    pub fn hash_with_due_fields(&self, now: Time) -> Option<&Bytes> {
        let (due, key) = self.indexes.field_expiries.get_min()?;
        due.is_past(now).then_some(key)
    }
}
