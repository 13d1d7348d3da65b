//! INCRBYFLOAT.
//!
//! The rule (Redis 7.0, `t_string.c: incrbyfloatCommand`): both the value and the increment must
//! parse as numbers. A missing key counts as 0, and an infinite result fails without effect. The
//! TTL is kept. The result is propagated, not the increment, because a replica might round
//! differently.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::types::string::long_double::LongDouble;
use crate::types::string::{STRING, WRITE_GROW_FAST};
use crate::{DataCommand, EventClasses, KeyUse, Outcome, Reply, Spec, Value};

pub(crate) const COMMANDS: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "incrbyfloat",
        arity: 3,
        flags: WRITE_GROW_FAST,
        usage: "key float",
        summary: "Increment a key's value by a floating-point amount",
        since: "2.6.0",
        uses: &[KeyUse::CHANGES],
        ..STRING
    },
    run: incrbyfloat,
}];

/// A parsed `long double` argument or value.
pub(crate) enum ParsedFloat {
    Finite(LongDouble),
    Infinite,
}

impl ParsedFloat {
    pub fn parse(text: &[u8]) -> Result<ParsedFloat, Reply> {
        let unsigned = text.strip_prefix(b"-").or(text.strip_prefix(b"+")).unwrap_or(text);
        if unsigned.eq_ignore_ascii_case(b"inf") || unsigned.eq_ignore_ascii_case(b"infinity") {
            return Ok(ParsedFloat::Infinite);
        }
        let number = LongDouble::parse(text).map(ParsedFloat::Finite);
        number.ok_or_else(|| Reply::error("ERR value is not a valid float"))
    }
}

fn incrbyfloat(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let old = call.get_string(key)?.map_or(&b"0"[..], |text| text);
    let sum = match (ParsedFloat::parse(old)?, ParsedFloat::parse(&call.args[2])?) {
        (ParsedFloat::Finite(one), ParsedFloat::Finite(other)) => one.plus(other),
        (ParsedFloat::Infinite, _) | (_, ParsedFloat::Infinite) => None,
    };
    let error = || Reply::error("ERR increment would produce NaN or Infinity");
    let sum = Bytes::from(sum.ok_or_else(error)?.format());
    call.update(key, Value::Spelled(sum.clone()));
    call.notify(EventClasses::STRING, "incrbyfloat", key);
    let set = [b"SET".as_slice(), key, &sum, b"KEEPTTL"].map(Bytes::copy_from_slice);
    Ok(Outcome::changed(Reply::Bulk(sum), key, set))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn the_result_is_propagated_and_the_ttl_kept() {
        let mut server = Server::master();
        server.propagates(&[
            ("set k 10.50 ex 100", "SET k 10.50 PXAT 1000100000"),
            ("incrbyfloat k 0.1", "SET k 10.6 KEEPTTL"),
        ]);
        server.replies(&[
            ("TTL k", "(integer) 100"),
            ("INCRBYFLOAT k inf", "(error) ERR increment would produce NaN or Infinity"),
            ("INCRBYFLOAT k x", "(error) ERR value is not a valid float"),
            ("INCRBYFLOAT n 5.0e3", "\"5000\""),
        ]);
    }
}
