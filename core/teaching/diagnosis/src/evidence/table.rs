//! Node tables as in CLUSTER NODES, built from either a simulated node or pasted text.

use hashslot_base::{NodeId, SLOT_COUNT, Slot, SlotSet};
use hashslot_node::{Health, Open, Opinion, PeerView, Role};
use hashslot_sim::step::Port;

use super::world::{Absence, Cluster, Member};

/// One node's view of the cluster, as in CLUSTER NODES. A real node is named by the port that it
/// has in a simulated copy.
#[derive(Clone, Debug)]
pub struct NodeTable {
    /// The node whose table this is.
    pub observer: Port,
    /// The entries, that of the observer among them.
    pub entries: Vec<Entry>,
    /// The slots that no entry owns.
    pub unassigned: SlotSet,
    /// The MIGRATING and IMPORTING slots: the observer's, or those of all nodes in a merged table.
    pub marks: Vec<OpenMark>,
    /// Whether entries may be missing, as in an excerpt.
    pub is_partial: bool,
    /// The observer's `cluster_state`, if it is known.
    pub health: Option<Health>,
}

/// The observer's view of one node, and what other sources say about that node.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The node id.
    pub id: NodeId,
    /// The node that has or had this id; `None` for a temporary id, as in a handshake.
    pub port: Option<Port>,
    /// The role in the observer's view.
    pub role: Role,
    /// The slots in the observer's view.
    pub slots: SlotSet,
    /// The failure flag in the observer's view.
    pub opinion: Opinion,
    /// Whether the observer has an address of the node. Without one, the flag is `noaddr`.
    pub has_address: bool,
    /// Whether the observer flags the node as failing. In pasted text, `noaddr` counts too.
    pub is_flagged: bool,
    /// Whether the node is known to answer under this id.
    pub is_up: bool,
    /// The reason why the node does not answer, if it is known.
    pub absence: Option<Absence>,
    /// The slots that the node claims for itself, if that is known.
    pub own_slots: Option<SlotSet>,
}

/// The MIGRATING or IMPORTING state of a slot at one node.
#[derive(Clone, Copy, Debug)]
pub struct OpenMark {
    /// The node at which the slot is MIGRATING or IMPORTING.
    pub node: Port,
    /// The slot.
    pub slot: Slot,
    /// The other node of the migration, if known.
    pub peer: Option<Port>,
    /// Whether `node` is the target of the move.
    pub is_importing: bool,
}

impl NodeTable {
    /// Reads the table of a simulated node.
    pub(crate) fn of_member(cluster: &Cluster, observer: Member) -> NodeTable {
        let entry = |view: PeerView| {
            let holder = cluster.holder(view.id);
            let current = holder.filter(|member| member.node().known_as() == view.id);
            let absence = current.map_or(Some(Absence::NewId), Member::absence);
            Entry {
                id: view.id,
                port: holder.map(|member| member.port),
                role: view.role,
                slots: view.slots.clone(),
                opinion: view.opinion,
                has_address: view.addr.port != 0,
                is_flagged: !matches!(view.opinion, Opinion::Ok | Opinion::Handshake),
                is_up: absence.is_none(),
                absence,
                own_slots: current.map(|member| member.node().own_slots().clone()),
            }
        };
        let entries: Vec<Entry> = observer.node().peer_views().map(entry).collect();
        // A simulated node gives each slot at most one owner, so a count usually saves the union.
        let assigned: u32 = entries.iter().map(|entry| u32::from(entry.slots.len())).sum();
        let unassigned = match assigned < u32::from(SLOT_COUNT) {
            true => {
                entries.iter().fold(SlotSet::EMPTY, |all, own| all.with(&own.slots)).complement()
            }
            false => SlotSet::EMPTY,
        };
        let mark = |(slot, open)| {
            let (Open::MigratingTo(id) | Open::ImportingFrom(id)) = open;
            let peer = Some(cluster.holder(id)?.port);
            let is_importing = matches!(open, Open::ImportingFrom(_));
            Some(OpenMark { node: observer.port, slot, peer, is_importing })
        };
        let open = observer.node().open_slots().filter(|_| observer.node().is_master());
        let marks = open.map_while(mark).collect();
        let health = Some(observer.node().health());
        NodeTable { observer: observer.port, entries, unassigned, marks, is_partial: false, health }
    }

    /// The slots that are MIGRATING or IMPORTING at any node.
    pub fn open_slots(&self) -> SlotSet {
        self.marks.iter().map(|mark| mark.slot).collect()
    }

    /// The entries with slots.
    pub fn owners(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| !entry.slots.is_empty())
    }

    /// The masters with slots: the voters of an election.
    pub fn voters(&self) -> impl Iterator<Item = &Entry> {
        self.owners().filter(|entry| entry.role == Role::Master)
    }
}

impl Entry {
    /// Whether the observer has flagged the node as PFAIL or FAIL.
    pub fn is_failing(&self) -> bool {
        matches!(self.opinion, Opinion::Pfail | Opinion::Fail)
    }
}
