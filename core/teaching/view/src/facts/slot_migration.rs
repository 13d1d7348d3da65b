//! UI sentences and log lines for node events about slot and key migration.

use hashslot_base::Slot;
use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::{Fact, ImportReason, MigrationFailure};

use super::{Presenter, Reporter, counts};
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::SlotMigrating { slot, to } => sentence!(
            "slot-migrating",
            "{node} marks slot {slot} as migrating to {peer}.",
            node,
            slot,
            peer = by.name(to)
        ),
        Fact::SlotImporting { slot, from, why: ImportReason::ByCommand } => sentence!(
            "slot-importing",
            "{node} marks slot {slot} as importing from {peer}.",
            node,
            slot,
            peer = by.name(from)
        ),
        Fact::SlotImporting { slot, from, why: ImportReason::KeysFound } => sentence!(
            "slot-importing-found",
            "{node} has keys of slot {slot}, which {peer} owns, and marks it as importing.",
            node,
            slot,
            peer = by.name(from)
        ),
        Fact::SlotClosed { slot } => sentence!(
            "slot-closed",
            "{node} closes slot {slot}: it is no longer migrating or importing.",
            node,
            slot
        ),
        Fact::SlotGiven { slot, to, .. } => sentence!(
            "slot-given",
            "{node} sets {peer} as the owner of slot {slot}, by command.",
            node,
            slot,
            peer = by.name(to)
        ),
        Fact::SlotTakenForKeys { slot } => sentence!(
            "slot-taken-for-keys",
            "{node} has keys of slot {slot}, which has no owner, and takes it.",
            node,
            slot
        ),
        Fact::SlotsLeaving { count, first, to } => sentence!(
            "slots-leaving",
            "{node} begins to move {slots} to {peer}, starting with slot {slot}.",
            node,
            slots = counts::slots(count),
            slot = first,
            peer = by.name(to)
        ),
        Fact::SlotsKept { count, first, to } => sentence!(
            "slots-kept",
            "{node} stops moving {slots} to {peer}, and still owns slot {slot}.",
            node,
            slots = counts::slots(count),
            slot = first,
            peer = by.name(to)
        ),
        _ => of_migrate(fact, node),
    }
}

/// Describes a fact about the command MIGRATE.
fn of_migrate(fact: &Fact, node: &Arg) -> Sentence {
    match *fact {
        Fact::MigrationStarted { slot, to_port, count } => sentence!(
            "migration-started",
            "{node} sends {keys} of slot {slot} to {peer}, and waits.",
            node,
            slot,
            peer = Arg::Node(to_port),
            keys = counts::keys(count)
        ),
        Fact::KeysMigrated { slot, to_port, count } => sentence!(
            "keys-migrated",
            "{node} deletes {keys} of slot {slot}: {peer} has them now.",
            node,
            slot,
            peer = Arg::Node(to_port),
            keys = counts::keys(count)
        ),
        Fact::KeysCopied { slot, to_port, count } => sentence!(
            "keys-copied",
            "{node} has copied {keys} of slot {slot} to {peer}.",
            node,
            slot,
            peer = Arg::Node(to_port),
            keys = counts::keys(count)
        ),
        Fact::MigrationFailed { slot, to_port, why } => failed(node, slot, Arg::Node(to_port), why),
        ref other => unreachable!("{other:?} is no fact about moving slots"),
    }
}

fn failed(node: &Arg, slot: Slot, peer: Arg, why: MigrationFailure) -> Sentence {
    match why {
        MigrationFailure::Unreachable => sentence!(
            "migration-unreachable",
            "{node} cannot move keys of slot {slot}: it cannot reach {peer}.",
            node,
            slot,
            peer
        ),
        MigrationFailure::Silent => sentence!(
            "migration-silent",
            "{node} stops moving keys of slot {slot}: {peer} does not answer.",
            node,
            slot,
            peer
        ),
        MigrationFailure::Refused => sentence!(
            "migration-refused",
            "{peer} does not take all keys of slot {slot} from {node}.",
            node,
            slot,
            peer
        ),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::MigrationStarted { .. }
        | Fact::KeysMigrated { .. }
        | Fact::KeysCopied { .. }
        | Fact::MigrationFailed { .. } => rules::MIGRATE,
        Fact::SlotTakenForKeys { .. }
        | Fact::SlotImporting { why: ImportReason::KeysFound, .. } => rules::VERIFY,
        Fact::SlotMigrating { .. }
        | Fact::SlotImporting { .. }
        | Fact::SlotClosed { .. }
        | Fact::SlotGiven { .. }
        | Fact::SlotsLeaving { .. }
        | Fact::SlotsKept { .. } => rules::COMMAND,
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    match fact {
        Fact::SlotTakenForKeys { slot } => WARNING
            .log(format!("I have keys for unassigned slot {slot}. Taking responsibility for it.")),
        Fact::SlotImporting { slot, why: ImportReason::KeysFound, .. } => WARNING.log(format!(
            "I have keys for slot {slot}, but the slot is assigned to another node. \
             Setting it to importing state."
        )),
        _ => Vec::new(),
    }
}
