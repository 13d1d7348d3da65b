//! RESP encoding and parsing of commands, from clients and in the replication stream.
//!
//! The rule (Redis 7.0, `networking.c: processInlineBuffer`, `processMultibulkBuffer`): a command
//! is an array of bulk strings; input that does not start with `*` is an inline command, as typed
//! into telnet. Lengths must be canonical integers. Empty lines and empty arrays are skipped.
//! Malformed input gets one error reply, and the connection is closed.
//!
//! Like Redis, we report a malformed byte as soon as it arrives, and wait for more input only while
//! the bytes so far are valid.

use std::ops::Range;

use bytes::{Buf, Bytes, BytesMut};
use hashslot_base::split_bytes;

use crate::Args;
use crate::number::parse_integer;
use crate::resp::{ProtocolError, push_bulk, push_head};

/// The maximum length of an inline command or a length line (`PROTO_INLINE_MAX_SIZE`).
const LINE_BYTES_MAX: usize = 64 * 1024;
/// The maximum number of arguments of a command.
const ARGS_MAX: i64 = i32::MAX as i64;
/// Arguments of at least this size may be split off the input buffer instead of copied.
const BIG_ARG_BYTES: usize = 32 * 1024;
/// A command within these limits is copied in one allocation that its arguments share; the limits
/// bound the memory that a retained argument pins.
const SMALL_COMMAND_ARGS_MAX: usize = 8;
const SMALL_COMMAND_BYTES_MAX: usize = 512;
/// The memory overhead of one argument.
const ARG_OVERHEAD_BYTES: usize = size_of::<Bytes>();

/// The size limits for a command from one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum length of an argument (`proto-max-bulk-len`).
    pub arg_bytes_max: u64,
    /// Whether the peer is authenticated.
    pub peer: Peer,
}

/// The authentication state of a peer, which determines its size limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// Authenticated, or no password is required.
    Known,
    /// Not yet authenticated: limited to 10 arguments of 16 KB each.
    Unknown,
}

impl Limits {
    const UNKNOWN_ARGS_MAX: i64 = 10;
    const UNKNOWN_ARG_BYTES_MAX: i64 = 16 * 1024;

    fn check_count(self, count: Option<i64>) -> Result<i64, ProtocolError> {
        let count = count.filter(|&count| count <= ARGS_MAX);
        let count = count.ok_or_else(|| ProtocolError::new("invalid multibulk length"))?;
        if self.peer == Peer::Unknown && count > Limits::UNKNOWN_ARGS_MAX {
            return Err(ProtocolError::new("unauthenticated multibulk length"));
        }
        Ok(count)
    }

    fn check_length(self, length: Option<i64>) -> Result<usize, ProtocolError> {
        let within = |&length: &i64| length >= 0 && length as u64 <= self.arg_bytes_max;
        let length = length.filter(within);
        let length = length.ok_or_else(|| ProtocolError::new("invalid bulk length"))?;
        if self.peer == Peer::Unknown && length > Limits::UNKNOWN_ARG_BYTES_MAX {
            return Err(ProtocolError::new("unauthenticated bulk length"));
        }
        Ok(length as usize)
    }
}

impl Default for Limits {
    fn default() -> Limits {
        Limits { arg_bytes_max: 512 * 1024 * 1024, peer: Peer::Known }
    }
}

/// Encodes a command as an array of bulk strings.
pub fn encode_command(args: &[Bytes]) -> Bytes {
    let mut out = BytesMut::with_capacity(command_len(args) as usize);
    push_command(args, &mut out);
    out.freeze()
}

/// Appends a command to `out`, encoded as by [`encode_command`].
pub fn push_command(args: &[Bytes], out: &mut BytesMut) {
    out.reserve(command_len(args) as usize);
    push_head(out, '*', args.len());
    args.iter().for_each(|arg| push_bulk(out, arg));
}

/// Passes the encoding of a command to `show` in the chunks in which a master writes it: headers,
/// arguments and their CRLFs.
pub fn for_each_chunk(args: &[Bytes], mut show: impl FnMut(&[u8])) {
    let mut head = BytesMut::new();
    push_head(&mut head, '*', args.len());
    show(&head);
    for arg in args {
        head.clear();
        push_head(&mut head, '$', arg.len());
        [&head[..], arg, b"\r\n"].into_iter().for_each(&mut show);
    }
}

