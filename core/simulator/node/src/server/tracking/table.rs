//! The tracking table: which clients have read which keys (Redis 7.0,
//! `tracking.c: trackingRememberKeys`).
//!
//! Clients are stored by ID. A disconnected client stays in the table until its keys change,
//! because finding all its entries would be slow.

use bytes::Bytes;
use imbl::OrdMap;

#[derive(Clone, Debug, Default)]
pub(super) struct TrackingTable {
    /// The sorted IDs of the clients that have read each key.
    clients: OrdMap<Bytes, Vec<u64>>,
    items: usize,
}

impl TrackingTable {
    pub fn is_empty(&self) -> bool {
        self.clients.is_empty()
    }

    /// Returns the number of tracked keys.
    pub fn len(&self) -> usize {
        self.clients.len()
    }

    /// Returns the number of (key, client) pairs.
    pub fn items(&self) -> usize {
        self.items
    }

    pub fn first(&self) -> Option<&Bytes> {
        self.clients.get_min().map(|(key, _)| key)
    }

    pub fn add(&mut self, key: &Bytes, client: u64) {
        let clients = self.clients.entry(key.clone()).or_default();
        if let Err(place) = clients.binary_search(&client) {
            clients.insert(place, client);
            self.items += 1;
        }
    }

    /// Removes a key and returns the IDs of the clients that have read it.
    pub fn take(&mut self, key: &[u8]) -> Vec<u64> {
        let clients = self.clients.remove(key).unwrap_or_default();
        self.items -= clients.len();
        clients
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_counts_once_for_a_key() {
        let mut fetched = TrackingTable::default();
        let [a, b] = ["a", "b"].map(Bytes::from);
        for (key, client) in [(&a, 3), (&a, 1), (&a, 3), (&b, 3)] {
            fetched.add(key, client);
        }
        assert_eq!((fetched.len(), fetched.items()), (2, 3));
        assert_eq!(fetched.take(&a), [1, 3]);
        assert_eq!((fetched.len(), fetched.items()), (1, 1));
        assert!(fetched.take(&a).is_empty());
    }
}
