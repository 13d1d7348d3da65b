//! Decoding and encoding of text files: character encoding, byte order mark and line endings.
//!
//! A file may be UTF-8 with or without a byte order mark, UTF-16, or in a Windows code page, with
//! any of three line endings. The CLI and the web app read all text files here, so that all these
//! forms yield the same text. An ambiguous encoding is not guessed: the error gives the line, the
//! cause and the fix.
//!
//! Detection rules, in order:
//!
//! 1. A byte order mark determines the encoding.
//! 2. A file that begins with an ASCII character and a zero byte, in either order, is UTF-16.
//! 3. A file that is valid UTF-8 is UTF-8.
//! 4. A file without any UTF-8 character outside ASCII is in a Windows code page if all its other
//!    bytes mean the same in the five Latin code pages (1250, 1252, 1254, 1257, 1258), and no two
//!    non-ASCII letters are adjacent, as they would be in other scripts.
//!
//! `\n` and `\r\n` are preserved. A lone `\r` also ends a line and is converted to `\n`.

use std::borrow::Cow;
use std::fmt;

use crate::TextError;

/// A decoded text file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Document<'a> {
    /// The text, without the byte order mark. Borrowed for UTF-8 with `\n` or `\r\n` line endings.
    pub text: Cow<'a, str>,
    /// The file's original format, for writing it back.
    pub form: TextFormat,
}

/// The encoding, byte order mark and line endings of a text file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextFormat {
    encoding: Encoding,
    mark: Bom,
    ends: LineEnds,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Encoding {
    Utf8,
    Utf16(ByteOrder),
    Windows,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ByteOrder {
    Little,
    Big,
}

/// Whether a file starts with a byte order mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Bom {
    Absent,
    Present,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LineEnds {
    /// Line endings are written as they are in the text.
    Kept,
    /// The file has a lone `\r` where the text has `\n`.
    Return,
}

/// An error decoding a text file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecodeError {
    /// The line number, starting at 1.
    pub line: usize,
    /// The column, cause and suggested fix.
    pub error: TextError,
    /// The part of the line that was decoded before the error.
    pub text: String,
}

impl std::error::Error for DecodeError {}

impl fmt::Display for DecodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, {}", self.line, self.error)
    }
}

const UTF8_BOM: &[u8] = b"\xef\xbb\xbf";
const SAVE_AS_UTF8: &str = "in your editor, choose the encoding UTF-8 and save it as UTF-8 text";

/// Magic numbers of formats that editors can save but that cannot be read here, with their error
/// messages.
const UNSUPPORTED_FORMATS: &[(&[u8], &str)] = &[
    (b"PK\x03\x04", "this is a ZIP archive or a document of a word processor, not a text file"),
    (b"{\\rtf", "this is a document in Rich Text Format, not a text file"),
    (b"%PDF-", "this is a PDF document, not a text file"),
    (b"\x1f\x8b", "this file is compressed with gzip"),
    (b"\xff\xfe\0\0", "this text is in UTF-32, which hashslot does not read"),
    (b"\0\0\xfe\xff", "this text is in UTF-32, which hashslot does not read"),
];

