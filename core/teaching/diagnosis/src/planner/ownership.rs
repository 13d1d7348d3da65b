//! The actions that give slots an owner, or make a node learn of it.

use hashslot_base::SlotSet;

use crate::Action;
use crate::action::NodeAction;
use crate::evidence::world::{Cluster, Member};
use crate::planner::migration;

/// Makes `subject` learn the owner of `slots`, or gives them one if no node claims them.
pub fn find_owner(cluster: &Cluster, subject: Member, slots: &SlotSet) -> Vec<Action> {
    let unclaimed =
        cluster.everyone().fold(slots.clone(), |left, node| left.without(node.node().own_slots()));
    let Some(owner) = cluster.claimant(&slots.without(&unclaimed)) else {
        return Vec::from_iter(assign(cluster, subject, unclaimed));
    };
    if !subject.knows(owner) || !owner.knows(subject) {
        return vec![NodeAction::Meet(owner.as_peer()).on(subject.port)];
    }
    migration::release(cluster, subject, slots)
}

/// Assigns slots that nobody claims, preferably to the master that has their keys.
fn assign(cluster: &Cluster, subject: Member, slots: SlotSet) -> Option<Action> {
    let first = slots.iter().next()?;
    let believed = cluster.running().find_map(|member| member.node().owner_of(first));
    let rank = |master: &Member| {
        let used = master.node().keyspace().used_slots().filter(|&slot| slots.contains(slot));
        (used.count(), Some(master.node().id()) == believed, master.port == subject.port)
    };
    let owner = cluster.running().filter(|member| member.node().is_master()).max_by_key(rank)?;
    let bound = slots.iter().filter(|&slot| owner.node().owner_of(slot).is_some()).collect();
    Some(NodeAction::Assign { slots, bound }.on(owner.port))
}
