//! The rows of a card in a ring: its table, its ports, the votes that it has cast, and its belief.

use hashslot_message::{Arg, message};
use hashslot_view::scene::things::{CardPart, Content, Delivery};
use hashslot_view::scene::{ClientCard, NodeScene};
use hashslot_view::{Layer, NodeOnStage, ProcessStatus};

use super::row::LABEL_OVERHANG;
use super::{Kind, Row, TableChip, Tone, clients, node_name, slot_map};
use crate::belief_words::Words;
use crate::draw::role_name;
use crate::{Font, Sources};

/// The font size of a chip, and the room around its name.
const CHIP_FONT: f64 = 11.0;
const CHIP_MARGIN: f64 = 4.5;
/// The width of a card from which its header has room for its role.
const ROLE_WIDTH_MIN: f64 = 120.0;

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }

    let mut rows = Vec::new();
    if sources.has_tables() {
        rows.extend(table(sources, scene));
        rows.extend(
            slot_map::of_node(sources, node.port).filter(|_| !scene.opinions.knows.is_empty()),
        );
    }
    rows.extend(doors(sources, scene));
    rows.extend(answers(sources, node.port));
    rows.extend(sources.scene.things.deliveries.iter().filter_map(|it| ballot(sources, node, it)));

    let belief = sources.belief_of(node.port).map(|it| Words::of(it, sources.scene.designs));
    rows.extend(belief.map(|Words { head, short, tone, .. }| {
        Row::tag(6, tone, head).or(short).named(CardPart::Belief)
    }));

    let is_narrow = sources.layout.area(node.port).is_some_and(|it| it.width() < ROLE_WIDTH_MIN);
    rows.extend((is_narrow && !sources.has_tables()).then(|| Row::plain(20, role_name(node.role))));
    rows
}

/// The width of a row on the card of `port`.
fn room(sources: &Sources, port: u16) -> f64 {
    let layout = sources.layout;
    layout.area(port).map_or(0.0, |card| card.width() - 2.0 * layout.metrics.padding)
}

/// The word "knows" and a place for each other node, in as many rows as they need.
fn table(sources: &Sources, own: &NodeScene) -> Vec<Row> {
    let label = sources.render(&message!("knows"));
    let others = sources.stage.nodes.iter().filter(|other| other.port != own.port);
    let chip = |other: &NodeOnStage| {
        let news = Content::News { about: other.port };
        let mut deliveries = sources.scene.things.deliveries.iter();
        let state = match own.opinions.knows.contains(&other.port) {
            true if deliveries.any(|it| it.to == own.port && it.content == news) => "added",
            true => "member",
            false => "missing",
        };
        let name = if state == "missing" { "?".into() } else { sources.locale.node(other.port) };
        TableChip { name, state, hue: sources.layout.hue(other.port) }
    };
    let mut chips = vec![TableChip { name: label, state: "label", hue: None }];
    chips.extend(others.map(chip));

    // The places depend on the names alone, so that they stay where they are when one is filled.
    let names = sources.stage.nodes.iter().map(|node| sources.locale.node(node.port));
    let widths = names.map(|name| sources.measure.width(Font::Sans, &name, CHIP_FONT));
    let label = sources.measure.width(Font::Sans, &chips[0].name, CHIP_FONT) - LABEL_OVERHANG;
    let pitch = widths.fold(label, f64::max) + CHIP_MARGIN;
    let per_row = (((room(sources, own.port) + 3.0) / pitch) as usize).clamp(2, chips.len().max(2));
    let per_row = chips.len().div_ceil(chips.len().div_ceil(per_row));

    let row = |chips: &[TableChip]| {
        let known = chips.iter().filter(|chip| matches!(chip.state, "member" | "added"));
        let nodes = Vec::from_iter(known.map(|chip| chip.name.as_str())).join(", ");
        let name = match nodes.is_empty() {
            true if own.opinions.knows.is_empty() => message!("knows nobody"),
            true => message!("has a gap"),
            false => message!("knows {node}", node = nodes),
        };

        let mut chips = chips.to_vec();
        chips.resize(per_row, TableChip { name: String::new(), state: "label", hue: None });
        Row::new(Kind::Table(chips), 1, name, None).named(CardPart::Table)
    };
    chips.chunks(per_row).map(row).collect()
}

/// The client port and the bus port, while the task is about them or one is closed.
fn doors(sources: &Sources, own: &NodeScene) -> Option<Row> {
    let has_closed = own.access.is_closed || own.access.is_bus_closed;
    let is_topic = has_closed || sources.level.is_some_and(|level| level.has_doors);
    if !is_topic || sources.cover.is_some() {
        return None;
    }

    let access = &own.access;
    let [usual, bus] = access.ports.map(|port| Arg::Number(port.into()));
    let long = [message!("port {number}", number = usual), message!("bus {number}", number = bus)];
    let long = long.map(|name| sources.render(&name));
    let fits = |name: &String| {
        sources.measure.width(Font::Sans, name, CHIP_FONT + 0.5) + CHIP_MARGIN
            <= room(sources, own.port) / 2.0
    };
    let names = if long.iter().all(fits) { long } else { access.ports.map(|it| it.to_string()) };

    let door = |(name, is_closed): (String, bool)| TableChip {
        name,
        state: if is_closed { "door shut" } else { "door" },
        hue: None,
    };
    let doors = names.into_iter().zip([access.is_closed, access.is_bus_closed]).map(door);
    let name = match (access.is_closed, access.is_bus_closed) {
        (false, false) => message!("both ports are open"),
        (true, false) => message!("closed to clients"),
        (false, true) => message!("bus port closed"),
        (true, true) => message!("both ports are closed"),
    };
    Some(Row::new(Kind::Table(doors.collect()), 0, name, None).named(CardPart::Doors))
}

/// The last answers of the node's named clients, if these have no cards.
fn answers(sources: &Sources, port: u16) -> Vec<Row> {
    if !sources.layers.has(Layer::Clients) || sources.layout.clients.height() > 0.0 {
        return Vec::new();
    }

    let own = sources.scene.clients.iter().filter(|client| client.node == Some(port));
    let named = |client: &ClientCard| {
        let answer = clients::answer(sources, client)?;
        Some(Row { name: clients::title(sources, client), short: None, rank: 3, ..answer })
    };
    own.filter_map(named).collect()
}

/// The row of a vote, if `voter` has cast it.
fn ballot(sources: &Sources, voter: &NodeOnStage, delivery: &Delivery) -> Option<Row> {
    let Delivery { from, to, content: Content::Vote { epoch } } = *delivery else { return None };
    let row = match sources.shown_epoch(epoch) {
        Some(epoch) => Row::pair(2, message!("epoch {epoch}: voted for", epoch), node_name(to))
            .or(message!("voted")),
        None => Row::pair(2, message!("voted for"), node_name(to)).or(message!("voted")),
    };
    (from == voter.port).then(|| row.toned(Tone::Own))
}
