//! RESP2 and RESP3 encoding and decoding of replies.
//!
//! The rule (Redis 7.0, `networking.c: addReply...`): a client uses RESP2 until it sends HELLO 3.
//! In RESP2 a map is a flat array of keys and values; sets and pushes are arrays; a boolean is 1 or
//! 0; doubles, big numbers and verbatim strings are bulk strings; and there are two nulls, where
//! RESP3 has one. A double is sent with 17 digits.
//!
//! Maps and sets keep their order, which Redis guarantees for some replies.

pub(crate) mod command;
pub(crate) mod lossless;

use bytes::{Buf, Bytes, BytesMut};

use crate::Reply;
use crate::number::{format_double, parse_integer, push_decimal};

/// The RESP version of a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Protocol {
    /// RESP2, the default.
    #[default]
    Resp2,
    /// RESP3, selected by HELLO 3.
    Resp3,
}

/// A RESP protocol error. A server replies with it and closes the connection.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("Protocol error: {0}")]
pub struct ProtocolError(pub(crate) String);

impl ProtocolError {
    pub(crate) fn new(text: impl Into<String>) -> ProtocolError {
        ProtocolError(text.into())
    }

    /// The error reply to send before closing the connection.
    pub fn reply(&self) -> Reply {
        Reply::error(format!("ERR {self}"))
    }
}

/// Appends `reply` to `out`, encoded in `protocol`.
pub fn encode_reply(reply: &Reply, protocol: Protocol, out: &mut BytesMut) {
    match protocol {
        Protocol::Resp2 => encode_resp2(reply, out),
        Protocol::Resp3 => encode_resp3(reply, out),
    }
}

/// Appends the header of an array of `len` elements.
pub fn encode_array_head(len: usize, out: &mut BytesMut) {
    push_head(out, '*', len);
}

fn encode_resp2(reply: &Reply, out: &mut BytesMut) {
    match reply {
        Reply::Simple(text) => push_line(out, b'+', text),
        Reply::Error(text) => push_line(out, b'-', text),
        Reply::Integer(number) => push_integer(out, *number),
        Reply::Boolean(value) => push_integer(out, i64::from(*value)),
        Reply::Bulk(bytes) => push_bulk(out, bytes),
        Reply::Double(value) => push_bulk(out, format_double(*value).as_bytes()),
        Reply::BigNumber(digits) | Reply::Decimal(digits) => push_bulk(out, digits.as_bytes()),
        Reply::Verbatim { text, .. } => push_bulk(out, text),
        Reply::Null => out.extend_from_slice(b"$-1\r\n"),
        Reply::NullArray => out.extend_from_slice(b"*-1\r\n"),
        Reply::Array(items) | Reply::Set(items) | Reply::Push(items) => {
            push_head(out, '*', items.len());
            items.iter().for_each(|item| encode_resp2(item, out));
        }
        Reply::Map(pairs) | Reply::Pairs(pairs) => {
            push_head(out, '*', pairs.len() * 2);
            for (key, value) in pairs {
                encode_resp2(key, out);
                encode_resp2(value, out);
            }
        }
        Reply::Table(pairs) => push_nested_pairs(out, pairs, encode_resp2),
    }
}

fn encode_resp3(reply: &Reply, out: &mut BytesMut) {
    match reply {
        Reply::Null | Reply::NullArray => push_text(out, "_\r\n"),
        Reply::Boolean(value) => push_text(out, if *value { "#t\r\n" } else { "#f\r\n" }),
        Reply::BigNumber(digits) => push_line(out, b'(', digits),
        Reply::Double(value) => push_text(out, &format!(",{}\r\n", format_double(*value))),
        Reply::Decimal(digits) => push_line(out, b',', digits),
        Reply::Verbatim { format, text } => {
            push_head(out, '=', format.len() + 1 + text.len());
            for part in [&format[..], b":", text, b"\r\n"] {
                out.extend_from_slice(part);
            }
        }
        Reply::Array(items) => push_items(out, '*', items),
        Reply::Set(items) => push_items(out, '~', items),
        Reply::Push(items) => push_items(out, '>', items),
        Reply::Map(pairs) | Reply::Table(pairs) => {
            push_head(out, '%', pairs.len());
            for (key, value) in pairs {
                encode_resp3(key, out);
                encode_resp3(value, out);
            }
        }
        Reply::Pairs(pairs) => push_nested_pairs(out, pairs, encode_resp3),
        Reply::Simple(_) | Reply::Error(_) | Reply::Integer(_) | Reply::Bulk(_) => {
            encode_resp2(reply, out);
        }
    }
}

