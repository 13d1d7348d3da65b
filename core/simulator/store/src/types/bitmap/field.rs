//! BITFIELD and BITFIELD_RO: integers of arbitrary width in a string.
//!
//! The rule (Redis 7.0, `bitops.c: bitfieldGeneric, checkSignedBitfieldOverflow,
//! checkUnsignedBitfieldOverflow`): a field has a type, `i` or `u` with a width in bits, and starts
//! at a bit offset or at a multiple of its width (`#2`). All operations are parsed before the first
//! one runs. The string then grows to the last bit that may be written and keeps that length even
//! if nothing is written; growth alone is neither notified nor propagated.
//!
//! On overflow a value is truncated to its low bits (WRAP), clamped (SAT), or not written, with a
//! null reply (FAIL). SET returns the old value, INCRBY the new one. For an unsigned field, SET
//! treats a negative value as too large.

use bytes::BytesMut;

use super::{BITMAP, Growth, bits_changed, check_offset, grow, offset_argument};
use crate::execute::{Call, CommandResult};
use crate::number::{integer_argument, parse_integer};
use crate::types::string::{READ_FAST, WRITE_GROW};
use crate::{DataCommand, KeyUse, Reply, Spec, c_text};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "bitfield",
            arity: -2,
            flags: WRITE_GROW,
            usage: "key [GET encoding offset|SET encoding offset value|\
                    INCRBY encoding offset increment|OVERFLOW <WRAP|SAT|FAIL> ...]",
            summary: "Get, set or increment integer bit fields in a string",
            since: "3.2.0",
            uses: &[KeyUse::MAY_CHANGE],
            ..BITMAP
        },
        run: |call| bitfield(call, AllowedOps::Any),
    },
    DataCommand {
        spec: Spec {
            name: "bitfield_ro",
            arity: -2,
            flags: READ_FAST,
            usage: "key [GET encoding offset ...]",
            summary: "Get integer bit fields from a string",
            since: "6.0.0",
            uses: &[KeyUse::READS],
            ..BITMAP
        },
        run: |call| bitfield(call, AllowedOps::ReadOnly),
    },
];

/// The operations that a command allows: all (BITFIELD) or only GET (BITFIELD_RO).
#[derive(Clone, Copy, PartialEq, Eq)]
enum AllowedOps {
    Any,
    ReadOnly,
}

/// The OVERFLOW mode: how a value that does not fit its field is handled.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Overflow {
    Wrap,
    Saturate,
    Fail,
}

