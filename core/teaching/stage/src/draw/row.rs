//! Fits the rows of a card into its width, and draws them.

use super::shapes::{circle, cross, group, head, path, rect, square, text, token, translate};
use super::tiles::draw_tiles;
use crate::geometry::{Point, Rect, Size, px};
use crate::markup::{Attribute, Markup};
use crate::rows::{Kind, LABEL_OVERHANG, RenderedRow, SlotStrip, TableChip, Tone};
use crate::{Font, Metrics, TextMeasure, hue_class};

/// The minimum width in pixels of a range in a client's slot map, so that one slot is visible.
const RANGE_WIDTH_MIN: f64 = 10.0;

/// The minimum diameter of a vote's token, in pixels.
const TOKEN_WIDTH_MIN: f64 = 14.0;

/// Draws rows at the bottom of a card of this size, whose top left corner is the origin.
pub fn rows(
    rows: &[RenderedRow],
    Size { width, height }: Size,
    metrics: Metrics,
    measure: &dyn TextMeasure,
) -> Markup {
    let gap = (metrics.pitch / 7.0).round();
    let row = |(index, row): (usize, &RenderedRow)| {
        let below = (rows.len() - index) as f64 * metrics.pitch;
        let top = height - metrics.padding / 2.0 - below + gap / 2.0;
        let area =
            Rect::at(metrics.padding, top, width - 2.0 * metrics.padding, metrics.pitch - gap);
        draw(row, area, metrics, measure)
    };
    rows.iter().enumerate().map(row).collect()
}

/// The fonts of the name and of the value.
fn fonts(row: &RenderedRow) -> (Font, Font) {
    match row.kind {
        Kind::Key(_) => (Font::Mono, Font::Mono),
        Kind::Answer => (Font::Mono, Font::Bold),
        Kind::Legend(_) if row.tone != Tone::Plain => (Font::Bold, Font::Bold),
        Kind::Tag
        | Kind::Crosses(_)
        | Kind::Votes { .. }
        | Kind::Entry(_)
        | Kind::Disk { .. }
        | Kind::Backlog { .. } => (Font::Bold, Font::Bold),
        _ if row.tone == Tone::Plain && !row.is_changed => (Font::Sans, Font::Sans),
        _ => (Font::Sans, Font::Bold),
    }
}

/// The name and the value, shortened to fit into `room`.
fn fitted(row: &RenderedRow, size: f64, room: f64, measure: &dyn TextMeasure) -> (String, String) {
    let (name_font, value_font) = fonts(row);
    let name_width = |name: &str| measure.width(name_font, name, size);
    let value_width = |value: &str| measure.width(value_font, value, size);
    let gap = if row.value.is_empty() { 0.0 } else { size * 0.4 };
    let needed = value_width(&row.value) + gap;
    let short = if row.short.is_empty() { &row.name } else { &row.short };
    if let Some(name) =
        [&row.name, short].into_iter().find(|name| name_width(name) + needed <= room)
    {
        return (name.clone(), row.value.clone());
    }
    // A sample tile or the tokens say what is counted, and half a word would say less.
    if row.count.is_some() || matches!(row.kind, Kind::Votes { .. }) {
        return (row.count.map(|count| count.to_string()).unwrap_or_default(), String::new());
    }
    // A count says more than the verdict on it, and a question more than that it is hidden.
    if matches!(row.kind, Kind::Count | Kind::Covered) {
        return (measure.choose(name_font, &[&row.name, short], size, room), String::new());
    }
    // A reply is never shortened in favour of its command.
    if short.trim().is_empty() || row.kind == Kind::Answer {
        return (String::new(), measure.fit(value_font, &row.value, size, room));
    }
    // Name and value do not both fit. A key's row prefers its name, unless the key is big.
    let is_key = matches!(row.kind, Kind::Key(state) if state != "big");
    if is_key && (row.tone == Tone::Plain || needed > room / 2.0) {
        let name = measure.fit(name_font, short, size, room);
        let rest = room - name_width(&name) - gap;
        // Drop the state suffix (`old` in `"moon" old`): the row's colour already shows the state.
        let value = if row.quoted.is_empty() { &row.value } else { &row.quoted };
        let may_truncate =
            rest >= 3.0 * size && (!row.quoted.is_empty() || row.tone != Tone::Plain);
        let is_shown = value_width(value) <= rest || may_truncate;
        let value = is_shown.then(|| measure.fit(value_font, value, size, rest));
        return (name, value.unwrap_or_default());
    }
    let share = if row.kind == Kind::Key("big") { 0.3 } else { 0.45 };
    let kept = name_width(short).min(room * share);
    let value = measure.fit(value_font, &row.value, size, room - kept - gap);
    (measure.fit(name_font, short, size, room - value_width(&value) - gap), value)
}

