//! The rows of the messages layer: each node's known peers, while not all nodes know each other.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, message, plural};
use hashslot_view::scene::{BLACKLIST_TTL, Change, Entry, NodeScene};
use hashslot_view::{Layer, NodeOnStage, ProcessStatus};

use super::{Kind, Row, TableChip, Tone, time, verbatim};
use crate::Sources;

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let all = &sources.stage.nodes;
    // Treat membership as the lesson's topic if no competing layer is shown. The known peers are
    // then listed even for a node that knows all others.
    let is_subject = !sources.layers.has(Layer::Opinions)
        && !sources.layers.has(Layer::Channels)
        && !sources.layers.has(Layer::Shop)
        && !sources.has_network();
    // Among keys, a table that has no gap would only look like more keys.
    let is_complete = scene.opinions.knows.len() + 1 >= all.len();
    let is_needless = !is_subject || all.len() == 1 || sources.layers.has(Layer::Keys);
    if sources.stage.ring.is_empty()
        || node.truth == ProcessStatus::Gone
        || is_complete && is_needless
    {
        return Vec::new();
    }
    let knows = &scene.opinions.knows;
    let listed = |ports: &[u16]| {
        verbatim(ports.iter().map(|&port| sources.locale.node(port)).collect::<Vec<_>>().join(" "))
    };
    let ports = all.iter().map(|other| other.port);
    let unknown: Vec<u16> =
        ports.filter(|port| *port != node.port && !knows.contains(port)).collect();
    let banned = scene.opinions.bans.last().filter(|(port, _)| unknown.contains(port));

    let row = match knows.len() {
        0 => Row::tag(6, Tone::Warn, message!("knows no other node")).or(message!("alone")),
        count if is_complete => {
            let others = plural!(count, "{count} other", "{count} others");
            Row::pair(15, message!("knows all"), others).or(message!("knows"))
        }
        count if count <= unknown.len() => {
            Row::pair(15, message!("knows only"), listed(knows)).or(message!("knows"))
        }
        _ => Row::pair(15, message!("does not know"), listed(&unknown)).or(message!("unknown:")),
    };
    let row = match is_subject && !knows.is_empty() {
        true => Row { kind: Kind::Table(chips(sources, node, knows)), rank: 9, ..row },
        false => row,
    };

    let has_epoch = is_subject && !is_complete && node.config_epoch > 0;
    let epoch = sources.shown_epoch(node.config_epoch).filter(|_| has_epoch);
    let ban = banned.map(|&(port, left)| ban(port, left));
    ban.into_iter().chain([row]).chain(epoch.map(config_epoch)).collect()
}

/// Every other node as this node's table has it.
fn chips(sources: &Sources, node: &NodeOnStage, knows: &[u16]) -> Vec<TableChip> {
    let chip = |other: &NodeOnStage| {
        let added = Change::Entry { peer: other.port, state: Entry::Added };
        let state = match knows.contains(&other.port) {
            true if sources.changes_at(node.port).any(|change| *change == added) => "added",
            true => "known",
            false => "unknown",
        };
        TableChip { name: sources.locale.node(other.port), state, hue: None }
    };
    sources.stage.nodes.iter().filter(|other| other.port != node.port).map(chip).collect()
}

/// The time for which a node still ignores gossip about a forgotten peer.
pub fn ban(peer: u16, left: SimDuration) -> Row {
    let node = Arg::Node(peer);
    let name = message!("forgot {node}, ignores it for", node);
    let row = Row::gauge(6, name, time(left), (left.millis(), BLACKLIST_TTL.millis()));
    row.or(message!("forgot {node}", node)).toned(Tone::Warn)
}

pub fn config_epoch(epoch: u64) -> Row {
    Row::pair(16, message!("config epoch"), verbatim(epoch)).or(message!("epoch"))
}
