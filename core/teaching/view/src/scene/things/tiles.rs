//! The keys of each node as tiles, in the order in which they were written.
//!
//! A replica gets its keys in the order of its master, so the two can be compared tile by tile.

use std::collections::BTreeSet;

use hashslot_base::{ActorId, Slot, Time, quote_arg, slot_of_key};
use hashslot_sim::requests::{KeyName, Order, OrderFate};
use hashslot_sim::step::Port;
use hashslot_store::Keyspace;
use serde::{Deserialize, Serialize};

use super::peers;
use crate::scene::Context;
use crate::{ProcessStatus, owner_in};

/// The most tiles of one node, and the most lost ones.
const TILES_MAX: usize = 128;

/// The most orders that a frame reads.
pub(super) const ORDERS_MAX: usize = 2_048;

/// The keys of one node. Those of a stopped node are the ones that it had when it stopped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeTiles {
    /// The node.
    pub port: u16,
    /// The number of keys that come before `held`.
    pub older: u64,
    /// The latest keys, oldest first.
    pub held: Vec<Tile>,
    /// The latest orders of customers that the node has confirmed, and that are lost.
    pub lost: Vec<Tile>,
    /// The number of lost orders that come before `lost`.
    pub older_lost: u64,
    /// The number of confirmed keys without a copy, including those among `older`.
    pub uncopied: u64,
    /// Whether the node has the key that many customers share.
    pub has_hot_key: bool,
    /// Under the design `modulo`, the remainder that leads to this node.
    pub remainder: Option<u32>,
}

/// One key on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tile {
    /// The key, quoted if necessary.
    pub key: String,
    /// Its state.
    pub state: TileState,
}

/// The state of a [`Tile`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TileState {
    /// The node has it, and nothing is wrong with it.
    Held,
    /// It is confirmed, and none of the shard's other nodes has it.
    Uncopied,
    /// It is written, but its customer got no confirmation.
    Unconfirmed,
    /// Under the design `modulo`, the shop looks for it on the node at this port.
    Misplaced(u16),
    /// It was confirmed, and the master whose data counts lacks it.
    Lost,
}

/// The way from a key's name to the node that the shop asks for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyWay {
    /// The key, quoted if necessary.
    pub key: String,
    /// Its slot, which is also the hash that the design `modulo` divides.
    pub slot: Slot,
    /// Under `modulo`, the number of masters; `None` if the slot's owner is asked.
    pub divisor: Option<u32>,
    /// The node that is asked.
    pub asked: u16,
    /// Whether that node has the key.
    pub is_found: bool,
}

/// The parts of the run that all nodes' tiles are read from.
struct Reader<'a> {
    context: &'a Context<'a>,
    /// The latest orders, newest first.
    orders: Vec<Order>,
    lost: Vec<Order>,
    modulo: Vec<u16>,
}

/// Under the design `modulo`, the master for each remainder; else empty.
fn modulo_masters(context: &Context) -> Vec<u16> {
    let masters = context.world.shop().map_or(&[][..], |(_, shop)| shop.modulo_masters());
    masters.iter().map(|&master| context.port_at(master, Time::MAX)).collect()
}

fn asked(modulo: &[u16], slot: Slot) -> Option<u16> {
    Some(modulo[usize::from(slot.number()).checked_rem(modulo.len())?])
}

pub(super) fn of(context: &Context, shards: &[(u16, u16)]) -> Vec<NodeTiles> {
    let (world, record) = (context.world, context.world.requests());
    if !crate::shop::exists(world) {
        return Vec::new();
    }

    let is_lost = |order: &Order| order.is_sale && order.fate == OrderFate::Lost;
    let lost_count = usize::try_from(record.sales().total().lost).unwrap_or(usize::MAX);
    let reader = Reader {
        context,
        orders: record.orders().take(ORDERS_MAX).collect(),
        lost: record.orders().filter(is_lost).take(lost_count.min(ORDERS_MAX)).collect(),
        modulo: modulo_masters(context),
    };

    let tiles = |(actor, port, _): (ActorId, Port, _)| {
        // A master that has stopped is nobody's copy.
        let is_stopped_master = |peer: u16| {
            let mut nodes = context.stage.nodes.iter();
            nodes.any(|it| it.port == peer && it.truth == ProcessStatus::Gone)
                && context.server(peer).is_some_and(|server| server.node.is_master())
        };
        let others = peers(shards, port.number()).filter(|&peer| !is_stopped_master(peer));
        let copies: Vec<&Keyspace> =
            others.filter_map(|peer| Some(context.server(peer)?.node.keyspace())).collect();
        reader.of_node((actor, port.number()), &copies)
    };
    world.servers().filter_map(tiles).collect()
}

