//! BITCOUNT and BITPOS.
//!
//! The rule (Redis 7.0, `bitops.c: bitcountCommand, bitposCommand`): a range counts bytes, or bits
//! with the BIT option. Negative indexes count from the end, and the range is clamped to the
//! string. BITPOS also finds a 0 past the end, as if the string were zero-padded, unless an
//! explicit end is given.
//!
//! The reply for a missing key is sent before the range is parsed. In BITCOUNT, a negative start
//! with a smaller end is an empty range, however short the string is.

use std::ops::Range;

use bytes::Bytes;

use super::BITMAP;
use super::words::{Bit, count_ones, find};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::{DataCommand, Flags, KeyUse, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "bitcount",
            arity: -2,
            flags: Flags::READONLY,
            usage: "key [start end [BYTE|BIT]]",
            summary: "Count the bits of a string that are set",
            since: "2.6.0",
            uses: &[KeyUse::READS],
            ..BITMAP
        },
        run: bitcount,
    },
    DataCommand {
        spec: Spec {
            name: "bitpos",
            arity: -3,
            flags: Flags::READONLY,
            usage: "key bit [start [end [BYTE|BIT]]]",
            summary: "Find the first set or clear bit in a string",
            since: "2.8.7",
            uses: &[KeyUse::READS],
            ..BITMAP
        },
        run: bitpos,
    },
];

/// The unit of a range's indexes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unit {
    Bytes,
    Bits,
}

impl Unit {
    /// Parses `[BYTE|BIT]`.
    fn parse(args: &[Bytes]) -> Result<Unit, Reply> {
        match args {
            [] => Ok(Unit::Bytes),
            [word] if word.eq_ignore_ascii_case(b"BYTE") => Ok(Unit::Bytes),
            [word] if word.eq_ignore_ascii_case(b"BIT") => Ok(Unit::Bits),
            _ => Err(Reply::syntax_error()),
        }
    }

    /// Converts the inclusive range `start..=end` to bit offsets, clamped to a string of `len`
    /// bytes.
    fn bit_range(self, start: i64, end: i64, len: usize) -> Range<u64> {
        let bits = if self == Unit::Bits { 1 } else { 8 };
        let total = len as i64 * 8 / bits;
        let place = |at: i64| if at < 0 { (total + at).max(0) } else { at };
        let (start, end) = (place(start), place(end).min(total - 1));
        if start > end { 0..0 } else { (start * bits) as u64..((end + 1) * bits) as u64 }
    }
}

/// Parses `[start [end [BYTE|BIT]]]`.
fn parse_range(args: &[Bytes]) -> Result<(i64, Option<i64>, Unit), Reply> {
    match args {
        [] => Ok((0, None, Unit::Bytes)),
        [start] => Ok((integer_argument(start)?, None, Unit::Bytes)),
        [_, _, _, _, ..] => Err(Reply::syntax_error()),
        [start, end, unit @ ..] => {
            let (start, unit) = (integer_argument(start)?, Unit::parse(unit)?);
            Ok((start, Some(integer_argument(end)?), unit))
        }
    }
}

/// BITCOUNT for versions that parse the options before the key lookup (Redis 8.0, Valkey 8.1).
fn bitcount_options_first(call: &mut Call) -> CommandResult {
    let args = &call.args[2..];
    if args.len() == 1 && !call.context.dialect().bits_may_have_no_end {
        return Err(Reply::syntax_error());
    }
    let (start, end, unit) = parse_range(args)?;
    let end = end.unwrap_or(-1);
    let offsets = |text: &Bytes| match start < 0 && end < start {
        true => 0..0,
        false => unit.bit_range(start, end, text.len()),
    };
    let count = call.get_string(&call.args[1])?.map_or(0, |text| count_ones(text, offsets(text)));
    Ok(Reply::Integer(count as i64).into())
}

