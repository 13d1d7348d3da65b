//! Splits the block of an exercise into its text and its `KEY: VALUE` lines.

use hashslot_base::{TextError, nearest};

use super::whole;
use crate::format::ExpectedLine;
use crate::format::blocks::{Fence, SourceLine};
use crate::format::diagnostic::Diagnostics;

/// The least indentation of a line that continues a value.
const INDENT_MIN: usize = 2;
/// The indentation of an expected reply. Further spaces belong to the reply.
const REPLY_INDENT: usize = 4;

/// The keys of one kind of block, and its names in diagnostics.
pub struct Syntax<'k> {
    /// The block with its article, as in "a goal".
    pub block: &'static str,
    /// The name of the text before the first key.
    pub text: &'static str,
    pub keys: &'k [&'static str],
    /// The keys that were added to the block after a release. The text of an older lesson may have
    /// a line that begins with one, so they are keys only after the text has ended.
    pub later_keys: &'k [&'static str],
}

/// The parser of a block's values.
pub trait Keys<'a> {
    /// Reads the value of `key`. Error columns are relative to `value`.
    fn read_value(
        &mut self,
        key: &'static str,
        row: SourceLine<'a>,
        value: &'a str,
    ) -> Result<(), TextError>;

    /// Reads an indented line below `key`, and returns whether that key takes one. Error columns
    /// are relative to the line without its indentation.
    fn read_indented(&mut self, key: &'static str, row: SourceLine<'a>) -> Result<bool, TextError>;

    /// The error for a word that authors take for a key of this block.
    fn refuse_key(&self, _word: &str) -> Option<TextError> {
        None
    }
}

/// The text of a block, and whether reading its values has failed.
pub struct Rows {
    /// The text before the first key.
    pub text: String,
    /// Whether a line had an error. A key may then only seem to be missing.
    pub has_errors: bool,
}

/// Passes each value of `fence` to `draft`, and reports its errors.
pub fn read_rows<'a>(
    fence: &Fence<'a>,
    syntax: &Syntax,
    draft: &mut impl Keys<'a>,
    diagnostics: &mut Diagnostics,
) -> Rows {
    let mut reader = RowReader { syntax, text: Vec::new(), key: None };
    let mut has_errors = false;
    for row in fence.rows() {
        if let Err(error) = reader.read(row, draft) {
            has_errors = true;
            diagnostics.add(row.number, error);
        }
    }
    Rows { text: reader.text.join("\n").trim().to_owned(), has_errors }
}

/// Parses an indented line of an expected reply.
pub fn reply_line(row: SourceLine) -> ExpectedLine {
    ExpectedLine::parse(row.number, &row.text[indent_of(row.text).min(REPLY_INDENT)..])
}

struct RowReader<'a, 's> {
    syntax: &'s Syntax<'s>,
    text: Vec<&'a str>,
    /// The most recent key; indented lines continue its value.
    key: Option<&'static str>,
}

impl<'a> RowReader<'a, '_> {
    fn read(&mut self, row: SourceLine<'a>, draft: &mut impl Keys<'a>) -> Result<(), TextError> {
        let text = row.text;
        let (word, value) = text.split_once(':').unwrap_or(("", text));
        let column_of = |rest: &str| text.chars().count() - rest.trim_start().chars().count();

        let later_keys = if self.key.is_some() { self.syntax.later_keys } else { &[] };
        let keys = [self.syntax.keys, later_keys].concat();
        if let Some(&key) = keys.iter().find(|key| **key == word) {
            self.key = Some(key);
            let read = draft.read_value(key, row, value.trim());
            return read.map_err(|error| error.shifted(column_of(value)));
        }

        if !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_lowercase()) {
            if let Some(error) = draft.refuse_key(word) {
                return Err(error);
            }
            if let Some(near) = nearest(word, keys.iter().copied()) {
                let help = format!("did you mean `{near}`?");
                return Err(whole(word, format!("unknown key `{word}`"), help));
            }
        }

        let Some(key) = self.key else {
            self.text.push(text);
            return Ok(());
        };
        if text.trim().is_empty() {
            return Ok(());
        }

        let shifted = |error: TextError| error.shifted(column_of(text));
        if indent_of(text) >= INDENT_MIN && draft.read_indented(key, row).map_err(shifted)? {
            return Ok(());
        }
        let Syntax { block, text: name, .. } = self.syntax;
        let help = format!("after the {name}, a line begins with one of: {}:", keys.join(":, "));
        Err(shifted(whole(text.trim(), format!("this is not part of {block}"), help)))
    }
}

fn indent_of(text: &str) -> usize {
    text.len() - text.trim_start_matches(' ').len()
}
