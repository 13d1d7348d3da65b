//! The slot map on the card of a cluster-aware client.

use hashslot_core::base::{SLOT_COUNT, Slot, SlotRange};
use hashslot_core::sim::client::Redirect;
use hashslot_core::view::owner_in;
use hashslot_core::view::scene::ClientCard;

use super::{Sources, slots_name};
use crate::components::stage::layout::Layout;
use crate::components::stage::rows::{Kind, Row, SlotStrip, Tone};

/// The maximum number of ranges drawn of a client's slot map.
const RUNS_MAX: usize = 48;

/// The note in the card's header, and a shorter wording.
pub fn note(client: &ClientCard) -> [&'static str; 2] {
    match client.map_entry.and_then(|entry| entry.redirect) {
        Some(Redirect::Ask) => ["ASK does not change its map", "ASK: same map"],
        Some(Redirect::Moved) => ["MOVED corrects its map", "MOVED: new map"],
        None if client.is_map_stale => ["its map is out of date", "old map"],
        None => ["knows the cluster", "cluster-aware"],
    }
}

pub fn rows(sources: &Sources, client: &ClientCard, layout: &Layout) -> Vec<Row> {
    if client.map.is_empty() {
        return Vec::new();
    }
    let part = |slot: u16| f64::from(slot) / f64::from(SLOT_COUNT);
    let parts = |slots: &SlotRange| (part(slots.first.number()), part(slots.last.number() + 1));
    let runs = client.map.iter().take(RUNS_MAX);
    let strip = SlotStrip {
        runs: runs
            .map(|arc| (parts(&arc.slots), arc.owner.and_then(|port| layout.hue(port))))
            .collect(),
        stale: client.stale_slots.iter().take(RUNS_MAX).map(parts).collect(),
    };
    let (name, tone) =
        if client.is_map_stale { ("old map", Tone::Warn) } else { ("its map", Tone::Plain) };
    let strip = Row::new(Kind::Map(strip), 3, name, "").toned(tone);
    // The entry tells where the next command goes, which a prediction may ask.
    let entry = sources.cover.is_none().then(|| entry(sources, client)).flatten();
    [strip].into_iter().chain(entry).collect()
}

/// The entry that a redirect was about, or else a wrong one, or else the one used last.
fn entry(sources: &Sources, client: &ClientCard) -> Option<Row> {
    let redirect = client.map_entry.and_then(|entry| entry.redirect);
    let cached = |slot: Slot| owner_in(&client.map, slot);
    if let Some(slots) = client.stale_slots.first().filter(|_| redirect.is_none()) {
        let port = cached(slots.first)?;
        let text = match owner_in(&sources.stage.ring, slots.first) == Some(port) {
            true => format!("has the old address of {port}"),
            false => format!("wrong: {} at {port}", slots_name(&[*slots])),
        };
        return Some(Row::tag(7, Tone::Warn, text).or(format!("wrong: {port}")));
    }
    let slot = client.map_entry?.slot;
    let (verb, tone) = match redirect {
        Some(Redirect::Ask) => ("is still at", Tone::Own),
        Some(Redirect::Moved) => ("is now at", Tone::Good),
        None => ("is at", Tone::Plain),
    };
    let row = Row::pair(7, format!("slot {slot} {verb}"), cached(slot)?.to_string());
    Some(row.or(format!("{slot} at")).toned(tone))
}
