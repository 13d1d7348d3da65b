//! RENAME, RENAMENX and COPY.
//!
//! The rule (Redis 7.0, `db.c: renameGenericCommand, copyCommand`): the TTL moves with the value,
//! and an existing destination is overwritten unless the command forbids it. Renaming a key to
//! itself changes and propagates nothing. COPY checks its options before it looks up keys; a
//! cluster has no other database.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::number::int_argument;
use crate::types::string::{STRING, WRITE_FAST, WRITE_GROW};
use crate::{
    Context, DataCommand, EventClasses, Expiry, Flags, Group, KeySpec, KeyUse, Reply, Spec, Value,
};

/// The defaults for the specs of commands with a source and a destination key.
const TWO_KEYS: Spec = Spec {
    keys: KeySpec::new(1, 2, 1),
    usage: "key newkey",
    group: Group::Generic,
    arity: 3,
    flags: Flags::WRITE,
    ..STRING
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "rename",
            summary: "Rename a key",
            uses: &[KeyUse::TAKES, KeyUse::REPLACES],
            ..TWO_KEYS
        },
        run: |call| rename(call, Overwrite::Allowed),
    },
    DataCommand {
        spec: Spec {
            name: "renamenx",
            flags: WRITE_FAST,
            summary: "Rename a key, only if the new key does not exist",
            uses: &[KeyUse::TAKES, KeyUse::CREATES],
            ..TWO_KEYS
        },
        run: |call| rename(call, Overwrite::Forbidden),
    },
    DataCommand {
        spec: Spec {
            name: "copy",
            arity: -3,
            flags: WRITE_GROW.with(Flags::GIVES_OLD),
            usage: "source destination [DB destination-db] [REPLACE]",
            summary: "Copy a key",
            since: "6.2.0",
            uses: &[KeyUse::READS, KeyUse::REPLACES],
            ..TWO_KEYS
        },
        run: copy,
    },
];

/// Whether an existing destination may be overwritten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Overwrite {
    Allowed,
    Forbidden,
}

fn rename(call: &mut Call, overwrite: Overwrite) -> CommandResult {
    let (done, idle) = match overwrite {
        Overwrite::Allowed => (Reply::ok(), Reply::ok()),
        Overwrite::Forbidden => (Reply::Integer(1), Reply::Integer(0)),
    };
    let (from, to) = (&call.args[1], &call.args[2]);
    let Some((value, expiry)) = take_copy(call, from) else {
        return Err(Reply::error("ERR no such key"));
    };
    if from == to || (call.exists(to) && overwrite == Overwrite::Forbidden) {
        return Ok(idle.into());
    }
    put(call, to, value, expiry);
    let declared = call.keyspace.declared_bytes_of(from);
    call.remove(from);
    call.keyspace.declare(Some(to), declared);
    call.notify(EventClasses::GENERIC, "rename_from", from);
    call.notify(EventClasses::GENERIC, "rename_to", to);
    Ok(call.changed(done, vec![from.clone(), to.clone()]))
}

fn copy(call: &mut Call) -> CommandResult {
    let overwrite = parse_copy_options(call.context, &call.args[3..])?;
    let (from, to) = (&call.args[1], &call.args[2]);
    if from == to {
        return Err(Reply::error("ERR source and destination objects are the same"));
    }
    let Some((value, expiry)) = take_copy(call, from) else {
        return Ok(Reply::Integer(0).into());
    };
    if call.exists(to) && overwrite == Overwrite::Forbidden {
        return Ok(Reply::Integer(0).into());
    }
    put(call, to, value, expiry);
    call.notify(EventClasses::GENERIC, "copy_to", to);
    Ok(call.changed(Reply::Integer(1), vec![to.clone()]))
}

fn parse_copy_options(context: &Context, mut words: &[Bytes]) -> Result<Overwrite, Reply> {
    let (mut overwrite, mut database) = (Overwrite::Forbidden, 0);
    while let [word, rest @ ..] = words {
        words = match rest {
            _ if word.eq_ignore_ascii_case(b"REPLACE") => {
                overwrite = Overwrite::Allowed;
                rest
            }
            [number, rest @ ..] if word.eq_ignore_ascii_case(b"DB") => {
                database = int_argument(number)?;
                if !(0..context.databases).contains(&i64::from(database)) {
                    return Err(Reply::error("ERR DB index is out of range"));
                }
                rest
            }
            _ => return Err(Reply::syntax_error()),
        };
    }
    if database != 0 {
        let error = "ERR Copying to another database is not allowed in cluster mode";
        return Err(Reply::error(error));
    }
    Ok(overwrite)
}

fn take_copy(call: &mut Call, key: &[u8]) -> Option<(Value, Option<Expiry>)> {
    let value = call.lookup(key)?.clone();
    Some((value, call.keyspace.expiry(key)))
}

/// Stores `value` as a newly created key, deleting any old one first.
fn put(call: &mut Call, key: &Bytes, value: Value, expiry: Option<Expiry>) {
    call.remove(key);
    call.store(key, value);
    call.keyspace.set_expiry(key, expiry);
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn a_key_takes_its_time_to_live_along() {
        Server::master().replies(&[
            ("SET a 1 EX 100", "OK"),
            ("SET b 2", "OK"),
            ("RENAME a a", "OK"),
            ("RENAME a b", "OK"),
            ("GET b", "\"1\""),
            ("TTL b", "(integer) 100"),
            ("RENAME a c", "(error) ERR no such key"),
            ("SET c 3", "OK"),
            ("RENAMENX c b", "(integer) 0"),
            ("RENAMENX c d", "(integer) 1"),
            ("RENAMENX c c", "(error) ERR no such key"),
            ("COPY b e", "(integer) 1"),
            ("TTL e", "(integer) 100"),
            ("COPY d e", "(integer) 0"),
            ("COPY d e REPLACE", "(integer) 1"),
            ("TTL e", "(integer) -1"),
            ("COPY d d", "(error) ERR source and destination objects are the same"),
            ("COPY x y", "(integer) 0"),
            ("COPY d f DB", "(error) ERR syntax error"),
            ("COPY d f DB x", "(error) ERR value is not an integer or out of range"),
            ("COPY d f DB 16", "(error) ERR DB index is out of range"),
            (
                "COPY d f DB 1",
                "(error) ERR Copying to another database is not allowed in cluster mode",
            ),
        ]);
    }

    #[test]
    fn only_changes_are_propagated() {
        let mut server = Server::master();
        server.propagates(&[
            ("set a 1", "set a 1"),
            ("rename a a", ""),
            ("copy a b", "copy a b"),
            ("renamenx a b", ""),
            ("rename a b", "rename a b"),
        ]);
    }

    #[test]
    fn both_keys_get_an_event() {
        Server::master().emits(&[
            ("SET a 1 EX 100", "new a | set a | expire a"),
            ("RENAME a b", "new b | rename_from a | rename_to b"),
            ("RENAME b b", ""),
            ("SET a 2", "new a | set a"),
            ("RENAME a b", "new b | rename_from a | rename_to b"),
            ("SET a 3", "new a | set a"),
            ("RENAMENX a b", ""),
            ("RENAMENX a d", "new d | rename_from a | rename_to d"),
            ("COPY b d", ""),
            ("COPY b d REPLACE", "new d | copy_to d"),
            ("COPY b f", "new f | copy_to f"),
            ("SET e v PXAT 1", "new e | set e | expire e"),
            ("RENAME b e", "expired e | new e | rename_from b | rename_to e"),
        ]);
    }
}