/// Appends pairs as an array of two-element arrays.
fn push_nested_pairs(
    out: &mut BytesMut,
    pairs: &[(Reply, Reply)],
    encode: fn(&Reply, &mut BytesMut),
) {
    push_head(out, '*', pairs.len());
    for (one, other) in pairs {
        push_head(out, '*', 2);
        encode(one, out);
        encode(other, out);
    }
}

fn push_items(out: &mut BytesMut, kind: char, items: &[Reply]) {
    push_head(out, kind, items.len());
    items.iter().for_each(|item| encode_resp3(item, out));
}

pub(crate) fn push_head(out: &mut BytesMut, kind: char, len: usize) {
    const BYTES_MAX: usize = 23;
    // Fast path: nearly all lengths are short, and fixed-size writes are cheap.
    if len < 10 {
        return out.extend_from_slice(&[kind as u8, b'0' + len as u8, b'\r', b'\n']);
    }
    if len < 100 {
        let [tens, ones] = [len / 10, len % 10].map(|digit| b'0' + digit as u8);
        return out.extend_from_slice(&[kind as u8, tens, ones, b'\r', b'\n']);
    }
    let mut head = [b'0'; BYTES_MAX];
    (head[BYTES_MAX - 2], head[BYTES_MAX - 1]) = (b'\r', b'\n');
    let (mut rest, mut at) = (len, BYTES_MAX - 3);
    while rest >= 10 {
        head[at] += (rest % 10) as u8;
        rest /= 10;
        at -= 1;
    }
    head[at] += rest as u8;
    head[at - 1] = kind as u8;
    out.extend_from_slice(&head[at - 1..]);
}

fn push_integer(out: &mut BytesMut, number: i64) {
    out.extend_from_slice(if number < 0 { &b":-"[..] } else { b":" });
    push_decimal(number.unsigned_abs(), out);
    out.extend_from_slice(b"\r\n");
}

fn push_line(out: &mut BytesMut, kind: u8, text: &str) {
    out.reserve(text.len() + 3);
    out.extend_from_slice(&[kind]);
    out.extend_from_slice(text.as_bytes());
    out.extend_from_slice(b"\r\n");
}

pub(crate) fn push_bulk(out: &mut BytesMut, bytes: &[u8]) {
    push_head(out, '$', bytes.len());
    out.reserve(bytes.len() + 2);
    out.extend_from_slice(bytes);
    out.extend_from_slice(b"\r\n");
}

fn push_text(out: &mut BytesMut, text: &str) {
    out.extend_from_slice(text.as_bytes());
}

/// Consumes the first complete reply from `input`, in either protocol; `None` if more bytes are
/// needed.
pub fn decode_reply(input: &mut BytesMut) -> Result<Option<Reply>, ProtocolError> {
    let mut reader = Reader { input, at: 0 };
    let reply = reader.reply(0)?;
    if reply.is_some() {
        let used = reader.at;
        input.advance(used);
    }
    Ok(reply)
}

/// The maximum nesting depth of a reply.
const DEPTH_MAX: usize = 64;

/// A reply parser that does not consume its buffer. Its methods return `None` if more bytes are
/// needed.
struct Reader<'a> {
    input: &'a [u8],
    at: usize,
}

type Read<T> = Result<Option<T>, ProtocolError>;

