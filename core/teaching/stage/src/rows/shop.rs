//! The shop layer on a node's card: its load, and the counts and names of its tiles.

use hashslot_message::{message, plural};
use hashslot_view::scene::things::{CableState, NodeTiles, TileState};
use hashslot_view::shop::{ServerSales, ShopState};
use hashslot_view::{Layer, NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row, Tone, key_count, verbatim};
use crate::Sources;
use crate::units::percent;

pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    if sources.layout.shop.is_none() || sources.cover.is_some() {
        return Vec::new();
    }
    let is_alive = node.truth != ProcessStatus::Gone && node.role != RoleOnStage::Sentinel;
    let mut rows = Vec::new();
    if let Some(shop) = &sources.scene.shop
        && let Some(sales) = shop.servers.iter().find(|sales| sales.port == node.port)
    {
        rows.extend(losses(sales).into_iter().take(if sources.layout.has_zones { 1 } else { 2 }));
        let capacity = shop.capacity.filter(|_| is_alive);
        rows.extend(capacity.map(|capacity| {
            match shop.state {
                ShopState::Waiting => {
                    Row::plain(7, message!("can serve {capacity} a second", capacity))
                        .or(message!("up to {capacity}/s", capacity))
                }
                _ => load(sources, sales.demand, capacity.into()),
            }
        }));
        if let Some((key, _)) = shop.hot_key.as_ref().filter(|_| is_alive)
            && sources.scene.things.tiles_of(node.port).is_some_and(|tiles| tiles.has_hot_key)
            && !sources.layers.has(Layer::Keys)
        {
            rows.push(Row::new(Kind::Key("used hot"), 6, verbatim(key), Some(message!("hot"))));
        }
        if shop.state == ShopState::Over && sales.total.turned_away > 0 {
            let row = Row::pair(8, message!("turned away"), verbatim(sales.total.turned_away));
            rows.push(row.or(message!("refused")).toned(Tone::Bad));
        }
    }
    rows.extend(sources.tiles_of(node.port).into_iter().flat_map(legends));
    rows.extend(overwrite(sources, node));

    // In a task, the count of all keys gives way to that of the keys in trouble.
    let has_legend = sources.is_plain() && rows.iter().any(|it| matches!(it.kind, Kind::Legend(_)));
    if is_alive && !has_legend && !sources.layers.has(Layer::Keys) {
        let row = Row::new(Kind::Legend(TileState::Held), 19, key_count(node.keys), None);
        rows.push(row.or_count(node.keys));
    }
    rows
}

/// Warns of the keys that a full resync is about to replace with fewer.
fn overwrite(sources: &Sources, node: &NodeOnStage) -> Option<Row> {
    let mut cables = sources.scene.things.cables.iter();
    let cable = cables.find(|it| it.replica == node.port && it.state == CableState::Syncing)?;
    let (own, new) = (node.keys, sources.node(cable.master)?.keys);

    let long = plural!(own, "{count} key will become {new}", "{count} keys will become {new}", new);
    let row = Row::tag(2, Tone::Bad, long).or(verbatim(format!("{own} \u{2192} {new}")));
    (new < own && sources.is_plain()).then_some(row)
}

/// Names each kind of tile that needs attention, on the card that has it.
fn legends(tiles: &NodeTiles) -> Vec<Row> {
    let legend = |state, tone, long, short| {
        Row::new(Kind::Legend(state), 2, long, None).or(short).toned(tone)
    };
    let mut rows = Vec::new();

    if let Some(rest) = tiles.remainder {
        let row = Row::tag(1, Tone::Own, message!("remainder {rest}", rest));
        rows.push(row.or(message!("leaves {rest}", rest)));
    }
    if let count @ 1.. = tiles.uncopied {
        let long = message!("{count} without a copy", count);
        let short = message!("no copy: {count}", count);
        rows.push(legend(TileState::Uncopied, Tone::Warn, long, short).or_count(count));
    }
    if tiles.held.iter().any(|tile| tile.state == TileState::Unconfirmed) {
        let long = message!("no copy, so no OK");
        rows.push(legend(TileState::Unconfirmed, Tone::Warn, long, message!("no OK")));
    }
    if tiles.held.iter().any(|tile| matches!(tile.state, TileState::Misplaced(_))) {
        let long = message!("the shop asks another server");
        rows.push(legend(TileState::Misplaced(tiles.port), Tone::Bad, long, message!("not found")));
    }
    rows
}

/// The gauge of a node's requests per second against its capacity.
fn load(sources: &Sources, demand: u64, capacity: u64) -> Row {
    let value = match sources.is_narrow() {
        true => percent(demand * 100 / capacity.max(1)),
        false => message!("{demand} of {capacity}/s", demand, capacity),
    };
    let (name, tone) = match demand > capacity {
        true => (message!("too busy"), Tone::Bad),
        false if sources.is_narrow() => (message!("load"), Tone::Own),
        false => (message!("customers"), Tone::Own),
    };
    Row::gauge(4, name, value, (demand, capacity)).or(message!("load")).toned(tone)
}

fn losses(sales: &ServerSales) -> Vec<Row> {
    let count = sales.total.lost;
    if count == 0 {
        return Vec::new();
    }
    let long = plural!(count, "lost {count} confirmed order", "lost {count} confirmed orders");
    let tag = Row::new(Kind::Legend(TileState::Lost), 1, long, None).toned(Tone::Bad);
    let tag = tag.or(message!("lost {count}", count)).or_count(count);
    let example = |key| {
        let state = Some(message!(context "orders": "lost"));
        Row::new(Kind::Key("absent lost"), 13, verbatim(key), state)
    };
    [tag].into_iter().chain(sales.lost_keys.first().map(example)).collect()
}