fn draw(row: &RenderedRow, area: Rect, metrics: Metrics, measure: &dyn TextMeasure) -> Markup {
    let size = metrics.font;
    let (area, more) = more_keys(row, area, size, measure);
    let table = match &row.kind {
        Kind::Table(chips) => table(chips, area, size, measure),
        _ => None,
    };
    let marker = Rect {
        left: area.left - metrics.padding + 2.0,
        right: area.right + metrics.padding - 2.0,
        ..area
    };
    let marker = row.is_changed.then(|| rect("marker", marker.grown(0.5), 5.0));
    if let Some(table) = table {
        return Markup::List(vec![marker.into(), table]);
    }

    let is_boxed = matches!(
        row.kind,
        Kind::Tag | Kind::Key(_) | Kind::Covered | Kind::Entry(_) | Kind::Answer
    );
    let inner = if is_boxed { metrics.padding * 0.6 } else { 0.0 };
    let radius = match row.kind {
        Kind::Votes { needed, .. } => {
            let share = area.width() / f64::from(needed.max(1)) - 2.0;
            area.height().min(24.0).min(share.max(TOKEN_WIDTH_MIN)) / 2.0
        }
        _ => size * 0.55,
    };
    let pitch = 2.0 * radius + 2.0;
    let marks = match row.kind {
        Kind::Crosses(count) => count.min((area.width() * 0.6 / pitch) as u32),
        // The tokens are counted, so the name gives way to them.
        Kind::Votes { needed, .. } => needed.min(((area.width() + 0.5) / pitch) as u32),
        _ => 0,
    };
    let indent = match row.kind {
        Kind::Legend(_) => size + 4.0,
        Kind::Disk { .. } | Kind::Backlog { .. } => 2.0 * size + 2.0,
        _ => 0.0,
    };
    let glyph = Rect { right: area.left + indent - 5.0, ..area };
    let room = area.width() - 2.0 * inner - f64::from(marks) * pitch - indent;
    let (name, value) = fitted(row, size, room, measure);
    let (name_font, value_font) = fonts(row);
    let mut y = area.centre().y;
    let (class, state, background) = match &row.kind {
        Kind::Pair | Kind::Count | Kind::KeyCount | Kind::Table(_) => {
            ("pair", "", Markup::default())
        }
        Kind::Covered => ("cover", "", rect("box", area, 6.0)),
        Kind::Tag => ("tag", "", rect("box", area, 6.0)),
        Kind::Key(state) => ("key", *state, rect("box", area, 6.0)),
        Kind::Gauge(percent) => {
            y -= 3.0;
            let rail = Rect { top: area.bottom - 3.0, bottom: area.bottom + 1.0, ..area };
            let level = Rect { right: rail.x_at(f64::from(*percent) / 100.0), ..rail };
            ("gauge", "", Markup::List(vec![rect("rail", rail, 2.0), rect("level", level, 2.0)]))
        }
        Kind::Map(map) => {
            let taken = measure.width(name_font, &name, size) + size / 2.0;
            let strip = Rect { left: area.left + taken, top: y - 5.0, bottom: y + 5.0, ..area };
            ("map", "", slot_strip(map, strip))
        }
        &Kind::Votes { arrived, epoch, .. } => {
            let vote = |index: u32| {
                let at = Point::new(area.right - radius - f64::from(marks - 1 - index) * pitch, y);
                match index < arrived {
                    true => token(at, radius, epoch),
                    false => circle(&["socket"], at, radius - 1.0),
                }
            };
            ("vote-count", "", (0..marks).map(vote).collect())
        }
        &Kind::Legend(state) => {
            let sample = draw_tiles(state, &[Point::new(area.left + size / 2.0, y)], size, true);
            ("legend", "", sample.into())
        }
        &Kind::Disk { has_keys } => ("store", if has_keys { "" } else { "vacant" }, disk(glyph)),
        &Kind::Backlog { exists } => ("store", if exists { "" } else { "vacant" }, backlog(glyph)),
        &Kind::Entry(hue) => ("entry", hue_class(hue), rect("box", area, 6.0)),
        Kind::Answer => ("answer", "", rect("box", area, 6.0)),
        Kind::Crosses(_) => {
            let centre = |index| Point::new(area.right - radius - f64::from(index) * pitch, y);
            ("crosses", "", (0..marks).map(|index| cross(centre(index), radius)).collect())
        }
    };
    let element = group(&[
        "row",
        class,
        state,
        row.tone.class(),
        if row.is_changed { "changed" } else { "" },
    ])
    .child(marker)
    .child(background)
    .child(text(&name, name_font, size, Point::new(area.left + inner + indent, y), "left"))
    .child(text(&value, value_font, size, Point::new(area.right - inner, y), "end"));
    let element = match row.kind {
        Kind::Key(_) => element.with(Attribute::DataRef, format!("key {}", row.name)),
        _ => element,
    };
    Markup::List(vec![element.into(), more])
}

