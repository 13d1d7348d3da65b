//! The node entries of nodes.conf, updated incrementally.
//!
//! While a large cluster forms, each node saves its file thousands of times, and only a few entries
//! change each time. So entries are stored by peer index and only dirty ones are rewritten; if just
//! the ping and pong times changed, only those are copied.

use super::SavedNode;
use crate::cluster::peers::{MYSELF, PeerIdx, Peers};

/// The number of rows by which the storage grows at a time.
const ROW_GROWTH: usize = 8;

#[derive(Clone, Debug, Default)]
pub(super) struct SavedNodes {
    /// The peer indices in file order, including nodes in handshake.
    order: Vec<PeerIdx>,
    /// The entries by peer index; `None` for nodes in handshake.
    rows: Vec<Option<SavedNode>>,
}

impl SavedNodes {
    /// Appends a node parsed from a file.
    pub(super) fn push(&mut self, saved: SavedNode) {
        self.order.push(PeerIdx::of_row(self.rows.len()));
        self.rows.push(Some(saved));
    }

    /// Moves the node at this position to the front.
    pub(super) fn bring_to_front(&mut self, place: usize) {
        self.order[..=place].rotate_right(1);
    }

    /// Iterates over the saved nodes in file order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &SavedNode> {
        self.order.iter().filter_map(|index| self.rows[index.row()].as_ref())
    }

    /// Copies the changes in the peer table since the last save.
    pub(super) fn update(&mut self, peers: &Peers) {
        if self.rows.len() < peers.rows() {
            // Avoid doubling: rows are large, and a cluster of a thousand has a million of them.
            self.rows.reserve_exact(peers.rows().next_multiple_of(ROW_GROWTH) - self.rows.len());
            self.rows.resize(peers.rows(), None);
        }
        for index in peers.times_dirty() {
            if let Some(saved) = &mut self.rows[index.row()] {
                saved.ping_sent_ms = peers[index].ping_sent_ms;
                saved.pong_received_ms = peers[index].pong_received_ms;
            }
        }
        for index in peers.dirty() {
            self.write(peers, index);
            // A replica's entry includes its master's id and config epoch.
            for replica in peers.replicas_of(index) {
                self.write(peers, replica);
            }
        }
        self.order.clear();
        self.order.extend_from_slice(peers.indices());
    }

    fn write(&mut self, peers: &Peers, index: PeerIdx) {
        let is_kept = index == MYSELF || !peers[index].in_handshake();
        self.rows[index.row()] = is_kept.then(|| SavedNode::of(peers, index));
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Addr, ConnId, NodeId, SimRng, Slot};

    use super::*;
    use crate::cluster::peers::{Flags, Peer, PeerCold};

    fn random_peer(rng: &mut SimRng) -> Peer {
        let flags = [Flags::MASTER, Flags::REPLICA, Flags::HANDSHAKE][rng.range(3) as usize];
        Peer::new(NodeId::random(rng), Addr::loopback(rng.range(9_999) as u16), flags)
    }

    /// Applies a random change to the peer table: adds, removes or modifies a node.
    fn random_change(peers: &mut Peers, rng: &mut SimRng) {
        let mut any = || peers.indices()[rng.range(peers.len() as u64) as usize];
        let (index, other) = (any(), any());
        let number = rng.range(1_000);
        match rng.range(14) {
            0 | 1 if peers.len() < 40 => {
                let peer = random_peer(rng);
                peers.add(peer, PeerCold::new(number));
            }
            2 if index != MYSELF => peers.remove(index),
            3 => peers.rename(index, NodeId::random(rng)),
            4 => peers.set_master(index, (index != other).then_some(other)),
            5 => peers.set_master(index, None),
            6 => peers.set_ping_sent(index, number),
            7 => peers.record_pong(index, number),
            8 => peers.set_pong_received(index, number),
            9 => peers.cold_mut(index).config_epoch = number,
            10 => peers[index].flags = random_peer(rng).flags,
            11 => peers[index].link = number.is_multiple_of(2).then_some(ConnId(1)),
            12 => peers.add_slot(index, Slot::new(number).expect("a slot")),
            13 => peers.remove_slot(index, Slot::new(number).expect("a slot")),
            _ => {}
        }
    }

    fn text(kept: &SavedNodes) -> Vec<String> {
        kept.iter().map(|saved| format!("{saved:?}")).collect()
    }

    #[test]
    fn what_is_brought_up_to_date_is_as_if_it_were_written_anew() {
        let mut rng = SimRng::new(11, "kept", 0);
        let mut peers = Peers::new(random_peer(&mut rng), PeerCold::new(0));
        let mut kept = SavedNodes::default();
        for _ in 0..20_000 {
            random_change(&mut peers, &mut rng);
            if rng.range(4) > 0 {
                continue;
            }
            kept.update(&peers);
            peers.clear_dirty();
            let (mut anew, mut all) = (SavedNodes::default(), peers.clone());
            for &index in peers.indices() {
                all.cold_mut(index);
            }
            anew.update(&all);
            assert_eq!(text(&kept), text(&anew));
        }
    }
}