impl Reader<'_> {
    /// `copies` are the datasets of the shard's other nodes.
    fn of_node(&self, (actor, port): (ActorId, u16), copies: &[&Keyspace]) -> Option<NodeTiles> {
        let (world, record) = (self.context.world, self.context.world.requests());
        let node = &world.server(actor)?.node;
        let dataset = node.keyspace();

        // A replaced master still has its lost orders. They are drawn once, as lost.
        let lost: Vec<&Order> = self.lost.iter().filter(|order| order.node == actor).collect();
        let doomed = lost.iter().filter(|order| record.has_order(dataset, order));
        let mut seen: BTreeSet<KeyName> = doomed.map(|order| order.key).collect();
        let count = dataset.len().saturating_sub(seen.len());

        let (mut held, mut uncopied) = (Vec::new(), 0);
        for order in &self.orders {
            if seen.len() == dataset.len() {
                break;
            }
            if !record.has_order(dataset, order) || !seen.insert(order.key) {
                continue;
            }

            let is_copied = || copies.iter().any(|copy| record.has_order(copy, order));
            let state = match order.fate {
                _ if !node.is_master() || is_copied() => self.resting_state(port, order.key.slot()),
                OrderFate::Unconfirmed => TileState::Unconfirmed,
                _ if copies.is_empty() => self.resting_state(port, order.key.slot()),
                OrderFate::Confirmed | OrderFate::Lost => TileState::Uncopied,
            };
            uncopied += u64::from(state == TileState::Uncopied);

            // Past the last tile, the reading goes on only to count the keys without a copy.
            if held.len() < TILES_MAX {
                held.push(Tile { key: order.key.to_string(), state });
            } else if state != TileState::Uncopied {
                break;
            }
        }

        // Keys that no recent order has written come first.
        let unwritten = dataset.names().filter(|key| !seen.contains(&KeyName::new(key)));
        held.extend(unwritten.take(TILES_MAX.min(count).saturating_sub(held.len())).map(|key| {
            Tile { key: quote_arg(key), state: self.resting_state(port, slot_of_key(key)) }
        }));
        held.reverse();

        let settings = world.shop().map(|(_, shop)| shop.settings());
        let hot_key = settings.and_then(|settings| settings.fixed_keys().next());
        let lost_tile =
            |order: &&Order| Tile { key: order.key.to_string(), state: TileState::Lost };
        Some(NodeTiles {
            port,
            older: count.saturating_sub(held.len()) as u64,
            held,
            lost: lost.iter().take(TILES_MAX).rev().map(lost_tile).collect(),
            older_lost: lost.len().saturating_sub(TILES_MAX) as u64,
            uncopied,
            has_hot_key: hot_key.is_some_and(|(key, _)| dataset.get_stored(key).is_some()),
            remainder: self.modulo.iter().position(|&master| master == port).map(|at| at as u32),
        })
    }

    /// The state of a key that waits for no copy.
    fn resting_state(&self, port: u16, slot: Slot) -> TileState {
        let is_master = self.modulo.contains(&port);
        match asked(&self.modulo, slot) {
            Some(other) if is_master && other != port => TileState::Misplaced(other),
            _ => TileState::Held,
        }
    }
}

/// The way of the first followed key that some node has.
pub(super) fn way(context: &Context, follow: &[String]) -> Option<KeyWay> {
    let has = |port: u16, key: &str| {
        let dataset = context.server(port).map(|server| server.node.keyspace());
        dataset.is_some_and(|dataset| dataset.get_stored(key.as_bytes()).is_some())
    };
    let exists = |key: &&String| context.stage.nodes.iter().any(|node| has(node.port, key));
    let key = follow.iter().find(exists).filter(|_| crate::shop::exists(context.world))?;

    let (slot, modulo) = (slot_of_key(key.as_bytes()), modulo_masters(context));
    let asked = asked(&modulo, slot).or_else(|| owner_in(&context.stage.ring, slot))?;
    Some(KeyWay {
        key: quote_arg(key.as_bytes()),
        slot,
        divisor: (!modulo.is_empty()).then_some(modulo.len() as u32),
        asked,
        is_found: has(asked, key),
    })
}
