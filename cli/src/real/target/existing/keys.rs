//! Namespaces a lesson's keys on an existing cluster with the prefix `hs:`, preserving their slots.
//!
//! A lesson writes `user:1`, and so may the cluster's owner. So each key gets a distinct name in
//! the same slot, since lessons are about slots. A key without a hash tag becomes its own tag,
//! `hs:{user:1}`; a key with a tag only gets the prefix.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_core::base::{quote_arg, slot_of_key};

use crate::real::LiveError;

/// The prefix of every key that a lesson uses on the cluster.
const PREFIX: &[u8] = b"hs:";

/// The two-way mapping between a lesson's keys and their names on the cluster.
#[derive(Clone, Debug, Default)]
pub struct Keys {
    to_real: BTreeMap<Bytes, Bytes>,
    to_lesson: BTreeMap<Bytes, Bytes>,
}

impl Keys {
    /// Registers a lesson key. Fails if no renaming keeps its slot, or if the new name collides
    /// with another key's.
    pub fn add(&mut self, key: &Bytes) -> Result<(), LiveError> {
        if self.to_real.contains_key(key) {
            return Ok(());
        }
        let shown = quote_arg(key);
        let Some(real) = renamed(key) else {
            return Err(LiveError::new(format!(
                "the key {shown} has no other name of the same slot: use another key, or play the \
                 lesson on processes"
            )));
        };
        if let Some(other) = self.to_lesson.get(&real) {
            let other = quote_arg(other);
            return Err(LiveError::new(format!(
                "the keys {other} and {shown} would both be called {}: use another key, or play \
                 the lesson on processes",
                quote_arg(&real)
            )));
        }
        self.to_lesson.insert(real.clone(), key.clone());
        self.to_real.insert(key.clone(), real);
        Ok(())
    }

    /// Returns the cluster's name for a lesson key.
    pub fn real(&self, key: &Bytes) -> Option<&Bytes> {
        self.to_real.get(key)
    }

    /// Returns the lesson's name for a cluster key, or `None` if the key is not the lesson's.
    pub fn in_lesson(&self, real: &Bytes) -> Option<&Bytes> {
        self.to_lesson.get(real)
    }

    /// Returns the cluster names of all keys that the lesson may write.
    pub fn all_real(&self) -> impl Iterator<Item = &Bytes> {
        self.to_lesson.keys()
    }
}

/// Returns the prefixed name of a key, or `None` if that would change its slot.
fn renamed(key: &[u8]) -> Option<Bytes> {
    let has_tag = hashslot_core::base::hash_tag(key).len() < key.len();
    let real = match has_tag {
        true => [PREFIX, key].concat(),
        false => [PREFIX, b"{", key, b"}"].concat(),
    };
    (slot_of_key(&real) == slot_of_key(key)).then(|| real.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn real(key: &'static str) -> Option<String> {
        let name = renamed(key.as_bytes())?;
        assert_eq!(slot_of_key(&name), slot_of_key(key.as_bytes()));
        Some(String::from_utf8(name.to_vec()).unwrap())
    }

    #[test]
    fn the_slot_stays() {
        assert_eq!(real("user:1").as_deref(), Some("hs:{user:1}"));
        assert_eq!(real("{user:1}:cart").as_deref(), Some("hs:{user:1}:cart"));
        assert_eq!(real("a{b}c{d}").as_deref(), Some("hs:a{b}c{d}"));
        assert_eq!(real("a{b").as_deref(), Some("hs:{a{b}"));
        assert_eq!(real("{}:cart"), None);
        assert_eq!(real("a}b"), None);
        assert_eq!(real(""), None);
    }

    #[test]
    fn one_name_stands_for_one_key() {
        let mut keys = Keys::default();
        keys.add(&Bytes::from("x")).unwrap();
        keys.add(&Bytes::from("x")).unwrap();
        let trouble = keys.add(&Bytes::from("{x}")).unwrap_err().to_string();
        assert!(trouble.starts_with("the keys x and {x} would both be called hs:{x}"), "{trouble}");
        let known = keys.in_lesson(&Bytes::from("hs:{x}"));
        assert_eq!(known, Some(&Bytes::from("x")));
        assert_eq!(keys.in_lesson(&Bytes::from("x")), None);
    }
}
