//! Input normalization: undoes the typographic substitutions of word processors and web pages.
//!
//! Such programs replace typed characters: quotes become curly, `-` becomes a dash and `->` an
//! arrow, a space becomes a no-break space, and zero-width characters are inserted. This is undone
//! only in commands and their output. In prose and inside quotes these characters are intentional.
//!
//! The replacements depend on the kind of line:
//!
//! 1. A step after `$` is ASCII, so every such character is replaced.
//! 2. A Redis command may have any text as a key or value. A dash is replaced only at the start of
//!    a number, and a quote only at the start of an argument.
//! 3. Output is only compared, so every such character is replaced, on both sides.

use std::borrow::Cow;

/// The kind of an input line, which determines the typographic characters that are replaced in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// A step that follows the `$` prompt.
    Verb,
    /// A Redis command.
    Call,
    /// The output of a step.
    Output,
}

impl LineKind {
    /// Strips leading zero-width characters, so that the prompt can be recognized.
    pub fn trim_invisible_start(line: &str) -> &str {
        line.trim_start_matches(|character| ascii_replacement(character) == Some(""))
    }

    /// Returns the line with typographic characters replaced by their ASCII originals.
    pub fn normalize(self, line: &str) -> Cow<'_, str> {
        if line.is_ascii() {
            return Cow::Borrowed(line);
        }
        let mut typed = String::with_capacity(line.len());
        self.for_each_normalized(line, |part| typed.push_str(part));
        Cow::Owned(typed)
    }

    /// Maps a column of the normalized line to the column in the original `line`. Both count
    /// characters from 1.
    pub fn original_column(self, line: &str, column: usize) -> usize {
        let (mut read, mut written) = (0, 0);
        self.for_each_normalized(line, |part| {
            if written + 1 < column {
                read += 1;
                written += part.chars().count();
            }
        });
        read + column.saturating_sub(written)
    }

    /// Calls `put` with the normalized form of each character of the line, in order.
    fn for_each_normalized(self, line: &str, mut put: impl FnMut(&str)) {
        let mut quote = None;
        let mut is_word_begun = false;
        let mut is_escaped = false;
        for (at, character) in line.char_indices() {
            let rest = &line[at + character.len_utf8()..];
            let same = &line[at..line.len() - rest.len()];
            if let Some(open) = quote.filter(|_| self != LineKind::Output) {
                put(match straight_quote(character) {
                    Some(straight) if is_curly(open) => straight,
                    _ => same,
                });
                if is_closing(open, character) && !is_escaped {
                    quote = None;
                }
                is_escaped = character == '\\' && !is_escaped;
                continue;
            }
            let typed = match self {
                LineKind::Call => replacement_in_command(character, is_word_begun, rest),
                LineKind::Verb if is_word_begun && straight_quote(character).is_some() => None,
                LineKind::Verb | LineKind::Output => ascii_replacement(character),
            };
            let typed = typed.unwrap_or(same);
            if matches!(typed, "\"" | "'") {
                quote = Some(character);
            }
            is_word_begun = match typed {
                "" => is_word_begun,
                _ => !typed.starts_with(char::is_whitespace),
            };
            put(typed);
        }
    }
}

/// The ASCII replacement for a character of a Redis command; `None` if the character may be data.
fn replacement_in_command(
    character: char,
    is_word_begun: bool,
    rest: &str,
) -> Option<&'static str> {
    let typed = ascii_replacement(character)?;
    let is_undone = match typed {
        "" | " " => true,
        "\"" => !is_word_begun,
        // An apostrophe may begin a word, too.
        "'" => !is_word_begun && rest.contains(['\u{2018}', '\u{2019}']),
        "-" => !is_word_begun && rest.starts_with(|next: char| next.is_ascii_digit()),
        _ => false,
    };
    is_undone.then_some(typed)
}

/// The ASCII replacement for a typographic character; empty for a zero-width one.
fn ascii_replacement(character: char) -> Option<&'static str> {
    match character {
        _ if character.is_ascii() => None,
        '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2060}' | '\u{feff}' => Some(""),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some("-"),
        '\u{2026}' => Some("..."),
        '\u{2192}' => Some("->"),
        '\u{2194}' => Some("<->"),
        blank if blank.is_whitespace() => Some(" "),
        _ => straight_quote(character),
    }
}

/// The straight quote for a curly one.
fn straight_quote(character: char) -> Option<&'static str> {
    match character {
        '\u{201c}'..='\u{201f}' => Some("\""),
        '\u{2018}'..='\u{201b}' => Some("'"),
        _ => None,
    }
}

fn is_curly(character: char) -> bool {
    straight_quote(character).is_some()
}

/// Whether `character` closes the quote `open`.
fn is_closing(open: char, character: char) -> bool {
    match straight_quote(open) {
        Some(typed) => straight_quote(character) == Some(typed) || typed.starts_with(character),
        None => open == character,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_as_it_was_typed_and_keeps_its_content() {
        let cases = [
            ("SET\u{a0}k\u{2003}v\u{200b}", "SET k v"),
            ("SET k \u{201c}two words\u{201d}", "SET k \"two words\""),
            ("SET k \u{201e}two words\u{201c} NX", "SET k \"two words\" NX"),
            ("SET k \u{2018}two words\u{2019}", "SET k 'two words'"),
            ("LRANGE l 0 \u{2013}1", "LRANGE l 0 -1"),
        ];
        for (line, typed) in cases {
            assert_eq!(LineKind::Call.normalize(line), typed);
        }
        let content = [
            "SET k \"caf\u{e9}\u{a0}\u{2013}1 \\\" \u{201c}x\u{201d}\"",
            "SET k '\u{201c}x\u{201d} \u{2013}1'",
            "SET k\u{2013}1 say\u{201c}x\u{201d} \u{2019}tis \u{2026}",
            "SET a\u{2192}b \u{1f469}\u{200d}\u{1f527}",
        ];
        for line in content {
            assert_eq!(LineKind::Call.normalize(line), line);
        }
    }

    #[test]
    fn steps_and_output_are_normalized_to_ascii() {
        let line = "cut 7000 \u{2194} 7001\u{a0}\u{2013}\u{2014}";
        assert_eq!(LineKind::Verb.normalize(line), "cut 7000 <-> 7001 --");
        assert_eq!(LineKind::Verb.normalize("cut 7000 \u{2013}> 7001"), "cut 7000 -> 7001");
        let quoted = "config 7000 announce\u{2011}hostname \"a\u{2013}b\"";
        assert_eq!(
            LineKind::Verb.normalize(quoted),
            "config 7000 announce-hostname \"a\u{2013}b\""
        );
        assert_eq!(
            LineKind::Output.normalize("1) \u{201c}it\u{2019}s\u{201d}\u{2026}"),
            "1) \"it's\"..."
        );
    }

    #[test]
    fn a_place_is_that_of_the_line_as_it_stands() {
        let line = "cut\u{200b} 7000 \u{2194} 70001";
        let typed = LineKind::Verb.normalize(line);
        assert_eq!(typed.find("70001"), Some(13));
        assert_eq!(LineKind::Verb.original_column(line, 14), 13);
        assert_eq!(LineKind::Verb.original_column(line, 1), 1);
        assert_eq!(LineKind::Verb.original_column("kill", 3), 3);
    }
}
