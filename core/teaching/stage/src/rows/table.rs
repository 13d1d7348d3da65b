//! The rows of a chapter about gossip: a node's own table, with one row for each entry.

use hashslot_message::{Arg, message};
use hashslot_view::scene::NodeScene;
use hashslot_view::{NodeOnStage, ProcessStatus};

use super::{Kind, Row, Tone, node_name, slot_map};
use crate::Sources;

const RANK: u8 = 9;
/// With more nodes than this, the cards stand in two rows, and have room for few entries.
const ONE_ROW_NODES_MAX: usize = 4;
const SHORT_CARD_ENTRIES_MAX: usize = 2;

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let knows = &scene.opinions.knows;
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let map = slot_map::of_node(sources, node.port);
    if knows.is_empty() {
        let alone = Row::tag(RANK, Tone::Warn, message!("knows nobody")).or(message!("alone"));
        return [alone].into_iter().chain(map).collect();
    }

    // A node that nobody has introduced is missing from no table.
    let is_member = |other: &&NodeOnStage| {
        let has_peers = |it: &NodeScene| !it.opinions.knows.is_empty();
        !other.slots.is_empty() || sources.scene.node(other.port).is_some_and(has_peers)
    };
    let others = sources.stage.nodes.iter().filter(|other| other.port != node.port);
    let (known, missing): (Vec<_>, Vec<_>) =
        others.filter(is_member).partition(|other| knows.contains(&other.port));

    let is_short_card = sources.stage.nodes.len() > ONE_ROW_NODES_MAX;
    let (count, all) = (known.len(), sources.stage.nodes.len() - 1);
    let summary = Row::plain(RANK, message!("knows {count} of {all} others", count, all))
        .or(message!("knows {count} of {all}", count, all));
    if is_short_card && count > SHORT_CARD_ENTRIES_MAX {
        return [summary].into_iter().chain(map).collect();
    }

    // A gap in the map matters more than the entries that are complete.
    if let Some(map) = map.filter(|_| !is_short_card) {
        let mut entries = known.iter().map(|other| entry(sources, node, other));
        let unheard = entries.rfind(|row| row.tone == Tone::Warn);
        return [summary].into_iter().chain(unheard).chain([map]).collect();
    }

    // Only a tall card has room for a gap, and only for one.
    let gap = match missing[..] {
        [peer] if !is_short_card => Some(missing_entry(peer)),
        _ => None,
    };
    known.into_iter().map(|other| entry(sources, node, other)).chain(gap).collect()
}

/// Gossip names a peer, but only the peer's own messages tell its slots.
fn entry(sources: &Sources, own: &NodeOnStage, peer: &NodeOnStage) -> Row {
    let node = Arg::Node(peer.port);
    let view = peer.opinions.iter().find(|view| view.by == own.port);
    match view.is_some_and(|view| view.heard_ago_ms().is_none()) && !peer.slots.is_empty() {
        true => Row::tag(RANK, Tone::Warn, message!("{node}: slots unknown", node))
            .or(message!("{node}: slots?", node)),
        false => {
            let kind = Kind::Entry(sources.layout.hue(peer.port));
            Row::new(kind, RANK, message!("knows {node}", node), None).or(node_name(peer.port))
        }
    }
}

fn missing_entry(peer: &NodeOnStage) -> Row {
    let node = Arg::Node(peer.port);
    Row::tag(RANK, Tone::Bad, message!("does not know {node}", node))
        .or(message!("no {node}", node))
}
