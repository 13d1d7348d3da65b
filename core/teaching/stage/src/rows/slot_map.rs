//! The slot map on the card of a cluster-aware client, or of a node whose map has gaps.

use hashslot_base::{SLOT_COUNT, Slot, SlotRange};
use hashslot_message::{Arg, Message, message};
use hashslot_sim::client::Redirect;
use hashslot_view::owner_in;
use hashslot_view::scene::ClientCard;

use super::{Kind, Row, SlotStrip, Tone, node_name};
use crate::Sources;
use crate::units::slots_name;

/// The maximum number of ranges drawn of a client's slot map.
const RUNS_MAX: usize = 48;

/// The slot map's status for the header of the client's card, as `[long form, short form]`.
pub fn note(sources: &Sources, client: &ClientCard) -> [Message; 2] {
    match client.map_entry.and_then(|entry| entry.redirect) {
        _ if early_entry(sources, client).is_some() => {
            [message!("map changed too early"), message!("too early")]
        }
        Some(Redirect::Ask) => [message!("ASK does not change its map"), message!("ASK: same map")],
        Some(Redirect::Moved) => [message!("MOVED corrects its map"), message!("MOVED: new map")],
        None if client.is_map_stale => [message!("its map is out of date"), message!("old map")],
        None => [message!("knows the cluster"), message!("cluster-aware")],
    }
}

/// A moving slot that the client's map already gives to its target, and that target. Redis answers
/// ASK to prevent this, so only a design without ASK leads here.
fn early_entry(sources: &Sources, client: &ClientCard) -> Option<(Slot, u16)> {
    let mut open = sources.scene.nodes.iter().flat_map(|node| &node.keys.open);
    open.find_map(|open| {
        let target = open.peer.filter(|_| !open.is_importing)?;
        let is_stale =
            client.stale_slots.iter().any(|slots| (slots.first..=slots.last).contains(&open.slot));
        (is_stale && owner_in(&client.map, open.slot) == Some(target))
            .then_some((open.slot, target))
    })
}

/// The start and the end of `slots`, as fractions of all slots.
fn parts(slots: &SlotRange) -> (f64, f64) {
    let part = |slot: u16| f64::from(slot) / f64::from(SLOT_COUNT);
    (part(slots.first.number()), part(slots.last.number() + 1))
}

/// The map of the node at `port`; `None` if it has no gap.
pub fn of_node(sources: &Sources, port: u16) -> Option<Row> {
    let own = sources.scene.things.gaps.iter().filter(|(node, _)| *node == port);
    let gaps: Vec<SlotRange> = own.map(|&(_, slots)| slots).collect();
    if gaps.is_empty() || sources.cover.is_some() || sources.hides_owners() {
        return None;
    }

    let known = sources.stage.ring.iter().filter(|arc| !gaps.contains(&arc.slots)).take(RUNS_MAX);
    let strip = SlotStrip {
        runs: known
            .map(|arc| (parts(&arc.slots), arc.owner.and_then(|it| sources.layout.hue(it))))
            .collect(),
        stale: gaps.iter().map(parts).collect(),
    };
    Some(Row::new(Kind::Map(strip), 9, message!("slot map"), None).toned(Tone::Warn))
}

pub fn rows(sources: &Sources, client: &ClientCard) -> Vec<Row> {
    if client.map.is_empty() {
        return Vec::new();
    }
    let runs = client.map.iter().take(RUNS_MAX);

    // An entry that is early keeps its new colour, which a cross would hide.
    let is_stale = client.is_map_stale && early_entry(sources, client).is_none();
    let stale = client.stale_slots.iter().filter(|_| is_stale);
    let strip = SlotStrip {
        runs: runs
            .map(|arc| (parts(&arc.slots), arc.owner.and_then(|port| sources.layout.hue(port))))
            .collect(),
        stale: stale.take(RUNS_MAX).map(parts).collect(),
    };
    let (name, tone) = match is_stale {
        true => (message!("old map"), Tone::Warn),
        false => (message!("its map"), Tone::Plain),
    };
    let strip = Row::new(Kind::Map(strip), 3, name, None).toned(tone);
    // Hide the map entry during a prediction question: it reveals which node gets the command.
    let entry = sources.cover.is_none().then(|| entry(sources, client)).flatten();
    [strip].into_iter().chain(entry).collect()
}

/// The row for one map entry: the redirected slot, else a stale range, else the last used slot.
fn entry(sources: &Sources, client: &ClientCard) -> Option<Row> {
    if let Some((slot, target)) = early_entry(sources, client) {
        let row = Row::pair(7, message!("all of slot {slot} is at", slot), node_name(target));
        return Some(row.or(message!("{slot} at", slot)).toned(Tone::Warn));
    }

    let redirect = client.map_entry.and_then(|entry| entry.redirect);
    let cached = |slot: Slot| owner_in(&client.map, slot);
    if let Some(slots) = client.stale_slots.first().filter(|_| redirect.is_none()) {
        let port = cached(slots.first)?;
        let node = Arg::Node(port);
        let text = match owner_in(&sources.stage.ring, slots.first) == Some(port) {
            true => message!("has the old address of {peer}", peer = node),
            false => message!("wrong: {slots} at {node}", slots = slots_name(&[*slots]), node),
        };
        return Some(Row::tag(7, Tone::Warn, text).or(message!("wrong: {node}", node)));
    }
    let slot = client.map_entry?.slot;
    let (name, tone) = match redirect {
        Some(Redirect::Ask) => (message!("slot {slot} is still at", slot), Tone::Own),
        Some(Redirect::Moved) => (message!("slot {slot} is now at", slot), Tone::Good),
        None => (message!("slot {slot} is at", slot), Tone::Plain),
    };
    let row = Row::pair(7, name, node_name(cached(slot)?));
    Some(row.or(message!("{slot} at", slot)).toned(tone))
}
