//! Splitting a line into arguments as `redis-cli` does, and quoting arguments for display.
//!
//! The rule (Redis 7.0, `sds.c: sdssplitargs`): arguments are separated by whitespace. `"..."` may
//! contain whitespace and the escapes `\n \r \t \b \a \xNN`; a backslash before any other character
//! yields that character. `'...'` is literal, except for `\'`. A quote may open in the middle of an
//! argument; a closing quote must be followed by whitespace or the end of the line. Outside quotes
//! a backslash is literal.
//!
//! [`quote_arg`] prints any bytes so that [`split_args`] reads the same bytes back.

use std::fmt::Write;

use bytes::Bytes;

use crate::{LineKind, TextError};

/// One argument and its position in the line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// The argument, unquoted and unescaped.
    pub bytes: Bytes,
    /// The start column, in characters, from 1.
    pub column: usize,
    /// The length in the line, in characters, including quotes.
    pub length: usize,
}

/// Why a line cannot be split into arguments.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{problem}")]
pub struct QuoteError {
    /// The column of the quote at fault, in characters, from 1.
    pub column: usize,
    /// The kind of error.
    pub problem: QuoteProblem,
}

/// The kind of a quoting error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum QuoteProblem {
    /// A quote is never closed.
    #[error("this quote is never closed")]
    Unclosed,
    /// A closing quote is not followed by whitespace or the end of the line.
    #[error("a closing quote must be followed by a space or the end of the line")]
    Glued,
}

impl From<QuoteError> for TextError {
    fn from(error: QuoteError) -> TextError {
        let help = match error.problem {
            QuoteProblem::Unclosed => "close it, or write \\\" for a quote inside of quotes",
            QuoteProblem::Glued => "put a space after it, or write \\\" for a quote inside",
        };
        TextError::new(error.column, 1, error.to_string(), help)
    }
}

/// Splits a line into arguments as `redis-cli` does.
pub fn split_args(line: &str) -> Result<Vec<Bytes>, QuoteError> {
    split_bytes(line.as_bytes()).map_err(|fault| fault.with_char_column(line))
}

/// Splits a line of bytes as the server splits an inline command. The error's column counts bytes.
pub fn split_bytes(line: &[u8]) -> Result<Vec<Bytes>, QuoteError> {
    Ok(scan_args(line)?.into_iter().map(|(bytes, _, _)| bytes.into()).collect())
}

/// Splits a line into arguments, with the position of each.
pub fn split_words(line: &str) -> Result<Vec<Word>, QuoteError> {
    let words = scan_args(line.as_bytes()).map_err(|fault| fault.with_char_column(line))?;
    let (mut counted, mut column) = (0, 1);
    let word = |(bytes, start, end): (Vec<u8>, usize, usize)| {
        column += line[counted..start].chars().count();
        counted = start;
        Word { bytes: bytes.into(), column, length: line[start..end].chars().count() }
    };
    Ok(words.into_iter().map(word).collect())
}

impl QuoteError {
    /// Converts the error's column from bytes to characters.
    fn with_char_column(self, line: &str) -> QuoteError {
        let before = line.char_indices().take_while(|&(at, _)| at + 1 < self.column).count();
        QuoteError { column: before + 1, ..self }
    }
}

/// Returns each argument with its start and end byte offsets.
fn scan_args(line: &[u8]) -> Result<Vec<(Vec<u8>, usize, usize)>, QuoteError> {
    let mut words = Vec::new();
    let mut at = 0;
    loop {
        at += line[at..].iter().take_while(|byte| is_space(byte)).count();
        if at == line.len() {
            return Ok(words);
        }
        let start = at;
        let mut word = Vec::new();
        at = scan_arg(line, at, &mut word)?;
        words.push((word, start, at));
    }
}

