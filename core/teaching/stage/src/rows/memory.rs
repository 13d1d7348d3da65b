//! The memory layer: a gauge against `maxmemory`.

use hashslot_message::message;
use hashslot_view::scene::NodeScene;
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Row, Tone, part_of, verbatim};
use crate::Sources;
use crate::units::{bytes, percent};

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let (memory, used) = (&scene.memory, scene.memory.used_bytes);
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let Some(max) = memory.max_bytes else {
        let row = || Row::pair(16, message!("memory"), verbatim(bytes(used)));
        return Vec::from_iter((node.role == RoleOnStage::Master).then(row));
    };
    let gauge = |name, value| Row::gauge(3, name, value, (used, max)).toned(Tone::Own);
    let share = percent(used.saturating_mul(100) / max);
    let limit = verbatim(bytes(max));
    // The last accepted write can exceed the limit, so a full node names only the limit.
    let gauge = match (used > max, sources.is_narrow()) {
        (true, _) => gauge(message!("memory is full"), limit).or(message!("full")).toned(Tone::Bad),
        (false, true) => gauge(limit, share),
        (false, false) if sources.level.is_some() => {
            gauge(message!("memory"), part_of(sources.render(&share), bytes(max))).or_blank()
        }
        (false, false) => gauge(message!("memory"), part_of(bytes(used), bytes(max))).or_blank(),
    };
    let policy = (memory.policy != "noeviction")
        .then(|| Row::pair(9, message!("evicts by"), verbatim(&memory.policy)).or(message!("by")));
    [gauge].into_iter().chain(policy).collect()
}
