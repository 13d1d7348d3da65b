//! HINCRBY and HINCRBYFLOAT.
//!
//! The rule (Redis 7.0, `t_hash.c: hincrbyCommand, hincrbyfloatCommand`): as for strings, the value
//! must parse as a number, and a missing field counts as 0. HINCRBYFLOAT propagates the result, not
//! the increment, because a replica might round differently. In Redis 8.0 this HSET clears the
//! field's TTL on replicas. Valkey 9 propagates HSETEX for a field with a TTL, and also propagates
//! the result of HINCRBY if any field of the hash has one.

use bytes::Bytes;

use super::{HASH, Hash};
use crate::execute::{Call, CommandResult};
use crate::keyspace::Expiry;
use crate::number::{integer_argument, parse_integer};
use crate::types::string::WRITE_GROW_FAST;
use crate::types::string::float::ParsedFloat;
use crate::{DataCommand, EventClasses, KeyUse, Outcome, Reply, Spec};

const COUNTER: Spec = Spec { arity: 4, flags: WRITE_GROW_FAST, uses: &[KeyUse::CHANGES], ..HASH };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "hincrby",
            usage: "key field increment",
            summary: "Increment the integer value of a field by the given amount",
            ..COUNTER
        },
        run: hincrby,
    },
    DataCommand {
        spec: Spec {
            name: "hincrbyfloat",
            usage: "key field float",
            summary: "Increment a hash field by a floating-point amount",
            since: "2.6.0",
            ..COUNTER
        },
        run: hincrbyfloat,
    },
];

fn hincrby(call: &mut Call) -> CommandResult {
    let step = integer_argument(&call.args[3])?;
    let no_integer = || Reply::error("ERR hash value is not an integer");
    let before =
        counter(call)?.map_or(Ok(0), |text| parse_integer(&text).ok_or_else(no_integer))?;
    let overflow = || Reply::error("ERR increment or decrement would overflow");
    let after = before.checked_add(step).ok_or_else(overflow)?;
    let text = Bytes::from(after.to_string());
    let expiries = set_counter(call, "hincrby", text.clone())?;
    if expiries != Expiries::None && call.context.dialect().increments_propagate_expiry {
        let set = set_command(call, text, expiries);
        return Ok(Outcome::changed(Reply::Integer(after), &call.args[1], set));
    }
    Ok(call.changed(Reply::Integer(after), vec![call.args[1].clone()]))
}

fn hincrbyfloat(call: &mut Call) -> CommandResult {
    let ParsedFloat::Finite(step) = ParsedFloat::parse(&call.args[3])? else {
        return Err(Reply::error("ERR value is NaN or Infinity"));
    };
    let no_float = |_| Reply::error("ERR hash value is not a float");
    let before = counter(call)?.unwrap_or(Bytes::from_static(b"0"));
    let sum = match ParsedFloat::parse(&before).map_err(no_float)? {
        ParsedFloat::Finite(before) => before.plus(step),
        ParsedFloat::Infinite => None,
    };
    let error = || Reply::error("ERR increment would produce NaN or Infinity");
    let sum = Bytes::from(sum.ok_or_else(error)?.format());
    let expiries = set_counter(call, "hincrbyfloat", sum.clone())?;
    let set = set_command(call, sum.clone(), expiries);
    Ok(Outcome::changed(Reply::Bulk(sum), &call.args[1], set))
}

/// Which fields of a hash have a TTL, seen from the incremented field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expiries {
    None,
    OtherFields,
    ThisField(Expiry),
}

/// Builds the command that sets the field to `value` on replicas.
fn set_command(call: &Call, value: Bytes, expiries: Expiries) -> Vec<Bytes> {
    let (key, field) = (call.args[1].clone(), call.args[2].clone());
    match expiries {
        Expiries::ThisField(at) if call.context.dialect().increments_propagate_expiry => {
            let at = at.millis().to_string().into();
            vec!["HSETEX".into(), key, "PXAT".into(), at, "FIELDS".into(), "1".into(), field, value]
        }
        Expiries::None | Expiries::OtherFields | Expiries::ThisField(_) => {
            vec!["HSET".into(), key, field, value]
        }
    }
}

/// Returns the current value of the field that the command names.
fn counter(call: &mut Call) -> Result<Option<Bytes>, Reply> {
    let field = &call.args[2];
    Ok(call.get::<Hash>(&call.args[1])?.and_then(|hash| hash.get(field)).cloned())
}

fn set_counter(call: &mut Call, event: &'static str, value: Bytes) -> Result<Expiries, Reply> {
    let (key, field, sizes) = (&call.args[1], &call.args[2], call.context.sizes);
    let expiries = call.modify_or_create(key, |hash: &mut Hash| {
        let expiry = hash.expiry(field);
        hash.set(field, value, &sizes);
        hash.set_expiry(field, expiry);
        let others = hash.next_expiry().map_or(Expiries::None, |_| Expiries::OtherFields);
        Ok(expiry.map_or(others, Expiries::ThisField))
    })?;
    call.notify(EventClasses::HASH, event, key);
    Ok(expiries)
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn fields_count_as_on_the_real_server() {
        Server::master().replies(&[
            ("HINCRBY h n 5", "(integer) 5"),
            ("HINCRBY h n -7", "(integer) -2"),
            ("HINCRBYFLOAT h n 0.5", "\"-1.5\""),
            ("HINCRBY h n 1", "(error) ERR hash value is not an integer"),
            ("HINCRBY h n x", "(error) ERR value is not an integer or out of range"),
            ("HSET h n 9223372036854775807 t text i inf", "(integer) 2"),
            ("HINCRBY h n 1", "(error) ERR increment or decrement would overflow"),
            ("HINCRBYFLOAT h n x", "(error) ERR value is not a valid float"),
            ("HINCRBYFLOAT h n inf", "(error) ERR value is NaN or Infinity"),
            ("HINCRBYFLOAT h t 1", "(error) ERR hash value is not a float"),
            ("HINCRBYFLOAT h i 1", "(error) ERR increment would produce NaN or Infinity"),
            ("HINCRBY new n x", "(error) ERR value is not an integer or out of range"),
            ("EXISTS new", "(integer) 0"),
        ]);
    }

    #[test]
    fn hincrbyfloat_propagates_the_result() {
        Server::master().propagates(&[
            ("hincrby h n 5", "hincrby h n 5"),
            ("hincrbyfloat h n 0.1", "HSET h n 5.1"),
            ("hincrby h n 5", ""),
        ]);
    }
}