/// Returns the encoded length of a command, by which it advances the replication offset.
pub fn command_len(args: &[Bytes]) -> u64 {
    let head = |len: usize| 3 + len.checked_ilog10().map_or(1, |digits| u64::from(digits) + 1);
    let arg_len = |arg: &Bytes| head(arg.len()) + arg.len() as u64 + 2;
    head(args.len()) + args.iter().map(arg_len).sum::<u64>()
}

/// An incremental command parser; it does not re-parse the arguments already read.
#[derive(Clone, Debug, Default)]
pub struct CommandReader {
    args: Vec<Bytes>,
    /// The number of arguments still to be read.
    missing: i64,
    /// The memory used by the arguments read so far.
    buffered_bytes: usize,
}

impl CommandReader {
    /// The bytes of memory used by the partially read command.
    pub fn buffered_bytes(&self) -> usize {
        self.buffered_bytes
    }

    /// Consumes the next complete command from `input`; `None` if more bytes are needed. A command
    /// always has at least its name.
    pub fn next(
        &mut self,
        input: &mut BytesMut,
        limits: Limits,
    ) -> Result<Option<Args>, ProtocolError> {
        while self.missing == 0 {
            match input.first() {
                None => return Ok(None),
                Some(b'*') => {
                    let head = read_length(input, 0, "too big mbulk count string")?;
                    let Some(head) = head else { return Ok(None) };
                    self.missing = limits.check_count(head.length)?.max(0);
                    input.advance(head.end);
                }
                Some(_) => {
                    let Some((args, used)) = read_inline(input)? else { return Ok(None) };
                    input.advance(used);
                    if !args.is_empty() {
                        return Ok(Some(args.into()));
                    }
                }
            }
        }
        match self.take_small_command(input, limits) {
            Some(args) => Ok(Some(args)),
            None => self.read_args(input, limits),
        }
    }

    /// Fast path: consumes a command whose header alone has been read, if it is complete, valid and
    /// small.
    fn take_small_command(&mut self, input: &mut BytesMut, limits: Limits) -> Option<Args> {
        let mut ranges: [Range<usize>; SMALL_COMMAND_ARGS_MAX] = Default::default();
        let ranges = ranges.get_mut(..self.missing as usize).filter(|_| self.args.is_empty())?;
        let mut next = 0;
        for range in &mut *ranges {
            *range = read_bulk_head(input, next, limits).ok().flatten()?;
            next = range.end + 2;
            if next > input.len().min(SMALL_COMMAND_BYTES_MAX) {
                return None;
            }
        }
        let copy = Bytes::copy_from_slice(&input[..next]);
        let args = ranges.iter().map(|range| copy.slice(range.clone())).collect();
        input.advance(next);
        self.missing = 0;
        Some(args)
    }

    fn read_args(
        &mut self,
        input: &mut BytesMut,
        limits: Limits,
    ) -> Result<Option<Args>, ProtocolError> {
        let mut at = 0;
        while self.missing > 0 {
            let Some(range) = read_bulk_head(input, at, limits)? else { break };
            if input.len() < range.end + 2 {
                break;
            }
            at = self.take_arg(input, range);
        }
        input.advance(at);
        if self.missing > 0 {
            return Ok(None);
        }
        self.buffered_bytes = 0;
        Ok(Some(std::mem::take(&mut self.args).into()))
    }

    /// Takes the argument at this byte range and returns the offset of the next one. The two bytes
    /// after it are not checked.
    fn take_arg(&mut self, input: &mut BytesMut, range: Range<usize>) -> usize {
        let len = range.len();
        let cuts = len >= BIG_ARG_BYTES && len * 2 >= input.capacity();
        let (arg, next) = if cuts {
            input.advance(range.start);
            (input.split_to(len).freeze(), 2)
        } else {
            (Bytes::copy_from_slice(&input[range.clone()]), range.end + 2)
        };
        self.args.push(arg);
        self.missing -= 1;
        self.buffered_bytes += len + ARG_OVERHEAD_BYTES;
        next
    }
}

