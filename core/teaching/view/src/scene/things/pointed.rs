//! The things that a text can point at, so that the picture lights them.

use serde::{Deserialize, Serialize};

use super::TileState;

/// One thing of the picture. Nodes are given by their ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Pointed {
    /// The card of a node.
    Node(u16),
    /// The cable between two nodes.
    Cable(u16, u16),
    /// The tiles of one state on a node.
    Tiles(u16, TileState),
    /// The bubble with the belief of a node.
    Bubble(u16),
    /// The card of the shop.
    Shop,
    /// A part of the card of a node.
    Part(u16, CardPart),
    /// The way of a [`Delivery`](super::Delivery), from its sender to its receiver.
    Delivery(u16, u16),
}

/// A part of a node's card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CardPart {
    /// The peers that the node knows.
    Table,
    /// Its two ports.
    Doors,
    /// The votes that it has as a candidate.
    Votes,
    /// The time until it asks for votes.
    Countdown,
    /// The keys that a restart would load.
    Disk,
    /// Its replication backlog.
    Backlog,
    /// Its belief, in a ring, which has no room for bubbles.
    Belief,
}

impl Pointed {
    /// The nodes that must be in the picture for this thing.
    pub fn ports(self) -> Vec<u16> {
        use Pointed::*;
        match self {
            Node(port) | Tiles(port, _) | Bubble(port) | Part(port, _) => vec![port],
            Cable(from, to) | Delivery(from, to) => vec![from, to],
            Shop => Vec::new(),
        }
    }
}
