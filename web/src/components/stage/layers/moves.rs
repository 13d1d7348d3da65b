//! The rows of the source and the target of an atomic slot migration.

use hashslot_core::base::SlotRange;
use hashslot_core::view::scene::{AtomicMove, MigrationPhase};
use hashslot_core::view::{NodeOnStage, ProcessStatus};

use super::Sources;
use crate::components::stage::rows::{Row, Tone};

/// Names slots as `slot 7`, `slots 7-9`, or by their number if they are not one range.
pub fn slots_name(slots: &[SlotRange]) -> String {
    let len = |range: &SlotRange| u32::from(range.last.number() - range.first.number()) + 1;
    match slots {
        [range] if range.first == range.last => format!("slot {range}"),
        [range] => format!("slots {range}"),
        _ => format!("{} slots", slots.iter().map(len).sum::<u32>()),
    }
}

/// The rows shown regardless of the active layers, like those of an open slot.
pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    let moves = sources.scene.moves.iter().filter(|_| node.truth != ProcessStatus::Gone);
    // That the source keeps the slots would answer a question about their keys.
    let is_hidden =
        |found: &&AtomicMove| found.source == node.port && sources.cover_of(node.port).is_some();
    moves.filter(|found| !is_hidden(found)).flat_map(|found| rows_of(found, node.port)).collect()
}

fn rows_of(found: &AtomicMove, port: u16) -> Vec<Row> {
    use MigrationPhase::{Cancelled, Copying, Done, Failed, Handover, Starting};
    let (slots, is_target) = (slots_name(&found.slots), port == found.target);
    let (tone, text, short) = match (found.phase, is_target) {
        _ if !is_target && port != found.source => return Vec::new(),
        (Starting, false) => return Vec::new(),
        (Starting | Copying | Handover, true) => {
            (Tone::Own, format!("atomic import of {slots}"), "imports")
        }
        (Copying, false) => (Tone::Own, format!("sends {slots} to {}", found.target), "sends"),
        (Handover, false) => (Tone::Own, format!("hands {slots} over"), "handover"),
        (Done, true) => (Tone::Good, format!("got {slots} with all keys"), "imported"),
        (Done, false) => (Tone::Plain, format!("gave {slots} away"), "handed over"),
        (Failed, true) => (Tone::Bad, format!("import of {slots} failed"), "task failed"),
        (Cancelled, true) => (Tone::Plain, "import cancelled".to_owned(), "cancelled"),
        (Failed | Cancelled, false) => (Tone::Plain, format!("keeps {slots}"), "keeps it"),
    };
    let retry = (is_target && (found.will_retry || found.attempt > 1 && found.phase > Done))
        .then(|| Row::pair(3, "tries again", format!("attempt {}", found.attempt)))
        .map(|row| row.or(" ").toned(Tone::Warn));
    [Row::tag(2, tone, text).or(short)].into_iter().chain(retry).collect()
}
