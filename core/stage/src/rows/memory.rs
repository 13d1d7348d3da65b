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
    let amounts = match sources.is_narrow() {
        true => percent(used.saturating_mul(100) / max),
        false => part_of(bytes(used), bytes(max)),
    };
    let gauge = |name| Row::gauge(3, name, amounts, (used, max));
    let gauge = match used > max {
        true => gauge(message!("memory is full")).or(message!("full")).toned(Tone::Bad),
        false => gauge(message!("memory")).toned(Tone::Own),
    };
    let policy = (memory.policy != "noeviction")
        .then(|| Row::pair(9, message!("evicts by"), verbatim(&memory.policy)).or(message!("by")));
    [gauge].into_iter().chain(policy).collect()
}
