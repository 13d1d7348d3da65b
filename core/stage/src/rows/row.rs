//! A row of a card: a name on the left, and a value on the right.

use hashslot_message::{Locale, Message};

/// One line of a node's or client's card, with its text not yet translated.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub kind: Kind,
    pub name: Message,
    /// Replaces `name` on a narrow card.
    pub short: Option<Message>,
    pub value: Option<Message>,
    /// A key's quoted string value, shown instead of `value` on a narrow card. Strings can be
    /// truncated safely, unlike sizes: `10…` for `10 MB` would mislead.
    pub quoted: Option<Message>,
    pub tone: Tone,
    /// Rows with a lower rank are kept when the card is full.
    pub rank: u8,
}

/// A [`Row`] with its messages rendered in a locale. An absent message is an empty string.
#[derive(Clone, Debug, PartialEq)]
pub struct RenderedRow {
    pub kind: Kind,
    pub name: String,
    pub short: String,
    pub value: String,
    pub quoted: String,
    /// The number of further keys for which the card has no room.
    pub more_keys: u64,
    pub tone: Tone,
    pub rank: u8,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// A name and a value.
    Pair,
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
    /// A name, followed by a circle for each vote; holds the votes received and those needed.
    Votes(u32, u32),
    /// The number of all keys of a node.
    KeyCount,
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
        Row { kind, name, short: None, value, quoted: None, tone: Tone::Plain, rank }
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

    pub fn gauge(rank: u8, name: Message, value: Message, (part, all): (u64, u64)) -> Row {
        let percent = (part.saturating_mul(100) / all.max(1)).min(100);
        Row::new(Kind::Gauge(percent as u8), rank, name, Some(value))
    }

    pub fn toned(self, tone: Tone) -> Row {
        Row { tone, ..self }
    }

    /// Sets the name for a narrow card.
    pub fn or(self, short: Message) -> Row {
        Row { short: Some(short), ..self }
    }

    /// Lets a narrow card show only the value.
    pub fn or_blank(self) -> Row {
        self.or(Message::verbatim(" "))
    }

    pub fn render(self, locale: &dyn Locale) -> RenderedRow {
        let render =
            |text: Option<Message>| text.map(|text| text.render(locale)).unwrap_or_default();
        RenderedRow {
            kind: self.kind,
            name: self.name.render(locale),
            short: render(self.short),
            value: render(self.value),
            quoted: render(self.quoted),
            more_keys: 0,
            tone: self.tone,
            rank: self.rank,
        }
    }
}

/// The `count` most important rows, in their original order.
pub fn most_important(rows: &[RenderedRow], count: usize) -> Vec<RenderedRow> {
    let mut order: Vec<usize> = (0..rows.len()).collect();
    order.sort_by_key(|&index| rows[index].rank);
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
