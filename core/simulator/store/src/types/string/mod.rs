//! String commands: GET, MSET, APPEND, INCR and others.
//!
//! The rule (Redis 7.0, `t_string.c`): a string is up to 512 MB of arbitrary bytes. Counters are
//! strings that represent a 64-bit integer; a missing key counts as 0, and an overflow fails
//! without effect. In-place writes (APPEND, INCR) keep the key's TTL; writes that replace the value
//! (MSET, GETSET) clear it. Commands are propagated verbatim, except that GETSET becomes SET and
//! GETDEL becomes DEL.

pub(crate) mod float;
pub(crate) mod lcs;
pub(crate) mod long_double;
pub(crate) mod range;
pub(crate) mod set;

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::outcome::del_command;
use crate::{
    Context, DataCommand, EventClasses, Flags, Group, KeySpec, KeyUse, Outcome, Reply, Spec, Value,
};

/// The defaults for the specs of string commands.
pub(crate) const STRING: Spec = Spec { keys: KeySpec::ONE, group: Group::String, ..Spec::BLANK };

pub(crate) const READ_FAST: Flags = Flags::READONLY.with(Flags::FAST);
pub(crate) const WRITE_GROW: Flags = Flags::WRITE.with(Flags::DENYOOM);
pub(crate) const WRITE_GROW_FAST: Flags = WRITE_GROW.with(Flags::FAST);
pub(crate) const WRITE_FAST: Flags = Flags::WRITE.with(Flags::FAST);

/// The defaults for the specs of MSET and MSETNX.
const MANY: Spec = Spec {
    arity: -3,
    flags: WRITE_GROW,
    keys: KeySpec::PAIRS,
    usage: "key value [key value ...]",
    since: "1.0.1",
    ..STRING
};

/// The defaults for the specs of INCR, DECR and their variants.
const COUNTER: Spec =
    Spec { arity: 2, flags: WRITE_GROW_FAST, usage: "key", uses: &[KeyUse::CHANGES], ..STRING };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "get",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Get the value of a key",
            uses: &[KeyUse::READS],
            ..STRING
        },
        run: |call| Ok(value_reply(call, &call.args[1])?.into()),
    },
    DataCommand {
        spec: Spec {
            name: "getset",
            arity: 3,
            flags: WRITE_GROW_FAST.with(Flags::GIVES_OLD),
            usage: "key value",
            summary: "Set the string value of a key and return its old value",
            uses: &[KeyUse::CHANGES],
            ..STRING
        },
        run: getset,
    },
    DataCommand {
        spec: Spec {
            name: "getdel",
            arity: 2,
            flags: WRITE_FAST.with(Flags::GIVES_OLD),
            usage: "key",
            summary: "Get the value of a key and delete the key",
            since: "6.2.0",
            uses: &[KeyUse::TAKES],
            ..STRING
        },
        run: getdel,
    },
    DataCommand {
        spec: Spec {
            name: "mget",
            arity: -2,
            flags: READ_FAST,
            keys: KeySpec::ALL,
            usage: "key [key ...]",
            summary: "Get the values of all the given keys",
            uses: &[KeyUse::READS],
            tips: &["request_policy:multi_shard"],
            ..STRING
        },
        run: mget,
    },
    DataCommand {
        spec: Spec {
            name: "mset",
            summary: "Set multiple keys to multiple values",
            uses: &[KeyUse::REPLACES],
            tips: &["request_policy:multi_shard", "response_policy:all_succeeded"],
            ..MANY
        },
        run: mset,
    },
    DataCommand {
        spec: Spec {
            name: "msetnx",
            summary: "Set multiple keys to multiple values, only if none of the keys exist",
            uses: &[KeyUse::CREATES],
            tips: &["request_policy:multi_shard", "response_policy:agg_min"],
            ..MANY
        },
        run: msetnx,
    },
    DataCommand {
        spec: Spec {
            name: "append",
            arity: 3,
            flags: WRITE_GROW_FAST,
            usage: "key value",
            summary: "Append a value to a key",
            since: "2.0.0",
            uses: &[KeyUse::GROWS],
            ..STRING
        },
        run: append,
    },
    DataCommand {
        spec: Spec {
            name: "strlen",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Get the length of the value stored in a key",
            since: "2.2.0",
            uses: &[KeyUse::READS_METADATA],
            ..STRING
        },
        run: strlen,
    },
    DataCommand {
        spec: Spec {
            name: "incr",
            summary: "Increment the integer value of a key by one",
            ..COUNTER
        },
        run: |call| incr_by(call, 1),
    },
    DataCommand {
        spec: Spec {
            name: "decr",
            summary: "Decrement the integer value of a key by one",
            ..COUNTER
        },
        run: |call| incr_by(call, -1),
    },
    DataCommand {
        spec: Spec {
            name: "incrby",
            arity: 3,
            usage: "key increment",
            summary: "Increment the integer value of a key by the given amount",
            ..COUNTER
        },
        run: |call| incr_by(call, integer_argument(&call.args[2])?),
    },
    DataCommand {
        spec: Spec {
            name: "decrby",
            arity: 3,
            usage: "key decrement",
            summary: "Decrement the integer value of a key by the given number",
            ..COUNTER
        },
        run: decrby,
    },
];

