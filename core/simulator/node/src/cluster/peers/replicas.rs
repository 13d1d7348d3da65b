//! The replica list of each master, in insertion order.
//!
//! A replica has only one master, so the lists are intrusive linked lists through the rows of the
//! peer table. This avoids an allocation for each of the million rows in a cluster of a thousand.

use super::PeerIdx;

#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct Replicas(Vec<ListEntry>);

/// One row's list pointers, as a master and as a replica.
#[derive(Clone, Copy, Debug, Default)]
struct ListEntry {
    /// The head of this node's own replica list.
    first: Option<PeerIdx>,
    last: Option<PeerIdx>,
    /// The next replica of the same master.
    next: Option<PeerIdx>,
}

impl Replicas {
    pub fn of(&self, master: PeerIdx) -> impl Iterator<Item = PeerIdx> + Clone + '_ {
        std::iter::successors(self.link(master).first, |&replica| self.link(replica).next)
    }

    /// Appends `replica`, which must not be in any list, to a master's list.
    pub fn add(&mut self, master: PeerIdx, replica: PeerIdx) {
        self.link_mut(replica).next = None;
        match self.link_mut(master).last.replace(replica) {
            Some(last) => self.link_mut(last).next = Some(replica),
            None => self.link_mut(master).first = Some(replica),
        }
    }

    /// Removes `replica` from a master's list.
    pub fn remove(&mut self, master: PeerIdx, replica: PeerIdx) {
        let next = self.link(replica).next;
        let before = self.of(master).find(|&other| self.link(other).next == Some(replica));
        match before {
            Some(before) => self.link_mut(before).next = next,
            None => self.link_mut(master).first = next,
        }
        if next.is_none() {
            self.link_mut(master).last = before;
        }
    }

    /// Empties the list of a master that is being removed.
    pub fn clear_master(&mut self, master: PeerIdx) {
        let link = self.link_mut(master);
        (link.first, link.last) = (None, None);
    }

    fn link(&self, index: PeerIdx) -> ListEntry {
        self.0.get(index.row()).copied().unwrap_or_default()
    }

    fn link_mut(&mut self, index: PeerIdx) -> &mut ListEntry {
        let row = index.row();
        if self.0.len() <= row {
            self.0.resize(row + 1, ListEntry::default());
        }
        &mut self.0[row]
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;

    /// Compares thousands of random moves between a few masters with plain vectors.
    #[test]
    fn each_master_has_its_replicas_in_the_order_in_which_they_came() {
        let mut rng = SimRng::new(5, "replicas", 0);
        let mut replicas = Replicas::default();
        let mut lists: [Vec<PeerIdx>; 4] = Default::default();
        for _ in 0..4_000 {
            let replica = PeerIdx::of_row(4 + rng.range(12) as usize);
            if let Some(master) = lists.iter().position(|list| list.contains(&replica)) {
                lists[master].retain(|&other| other != replica);
                replicas.remove(PeerIdx::of_row(master), replica);
            } else {
                let master = rng.range(4) as usize;
                lists[master].push(replica);
                replicas.add(PeerIdx::of_row(master), replica);
            }
            for (master, list) in lists.iter().enumerate() {
                assert!(replicas.of(PeerIdx::of_row(master)).eq(list.iter().copied()));
            }
        }
    }
}
