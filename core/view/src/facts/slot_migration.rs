//! Presentation of facts about slot and key migration.

use hashslot_base::{NodeId, Slot};
use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::{Fact, ImportReason, MigrationFailure};

use super::{Presenter, Reporter};
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let keys = |key: &str, slot: &Slot, to_port: &u16, count: &u64| {
        let say = by.say(key).with("slot", slot).with("peer", to_port);
        say.with("keys", counted(*count, "key"))
    };
    let slots = |key: &str, count: &u16, first: &Slot, to: &NodeId| {
        let say = by.say(key).with("slots", counted(u64::from(*count), "slot"));
        say.with("slot", first).with("peer", by.name(*to))
    };
    match fact {
        Fact::SlotMigrating { slot, to } => {
            by.say("slot-migrating").with("slot", slot).with("peer", by.name(*to))
        }
        Fact::SlotImporting { slot, from, why } => match why {
            ImportReason::ByCommand => by.say("slot-importing"),
            ImportReason::KeysFound => by.say("slot-importing-found"),
        }
        .with("slot", slot)
        .with("peer", by.name(*from)),
        Fact::SlotClosed { slot } => by.say("slot-closed").with("slot", slot),
        Fact::SlotGiven { slot, to, .. } => {
            by.say("slot-given").with("slot", slot).with("peer", by.name(*to))
        }
        Fact::SlotTakenForKeys { slot } => by.say("slot-taken-for-keys").with("slot", slot),
        Fact::MigrationStarted { slot, to_port, count } => {
            keys("migration-started", slot, to_port, count)
        }
        Fact::KeysMigrated { slot, to_port, count } => keys("keys-migrated", slot, to_port, count),
        Fact::KeysCopied { slot, to_port, count } => keys("keys-copied", slot, to_port, count),
        Fact::MigrationFailed { slot, to_port, why } => match why {
            MigrationFailure::Unreachable => by.say("migration-unreachable"),
            MigrationFailure::Silent => by.say("migration-silent"),
            MigrationFailure::Refused => by.say("migration-refused"),
        }
        .with("slot", slot)
        .with("peer", to_port),
        Fact::SlotsLeaving { count, first, to } => slots("slots-leaving", count, first, to),
        Fact::SlotsKept { count, first, to } => slots("slots-kept", count, first, to),
        other => unreachable!("{other:?} is no fact about moving slots"),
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
