//! Finds the lines of a block that almost begin with one of its keys.
//!
//! The text of a block may well begin with "Note:" or "When", so the rest of the line decides
//! whether a key was likely meant.

use std::ops::RangeInclusive;

use hashslot_base::{LineKind, TextError, narrowed, nearest};
use hashslot_sim::step::parse_designs;

use crate::format::assertion::comment_rows;
use crate::format::blocks::{self, SourceLine};
use crate::format::exercise::{Dialect, parse_condition, wrong_operator};
use crate::format::normalize::PREDICT_KEYS;
use crate::format::{Move, Tool, goal, incident, task};

/// The colon, and the characters that are typed in its place.
const COLONS: [char; 8] = [':', '：', '﹕', '︰', '∶', '꞉', ';', '='];
/// The marks of emphasis and of lists, which editors put around a key.
const MARKUP: &str = "*_-•";
/// The keys of a still figure, except `note`, which also begins an ordinary caption.
const FIGURE_KEYS: [&str; 5] = ["simulated", "from", "sequence", "show", "hide"];
const FIGURE_TAG: &str = "stage-figure";

/// A line that almost begins with a key.
pub struct KeySlip {
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based lines of its block, with the fences.
    pub block: RangeInclusive<usize>,
    pub error: TextError,
    /// The line with the right key.
    pub mended: String,
    /// Whether the line is more likely a key with its value than a sentence.
    pub is_likely: bool,
}

/// The parts of a line such as `  When : lost >= 10`.
struct Head<'a> {
    /// The blanks and marks before the word.
    lead: &'a str,
    word: &'a str,
    /// The blanks and marks after the word.
    gap: &'a str,
    colon: Option<char>,
    value: &'a str,
}

/// Finds the slips in the blocks from the 0-based line `body` on.
pub fn find(lines: &[&str], body: usize) -> Vec<KeySlip> {
    let mut slips = Vec::new();
    for block in blocks::extents(&lines.join("\n"), body) {
        let row = |number: usize| Some(SourceLine { number, text: lines.get(number - 1)? });
        let rows: Vec<SourceLine> = block.clone().filter_map(row).collect();
        let Some((first, inside)) = rows.split_first() else { continue };
        slips.extend(in_assertion(*first));

        let opening = narrowed(first.text);
        let info = opening.trim_start().strip_prefix("```").or(opening.strip_prefix("~~~"));
        let tag =
            info.and_then(|info| info.trim_start_matches(['`', '~']).split_whitespace().next());
        let tag = tag.unwrap_or_default();
        let keys = keys_of(tag, inside);

        for (index, row) in inside.iter().enumerate() {
            let Some(head) = Head::of(row.text) else { continue };
            let Some(key) = head.key_among(&keys) else { continue };
            let Some(error) = head.error(key, tag) else { continue };

            let next = inside.get(index + 1).map_or("", |next| next.text);
            let indent = if matches!(key, "never" | "counter") { "    " } else { "" };
            slips.push(KeySlip {
                line: row.number,
                block: block.clone(),
                error,
                mended: format!("{indent}{key}: {}", head.value),
                is_likely: head.is_likely(key, next.starts_with("  ")),
            });
        }
    }
    slips
}

fn keys_of(tag: &str, rows: &[SourceLine]) -> Vec<&'static str> {
    match tag {
        "goal" => goal::key_names(),
        // The steps of a repair, such as `design redis`, are no keys.
        "level-task" if rows.iter().any(|row| row.text.starts_with("repair:")) => {
            task::REPAIR_KEYS.to_vec()
        }
        "level-task" => {
            let mut keys = [task::key_names(false), vec!["then", "also", "wrong"]].concat();
            if rows.iter().any(|row| row.text.trim_end().ends_with("terminal")) {
                keys.extend(["label", "number"]);
            }
            keys
        }
        "level-challenge" => [task::key_names(true), vec!["then"]].concat(),
        "incident" => incident::KEY_NAMES.to_vec(),
        "predict" => PREDICT_KEYS.to_vec(),
        FIGURE_TAG => FIGURE_KEYS.to_vec(),
        _ => Vec::new(),
    }
}

/// The slip of a comment such as `<!-- assert : settled -->`, which nothing would check.
fn in_assertion(row: SourceLine) -> Option<KeySlip> {
    let plain = LineKind::Output.normalize(row.text);
    let head = Head::of(plain.trim_start().strip_prefix("<!-")?)?;
    let is_meant = head.word.eq_ignore_ascii_case("assert") && head.colon.is_some();
    if !is_meant || comment_rows(vec![row]).is_some() {
        return None;
    }

    let help = "begin it with `<!-- assert:`, with two hyphens, and no space before the colon";
    Some(KeySlip {
        line: row.number,
        block: row.number..=row.number,
        error: TextError::new(1, row.text.chars().count(), "this assertion is not checked", help),
        mended: row.text.to_owned(),
        is_likely: true,
    })
}

