//! The actions that close open slots.
//!
//! The keys move before the owner changes: a source that hears of a new owner deletes the keys that
//! it still has in the slot (`clusterUpdateSlotsConfigWith` in `cluster.c`). `redis-cli --cluster
//! fix` makes the node with most keys the owner first, which Redis 8.8 and Valkey broadcast at
//! once.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Slot, SlotSet};
use hashslot_node::Open;
use hashslot_sim::step::{Port, Step};

use crate::action::{NodeAction, Operation};
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{MoveStage, Roster, SlotMove};
use crate::problem::master_lost::LostMaster;
use crate::{Action, Problem};

/// The maximum number of keys in one MIGRATE.
pub const BATCH_KEYS_MAX: usize = 100;
/// The timeout argument of MIGRATE in the repair of a simulated cluster.
const TIMEOUT_MS: u64 = 1_000;
/// The time for a heartbeat to bring a claim. By default, each node is pinged within 7.5 s.
const CLAIM_WAIT: SimDuration = SimDuration::from_secs(10);

/// The action that finishes a real cluster's slot migrations whose source and target are known;
/// `None` if there are none.
pub fn finish_in_paste(roster: &Roster) -> Option<Action> {
    let left_open = usize::from(roster.table.open_slots().len()) - roster.moves.len();
    (!roster.moves.is_empty())
        .then(|| Action::FinishMoves { moves: roster.moves.clone(), left_open })
}

/// The operations of [`Action::FinishMoves`]. Each is safe even if an earlier one has failed.
pub(crate) fn operations(moves: &[SlotMove]) -> Vec<Operation> {
    // A target refuses all keys until it knows the owner of every slot.
    let missed = moves.iter().filter(|open| open.stage == MoveStage::OwnerMissed);
    let mut operations: Vec<Operation> = missed
        .map(|open| Operation::set_slot(open.target.port, open.slot, "NODE", open.source))
        .collect();

    // A guessed owner is not written into a table. A target that closes the slot hears the truth.
    let guessed = moves.iter().filter(|open| open.stage == MoveStage::OwnerGuessed);
    let closings: Vec<Action> =
        guessed.map(|open| NodeAction::CloseSlot(open.slot).on(open.target.port)).collect();
    if !closings.is_empty() {
        operations.extend(closings.iter().flat_map(Action::operations));
        operations.push(Operation::Step(Step::Run(CLAIM_WAIT)));
    }

    for open in moves {
        let (slot, source, target) = (open.slot, open.source, open.target.port);
        if !matches!(open.stage, MoveStage::Owned | MoveStage::Released) {
            operations.push(Operation::set_slot(target, slot, "IMPORTING", source));
            operations.push(Operation::Resume(open.clone()));
        }
        if open.stage != MoveStage::Released {
            operations.push(Operation::MoveKeys(open.clone()));
        }
        operations.push(Operation::HandOver(open.clone()));
        operations.push(Operation::set_slot(source, slot, "NODE", target));
    }
    operations
}

/// Completes the move of each slot that a running master has open. A slot that is open only because
/// of old copies is emptied and closed instead.
pub(crate) fn finish_all(cluster: &Cluster) -> Vec<Action> {
    let masters = || cluster.running().filter(|member| member.node().is_master());
    let marks = masters().flat_map(|master| master.node().open_slots());
    let migrating = marks.filter(|(_, open)| matches!(open, Open::MigratingTo(_)));
    let migrating: SlotSet = migrating.map(|(slot, _)| slot).collect();

    let mut actions = Vec::new();
    let mut moves = BTreeMap::new();
    for master in masters() {
        let mut old = Vec::new();
        for (slot, open) in master.node().open_slots() {
            if !migrating.contains(slot) && cluster.old_copies.fill(master, slot) {
                old.push((slot, cluster.old_copies.in_slot(master, slot)));
                continue;
            }

            let ends = match open {
                Open::MigratingTo(id) => cluster.holder(id).map(|to| (master.port, to.port)),
                Open::ImportingFrom(id) => cluster.holder(id).map(|from| (from.port, master.port)),
            };
            if let Some(ends) = ends {
                moves.entry(slot).or_insert(ends);
            }
        }
        actions.extend((!old.is_empty()).then(|| NodeAction::DropCopies(old).on(master.port)));
    }

    let finished = moves.into_iter().map(|(slot, (from, to))| finish(cluster, slot, from, to));
    actions.extend(finished.flatten());
    actions
}

