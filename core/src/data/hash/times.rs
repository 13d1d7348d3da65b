//! Fields with a time to live.
//!
//! The rule (Redis 8.0, Valkey 9, `t_hash.c`; Redis 7.0 has no such fields): a field whose time is
//! over is gone for whoever asks, and a master tells its replicas so. A field that gets another
//! value lives on without an end, unless the command says otherwise.
//!
//! How we differ: a master takes such fields out as soon as any command looks for a key. So HLEN
//! never counts them, which the real server does for a short while. A replica shows them until its
//! master says that they are gone.

use bytes::Bytes;
use imbl::{OrdMap, OrdSet};

use super::Hash;
use crate::data::value::{Held, Kind};
use crate::data::{Args, Classes, Context, Expiry, Keyspace, Role};
use crate::words::Time;

/// When the fields of a hash expire, as far as they do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Times {
    by_field: OrdMap<Bytes, Expiry>,
    due: OrdSet<(Expiry, Bytes)>,
}

impl Hash {
    fn times(&self) -> Option<&Times> {
        self.times.as_deref()
    }

    /// When a field expires, if it ever does.
    pub fn expiry(&self, field: &[u8]) -> Option<Expiry> {
        self.times()?.by_field.get(field).copied()
    }

    /// When the first field expires.
    pub fn next_expiry(&self) -> Option<Expiry> {
        self.times()?.due.get_min().map(|(expiry, _)| *expiry)
    }

    /// Gives a field that is there a time to live, or takes it away; the one that it had.
    pub fn set_expiry(&mut self, field: &Bytes, expiry: Option<Expiry>) -> Option<Expiry> {
        if self.times.is_none() && expiry.is_none() {
            return None;
        }
        let times = self.times.get_or_insert_default();
        let before = match expiry {
            Some(expiry) => times.by_field.insert(field.clone(), expiry),
            None => times.by_field.remove(field),
        };
        if let Some(before) = before {
            times.due.remove(&(before, field.clone()));
        }
        if let Some(expiry) = expiry {
            times.due.insert((expiry, field.clone()));
        }
        if times.due.is_empty() {
            self.times = None;
        }
        before
    }

    /// Takes the fields out whose time is over; their names.
    fn take_due(&mut self, now: Time) -> Vec<Bytes> {
        let due = self.times.iter().flat_map(|times| times.due.iter());
        let due = due.take_while(|(expiry, _)| expiry.is_past(now));
        let fields: Vec<Bytes> = due.map(|(_, field)| field.clone()).collect();
        for field in &fields {
            self.remove(field);
        }
        fields
    }
}

/// The fields of a hash that expire, and when.
pub fn dated_fields(keyspace: &Keyspace, key: &[u8]) -> Vec<(Bytes, Expiry)> {
    let times =
        keyspace.get_stored(key).and_then(<Hash as Held>::of).and_then(|hash| hash.times.as_ref());
    let dated = times.into_iter().flat_map(|times| &times.by_field);
    dated.map(|(field, at)| (field.clone(), *at)).collect()
}

/// A master takes the fields out whose time is over, whichever hash they are in.
pub(in crate::data) fn expire_fields(keyspace: &mut Keyspace, context: &mut Context) {
    if context.role != Role::Master {
        return;
    }
    let now = context.now;
    while let Some(key) = keyspace.hash_with_due_fields(now).cloned() {
        let taken = keyspace.change(&key, |value| {
            let hash = Hash::of_mut(value).expect("only hashes have fields");
            (hash.take_due(now), hash.is_empty())
        });
        let (fields, is_empty) = taken.expect("it was found a moment ago");
        context.tell(Classes::HASH, "hexpired", &key);
        if is_empty {
            keyspace.remove(&key);
            context.tell(Classes::GENERIC, "del", &key);
        }
        context.expired_fields.push((delete_fields(&key, fields), key));
    }
}

/// A call of HDEL.
pub(super) fn delete_fields(key: &Bytes, fields: Vec<Bytes>) -> Args {
    [Bytes::from_static(b"HDEL"), key.clone()].into_iter().chain(fields).collect()
}
