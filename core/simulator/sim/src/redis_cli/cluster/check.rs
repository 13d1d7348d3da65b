//! `check`, `info`, and the checks that `fix` repairs and other subcommands begin with.

use hashslot_base::{SLOT_COUNT, Slot, SlotSet};

use super::node::joined;
use super::request::integer;
use super::{fix_open, fix_owners, load};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::Address;
use crate::redis_cli::program::Program;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Check {
    /// Prints only the results.
    Quiet,
    /// Lists the nodes first.
    Verbose,
    /// Lists the nodes, and repairs what it finds.
    Fix,
}

pub(super) fn run(p: &mut Program, seed: &Address, how: Check) {
    load::cluster(p, seed);
    p.then(summary);
    check(p, how);
    p.then(|p| p.exit_code = p.cluster.is_unsound.into());
}

/// Prints the keys, slots and replicas of each master.
pub(super) fn summary(p: &mut Program) {
    let list = |p: &mut Program| {
        p.query_each(p.cluster.masters(), "DBSIZE", |p, sizes| {
            for (master, size) in &sizes {
                let node = p.node(*master);
                let (id, keys) = (node.id.get(..8).unwrap_or_default(), integer(size));
                let (slots, replicas) = (node.slots.len(), node.replicas);
                p.say(format!(
                    "{node} ({id}...) -> {keys} keys | {slots} slots | {replicas} slaves."
                ));
            }
            let keys: i64 = sizes.iter().map(|(_, size)| integer(size)).sum();
            p.say(format!("[OK] {keys} keys in {} masters.", sizes.len()));
            p.say(format!("{:.2} keys per slot on average.", keys as f32 / f32::from(SLOT_COUNT)));
        });
    };
    p.attempt(list, |_, _| {});
}

/// Checks the loaded cluster, and sets its `has_problems` and `is_unsound`.
pub(super) fn check(p: &mut Program, how: Check) {
    p.then(move |p| {
        p.say(format!(">>> Performing Cluster Check (using node {})", p.node(0)));
        if how != Check::Quiet {
            let entries: Vec<String> = p.cluster.nodes.iter().map(|it| it.describe("")).collect();
            p.say(entries.join("\n"));
        }
        load::agree(p, |p, is_agreed| match is_agreed {
            true => p.say("[OK] All nodes agree about slots configuration."),
            false => {
                p.blame(FailedCheck::Disagreement);
                problem(p, "[ERR] Nodes don't agree about configuration!".to_owned());
            }
        });
    });
    p.then(move |p| open_slots(p, how));
    p.then(move |p| coverage(p, how));
    if p.options.cluster.search_multiple_owners {
        p.then(move |p| multiple_owners(p, how));
    }
}

fn problem(p: &mut Program, line: String) {
    (p.cluster.has_problems, p.cluster.is_unsound) = (true, true);
    p.say(line);
}

fn open_slots(p: &mut Program, how: Check) {
    p.say(">>> Check for open slots...");
    let mut open = SlotSet::default();
    for node in p.cluster.nodes.clone() {
        let migrating: Vec<Slot> = node.migrating.iter().map(|(slot, _)| *slot).collect();
        for (state, slots) in [("migrating", &migrating), ("importing", &node.importing)] {
            if !slots.is_empty() {
                open = open.with(&slots.iter().copied().collect());
                let slots = joined(slots);
                problem(p, format!("[WARNING] Node {node} has slots in {state} state {slots}."));
            }
        }
    }
    let Some(first) = open.iter().next() else { return };
    p.blame(FailedCheck::OpenSlot(first));
    p.say(format!("[WARNING] The following slots are open: {}.", joined(open.iter())));
    if how == Check::Fix {
        p.attempt(
            move |p| p.each(open.iter(), fix_open::fix),
            |p, is_fixed| p.cluster.is_unsound = !is_fixed,
        );
    }
}

fn coverage(p: &mut Program, how: Check) {
    p.say(">>> Check slots coverage...");
    let covered = p.cluster.nodes.iter().fold(SlotSet::default(), |all, it| all.with(&it.slots));
    if covered.len() == SLOT_COUNT {
        return p.say(format!("[OK] All {SLOT_COUNT} slots covered."));
    }
    p.blame(FailedCheck::UncoveredSlots);
    problem(p, format!("[ERR] Not all {SLOT_COUNT} slots are covered by nodes.\n"));
    if how == Check::Fix {
        p.attempt(
            move |p| fix_owners::cover(p, &covered.complement()),
            |p, is_done| p.cluster.is_unsound |= !is_done,
        );
    }
}

fn multiple_owners(p: &mut Program, how: Check) {
    p.say(">>> Check for multiple slot owners...");
    let was_unsound = std::mem::take(&mut p.cluster.is_unsound);
    p.attempt(
        move |p| p.each(Slot::all(), move |p, slot| owners_of(p, slot, how)),
        move |p, is_done| {
            if is_done && !p.cluster.is_unsound {
                p.say("[OK] No multiple owners found.");
            }
            p.cluster.is_unsound |= was_unsound || !is_done;
        },
    );
}

fn owners_of(p: &mut Program, slot: Slot, how: Check) {
    fix_owners::holders(p, slot, move |p, owners| {
        if owners.len() < 2 {
            return;
        }
        p.blame(FailedCheck::SeveralOwners(slot));
        p.say(format!("[WARNING] Slot {slot} has {} owners:", owners.len()));
        owners.iter().for_each(|&owner| p.say(format!("    {}", p.node(owner))));
        match how {
            Check::Fix => fix_owners::keep_one(p, slot, owners),
            Check::Quiet | Check::Verbose => p.cluster.is_unsound = true,
        }
    });
}
