//! Values that somebody looks for without their keys: the large ones, and hashes of which fields
//! expire.

use bytes::Bytes;
use imbl::OrdSet;

use super::large::{Large, is_large};
use super::{Expiry, Keyspace};
use crate::data::Value;
use crate::words::Time;

/// What is noted of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Mark {
    is_large: bool,
    /// When the first of its fields expires.
    due: Option<Expiry>,
}

impl Mark {
    /// That of no value.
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
    /// The hashes of which fields expire, by the first moment at which one does.
    timed: OrdSet<(Expiry, Bytes)>,
}

impl Marked {
    /// Notes what was known of a key's value, and is now.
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

    /// What is left once all keys are gone.
    pub fn without_keys(&self) -> Marked {
        Marked { large: self.large.without_keys(), timed: OrdSet::new() }
    }
}

impl Keyspace {
    /// The hash of which a field has expired longest ago, if one has.
    pub fn hash_with_due_fields(&self, now: Time) -> Option<&Bytes> {
        let (due, key) = self.marked.timed.get_min()?;
        due.is_past(now).then_some(key)
    }
}
