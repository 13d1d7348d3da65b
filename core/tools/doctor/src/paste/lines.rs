//! Turns a text into the lines that were printed: cleaned, split where they were joined, and joined
//! where a terminal or a mail program wrapped them.
//!
//! The entries of CLUSTER NODES are left as they are, because `row` can repair them from their
//! grammar. Other lines have none, so their wrapping is inferred from the width of the text.

use std::collections::BTreeSet;

use super::clean::clean;
use super::{check, command, errors, head, info, log_line, prefix, row, split_before};

/// The most bytes that are read of one line, after joined lines have been split.
const LINE_BYTES_MAX: usize = 1 << 20;
/// The number of lines sampled to infer the column at which the text was wrapped.
const SAMPLE_LINES: usize = 2_000;
const WIDTHS: std::ops::RangeInclusive<usize> = 60..=240;

/// An input line without colour codes and markup.
#[derive(Clone, Debug)]
pub struct Line {
    /// The 1-based number in the input.
    pub number: usize,
    /// The text, with its leading and trailing spaces.
    pub text: String,
}

/// Splits at `\n`, `\r\n` and `\r`.
pub fn physical(text: &str) -> impl Iterator<Item = &str> {
    text.split('\n').flat_map(|line| line.trim_end_matches('\r').split('\r'))
}

/// Passes each line of `text` to `take`, until that fails.
pub fn for_each<E>(text: &str, mut take: impl FnMut(Line) -> Result<(), E>) -> Result<(), E> {
    let wrapping = Wrapping::of(text);
    let mut lines = physical(text).map(clean).zip(1..).peekable();
    while let Some((mut text, number)) = lines.next() {
        if let Some(wrapping) = &wrapping {
            let mut last = text.clone();
            while let Some((next, _)) = lines.next_if(|(next, _)| {
                text.len() < 4_000 && wrapping.continues(&last, next) && is_wrappable(&text)
            }) {
                wrapping.join(&mut text, &next);
                last = next;
            }
        }
        for piece in text.split('\n').flat_map(log_line::split_joined) {
            let piece = head(piece, LINE_BYTES_MAX);
            match check::is_joined(piece) {
                true => split_before(piece, check::is_line_start)
                    .try_for_each(|piece| take(Line { number, text: piece.to_owned() }))?,
                false => take(Line { number, text: piece.to_owned() })?,
            }
        }
    }
    Ok(())
}

/// The way in which a terminal or mail program has wrapped the long lines of a text.
struct Wrapping {
    width: usize,
    /// Whether lines were cut at the last column, even inside a word.
    is_hard: bool,
    /// Whether several lines were wrapped. If so, even a capitalised line can be a continuation.
    is_frequent: bool,
}

impl Wrapping {
    fn of(text: &str) -> Option<Wrapping> {
        let sample = physical(head(text, 1 << 18)).take(SAMPLE_LINES);
        let sample: Vec<String> = sample.map(clean).collect();
        let widths = sample.iter().filter(|line| is_wrappable(line)).map(|line| width(line));
        let width_max = widths.max().filter(|width| WIDTHS.contains(width))?;
        // A continuation line can be slightly wider than the widest first line.
        let near = sample.iter().map(|line| width(line)).filter(|own| *own <= width_max + 12);
        let by_words = Wrapping { width: near.max()?, is_hard: false, is_frequent: true };
        let pairs = sample.windows(2).filter(|pair| is_wrappable(&pair[0]));
        let wrapped: Vec<_> = pairs.filter(|pair| by_words.continues(&pair[0], &pair[1])).collect();
        let cut: Vec<_> = wrapped.iter().filter(|pair| width(&pair[0]) == width_max).collect();
        // Count distinct continuations: repeats of one message end in the same column without any
        // wrapping.
        let rests: BTreeSet<&String> = cut.iter().map(|pair| &pair[1]).collect();
        let is_usual = width_max.is_multiple_of(20);
        let is_hard = cut.len() * 4 >= wrapped.len() * 3 && (rests.len() > 2 || is_usual);
        let width = if is_hard { width_max } else { by_words.width };
        let is_frequent = wrapped.len() > 2;
        // One apparent wrap may be just prose after the longest line, so require a common terminal
        // width.
        let is_wrapped =
            is_frequent || !wrapped.is_empty() && (is_hard || (72..=80).contains(&width));
        is_wrapped.then_some(Wrapping { width, is_hard, is_frequent })
    }

    fn continues(&self, line: &str, next: &str) -> bool {
        let rest = prefix::without_quote_marks(next);
        let is_full = match self.is_hard {
            true => (self.width - 1..=self.width).contains(&width(line)),
            false => {
                let word = width(super::first_word(rest).0);
                !next.starts_with(' ') && width(line) + 1 + word > self.width
            }
        };
        let is_prose =
            !self.is_frequent && rest.starts_with(|c: char| c.is_uppercase() || "=#".contains(c));
        is_full && !rest.is_empty() && !is_prose && !is_start(next)
    }

    fn join(&self, text: &mut String, next: &str) {
        if self.is_hard {
            // A line that is one column short has lost its trailing space.
            let is_short = !width(text).is_multiple_of(self.width);
            text.extend([if is_short { " " } else { "" }, next]);
        } else {
            text.truncate(text.trim_end().len());
            text.extend([" ", prefix::without_quote_marks(next)]);
        }
    }
}

fn width(line: &str) -> usize {
    line.chars().count()
}

/// Whether the line may be joined with a continuation: its format has long lines and no end marker.
fn is_wrappable(line: &str) -> bool {
    let body = prefix::split(line).body;
    log_line::parse(line).is_some() || errors::is_error(body) || check::is_message(body)
}

/// Whether the line begins a record of a known format, and so cannot continue a wrapped line.
fn is_start(line: &str) -> bool {
    let prefix = prefix::split(line);
    let body = prefix.body;
    prefix.source.is_some()
        || prefix.time_ms.is_some()
        || log_line::parse(line).is_some()
        || check::is_line_start(body)
        || errors::is_reply(body)
        || row::is_in(body)
        || info::starts(body)
        || body.starts_with("==> ")
        || command::parse(body).is_some()
}
