//! The repair of open slots: move the remaining keys, and only then change the owner.
//!
//! `redis-cli --cluster fix` makes the node with most keys the owner first. Redis 8.8 and Valkey
//! broadcast that at once, and the source then deletes the keys that it still has.

use hashslot_base::SlotSet;
use hashslot_message::Sentence;
use hashslot_message::compat::counted;

use super::wording::slot_list;
use super::{Draft, Plan, about, shell, trial};
use crate::case::Case;
use crate::copy::layout::{Layout, port};
use crate::copy::migrations::{self, MIGRATIONS_MAX, Migration, SampleKeys, Stage};
use crate::nodes::client_port;
use crate::report::Severity;

/// The keys of one MIGRATE, and its timeout.
const BATCH_KEYS: usize = 100;
const MIGRATE_TIMEOUT_MS: u64 = 5_000;

/// One command of the repair, or the loop that moves the keys.
enum Command {
    /// `CLUSTER SETSLOT` with this subcommand, at the first node and with the id of the second.
    SetSlot(&'static str, usize, usize),
    MoveKeys,
    /// Makes the target the owner, if the source still owns the slot and has no keys left.
    HandOver,
}

/// Finishes the moves of the first open slots; `None` if the text shows both ends of none.
pub fn plan(case: &Case) -> Option<Plan> {
    let (layout, open) = (&case.layout, migrations::open_slots(&case.layout));
    let first = open.iter().take(MIGRATIONS_MAX);
    let migrations: Vec<Migration> =
        first.filter_map(|slot| migrations::of(layout, slot)).collect();
    let slots: SlotSet = migrations.iter().map(|migration| migration.slot).collect();
    let mut actions = vec![
        Sentence::new("action-finish-move").with("slots", slot_list(&slots)),
        Sentence::new("action-migrate-errors"),
    ];
    let rest = open.without(&slots).len().into();
    actions.extend(
        (rest > 0)
            .then(|| Sentence::new("action-more-moves").with("rest", counted(rest, "open slot"))),
    );
    let mut steps: Vec<String> =
        commands(&migrations).map(|command| step(layout, command)).collect();
    steps.push("$ run 5s".to_owned());
    // The copy lacks an open slot whose other end is unknown.
    let is_copied = migrations::marks(layout).all(|(_, open)| open.peer.is_some());
    (!migrations.is_empty()).then(|| Plan {
        is_tried: is_copied && trial::heals(case, &steps),
        actions,
        steps,
        migrations,
    })
}

/// Corrects an outage that only consists of slots whose target has missed a failover of the source.
pub fn explain(case: &Case, draft: &mut Draft) {
    let layout = &case.layout;
    let missed =
        |slot| migrations::of(layout, slot).filter(|found| found.stage == Stage::OwnerMissed);
    let is_open = draft.slots.without(&migrations::open_slots(layout)).is_empty();
    if draft.severity != Severity::Outage || !is_open {
        return;
    }
    let found: Option<Vec<Migration>> =
        draft.slots.iter().take(MIGRATIONS_MAX).map(missed).collect();
    if let Some(&Migration { source, target, .. }) = found.as_deref().and_then(<[_]>::first) {
        draft.cause = Some(about("obstacle-importing", target, source));
        (draft.plan, draft.advice) = (plan(case), None);
    }
}

/// Postpones CLUSTER FORGET for a node that a mark names: it would delete the mark, and strand the
/// keys that have moved.
pub fn keep_marks(case: &Case, draft: &mut Draft) {
    let layout = &case.layout;
    let is_named = |&&node: &&usize| {
        migrations::marks(layout).any(|(_, open)| open.peer == Some(layout.row(node).id))
    };
    let named = draft.nodes.first().into_iter().chain(&draft.others).find(is_named);
    if let (Some(&node), "problem-absent" | "problem-old-id") = (named, &*draft.problem.key) {
        draft.plan.take_if(|plan| plan.actions.iter().any(|action| action.key == "action-forget"));
        draft.advice = Some(about("advice-move-first", draft.subject, node));
    }
}

/// The repair as lines for a shell; `None` if a node has no address. Each line is safe to run even
/// if an earlier one has failed.
pub fn shell_lines(layout: &Layout, migrations: &[Migration]) -> Option<Vec<String>> {
    commands(migrations).map(|command| shell_line(layout, command)).collect()
}

fn commands(migrations: &[Migration]) -> impl Iterator<Item = (Migration, Command)> {
    // A target refuses all keys until it knows the owner of every slot.
    let missed = migrations.iter().filter(|migration| migration.stage == Stage::OwnerMissed);
    let owners =
        missed.map(|&missed| (missed, Command::SetSlot("NODE", missed.target, missed.source)));
    owners.chain(migrations.iter().flat_map(|&migration| {
        let Migration { source, target, stage, .. } = migration;
        let marks = [
            Command::SetSlot("IMPORTING", target, source),
            Command::SetSlot("MIGRATING", source, target),
        ];
        let rest = [Command::MoveKeys, Command::HandOver, Command::SetSlot("NODE", source, target)];
        let marks = marks.into_iter().filter(move |_| stage != Stage::Owned);
        marks.chain(rest).map(move |command| (migration, command))
    }))
}

fn step(layout: &Layout, (migration, command): (Migration, Command)) -> String {
    let Migration { slot, source, target, .. } = migration;
    let set_slot = |change, node, peer| {
        format!("{}> CLUSTER SETSLOT {slot} {change} <id {}>", port(node), port(peer))
    };
    match command {
        Command::SetSlot(change, node, peer) => set_slot(change, node, peer),
        Command::HandOver => set_slot("NODE", target, target),
        Command::MoveKeys => {
            let (address, key) = (layout.last_address(target), SampleKeys::of(slot).left);
            let (from, ip, port) = (port(source), address.ip(), address.port());
            format!("{from}> MIGRATE {ip} {port} \"\" 0 {MIGRATE_TIMEOUT_MS} KEYS {key}")
        }
    }
}

fn shell_line(layout: &Layout, (migration, command): (Migration, Command)) -> Option<String> {
    let Migration { slot, source, target, .. } = migration;
    let cli = |node: usize| shell::redis_cli(&layout.members[node], []);
    let set_slot = |change: &str, node, peer| {
        Some(format!("{} CLUSTER SETSLOT {slot} {change} {}", cli(node)?, layout.row(peer).id))
    };
    let from = cli(source)?;
    match command {
        Command::SetSlot(change, node, peer) => set_slot(change, node, peer),
        // The slot may have moved on since the text was taken, and its present owner would delete
        // its keys. Only the owner accepts MIGRATING.
        Command::HandOver => {
            let is_owner = match migration.stage {
                Stage::Owned => String::new(),
                _ => format!("[ \"$({})\" = OK ] && ", set_slot("MIGRATING", source, target)?),
            };
            Some(format!(
                "{is_owner}[ \"$({from} CLUSTER COUNTKEYSINSLOT {slot})\" = 0 ] && {}",
                set_slot("NODE", target, target)?
            ))
        }
        // `--no-raw` quotes the keys as redis-cli reads them again, whatever their bytes.
        Command::MoveKeys => {
            let member = &layout.members[target];
            let host = shell::word(Some(member.host()).filter(|host| !host.is_empty())?);
            Some(format!(
                "while keys=$({from} --no-raw CLUSTER GETKEYSINSLOT {slot} {BATCH_KEYS} \
                 | sed -n 's/^ *[0-9]*) //p' | tr '\\n' ' '); [ -n \"$keys\" ]; do \
                 printf 'MIGRATE %s {} \"\" 0 {MIGRATE_TIMEOUT_MS} KEYS %s\\n' {host} \"$keys\" \
                 | {from} | grep -vx -e OK -e NOKEY && break; done",
                client_port(member.process())
            ))
        }
    }
}