/// Appends the argument that starts at `at` to `word`, and returns its end offset.
fn scan_arg(line: &[u8], mut at: usize, word: &mut Vec<u8>) -> Result<usize, QuoteError> {
    while let Some(&byte) = line.get(at) {
        match byte {
            b' ' | b'\n' | b'\r' | b'\t' => break,
            b'"' | b'\'' => {
                let unclosed = QuoteError { column: at + 1, problem: QuoteProblem::Unclosed };
                at = scan_quoted(line, at, word).ok_or(unclosed)?;
                return match line.get(at) {
                    Some(next) if !is_space(next) => {
                        Err(QuoteError { column: at, problem: QuoteProblem::Glued })
                    }
                    _ => Ok(at),
                };
            }
            _ => word.push(byte),
        }
        at += 1;
    }
    Ok(at)
}

/// Appends the quoted string that opens at `open` to `word`. Returns the offset after the closing
/// quote; `None` if there is none.
fn scan_quoted(line: &[u8], open: usize, word: &mut Vec<u8>) -> Option<usize> {
    let quote = line[open];
    let mut at = open + 1;
    loop {
        let (byte, width) = match line[at..] {
            [] => return None,
            [byte, ..] if byte == quote => return Some(at + 1),
            [b'\\', ref escape @ ..] if quote == b'"' => unescape(escape),
            [b'\\', b'\'', ..] => (b'\'', 2),
            [byte, ..] => (byte, 1),
        };
        word.push(byte);
        at += width;
    }
}

/// Decodes the escape after a backslash. Returns the byte and the escape's length, including the
/// backslash.
fn unescape(escape: &[u8]) -> (u8, usize) {
    let digit = |byte: u8| char::from(byte).to_digit(16).map(|digit| digit as u8);
    match *escape {
        [b'x', high, low, ..] => match (digit(high), digit(low)) {
            (Some(high), Some(low)) => (high << 4 | low, 4),
            _ => (b'x', 2),
        },
        [b'n', ..] => (b'\n', 2),
        [b'r', ..] => (b'\r', 2),
        [b't', ..] => (b'\t', 2),
        [b'b', ..] => (8, 2),
        [b'a', ..] => (7, 2),
        [byte, ..] => (byte, 2),
        [] => (b'\\', 1),
    }
}

/// C's `isspace`.
fn is_space(byte: &u8) -> bool {
    matches!(byte, b' ' | b'\t'..=b'\r')
}

/// Formats an argument as a user would type it: bare if that is safe, else in double quotes.
/// Visible UTF-8 text is kept; invisible characters and binary data are escaped.
pub fn quote_arg(bytes: &[u8]) -> String {
    // A preview may be cut in the middle of its last character.
    let is_binary = str::from_utf8(bytes).is_err_and(|error| error.error_len().is_some());
    let chunk = bytes.utf8_chunks().next().filter(|it| !is_binary && !it.valid().is_ascii());
    let Some((text, cut)) = chunk.map(|it| (it.valid(), it.invalid())) else {
        return escape_arg(bytes);
    };
    let is_bare = |c: char| is_visible(c) && c != '"' && c != '\'';
    if cut.is_empty() && text.chars().all(is_bare) && LineKind::Output.normalize(text) == text {
        return text.to_owned();
    }
    let mut quoted = String::from('"');
    for character in text.chars() {
        match is_visible(character) && !character.is_ascii() {
            true => quoted.push(character),
            false => push_escaped(&mut quoted, character.encode_utf8(&mut [0; 4]).as_bytes()),
        }
    }
    push_escaped(&mut quoted, cut);
    quoted + "\""
}

/// False for spaces, controls, and characters that have no width or reorder text. The joiners
/// U+200C and U+200D are part of emoji and of Persian words.
fn is_visible(character: char) -> bool {
    let is_format = matches!(
        character,
        '\u{ad}'
            | '\u{61c}'
            | '\u{200b}'
            | '\u{200e}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{feff}'
            | '\u{fff0}'..='\u{ffff}'
            | '\u{e0000}'..='\u{e007f}'
    );
    !is_format && !character.is_control() && !character.is_whitespace()
}

/// Formats an argument in ASCII, quoted if necessary. Digests and saved runs contain this form, so
/// it must not change.
pub fn escape_arg(bytes: &[u8]) -> String {
    let is_safe = |&byte: &u8| byte.is_ascii_graphic() && byte != b'"' && byte != b'\'';
    if !bytes.is_empty() && bytes.iter().all(is_safe) {
        return bytes.iter().map(|&byte| char::from(byte)).collect();
    }
    let mut text = String::new();
    push_quoted(&mut text, bytes);
    text
}

