//! The mapping from a real cluster's `CLUSTER NODES` entries to the ports of the lesson.

use hashslot::failure::Failure;
use hashslot::real::{NodeEntry, Topology};
use hashslot_core::analysis::deploy::topology::{ClusterShape, KnownNode, canonical_order};
use hashslot_core::base::NodeId;
use hashslot_core::lesson::Stage;

use super::snapshot::Snapshot;

pub struct Layout<'a> {
    pub shape: ClusterShape,
    /// The `CLUSTER NODES` entries in the order of `shape.nodes`, excluding nodes in handshake.
    pub rows: Vec<&'a NodeEntry>,
    /// The index in `rows` of the queried node.
    pub myself: usize,
}

impl<'a> Layout<'a> {
    pub fn new(snapshot: &'a Snapshot) -> Result<Layout<'a>, Failure> {
        let table = &snapshot.view.table;
        let members: Vec<&NodeEntry> =
            table.rows.iter().filter(|row| !row.has("handshake")).collect();
        if members.len() > Stage::NODES_MAX as usize {
            return Err(Failure::usage(format!(
                "this cluster has {} nodes, and a lesson at most {}",
                members.len(),
                Stage::NODES_MAX
            )));
        }
        let known = |row: &&NodeEntry| KnownNode {
            id: row.id,
            master: row.master,
            slots: row.slots.clone(),
            has_failed: row.has("fail"),
        };
        let known: Vec<KnownNode> = members.iter().map(known).collect();
        let rows: Vec<&NodeEntry> =
            canonical_order(&known).iter().map(|seat| members[seat.known]).collect();
        let version = snapshot.release.clone().unwrap_or_default().nearest();
        Ok(Layout {
            shape: ClusterShape::new(version, snapshot.node_timeout, &known),
            myself: rows.iter().position(|row| row.has("myself")).unwrap_or(0),
            rows,
        })
    }

    pub fn index_of(&self, id: NodeId) -> Option<usize> {
        self.rows.iter().position(|row| row.id == id)
    }

    /// The indices of the rows that satisfy `filter`.
    pub fn select(&self, filter: impl Fn(&NodeEntry) -> bool) -> Vec<usize> {
        (0..self.rows.len()).filter(|&index| filter(self.rows[index])).collect()
    }

    /// Returns `(replica, master)` indices for each live replica, without `nofailover`, whose
    /// master is in FAIL and owns slots. `CLUSTER NODES` does not show why these have not failed
    /// over.
    pub fn stuck_replicas(&self) -> Vec<(usize, usize)> {
        let candidates = self.select(|row| !row.has("fail") && !row.has("nofailover"));
        let with_master = |replica: usize| {
            let master = self.shape.nodes[replica].master?;
            let row = self.rows[master];
            (row.has("fail") && !row.slots.is_empty()).then_some((replica, master))
        };
        candidates.into_iter().filter_map(with_master).collect()
    }
}

/// Returns the lesson port of the node at `index`.
pub fn port(index: usize) -> usize {
    usize::from(Stage::FIRST_PORT) + index
}

/// Returns the entries of nodes that are in handshake.
pub fn handshakes(table: &Topology) -> impl Iterator<Item = &NodeEntry> {
    table.rows.iter().filter(|row| row.has("handshake"))
}

/// A slot that a node is migrating or importing.
pub struct OpenSlot {
    pub slot: u16,
    /// `MIGRATING` or `IMPORTING`.
    pub state: &'static str,
    pub peer: NodeId,
}

/// Parses the entries `[93->-ID]` and `[93-<-ID]` of a row.
pub fn open_slots(row: &NodeEntry) -> impl Iterator<Item = OpenSlot> {
    row.moving.iter().filter_map(|text| {
        let text = text.strip_prefix('[')?.strip_suffix(']')?;
        let (arrow, state) =
            if text.contains("->-") { ("->-", "MIGRATING") } else { ("-<-", "IMPORTING") };
        let (slot, peer) = text.split_once(arrow)?;
        Some(OpenSlot { slot: slot.parse().ok()?, state, peer: NodeId::parse(peer.as_bytes())? })
    })
}
