//! `fix` for slots that have no owner, or several.

use std::cmp::Reverse;

use hashslot_base::{Slot, SlotSet};
use hashslot_store::Reply;

use super::NodeIdx;
use super::migrate::{Migration, Purpose};
use super::node::slot_ranges;
use super::request::items;
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::program::{Program, Then, words};

/// Covers one slot, given the masters that have keys in it.
type Cover = fn(&mut Program, Slot, Vec<NodeIdx>);

/// For slots with keys on no, one and several masters: the finding, the proposal and the repair.
const CASES: [(&str, &str, Cover); 3] = [
    ("no keys across the cluster", "covering with a random node", cover_with_any),
    ("keys in just one node", "covering with those nodes", cover_with_holder),
    ("keys in multiple nodes", "moving keys into a single node", cover_with_largest),
];

/// Aborts if a master is unreachable, unless the options allow that.
pub(super) fn require_all_masters(p: &mut Program, subject: &str) {
    let count = p.cluster.unreachable_masters;
    if count > 0 && !p.options.cluster.fix_with_unreachable_masters {
        p.say(format!(
            "*** Fixing {subject} with {count} unreachable masters is dangerous: redis-cli will \
             assume that slots about masters that are not reachable are not covered, and will try \
             to reassign them to the reachable nodes. This can cause data loss and is rarely what \
             you want to do. If you really want to proceed use the \
             --cluster-fix-with-unreachable-masters option."
        ));
        p.blame(FailedCheck::UnreachableMasters);
        p.abort();
    }
}

pub(super) fn cover(p: &mut Program, uncovered: &SlotSet) {
    require_all_masters(p, "slots coverage");
    p.say(">>> Fixing slots coverage...");
    p.each(uncovered.iter(), |p, slot| {
        let command = format!("CLUSTER GETKEYSINSLOT {slot} 1");
        p.query_each(p.cluster.masters(), command, move |p, replies| {
            let holders = replies.iter().filter(|(_, keys)| !items(keys).is_empty());
            p.cluster.uncovered.push((slot, holders.map(|(node, _)| *node).collect()));
        });
    });
    p.each(CASES.into_iter().enumerate(), |p, (holders, (finding, proposal, repair))| {
        let mut slots = p.cluster.uncovered.clone();
        slots.retain(|(_, nodes)| nodes.len().min(CASES.len() - 1) == holders);
        if slots.is_empty() {
            return;
        }
        let ranges = slot_ranges(&slots.iter().map(|(slot, _)| *slot).collect());
        p.say(format!("The following uncovered slots have {finding}:\n{ranges}"));
        // `--cluster-yes` does not answer these questions.
        let question = format!("Fix these slots by {proposal}? (type 'yes' to accept): ");
        p.confirm(question, move |p, is_accepted| {
            if is_accepted {
                p.cluster.is_unsound = false;
                p.each(slots.clone(), move |p, (slot, nodes)| repair(p, slot, nodes));
            }
        });
    });
}

fn cover_with_any(p: &mut Program, slot: Slot, _: Vec<NodeIdx>) {
    let masters = p.cluster.masters();
    if masters.is_empty() {
        p.blame(FailedCheck::UnreachableMasters);
        return p.fail();
    }
    let chosen = masters[p.rng.index(masters.len())];
    cover_with_holder(p, slot, vec![chosen]);
}

fn cover_with_holder(p: &mut Program, slot: Slot, holders: Vec<NodeIdx>) {
    p.say(format!(">>> Covering slot {slot} with {}", p.node(holders[0])));
    assign(p, holders[0], slot, &[]);
}

fn cover_with_largest(p: &mut Program, slot: Slot, holders: Vec<NodeIdx>) {
    with_most_keys(p, holders.clone(), slot, move |p, target| {
        p.say(format!(">>> Covering slot {slot} moving keys to {}", p.node(target)));
        let close = format!("CLUSTER SETSLOT {slot} STABLE");
        assign(p, target, slot, &[&close]);
        for &source in holders.iter().filter(|&&node| node != target) {
            for state in ["NODE", "IMPORTING"] {
                p.require(source, format!("CLUSTER SETSLOT {slot} {state} {}", p.node(target).id));
            }
            Migration { slot, source, target, purpose: Purpose::FixKeys }.run(p);
            p.require(source, &close);
        }
    });
}