impl<'a> Document<'a> {
    /// Detects the encoding of a whole file and decodes it.
    pub fn read(bytes: &'a [u8]) -> Result<Document<'a>, DecodeError> {
        if let Some((_, message)) =
            UNSUPPORTED_FORMATS.iter().find(|(lead, _)| bytes.starts_with(lead))
        {
            return Err(decode_error("", 0, *message, "save it as plain text, in UTF-8"));
        }
        let (encoding, mark, body) = sniff_encoding(bytes);
        let (encoding, text) = match encoding {
            Encoding::Utf16(order) => (encoding, Cow::Owned(from_utf16(body, order)?)),
            Encoding::Utf8 | Encoding::Windows => match std::str::from_utf8(body) {
                Ok(text) => (Encoding::Utf8, Cow::Borrowed(text)),
                Err(_) if mark == Bom::Absent && is_windows(body) => {
                    (Encoding::Windows, Cow::Owned(from_windows(body)))
                }
                Err(error) => return Err(invalid_utf8(body, error.valid_up_to())),
            },
        };
        let (text, ends) = normalize_line_ends(text);
        Ok(Document { text, form: TextFormat { encoding, mark, ends } })
    }
}

impl TextFormat {
    /// Encodes `text` in this format; `None` if the encoding cannot represent a character.
    pub fn write(self, text: &str) -> Option<Vec<u8>> {
        let text = match self.ends {
            LineEnds::Kept => Cow::Borrowed(text),
            LineEnds::Return => Cow::Owned(text.replace('\n', "\r")),
        };
        let mark = if self.mark == Bom::Present { "\u{feff}" } else { "" };
        let units = || mark.encode_utf16().chain(text.encode_utf16());
        match self.encoding {
            Encoding::Utf8 => Some([mark.as_bytes(), text.as_bytes()].concat()),
            Encoding::Utf16(ByteOrder::Little) => {
                Some(units().flat_map(u16::to_le_bytes).collect())
            }
            Encoding::Utf16(ByteOrder::Big) => Some(units().flat_map(u16::to_be_bytes).collect()),
            Encoding::Windows => text.chars().map(windows_byte).collect(),
        }
    }
}

/// Detects the encoding from the first bytes, and returns the bytes after the byte order mark.
fn sniff_encoding(bytes: &[u8]) -> (Encoding, Bom, &[u8]) {
    let (little, big) = (Encoding::Utf16(ByteOrder::Little), Encoding::Utf16(ByteOrder::Big));
    match bytes {
        [0xff, 0xfe, body @ ..] => (little, Bom::Present, body),
        [0xfe, 0xff, body @ ..] => (big, Bom::Present, body),
        [1..=0x7f, 0, ..] => (little, Bom::Absent, bytes),
        [0, 1..=0x7f, ..] => (big, Bom::Absent, bytes),
        _ => match bytes.strip_prefix(UTF8_BOM) {
            // Concatenated files may start with several byte order marks.
            Some(mut body) => {
                while let Some(rest) = body.strip_prefix(UTF8_BOM) {
                    body = rest;
                }
                (Encoding::Utf8, Bom::Present, body)
            }
            None => (Encoding::Utf8, Bom::Absent, bytes),
        },
    }
}

fn from_utf16(bytes: &[u8], order: ByteOrder) -> Result<String, DecodeError> {
    let (pairs, rest) = bytes.as_chunks();
    let units = pairs.iter().map(|&pair| match order {
        ByteOrder::Little => u16::from_le_bytes(pair),
        ByteOrder::Big => u16::from_be_bytes(pair),
    });
    let text: String = char::decode_utf16(units).map_while(Result::ok).collect();
    if rest.is_empty() && text.encode_utf16().count() == pairs.len() {
        return Ok(text);
    }
    let message = "this UTF-16 text is damaged: half of a character is missing here";
    Err(decode_error(&text, 0, message, SAVE_AS_UTF8))
}

/// The error for invalid UTF-8 at byte `at`, when no other encoding was detected.
fn invalid_utf8(bytes: &[u8], at: usize) -> DecodeError {
    let before = String::from_utf8_lossy(&bytes[..at]);
    let byte = bytes[at];
    let may_be = match char::from(byte) {
        letter if letter.is_alphabetic() => format!("; it may be `{letter}`, or another letter"),
        _ => String::new(),
    };
    let message = format!("the byte {byte:02X} is not UTF-8 text{may_be}");
    decode_error(&before, 1, message, SAVE_AS_UTF8)
}

/// Builds an error located just after the text `before`.
fn decode_error(
    before: &str,
    length: usize,
    message: impl Into<String>,
    help: &str,
) -> DecodeError {
    let (before, _) = normalize_line_ends(Cow::Borrowed(before));
    let last = before.rsplit('\n').next().unwrap_or("");
    DecodeError {
        line: before.matches('\n').count() + 1,
        error: TextError::new(last.chars().count() + 1, length, message, help),
        text: last.to_owned(),
    }
}

/// The bytes in 0x80..=0x9F that mean the same in all Latin Windows code pages.
#[rustfmt::skip]
const PUNCTUATION: &[(u8, char)] = &[
    (0x80, '€'), (0x82, '‚'), (0x84, '„'), (0x85, '…'), (0x86, '†'), (0x87, '‡'), (0x89, '‰'),
    (0x8b, '‹'), (0x91, '‘'), (0x92, '’'), (0x93, '“'), (0x94, '”'), (0x95, '•'), (0x96, '–'),
    (0x97, '—'), (0x99, '™'), (0x9b, '›'),
];
/// The characters from 0xA0 up that all Latin Windows code pages share. Each byte equals its code
/// point.
const SHARED: &str = "\u{a0}¤¦§©«¬\u{ad}®°±´µ¶·»ÄÉÓÖ×Üßäéóö÷ü";

fn windows_character(byte: u8) -> Option<char> {
    match byte {
        0..=0x7f => Some(char::from(byte)),
        0x80..=0x9f => PUNCTUATION.iter().find(|(known, _)| *known == byte).map(|(_, mark)| *mark),
        _ => Some(char::from(byte)).filter(|character| SHARED.contains(*character)),
    }
}

fn windows_byte(character: char) -> Option<u8> {
    match PUNCTUATION.iter().find(|(_, mark)| *mark == character) {
        Some((byte, _)) => Some(*byte),
        None => u8::try_from(character).ok().filter(|&b| windows_character(b) == Some(character)),
    }
}

/// Whether non-UTF-8 bytes are unambiguously in a Windows code page (rule 4 of the module).
fn is_windows(bytes: &[u8]) -> bool {
    let is_letter = |byte: &u8| *byte >= 0xc0;
    bytes.utf8_chunks().all(|chunk| chunk.valid().is_ascii())
        && bytes.iter().all(|&byte| windows_character(byte).is_some())
        && !bytes.windows(2).any(|pair| pair.iter().all(is_letter))
}

fn from_windows(bytes: &[u8]) -> String {
    bytes.iter().filter_map(|&byte| windows_character(byte)).collect()
}

/// Converts lone `\r` to `\n`, so that every line ends with `\n` or `\r\n`.
fn normalize_line_ends(text: Cow<'_, str>) -> (Cow<'_, str>, LineEnds) {
    if !has_lone_cr(text.as_bytes()) {
        return (text, LineEnds::Kept);
    }
    if !text.contains('\n') {
        return (Cow::Owned(text.replace('\r', "\n")), LineEnds::Return);
    }
    let mut clean = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let Some(body) = line.strip_suffix('\n') else {
            clean.push_str(&line.replace('\r', "\n"));
            break;
        };
        // Some programs write `\r\r\n`: that is one line ending, not two.
        let kept = body.trim_end_matches('\r');
        clean.push_str(&kept.replace('\r', "\n"));
        clean.push_str(if kept.len() < body.len() { "\r\n" } else { "\n" });
    }
    (Cow::Owned(clean), LineEnds::Kept)
}

