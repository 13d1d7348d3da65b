//! `fix` for an open slot: finds its owner, and completes or cancels the migration.

use hashslot_base::Slot;

use super::migrate::{Migration, Purpose};
use super::node::joined;
use super::request::items;
use super::{NodeIdx, fix_owners};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::program::{Program, words};

/// What is known about an open slot.
#[derive(Clone)]
struct OpenSlot {
    slot: Slot,
    /// The masters that claim the slot or have keys in it.
    holders: Vec<NodeIdx>,
    migrating: Vec<NodeIdx>,
    /// The masters that import the slot, or have keys in it without a reason.
    importing: Vec<NodeIdx>,
}

pub(super) fn fix(p: &mut Program, slot: Slot) {
    fix_owners::require_all_masters(p, "open slots");
    p.say(format!(">>> Fixing open slot {slot}"));
    fix_owners::holders(p, slot, move |p, holders| {
        for &node in &holders {
            if !p.node(node).slots.contains(slot) {
                let node = p.node(node);
                p.say(format!("*** Found keys about slot {slot} in non-owner node {node}!"));
            }
        }
        survey(p, slot, holders);
    });
}

fn survey(p: &mut Program, slot: Slot, holders: Vec<NodeIdx>) {
    let migrating = p.cluster.matching(|it| it.is_master() && it.migrates(slot).is_some());
    let importing = p.cluster.matching(|it| {
        it.is_master() && it.migrates(slot).is_none() && it.importing.contains(&slot)
    });
    let mut others = p.cluster.masters();
    others.retain(|it| !migrating.contains(it) && !importing.contains(it) && holders != [*it]);
    let found = OpenSlot { slot, holders, migrating, importing };
    p.count_keys(others, slot, move |p, counts| {
        let mut open = found.clone();
        for (node, _) in counts.into_iter().filter(|(_, count)| *count > 0) {
            p.say(format!("*** Found keys about slot {slot} in node {}!", p.node(node)));
            open.importing.push(node);
        }
        open.importing.sort();
        for (state, nodes) in [("migrating", &open.migrating), ("importing", &open.importing)] {
            if !nodes.is_empty() {
                p.say(format!("Set as {state} in: {}", listed(p, nodes)));
            }
        }
        match open.holders[..] {
            [owner] => open.resolve(p, owner),
            _ => open.choose_owner(p),
        }
    });
}

fn listed(p: &Program, nodes: &[NodeIdx]) -> String {
    joined(nodes.iter().map(|&node| p.node(node)))
}

impl OpenSlot {
    /// Makes the master with the most keys the owner, and lets all other holders import the slot.
    fn choose_owner(self, p: &mut Program) {
        let slot = self.slot;
        p.say(">>> No single clear owner for the slot, selecting an owner by # of keys...");
        fix_owners::with_most_keys(p, p.cluster.masters(), slot, move |p, owner| {
            p.say(format!("*** Configuring {} as the slot owner", p.node(owner)));
            close(p, owner, slot);
            fix_owners::assign(p, owner, slot, &[]);
            let mut open = self.clone();
            let is_other = |node: &NodeIdx| *node != owner && !self.holders.contains(node);
            open.migrating.retain(is_other);
            open.importing.retain(is_other);
            for &node in self.holders.iter().filter(|&&node| node != owner) {
                fix_owners::unassign(p, node, slot);
                for state in ["node", "importing"] {
                    p.require(node, format!("CLUSTER SETSLOT {slot} {state} {}", p.node(owner).id));
                }
                open.importing.push(node);
            }
            p.then(move |p| open.resolve(p, owner));
        });
    }

    fn resolve(&self, p: &mut Program, owner: NodeIdx) {
        let slot = self.slot;
        match (&self.migrating[..], &self.importing[..]) {
            (&[source], &[target]) => {
                let (from, to) = (p.node(source), p.node(target));
                p.say(format!(">>> Case 1: Moving slot {slot} from {from} to {to}"));
                Migration { slot, source, target, purpose: Purpose::Fix }.run(p);
            }
            ([], [_, ..]) => self.return_keys(p, owner),
            (&[source], [_, ..]) => self.clone().resolve_several_targets(p, source, owner),
            (&[source], []) if source == owner => close_source(p, source, slot),
            (&[source], []) => {
                let open = self.clone();
                let command = words(format!("CLUSTER GETKEYSINSLOT {slot} 10"));
                p.query(source, command, move |p, keys| match items(&keys) {
                    [] => close_source(p, source, slot),
                    _ => open.give_up(p, owner),
                });
            }
            _ => self.give_up(p, owner),
        }
    }

    /// Moves the keys of the importing nodes to the owner.
    fn return_keys(&self, p: &mut Program, owner: NodeIdx) {
        let (slot, name) = (self.slot, p.node(owner));
        p.say(format!(">>> Case 2: Moving all the {slot} slot keys to its owner {name}"));
        for &source in self.importing.iter().filter(|&&node| node != owner) {
            Migration { slot, source, target: owner, purpose: Purpose::FixKeys }.run(p);
            p.say(format!(">>> Setting {slot} as STABLE in {}", p.node(source)));
            close(p, source, slot);
        }
        for node in p.cluster.masters().into_iter().filter(|&node| node != owner) {
            p.require(node, format!("CLUSTER SETSLOT {slot} NODE {}", p.node(owner).id));
        }
    }

    /// Handles several importing nodes, which is possible only while none of them has keys.
    fn resolve_several_targets(self, p: &mut Program, source: NodeIdx, owner: NodeIdx) {
        let slot = self.slot;
        p.count_keys(self.importing.clone(), slot, move |p, counts| {
            if counts.iter().any(|(_, count)| *count > 0) {
                return self.give_up(p, owner);
            }
            let named = p.node(source).migrates(slot).and_then(|id| p.cluster.find(id));
            let target = named.filter(|node| self.importing.contains(node));
            if let Some(target) = target {
                p.say(format!(
                    ">>> Case 3: Moving slot {slot} from {} to {} and closing it on all the other \
                     importing nodes.",
                    p.node(source),
                    p.node(target)
                ));
                Migration { slot, source, target, purpose: Purpose::Fix }.run(p);
            } else {
                p.say(format!(
                    ">>> Case 3: Closing slot {slot} on both migrating and importing nodes."
                ));
                close(p, source, slot);
            }
            let others = self.importing.iter().filter(|&&node| Some(node) != target);
            others.for_each(|&node| close(p, node, slot));
        });
    }

    fn give_up(&self, p: &mut Program, owner: NodeIdx) {
        p.blame(FailedCheck::UnfixableSlot(self.slot));
        p.fail_with(format!(
            "[ERR] Sorry, redis-cli can't fix this slot yet (work in progress). Slot is set as \
             migrating in {}, as importing in {}, owner is {}",
            listed(p, &self.migrating),
            listed(p, &self.importing),
            p.node(owner)
        ));
    }
}

fn close_source(p: &mut Program, source: NodeIdx, slot: Slot) {
    p.say(format!(">>> Case 4: Closing slot {slot} on {}", p.node(source)));
    close(p, source, slot);
}

fn close(p: &mut Program, node: NodeIdx, slot: Slot) {
    p.require(node, format!("CLUSTER SETSLOT {slot} STABLE"));
}
