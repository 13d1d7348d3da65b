//! Bitmaps: strings as bit arrays. This module has SETBIT and GETBIT.
//!
//! The rule (Redis 7.0, `bitops.c: setbitCommand, getbitCommand, getBitOffsetFromArgument`): bit 0
//! is the most significant bit of the first byte. A string is zero-padded up to the bit being set;
//! bits past its end read as 0. Setting a bit to its current value is not a change, unless the
//! string grew.

pub(crate) mod bitop;
pub(crate) mod count;
pub(crate) mod field;
mod words;

use bytes::BytesMut;

use crate::execute::{Call, CommandResult};
use crate::number::parse_integer;
use crate::types::string::{READ_FAST, WRITE_GROW};
use crate::{DataCommand, EventClasses, Group, KeySpec, KeyUse, Outcome, Reply, Spec};

/// The defaults for the specs of bitmap commands.
const BITMAP: Spec = Spec { keys: KeySpec::ONE, group: Group::Bitmap, ..Spec::BLANK };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "setbit",
            arity: 4,
            flags: WRITE_GROW,
            usage: "key offset value",
            summary: "Set or clear a bit, and return its old value",
            since: "2.2.0",
            uses: &[KeyUse::CHANGES],
            ..BITMAP
        },
        run: setbit,
    },
    DataCommand {
        spec: Spec {
            name: "getbit",
            arity: 3,
            flags: READ_FAST,
            usage: "key offset",
            summary: "Get a bit of a string",
            since: "2.2.0",
            uses: &[KeyUse::READS],
            ..BITMAP
        },
        run: getbit,
    },
];

/// Parses a bit offset, which must lie within the maximum string size.
fn offset_argument(call: &Call, text: &[u8]) -> Result<u64, Reply> {
    check_offset(call, parse_integer(text))
}

fn check_offset(call: &Call, offset: Option<i64>) -> Result<u64, Reply> {
    let offset = offset.and_then(|offset| u64::try_from(offset).ok());
    let offset = offset.filter(|offset| offset / 8 < call.context.string_bytes_max());
    offset.ok_or_else(|| Reply::error("ERR bit offset is not an integer or out of range"))
}

/// Returns the byte index and the bit mask for a bit offset.
const fn locate(offset: u64) -> (usize, u8) {
    ((offset / 8) as usize, 0x80 >> (offset % 8))
}

/// Whether a string had to be extended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Growth {
    None,
    Some,
}

/// Zero-pads `text` so that it contains the bit at `offset`.
fn grow(text: &mut BytesMut, offset: u64) -> Growth {
    let (place, _) = locate(offset);
    if place < text.len() {
        return Growth::None;
    }
    text.resize(place + 1, 0);
    Growth::Some
}

/// Emits the `setbit` event for the command's first key and returns an outcome that propagates the
/// command.
fn bits_changed(call: &mut Call, reply: Reply) -> Outcome {
    let key = &call.args[1];
    call.notify(EventClasses::STRING, "setbit", key);
    call.changed(reply, vec![key.clone()])
}

fn setbit(call: &mut Call) -> CommandResult {
    let (key, offset) = (&call.args[1], offset_argument(call, &call.args[2])?);
    let bit = match parse_integer(&call.args[3]) {
        Some(0) => false,
        Some(1) => true,
        _ => return Err(Reply::error("ERR bit is not an integer or out of range")),
    };
    let (growth, before) = call.modify_string(key, |text| {
        let growth = grow(text, offset);
        let (place, mask) = locate(offset);
        let before = text[place] & mask != 0;
        text[place] = if bit { text[place] | mask } else { text[place] & !mask };
        (growth, before)
    })?;
    let reply = Reply::Integer(before.into());
    if growth == Growth::None && before == bit {
        return Ok(reply.into());
    }
    Ok(bits_changed(call, reply))
}

fn getbit(call: &mut Call) -> CommandResult {
    let (place, mask) = locate(offset_argument(call, &call.args[2])?);
    let byte = call.get_string(&call.args[1])?.and_then(|text| text.get(place)).copied();
    Ok(Reply::Integer((byte.unwrap_or(0) & mask != 0).into()).into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn bits_are_set_and_read() {
        let offset = "(error) ERR bit offset is not an integer or out of range";
        let bit = "(error) ERR bit is not an integer or out of range";
        Server::master().replies(&[
            ("SET k abc", "OK"),
            ("GETBIT k 1", "(integer) 1"),
            ("SETBIT k 6 1", "(integer) 0"),
            ("SETBIT k 6 0", "(integer) 1"),
            ("SETBIT k 6 1", "(integer) 0"),
            ("SETBIT k 33 1", "(integer) 0"),
            ("GET k", "\"cbc\\x00@\""),
            ("GETBIT k 4294967295", "(integer) 0"),
            ("GETBIT k 4294967296", offset),
            ("GETBIT nope -1", offset),
            ("GETBIT k \"#1\"", offset),
            ("SETBIT k 7 2", bit),
            ("SETBIT k 7 x", bit),
            ("SETBIT k x x", offset),
        ]);
    }

    #[test]
    fn a_bit_that_stays_is_no_change_unless_the_string_grows() {
        let mut server = Server::master();
        server.propagates(&[
            ("setbit k 0 0", "setbit k 0 0"),
            ("setbit k 7 0", ""),
            ("setbit k 8 0", "setbit k 8 0"),
            ("setbit k 7 1", "setbit k 7 1"),
            ("setbit k 7 1", ""),
        ]);
        server.emits(&[
            ("setbit k 7 1", ""),
            ("setbit k 7 0", "setbit k"),
            ("setbit l 7 0", "new l | setbit l"),
        ]);
    }
}
