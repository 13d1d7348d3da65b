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
}
