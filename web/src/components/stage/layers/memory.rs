//! The memory layer: a gauge against `maxmemory`.

use hashslot_core::view::scene::NodeScene;
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Sources, bytes};
use crate::components::stage::rows::{Row, Tone};

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let memory = &scene.memory;
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let Some(max) = memory.max_bytes else {
        let is_master = node.role == RoleOnStage::Master;
        return Vec::from_iter(
            is_master.then(|| Row::pair(16, "memory", bytes(memory.used_bytes))),
        );
    };
    let is_full = memory.used_bytes > max;
    let amounts = match sources.is_narrow {
        true => format!("{} %", memory.used_bytes.saturating_mul(100) / max),
        false => format!("{} of {}", bytes(memory.used_bytes), bytes(max)),
    };
    let (name, short, tone) =
        if is_full { ("memory is full", "full", Tone::Bad) } else { ("memory", "", Tone::Own) };
    let gauge = Row::gauge(3, name, amounts, (memory.used_bytes, max)).or(short).toned(tone);
    let policy = (memory.policy != "noeviction")
        .then(|| Row::pair(9, "evicts by", memory.policy.clone()).or("by"));
    [gauge].into_iter().chain(policy).collect()
}
