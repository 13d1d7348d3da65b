//! Memory accounting of the keyspace.
//!
//! A server with `maxmemory` checks its usage before every command, and may have a million keys. So
//! each key stores its share of a running total, and every write adjusts both. Large values are
//! estimated from a sample of their elements. A server without a limit keeps no total and computes
//! it on demand.
//!
//! The rule (Redis 7.0, `object.c: getMemoryOverheadData`, `dict.c: _dictNextExp`): a hash table
//! has a power-of-two number of buckets and one entry per key; so has the expires table. How we
//! differ: tables resize immediately to fit their keys.

use super::{Entry, Keyspace};
use crate::object::{OBJECT_BYTES, memory_of_name, table_bytes};

/// The size of a `dictEntry`, without its slot metadata.
const TABLE_ENTRY: u64 = 24;
/// The allocation size of a `dictEntry`.
const ENTRY_ALLOCATION: u64 = 32;

/// Whether a keyspace keeps a running total of its memory usage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemoryAccounting {
    /// The total is updated on every write.
    Always,
    /// The total is computed on demand, by visiting all keys.
    WhenAsked,
}

/// The memory usage of a keyspace, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MemoryUsage {
    /// The total: keys, values and tables.
    pub all: u64,
    /// The overhead of the main hash table, without key names and values.
    pub table: u64,
    /// The overhead of the expires table.
    pub expiries: u64,
}

impl Entry {
    /// Recomputes this entry's memory usage and adjusts the total `sum`.
    pub(super) fn update_usage(&mut self, key: &[u8], sum: &mut u64) {
        let bytes = u32::try_from(self.memory_usage(key)).unwrap_or(u32::MAX);
        *sum = *sum - u64::from(self.bytes) + u64::from(bytes);
        self.bytes = bytes;
    }

    fn memory_usage(&self, key: &[u8]) -> u64 {
        /// Padding of the table entry to its allocation size.
        const ROUNDED: usize = 8;
        (memory_of_name(key) + ROUNDED + self.value.sampled_memory()) as u64
    }
}

impl Keyspace {
    /// Starts or stops keeping a running total of the memory usage.
    pub fn set_memory_accounting(&mut self, accounting: MemoryAccounting) {
        match accounting {
            MemoryAccounting::WhenAsked => self.bytes = None,
            MemoryAccounting::Always if self.bytes.is_some() => {}
            MemoryAccounting::Always => {
                let mut sum = 0;
                let keys: Vec<_> = self.names().cloned().collect();
                for key in keys {
                    if let Some(entry) = self.entries.get_mut(&key) {
                        entry.bytes = 0;
                        entry.update_usage(&key, &mut sum);
                    }
                }
                self.bytes = Some(sum);
            }
        }
    }

    /// Returns the current memory usage.
    pub fn memory_usage(&self) -> MemoryUsage {
        self.sampled_memory_usage(usize::MAX)
    }

    /// Returns the memory usage. Without a running total, it is extrapolated from at most `samples`
    /// keys.
    pub fn sampled_memory_usage(&self, samples: usize) -> MemoryUsage {
        let bytes = self.bytes.unwrap_or_else(|| {
            let sample = self.entries.iter().take(samples);
            let sum: u64 = sample.map(|(key, entry)| entry.memory_usage(key)).sum();
            if self.len() <= samples {
                sum
            } else {
                sum * self.len() as u64 / samples.max(1) as u64
            }
        });
        let (keys, expiring) = (self.len() as u64, self.expiring_len() as u64);
        let object = OBJECT_BYTES as u64;
        let (of_keys, of_expiries) = (table_bytes(keys), table_bytes(expiring));
        MemoryUsage {
            all: bytes
                + self.declared_bytes()
                + of_keys
                + of_expiries
                + expiring * ENTRY_ALLOCATION,
            table: of_keys + keys * (TABLE_ENTRY + object),
            expiries: of_expiries + expiring * TABLE_ENTRY,
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use hashslot_base::{SimRng, Time, split_bytes};

    use super::*;
    use crate::{Context, Expiry, Role, Value, execute};

    #[test]
    fn a_sample_estimates_the_usage() {
        let mut keyspace = Keyspace::new();
        let mut context = Context::new(Time::from_millis(1_000), Role::Master);
        for key in 0..5_000 {
            let line = format!("SET k{key} {}", "x".repeat(1 + key % 200));
            execute(&mut keyspace, &mut context, &split_bytes(line.as_bytes()).unwrap());
        }
        let (exact, estimate) = (keyspace.memory_usage(), keyspace.sampled_memory_usage(1_000));
        assert!(exact != estimate && exact.all.abs_diff(estimate.all) < exact.all / 20);
        assert_eq!(keyspace.sampled_memory_usage(5_000), exact);
    }

    #[test]
    fn the_sum_is_that_of_all_keys_after_any_writes() {
        let (mut kept, mut rng) = (Keyspace::new(), SimRng::from_seed(5));
        kept.set_memory_accounting(MemoryAccounting::Always);
        let mut context = Context::new(Time::from_millis(1_000), Role::Master);
        for round in 0..3_000 {
            let key = rng.range(40);
            let line = match rng.range(9) {
                0 => format!("DEL k{key} h{key}"),
                1 => format!("SET k{key} {}", "x".repeat(rng.range(200) as usize)),
                2 => format!("APPEND k{key} more"),
                3 => format!("HSET h{key} f{round} v"),
                4 => format!("RPUSH l{key} {round}"),
                5 => format!("LPOP l{key}"),
                6 => format!("SET k{key} 1 KEEPTTL"),
                7 => format!("RENAME k{key} k1"),
                _ => format!("EXPIRE k{key} {}", rng.range(3)),
            };
            execute(&mut kept, &mut context, &split_bytes(line.as_bytes()).unwrap());
        }
        let mut asked = kept.clone();
        asked.set_memory_accounting(MemoryAccounting::WhenAsked);
        assert!(kept.len() > 50 && kept.memory_usage().all > 10_000);
        assert_eq!(kept.memory_usage(), asked.memory_usage());
        asked.set_memory_accounting(MemoryAccounting::Always);
        assert_eq!(kept.memory_usage(), asked.memory_usage());
        kept.clear();
        assert_eq!(kept.memory_usage(), MemoryUsage::default());
    }

    #[test]
    fn times_to_live_take_room() {
        let mut keyspace = Keyspace::new();
        keyspace.insert(Bytes::from("k"), Value::String(Bytes::from("v")));
        let without = keyspace.memory_usage().all;
        keyspace.set_expiry(b"k", Some(Expiry::from_millis(5)));
        assert_eq!(keyspace.memory_usage().all - without, 4 * 8 + 32);
    }
}