/// Appends bytes in double quotes (Redis 7.0, `sds.c: sdscatrepr`).
pub fn push_quoted(text: &mut String, bytes: &[u8]) {
    text.push('"');
    push_escaped(text, bytes);
    text.push('"');
}

fn push_escaped(text: &mut String, bytes: &[u8]) {
    for &byte in bytes {
        match byte {
            b'"' | b'\\' => text.extend(['\\', char::from(byte)]),
            b'\n' => text.push_str("\\n"),
            b'\r' => text.push_str("\\r"),
            b'\t' => text.push_str("\\t"),
            7 => text.push_str("\\a"),
            8 => text.push_str("\\b"),
            b' '..=b'~' => text.push(char::from(byte)),
            _ => write!(text, "\\x{byte:02x}").expect("a string takes any text"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(line: &str) -> Vec<String> {
        let args = split_args(line).unwrap();
        args.iter().map(|arg| String::from_utf8_lossy(arg).into_owned()).collect()
    }

    #[test]
    fn arguments_are_split_as_redis_cli_splits_them() {
        assert_eq!(split("  SET k  v "), ["SET", "k", "v"]);
        assert_eq!(split(r#"SET k "two words""#), ["SET", "k", "two words"]);
        assert_eq!(split(r#"a"b c" 'it\'s' '\n'"#), ["ab c", "it's", "\\n"]);
        assert_eq!(split(r#""\x41\n\q\xzz" "" ''"#), ["A\nqxzz", "", ""]);
        assert_eq!(split(r"C:\dir"), [r"C:\dir"]);
        assert!(split("").is_empty());
    }

    #[test]
    fn a_quote_at_fault_is_pointed_at() {
        let error = |line| split_args(line).unwrap_err();
        assert_eq!((error("SET ü \"x").column, error("'").column), (7, 1));
        assert_eq!(error("\"a\"b").problem, QuoteProblem::Glued);
        assert_eq!(error("\"a\"b").column, 3);
        assert_eq!(error("\"a\\").problem, QuoteProblem::Unclosed);
    }

    #[test]
    fn every_byte_survives_printing() {
        let all: Vec<u8> = (0..=255).collect();
        assert_eq!(split_args(&quote_arg(&all)).unwrap(), [Bytes::from(all)]);
        assert_eq!(quote_arg(b""), "\"\"");
        assert_eq!(quote_arg(b"user:1"), "user:1");
    }

    #[test]
    fn visible_text_is_kept_and_the_rest_is_escaped() {
        for (arg, shown) in [
            ("用户：1".as_bytes(), "用户：1"),
            ("张 \"三\"".as_bytes(), r#""张 \"三\"""#),
            ("“é”".as_bytes(), "\"“é”\""),
            ("é\u{202e}\u{1b}".as_bytes(), r#""é\xe2\x80\xae\x1b""#),
            (b"\xc3\xa9\xff", r#""\xc3\xa9\xff""#),
            (b"\xc3\xa9\xc3", r#""é\xc3""#),
        ] {
            assert_eq!(quote_arg(arg), shown);
            assert_eq!(split_args(&LineKind::Call.normalize(shown)).unwrap(), [arg]);
        }
    }

    #[test]
    fn bytes_are_split_as_the_server_splits_them() {
        let table: [(&str, &[&[u8]]); 9] = [
            ("  get  key\r\n", &[b"get", b"key"]),
            (r#""x\x41\n\q""#, &[b"xA\nq"]),
            (r#""\xZZ""#, &[b"xZZ"]),
            (r"'a\'b\n'", &[br"a'b\n"]),
            (r#"a"b""#, &[b"ab"]),
            (r#""" ''"#, &[b"", b""]),
            (r"a\nb", &[br"a\nb"]),
            ("a\u{b}b", &[b"a\x0bb"]),
            ("a\rb", &[b"a", b"b"]),
        ];
        for (line, words) in table {
            assert_eq!(split_bytes(line.as_bytes()).unwrap(), words, "{line:?}");
        }
    }
}
