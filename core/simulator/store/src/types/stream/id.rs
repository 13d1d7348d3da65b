//! Stream IDs: a time in milliseconds and a sequence number.
//!
//! The rule (Redis 7.0, `t_stream.c: streamGenericParseIDOrReply,
//! streamParseIntervalIDOrReply`, `util.c: string2ull`): an ID is written `ms-seq`, two 64-bit
//! numbers. An omitted sequence number is 0, or the maximum at the end of a range. `-` and `+` are
//! the minimum and maximum ID, `(` makes a range bound exclusive, and `ms-*` lets XADD choose the
//! sequence number. A number may have leading zeros, whitespace and a sign, parsed as in C.

use std::fmt;

use bytes::Bytes;

use crate::number::parse_integer;
use crate::{Reply, c_text};

/// The ID of a stream entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id {
    pub ms: u64,
    pub seq: u64,
}

/// The syntactic forms of an ID argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IdArg {
    Full(Id),
    /// `ms`, without a sequence number.
    Millis(u64),
    /// `ms-*`.
    AutoSeq(u64),
    /// `-`, the minimum ID.
    Min,
    /// `+`, the maximum ID.
    Max,
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.ms, self.seq)
    }
}

impl Id {
    pub const MIN: Id = Id { ms: 0, seq: 0 };
    pub const MAX: Id = Id { ms: u64::MAX, seq: u64::MAX };

    /// The successor; `None` for the maximum ID.
    pub fn next(self) -> Option<Id> {
        match self.seq.checked_add(1) {
            Some(seq) => Some(Id { seq, ..self }),
            None => Some(Id { ms: self.ms.checked_add(1)?, seq: 0 }),
        }
    }

    /// The predecessor; `None` for the minimum ID.
    fn previous(self) -> Option<Id> {
        match self.seq.checked_sub(1) {
            Some(seq) => Some(Id { seq, ..self }),
            None => Some(Id { ms: self.ms.checked_sub(1)?, seq: u64::MAX }),
        }
    }

    pub fn text(self) -> Bytes {
        self.to_string().into()
    }

    pub fn reply(self) -> Reply {
        Reply::Bulk(self.text())
    }

    /// Encodes the ID as 16 big-endian bytes, which sort like the IDs.
    pub fn to_bytes(self) -> [u8; 16] {
        (u128::from(self.ms) << 64 | u128::from(self.seq)).to_be_bytes()
    }

    pub fn from_bytes(bytes: [u8; 16]) -> Id {
        let wide = u128::from_be_bytes(bytes);
        Id { ms: (wide >> 64) as u64, seq: wide as u64 }
    }

    /// Parses an ID, rejecting `-`, `+` and `ms-*`.
    pub(super) fn parse(text: &[u8]) -> Result<Id, Reply> {
        IdArg::parse(text)?.id(0).ok_or_else(invalid)
    }

    /// Parses an inclusive range bound; `seq` is the default sequence number.
    pub(super) fn parse_inclusive(text: &[u8], seq: u64) -> Result<Id, Reply> {
        match IdArg::parse(text)? {
            IdArg::Min => Ok(Id::MIN),
            IdArg::Max => Ok(Id::MAX),
            other => other.id(seq).ok_or_else(invalid),
        }
    }

    /// Parses the start of a range, which may be exclusive.
    pub(super) fn parse_start(text: &[u8]) -> Result<Id, Reply> {
        parse_bound(text, 0, Id::next, "ERR invalid start ID for the interval")
    }

    /// Parses the end of a range, which may be exclusive.
    pub(super) fn parse_end(text: &[u8]) -> Result<Id, Reply> {
        parse_bound(text, u64::MAX, Id::previous, "ERR invalid end ID for the interval")
    }
}

/// Parses a range bound; an exclusive one is replaced by its `neighbour`.
fn parse_bound(
    text: &[u8],
    seq: u64,
    neighbour: impl Fn(Id) -> Option<Id>,
    error: &'static str,
) -> Result<Id, Reply> {
    let Some(left_out) = text.strip_prefix(b"(").filter(|rest| !rest.is_empty()) else {
        return Id::parse_inclusive(text, seq);
    };
    let id = IdArg::parse(left_out)?.id(seq).ok_or_else(invalid)?;
    neighbour(id).ok_or_else(|| Reply::error(error))
}

impl IdArg {
    /// Returns the ID, with `seq` as the default sequence number; `None` for the special forms.
    fn id(self, seq: u64) -> Option<Id> {
        match self {
            IdArg::Full(id) => Some(id),
            IdArg::Millis(ms) => Some(Id { ms, seq }),
            IdArg::AutoSeq(_) | IdArg::Min | IdArg::Max => None,
        }
    }