/// Leaves a slot to the one of its `holders` that has the most keys.
pub(super) fn keep_one(p: &mut Program, slot: Slot, holders: Vec<NodeIdx>) {
    p.say(format!(">>> Fixing multiple owners for slot {slot}..."));
    let fix = move |p: &mut Program| {
        with_most_keys(p, holders.clone(), slot, move |p, owner| {
            p.say(format!(">>> Setting slot {slot} owner: {}", p.node(owner)));
            assign(p, owner, slot, &[]);
            let others = p.cluster.masters().into_iter().filter(|&node| node != owner);
            p.each(others, move |p, source| give_up_slot(p, slot, source, owner));
        });
    };
    p.attempt(fix, move |p, is_fixed| {
        if !is_fixed {
            p.fail_with(format!("Failed to fix multiple owners for slot {slot}"));
        }
    });
}

fn give_up_slot(p: &mut Program, slot: Slot, source: NodeIdx, target: NodeIdx) {
    p.count_keys(vec![source], slot, move |p, counts| {
        p.attempt(move |p| unassign(p, source, slot), |_, _| {});
        p.require(source, format!("CLUSTER SETSLOT {slot} node {}", p.node(target).id));
        if counts.iter().any(|(_, count)| *count > 0) {
            Migration { slot, source, target, purpose: Purpose::FixKeys }.run(p);
        }
    });
}

/// Passes on the masters that claim `slot` or have keys in it.
pub(super) fn holders(p: &mut Program, slot: Slot, then: impl Then<Vec<NodeIdx>>) {
    let others = p.cluster.matching(|it| it.is_master() && !it.slots.contains(slot));
    p.count_keys(others, slot, move |p, counts| {
        let mut holders = p.cluster.masters();
        holders.retain(|&node| !counts.contains(&(node, 0)));
        then(p, holders);
    });
}

/// Passes on the first of the `nodes` with the most keys in `slot`.
pub(super) fn with_most_keys(
    p: &mut Program,
    nodes: Vec<NodeIdx>,
    slot: Slot,
    then: impl Then<NodeIdx>,
) {
    p.count_keys(nodes, slot, move |p, counts| {
        match counts.into_iter().min_by_key(|(_, count)| Reverse(*count)) {
            Some((node, _)) => then(p, node),
            None => p.refuse(
                FailedCheck::UnreachableMasters,
                "[ERR] Can't select a slot owner. Impossible to fix.",
            ),
        }
    });
}

/// Makes `node` the owner of `slot` with a new epoch, in a transaction that includes `more`.
pub(super) fn assign(p: &mut Program, node: NodeIdx, slot: Slot, more: &[&str]) {
    p.require(node, "MULTI");
    p.require(node, format!("CLUSTER DELSLOTS {slot}"));
    p.require(node, format!("CLUSTER ADDSLOTS {slot}"));
    more.iter().for_each(|command| p.require(node, command));
    p.require(node, "CLUSTER BUMPEPOCH");
    p.query(node, words("EXEC"), move |p, replies| match items(&replies) {
        // Only ADDSLOTS must succeed.
        [_, Reply::Error(error), ..] => {
            p.blame(FailedCheck::ErrorReply { node: p.node(node).endpoint, error: error.clone() });
            p.report(node, Some(error));
            p.fail();
        }
        _ => _ = p.cluster.nodes[node].slots.insert(slot),
    });
}

/// Makes `node` forget the owner of `slot`. It is no error if it knows none.
pub(super) fn unassign(p: &mut Program, node: NodeIdx, slot: Slot) {
    p.request(node, words(format!("CLUSTER DELSLOTS {slot}")), move |p, result| {
        p.cluster.nodes[node].slots.remove(slot);
        let Err(error) = result else { return };
        p.ask_owner(node, slot, move |p, owner| {
            if owner.is_some() {
                p.report(node, error.as_deref());
                p.fail();
            }
        });
    });
}
