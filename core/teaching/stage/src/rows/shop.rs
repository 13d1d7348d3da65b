//! The shop layer on a node's card: its load, its stock of keys, and the orders that it lost.

use hashslot_base::Layer;
use hashslot_message::{message, plural};
use hashslot_view::shop::{ServerSales, ShopState};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage, owner_in};

use super::{Kind, Row, Tone, verbatim};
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
        rows.extend(losses(sales));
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
        let master = match node.role {
            RoleOnStage::Replica { of } => of,
            _ => Some(node.port),
        };
        if let Some((key, slot)) = shop.hot_key.as_ref().filter(|_| is_alive)
            && owner_in(&sources.stage.ring, *slot) == master
            && !sources.layers.has(Layer::Keys)
        {
            rows.push(Row::new(Kind::Key("used hot"), 6, verbatim(key), Some(message!("hot"))));
        }
        if shop.state == ShopState::Over && sales.total.turned_away > 0 {
            let row = Row::pair(8, message!("turned away"), verbatim(sales.total.turned_away));
            rows.push(row.or(message!("refused")).toned(Tone::Bad));
        }
    }
    if is_alive && !sources.layers.has(Layer::Keys) {
        rows.push(Row::pair(19, message!("keys"), verbatim(node.keys)));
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
    let tag = Row::tag(1, Tone::Bad, long).or(message!("lost {count}", count));
    let example = |key| {
        let state = Some(message!(context "orders": "lost"));
        Row::new(Kind::Key("absent lost"), 13, verbatim(key), state)
    };
    [tag].into_iter().chain(sales.lost_keys.iter().map(example)).collect()
}
