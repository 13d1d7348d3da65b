//! The rows of the source and the target of an atomic slot migration.

use hashslot_message::{Arg, message};
use hashslot_view::scene::{AtomicMove, MigrationPhase};
use hashslot_view::{NodeOnStage, ProcessStatus};

use super::{Row, Tone};
use crate::Sources;
use crate::units::slots_name;

/// The migration rows of `node`. They are shown regardless of the active layers.
pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    let moves = sources.scene.moves.iter().filter(|_| node.truth != ProcessStatus::Gone);
    // Hide the source node's row during a question about its keys: it would reveal the answer.
    let is_shown = |migration: &&AtomicMove| {
        migration.source != node.port || sources.cover_of(node.port).is_none()
    };
    moves.filter(is_shown).flat_map(|migration| rows_of(migration, node.port)).collect()
}

fn rows_of(migration: &AtomicMove, port: u16) -> Vec<Row> {
    use MigrationPhase::{Cancelled, Copying, Done, Failed, Handover, Starting};
    let (slots, is_target) = (slots_name(&migration.slots), port == migration.target);
    let target = Arg::Node(migration.target);
    let (tone, text, short) = match (migration.phase, is_target) {
        _ if !is_target && port != migration.source => return Vec::new(),
        (Starting, false) => return Vec::new(),
        (Starting | Copying | Handover, true) => {
            (Tone::Own, message!("atomic import of {slots}", slots), message!("imports"))
        }
        (Copying, false) => {
            (Tone::Own, message!("sends {slots} to {target}", slots, target), message!("sends"))
        }
        (Handover, false) => {
            (Tone::Own, message!("hands {slots} over", slots), message!("handover"))
        }
        (Done, true) => {
            (Tone::Good, message!("got {slots} with all keys", slots), message!("imported"))
        }
        (Done, false) => {
            (Tone::Plain, message!("gave {slots} away", slots), message!("handed over"))
        }
        (Failed, true) => {
            (Tone::Bad, message!("import of {slots} failed", slots), message!("task failed"))
        }
        (Cancelled, true) => (Tone::Plain, message!("import cancelled"), message!("cancelled")),
        (Failed | Cancelled, false) => {
            (Tone::Plain, message!("keeps {slots}", slots), message!("keeps it"))
        }
    };
    let is_retry = migration.will_retry || migration.attempt > 1 && migration.phase > Done;
    let retry = (is_target && is_retry).then(|| {
        let attempt = message!("attempt {number}", number = migration.attempt);
        Row::pair(3, message!("tries again"), attempt).or_blank().toned(Tone::Warn)
    });
    [Row::tag(2, tone, text).or(short)].into_iter().chain(retry).collect()
}
