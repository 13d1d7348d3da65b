//! GETRANGE, SUBSTR and SETRANGE.
//!
//! The rule (Redis 7.0, `t_string.c: getrangeCommand, setrangeCommand`): offsets count from 0, and
//! negative ones from the end, -1 being the last byte. A range is clamped to the string; an empty
//! range yields the empty string. SETRANGE pads with zero bytes and keeps the TTL; with an empty
//! value it changes nothing and creates no key.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::{STRING, WRITE_GROW, check_length};
use crate::{DataCommand, EventClasses, Flags, KeyUse, Reply, Spec};

const GETRANGE: Spec = Spec {
    arity: 4,
    flags: Flags::READONLY,
    usage: "key start end",
    summary: "Get a substring by byte range",
    uses: &[KeyUse::READS],
    ..STRING
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand { spec: Spec { name: "getrange", since: "2.4.0", ..GETRANGE }, run: getrange },
    DataCommand { spec: Spec { name: "substr", ..GETRANGE }, run: getrange },
    DataCommand {
        spec: Spec {
            name: "setrange",
            arity: 4,
            flags: WRITE_GROW,
            usage: "key offset value",
            summary: "Overwrite a string starting at an offset",
            since: "2.2.0",
            uses: &[KeyUse::ADJUSTS],
            ..STRING
        },
        run: setrange,
    },
];

fn getrange(call: &mut Call) -> CommandResult {
    let (start, end) = (integer_argument(&call.args[2])?, integer_argument(&call.args[3])?);
    let text = call.get_string(&call.args[1])?.cloned().unwrap_or_default();
    let backwards = start < 0 && end < 0 && start > end;
    let len = text.len() as i64;
    let place = |at: i64| if at < 0 { (at + len).max(0) } else { at.min(len) } as usize;
    let (start, end) = (place(start), (place(end) + 1).min(text.len()));
    let part = if backwards || start >= end { Bytes::new() } else { text.slice(start..end) };
    Ok(Reply::Bulk(part).into())
}

fn setrange(call: &mut Call) -> CommandResult {
    let (key, offset, value) = (&call.args[1], integer_argument(&call.args[2])?, &call.args[3]);
    if offset < 0 {
        return Err(Reply::error("ERR offset is out of range"));
    }
    let len = call.get_string(key)?.map_or(0, Bytes::len);
    if value.is_empty() {
        return Ok(Reply::Integer(len as i64).into());
    }
    check_length(call.context, offset as u64, value.len())?;
    let places = offset as usize..offset as usize + value.len();
    let len = len.max(places.end);
    call.modify_string(key, |text| {
        text.resize(len, 0);
        text[places].copy_from_slice(value);
    })?;
    call.notify(EventClasses::STRING, "setrange", key);
    Ok(call.changed(Reply::Integer(len as i64), vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn a_range_is_clamped_to_the_string() {
        Server::master().replies(&[
            ("SET k abcdef", "OK"),
            ("GETRANGE k 1 3", "\"bcd\""),
            ("GETRANGE k -3 -1", "\"def\""),
            ("GETRANGE k -100 1", "\"ab\""),
            ("GETRANGE k 4 100", "\"ef\""),
            ("GETRANGE k -1 -3", "\"\""),
            ("GETRANGE k 3 1", "\"\""),
            ("GETRANGE k 0 -100", "\"a\""),
            ("SUBSTR nope 0 -1", "\"\""),
            ("GETRANGE k x 1", "(error) ERR value is not an integer or out of range"),
        ]);
    }

    #[test]
    fn a_gap_is_filled_with_zeros() {
        Server::master().replies(&[
            ("SETRANGE k 2 ab", "(integer) 4"),
            ("GET k", "\"\\x00\\x00ab\""),
            ("SETRANGE k 1 x", "(integer) 4"),
            ("GET k", "\"\\x00xab\""),
            ("SETRANGE nope 5 \"\"", "(integer) 0"),
            ("EXISTS nope", "(integer) 0"),
            ("SETRANGE k -1 x", "(error) ERR offset is out of range"),
            (
                "SETRANGE k 536870912 x",
                "(error) ERR string exceeds maximum allowed size (proto-max-bulk-len)",
            ),
        ]);
        let mut server = Server::master();
        server.propagates(&[("setrange k 0 v", "setrange k 0 v"), ("setrange k 0 \"\"", "")]);
    }
}