/// Returns the GET reply for `key`: its value, or null.
pub(crate) fn value_reply(call: &mut Call, key: &[u8]) -> Result<Reply, Reply> {
    Ok(call.get_string(key)?.cloned().map_or(Reply::Null, Reply::Bulk))
}

fn getset(call: &mut Call) -> CommandResult {
    let (key, value) = (&call.args[1], &call.args[2]);
    let reply = value_reply(call, key)?;
    call.store(key, Value::String(value.clone()));
    call.notify(EventClasses::STRING, "set", key);
    let set = vec![Bytes::from_static(b"SET"), key.clone(), value.clone()];
    Ok(Outcome::changed(reply, key, set))
}

fn getdel(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let reply = value_reply(call, key)?;
    if reply == Reply::Null {
        return Ok(reply.into());
    }
    call.remove(key);
    call.notify(EventClasses::GENERIC, "del", key);
    Ok(Outcome::changed(reply, key, del_command(key)))
}

fn mget(call: &mut Call) -> CommandResult {
    // In MGET, a value of another type reads as missing.
    let (keys, mut values) = (&call.args[1..], Vec::new());
    for key in keys {
        let text = call.lookup(key).and_then(Value::text).cloned();
        values.push(text.map_or(Reply::Null, Reply::Bulk));
    }
    Ok(Reply::Array(values).into())
}

fn mset(call: &mut Call) -> CommandResult {
    check_pairs(call.args, "mset")?;
    Ok(set_pairs(call, Reply::ok()))
}

fn msetnx(call: &mut Call) -> CommandResult {
    check_pairs(call.args, "msetnx")?;
    let mut keys = call.args[1..].iter().step_by(2);
    if keys.any(|key| call.exists(key)) {
        return Ok(Reply::Integer(0).into());
    }
    Ok(set_pairs(call, Reply::Integer(1)))
}

fn check_pairs(args: &[Bytes], name: &'static str) -> Result<(), Reply> {
    if args.len() % 2 == 1 {
        return Ok(());
    }
    Err(Spec { name, ..STRING }.wrong_arity())
}

fn set_pairs(call: &mut Call, reply: Reply) -> Outcome {
    let mut touched = Vec::new();
    for [key, value] in call.args[1..].as_chunks().0 {
        call.store(key, Value::String(value.clone()));
        call.notify(EventClasses::STRING, "set", key);
        touched.push(key.clone());
    }
    call.changed(reply, touched)
}

fn append(call: &mut Call) -> CommandResult {
    let (key, tail) = (&call.args[1], &call.args[2]);
    let len = match call.get_string(key)?.map(Bytes::len) {
        Some(len) => {
            check_length(call.context, len as u64, tail.len())?;
            call.modify_string(key, |text| {
                text.extend_from_slice(tail);
                text.len()
            })?
        }
        None => {
            call.store(key, Value::String(tail.clone()));
            tail.len()
        }
    };
    call.notify(EventClasses::STRING, "append", key);
    Ok(call.changed(Reply::Integer(len as i64), vec![key.clone()]))
}

/// Fails if `len + more` exceeds the maximum string length (`checkStringLength`).
pub(crate) fn check_length(context: &Context, len: u64, more: usize) -> Result<(), Reply> {
    if len.saturating_add(more as u64) <= context.string_bytes_max() {
        return Ok(());
    }
    Err(Reply::error("ERR string exceeds maximum allowed size (proto-max-bulk-len)"))
}

fn strlen(call: &mut Call) -> CommandResult {
    let len = call.get_string(&call.args[1])?.map_or(0, Bytes::len);
    Ok(Reply::Integer(len as i64).into())
}

fn decrby(call: &mut Call) -> CommandResult {
    let step = integer_argument(&call.args[2])?.checked_neg();
    incr_by(call, step.ok_or_else(|| Reply::error("ERR decrement would overflow"))?)
}