/// A drum that fills `area`.
fn disk(area: Rect) -> Markup {
    const RIM: f64 = 3.0;

    let (width, side) = (px(area.width()), px(area.height() - 2.0 * RIM));
    let arc = format!("a{} {RIM} 0 0", px(area.width() / 2.0));
    let start = format!("M{} {}", px(area.left), px(area.top + RIM));
    let body = format!("{start}v{side}{arc} 0 {width} 0v-{side}");
    let lid = format!("{start}{arc} 0 {width} 0{arc} 0-{width} 0z");
    Markup::List(vec![path(&["drum"], body).into(), path(&["lid"], lid).into()])
}

/// An open tray with a queue of writes, which fills `area`.
fn backlog(area: Rect) -> Markup {
    let side = area.width() / 3.0 - 2.0;
    let write = |part: f64| square(Point::new(area.x_at(part), area.centre().y + 1.0), side);
    let (top, depth) = (px(area.centre().y - side), px(2.0 * side + 1.0));
    let tray = format!("M{} {top}v{depth}H{}V{top}", px(area.left), px(area.right));

    let writes = [0.2, 0.5, 0.8].map(write).concat();
    Markup::List(vec![path(&["tray"], tray).into(), path(&["queued"], writes).into()])
}

/// Draws the note on further keys, and returns the rest of the row's `area`. Without room for
/// words, the edges of two more boxes look out from behind the key's.
fn more_keys(
    row: &RenderedRow,
    area: Rect,
    size: f64,
    measure: &dyn TextMeasure,
) -> (Rect, Markup) {
    if row.more_keys.is_empty() {
        return (area, Markup::default());
    }
    let width = measure.width(Font::Sans, &row.more_keys, size) + 5.0;
    if width < area.width() / 3.0 {
        let at = Point::new(area.right, area.centre().y);
        let note = text(&row.more_keys, Font::Sans, size, at, "end more-keys");
        return (Rect { right: area.right - width, ..area }, note);
    }

    let edge = |inset: f64| {
        format!(
            "M{} {}V{}",
            px(area.right - inset),
            px(area.top + 6.0 - inset),
            px(area.bottom - 6.0 + inset)
        )
    };
    (Rect { right: area.right - 7.0, ..area }, path(&["stacked"], edge(1.0) + &edge(4.0)).into())
}