impl Overflow {
    fn parse(word: &[u8]) -> Result<Overflow, Reply> {
        match word.to_ascii_uppercase().as_slice() {
            b"WRAP" => Ok(Overflow::Wrap),
            b"SAT" => Ok(Overflow::Saturate),
            b"FAIL" => Ok(Overflow::Fail),
            _ => Err(Reply::error("ERR Invalid OVERFLOW type specified")),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    Signed,
    Unsigned,
}

/// The integer type of a field, such as `i16` or `u8`.
#[derive(Clone, Copy)]
struct Encoding {
    sign: Sign,
    /// The width: at most 64 if signed, 63 if unsigned.
    bits: u32,
}

impl Encoding {
    fn parse(text: &[u8]) -> Result<Encoding, Reply> {
        let (sign, bits, most) = match c_text(text, text.len()) {
            [b'i', bits @ ..] => (Sign::Signed, bits, 64),
            [b'u', bits @ ..] => (Sign::Unsigned, bits, 63),
            _ => (Sign::Signed, &b""[..], 0),
        };
        let bits = parse_integer(bits).filter(|bits| (1..=most).contains(bits));
        let encoding = bits.map(|bits| Encoding { sign, bits: bits as u32 });
        encoding.ok_or_else(|| {
            Reply::error(
                "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not \
                 supported but i64 is.",
            )
        })
    }

    /// The minimum and maximum value of the type.
    fn bounds(self) -> (i128, i128) {
        match self.sign {
            Sign::Signed => (-1 << (self.bits - 1), (1 << (self.bits - 1)) - 1),
            Sign::Unsigned => (0, (1 << self.bits) - 1),
        }
    }

    /// Interprets the low bits of `bits` as a value of this type.
    fn number(self, bits: u64) -> i64 {
        let spare = u64::BITS - self.bits;
        match self.sign {
            Sign::Signed => (bits << spare) as i64 >> spare,
            Sign::Unsigned => (bits << spare >> spare) as i64,
        }
    }

    /// Returns the value to store for `number` under the overflow mode; `None` if it overflows with
    /// FAIL.
    fn fit(self, number: i128, overflow: Overflow) -> Option<i64> {
        let (least, most) = self.bounds();
        match overflow {
            _ if (least..=most).contains(&number) => Some(number as i64),
            Overflow::Wrap => Some(self.number(number as u64)),
            Overflow::Saturate => Some(number.clamp(least, most) as i64),
            Overflow::Fail => None,
        }
    }
}

/// The type and bit offset of an integer in the string.
#[derive(Clone, Copy)]
struct Field {
    encoding: Encoding,
    offset: u64,
}

/// The most bytes a field can span: 64 bits at any alignment.
const WINDOW_BYTES: usize = 9;

impl Field {
    fn parse(call: &Call, encoding: &[u8], offset: &[u8]) -> Result<Field, Reply> {
        let encoding = Encoding::parse(encoding)?;
        let offset = match offset {
            [b'#', index @ ..] => {
                let fields = i64::from(encoding.bits);
                check_offset(call, parse_integer(index).map(|index| index.wrapping_mul(fields)))?
            }
            _ => offset_argument(call, offset)?,
        };
        Ok(Field { encoding, offset })
    }

    const fn last_bit(self) -> u64 {
        self.offset + self.encoding.bits as u64 - 1
    }

    /// Returns the bytes that hold the field as one big-endian integer, and the field's shift
    /// within it. Bytes past the end of the string read as 0.
    fn window(self, text: &[u8]) -> (u128, u64) {
        let around = text.get((self.offset / 8) as usize..).unwrap_or_default();
        let byte = |place: usize| u128::from(around.get(place).copied().unwrap_or(0));
        let window = (0..WINDOW_BYTES).fold(0, |window, place| window << 8 | byte(place));
        (window, WINDOW_BYTES as u64 * 8 - self.offset % 8 - u64::from(self.encoding.bits))
    }

    fn number(self, text: &[u8]) -> i64 {
        let (window, shift) = self.window(text);
        self.encoding.number((window >> shift) as u64)
    }

    /// Writes `number` to the field. It must fit, and the string must be long enough.
    fn write(self, text: &mut [u8], number: i64) {
        let (window, shift) = self.window(text);
        let mask = ((1 << self.encoding.bits) - 1) << shift;
        let window = window & !mask | (number as u128) << shift & mask;
        let bytes = window.to_be_bytes().into_iter().skip(size_of::<u128>() - WINDOW_BYTES);
        let around = text[(self.offset / 8) as usize..].iter_mut();
        around.zip(bytes).for_each(|(byte, new)| *byte = new);
    }
}

#[derive(Clone, Copy)]
enum Action {
    Get,
    Set(i64),
    Add(i64),
}

/// One GET, SET or INCRBY operation on a field.
#[derive(Clone, Copy)]
struct FieldOp {
    field: Field,
    action: Action,
    overflow: Overflow,
}

fn parse_ops(call: &Call) -> Result<Vec<FieldOp>, Reply> {
    let (mut ops, mut overflow, mut words) = (Vec::new(), Overflow::Wrap, &call.args[2..]);
    while let [word, rest @ ..] = words {
        let (encoding, offset, action, after) = match (&*word.to_ascii_uppercase(), rest) {
            (b"OVERFLOW", [word, after @ ..]) => {
                (overflow, words) = (Overflow::parse(word)?, after);
                continue;
            }
            (b"GET", [encoding, offset, after @ ..]) => (encoding, offset, None, after),
            (b"SET", [encoding, offset, number, after @ ..]) => {
                (encoding, offset, Some((Action::Set as fn(i64) -> Action, number)), after)
            }
            (b"INCRBY", [encoding, offset, number, after @ ..]) => {
                (encoding, offset, Some((Action::Add as fn(i64) -> Action, number)), after)
            }
            _ => return Err(Reply::syntax_error()),
        };
        let field = Field::parse(call, encoding, offset)?;
        let action = match action {
            Some((action, number)) => action(integer_argument(number)?),
            None => Action::Get,
        };
        ops.push(FieldOp { field, action, overflow });
        words = after;
    }
    Ok(ops)
}

fn bitfield(call: &mut Call, allowed: AllowedOps) -> CommandResult {
    let (key, ops) = (&call.args[1], parse_ops(call)?);
    let written = ops.iter().filter(|op| !matches!(op.action, Action::Get));
    let Some(last_bit) = written.map(|op| op.field.last_bit()).max() else {
        let text = call.get_string(key)?.cloned().unwrap_or_default();
        let numbers = ops.iter().map(|op| Reply::Integer(op.field.number(&text)));
        return Ok(Reply::Array(numbers.collect()).into());
    };
    if allowed == AllowedOps::ReadOnly {
        return Err(Reply::error("ERR BITFIELD_RO only supports the GET subcommand"));
    }
    let (replies, changes) = call.modify_string(key, |text| run_ops(&ops, text, last_bit))?;
    let reply = Reply::Array(replies);
    Ok(if changes == 0 { reply.into() } else { bits_changed(call, reply) })
}

/// Runs all operations. Returns their replies and the number that changed the string.
fn run_ops(ops: &[FieldOp], text: &mut BytesMut, last_bit: u64) -> (Vec<Reply>, usize) {
    let growth = grow(text, last_bit);
    let (mut replies, mut changes) = (Vec::new(), 0);
    for &FieldOp { field, action, overflow } in ops {
        let old = field.number(text);
        let wanted = match (action, field.encoding.sign) {
            (Action::Get, _) => {
                replies.push(Reply::Integer(old));
                continue;
            }
            (Action::Set(number), Sign::Signed) => number.into(),
            (Action::Set(number), Sign::Unsigned) => (number as u64).into(),
            (Action::Add(more), _) => i128::from(old) + i128::from(more),
        };
        let Some(new) = field.encoding.fit(wanted, overflow) else {
            replies.push(Reply::Null);
            continue;
        };
        field.write(text, new);
        replies.push(Reply::Integer(if matches!(action, Action::Set(_)) { old } else { new }));
        changes += usize::from(growth == Growth::Some || old != new);
    }
    (replies, changes)
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    /// Runs each command line and asserts the integers of its reply.
    fn assert_replies(table: &[(&str, &str)]) {
        let mut server = Server::master();
        for (line, expected) in table {
            let reply = crate::print_reply(&server.run(line).reply, crate::PrintForm::Raw);
            assert_eq!(reply.trim_end().replace('\n', " "), *expected, "{line}");
        }
    }

    #[test]
    fn numbers_of_any_width_are_read_and_written() {
        assert_replies(&[
            ("BITFIELD b SET u8 0 255 GET i8 0 GET u4 4", "0 -1 15"),
            ("BITFIELD b INCRBY u2 100 1 OVERFLOW SAT INCRBY u2 102 1", "1 1"),
            (
                "BITFIELD b overflow sat set u8 0 -1 set i8 8 1000 set i8 8 -1000 get i8 8",
                "255 0 127 -128",
            ),
            ("BITFIELD b overflow wrap set u8 0 257 incrby u8 0 -2 get u8 0", "255 255 255"),
            ("BITFIELD b SET u8 \"#1\" 7 GET u16 0", "128 65287"),
            (
                "BITFIELD b SET i64 3 -9223372036854775808 GET i64 3",
                "-560698153607626752 -9223372036854775808",
            ),
            ("BITFIELD b OVERFLOW SAT INCRBY i64 3 -1", "-9223372036854775808"),
            ("BITFIELD_RO b GET u8 0", "240"),
            ("BITFIELD nope GET u63 0", "0"),
            ("BITFIELD b", ""),
            ("STRLEN b", "13"),
        ]);
    }

    #[test]
    fn all_steps_are_read_first() {
        let encoding = "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not \
                        supported but i64 is.";
        assert_replies(&[
            ("BITFIELD b SET u8 0 1 GET u64 0", encoding),
            ("BITFIELD b SET u8 0 1 GET U8 0", encoding),
            ("BITFIELD b SET u8 0 1 GET u8 -1", "ERR bit offset is not an integer or out of range"),
            ("BITFIELD b SET u8 0 1 GET u8", "ERR syntax error"),
            ("BITFIELD b SET u8 0 1 OVERFLOW", "ERR syntax error"),
            ("BITFIELD b SET u8 0 1 OVERFLOW x", "ERR Invalid OVERFLOW type specified"),
            ("BITFIELD b SET u8 0 1 SET u8 0 x", "ERR value is not an integer or out of range"),
            ("BITFIELD_RO b SET u8 0 1", "ERR BITFIELD_RO only supports the GET subcommand"),
            ("EXISTS b", "0"),
        ]);
    }

    #[test]
    fn nobody_is_told_that_a_string_only_grew() {
        let mut server = Server::master();
        server.replies(&[
            ("BITFIELD b OVERFLOW FAIL INCRBY u1 9 5", "1) (nil)"),
            ("STRLEN b", "(integer) 2"),
        ]);
        server.propagates(&[
            ("bitfield b overflow fail incrby u1 99 5", ""),
            ("bitfield b set u8 0 0", ""),
            ("bitfield b get u8 0", ""),
            ("bitfield b set u8 0 1", "bitfield b set u8 0 1"),
            ("bitfield b set u8 99 0", "bitfield b set u8 99 0"),
        ]);
        server.emits(&[
            ("bitfield b set u8 0 2", "setbit b"),
            ("bitfield c overflow fail incrby u1 0 5", "new c"),
        ]);
    }
}
