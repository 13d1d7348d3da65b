//! The channels layer: subscribers, and the pending entries of consumer groups.

use hashslot_message::{message, plural};
use hashslot_view::scene::NodeScene;
use hashslot_view::{NodeOnStage, ProcessStatus};

use super::{Row, Tone, verbatim};

pub fn rows(node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let mut rows = Vec::new();
    if node.truth == ProcessStatus::Gone {
        return rows;
    }
    for (name, count) in &scene.channels.subscribed {
        let rank = if scene.channels.groups.is_empty() { 8 } else { 18 };
        let listeners = plural!(*count, "{count} listener", "{count} listeners");
        let row = Row::pair(rank, message!("channel {name}", name), listeners);
        rows.push(row.or(verbatim(name)).toned(Tone::Own));
    }
    for group in &scene.channels.groups {
        let name = &group.name;
        let pending = plural!(group.pending.len(), "{count} pending", "{count} pending");
        rows.push(Row::pair(7, message!("group {name}", name), pending).or(verbatim(name)));
        rows.extend(group.pending.iter().map(|(id, consumer)| {
            let row = Row::pair(8, message!("entry {id} is with", id), verbatim(consumer));
            row.or(verbatim(id)).toned(Tone::Warn)
        }));
    }
    rows
}
