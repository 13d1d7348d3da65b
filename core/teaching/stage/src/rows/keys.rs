//! Card rows for a node's keys, with value and TTL, and for its migrating or importing slots.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::scene::{KeyChip, KeyState, Link, NodeScene, OpenSlot};
use hashslot_view::{Layer, NodeOnStage, ProcessStatus, ValueSummary};

use super::{Kind, RenderedRow, Row, Tone, key_count, verbatim};
use crate::units::bytes;
use crate::{Sources, duration};

/// A value longer than this is left out to make room for the time to live.
const VALUE_WITH_TTL_MAX: usize = 9;
/// The size from which a key shows that in place of its value.
const BIG_KEY_MIN: u64 = 1 << 20;

pub fn open_slots(open: &[OpenSlot], is_narrow: bool) -> impl Iterator<Item = Row> + '_ {
    open.iter().map(move |&OpenSlot { slot, is_importing, peer }| {
        let text = match (is_importing, peer.map(Arg::Node)) {
            (true, Some(peer)) => message!("slot {slot} IMPORTING from {peer}", slot, peer),
            (true, None) => message!("slot {slot} IMPORTING", slot),
            (false, Some(peer)) => message!("slot {slot} MIGRATING to {peer}", slot, peer),
            (false, None) => message!("slot {slot} MIGRATING", slot),
        };
        let state = if is_importing { "IMPORTING" } else { "MIGRATING" };
        let short = if is_narrow { state.to_owned() } else { format!("{slot} {state}") };
        Row::tag(2, Tone::Warn, text).or(verbatim(short))
    })
}

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    // A stopped process has no keys in memory. The disk layer shows its persisted data.
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let cover = sources.cover_of(node.port);
    if cover.is_some_and(|cover| cover.keys.is_empty()) {
        return Vec::new();
    }
    let hidden = cover.map_or(&[][..], |cover| &cover.keys);
    let is_shown = |chip: &&KeyChip| {
        // That another key was evicted says that the one in question was not.
        let is_telling = match chip.state {
            KeyState::Lost => sources.cover.is_some(),
            KeyState::Evicted => cover.is_some(),
            _ => false,
        };
        !hidden.contains(&chip.name) && !is_telling
    };
    let mut chips: Vec<(usize, &KeyChip)> =
        scene.keys.chips.iter().filter(is_shown).enumerate().collect();
    chips.sort_by_key(|(_, chip)| chip.order);
    let row = |&(place, chip): &(usize, &KeyChip)| key_row(sources, scene, chip, place as u8);
    let mut rows: Vec<Row> = chips.iter().map(row).collect();
    let is_stored = |chip: &&KeyChip| {
        matches!(chip.state, KeyState::Present | KeyState::Stale | KeyState::Stranded)
    };
    let count = scene.keys.count;
    if cover.is_none()
        && (count > 3 || count > scene.keys.chips.iter().filter(is_stored).count() as u64)
    {
        let total = plural!(count, "{count} key in all", "{count} keys in all");
        rows.push(Row::new(Kind::KeyCount, 11, total, None).or(key_count(count)));
    }
    rows
}

/// Notes on the last key among the `kept` rows how many of the node's `count` keys did not fit. If
/// no key was kept, returns their number for the header instead.
pub(crate) fn mark_hidden_keys(
    sources: &Sources,
    all: &[RenderedRow],
    kept: &mut [RenderedRow],
    count: u64,
) -> Option<Message> {
    let is_stored =
        |row: &RenderedRow| matches!(row.kind, Kind::Key("" | "used" | "stale" | "big"));
    let is_count = |row: &RenderedRow| row.kind == Kind::KeyCount;
    let listed =
        |rows: &[RenderedRow]| rows.iter().filter(|row| is_stored(row) || is_count(row)).count();
    let hides_keys = sources.cover.is_some_and(|cover| !cover.ports.is_empty());
    let is_covered = hides_keys || all.iter().any(|row| row.kind == Kind::Key("covered"));
    if is_covered || kept.iter().any(is_count) || listed(kept) == listed(all) {
        return None;
    }
    let hidden = count.saturating_sub(listed(kept) as u64);
    let Some(last) = kept.iter_mut().rfind(|row| is_stored(row)) else {
        return Some(key_count(count));
    };
    // With its unit, or it would read as a change of the value beside it.
    let more = plural!(hidden, "+{count} key", "+{count} keys");
    last.more_keys = if hidden > 0 { sources.render(&more) } else { String::new() };
    None
}