impl Reader<'_> {
    fn reply(&mut self, depth: usize) -> Read<Reply> {
        if depth > DEPTH_MAX {
            return Err(ProtocolError::new("lists are nested too deeply"));
        }
        let rest = &self.input[self.at..];
        match rest {
            [] => Ok(None),
            [b'*' | b'~' | b'>' | b'%', ..] => self.list(rest[0], depth),
            // Attributes are parsed and discarded.
            [b'|', ..] => match self.length()? {
                Some(pairs) => match self.items(pairs.unwrap_or(0) * 2, depth)? {
                    Some(_) => self.reply(depth + 1),
                    None => Ok(None),
                },
                None => Ok(None),
            },
            [b'$', b'-', ..] => Ok(self.length()?.map(|_| Reply::Null)),
            [b'+' | b'-' | b':' | b'$' | b'_' | b',' | b'#' | b'(' | b'!' | b'=', ..] => {
                self.single(rest[0])
            }
            [kind, ..] => {
                let kind = kind.escape_ascii();
                Err(ProtocolError::new(format!("'{kind}' begins no reply")))
            }
        }
    }

    fn list(&mut self, kind: u8, depth: usize) -> Read<Reply> {
        let length = match self.length()? {
            None => return Ok(None),
            Some(None) => return Ok(Some(Reply::NullArray)),
            Some(Some(pairs)) if kind == b'%' => pairs * 2,
            Some(Some(length)) => length,
        };
        let wrap = match kind {
            b'~' => Reply::Set,
            b'>' => Reply::Push,
            b'%' => as_map,
            _ => Reply::Array,
        };
        Ok(self.items(length, depth)?.map(wrap))
    }

    fn items(&mut self, length: u64, depth: usize) -> Read<Vec<Reply>> {
        let mut items = Vec::new();
        for _ in 0..length {
            match self.reply(depth + 1)? {
                Some(item) => items.push(item),
                None => return Ok(None),
            }
        }
        Ok(Some(items))
    }

    /// Reads a line and returns it without its type byte and CRLF.
    fn line(&mut self) -> Option<&[u8]> {
        let rest = &self.input[self.at..];
        let end = rest.windows(2).position(|pair| pair == b"\r\n")?;
        self.at += end + 2;
        Some(&rest[1..end])
    }

    /// Reads a length header; `Some(None)` for the -1 of RESP2's nulls.
    fn length(&mut self) -> Read<Option<u64>> {
        match self.line().map(parse_integer) {
            None => Ok(None),
            Some(Some(-1)) => Ok(Some(None)),
            Some(Some(length)) if length >= 0 => Ok(Some(Some(length as u64))),
            Some(_) => Err(ProtocolError::new("invalid length")),
        }
    }

    /// Reads a length-prefixed string.
    fn bulk(&mut self) -> Read<Bytes> {
        let Some(length) = self.length()? else { return Ok(None) };
        let length = usize::try_from(length.unwrap_or(0)).unwrap_or(usize::MAX);
        let rest = &self.input[self.at..];
        let Some((text, after)) = rest.split_at_checked(length) else { return Ok(None) };
        match after {
            [b'\r', b'\n', ..] => {
                self.at += length + 2;
                Ok(Some(Bytes::copy_from_slice(text)))
            }
            [] | [b'\r'] => Ok(None),
            _ => Err(ProtocolError::new("a text does not end where its length says")),
        }
    }

    fn single(&mut self, kind: u8) -> Read<Reply> {
        if matches!(kind, b'$' | b'!' | b'=') {
            return self.bulk()?.map(|text| of_bulk(kind, text)).transpose();
        }
        self.line().map(|line| of_line(kind, line)).transpose()
    }
}

fn of_bulk(kind: u8, text: Bytes) -> Result<Reply, ProtocolError> {
    match kind {
        b'!' => Ok(Reply::Error(text_of(&text))),
        b'=' => match *text {
            [a, b, c, b':', ..] => {
                Ok(Reply::Verbatim { format: [a, b, c], text: text.slice(FORMAT_BYTES..) })
            }
            _ => Err(ProtocolError::new("a verbatim text begins with its format")),
        },
        _ => Ok(Reply::Bulk(text)),
    }
}