/// Draws a chip for each node; `None` if their names do not fit.
fn table(chips: &[TableChip], area: Rect, size: f64, measure: &dyn TextMeasure) -> Option<Markup> {
    let step = (area.width() + 3.0) / chips.len() as f64;
    let fits = |size: &f64| {
        chips.iter().all(|chip| {
            let overhang = if chip.state == "label" { LABEL_OVERHANG } else { 0.0 };
            measure.width(Font::Sans, &chip.name, *size) <= step - 4.0 + overhang
        })
    };
    let size = [size, size.min(11.5), 11.0].into_iter().find(fits)?;

    let chip = |(index, chip): (usize, &TableChip)| {
        let place = Rect::at(area.left + step * index as f64, area.top, step - 3.0, area.height());
        let name = text(&chip.name, Font::Sans, size, place.centre(), "middle");
        let hue = if matches!(chip.state, "member" | "added") { hue_class(chip.hue) } else { "" };
        let shape = match chip.state.starts_with("door") {
            true => {
                let arch = head(place.width(), place.height(), place.height() / 2.0);
                arch.with(Attribute::Transform, translate(place)).into()
            }
            false => rect("box", place, 5.0),
        };
        group(&[chip.state, hue]).child(shape).child(name)
    };
    Some(group(&["row", "table"]).children(chips.iter().enumerate().map(chip)).into())
}

fn slot_strip(map: &SlotStrip, strip: Rect) -> Markup {
    let area = |(from, to): (f64, f64), least: f64| {
        let exact = Rect { left: strip.x_at(from), right: strip.x_at(to) - 1.5, ..strip };
        Rect::around(exact.centre(), exact.width().max(least), strip.height())
    };
    let mut runs = map.runs.clone();
    // Short ranges are drawn last, on top of their neighbours.
    runs.sort_by(|(one, _), (other, _)| (other.1 - other.0).total_cmp(&(one.1 - one.0)));
    let runs = runs.into_iter().map(|(range, hue)| {
        group(&[hue_class(hue)]).child(rect("run", area(range, RANGE_WIDTH_MIN), 3.0)).into()
    });
    let stale = map.stale.iter().map(|&range| {
        let area = area(range, strip.height());
        Markup::List(vec![
            rect("gap", area, 3.0),
            cross(area.centre(), strip.height() * 0.7).into(),
        ])
    });
    Markup::List(runs.chain(stale).collect())
}

#[cfg(test)]
mod tests {
    use hashslot_message::{English, Message};

    use super::*;
    use crate::rows::Row;
    use crate::tests::Monospace;

    fn fit(row: Row, room: f64) -> [String; 2] {
        fitted(&row.render(&English), 10.0, room, &Monospace).into()
    }

    fn key(name: &str, value: &str) -> Row {
        Row::new(Kind::Key(""), 0, Message::verbatim(name), Some(Message::verbatim(value)))
    }

    #[test]
    fn a_narrow_row_uses_its_short_wording_and_a_key_keeps_its_name() {
        let [name, value, short] = ["sees 7001 as", "FAIL", "7001"].map(Message::verbatim);
        assert_eq!(fit(Row::pair(0, name, value).or(short), 70.0), ["7001", "FAIL"]);
        assert_eq!(fit(key("user:1000", "\"alice\""), 70.0), ["user:1000", ""]);
    }

    #[test]
    fn a_quoted_value_is_truncated_and_a_size_is_not() {
        let quoted = Some(Message::verbatim("\"a long text\""));
        assert_eq!(
            fit(Row { quoted, ..key("k", "\"a long text\"") }, 45.0),
            ["k", "\"a l\u{2026}"]
        );
        assert_eq!(fit(key("k", "9999 bytes"), 45.0), ["k", ""]);
    }
}
