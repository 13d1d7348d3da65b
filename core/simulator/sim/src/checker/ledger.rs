//! The ledger of the workload's acknowledged writes.
//!
//! Only an observer that remembers the acknowledgement can tell that a write was lost. The workload
//! writes increasing values, and the ledger keeps each key's greatest acknowledged value, with the
//! node and the time. A keyspace with a smaller value has lost a write; one with a greater value
//! holds an unacknowledged write, which is allowed.
//!
//! It serves the workload's reads and the hazards, which are part of a run's digest and event IDs.
//! Counts of served, refused and lost requests come from [`crate::requests`].
//!
//! The map is a persistent data structure, so a checkpoint of it costs one pointer.

use bytes::Bytes;
use hashslot_base::{Slot, Time, slot_of_key};
use imbl::OrdMap;

use crate::client::{Endpoint, KeyNumber};

/// Returns the name of a workload key: `key:N`.
pub fn key_name(number: KeyNumber) -> Bytes {
    Bytes::from(format!("key:{number}"))
}

/// Parses the name of a workload key; `None` for any other key.
pub fn key_number(name: &[u8]) -> Option<KeyNumber> {
    let digits = name.strip_prefix(b"key:")?;
    let number = std::str::from_utf8(digits).ok()?.parse().ok()?;
    (key_name(number) == name).then_some(number)
}

/// Returns the hash slot of a workload key.
pub fn key_slot(number: KeyNumber) -> Slot {
    slot_of_key(&key_name(number))
}

/// An acknowledged write of one workload key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acknowledged {
    /// The value written.
    pub value: u64,
    /// The node that acknowledged the write.
    pub by: Endpoint,
    /// The time at which the client received the acknowledgement.
    pub at: Time,
    /// The key's hash slot, cached.
    pub slot: Slot,
}

/// The newest acknowledged write of each workload key.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    newest: OrdMap<KeyNumber, Acknowledged>,
    count: u64,
}

impl Ledger {
    /// Records an acknowledged write. Panics unless the value is greater than the key's previous
    /// one.
    pub fn record(&mut self, key: KeyNumber, value: u64, by: Endpoint, at: Time) {
        let known = self.newest.get(&key);
        assert!(known.is_none_or(|known| known.value < value), "values of a key only grow");
        let slot = known.map_or_else(|| key_slot(key), |known| known.slot);
        self.newest.insert(key, Acknowledged { value, by, at, slot });
        self.count += 1;
    }

    /// Returns the newest acknowledged write of a key.
    pub fn get(&self, key: KeyNumber) -> Option<&Acknowledged> {
        self.newest.get(&key)
    }

    /// The total number of acknowledged writes.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Iterates over the newest acknowledged write of each key, in key order.
    pub fn iter(&self) -> impl Iterator<Item = (KeyNumber, &Acknowledged)> {
        self.newest.iter().map(|(&key, acked)| (key, acked))
    }
}

/// Parses the stored value of a workload key; `None` if it is not an unsigned integer.
pub fn read_value(bytes: &[u8]) -> Option<u64> {
    let digits = bytes.split(|&byte| byte == PADDING).next()?;
    std::str::from_utf8(digits).ok()?.parse().ok()
}

/// The byte with which the workload pads its values.
pub(crate) const PADDING: u8 = b'_';

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_acknowledged_write_of_a_key_counts() {
        let by = Endpoint::new(std::net::Ipv4Addr::LOCALHOST, 7000);
        let mut ledger = Ledger::default();
        ledger.record(3, 10, by, Time::from_millis(1));
        let before = ledger.clone();
        ledger.record(3, 12, by, Time::from_millis(2));
        assert_eq!(ledger.get(3).map(|acked| acked.value), Some(12));
        assert_eq!(before.get(3).map(|acked| acked.value), Some(10));
        assert_eq!((before.count(), ledger.count()), (1, 2));
        assert_eq!(ledger.get(3).unwrap().slot, key_slot(3));
        assert_eq!(read_value(b"12"), Some(12));
        assert_eq!(read_value(b"alice"), None);
    }
}
