//! Open slots: those that this node is migrating or importing.
//!
//! The problem: the keys of a slot move one by one, so until the last has moved, no single node has
//! them all. The idea: the owner stays the owner and marks the slot *migrating*; the target marks
//! it *importing*. An operator sets both marks, and each is local to its node: no message carries
//! them.
//!
//! The rule (Redis 7.0, `cluster.h: clusterState`; `cluster.c: clusterCloseAllSlots,
//! clusterDelNode, clusterGenNodeDescription`): the marks last until a command clears them, the
//! node becomes a replica, or the other node is forgotten. They are shown on this node's own line
//! of CLUSTER NODES and saved in nodes.conf; a slot with both marks shows as migrating only.

use std::collections::BTreeMap;

use hashslot_base::Slot;
use serde::{Deserialize, Serialize};

use super::PeerIdx;

/// The migration state of an open slot; `P` identifies the other node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open<P> {
    /// The slot is migrating to this target node.
    MigratingTo(P),
    /// The slot is being imported from this source node.
    ImportingFrom(P),
}

impl<P> Open<P> {
    /// Maps the identifier of the other node.
    pub fn map<Q>(self, name: impl FnOnce(P) -> Q) -> Open<Q> {
        match self {
            Open::MigratingTo(peer) => Open::MigratingTo(name(peer)),
            Open::ImportingFrom(peer) => Open::ImportingFrom(name(peer)),
        }
    }
}

/// The slots that one node is migrating or importing.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct OpenSlots {
    /// The target of each migrating slot (`migrating_slots_to`).
    pub migrating: BTreeMap<Slot, PeerIdx>,
    /// The source of each importing slot (`importing_slots_from`).
    pub importing: BTreeMap<Slot, PeerIdx>,
}

impl OpenSlots {
    /// Closes all slots that are migrating to or importing from `peer`.
    pub fn forget(&mut self, peer: PeerIdx) {
        self.migrating.retain(|_, &mut to| to != peer);
        self.importing.retain(|_, &mut from| from != peer);
    }

    /// The target or source node of every open slot, mutably.
    pub fn peers_mut(&mut self) -> impl Iterator<Item = &mut PeerIdx> {
        let (migrating, importing) = (self.migrating.iter_mut(), self.importing.iter_mut());
        migrating.chain(importing).map(|(_, other)| other)
    }

    /// Iterates over the open slots in ascending order. Migrating wins if a slot has both marks.
    pub fn iter(&self) -> impl Iterator<Item = (Slot, Open<PeerIdx>)> + '_ {
        let importing =
            self.importing.iter().map(|(&slot, &from)| (slot, Open::ImportingFrom(from)));
        let migrating = self.migrating.iter().map(|(&slot, &to)| (slot, Open::MigratingTo(to)));

        // Collecting would sort a vector first, which costs more than the usual one or two slots.
        let mut all = BTreeMap::new();
        all.extend(importing.chain(migrating));
        all.into_iter()
    }
}
