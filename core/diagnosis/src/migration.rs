//! Repairs of open slots.
//!
//! The keys move before the owner changes: a source that hears of a new owner deletes the keys that
//! it still has in the slot (`clusterUpdateSlotsConfigWith` in `cluster.c`).

use hashslot_base::{Addr, Slot, SlotSet, quote_arg};
use hashslot_message::Sentence;
use hashslot_node::Open;
use hashslot_sim::step::Port;

use crate::members::{Cluster, Member};
use crate::outage;
use crate::problem::{Detected, LostMaster, Problem};
use crate::repair::Action;

/// The most keys of one MIGRATE.
const BATCH_KEYS_MAX: usize = 100;

/// Completes the move of `slot` between the present masters of `source` and `target`.
pub fn finish(cluster: &Cluster, slot: Slot, source: Port, target: Port) -> Option<Action> {
    let master = |port| {
        let member = cluster.member(port)?;
        member.node().master().map_or(Some(member), |id| cluster.current(id))
    };
    Some(finish_between(slot, master(source)?, master(target)?))
}

/// Ends the imports from a lost master that a replica has replaced. A restart of that master could
/// end the outage too, but clients would still miss the keys that have moved.
pub fn after_failover(cluster: &Cluster, detected: &Detected) -> Vec<Action> {
    let Problem::MasterLost(lost) = &detected.problem else { return Vec::new() };
    let subject = cluster.member(detected.subject);
    let subject = subject.filter(|&subject| has_missed_failover(cluster, subject, lost));
    subject.map_or_else(Vec::new, |subject| release(cluster, subject, &lost.slots))
}

/// Whether `subject` counts `lost` as an owner only for open slots that another master has now.
pub fn has_missed_failover(cluster: &Cluster, subject: Member, lost: &LostMaster) -> bool {
    let open: SlotSet = subject.node().open_slots().map(|(slot, _)| slot).collect();
    lost.slots.without(&open).is_empty()
        && outage::claimant(cluster, &lost.slots).is_some_and(|owner| owner.node().id() != lost.id)
}

/// Ends the open ones of `slots` at `subject`, which ignores their owner. STABLE would strand the
/// keys that `subject` has imported, so the move of such a slot is completed.
pub fn release(cluster: &Cluster, subject: Member, slots: &SlotSet) -> Vec<Action> {
    let (mut actions, mut owners) = (Vec::new(), Vec::new());
    for (slot, open) in subject.node().open_slots().filter(|(slot, _)| slots.contains(*slot)) {
        let has_imported = matches!(open, Open::ImportingFrom(_))
            && !subject.node().keyspace().keys_in_slot(slot, 1).is_empty();
        if !has_imported {
            let command = format!("CLUSTER SETSLOT {slot} STABLE");
            actions.push(Action::command(subject, "action-close-slot", &command));
        } else if let Some(owner) = outage::claimant(cluster, &[slot].into_iter().collect()) {
            owners.push(set_slot(subject, slot, "NODE", owner));
            actions.push(finish_between(slot, owner, subject));
        }
    }
    // The subject refuses all keys until it knows the owner of every slot.
    if let Some(first) = actions.iter_mut().find(|action| action.node.is_none()) {
        first.steps.splice(..0, owners);
    }
    actions
}

fn finish_between(slot: Slot, source: Member, target: Member) -> Action {
    let is_owner = |member: Member| member.node().own_slots().contains(slot);
    let has_mark =
        |member: Member, mark| member.node().open_slots().any(|open| open == (slot, mark));
    let mut steps = Vec::new();
    if !is_owner(target) && !has_mark(target, Open::ImportingFrom(source.node().id())) {
        steps.push(set_slot(target, slot, "IMPORTING", source));
    }
    if is_owner(source) && !has_mark(source, Open::MigratingTo(target.node().id())) {
        steps.push(set_slot(source, slot, "MIGRATING", target));
    }
    let Addr { ip, port, .. } = target.addr;
    for batch in source.node().keyspace().keys_in_slot(slot, u64::MAX).chunks(BATCH_KEYS_MAX) {
        // Clients see the value of the source. If the other differs, the remedy counts it as lost.
        let is_busy = batch.iter().any(|key| target.node().keyspace().get_stored(key).is_some());
        let option = if is_busy { "REPLACE KEYS" } else { "KEYS" };
        let keys = batch.iter().map(|key| quote_arg(key)).collect::<Vec<_>>().join(" ");
        steps.push(format!("{}> MIGRATE {ip} {port} \"\" 0 1000 {option} {keys}", source.port));
    }
    steps.extend([target, source].map(|member| set_slot(member, slot, "NODE", target)));
    Action { sentence: Sentence::new("action-finish-move").with("slot", slot), node: None, steps }
}

fn set_slot(member: Member, slot: Slot, change: &str, peer: Member) -> String {
    format!("{}> CLUSTER SETSLOT {slot} {change} <id {}>", member.port, peer.port)
}
