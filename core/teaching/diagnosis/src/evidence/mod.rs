//! The evidence that detectors read. It holds observations, and no conclusions about problems.
//!
//! | evidence | from a world | from a paste |
//! |---|---|---|
//! | [`NodeTable`]: one node's view of the cluster | yes | yes |
//! | `world`, `past`, `old_copies`: processes, network, keys and the trace | yes | no |
//! | [`Roster`]: all pasted tables together, with hosts and handshakes | no | yes |

pub(crate) mod old_copies;
pub(crate) mod past;
mod roster;
mod table;
pub(crate) mod world;

use std::cell::OnceCell;

use hashslot_base::Addr;
use hashslot_sim::step::Port;

use past::Past;
pub use roster::{Handshake, MoveStage, RealNode, Roster, SlotMove};
pub use table::{Entry, NodeTable, OpenMark};
pub use world::Absence;
use world::{Cluster, Member};

/// A node, with its address in the simulator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The node's initial client port, which identifies it even after an address change.
    pub port: Port,
    /// The address at which the node listens now.
    pub addr: Addr,
}

/// The input of a detector: a simulated cluster, and the node from which it is examined.
pub(crate) struct Observation<'a> {
    pub cluster: &'a Cluster<'a>,
    pub observer: Member<'a>,
    table: OnceCell<NodeTable>,
}

/// The input for explaining a problem: the simulated cluster, its trace, and the affected node.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub cluster: &'a Cluster<'a>,
    pub subject: Member<'a>,
    pub past: &'a Past<'a>,
}

impl<'a> Observation<'a> {
    pub fn new(cluster: &'a Cluster<'a>, observer: Member<'a>) -> Observation<'a> {
        Observation { cluster, observer, table: OnceCell::new() }
    }

    /// The observer's view of the cluster, built on first use.
    pub fn table(&self) -> &NodeTable {
        self.table.get_or_init(|| NodeTable::of_member(self.cluster, self.observer))
    }
}
