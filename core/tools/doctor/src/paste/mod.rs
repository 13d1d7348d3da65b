//! The reader: pasted text to typed data.
//!
//! `lines` undoes what terminals, Markdown and mail did to the text, and `passwords` removes the
//! secrets. `reader` then offers each line to the parsers of the formats, one file for each, and
//! skips what none of them recognises. Time and memory are linear in the size of the text.

mod anonymize;
mod check;
mod clean;
mod command;
mod config;
mod errors;
mod files;
mod hosts;
mod ids;
mod info;
mod lines;
mod log_line;
mod log_name;
mod logs;
mod model;
mod passwords;
mod prefix;
mod read_error;
mod reader;
mod reply;
mod row;
mod tables;
mod time;
mod topics;

// The released paths of these functions.
pub use crate::compose::deployment::{anonymized, without_passwords};
pub(crate) use anonymize::anonymized_output;
pub(crate) use config::normalize;
pub(crate) use files::{Claim, File, Files};
pub(crate) use lines::physical;
pub(crate) use log_name::{LogName, Server};
pub use model::*;
pub(crate) use passwords::{hide_in_files, output_without_passwords};
pub(crate) use read_error::Limit;
pub use read_error::ReadError;
pub(crate) use topics::{Topic, Topics};

/// The most bytes of text that are read, in all files together.
pub const BYTES_MAX: usize = 128 << 20;
/// The maximum number of input lines.
pub const LINES_MAX: usize = 2_000_000;
/// The maximum number of unrecognised lines before the first recognised one.
pub const LEADING_LINES_MAX: usize = 100_000;
/// The maximum total of entries and open slots in all node tables.
pub const ROWS_MAX: usize = 100_000;
/// The maximum number of distinct node ids in the input.
pub const IDS_MAX: usize = 3_000;
/// The maximum total of node tables, INFO replies, configurations and logs.
pub const SOURCES_MAX: usize = 10_000;
/// The maximum nesting depth of a Compose file.
pub(crate) const YAML_DEPTH_MAX: usize = 32;
/// The maximum number of values in a Compose file, if every alias were a copy.
const YAML_VALUES_MAX: usize = 100_000;

/// A text to read, with the name under which its lines are quoted.
#[derive(Clone, Copy, Debug)]
pub struct Input<'a> {
    /// A file name; empty for a text without one.
    pub name: &'a str,
    /// The decoded text.
    pub text: &'a str,
}

/// Reads the lines of `inputs` that are in none of the `claims`.
pub(crate) fn read_unclaimed(inputs: &[Input], claims: &[Claim]) -> Result<Paste, ReadError> {
    reader::Reader::default().read(inputs, claims).map(|(paste, _)| paste)
}

/// Whether `text` consists of ASCII digits, and has at least one.
fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether `text` consists of hex digits, and has at least one.
fn is_hex(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Splits off the first word. The rest has no leading space.
pub(crate) fn first_word(text: &str) -> (&str, &str) {
    text.split_once(' ').map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

/// Whether `word` is in `list`, a string of words with single spaces between them.
pub(crate) fn is_among(word: &str, list: &str) -> bool {
    let (word, list) = (word.as_bytes(), list.as_bytes());
    let (Some(first), Some(last)) = (word.first(), word.last()) else { return false };
    // Fast rejection: compare only the first and last byte, in a loop that the compiler vectorises.
    let ends = list.iter().zip(list.get(word.len() - 1..).unwrap_or_default());
    let has_ends =
        ends.fold(false, |found, (a, b)| found | (((a ^ first) | (b ^ last)) & !0x20 == 0));
    has_ends && list.split(|byte| *byte == b' ').any(|listed| listed.eq_ignore_ascii_case(word))
}

/// The longest prefix of `text` that has at most `bytes` bytes.
pub(crate) fn head(text: &str, bytes: usize) -> &str {
    &text[..text.floor_char_boundary(bytes)]
}

/// Splits `text` before each word at which `is_start` holds for the rest of the text.
fn split_before(text: &str, is_start: impl Fn(&str) -> bool) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let mut starts = rest.match_indices(' ').map(|(at, _)| at + 1);
        let end = starts.find(|&at| is_start(&rest[at..])).unwrap_or(rest.len());
        let (piece, after) = rest.split_at(end);
        rest = after;
        (!piece.is_empty()).then(|| piece.trim())
    })
}