/// The length of a verbatim string's format prefix, including the colon.
const FORMAT_BYTES: usize = 4;

fn of_line(kind: u8, line: &[u8]) -> Result<Reply, ProtocolError> {
    let wrong = |what: &str| ProtocolError::new(format!("'{}' is no {what}", line.escape_ascii()));
    Ok(match kind {
        b'+' => Reply::Simple(text_of(line).into()),
        b'-' => Reply::Error(text_of(line)),
        b':' => Reply::Integer(parse_integer(line).ok_or_else(|| wrong("integer"))?),
        b'#' => match line {
            b"t" => Reply::Boolean(true),
            b"f" => Reply::Boolean(false),
            _ => return Err(wrong("boolean")),
        },
        b',' => double(text_of(line)).ok_or_else(|| wrong("double"))?,
        b'(' => Reply::BigNumber(text_of(line)),
        _ => Reply::Null,
    })
}

/// Parses a double; keeps the digits as a `Decimal` if re-encoding would change them.
fn double(digits: String) -> Option<Reply> {
    let value = digits.parse().ok()?;
    let is_usual = format_double(value) == digits;
    Some(if is_usual { Reply::Double(value) } else { Reply::Decimal(digits) })
}

fn text_of(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Builds a map from alternating keys and values.
fn as_map(items: Vec<Reply>) -> Reply {
    let mut items = items.into_iter();
    Reply::Map(std::iter::from_fn(|| Some((items.next()?, items.next()?))).collect())
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;
    use crate::decode_command;

    fn every_kind() -> Reply {
        Reply::Array(vec![
            Reply::ok(),
            Reply::error("ERR x"),
            Reply::Integer(-5),
            Reply::bulk("a\r\nb"),
            Reply::Null,
            Reply::Map(vec![
                (Reply::bulk("b"), Reply::Integer(1)),
                (Reply::bulk("a"), Reply::Array(vec![])),
            ]),
            Reply::Set(vec![Reply::Integer(2), Reply::Integer(1)]),
            Reply::Double(0.1),
            Reply::Boolean(true),
            Reply::BigNumber("123456789012345678901234567890".to_owned()),
            Reply::verbatim("text"),
            Reply::Push(vec![Reply::bulk("invalidate")]),
        ])
    }

    fn encoded(reply: &Reply, protocol: Protocol) -> BytesMut {
        let mut out = BytesMut::new();
        encode_reply(reply, protocol, &mut out);
        out
    }

    #[test]
    fn resp3_sends_every_kind_as_it_is() {
        let expected = "*12\r\n+OK\r\n-ERR x\r\n:-5\r\n$4\r\na\r\nb\r\n_\r\n\
            %2\r\n$1\r\nb\r\n:1\r\n$1\r\na\r\n*0\r\n~2\r\n:2\r\n:1\r\n\
            ,0.10000000000000001\r\n#t\r\n(123456789012345678901234567890\r\n\
            =8\r\ntxt:text\r\n>1\r\n$10\r\ninvalidate\r\n";
        let mut bytes = encoded(&every_kind(), Protocol::Resp3);
        assert_eq!(bytes, expected.as_bytes());
        assert_eq!(decode_reply(&mut bytes), Ok(Some(every_kind())));
        assert!(bytes.is_empty());
        assert_eq!(encoded(&Reply::NullArray, Protocol::Resp3), &b"_\r\n"[..]);
    }

    #[test]
    fn resp2_reduces_what_it_does_not_know() {
        let expected = "*12\r\n+OK\r\n-ERR x\r\n:-5\r\n$4\r\na\r\nb\r\n$-1\r\n\
            *4\r\n$1\r\nb\r\n:1\r\n$1\r\na\r\n*0\r\n*2\r\n:2\r\n:1\r\n\
            $19\r\n0.10000000000000001\r\n:1\r\n$30\r\n123456789012345678901234567890\r\n\
            $4\r\ntext\r\n*1\r\n$10\r\ninvalidate\r\n";
        assert_eq!(encoded(&every_kind(), Protocol::Resp2), expected.as_bytes());
        let mut bytes = encoded(&Reply::NullArray, Protocol::Resp2);
        assert_eq!(bytes, &b"*-1\r\n"[..]);
        assert_eq!(decode_reply(&mut bytes), Ok(Some(Reply::NullArray)));
    }

    #[test]
    fn each_protocol_keeps_other_pairs_apart() {
        let pair = |one: &'static str, other| (Reply::bulk(one), Reply::Integer(other));
        let pairs = Reply::Pairs(vec![pair("a", 1), pair("b", 2)]);
        let flat = &b"*4\r\n$1\r\na\r\n:1\r\n$1\r\nb\r\n:2\r\n"[..];
        assert_eq!(encoded(&pairs, Protocol::Resp2), flat);
        let apart = &b"*2\r\n*2\r\n$1\r\na\r\n:1\r\n*2\r\n$1\r\nb\r\n:2\r\n"[..];
        assert_eq!(encoded(&pairs, Protocol::Resp3), apart);
        let table = Reply::Table(vec![pair("a", 1), pair("b", 2)]);
        assert_eq!(encoded(&table, Protocol::Resp2), apart);
        let map = &b"%2\r\n$1\r\na\r\n:1\r\n$1\r\nb\r\n:2\r\n"[..];
        assert_eq!(encoded(&table, Protocol::Resp3), map);
    }

    #[test]
    fn a_double_keeps_the_digits_of_its_command() {
        let reply = Reply::Decimal("0.10000000000000000555".to_owned());
        let mut bytes = encoded(&reply, Protocol::Resp3);
        assert_eq!(bytes, &b",0.10000000000000000555\r\n"[..]);
        assert_eq!(decode_reply(&mut bytes), Ok(Some(reply.clone())));
        assert_eq!(encoded(&reply, Protocol::Resp2), &b"$22\r\n0.10000000000000000555\r\n"[..]);
    }

    #[test]
    fn half_a_reply_is_not_taken() {
        let whole = encoded(&every_kind(), Protocol::Resp3);
        for len in 0..whole.len() {
            let mut part = BytesMut::from(&whole[..len]);
            assert_eq!(decode_reply(&mut part), Ok(None), "{len}");
            assert_eq!(part.len(), len);
        }
    }

    #[test]
    fn what_is_no_reply_is_an_error() {
        let deep = "*1\r\n".repeat(100);
        for text in ["x\r\n", "*x\r\n", "$x\r\n", "*-2\r\n", ":x\r\n", &deep] {
            let mut bytes = BytesMut::from(text);
            assert!(decode_reply(&mut bytes).is_err(), "{text}");
        }
    }

    #[test]
    fn no_bytes_make_the_reader_panic() {
        let parts = [
            "*", "$", "%", "~", ">", "=", "!", "(", ",", "#", "_", ":", "+", "-", "|", "?", "1",
            "2", "3", "-1", "txt:", "t", "inf", "a", "\r\n", "\r\n", "\r", "H", "EN",
        ];
        let mut rng = SimRng::new(1, "resp", 0);
        for _ in 0..50_000 {
            let words = (0..rng.range(12)).map(|_| parts[rng.range(parts.len() as u64) as usize]);
            let text: String = words.collect();
            let mut bytes = BytesMut::from(text.as_str());
            while let Ok(Some(reply)) = decode_reply(&mut bytes) {
                encoded(&reply, Protocol::Resp2);
                encoded(&reply, Protocol::Resp3);
            }
            let mut bytes = BytesMut::from(text.as_str());
            while let Ok(Some(args)) = decode_command(&mut bytes) {
                assert!(!args.is_empty());
            }
        }
    }
}
