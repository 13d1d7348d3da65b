//! The obstacles that keep a node from learning the owner of slots.

use hashslot_base::SlotSet;
use hashslot_node::Fact;

use super::barrier::{self, Traffic};
use super::{Explained, Obstacle};
use crate::evidence::Context;

/// Explains why the diagnosed node does not learn the true owner of `slots`.
pub fn unheard_claim(
    Context { cluster, subject, past }: Context,
    slots: &SlotSet,
) -> Option<Explained> {
    let Some(owner) = cluster.claimant(slots) else { return Obstacle::NoClaim.uncaused() };
    let (node, peer) = (subject.port, owner.port);
    if !subject.knows(owner) {
        let id = owner.node().id();
        let is_forgotten =
            |fact: &Fact| matches!(fact, Fact::PeerForgotten { peer } if *peer == id);
        return Some((Obstacle::UnknownOwner { node, peer }, past.fact(subject, is_forgotten)));
    }
    if let Some(barrier) = barrier::between(cluster, subject, owner, Traffic::Heartbeats) {
        return Some(barrier.explain(past));
    }
    let is_importing = subject.node().open_slots().any(|(slot, _)| slots.contains(slot));
    Obstacle::Importing { node, peer }.uncaused().filter(|_| is_importing)
}
