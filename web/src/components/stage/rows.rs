//! The rows of a card. The layers produce them; a card draws as many as it has room for.

use yew::prelude::*;

use super::columns::hue_class;
use super::geometry::{Point, Rect};
use super::labels::{cross, rect, text};
use super::layout::Metrics;
use super::text::Font;

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub kind: Kind,
    pub left: String,
    /// Replaces `left` on a narrow card; empty if there is no shorter wording.
    pub short: String,
    pub right: String,
    pub tone: Tone,
    /// Rows with a lower rank are kept when the card is full.
    pub rank: u8,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// A name and a value.
    Pair,
    /// A state label on a coloured background.
    Tag,
    /// A key, with classes for its state.
    Key(&'static str),
    /// A name and a value above a bar that is filled to this percentage.
    Gauge(u8),
    /// A name and a client's slot map.
    Map(SlotStrip),
    /// A name, and one cross for each of this many failures.
    Crosses(u32),
}

/// A slot map. Each range is its start and its end, as fractions of all slots.
#[derive(Clone, Debug, PartialEq)]
pub struct SlotStrip {
    /// The ranges, with the colours of their owners.
    pub runs: Vec<((f64, f64), Option<u16>)>,
    /// The ranges whose owner is wrong.
    pub stale: Vec<(f64, f64)>,
}

impl SlotStrip {
    /// The width of a short range, so that a single slot is visible.
    const WIDTH_MIN: f64 = 6.0;

    fn draw(&self, strip: Rect) -> Html {
        let area = |(from, to): (f64, f64), least: f64| {
            let exact = Rect { left: strip.x_at(from), right: strip.x_at(to) - 1.5, ..strip };
            Rect::around(exact.centre(), exact.width().max(least), strip.height())
        };
        let mut runs = self.runs.clone();
        // Short ranges are drawn last, on top of their neighbours.
        runs.sort_by(|(one, _), (other, _)| (other.1 - other.0).total_cmp(&(one.1 - one.0)));
        let runs = runs.into_iter().map(|(range, hue)| {
            let run = rect("run", area(range, Self::WIDTH_MIN), 3.0);
            html! { <g class={hue_class(hue)}>{ run }</g> }
        });
        let stale = self.stale.iter().map(|&range| {
            let area = area(range, strip.height());
            html! { <>{ rect("gap", area, 3.0) }{ cross(area.centre(), strip.height() * 0.7) }</> }
        });
        runs.chain(stale).collect()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Plain,
    /// The colour of the card's shard.
    Own,
    Good,
    Warn,
    Bad,
    /// An invitation to click.
    Call,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Tone::Plain => "tone-plain",
            Tone::Own => "tone-own",
            Tone::Good => "tone-good",
            Tone::Warn => "tone-warn",
            Tone::Bad => "tone-bad",
            Tone::Call => "tone-call",
        }
    }
}

impl Row {
    pub fn new(kind: Kind, rank: u8, left: impl Into<String>, right: impl Into<String>) -> Row {
        let (left, right) = (left.into(), right.into());
        Row { kind, left, short: String::new(), right, tone: Tone::Plain, rank }
    }

    pub fn pair(rank: u8, left: impl Into<String>, right: impl Into<String>) -> Row {
        Row::new(Kind::Pair, rank, left, right)
    }

    pub fn tag(rank: u8, tone: Tone, text: impl Into<String>) -> Row {
        Row::new(Kind::Tag, rank, text, "").toned(tone)
    }

    pub fn gauge(rank: u8, left: impl Into<String>, right: String, (part, all): (u64, u64)) -> Row {
        let percent = (part.saturating_mul(100) / all.max(1)).min(100);
        Row::new(Kind::Gauge(percent as u8), rank, left, right)
    }

    pub fn toned(self, tone: Tone) -> Row {
        Row { tone, ..self }
    }

    pub fn or(self, short: impl Into<String>) -> Row {
        Row { short: short.into(), ..self }
    }

    /// The row as a sentence for screen readers.
    pub fn aria_text(&self) -> String {
        format!("{} {}", self.left, self.right).trim().to_owned() + "."
    }

    fn fonts(&self) -> (Font, Font) {
        match self.kind {
            Kind::Key(_) => (Font::Mono, Font::Mono),
            Kind::Tag | Kind::Crosses(_) => (Font::Bold, Font::Bold),
            _ if self.tone == Tone::Plain => (Font::Sans, Font::Sans),
            _ => (Font::Sans, Font::Bold),
        }
    }

