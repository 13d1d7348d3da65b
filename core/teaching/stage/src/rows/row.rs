//! A row of a card: a name on the left, and a value on the right.

use hashslot_message::{Locale, Message, message};
use hashslot_view::scene::things::{CardPart, TileState};

/// One line of a node's or client's card, with its text not yet translated.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub kind: Kind,
    pub name: Message,
    /// Replaces `name` on a narrow card.
    pub short: Option<Message>,
    /// The number that stands in for a name that does not fit even in short.
    pub count: Option<u64>,
    pub value: Option<Message>,
    /// A key's quoted string value, shown instead of `value` on a narrow card. Strings can be
    /// truncated safely, unlike sizes: `10…` for `10 MB` would mislead.
    pub quoted: Option<Message>,
    pub tone: Tone,
    /// Rows with a lower rank are kept when the card is full.
    pub rank: u8,
    /// Whether the moment has changed it, or the text points at it.
    pub is_changed: bool,
    /// The name by which a text can point at it.
    pub part: Option<CardPart>,
}

/// A [`Row`] with its messages rendered in a locale. An absent message is an empty string.
#[derive(Clone, Debug, PartialEq)]
pub struct RenderedRow {
    pub kind: Kind,
    pub name: String,
    pub short: String,
    pub count: Option<u64>,
    pub value: String,
    pub quoted: String,
    /// The note on the further keys for which the card has no room.
    pub more_keys: String,
    pub tone: Tone,
    pub rank: u8,
    pub is_changed: bool,
    pub part: Option<CardPart>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// A name and a value.
    Pair,
    /// A pair whose name is a count, which a narrow card keeps in place of the value.
    Count,
    /// A state label on a coloured background.
    Tag,
    /// A Redis key. The string holds the CSS classes for the key's state.
    Key(&'static str),
    /// A name and a value above a bar that is filled to this percentage.
    Gauge(u8),
    /// A name and a client's slot map.
    Map(SlotStrip),
    /// A name, followed by one X mark per failure; holds the number of failures.
    Crosses(u32),
    /// A name, followed by a token for each vote that has `arrived` in `epoch`, and by empty places
    /// for the others that are `needed`.
    Votes { arrived: u32, needed: u32, epoch: Option<u64> },
    /// A tile, followed by its meaning.
    Legend(TileState),
    /// An entry of a node's table, in the colour of that peer's shard.
    Entry(Option<u16>),
    /// A command of a client, and the reply that it got.
    Answer,
    /// The number of all keys of a node.
    KeyCount,
    /// A question, whose answer a prediction hides.
    Covered,
    /// A node's table, as a chip for each other node. A narrow card has the name and value instead.
    Table(Vec<TableChip>),
    /// A disk, which holds keys or is empty, and its label.
    Disk { has_keys: bool },
    /// A replication backlog, or the place of one that a design lacks, and its label.
    Backlog { exists: bool },
}

/// The width by which the label of a table, which has no box, may be wider than a chip's name.
pub const LABEL_OVERHANG: f64 = 8.0;

/// A node in the table of another, or one of a node's ports.
#[derive(Clone, Debug, PartialEq)]
pub struct TableChip {
    pub name: String,
    /// The CSS class for the state of the entry.
    pub state: &'static str,
    /// The shard colour of the entry.
    pub hue: Option<u16>,
}

/// A client's slot map, drawn as a strip. Ranges are `(start, end)`, as fractions of all slots.
#[derive(Clone, Debug, PartialEq)]
pub struct SlotStrip {
    /// Each slot range as `((start, end), colour index of its owner)`.
    pub runs: Vec<((f64, f64), Option<u16>)>,
    /// The `(start, end)` ranges for which the client has cached an outdated owner.
    pub stale: Vec<(f64, f64)>,
}

/// The colour of a row or a link, by its meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Plain,
    /// The colour of the card's shard.
    Own,
    Good,
    Warn,
    Bad,
    /// The colour of a row that prompts the user to click.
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
    pub fn new(kind: Kind, rank: u8, name: Message, value: Option<Message>) -> Row {
        Row {
            kind,
            name,
            short: None,
            count: None,
            value,
            quoted: None,
            tone: Tone::Plain,
            rank,
            is_changed: false,
            part: None,
        }
    }

    /// A row without a value or a background.
    pub fn plain(rank: u8, name: Message) -> Row {
        Row::new(Kind::Pair, rank, name, None)
    }

    pub fn pair(rank: u8, name: Message, value: Message) -> Row {
        Row::new(Kind::Pair, rank, name, Some(value))
    }

    pub fn tag(rank: u8, tone: Tone, text: Message) -> Row {
        Row::new(Kind::Tag, rank, text, None).toned(tone)
    }

    pub(crate) fn gauge(rank: u8, name: Message, value: Message, (part, all): (u64, u64)) -> Row {
        let percent = (part.saturating_mul(100) / all.max(1)).min(100);
        Row::new(Kind::Gauge(percent as u8), rank, name, Some(value))
    }

    pub(crate) fn toned(self, tone: Tone) -> Row {
        Row { tone, ..self }
    }

    pub(crate) fn named(self, part: CardPart) -> Row {
        Row { part: Some(part), ..self }
    }

    /// A cover that stands in for the answer to `question`.
    pub fn covered(question: Message) -> Row {
        Row::new(Kind::Covered, 0, question, Some(message!("hidden")))
    }

    /// Marks the row as the one that the moment has changed, which every card has room for.
    pub fn changed(self) -> Row {
        Row { rank: 0, is_changed: true, ..self }
    }

    /// Sets the name for a narrow card.
    pub fn or(self, short: Message) -> Row {
        Row { short: Some(short), ..self }
    }

    /// Lets the narrowest card show only the number in the name.
    pub(crate) fn or_count(self, count: u64) -> Row {
        Row { count: Some(count), ..self }
    }

    /// Lets a narrow card show only the value.
    pub(crate) fn or_blank(self) -> Row {
        self.or(Message::verbatim(" "))
    }

    pub fn render(self, locale: &dyn Locale) -> RenderedRow {
        let render =
            |text: Option<Message>| text.map(|text| text.render(locale)).unwrap_or_default();
        RenderedRow {
            kind: self.kind,
            name: self.name.render(locale),
            short: render(self.short),
            count: self.count,
            value: render(self.value),
            quoted: render(self.quoted),
            more_keys: String::new(),
            tone: self.tone,
            rank: self.rank,
            is_changed: self.is_changed,
            part: self.part,
        }
    }
}

/// The `count` most important rows, in their original order.
pub(crate) fn most_important(rows: &[RenderedRow], count: usize) -> Vec<RenderedRow> {
    let mut order: Vec<usize> = (0..rows.len()).collect();
    order.sort_by_key(|&index| (!rows[index].is_changed, rows[index].rank));
    order.truncate(count);
    order.sort();
    order.into_iter().map(|index| rows[index].clone()).collect()
}

#[cfg(test)]
mod tests {
    use hashslot_message::English;

    use super::*;

    #[test]
    fn a_full_card_keeps_its_most_important_rows_in_order() {
        let rows = [(5, "a"), (9, "b"), (1, "c")]
            .map(|(rank, name)| Row::plain(rank, Message::verbatim(name)).render(&English));
        assert_eq!(most_important(&rows, 2), [rows[0].clone(), rows[2].clone()]);
    }
}
