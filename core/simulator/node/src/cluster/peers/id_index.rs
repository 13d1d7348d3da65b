//! A hash index from node id to peer table row.
//!
//! Every gossip entry identifies its node by id, so this is the most frequent lookup (Redis 7.0,
//! `cluster.c: clusterLookupNode`, a dict). Ids are random, so their first bits serve as the hash.
//! Collisions are resolved by linear probing; at least half of the buckets are empty.

use hashslot_base::NodeId;

use super::PeerIdx;

/// An open-addressing hash table from node id to peer table row.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct NodeIdIndex {
    /// The length is a power of two.
    buckets: Vec<Bucket>,
    count: usize,
}

#[derive(Clone, Copy, Debug, Default)]
struct Bucket {
    /// Further bits of the id, which rule out most mismatches without reading the row.
    tag: u16,
    row: Option<PeerIdx>,
}

/// Returns an id's hash (its first two bytes) and tag (the next two).
fn hash_and_tag(id: NodeId) -> (usize, u16) {
    let [a, b, c, d, ..] = *id.as_bytes();
    (usize::from(u16::from_le_bytes([a, b])), u16::from_le_bytes([c, d]))
}

/// In all methods, `id_of` returns the id stored in a row.
impl NodeIdIndex {
    /// Returns the row of the node with this id.
    pub fn find(&self, id: NodeId, id_of: impl Fn(PeerIdx) -> NodeId) -> Option<PeerIdx> {
        let mask = self.buckets.len().checked_sub(1)?;
        let (home, tag) = hash_and_tag(id);
        let mut at = home & mask;
        loop {
            let bucket = self.buckets[at];
            let row = bucket.row?;
            if bucket.tag == tag && id_of(row) == id {
                return Some(row);
            }
            at = (at + 1) & mask;
        }
    }

    /// Inserts a node, which must not be present.
    pub fn add(&mut self, id: NodeId, row: PeerIdx, id_of: impl Fn(PeerIdx) -> NodeId) {
        if 2 * (self.count + 1) > self.buckets.len() {
            let larger = vec![Bucket::default(); (2 * self.buckets.len()).max(16)];
            let buckets = std::mem::replace(&mut self.buckets, larger);
            let rows = buckets.into_iter().filter_map(|bucket| bucket.row);
            rows.for_each(|row| self.put(id_of(row), row));
        }
        self.put(id, row);
        self.count += 1;
    }

    fn put(&mut self, id: NodeId, row: PeerIdx) {
        let mask = self.buckets.len() - 1;
        let (home, tag) = hash_and_tag(id);
        let mut at = home & mask;
        while self.buckets[at].row.is_some() {
            at = (at + 1) & mask;
        }
        self.buckets[at] = Bucket { tag, row: Some(row) };
    }

    /// Removes a node, which must be present, using backward-shift deletion.
    pub fn remove(&mut self, id: NodeId, row: PeerIdx, id_of: impl Fn(PeerIdx) -> NodeId) {
        let mask = self.buckets.len() - 1;
        let mut hole = hash_and_tag(id).0 & mask;
        while self.buckets[hole].row != Some(row) {
            assert!(self.buckets[hole].row.is_some(), "only who is in it is taken out");
            hole = (hole + 1) & mask;
        }
        let mut at = hole;
        loop {
            at = (at + 1) & mask;
            let bucket = self.buckets[at];
            let Some(row) = bucket.row else { break };
            let from_home = at.wrapping_sub(hash_and_tag(id_of(row)).0) & mask;
            if from_home >= at.wrapping_sub(hole) & mask {
                self.buckets[hole] = bucket;
                hole = at;
            }
        }
        self.buckets[hole] = Bucket::default();
        self.count -= 1;
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    /// Compares thousands of random insertions and removals with a linear search.
    #[test]
    fn the_index_finds_exactly_the_inserted_ids() {
        let mut rng = SimRng::new(7, "roster", 0);
        let mut id_index = NodeIdIndex::default();
        let mut ids: Vec<(NodeId, bool)> = Vec::new();
        for _ in 0..6_000 {
            if ids.is_empty() || rng.range(3) > 0 {
                let id = NodeId::random(&mut rng);
                ids.push((id, true));
                id_index.add(id, PeerIdx::of_row(ids.len() - 1), |known| ids[known.row()].0);
            } else {
                let at = rng.range(ids.len() as u64) as usize;
                if std::mem::take(&mut ids[at].1) {
                    let row = PeerIdx::of_row(at);
                    id_index.remove(ids[at].0, row, |known| ids[known.row()].0);
                }
            }
        }
        for (row, &(id, is_in)) in ids.iter().enumerate() {
            let found = id_index.find(id, |known| ids[known.row()].0);
            assert_eq!(found, is_in.then(|| PeerIdx::of_row(row)));
        }
        let stranger = NodeId::random(&mut rng);
        assert_eq!(id_index.find(stranger, |known| ids[known.row()].0), None);
    }
}
