//! Open slots: those that this node is about to give away, or to take.
//!
//! The problem: the keys of a slot move one by one, and until the last one has moved nobody can say
//! of the whole slot where its keys are. The idea: the owner stays the owner, and marks the slot
//! *migrating*; the node that will have it marks it *importing*. Both marks are notes that a person
//! makes at two nodes, which know nothing of each other's: no message carries them.
//!
//! The rule (Redis 7.0, `cluster.h: clusterState`; `cluster.c: clusterCloseAllSlots,
//! clusterDelNode, clusterGenNodeDescription`): the marks last until somebody closes them, or the
//! node becomes a replica, or the other node is forgotten. They are shown on this node's own line
//! of CLUSTER NODES and kept in nodes.conf; a slot with both marks shows as migrating only.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::PeerIdx;
use crate::words::Slot;

/// What an open slot is open for, and the node at the other side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open<P> {
    MigratingTo(P),
    ImportingFrom(P),
}

impl<P> Open<P> {
    /// The same, with another name for the other side.
    pub fn map<Q>(self, name: impl FnOnce(P) -> Q) -> Open<Q> {
        match self {
            Open::MigratingTo(peer) => Open::MigratingTo(name(peer)),
            Open::ImportingFrom(peer) => Open::ImportingFrom(name(peer)),
        }
    }
}

/// The marks of one node.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct OpenSlots {
    /// To whom each of these slots goes.
    pub migrating: BTreeMap<Slot, PeerIdx>,
    /// From whom each of these comes.
    pub importing: BTreeMap<Slot, PeerIdx>,
}

impl OpenSlots {
    /// Takes back every mark that names a node.
    pub fn forget(&mut self, peer: PeerIdx) {
        self.migrating.retain(|_, &mut to| to != peer);
        self.importing.retain(|_, &mut from| from != peer);
    }

    /// The nodes at the other sides.
    pub fn other_sides(&mut self) -> impl Iterator<Item = &mut PeerIdx> {
        let (migrating, importing) = (self.migrating.iter_mut(), self.importing.iter_mut());
        migrating.chain(importing).map(|(_, other)| other)
    }

    /// What is open, by slot.
    pub fn iter(&self) -> impl Iterator<Item = (Slot, Open<PeerIdx>)> + '_ {
        let importing =
            self.importing.iter().map(|(&slot, &from)| (slot, Open::ImportingFrom(from)));
        let migrating = self.migrating.iter().map(|(&slot, &to)| (slot, Open::MigratingTo(to)));
        importing.chain(migrating).collect::<BTreeMap<_, _>>().into_iter()
    }
}