/// Whether a `\r` is followed by anything but `\n`.
fn has_lone_cr(bytes: &[u8]) -> bool {
    let mut rest = bytes;
    // Fast path: much faster than the loop on long texts.
    if !bytes.contains(&b'\r') {
        return false;
    }
    while let Some(at) = rest.iter().position(|&byte| byte == b'\r') {
        if rest.get(at + 1) != Some(&b'\n') {
            return true;
        }
        rest = &rest[at + 2..];
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "---\ntitle: Caf\u{e9}s \u{2013} and \u{2018}slots\u{2019}\n---\n";

    fn read(bytes: &[u8]) -> String {
        Document::read(bytes).unwrap().text.into_owned()
    }

    fn utf16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    /// `TEXT` as a Windows editor with the choice "ANSI" saves it.
    fn windows() -> Vec<u8> {
        b"---\ntitle: Caf\xe9s \x96 and \x91slots\x92\n---\n".to_vec()
    }

    #[test]
    fn every_form_of_a_file_is_the_same_text_and_is_written_back() {
        let marked = format!("\u{feff}{TEXT}");
        let files = [
            TEXT.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf16(&marked, u16::to_le_bytes),
            utf16(&marked, u16::to_be_bytes),
            utf16(TEXT, u16::to_le_bytes),
            utf16(TEXT, u16::to_be_bytes),
            windows(),
            TEXT.replace('\n', "\r").into_bytes(),
            utf16(&marked.replace('\n', "\r"), u16::to_le_bytes),
        ];
        for bytes in files {
            let document = Document::read(&bytes).unwrap();
            assert_eq!(document.text, TEXT, "{bytes:x?}");
            assert_eq!(document.form.write(&document.text), Some(bytes));
        }
    }

    #[test]
    fn line_ends_stay_unless_they_end_no_line_elsewhere() {
        for same in ["", "a", "a\r\nb\n", "a\n\nb"] {
            assert!(matches!(Document::read(same.as_bytes()).unwrap().text, Cow::Borrowed(_)));
            assert_eq!(read(same.as_bytes()), same);
        }
        assert_eq!(read(b"a\r\r\nb\r\r\n"), "a\r\nb\r\n");
        assert_eq!(read(b"a\rb\nc\r\nd\r"), "a\nb\nc\r\nd\n");
        assert_eq!(read(b"a\r\rb\r"), "a\n\nb\n");
    }

    #[test]
    fn what_is_not_certain_is_refused_with_its_place() {
        let cases: [(&[u8], (usize, usize), &str); 8] = [
            // A byte that is a different letter in code page 1250.
            (b"a\nvoil\xe0\n", (2, 5), "`\u{e0}`"),
            // Cyrillic, Chinese, and one damaged letter in a UTF-8 file.
            (b"a\r\n\xcf\xf0\xe8\xe2\xe5\xf2", (2, 1), "CF"),
            (b"a\n\xd6\xd0\xce\xc4", (2, 1), "D6"),
            (b"\xc3\xa9\nand \xe9.", (2, 5), "E9"),
            (b"\xef\xbb\xbfand \xe9.", (1, 5), "E9"),
            (b"\xff\xfea\0\n\0\x3d\xd8", (2, 1), "half of a character"),
            (b"PK\x03\x04\x14\0", (1, 1), "word processor"),
            (b"\xff\xfe\0\0a\0\0\0", (1, 1), "UTF-32"),
        ];
        for (bytes, place, cause) in cases {
            let wrong = Document::read(bytes).unwrap_err();
            assert_eq!((wrong.line, wrong.error.column), place, "{wrong}");
            assert!(wrong.to_string().contains(cause), "{wrong}");
        }
    }

    #[test]
    fn a_character_that_the_code_page_lacks_is_not_written() {
        let bytes = windows();
        let form = Document::read(&bytes).unwrap().form;
        assert_eq!(form.write("\u{4e2d}"), None);
        assert_eq!(form.write("caf\u{e9}"), Some(b"caf\xe9".to_vec()));
    }
}