/// Returns the quoted text of a short string value, for [`Row::quoted`]; `None` for other values.
pub fn quoted(summary: Option<&ValueSummary>) -> Option<Message> {
    summary.filter(|summary| matches!(summary, ValueSummary::Text(_))).map(ValueSummary::message)
}

/// The row of one key. `place` is 0 for the most relevant key.
fn key_row(sources: &Sources, scene: &NodeScene, chip: &KeyChip, place: u8) -> Row {
    let is_used = sources.scene.focus.iter().any(|key| key.name == chip.name);
    let is_linked = matches!(scene.replication.link, Some(Link::Up { .. }));
    let value = chip.summary.as_ref().map_or_else(|| verbatim(&chip.value), ValueSummary::message);
    let quoted = quoted(chip.summary.as_ref());
    let (class, tone, (value, quoted)) = match chip.state {
        KeyState::Present if chip.declared_bytes >= BIG_KEY_MIN => {
            ("big", Tone::Warn, (verbatim(bytes(chip.declared_bytes)), None))
        }
        KeyState::Present => {
            (if is_used { "used" } else { "" }, Tone::Plain, present(sources, chip, value, quoted))
        }
        KeyState::Stale if is_linked => {
            ("stale", Tone::Warn, (message!("{value} old", value), quoted))
        }
        // Say "differs", not "old": a disconnected replica may hold the newer value.
        KeyState::Stale => ("stale", Tone::Warn, (message!("{value} differs", value), quoted)),
        KeyState::Stranded => ("stale", Tone::Bad, (message!("{value} only here", value), quoted)),
        KeyState::Moved => ("absent", Tone::Own, (message!("sent"), None)),
        KeyState::Deleted => ("absent", Tone::Own, (message!("deleted"), None)),
        KeyState::Expired => ("absent", Tone::Warn, (message!("expired"), None)),
        KeyState::Evicted => ("absent", Tone::Warn, (message!("evicted"), None)),
        KeyState::Lost => ("absent lost", Tone::Bad, (message!("{value} lost", value), quoted)),
    };
    let mut moving = sources.scene.moves.iter().flat_map(|migration| &migration.slots);
    let is_moving = moving.any(|slots| (slots.first..=slots.last).contains(&chip.slot));
    let rank = match chip.state {
        KeyState::Lost | KeyState::Stranded | KeyState::Evicted => 5,
        _ if is_used || class == "big" => 4,
        _ if is_moving => 9,
        _ => 10 + 2 * place,
    };
    Row { quoted, tone, ..Row::new(Kind::Key(class), rank, verbatim(&chip.name), Some(value)) }
}

/// Returns `(Row::value, Row::quoted)` for an existing key, adding its TTL or encoding.
fn present(
    sources: &Sources,
    chip: &KeyChip,
    value: Message,
    quoted: Option<Message>,
) -> (Message, Option<Message>) {
    let is_collection = matches!(chip.summary, Some(ValueSummary::Collection { .. }));
    match chip.ttl.map(duration) {
        Some(time) if sources.render(&value).len() > VALUE_WITH_TTL_MAX => {
            (message!("{time} left", time), None)
        }
        Some(time) => {
            let both = message!("{value}, {time} left", value, time);
            (both.clone(), quoted.and(Some(both)))
        }
        None if is_collection && sources.layers.has(Layer::Memory) => {
            (verbatim(&chip.encoding), None)
        }
        None => (value, quoted),
    }
}
