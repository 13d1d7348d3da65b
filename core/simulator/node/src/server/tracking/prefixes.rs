//! The registered BCAST prefixes, with the keys changed since the last broadcast (Redis 7.0,
//! `tracking.c: trackingRememberKeyToBroadcast, trackingBuildBroadcastReply`).

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

/// Changed keys, each with the ID of the client that modified it, if any.
pub(super) type ChangedKeys = Vec<(Bytes, Option<u64>)>;

#[derive(Clone, Debug, Default)]
struct Prefix {
    clients: BTreeSet<u64>,
    /// The changed keys, in order of modification.
    changed: ChangedKeys,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Prefixes {
    by_prefix: BTreeMap<Bytes, Prefix>,
}

impl Prefixes {
    pub fn len(&self) -> usize {
        self.by_prefix.len()
    }

    pub fn add(&mut self, prefix: &Bytes, client: u64) {
        self.by_prefix.entry(prefix.clone()).or_default().clients.insert(client);
    }

    pub fn remove_client(&mut self, client: u64) {
        self.by_prefix.retain(|_, prefix| {
            prefix.clients.remove(&client);
            !prefix.clients.is_empty()
        });
    }

    pub fn touch(&mut self, key: &Bytes, by: Option<u64>) {
        let named = self.by_prefix.iter_mut().filter(|(name, _)| key.starts_with(name));
        for (_, prefix) in named {
            prefix.changed.push((key.clone(), by));
        }
    }

    /// Takes the pending changes: for each prefix, its clients and its changed keys.
    pub fn take(&mut self) -> Vec<(Vec<u64>, ChangedKeys)> {
        let named = self.by_prefix.iter_mut().map(|(_, prefix)| prefix);
        let changed = named.filter(|prefix| !prefix.changed.is_empty());
        changed
            .map(|prefix| {
                let clients = prefix.clients.iter().copied().collect();
                (clients, last_changes(std::mem::take(&mut prefix.changed)))
            })
            .collect()
    }
}

/// Sorts the keys and keeps only the last change of each.
fn last_changes(mut changed: ChangedKeys) -> ChangedKeys {
    changed.reverse();
    changed.sort_by_key(|(key, _)| key.clone());
    changed.dedup_by(|(key, _), (kept, _)| key == kept);
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_gathers_its_keys_and_goes_with_its_last_client() {
        let mut prefixes = Prefixes::default();
        let [all, a, key] = ["", "a:", "a:1"].map(Bytes::from);
        prefixes.add(&all, 1);
        prefixes.add(&a, 1);
        prefixes.add(&a, 2);
        prefixes.touch(&key, Some(2));
        prefixes.touch(&Bytes::from("b"), None);
        let changed: Vec<_> = prefixes.take().into_iter().map(|(_, keys)| keys.len()).collect();
        assert_eq!(changed, [2, 1]);
        assert!(prefixes.take().is_empty());
        prefixes.remove_client(1);
        assert_eq!(prefixes.len(), 1);
        prefixes.remove_client(2);
        assert_eq!(prefixes.len(), 0);
    }
}
