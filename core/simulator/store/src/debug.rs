//! The keyspace side of DEBUG: DIGEST, DIGEST-VALUE, OBJECT and SDSLEN.
//!
//! The rule (Redis 7.0, `debug.c: computeDatasetDigest, xorObjectDigest, debugCommand`): a key's
//! digest covers its name, its value and whether it has a TTL. The digests of all keys are XORed,
//! so their order does not matter. Digests are SHA-1, 20 bytes; an empty dataset gives all zeros.
//! Expired keys that are not yet deleted count.

use std::fmt;

use hashslot_base::Time;

use crate::IntegerSharing;
use crate::keyspace::{Expiry, Keyspace};
use crate::object::{ENTRY_BYTES, OBJECT_BYTES, memory_of_name};
use crate::reply::Reply;
use crate::sha1::{DIGEST_BYTES, sha1};
use crate::value::Value;

/// A SHA-1 accumulator for DEBUG DIGEST.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct DebugDigest([u8; DIGEST_BYTES]);

impl DebugDigest {
    /// Adds `bytes` in an order-dependent way (`mixDigest`).
    pub fn mix(&mut self, bytes: &[u8]) {
        self.xor(bytes);
        self.0 = sha1(&self.0);
    }

    /// Adds `bytes` in an order-independent way (`xorDigest`).
    pub fn xor(&mut self, bytes: &[u8]) {
        let other = sha1(bytes);
        self.0 = std::array::from_fn(|place| self.0[place] ^ other[place]);
    }

    /// Adds another digest in an order-independent way.
    pub fn xor_digest(&mut self, other: DebugDigest) {
        self.xor(&other.0);
    }
}

impl fmt::Display for DebugDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// Returns the DEBUG DIGEST of the keyspace, in hex.
pub fn dataset_digest(keyspace: &Keyspace) -> String {
    let mut all = DebugDigest::default();
    if !keyspace.is_empty() {
        // The index of the only database.
        all.mix(&0_u32.to_be_bytes());
    }
    for (key, value, expiry) in keyspace.iter() {
        let mut digest = DebugDigest::default();
        digest.mix(key);
        digest_value(&mut digest, value, expiry);
        all.xor_digest(digest);
    }
    all.to_string()
}

/// Returns the DEBUG DIGEST-VALUE of `key`, in hex; zeros if the key is missing.
pub fn value_digest(keyspace: &Keyspace, key: &[u8]) -> String {
    let mut digest = DebugDigest::default();
    if let Some(value) = keyspace.get_stored(key) {
        digest_value(&mut digest, value, keyspace.expiry(key));
    }
    digest.to_string()
}

fn digest_value(digest: &mut DebugDigest, value: &Value, expiry: Option<Expiry>) {
    value.mix(digest);
    if expiry.is_some() {
        digest.xor(b"!!expire!!");
    }
}

/// Returns the DEBUG OBJECT reply for `key`; `None` if the key is missing.
pub fn debug_object(keyspace: &Keyspace, key: &[u8], now: Time) -> Option<String> {
    let value = keyspace.get_stored(key)?;
    let (used, _) = keyspace.peek(key)?;
    let mut stored = Vec::new();
    value.save(&mut stored);
    let nodes = if let Value::List(list) = value { list.debug_fields() } else { String::new() };
    Some(format!(
        "Value at:0x7f0000000000 refcount:{} encoding:{} serializedlength:{} lru:{} \
         lru_seconds_idle:{}{nodes}",
        value.refcount(IntegerSharing::Shared),
        value.encoding(),
        stored.len(),
        used.bits(),
        used.idle_s(now),
    ))
}

/// Returns the DEBUG SDSLEN reply for `key`: the lengths and allocation sizes of the key and its
/// string value.
pub fn debug_sdslen(keyspace: &Keyspace, key: &[u8]) -> Result<String, Reply> {
    let value = keyspace.get_stored(key).ok_or_else(|| Reply::error("ERR no such key"))?;
    let text = value.text().filter(|_| value.encoding() != "int");
    let text = text.ok_or_else(|| Reply::error("ERR Not an sds encoded string."))?;
    Ok(format!(
        "key_sds_len:{}, key_sds_avail:0, key_zmalloc: {}, \
         val_sds_len:{}, val_sds_avail:0, val_zmalloc: {}",
        key.len(),
        memory_of_name(key) - ENTRY_BYTES,
        text.len(),
        value.memory() - OBJECT_BYTES,
    ))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    /// The expected digests come from a real server.
    #[test]
    fn digests_are_those_of_the_real_server() {
        let mut keyspace = Keyspace::new();
        assert_eq!(dataset_digest(&keyspace), "0".repeat(40));
        for (key, text) in [("foo", "bar"), ("n", "12"), ("e", "x")] {
            keyspace.insert(Bytes::from(key), Value::String(Bytes::from(text)));
        }
        keyspace.set_expiry(b"e", Some(Expiry::from_millis(5)));
        for (key, digest) in [
            ("foo", "68467c70ae30376e7ce005bcc8827f5ba7fd67dc"),
            ("n", "655ac46b180ad2f61a3cee25f0b1780fa2ec879a"),
            ("e", "0745672cb1bf060476eedeb8a28f5ffe1ff5a2be"),
            ("nope", "0000000000000000000000000000000000000000"),
        ] {
            assert_eq!(value_digest(&keyspace, key.as_bytes()), digest, "{key}");
        }
        assert_eq!(dataset_digest(&keyspace), "55fbc8580b4c794bc05772a60d48bd38f20c4f95");
    }

    #[test]
    fn the_form_of_a_value_is_told_as_by_the_real_server() {
        let mut keyspace = Keyspace::new();
        for (text, form) in [
            ("bar".to_owned(), "refcount:1 encoding:embstr serializedlength:4 "),
            ("12".to_owned(), "refcount:2147483647 encoding:int serializedlength:2 "),
            ("123456".to_owned(), "refcount:1 encoding:int serializedlength:5 "),
            ("x".repeat(60), "refcount:1 encoding:raw serializedlength:12 "),
        ] {
            keyspace.insert(Bytes::from("k"), Value::String(Bytes::from(text)));
            let line = debug_object(&keyspace, b"k", Time::from_millis(1_000)).unwrap_or_default();
            assert!(line.contains(form), "{line}");
        }
        assert_eq!(debug_object(&keyspace, b"nope", Time::from_millis(0)), None);
    }
}
