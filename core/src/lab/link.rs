//! The lab as a text: what stands behind the `#` of a link, and in a file that was saved.
//!
//! ```text
//! lab=2.<checksum; what was opened, deeds, the moment, the version, the digest: JSON, deflated>
//! ```
//!
//! The number before the dot is that of the format; behind it everything is in base64. The checksum
//! is of all bytes after it, so that a link that lost a letter says so instead of opening as
//! something else. The digest is of the run, so that a version that plays it differently says that.
//!
//! On its way a link may be changed by programs that mean well: `=` becomes `%3D` or `=3D`, a line
//! breaks in its middle, the full stop of the sentence is taken for its end. What they add is no
//! letter of base64, or makes the checksum wrong; so a link is read in more than one way.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZFlush, MZStatus};
use serde::{Deserialize, Serialize};

use super::deeds::Deeds;
use crate::words::{Digest, Span};

/// How the text of a lab begins.
pub const LEAD: &str = "lab=";
const FORMAT: &str = "2";
/// A text that unpacks to more than this was not made by a person's doing.
const UNPACKED_MAX: usize = 4 << 20;
const LEVEL: u8 = 9;
/// A longer text is not taken into the text of a lab: it would be packed again after every deed.
pub const OPENED_MAX: usize = 1 << 20;

/// Everything that makes a lab.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    /// The version that wrote it.
    #[serde(rename = "v")]
    pub version: String,
    #[serde(rename = "o")]
    pub opened: Opened,
    #[serde(rename = "d")]
    pub deeds: Deeds,
    /// The moment that is shown.
    #[serde(rename = "t")]
    pub elapsed: Span,
    #[serde(rename = "p")]
    pub position: Option<usize>,
    /// The digest of the run at its end, in hexadecimal digits.
    #[serde(rename = "h")]
    pub digest: String,
}

/// What was opened.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Opened {
    /// A lesson that comes with the program, and the checksum of its text.
    #[serde(rename = "l")]
    Shelved { id: String, sum: String },
    /// A lesson, or a run, that does not.
    #[serde(rename = "f")]
    Text { file: String, source: String },
}

impl Opened {
    /// How long the text is that has to be taken along.
    pub fn carried_bytes(&self) -> usize {
        match self {
            Opened::Shelved { .. } => 0,
            Opened::Text { source, .. } => source.len(),
        }
    }
}

/// Why a text opens as no lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    #[error("this link was made by another version of hashslot, which writes them differently")]
    Version,
    #[error("this link is damaged: a letter is missing or was changed; copy the whole link again")]
    Damaged,
    #[error("this link would take hours to play, so it does not open")]
    Endless,
    #[error("this link unpacks to more than 4 MB, which is too large to open; ask for a new link")]
    TooLarge,
}

impl From<LinkError> for String {
    fn from(error: LinkError) -> String {
        error.to_string()
    }
}

/// Writes a lab as a text.
pub fn write(saved: &Saved) -> String {
    let json = serde_json::to_vec(saved).expect("a lab is plain data");
    let packed = compress_to_vec(&json, LEVEL);
    let mut bytes = checksum(&packed).to_vec();
    bytes.extend(packed);
    format!("{LEAD}{FORMAT}.{}", BASE64.encode(bytes))
}

/// What stands behind the `#` of an address, without what mail and chat programs did to it.
pub fn mended(address: &str) -> String {
    let mut text = address.to_owned();
    // Who sends on what was sent encodes it once more.
    for _ in 0..3 {
        text = decoded(&text);
    }
    // Spaces, line breaks, and what is as invisible: a soft hyphen, a break of no width.
    text.retain(|c| !c.is_whitespace() && !c.is_control() && !"\u{ad}\u{200b}\u{feff}".contains(c));
    let Some((name, value)) = text.split_once('=') else {
        return text.trim_end_matches(|c| !is_letter(c)).to_owned();
    };
    let value = value.strip_prefix("3D").unwrap_or(value);
    match name {
        "lab" => format!("{LEAD}{value}"),
        _ => format!("{name}={}", value.split(|c| !is_letter(c)).next().unwrap_or_default()),
    }
}

/// A text in which `%3D` is `=` again, and so on for all of ASCII.
fn decoded(text: &str) -> String {
    let mut parts = text.split('%');
    let mut whole = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let code = part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        match code.filter(u8::is_ascii) {
            Some(code) => {
                whole.push(char::from(code));
                whole.push_str(&part[2..]);
            }
            None => {
                whole.push('%');
                whole.push_str(part);
            }
        }
    }
    whole
}

/// Whether it may stand in an id, or in base64.
fn is_letter(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_".contains(c)
}

/// Reads what [`write`] wrote.
pub fn read(text: &str) -> Result<Saved, LinkError> {
    let text = mended(text);
    let text = text.strip_prefix(LEAD).ok_or(LinkError::Damaged)?;
    let (format, packed) = text.split_once('.').ok_or(LinkError::Damaged)?;
    if format != FORMAT {
        let is_number = !format.is_empty() && format.bytes().all(|byte| byte.is_ascii_digit());
        return Err(if is_number { LinkError::Version } else { LinkError::Damaged });
    }
    let packed = packed_in(packed).ok_or(LinkError::Damaged)?;
    let json = unpack(&packed)?;
    let json = str::from_utf8(&json).map_err(|_| LinkError::Version)?;
    serde_json::from_str(json).map_err(|_| LinkError::Version)
}