impl<'a> Head<'a> {
    fn of(line: &'a str) -> Option<Head<'a>> {
        let (lead, rest) = split_padding(line);
        let (word, rest) = rest.split_at(rest.find(|sign: char| !sign.is_alphabetic())?);
        let (gap, rest) = split_padding(rest);
        let colon = rest.chars().next().filter(|sign| COLONS.contains(sign));
        let value = rest[colon.map_or(0, char::len_utf8)..].trim_start_matches('*').trim();
        (!word.is_empty()).then_some(Head { lead, word, gap, colon, value })
    }

    /// The key that the word stands for. Without a colon, only the key itself counts.
    fn key_among(&self, keys: &[&'static str]) -> Option<&'static str> {
        if self.colon.is_none() {
            return keys.iter().copied().find(|&key| key == self.word && fits(key, self.value));
        }

        // The parser itself suggests a key for a misspelled word in small letters.
        let word = narrowed(self.word).to_lowercase();
        let is_reported = word == self.word && self.lead.is_empty() && self.gap.is_empty();
        nearest(&word, keys.iter().copied())
            .filter(|&key| key == word || !is_reported && fits(key, self.value))
    }

    /// Says why the line does not begin with `key`; `None` if it does.
    fn error(&self, key: &str, tag: &str) -> Option<TextError> {
        let is_figure = tag == FIGURE_TAG;
        let may_be_indented = is_figure || matches!(key, "never" | "counter");
        let is_indented = !self.lead.is_empty() && self.lead.trim().is_empty();
        let has_colon = self.colon == Some(':') || self.colon == Some('：') && !is_figure;
        let has_other_case = self.word != key && self.word.eq_ignore_ascii_case(key);

        let reason = if has_other_case && key != "cover" {
            "a key has only small letters"
        } else if !self.word.eq_ignore_ascii_case(key) {
            "it is misspelled"
        } else if self.colon.is_none() {
            "its colon is missing"
        } else if !has_colon {
            "it does not end with the plain colon `:`"
        } else if self.gap.contains(char::is_whitespace) {
            "there is a space before its colon"
        } else if !self.gap.is_empty() || !self.lead.trim().is_empty() {
            "there are other characters around it, which may be invisible"
        } else if is_indented && !may_be_indented {
            "it is indented"
        } else {
            return None;
        };

        let mut written = [self.lead.trim_start(), self.word].concat();
        if let Some(colon) = self.colon {
            written.extend([self.gap, &colon.to_string()]);
        }
        let column = self.lead.chars().take_while(|sign| sign.is_whitespace()).count() + 1;
        let place = if may_be_indented { "" } else { " at the start of the line" };
        let message = format!("`{written}` is not a key here: {reason}");
        let help = format!("write `{key}:`{place}");
        Some(TextError::new(column, written.chars().count(), message, help))
    }

    /// `has_items` tells whether the next line is indented.
    fn is_likely(&self, key: &str, has_items: bool) -> bool {
        let is_colon = self.colon.is_some_and(|colon| !";=".contains(colon));
        let is_item = self.lead.contains(['-', '•']) || self.lead.starts_with(char::is_whitespace);
        let is_sentence = self.value.ends_with(['.', '?', '!', '。', '？', '！']);
        match key {
            _ if fits(key, self.value) => true,
            _ if !is_colon => false,
            "hint" | "never" | "counter" => true,
            // An indented line can be a reply, or a line of a file that a solution writes.
            _ if is_item => false,
            _ if self.word == key || has_items => true,
            "when" | "then" | "promise" | "note" | "tools" | "design" | "solution" | "fault"
            | "cause" | "not" | "also" | "wrong" | "ask" | "cover" => false,
            _ => !is_sentence,
        }
    }
}

/// Splits off the blanks, invisible characters and marks at the start of `text`.
fn split_padding(text: &str) -> (&str, &str) {
    let is_padding = |sign: char| {
        sign.is_whitespace()
            || MARKUP.contains(sign)
            || LineKind::trim_invisible_start(sign.encode_utf8(&mut [0; 4])).is_empty()
    };
    text.split_at(text.len() - text.trim_start_matches(is_padding).len())
}

/// Whether `value` has the syntax of `key`. It is false for the keys that take any text.
fn fits(key: &str, value: &str) -> bool {
    let value = LineKind::Output.normalize(value);
    let is_condition = |text: &str| {
        let has_count = wrong_operator(text).is_some() && text.ends_with(char::is_numeric);
        has_count || parse_condition(SourceLine { number: 1, text }, text).is_ok()
    };
    let is_tool = |name: &str| name == "terminal" || Tool::parse(name, Dialect::Task).is_ok();
    match key {
        "when" | "then" | "promise" => is_condition(&value),
        "note" => value.split_once(" | ").is_some_and(|(when, _)| is_condition(when.trim())),
        "tools" => value.split(',').map(str::trim).all(is_tool),
        "design" => parse_designs(&value).is_ok(),
        "solution" | "fault" | "setup" | "day" | "counter" => Move::parse(&value).is_ok(),
        "faults" | "limit" => value.parse::<u32>().is_ok(),
        "cover" => value.eq_ignore_ascii_case("picture"),
        "hide" => ["slots", "pin", "redis", "rule"].contains(&&*value),
        "clock" => value == "waits",
        _ => false,
    }
}
