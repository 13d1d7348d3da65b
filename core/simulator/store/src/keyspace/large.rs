//! Tracking of keys with large values.
//!
//! Keeping snapshots of a server requires an estimate of their memory, and there may be a million
//! keys. Small values have roughly the same size, so counting them is enough. Large values are few,
//! and are measured one by one.

use bytes::Bytes;
use imbl::OrdMap;

use super::Keyspace;
use crate::Value;

/// A value is large if it exceeds `BYTES` bytes or `ELEMENTS` elements.
const BYTES: usize = 32 << 10;
const ELEMENTS: usize = 1_000;

pub(super) fn is_large(value: &Value) -> bool {
    match value.text() {
        Some(text) => text.len() > BYTES,
        None => value.elements() > ELEMENTS,
    }
}

/// The keys with large values, each with the sequence number of its last write.
#[derive(Clone, Debug, Default)]
pub(super) struct LargeKeys {
    keys: OrdMap<Bytes, u64>,
    writes: u64,
}

impl LargeKeys {
    /// Records a write or deletion of `key`; `was` and `is` say whether its value was large before
    /// and after.
    pub fn note(&mut self, key: &[u8], was: bool, is: bool) {
        if !was && !is {
            return;
        }
        self.writes += 1;
        match self.keys.get_mut(key) {
            Some(last) if is => *last = self.writes,
            None if is => drop(self.keys.insert(Bytes::copy_from_slice(key), self.writes)),
            Some(_) | None => drop(self.keys.remove(key)),
        }
    }

    /// Returns an empty index that keeps the write counter.
    pub fn without_keys(&self) -> LargeKeys {
        LargeKeys { keys: OrdMap::new(), writes: self.writes }
    }
}

impl Keyspace {
    /// Estimates the bytes of large values written since the snapshot `earlier`. Each write to a
    /// collection is assumed to copy at most `write_bytes`.
    pub fn large_bytes_since(&self, earlier: &Keyspace, write_bytes: u64) -> u64 {
        let writes = self.indexes.large.writes.saturating_sub(earlier.indexes.large.writes);
        let is_new =
            |(key, last): &(&Bytes, &u64)| earlier.indexes.large.keys.get(*key) != Some(*last);
        let bytes = |(key, _): (&Bytes, &u64)| match self.get_stored(key) {
            Some(value) if value.text().is_some() => value.sampled_memory() as u64,
            Some(value) => (value.sampled_memory() as u64).min(writes.saturating_mul(write_bytes)),
            None => 0,
        };
        self.indexes.large.keys.iter().filter(is_new).map(bytes).sum()
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Time, split_bytes};

    use super::*;
    use crate::{Context, Role, execute};

    #[test]
    fn a_large_value_is_new_only_where_it_was_written() {
        let run = |keyspace: &mut Keyspace, line: &str| {
            let mut context = Context::new(Time::ZERO, Role::Master);
            let call = split_bytes(line.as_bytes()).unwrap();
            assert!(!execute(keyspace, &mut context, &call).reply.is_error());
        };
        let mut keyspace = Keyspace::new();
        let elements: String = (0..2_000).map(|number| format!(" {number}")).collect();
        for line in ["SETRANGE a 1000000 x", "SETRANGE b 1000000 x", "SET c small"] {
            run(&mut keyspace, line);
        }
        run(&mut keyspace, &format!("RPUSH l{elements}"));
        let earlier = keyspace.clone();
        assert_eq!(keyspace.large_bytes_since(&earlier, 100), 0);
        run(&mut keyspace, "RPUSH l x");
        assert_eq!(keyspace.large_bytes_since(&earlier, 100), 100);
        run(&mut keyspace, "SETRANGE b 0 y");
        let new = keyspace.large_bytes_since(&earlier, 100);
        assert!((1_000_000..2_000_000).contains(&new), "{new}");
        for line in ["RENAME b d", "SET d small", "DEL a", "LTRIM l 0 9"] {
            run(&mut keyspace, line);
        }
        assert_eq!(keyspace.large_bytes_since(&Keyspace::new(), 100), 0);
        assert!(keyspace.indexes.large.keys.is_empty());
    }
}
