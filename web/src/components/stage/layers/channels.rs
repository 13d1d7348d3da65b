//! The channels layer: subscribers, and the pending entries of consumer groups.

use hashslot_core::view::scene::NodeScene;
use hashslot_core::view::{NodeOnStage, ProcessStatus};

use super::counted;
use crate::components::stage::rows::{Row, Tone};

pub fn rows(node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let mut rows = Vec::new();
    if node.truth == ProcessStatus::Gone {
        return rows;
    }
    for (name, count) in &scene.channels.subscribed {
        let rank = if scene.channels.groups.is_empty() { 8 } else { 18 };
        rows.push(
            Row::pair(rank, format!("channel {name}"), counted(*count as u64, "listener"))
                .or(name)
                .toned(Tone::Own),
        );
    }
    for group in &scene.channels.groups {
        let pending = format!("{} pending", group.pending.len());
        rows.push(Row::pair(7, format!("group {}", group.name), pending).or(&group.name));
        rows.extend(group.pending.iter().map(|(id, consumer)| {
            Row::pair(8, format!("entry {id} is with"), consumer).or(id).toned(Tone::Warn)
        }));
    }
    rows
}