    pub fn parse(text: &[u8]) -> Result<IdArg, Reply> {
        const BYTES_MAX: usize = 127;
        if text.len() > BYTES_MAX {
            return Err(invalid());
        }
        let text = c_text(text, BYTES_MAX);
        let Some(dash) = text.iter().position(|&byte| byte == b'-') else {
            return match text {
                b"+" => Ok(IdArg::Max),
                _ => unsigned(text).map(IdArg::Millis).ok_or_else(invalid),
            };
        };
        let (ms, seq) = (unsigned(&text[..dash]), &text[dash + 1..]);
        match (ms, seq) {
            (None, b"") if dash == 0 => Ok(IdArg::Min),
            (Some(ms), b"*") => Ok(IdArg::AutoSeq(ms)),
            (Some(ms), seq) => {
                unsigned(seq).map(|seq| IdArg::Full(Id { ms, seq })).ok_or_else(invalid)
            }
            (None, _) => Err(invalid()),
        }
    }
}

fn invalid() -> Reply {
    Reply::error("ERR Invalid stream ID specified as stream command argument")
}

/// Parses a `u64`: as a canonical integer, or else like C's `strtoull`, where a negative number
/// wraps around from 2^64.
fn unsigned(text: &[u8]) -> Option<u64> {
    if let Some(number) = parse_integer(text) {
        return u64::try_from(number).ok();
    }
    let blanks = text.iter().take_while(|&&byte| matches!(byte, b' ' | b'\t'..=b'\r')).count();
    let (digits, is_negative) = match &text[blanks..] {
        [b'-', digits @ ..] => (digits, true),
        [b'+', digits @ ..] => (digits, false),
        digits => (digits, false),
    };
    if !digits.iter().all(u8::is_ascii_digit) {
        return None;
    }
    let number: u64 = std::str::from_utf8(digits).ok()?.parse().ok()?;
    Some(if is_negative { number.wrapping_neg() } else { number })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_has_many_spellings() {
        let whole = |ms, seq| Ok(IdArg::Full(Id { ms, seq }));
        for (text, expected) in [
            ("1-2", whole(1, 2)),
            ("18446744073709551615-0", whole(u64::MAX, 0)),
            ("007- 3", whole(7, 3)),
            ("+7-+3", whole(7, 3)),
            ("5--0", whole(5, 0)),
            ("5--01", whole(5, u64::MAX)),
            ("5-1\0x", whole(5, 1)),
            ("5", Ok(IdArg::Millis(5))),
            ("5-*", Ok(IdArg::AutoSeq(5))),
            ("-", Ok(IdArg::Min)),
            ("+", Ok(IdArg::Max)),
            ("5-", Err(invalid())),
            ("-5", Err(invalid())),
            ("5--1", Err(invalid())),
            ("5-**", Err(invalid())),
            ("*", Err(invalid())),
            ("", Err(invalid())),
            ("18446744073709551616-0", Err(invalid())),
            (&"0".repeat(127), Ok(IdArg::Millis(0))),
            (&"0".repeat(128), Err(invalid())),
        ] {
            assert_eq!(IdArg::parse(text.as_bytes()), expected, "{text:?}");
        }
    }

    #[test]
    fn the_ends_of_a_range_may_be_left_out() {
        let id = |ms, seq| Some(Id { ms, seq });
        for (text, start, stop) in [
            ("5", id(5, 0), id(5, u64::MAX)),
            ("(5", id(5, 1), id(5, u64::MAX - 1)),
            ("(5-0", id(5, 1), id(4, u64::MAX)),
            ("(5-18446744073709551615", id(6, 0), id(5, u64::MAX - 1)),
            ("-", Some(Id::MIN), Some(Id::MIN)),
            ("(-", None, None),
            ("(", None, None),
            ("(0-0", id(0, 1), None),
            ("(18446744073709551615-18446744073709551615", None, id(u64::MAX, u64::MAX - 1)),
        ] {
            assert_eq!(Id::parse_start(text.as_bytes()).ok(), start, "{text}");
            assert_eq!(Id::parse_end(text.as_bytes()).ok(), stop, "{text}");
        }
    }

    #[test]
    fn bytes_have_the_order_of_ids() {
        let ids = [Id::MIN, Id { ms: 0, seq: 300 }, Id { ms: 1, seq: 2 }, Id::MAX];
        for pair in ids.windows(2) {
            assert!(pair[0].to_bytes() < pair[1].to_bytes());
            assert_eq!(Id::from_bytes(pair[0].to_bytes()), pair[0]);
        }
    }
}
