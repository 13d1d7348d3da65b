//! The roster: the nodes of a real cluster, merged from all pasted tables.

use hashslot_base::{Addr, NodeId, Slot};
use hashslot_sim::step::Port;

use super::{Entry, NodeTable, Peer};

/// The state of a real cluster, merged from all node tables that the user has pasted.
#[derive(Clone, Debug)]
pub struct Roster {
    /// The most reliable entry of each node, by ascending port. The observer of this merged table
    /// is the node with the largest pasted table.
    pub table: NodeTable,
    /// Further facts about each node, in the order of the entries of `table`.
    pub nodes: Vec<RealNode>,
    /// The node that printed each pasted table, the largest table first.
    pub observers: Vec<Port>,
    /// Whether the largest table is an excerpt.
    pub is_excerpt: bool,
    /// Whether the tables are the output of `redis-cli --cluster check`.
    pub is_check: bool,
    /// The migrations of the first few open slots, if both source and target are known.
    pub moves: Vec<SlotMove>,
    /// The entries in handshake, table by table.
    pub handshakes: Vec<Handshake>,
    /// The names of the nodes whose tables have no node in common with the cluster.
    pub outsiders: Vec<String>,
}

/// The facts about a real node that an [`Entry`] lacks.
#[derive(Clone, Debug)]
pub struct RealNode {
    /// The node's port and current address in the simulated cluster.
    pub peer: Peer,
    /// The node's simulated address before an address change; `None` if there was no change.
    pub former_addr: Option<Addr>,
    /// The master of a replica.
    pub master: Option<NodeId>,
    /// Whether the largest pasted table lists the replica's master.
    pub is_master_listed: bool,
    /// The config epoch.
    pub config_epoch: u64,
    /// The host in the node's CLUSTER NODES entry.
    pub listed_host: String,
    /// The host on which the node runs now; empty if unknown.
    pub host: String,
    /// Whether the link state in the node's CLUSTER NODES entry is `connected`.
    pub is_linked: bool,
    /// Whether the node has the flag `nofailover`.
    pub refuses_failover: bool,
    /// Whether a failover has promoted the node while its old master still claims the slots.
    pub is_promoted: bool,
    /// Whether the node has bus links to the other queried nodes, while none has a link to it.
    pub has_only_outbound_links: bool,
}

/// The unfinished move of a slot between two running masters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlotMove {
    /// The slot.
    pub slot: Slot,
    /// The master that gives the slot away.
    pub source: Port,
    /// The master that imports the slot.
    pub target: Peer,
    /// The target's view of the slot.
    pub stage: MoveStage,
    /// Whether only the target is known to have the slot open, so that its keys can be old copies.
    pub is_one_sided: bool,
    /// The key that is left at the source in the simulated cluster.
    pub sample_key: String,
}

/// The owner of a migrating slot, as the importing node sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MoveStage {
    /// The target knows that the source owns the slot.
    Importing,
    /// The target has missed a failover of the source: it ignores claims to a slot that it imports.
    OwnerMissed,
    /// Like `OwnerMissed`, but no pasted table confirms that the source owns the slot.
    OwnerGuessed,
    /// The target already owns the slot.
    Owned,
    /// The source has given up the slot, which it does only without keys. The target still imports.
    Released,
}

/// A CLUSTER NODES entry with the flag `handshake`.
#[derive(Clone, Debug)]
pub struct Handshake {
    /// The index in [`Roster::observers`] of the node whose table has the entry.
    pub table: usize,
    /// The entry's address, or else its node id.
    pub name: String,
    /// Whether the entry's link state is `connected`.
    pub is_linked: bool,
    /// The age of the entry's unanswered ping; 0 if none is pending.
    pub silence_ms: u64,
    /// A known node at the same address that is flagged as failing or `noaddr`, if any.
    pub listed_as: Option<Port>,
}

impl Roster {
    /// The node that printed the largest pasted table.
    pub fn myself(&self) -> Port {
        self.table.observer
    }

    /// Each node with its entry.
    pub fn all(&self) -> impl Iterator<Item = (&RealNode, &Entry)> {
        self.nodes.iter().zip(&self.table.entries)
    }

    /// The nodes that satisfy `filter`, by ascending port.
    pub fn select(&self, filter: impl Fn(&RealNode, &Entry) -> bool) -> Vec<Port> {
        self.all()
            .filter(|(node, entry)| filter(node, entry))
            .map(|(node, _)| node.peer.port)
            .collect()
    }

    /// The facts about the node at `port`, which must be in the roster.
    pub fn node(&self, port: Port) -> &RealNode {
        &self.nodes[self.index(port)]
    }

    /// The entry of the node at `port`, which must be in the roster.
    pub fn entry(&self, port: Port) -> &Entry {
        &self.table.entries[self.index(port)]
    }

    /// The replicas of the node at `master`.
    pub fn replicas_of(&self, master: Port) -> Vec<Port> {
        let id = self.entry(master).id;
        self.select(|node, _| node.master == Some(id))
    }

    fn index(&self, port: Port) -> usize {
        let found = self.nodes.binary_search_by_key(&port, |node| node.peer.port);
        found.expect("problems name only nodes of the roster")
    }
}