/// The bytes that the checksum is of. Signs in the middle were put there; or else the link ends at
/// the first one, and what follows is of the text around it.
fn packed_in(text: &str) -> Option<Vec<u8>> {
    let whole: String = text.chars().filter(|&c| is_letter(c)).collect();
    let head = text.split(|c| !is_letter(c)).next().unwrap_or_default();
    // Between two of these, chat programs write in italics.
    [whole.as_str(), head, head.trim_end_matches('_')].into_iter().find_map(|letters| {
        let bytes = BASE64.decode(letters).ok()?;
        let (sum, packed) = bytes.split_first_chunk()?;
        (*sum == checksum(packed)).then(|| packed.to_vec())
    })
}

/// The first half of the digest of these bytes.
fn checksum(bytes: &[u8]) -> [u8; 4] {
    let mut digest = Digest::new();
    digest.bytes(bytes);
    ((digest.value() >> 32) as u32).to_be_bytes()
}

/// Inflates at most [`UNPACKED_MAX`] bytes. Missing or trailing input counts as damage.
fn unpack(packed: &[u8]) -> Result<Vec<u8>, LinkError> {
    let mut unpacked = vec![0; UNPACKED_MAX];
    let mut state = InflateState::new_boxed(DataFormat::Raw);
    let done = inflate(&mut state, packed, &mut unpacked, MZFlush::Finish);
    let is_whole = done.status == Ok(MZStatus::StreamEnd) && done.bytes_consumed == packed.len();
    unpacked.truncate(done.bytes_written);
    match is_whole {
        true => Ok(unpacked),
        false if unpacked.len() == UNPACKED_MAX => Err(LinkError::TooLarge),
        false => Err(LinkError::Damaged),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn saved() -> Saved {
        Saved {
            version: "0.1.0".to_owned(),
            opened: Opened::Shelved { id: "redirects".to_owned(), sum: "0123".to_owned() },
            deeds: Deeds::default(),
            elapsed: Span::from_millis(6_310),
            position: Some(77),
            digest: "0123456789abcdef".to_owned(),
        }
    }

    #[test]
    fn what_was_written_can_be_read() {
        assert_eq!(read(&write(&saved())), Ok(saved()));
    }

    #[test]
    fn any_changed_letter_is_noticed() {
        let text = write(&saved());
        for at in LEAD.len()..text.len() {
            for other in ["A", "z", "7", "-", "!"] {
                let mut changed = text.clone();
                changed.replace_range(at..=at, other);
                assert!(changed == text || read(&changed).is_err(), "{changed}");
            }
            assert!(read(&text[..at]).is_err(), "cut off after {at}");
        }
        let payload = &text[text.find('.').unwrap() + 1..];
        for tail in ["AAAA", "AA", payload] {
            assert!(read(&format!("{text}{tail}")).is_err(), "with {tail} behind it");
        }
    }

    #[test]
    fn what_mail_and_chat_programs_do_to_a_link_does_it_no_harm() {
        let text = write(&saved());
        let (head, tail) = text.split_at(text.len() / 2);
        let encoded = text.replace('=', "%3D");
        let changed = [
            encoded.replace('%', "%25"),
            encoded,
            text.replace('=', "%3d").replace('.', "%2E"),
            text.replace('=', "=3D"),
            format!("{head}\r\n{tail}\r\n"),
            format!("{head}%0D%0A{tail}"),
            format!("{head}=\r\n{tail}"),
            format!("{head}\n> {tail}"),
            format!("{head}\u{ad}\u{200b}{tail}"),
            format!("{text}&amp;source=mail"),
            format!("{text}</a> to see it"),
            format!("{text}%3C/a%3E"),
            format!("{text}_"),
        ];
        let behind =
            [".", ",", ")", ">", ").", "%29", "...", "!", "?", ";", "'", "\"", "%E2%80%9D"];
        let behind = behind.map(|sign| format!("{text}{sign}"));
        for changed in changed.iter().chain(&behind) {
            assert_eq!(read(changed), Ok(saved()), "{changed}");
            assert!(mended(changed).starts_with(LEAD), "{changed}");
        }
    }

    #[test]
    fn the_id_of_a_lesson_is_found_in_its_address() {
        for address in [
            "lesson=redirects",
            "lesson%3Dredirects",
            "lesson=3Dredirects.",
            "lesson=redirects).",
            "lesson=redir\nects&amp;x=1",
        ] {
            assert_eq!(mended(address), "lesson=redirects");
        }
        assert_eq!(mended("served."), "served");
        assert_eq!(mended("100%"), "100");
        assert_eq!(mended("%é%3"), "%é%3");
        assert_eq!(mended(""), "");
    }

    #[test]
    fn a_later_format_is_named_as_such() {
        let later = write(&saved()).replacen("2.", "3.", 1);
        assert_eq!(read(&later), Err(LinkError::Version));
    }
}