/// Completes the move of `slot` between the present masters of `source` and `target`.
pub(crate) fn finish(cluster: &Cluster, slot: Slot, source: Port, target: Port) -> Option<Action> {
    let master = |port| {
        let member = cluster.member(port)?;
        member.node().master().map_or(Some(member), |id| cluster.current(id))
    };
    Some(finish_between(cluster, slot, master(source)?, master(target)?))
}

/// The actions that finish slot imports from a failed master that a replica has replaced. A restart
/// of that master could end the outage too, but would strand the migrated keys.
pub(crate) fn after_failover(cluster: &Cluster, problem: &Problem) -> Vec<Action> {
    let Problem::MasterLost(lost) = problem else { return Vec::new() };
    let subject = cluster.member(lost.node);
    let subject = subject.filter(|&subject| has_missed_failover(cluster, subject, &lost.master));
    subject.map_or_else(Vec::new, |subject| release(cluster, subject, &lost.master.slots))
}

/// Whether `subject` has missed the failover of `lost`: it lists `lost` as the owner only of slots
/// that it has open, and another master owns them now.
pub(crate) fn has_missed_failover(cluster: &Cluster, subject: Member, lost: &LostMaster) -> bool {
    let open: SlotSet = subject.node().open_slots().map(|(slot, _)| slot).collect();
    lost.slots.without(&open).is_empty()
        && cluster.claimant(&lost.slots).is_some_and(|owner| owner.node().id() != lost.id)
}

/// The actions that clear the MIGRATING or IMPORTING state of `slots` at `subject`. If keys were
/// already imported, the migration is completed, because SETSLOT STABLE would strand them.
pub(crate) fn release(cluster: &Cluster, subject: Member, slots: &SlotSet) -> Vec<Action> {
    let (mut actions, mut owners) = (Vec::new(), Vec::new());
    for (slot, open) in subject.node().open_slots().filter(|(slot, _)| slots.contains(*slot)) {
        let has_imported = matches!(open, Open::ImportingFrom(_))
            && !subject.node().keyspace().keys_in_slot(slot, 1).is_empty()
            && !cluster.old_copies.fill(subject, slot);
        if !has_imported {
            actions.push(NodeAction::CloseSlot(slot).on(subject.port));
        } else if let Some(owner) = cluster.claimant(&[slot].into_iter().collect()) {
            owners.push(Operation::set_slot(subject.port, slot, "NODE", owner.port));
            actions.push(finish_between(cluster, slot, owner, subject));
        }
    }
    // Set all owners first: the importing node refuses keys until every slot has a live owner.
    let first_move = actions.iter_mut().find(|action| matches!(action, Action::FinishMove { .. }));
    if let Some(Action::FinishMove { operations, .. }) = first_move {
        operations.splice(..0, owners);
    }
    actions
}

fn finish_between(cluster: &Cluster, slot: Slot, source: Member, target: Member) -> Action {
    let is_owner = |member: Member| member.node().own_slots().contains(slot);
    let has_mark =
        |member: Member, mark| member.node().open_slots().any(|open| open == (slot, mark));
    let mut operations = Vec::new();
    if !is_owner(target) && !has_mark(target, Open::ImportingFrom(source.node().id())) {
        operations.push(Operation::set_slot(target.port, slot, "IMPORTING", source.port));
    }
    let old = cluster.old_copies.in_slot(target, slot);
    operations.extend(Operation::delete_imported(target.port, &old));
    if is_owner(source) && !has_mark(source, Open::MigratingTo(target.node().id())) {
        operations.push(Operation::set_slot(source.port, slot, "MIGRATING", target.port));
    }
    for batch in source.node().keyspace().keys_in_slot(slot, u64::MAX).chunks(BATCH_KEYS_MAX) {
        // Clients see the source's value of a key. A different value at the target counts as lost.
        let is_busy = batch.iter().any(|key| target.node().keyspace().get_stored(key).is_some());
        let options: &[&str] = if is_busy { &["REPLACE"] } else { &[] };
        let ends = (source.port, target.as_peer());
        operations.push(Operation::migrate(ends, TIMEOUT_MS, options, batch.iter().cloned()));
    }
    let ends = [target.port, source.port];
    operations.extend(ends.map(|node| Operation::set_slot(node, slot, "NODE", target.port)));
    Action::FinishMove { slot, operations }
}