fn incr_by(call: &mut Call, step: i64) -> CommandResult {
    let key = &call.args[1];
    let before = call.get_string(key)?.map_or(Ok(0), |text| integer_argument(text))?;
    let after = before
        .checked_add(step)
        .ok_or_else(|| Reply::error("ERR increment or decrement would overflow"))?;
    call.update(key, Value::String(after.to_string().into()));
    call.notify(EventClasses::STRING, "incrby", key);
    Ok(call.changed(Reply::Integer(after), vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    #[test]
    fn strings_answer_as_on_the_real_server() {
        Server::master().replies(&[
            ("GET k", "(nil)"),
            ("GETSET k 10", "(nil)"),
            ("GETSET k 20", r#""10""#),
            ("STRLEN k", "(integer) 2"),
            ("APPEND k 5", "(integer) 3"),
            ("INCR k", "(integer) 206"),
            ("INCRBY k -6", "(integer) 200"),
            ("DECR k", "(integer) 199"),
            ("DECRBY k 99", "(integer) 100"),
            ("DECRBY new 1", "(integer) -1"),
            ("MSET a 1 b 2", "OK"),
            ("MSETNX a 1 c 2", "(integer) 0"),
            ("MSETNX c 1 d 2", "(integer) 1"),
            ("MGET a c x", "1) \"1\"\n2) \"1\"\n3) (nil)"),
            ("GETDEL a", r#""1""#),
            ("GETDEL a", "(nil)"),
            ("STRLEN a", "(integer) 0"),
        ]);
    }

    #[test]
    fn strings_fail_as_on_the_real_server() {
        let not_an_integer = "(error) ERR value is not an integer or out of range";
        let overflow = "(error) ERR increment or decrement would overflow";
        Server::master().replies(&[
            ("GET", "(error) ERR wrong number of arguments for 'get' command"),
            ("MSET a 1 b", "(error) ERR wrong number of arguments for 'mset' command"),
            ("MSETNX a 1 b", "(error) ERR wrong number of arguments for 'msetnx' command"),
            ("INCRBY n x", not_an_integer),
            ("INCRBY n +5", not_an_integer),
            ("SET n 010", "OK"),
            ("INCR n", not_an_integer),
            ("SET n 9223372036854775807", "OK"),
            ("INCR n", overflow),
            ("SET n -9223372036854775808", "OK"),
            ("DECR n", overflow),
            ("DECRBY n -9223372036854775808", "(error) ERR decrement would overflow"),
        ]);
    }

    #[test]
    fn strings_propagate_as_on_the_real_server() {
        Server::master().propagates(&[
            ("getset k w", "SET k w"),
            ("getdel k", "DEL k"),
            ("getdel k", ""),
            ("mset a 1 b 2", "mset a 1 b 2"),
            ("msetnx a 1 c 2", ""),
            ("append a foo", "append a foo"),
            ("incr b", "incr b"),
            ("incr a", ""),
            ("decrby b 2", "decrby b 2"),
            ("mget a b", ""),
        ]);
    }

    #[test]
    fn a_string_is_at_most_512_megabytes() {
        let mut context = Context::new(hashslot_base::Time::default(), crate::Role::Master);
        context.sizes.string_bytes = u64::MAX;
        assert_eq!(check_length(&context, (512 << 20) - 1, 1), Ok(()));
        assert!(check_length(&context, 512 << 20, 1).is_err());
        assert!(check_length(&context, u64::MAX, 1).is_err());
    }

    #[test]
    fn every_change_of_a_string_emits_an_event() {
        Server::master().emits(&[
            ("SET k v", "new k | set k"),
            ("SET k w EX 100", "set k | expire k"),
            ("SET k v XX KEEPTTL", "set k"),
            ("SET k v NX", ""),
            ("SET k v GET", "set k"),
            ("SETNX k v", ""),
            ("SETNX n v", "new n | set n"),
            ("SETEX e 10 v", "new e | set e | expire e"),
            ("PSETEX e 10000 v", "set e | expire e"),
            ("GETSET k 1", "set k"),
            ("GETSET g 1", "new g | set g"),
            ("GETEX e PERSIST", "persist e"),
            ("GETEX e PERSIST", ""),
            ("GETEX e EX 10", "expire e"),
            ("GETEX e PXAT 1", "del e"),
            ("GETDEL g", "del g"),
            ("GETDEL g", ""),
            ("MSET a 1 b 2 a 3", "new a | set a | new b | set b | set a"),
            ("MSETNX a 1 c 2", ""),
            ("MSETNX c 1 d 2", "new c | set c | new d | set d"),
            ("APPEND a x", "append a"),
            ("APPEND p x", "new p | append p"),
            ("INCR b", "incrby b"),
            ("INCR i", "new i | incrby i"),
            ("DECRBY i 5", "incrby i"),
            ("INCRBYFLOAT b 0.5", "incrbyfloat b"),
            ("INCRBYFLOAT f 1", "new f | incrbyfloat f"),
            ("SETRANGE a 1 x", "setrange a"),
            ("SETRANGE a 1 \"\"", ""),
            ("SETRANGE r 1 x", "new r | setrange r"),
            ("GET k", ""),
            ("SET old v PXAT 1", "new old | set old | expire old"),
            ("SET old w", "expired old | new old | set old"),
            ("SET old v PXAT 1", "set old | expire old"),
            ("INCR old", "expired old | new old | incrby old"),
            ("SET old v PXAT 1", "set old | expire old"),
            ("GET old", "expired old"),
        ]);
    }
}
