//! The rows of the messages layer: each node's known peers, while not all nodes know each other.

use hashslot_core::base::Layer;
use hashslot_core::view::scene::NodeScene;
use hashslot_core::view::{NodeOnStage, ProcessStatus};

use super::{Sources, counted, duration};
use crate::components::stage::rows::{Row, Tone};

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let all = &sources.stage.nodes;
    // If the lesson is about membership, show a complete node table too.
    let is_subject = !sources.layers.has(Layer::Opinions)
        && !sources.layers.has(Layer::Channels)
        && !sources.has_network;
    let is_complete = scene.opinions.knows.len() + 1 >= all.len();
    if sources.stage.ring.is_empty()
        || node.truth == ProcessStatus::Gone
        || is_complete && (!is_subject || all.len() == 1)
    {
        return Vec::new();
    }
    let knows = &scene.opinions.knows;
    let listed = |ports: &[u16]| ports.iter().map(u16::to_string).collect::<Vec<_>>().join(" ");
    let ports = all.iter().map(|it| it.port);
    let unknown: Vec<u16> = ports.filter(|it| *it != node.port && !knows.contains(it)).collect();
    let row = match (&scene.opinions.bans[..], knows.len()) {
        ([.., (port, left)], _) if unknown.contains(port) => {
            Row::pair(6, format!("forgot {port}, ignores it for"), duration(*left))
                .or(format!("forgot {port}"))
                .toned(Tone::Warn)
        }
        (_, 0) => Row::tag(6, Tone::Warn, "knows no other node").or("alone"),
        (_, count) if is_complete => {
            Row::pair(15, "knows all", counted(count as u64, "other")).or("knows")
        }
        (_, count) if count <= unknown.len() => {
            Row::pair(15, "knows only", listed(knows)).or("knows")
        }
        _ => Row::pair(15, "does not know", listed(&unknown)).or("unknown:"),
    };
    let has_epoch = is_subject && !is_complete && node.config_epoch > 0;
    let epoch =
        has_epoch.then(|| Row::pair(16, "config epoch", node.config_epoch.to_string()).or("epoch"));
    [row].into_iter().chain(epoch).collect()
}
