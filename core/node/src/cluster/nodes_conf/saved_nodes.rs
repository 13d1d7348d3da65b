//! The node entries of nodes.conf, updated incrementally.
//!
//! While a large cluster forms, each node saves its file thousands of times, and only a few entries
//! change each time. So entries are stored by peer index and only dirty ones are rewritten; if just
//! the ping and pong times changed, only those are copied.

use super::Saved;
use crate::cluster::peers::{MYSELF, PeerIdx, Peers};

/// The number of rows by which the storage grows at a time.
const ROWS_AT_ONCE: usize = 8;

#[derive(Clone, Debug, Default)]
pub(super) struct Kept {
    /// The peer indices in file order, including nodes in handshake.
    order: Vec<PeerIdx>,
    /// The entries by peer index; `None` for nodes in handshake.
    rows: Vec<Option<Saved>>,
}

impl Kept {
    /// Appends a node parsed from a file.
    pub(super) fn push(&mut self, saved: Saved) {
        self.order.push(PeerIdx::of_row(self.rows.len()));
        self.rows.push(Some(saved));
    }

    /// Moves the node at this position to the front.
    pub(super) fn bring_to_front(&mut self, place: usize) {
        self.order[..=place].rotate_right(1);
    }

    /// Iterates over the saved nodes in file order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Saved> {
        self.order.iter().filter_map(|index| self.rows[index.row()].as_ref())
    }

    /// Copies the changes in the peer table since the last save.
    pub(super) fn update(&mut self, peers: &Peers) {
        if self.rows.len() < peers.rows() {
            // Avoid doubling: rows are large, and a cluster of a thousand has a million of them.
            self.rows.reserve_exact(peers.rows().next_multiple_of(ROWS_AT_ONCE) - self.rows.len());
            self.rows.resize(peers.rows(), None);
        }
        for index in peers.aged() {
            if let Some(saved) = &mut self.rows[index.row()] {
                saved.ping_sent_ms = peers[index].ping_sent_ms;
                saved.pong_received_ms = peers[index].pong_received_ms;
            }
        }
        for index in peers.changed() {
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
        self.rows[index.row()] = is_kept.then(|| Saved::of(peers, index));
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Addr, ConnId, Dice, NodeId, Slot};

    use super::*;
    use crate::cluster::peers::{Cold, Flags, Peer};

    fn stranger(dice: &mut Dice) -> Peer {
        let flags = [Flags::MASTER, Flags::REPLICA, Flags::HANDSHAKE][dice.below(3) as usize];
        Peer::new(NodeId::random(dice), Addr::loopback(dice.below(9_999) as u16), flags)
    }

    /// Applies a random change to the peer table: adds, removes or modifies a node.
    fn change(peers: &mut Peers, dice: &mut Dice) {
        let mut any = || peers.indices()[dice.below(peers.len() as u64) as usize];
        let (index, other) = (any(), any());
        let number = dice.below(1_000);
        match dice.below(14) {
            0 | 1 if peers.len() < 40 => {
                let peer = stranger(dice);
                peers.add(peer, Cold::new(number));
            }
            2 if index != MYSELF => peers.remove(index),
            3 => peers.rename(index, NodeId::random(dice)),
            4 => peers.set_master(index, (index != other).then_some(other)),
            5 => peers.set_master(index, None),
            6 => peers.ping(index, number),
            7 => peers.pong(index, number),
            8 => peers.refresh(index, number),
            9 => peers.cold_mut(index).config_epoch = number,
            10 => peers[index].flags = stranger(dice).flags,
            11 => peers[index].link = number.is_multiple_of(2).then_some(ConnId(1)),
            12 => peers.add_slot(index, Slot::new(number).expect("a slot")),
            13 => peers.remove_slot(index, Slot::new(number).expect("a slot")),
            _ => {}
        }
    }

    fn text(kept: &Kept) -> Vec<String> {
        kept.iter().map(|saved| format!("{saved:?}")).collect()
    }

    #[test]
    fn what_is_brought_up_to_date_is_as_if_it_were_written_anew() {
        let mut dice = Dice::new(11, "kept", 0);
        let mut peers = Peers::new(stranger(&mut dice), Cold::new(0));
        let mut kept = Kept::default();
        for _ in 0..20_000 {
            change(&mut peers, &mut dice);
            if dice.below(4) > 0 {
                continue;
            }
            kept.update(&peers);
            peers.all_kept();
            let (mut anew, mut all) = (Kept::default(), peers.clone());
            for &index in peers.indices() {
                all.cold_mut(index);
            }
            anew.update(&all);
            assert_eq!(text(&kept), text(&anew));
        }
    }
}