fn bitcount(call: &mut Call) -> CommandResult {
    if call.context.dialect().bit_options_come_first {
        return bitcount_options_first(call);
    }
    let Some(text) = call.get_string(&call.args[1])?.cloned() else {
        return Ok(Reply::Integer(0).into());
    };
    let offsets = match &call.args[2..] {
        [] => Unit::Bytes.bit_range(0, -1, text.len()),
        [start, end, unit @ ..] => {
            if unit.len() > 1 {
                return Err(Reply::syntax_error());
            }
            let (start, end) = (integer_argument(start)?, integer_argument(end)?);
            if start < 0 && end < start {
                return Ok(Reply::Integer(0).into());
            }
            Unit::parse(unit)?.bit_range(start, end, text.len())
        }
        _ => return Err(Reply::syntax_error()),
    };
    Ok(Reply::Integer(count_ones(&text, offsets) as i64).into())
}

fn bitpos(call: &mut Call) -> CommandResult {
    let bit = match integer_argument(&call.args[2])? {
        0 => Bit::Zero,
        1 => Bit::One,
        _ => return Err(Reply::error("ERR The bit argument must be 1 or 0.")),
    };
    let none = if bit == Bit::One { -1 } else { 0 };
    let options = &call.args[3..];
    if call.context.dialect().bit_options_come_first {
        parse_range(options)?;
    }
    let Some(text) = call.get_string(&call.args[1])?.cloned() else {
        return Ok(Reply::Integer(none).into());
    };
    let (start, end, unit) = parse_range(options)?;
    let offsets = unit.bit_range(start, end.unwrap_or(-1), text.len());
    let found = find(&text, offsets.clone(), bit);
    let follows = (bit == Bit::Zero && end.is_none() && !offsets.is_empty()).then_some(offsets.end);
    Ok(Reply::Integer(found.or(follows).map_or(-1, |place| place as i64)).into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const SYNTAX: &str = "(error) ERR syntax error";
    const NOT_AN_INTEGER: &str = "(error) ERR value is not an integer or out of range";

    #[test]
    fn bits_are_counted_in_a_range() {
        Server::master().replies(&[
            ("MSET k abc empty \"\"", "OK"),
            ("BITCOUNT k", "(integer) 10"),
            ("BITCOUNT k 0 0", "(integer) 3"),
            ("BITCOUNT k -2 -1", "(integer) 7"),
            ("BITCOUNT k -1 -2 x", "(integer) 0"),
            ("BITCOUNT k 5 7 BIT", "(integer) 1"),
            ("BITCOUNT k 1 -1 bit", "(integer) 10"),
            ("BITCOUNT empty 0 -1", "(integer) 0"),
            ("BITCOUNT nope 0 x", "(integer) 0"),
            ("BITCOUNT k 0", SYNTAX),
            ("BITCOUNT k 0 1 x", SYNTAX),
            ("BITCOUNT k 0 1 bit x", SYNTAX),
            ("BITCOUNT k 0 x", NOT_AN_INTEGER),
        ]);
    }

    #[test]
    fn zeros_follow_a_string_unless_its_end_is_told() {
        Server::master().replies(&[
            ("MSET k abc ones \"\\xff\\xff\" empty \"\"", "OK"),
            ("BITPOS k 1", "(integer) 1"),
            ("BITPOS k 1 1", "(integer) 9"),
            ("BITPOS k 1 9 -1 BIT", "(integer) 9"),
            ("BITPOS k 0 1 2 bit", "(integer) -1"),
            ("BITPOS ones 0", "(integer) 16"),
            ("BITPOS ones 0 1", "(integer) 16"),
            ("BITPOS ones 0 0 -1", "(integer) -1"),
            ("BITPOS ones 0 2", "(integer) -1"),
            ("BITPOS ones 1 3 5 bit", "(integer) 3"),
            ("BITPOS empty 0", "(integer) -1"),
            ("BITPOS nope 0 x", "(integer) 0"),
            ("BITPOS nope 1", "(integer) -1"),
            ("BITPOS k 2", "(error) ERR The bit argument must be 1 or 0."),
            ("BITPOS nope x", NOT_AN_INTEGER),
            ("BITPOS k 1 0 -1 x", SYNTAX),
            ("BITPOS k 1 0 1 bit x", SYNTAX),
        ]);
    }
}
