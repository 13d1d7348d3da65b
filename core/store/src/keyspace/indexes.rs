//! Secondary indexes of the keyspace: large values, and hashes with expiring fields.

use bytes::Bytes;
use hashslot_base::Time;
use imbl::OrdSet;

use super::large::{Large, is_large};
use super::{Expiry, Keyspace};
use crate::Value;

/// The properties of a value that the secondary indexes track.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Mark {
    is_large: bool,
    /// The earliest field expiry, for a hash.
    due: Option<Expiry>,
}

impl Mark {
    /// The properties of a missing value.
    pub const NONE: Mark = Mark { is_large: false, due: None };

    pub fn of(value: &Value) -> Mark {
        let due = match value {
            Value::Hash(hash) => hash.next_expiry(),
            _ => None,
        };
        Mark { is_large: is_large(value), due }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Marked {
    pub large: Large,
    /// The hashes with expiring fields, ordered by their earliest field expiry.
    timed: OrdSet<(Expiry, Bytes)>,
}

impl Marked {
    /// Updates the indexes after the value of `key` changed from `before` to `after`.
    pub fn note(&mut self, key: &[u8], before: Mark, after: Mark) {
        self.large.note(key, before.is_large, after.is_large);
        if before.due == after.due {
            return;
        }
        let entry = |due: Expiry| (due, Bytes::copy_from_slice(key));
        if let Some(due) = before.due {
            self.timed.remove(&entry(due));
        }
        if let Some(due) = after.due {
            self.timed.insert(entry(due));
        }
    }

    /// Returns empty indexes, for a flushed keyspace.
    pub fn without_keys(&self) -> Marked {
        Marked { large: self.large.without_keys(), timed: OrdSet::new() }
    }
}

impl Keyspace {
    /// Returns the key of the hash with the earliest expired field, if any field is expired.
    pub fn hash_with_due_fields(&self, now: Time) -> Option<&Bytes> {
        let (due, key) = self.marked.timed.get_min()?;
        due.is_past(now).then_some(key)
    }
}