    /// The left and right texts, shortened to fit into `room`.
    fn fitted(&self, size: f64, room: f64) -> (String, String) {
        let (left_font, right_font) = self.fonts();
        let gap = if self.right.is_empty() { 0.0 } else { size * 0.4 };
        let right_width = right_font.width(&self.right, size) + gap;
        let short = if self.short.is_empty() { &self.left } else { &self.short };
        let fits = |text: &&String| left_font.width(text, size) + right_width <= room;
        if let Some(left) = [&self.left, short].into_iter().find(fits) {
            return (left.clone(), self.right.clone());
        }
        // A key row keeps its name; any other row keeps its value.
        if matches!(self.kind, Kind::Key(_))
            && (self.tone == Tone::Plain || right_width > room / 2.0)
        {
            let left = left_font.fit(short, size, room);
            let rest = room - left_font.width(&left, size) - gap;
            // `"moon" old` is shortened to the value, since the colour shows the state. Truncating
            // a short value, such as `10 MB` to `10…`, would mislead.
            let value = self.right.split_inclusive("\" ").next().unwrap_or_default().trim_end();
            let is_cut = right_font.width(value, size) > rest;
            let right = match is_cut && (rest < 3.0 * size || !value.starts_with('"')) {
                true if self.tone == Tone::Plain || rest < 3.0 * size => String::new(),
                _ => right_font.fit(value, size, rest),
            };
            return (left, right);
        }
        let kept = left_font.width(short, size).min(room * 0.45);
        let right = right_font.fit(&self.right, size, room - kept - gap);
        (left_font.fit(short, size, room - right_font.width(&right, size) - gap), right)
    }

    fn draw(&self, area: Rect, metrics: Metrics) -> Html {
        let size = metrics.font;
        let is_boxed = matches!(self.kind, Kind::Tag | Kind::Key(_));
        let inner = if is_boxed { metrics.padding * 0.6 } else { 0.0 };
        let (radius, pitch) = (size * 0.55, size * 1.25);
        let crosses = match self.kind {
            Kind::Crosses(count) => count.min((area.width() * 0.5 / pitch) as u32),
            _ => 0,
        };
        let room = area.width() - 2.0 * inner - f64::from(crosses) * pitch;
        let (left, right) = self.fitted(size, room);
        let mut y = area.centre().y;
        let (class, ground) = match &self.kind {
            Kind::Pair => (classes!("pair"), Html::default()),
            Kind::Tag => (classes!("tag"), rect("box", area, 6.0)),
            Kind::Key(state) => (classes!("key", *state), rect("box", area, 6.0)),
            Kind::Gauge(percent) => {
                y -= 3.0;
                let rail = Rect { top: area.bottom - 3.0, bottom: area.bottom + 1.0, ..area };
                let level = Rect { right: rail.x_at(f64::from(*percent) / 100.0), ..rail };
                (
                    classes!("gauge"),
                    html! { <>{ rect("rail", rail, 2.0) }{ rect("level", level, 2.0) }</> },
                )
            }
            Kind::Map(map) => {
                let taken = self.fonts().0.width(&left, size) + size / 2.0;
                let strip = Rect { left: area.left + taken, top: y - 5.0, bottom: y + 5.0, ..area };
                (classes!("map"), map.draw(strip))
            }
            Kind::Crosses(_) => {
                let centre = |index| Point::new(area.right - radius - f64::from(index) * pitch, y);
                (
                    classes!("crosses"),
                    (0..crosses).map(|index| cross(centre(index), radius)).collect(),
                )
            }
        };
        let reference = matches!(self.kind, Kind::Key(_)).then(|| format!("key {}", self.left));
        let (left_font, right_font) = self.fonts();
        html! {
            <g class={classes!("row", class, self.tone.class())} data-ref={reference}>
                { ground }
                { text(&left, left_font, size, Point::new(area.left + inner, y), "left") }
                { text(&right, right_font, size, Point::new(area.right - inner, y), "end") }
            </g>
        }
    }
}

/// The `count` most important rows, in their original order.
pub fn most_important(rows: &[Row], count: usize) -> Vec<Row> {
    let mut order: Vec<usize> = (0..rows.len()).collect();
    order.sort_by_key(|&index| rows[index].rank);
    order.truncate(count);
    order.sort();
    order.into_iter().map(|index| rows[index].clone()).collect()
}

/// Draws rows below the header of a card whose top left corner is the origin.
pub fn draw(rows: &[Row], width: f64, metrics: Metrics) -> Html {
    let gap = (metrics.pitch / 7.0).round();
    let row = |(index, row): (usize, &Row)| {
        let top = metrics.header + metrics.padding / 2.0 + index as f64 * metrics.pitch + gap / 2.0;
        row.draw(
            Rect::at(metrics.padding, top, width - 2.0 * metrics.padding, metrics.pitch - gap),
            metrics,
        )
    };
    rows.iter().enumerate().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_card_keeps_its_most_important_rows_in_order() {
        let rows = [Row::pair(5, "a", ""), Row::pair(9, "b", ""), Row::pair(1, "c", "")];
        assert_eq!(most_important(&rows, 2), [rows[0].clone(), rows[2].clone()]);
    }

    #[test]
    fn a_narrow_row_uses_its_short_wording_and_a_key_keeps_its_name() {
        let pair = Row::pair(0, "sees 7001 as", "FAIL").or("7001");
        assert_eq!(pair.fitted(10.0, 70.0), ("7001".to_owned(), "FAIL".to_owned()));
        let key = Row::new(Kind::Key(""), 0, "user:1000", "\"alice\"");
        assert_eq!(key.fitted(10.0, 70.0), ("user:1000".to_owned(), String::new()));
    }
}
