//! The rows of the cards. Each layer turns its part of the scene into rows, and a card draws as
//! many as it has room for.
//!
//! The rows of the moment come first, whichever layers are on.
//!
//! A layer shows nothing for normal state. Ranks decide which rows stay on a full card: 0 to 9 for
//! current activity, 10 to 19 for the keys and gauges of the lesson, 20 and above for the rest.

mod addresses;
mod changes;
mod channels;
pub mod clients;
mod cover;
mod disk;
mod keys;
mod known;
mod known_nodes;
mod level;
mod machines;
mod memory;
mod moves;
mod observed;
mod opinions;
mod real_clients;
mod real_node;
mod replication;
mod requests;
mod ring;
mod row;
mod shop;
mod slot_map;
mod stores;
mod suspicions;
mod table;
mod work;

use hashslot_base::SimDuration;
use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::scene::things::CardPart;
use hashslot_view::{Layer, NodeOnStage};

use crate::{Sources, duration};
pub(crate) use keys::mark_hidden_keys;
pub use opinions::flag_name;
pub use replication::LinkState;
pub(crate) use row::most_important;
pub use row::{Kind, LABEL_OVERHANG, RenderedRow, Row, SlotStrip, TableChip, Tone};

/// The order of the layers on a card.
const ORDER: [Layer; 11] = {
    use Layer::*;
    [
        Machines,
        Opinions,
        Messages,
        Requests,
        Clients,
        Memory,
        Shop,
        Keys,
        Channels,
        Replication,
        Disk,
    ]
};

/// The rows of a node, from all active layers.
pub fn of_node(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    if let Some(node) = sources.known_node(node.port) {
        return known::rows(node);
    }
    if let Some((cluster, node)) = sources.observed.zip(sources.observed_node(node.port)) {
        return observed::rows(sources, cluster, node);
    }

    // A layer's row that the moment has too would say the same thing twice.
    let mut rows = changes::rows(sources, node);
    let mut others = simulated_rows(sources, node);
    others.retain(|other| rows.iter().all(|changed| changed.name != other.name));
    rows.extend(cover::rows(sources, node));
    rows.extend(others.into_iter().map(|row| match row.part {
        Some(part) if sources.points_at(node.port, part) => row.changed(),
        _ => row,
    }));

    rows.extend(sources.real_node(node.port).into_iter().flat_map(real_node::rows));
    let invitations = sources.level.into_iter().flat_map(|level| &level.invitations);
    rows.extend(invitations.filter(|invitation| invitation.port == node.port).map(|invitation| {
        Row { short: invitation.short.clone(), ..Row::tag(0, Tone::Call, invitation.label.clone()) }
    }));
    rows
}

fn simulated_rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    let mut rows = opinions::state(sources, node);
    rows.extend(node.version.map(|version| Row::plain(5, verbatim(version.title()))));
    let Some(scene) = sources.scene.node(node.port) else {
        if sources.layers.has(Layer::Keys) && sources.truth_of(node).is_some() {
            rows.push(Row::plain(20, key_count(node.keys)));
        }
        return rows;
    };
    let has_plain_rows = sources.level.is_some() || sources.layout.is_ring;
    if has_plain_rows {
        rows.extend(level::rows(sources, node, scene));
    }
    rows.extend(addresses::own(sources, node));
    rows.extend(addresses::wrong(sources, node, scene));
    rows.extend(moves::rows(sources, node));
    rows.extend(
        keys::open_slots(&scene.keys.open, sources.is_narrow()).filter(|_| !sources.hides_owners()),
    );
    rows.extend(replication::state(sources, node, scene));
    rows.extend(work::state(sources, node, scene));
    // Who may read the keys matters even where no client is drawn.
    if sources.layers.has(Layer::Keys) && !sources.layers.has(Layer::Clients) {
        rows.extend(clients::logins(scene));
    }
    let is_chapter = sources.level.is_some_and(|level| level.shows_witnesses);
    let has_stores = is_chapter && sources.layout.has_tiles && sources.cover.is_none();
    for layer in ORDER.into_iter().filter(|&layer| sources.layers.has(layer)) {
        rows.extend(match layer {
            Layer::Keys => keys::rows(sources, node, scene),
            Layer::Clients => clients::access(sources, scene),
            Layer::Messages if has_plain_rows => Vec::new(),
            Layer::Messages => known_nodes::rows(sources, node, scene),
            Layer::Opinions => opinions::rows(sources, node, scene),
            Layer::Disk if has_stores => vec![stores::disk(scene)],
            Layer::Replication => replication::rows(sources, node, scene),
            Layer::Disk => disk::rows(sources, node, scene),
            Layer::Memory => memory::rows(sources, node, scene),
            Layer::Machines => machines::rows(sources, node),
            Layer::Channels => channels::rows(node, scene),
            Layer::Requests => requests::rows(scene),
            Layer::Shop => shop::rows(sources, node),
            Layer::Placement | Layer::Mesh => Vec::new(),
        });
    }

    // What the text names is drawn, even without its layer.
    let is_named =
        |part| sources.points_at(node.port, part) && rows.iter().all(|it| it.part != Some(part));
    let backlog = is_named(CardPart::Backlog).then(|| stores::backlog(sources, node, scene));
    let disk = is_named(CardPart::Disk).then(|| stores::disk(scene));
    rows.extend(backlog.flatten().into_iter().chain(disk));
    rows
}

/// Wraps text that is never translated: a number, a name, or a Redis keyword.
fn verbatim(value: impl ToString) -> Message {
    Message::verbatim(value.to_string())
}

fn node_name(port: u16) -> Message {
    message!("{node}", node = Arg::Node(port))
}

fn time(span: SimDuration) -> Message {
    Message::verbatim(duration(span))
}

fn key_count(count: u64) -> Message {
    plural!(count, "{count} key", "{count} keys")
}

fn node_count(count: usize) -> Message {
    plural!(count, "{count} node", "{count} nodes")
}

/// Formats a gauge's label, `part` out of `whole`. Both strings already include their units.
fn part_of(part: String, whole: String) -> Message {
    message!("{part} of {whole}", part, whole)
}
