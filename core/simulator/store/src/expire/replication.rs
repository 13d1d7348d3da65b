//! Lazy and active expiry, and how expiry reaches replicas: only a master deletes expired keys.
//!
//! The rule (Redis 7.0, `db.c: expireIfNeeded`, `expire.c: activeExpireCycle`): every key lookup
//! first checks whether the key has expired.
//! 1. A key that has not expired exists.
//! 2. For commands from the replication stream no key is expired: the master decides, and sends
//!    DEL.
//! 3. A replica reads an expired key as missing and keeps it.
//! 4. A master deletes it and propagates DEL, before anything the command itself propagates.

use bytes::Bytes;

use crate::execute::Call;
use crate::keyspace::Keyspace;
use crate::keyspace::access::AccessInfo;
use crate::outcome::del_command;
use crate::types::hash::ttl::expire_fields;
use crate::{Context, EventClasses, Group, Outcome, Reply, Role};

impl Call<'_> {
    /// Applies lazy expiry to `key` and returns its LRU/LFU data if it still exists.
    pub(crate) fn find(&mut self, key: &[u8]) -> Option<AccessInfo> {
        if self.keyspace.hash_with_due_fields(self.context.now).is_some() {
            expire_fields(self.keyspace, self.context);
        }
        let (used, expiry) = self.keyspace.peek(key)?;
        if expiry.is_none_or(|expiry| !expiry.is_past(self.context.now)) {
            return Some(used);
        }
        match self.context.role {
            Role::Applying => Some(used),
            Role::Replica => None,
            Role::Master => {
                self.remove(key);
                let key = Bytes::copy_from_slice(key);
                self.notify(EventClasses::EXPIRED, "expired", &key);
                self.context.expired.push(key);
                self.context.seen.expired += 1;
                None
            }
        }
    }
}

/// Runs one active expiry cycle (ten per second in Redis): on a master, deletes up to `budget`
/// expired keys, earliest expiry first.
///
/// Redis (7.0, `expire.c: activeExpireCycle`) samples keys at random and stops when few of them are
/// expired, so keys may linger a little longer there; we go in expiry order. The DELs are
/// propagated one by one, never as a transaction.
pub fn active_expire(keyspace: &mut Keyspace, context: &mut Context, budget: usize) -> Outcome {
    if context.role == Role::Master {
        expire_fields(keyspace, context);
        let expired = keyspace.drop_expired(context.now, budget);
        expired.iter().for_each(|key| context.emit(EventClasses::EXPIRED, "expired", key));
        context.ready.extend(expired.iter().map(|key| (Group::Stream, key.clone())));
        context.expired = expired;
    }
    context.prepend_expired(Reply::Null.into())
}

impl Context {
    /// Prepends the deletions of expired keys and hash fields to what `outcome` propagates.
    pub(crate) fn prepend_expired(&mut self, mut outcome: Outcome) -> Outcome {
        if !self.expired_fields.is_empty() {
            let (deletes, keys): (Vec<_>, Vec<_>) =
                std::mem::take(&mut self.expired_fields).into_iter().unzip();
            outcome.propagate.splice(0..0, deletes);
            outcome.touched.splice(0..0, keys);
        }
        if !self.expired.is_empty() {
            let expired = std::mem::take(&mut self.expired);
            let deletes = expired.iter().map(del_command);
            outcome.propagate.splice(0..0, deletes);
            outcome.touched.splice(0..0, expired);
        }
        outcome
    }
}
