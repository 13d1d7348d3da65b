//! Atomic slot migrations, each merged from the states of its source and its target.

use hashslot_base::SlotRange;
use hashslot_node::{MigrationPhase, migration_statuses};
use hashslot_sim::actor::Process;
use serde::{Deserialize, Serialize};

use super::Context;

/// An atomic slot migration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AtomicMove {
    /// The slots that move.
    pub slots: Vec<SlotRange>,
    /// The port of the node that gives the slots away.
    pub source: u16,
    /// The port of the node that gets the slots.
    pub target: u16,
    /// The migration's phase. It counts as ended only once both source and target have ended it.
    pub phase: MigrationPhase,
    /// The number of the latest attempt, from 1.
    pub attempt: u64,
    /// Whether the migration has failed, and the target will start it again.
    pub will_retry: bool,
}

/// How long a migration is displayed after its end, in ms.
const ENDED_SHOWN_MS: u64 = 3_000;
/// How many of a node's latest migrations are read.
const READ_MAX: usize = 4;

/// Returns the running migrations; if there are none, the one that has just ended.
pub(super) fn of(context: &Context) -> Vec<AtomicMove> {
    let world = context.world;
    let mut moves: Vec<(AtomicMove, u64)> = Vec::new();
    for (_, port, server) in world.servers() {
        let is_seen = context.stage.seen_by.is_none_or(|viewer| viewer == port.number());
        if !is_seen || matches!(server.process, Process::Ended) {
            continue;
        }
        let now_ms = server.clock(world.epoch(), world.now()).millis();
        for status in migration_statuses(&server.node).take(READ_MAX) {
            // The time since the migration ended, plus 1; 0 is reserved for a running migration.
            let age_ms = status.ended_ms.map_or(0, |ended| now_ms.saturating_sub(ended) + 1);
            let ports = context.ports.get(status.source).zip(context.ports.get(status.target));
            let Some((source, target)) = ports.filter(|_| age_ms <= ENDED_SHOWN_MS) else {
                continue;
            };
            let (slots, phase, attempt) = (status.slots, status.phase, status.retries + 1);
            let will_retry = phase == MigrationPhase::Failed && age_ms == 0;
            moves.push((AtomicMove { slots, source, target, phase, attempt, will_retry }, age_ms));
        }
    }
    moves.sort_by_key(|&(_, age_ms)| age_ms);
    let running = moves.partition_point(|&(_, age_ms)| age_ms == 0);
    let mut merged: Vec<AtomicMove> = Vec::new();
    for (found, _) in moves.into_iter().take(running.max(1)) {
        let is_same = |known: &&mut AtomicMove| {
            (known.source, known.target, &known.slots) == (found.source, found.target, &found.slots)
        };
        match merged.iter_mut().find(is_same) {
            Some(known) => {
                known.phase = known.phase.max(found.phase);
                known.attempt = known.attempt.max(found.attempt);
                known.will_retry = known.phase == MigrationPhase::Failed;
            }
            None => merged.push(found),
        }
    }
    merged
}
