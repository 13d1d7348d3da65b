//! Parse errors with a position and a hint, and "did you mean" suggestions.
//!
//! Only text input can be invalid; every other outcome in the simulator is a reply or an event.
//! Each line parser returns a [`TextError`], and the caller adds the file and line number.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An error in one line of text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextError {
    /// The start column, in characters, from 1.
    pub column: usize,
    /// The number of offending characters; 0 if something is missing at `column`.
    pub length: usize,
    /// A description of the error.
    pub message: String,
    /// A hint on how to fix the error; may be empty.
    pub help: String,
}

impl TextError {
    /// Creates an error that spans `length` characters from `column`.
    pub fn new(
        column: usize,
        length: usize,
        message: impl Into<String>,
        help: impl Into<String>,
    ) -> TextError {
        TextError { column, length, message: message.into(), help: help.into() }
    }

    /// Moves the error `columns` characters to the right, for text that is part of a longer line.
    pub fn shifted(mut self, columns: usize) -> TextError {
        self.column += columns;
        self
    }
}

impl std::error::Error for TextError {}

impl fmt::Display for TextError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "column {}: {}", self.column, self.message)?;
        match self.help.is_empty() {
            true => Ok(()),
            false => write!(f, "; {}", self.help),
        }
    }
}

/// Returns the candidate closest to a mistyped word: at most two edits away, and at most half the
/// candidate's length. The first wins a tie.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let mut best: Option<(usize, &str)> = None;
    for candidate in candidates {
        let edits = edit_distance(word, candidate);
        let is_near = edits <= 2 && edits * 2 <= candidate.chars().count();
        if is_near && best.is_none_or(|(least, _)| edits < least) {
            best = Some((edits, candidate));
        }
    }
    best.map(|(_, candidate)| candidate)
}

/// The Levenshtein distance between the first 64 characters of two strings.
fn edit_distance(one: &str, other: &str) -> usize {
    let one: Vec<char> = one.chars().take(64).collect();
    let mut row: Vec<usize> = (0..=one.len()).collect();
    for (line, letter) in other.chars().take(64).enumerate() {
        let mut corner = row[0];
        row[0] = line + 1;
        for column in 0..one.len() {
            let change = corner + usize::from(one[column] != letter);
            corner = row[column + 1];
            row[column + 1] = change.min(corner + 1).min(row[column] + 1);
        }
    }
    row[one.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_word_is_found_if_it_is_near() {
        let verbs = ["kill", "crash", "run"];
        assert_eq!(nearest("kil", verbs), Some("kill"));
        assert_eq!(nearest("crahs", verbs), Some("crash"));
        assert_eq!(nearest("explode", verbs), None);
        assert_eq!(edit_distance("kitten", "sitting"), 3);
    }
}
