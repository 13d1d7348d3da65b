//! The keys layer: chips with a value and a time to live, and open slots.

use hashslot_core::base::Layer;
use hashslot_core::view::scene::{KeyChip, KeyState, Link, NodeScene};
use hashslot_core::view::{NodeOnStage, ProcessStatus};

use super::{Sources, counted, duration};
use crate::components::stage::rows::{Kind, Row, Tone};

/// A value longer than this is left out to make room for the time to live.
const VALUE_WITH_TTL_MAX: usize = 9;

pub fn open_slots(scene: &NodeScene) -> impl Iterator<Item = Row> + '_ {
    scene.keys.open.iter().map(|open| {
        let (state, way) =
            if open.is_importing { ("IMPORTING", "from") } else { ("MIGRATING", "to") };
        let peer = open.peer.map_or(String::new(), |peer| format!(" {way} {peer}"));
        Row::tag(2, Tone::Warn, format!("slot {} {state}{peer}", open.slot)).or(state)
    })
}

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    // A stopped process has no keys in memory. The disk layer shows its persisted data.
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let cover = sources.cover_of(node.port);
    let covered = |name: &str| Row::new(Kind::Key("covered"), 3, name, "hidden").toned(Tone::Own);
    if cover.is_some_and(|cover| cover.keys.is_empty()) {
        return vec![covered("keys")];
    }
    let hidden = cover.map_or(&[][..], |cover| &cover.keys);
    let is_shown = |chip: &&KeyChip| {
        !hidden.contains(&chip.name) && (sources.cover.is_none() || chip.state != KeyState::Lost)
    };
    let mut chips: Vec<(usize, &KeyChip)> =
        scene.keys.chips.iter().filter(is_shown).enumerate().collect();
    chips.sort_by_key(|(_, chip)| chip.order);
    let mut rows: Vec<Row> = hidden.iter().map(|name| covered(name)).collect();
    rows.extend(chips.iter().map(|&(place, it)| chip(sources, scene, it, place as u8)));
    let is_stored = |chip: &&KeyChip| matches!(chip.state, KeyState::Present | KeyState::Stale);
    let count = scene.keys.count;
    if cover.is_none()
        && (count > 3 || count > scene.keys.chips.iter().filter(is_stored).count() as u64)
    {
        rows.push(
            Row::pair(11, format!("{} in all", counted(count, "key")), "")
                .or(counted(count, "key")),
        );
    }
    rows
}

/// The row of one key. `place` is 0 for the most relevant key.
fn chip(sources: &Sources, scene: &NodeScene, chip: &KeyChip, place: u8) -> Row {
    let is_used = sources.scene.focus.iter().any(|key| key.name == chip.name);
    let value = match chip.ttl {
        Some(ttl) if chip.value.len() > VALUE_WITH_TTL_MAX => format!("{} left", duration(ttl)),
        Some(ttl) => format!("{}, {} left", chip.value, duration(ttl)),
        None if sources.layers.has(Layer::Memory) && chip.value.contains(" of ") => {
            chip.encoding.clone()
        }
        None => chip.value.clone(),
    };
    let is_linked = matches!(scene.replication.link, Some(Link::Up { .. }));
    let (class, tone, value) = match chip.state {
        KeyState::Present => (if is_used { "used" } else { "" }, Tone::Plain, value),
        KeyState::Stale if is_linked => ("stale", Tone::Warn, format!("{} old", chip.value)),
        // Without a link, the replica's copy may be the newer one.
        KeyState::Stale => ("stale", Tone::Warn, format!("{} differs", chip.value)),
        KeyState::Stranded => ("stale", Tone::Bad, format!("{} only here", chip.value)),
        KeyState::Moved => ("absent", Tone::Own, "sent".to_owned()),
        KeyState::Deleted => ("absent", Tone::Own, "deleted".to_owned()),
        KeyState::Expired => ("absent", Tone::Warn, "expired".to_owned()),
        KeyState::Evicted => ("absent", Tone::Warn, "evicted".to_owned()),
        KeyState::Lost => ("absent lost", Tone::Bad, format!("{} lost", chip.value)),
    };
    let mut moving = sources.scene.moves.iter().flat_map(|found| &found.slots);
    let is_moving = moving.any(|slots| (slots.first..=slots.last).contains(&chip.slot));
    let rank = match chip.state {
        KeyState::Lost | KeyState::Stranded | KeyState::Evicted => 5,
        _ if is_used => 4,
        _ if is_moving => 9,
        _ => 10 + 2 * place,
    };
    Row::new(Kind::Key(class), rank, chip.name.clone(), value).toned(tone)
}