/// Consumes the first complete command from `input`, like [`CommandReader::next`] with the default
/// limits.
pub fn decode_command(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, ProtocolError> {
    let call = CommandReader::default().next(input, Limits::default())?;
    Ok(call.map(|args| args.to_vec()))
}

/// The arguments and byte length of an inline command, or `None` if it is incomplete.
type Read = Result<Option<(Vec<Bytes>, usize)>, ProtocolError>;

/// Parses an inline command. As in C, a line that contains a NUL byte never ends.
fn read_inline(input: &[u8]) -> Read {
    let end = input.iter().position(|&byte| matches!(byte, b'\n' | 0));
    let Some(end) = end.filter(|&end| input[end] == b'\n') else {
        if input.len() > LINE_BYTES_MAX {
            return Err(ProtocolError::new("too big inline request"));
        }
        return Ok(None);
    };
    let line = input[..end].strip_suffix(b"\r").unwrap_or(&input[..end]);
    let args = split_bytes(line).map_err(|_| ProtocolError::new("unbalanced quotes in request"))?;
    Ok(Some((args, end + 1)))
}

/// Parses the bulk header at `at` and returns the argument's byte range, which may extend past the
/// input.
fn read_bulk_head(
    input: &[u8],
    at: usize,
    limits: Limits,
) -> Result<Option<Range<usize>>, ProtocolError> {
    let Some(head) = read_length(input, at, "too big bulk count string")? else {
        return Ok(None);
    };
    if input[at] != b'$' {
        let kind = char::from(input[at]);
        return Err(ProtocolError::new(format!("expected '$', got '{kind}'")));
    }
    let length = limits.check_length(head.length)?;
    Ok(Some(head.end..head.end + length))
}

/// A parsed header line: a type byte and a length.
struct Header {
    /// The length; `None` if it is not a valid integer.
    length: Option<i64>,
    /// The offset just past the line.
    end: usize,
}

/// Parses the header line at `at`. The byte after its CR must have arrived, but is not checked.
fn read_length(input: &[u8], at: usize, too_big: &str) -> Result<Option<Header>, ProtocolError> {
    let rest = &input[at..];
    match rest.iter().position(|&byte| byte == b'\r') {
        Some(end) if end + 2 <= rest.len() => {
            Ok(Some(Header { length: rest.get(1..end).and_then(parse_integer), end: at + end + 2 }))
        }
        None if rest.len() > LINE_BYTES_MAX => Err(ProtocolError::new(too_big)),
        _ => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(words: &[&'static [u8]]) -> Vec<Bytes> {
        words.iter().map(|&word| Bytes::from_static(word)).collect()
    }

    #[test]
    fn a_call_is_read_as_it_was_written() {
        let long = Bytes::from(vec![b'x'; 12_345]);
        for args in [
            call(&[b"PING"]),
            call(&[b"SET", b"", b"a\r\nb\0\xff"]),
            vec![Bytes::from_static(b"SET"), long.clone(), long],
            vec![Bytes::from_static(b"x"); 100],
        ] {
            let bytes = encode_command(&args);
            assert_eq!(command_len(&args), bytes.len() as u64);
            let mut pieces = Vec::new();
            for_each_chunk(&args, |piece| pieces.extend_from_slice(piece));
            assert_eq!(pieces, bytes);
            for part in 0..bytes.len().min(60) {
                let (mut reader, limits) = (CommandReader::default(), Limits::default());
                let mut input = BytesMut::from(&bytes[..part]);
                assert_eq!(reader.next(&mut input, limits), Ok(None));
                input.extend_from_slice(&bytes[part..]);
                assert_eq!(reader.next(&mut input, limits), Ok(Some(args.clone().into())));
                assert!(input.is_empty() && reader.buffered_bytes() == 0);
            }
            let mut input = BytesMut::from(&bytes[..]);
            input.extend_from_slice(b"*");
            assert_eq!(decode_command(&mut input), Ok(Some(args)));
            assert_eq!(input, &b"*"[..]);
        }
    }

    #[test]
    fn calls_read_as_on_the_real_server() {
        for (sent, args) in [
            (&b"PING\r\n"[..], call(&[b"PING"])),
            (b"\r\n\n  PING   \n", call(&[b"PING"])),
            (b"*0\r\n*-1\r\nPING\r\n", call(&[b"PING"])),
            (b"ECHO \"a\\x00b\"\r\n", call(&[b"ECHO", b"a\0b"])),
            (b"ECHO \xff\r\n", call(&[b"ECHO", b"\xff"])),
            (b"PING\rx\r\n", call(&[b"PING", b"x"])),
            (b"*1\r\n$4\r\nPINGxx", call(&[b"PING"])),
            (b"*1\rX$4\r\nPING\r\n", call(&[b"PING"])),
            (b"*1\r\n$0\r\n\r\n", call(&[b""])),
            (b"$3\r\n", call(&[b"$3"])),
        ] {
            let mut input = BytesMut::from(sent);
            assert_eq!(decode_command(&mut input), Ok(Some(args)), "{}", sent.escape_ascii());
            assert!(input.is_empty());
        }
        for sent in [&b"ECHO a\0b\r\n"[..], b"*1048577\r\n", b"*1\r\n$536870912\r\n"] {
            let mut input = BytesMut::from(sent);
            assert_eq!(decode_command(&mut input), Ok(None), "{}", sent.escape_ascii());
        }
    }

    #[test]
    fn unauthenticated_peers_have_lower_limits() {
        let limits = Limits { peer: Peer::Unknown, ..Limits::default() };
        let next = |sent: &str| CommandReader::default().next(&mut BytesMut::from(sent), limits);
        for allowed in ["*10\r\n", "*1\r\n$16384\r\n"] {
            assert_eq!(next(allowed), Ok(None), "{allowed:?}");
        }
        for (sent, error) in [
            ("*11\r\n", "unauthenticated multibulk length"),
            ("*1\r\n$16385\r\n", "unauthenticated bulk length"),
        ] {
            assert_eq!(next(sent), Err(ProtocolError::new(error)), "{sent:?}");
        }
    }

    #[test]
    fn a_call_that_is_announced_and_not_sent_takes_no_memory() {
        let (mut reader, mut input) = (CommandReader::default(), BytesMut::new());
        input.extend_from_slice(b"*2147483647\r\n$3\r\nSET\r\n$536870912\r\nx");
        assert_eq!(reader.next(&mut input, Limits::default()), Ok(None));
        assert!(reader.buffered_bytes() < 100 && reader.args.capacity() < 100);
        assert!(input.capacity() < 100);
    }

    #[test]
    fn a_big_argument_is_not_copied() {
        let big = Bytes::from(vec![b'x'; 1_000_000]);
        let args = vec![Bytes::from_static(b"ECHO"), big];
        let mut input = BytesMut::from(&encode_command(&args)[..]);
        input.extend_from_slice(b"PING\r\n");
        assert_eq!(decode_command(&mut input), Ok(Some(args)));
        assert_eq!(decode_command(&mut input), Ok(Some(call(&[b"PING"]))));
    }

    #[test]
    fn wrong_bytes_fail_as_on_the_real_server() {
        let (digits, letters) = ("1".repeat(70_000), "x".repeat(70_000));
        for (sent, error) in [
            ("SET a \"b\r\n", "unbalanced quotes in request"),
            ("ECHO \"a\"b\r\n", "unbalanced quotes in request"),
            (&letters, "too big inline request"),
            ("*x\r\n", "invalid multibulk length"),
            ("*01\r\n", "invalid multibulk length"),
            ("*\r\n", "invalid multibulk length"),
            ("*2147483648\r\n", "invalid multibulk length"),
            (&format!("*{digits}"), "too big mbulk count string"),
            ("*1\r\n:5\r\n", "expected '$', got ':'"),
            ("*1\r\n\r\n", "expected '$', got '\r'"),
            ("*1\r\n$x\r\n", "invalid bulk length"),
            ("*1\r\n$-1\r\n", "invalid bulk length"),
            ("*1\r\n$536870913\r\n", "invalid bulk length"),
            (&format!("*1\r\n${digits}"), "too big bulk count string"),
        ] {
            let mut input = BytesMut::from(sent);
            let expected = Err(ProtocolError::new(error));
            assert_eq!(decode_command(&mut input), expected, "{error}");
        }
    }
}
