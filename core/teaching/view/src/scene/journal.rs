//! An index of the events that a scene reads, so that no frame scans the whole trace.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{ActorId, NodeId, Slot};
use hashslot_node::{Fact, Reassignment, Work};
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::step::Step;

use super::slot_cache::map_in;
use crate::mesh::news;

/// An index of trace positions, in ascending order, that grows with the trace.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// The positions of client events, and of steps other than waits.
    pub(super) calls: Vec<usize>,
    /// The positions of process lifecycle events, and of facts about failures, elections, resyncs
    /// and role changes.
    pub(super) facts: Vec<usize>,
    /// The positions of the events by which news begins or reaches a node.
    pub(crate) news: Vec<usize>,
    /// The positions of the replies to CLUSTER SLOTS.
    pub(super) slot_maps: Vec<usize>,
    /// Every change of a node's master. Kept when the trace is trimmed.
    pub(super) master_changes: Vec<MasterChange>,
    /// The trace position at which each node first became known to a peer. Kept when the trace is
    /// trimmed, as are `founders` and `former_owners`.
    pub(super) joins: BTreeMap<NodeId, usize>,
    /// The nodes that took unassigned slots, as the masters of a new cluster do.
    pub(super) founders: BTreeSet<ActorId>,
    /// The former owners of each slot, with the position at which SETSLOT NODE replaced them.
    pub(super) former_owners: BTreeMap<Slot, Vec<(usize, NodeId)>>,
}

/// A record of a node becoming the replica of `master`.
#[derive(Clone, Copy, Debug)]
pub(super) struct MasterChange {
    pub position: usize,
    pub replica: ActorId,
    pub master: NodeId,
}

impl Journal {
    pub fn add(&mut self, position: usize, event: &Event) {
        if news::is_relevant(event) {
            self.news.push(position);
        }
        match &event.kind {
            EventKind::Step(step) if !matches!(**step, Step::Run(_) | Step::RunUntil { .. }) => {
                self.calls.push(position);
            }
            EventKind::Client(note) if !is_of_workload(note) => {
                self.calls.push(position);
                self.slot_maps.extend(map_in(event).map(|_| position));
            }
            EventKind::Life(_) => self.facts.push(position),
            EventKind::Fact(fact) => {
                if is_indexed(fact) {
                    self.facts.push(position);
                }
                let replica = event.id.owner;
                let adoption =
                    new_master(fact).map(|master| MasterChange { position, replica, master });
                self.master_changes.extend(adoption);
                self.add_ownership(position, event.id.owner, fact);
            }
            _ => {}
        }
    }

    fn add_ownership(&mut self, position: usize, node: ActorId, fact: &Fact) {
        match *fact {
            Fact::PeerLearned { peer, .. } => _ = self.joins.entry(peer).or_insert(position),
            Fact::SlotsAssigned { .. } => _ = self.founders.insert(node),
            Fact::SlotGiven { slot, from: Some(from), to } if from != to => {
                // SETSLOT NODE is sent to every master, so record each change of owner only once.
                let owners = self.former_owners.entry(slot).or_default();
                if owners.last().is_none_or(|&(_, last)| last != from) {
                    owners.push((position, from));
                }
            }
            _ => {}
        }
    }

    /// Drops the positions before `start`.
    pub fn trim(&mut self, start: usize) {
        for positions in [&mut self.calls, &mut self.facts, &mut self.slot_maps, &mut self.news] {
            positions.drain(..positions.partition_point(|&at| at < start));
        }
    }
}

fn is_of_workload(note: &ClientNote) -> bool {
    matches!(
        note,
        ClientNote::WriteAcknowledged { .. }
            | ClientNote::ReadAnswered { .. }
            | ClientNote::NotAcknowledged { .. }
    )
}

fn new_master(fact: &Fact) -> Option<NodeId> {
    match fact {
        Fact::BecameReplica { of, .. } => Some(*of),
        Fact::Reassigned { how: Reassignment::Follows(addr), .. } => Some(NodeId::at(*addr)),
        _ => None,
    }
}

fn is_indexed(fact: &Fact) -> bool {
    matches!(
        fact,
        Fact::PfailSet { .. }
            | Fact::PfailCleared { .. }
            | Fact::FailSet { .. }
            | Fact::FailAssumed { .. }
            | Fact::FailCleared { .. }
            | Fact::ElectionScheduled { .. }
            | Fact::ElectionImpossible { .. }
            | Fact::ElectionStarted { .. }
            | Fact::ElectionExpired { .. }
            | Fact::ElectionWon { .. }
            | Fact::DecidedAlone { .. }
            | Fact::VoteGranted { .. }
            | Fact::VoteRefused { .. }
            | Fact::VoteReceived { .. }
            | Fact::FailoverTimedOut { .. }
            | Fact::BecameMaster { .. }
            | Fact::BecameReplica { .. }
            | Fact::ReplicaLost { .. }
            | Fact::FullSyncStarted { .. }
            | Fact::Work(Work::ReplicaOverflowed { .. })
            | Fact::FullSyncDone { .. }
            | Fact::PartialSyncGranted { .. }
            | Fact::PartialSyncDone { .. }
            | Fact::PeerForgotten { .. }
            | Fact::Reassigned { .. }
            | Fact::Alert(_)
    )
}
