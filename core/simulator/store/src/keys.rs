//! Generic key commands: DEL, UNLINK, EXISTS, TOUCH, TYPE, KEYS and SCAN.
//!
//! The rule (Redis 7.0, `db.c`): DEL and UNLINK are propagated verbatim if they deleted anything.
//! KEYS skips expired keys without deleting them; SCAN deletes those it visits. SCAN visits about
//! COUNT keys and then filters them, so a page may be empty before the iteration ends. Every key
//! that exists throughout the iteration is returned.
//!
//! How we differ: Redis walks its hash table, in an order that varies between processes; we go from
//! the newest key to the oldest, and every page has exactly COUNT candidates.

use crate::execute::{Call, CommandResult};
use crate::scan::{ScanOptions, ScanTarget, matches_all, page_reply, read_cursor};
use crate::types::string::{READ_FAST, STRING, WRITE_FAST};
use crate::{
    Categories, DataCommand, EventClasses, Flags, Group, KeySpec, KeyUse, Reply, Role, Spec, Value,
    glob_matches,
};

/// The defaults for the specs of commands whose arguments are all keys.
const MULTI_KEY: Spec = Spec {
    arity: -2,
    keys: KeySpec::ALL,
    usage: "key [key ...]",
    group: Group::Generic,
    tips: &["request_policy:multi_shard", "response_policy:agg_sum"],
    ..STRING
};

/// The defaults for the specs of commands that search the whole keyspace.
const SEARCH: Spec = Spec {
    flags: Flags::READONLY.with(Flags::TOUCHES_ARBITRARY_KEYS),
    group: Group::Generic,
    ..Spec::BLANK
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "del",
            flags: Flags::WRITE,
            summary: "Delete a key",
            uses: &[KeyUse::DELETES],
            ..MULTI_KEY
        },
        run: del,
    },
    DataCommand {
        spec: Spec {
            name: "unlink",
            flags: WRITE_FAST,
            summary: "Delete a key asynchronously in another thread. \
                      Otherwise it is just as DEL, but non blocking.",
            since: "4.0.0",
            uses: &[KeyUse::DELETES],
            ..MULTI_KEY
        },
        run: del,
    },
    DataCommand {
        spec: Spec {
            name: "exists",
            flags: READ_FAST,
            summary: "Determine if a key exists",
            uses: &[KeyUse::READS_METADATA],
            ..MULTI_KEY
        },
        run: exists,
    },
    DataCommand {
        spec: Spec {
            name: "touch",
            flags: READ_FAST,
            summary: "Alters the last access time of a key(s). \
                      Returns the number of existing keys specified.",
            since: "3.2.1",
            uses: &[KeyUse::READS_METADATA],
            ..MULTI_KEY
        },
        run: exists,
    },
    DataCommand {
        spec: Spec {
            name: "type",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Determine the type stored at key",
            group: Group::Generic,
            uses: &[KeyUse::READS_METADATA],
            ..STRING
        },
        run: type_of,
    },
    DataCommand {
        spec: Spec {
            name: "keys",
            arity: 2,
            usage: "pattern",
            summary: "Find all keys matching the given pattern",
            tips: &["request_policy:all_shards", "nondeterministic_output_order"],
            categories: Some(Categories::KEYSPACE.with(Categories::DANGEROUS)),
            ..SEARCH
        },
        run: keys,
    },
    DataCommand {
        spec: Spec {
            name: "scan",
            arity: -2,
            usage: "cursor [MATCH pattern] [COUNT count] [TYPE type]",
            summary: "Incrementally iterate the keys space",
            since: "2.8.0",
            tips: &["nondeterministic_output", "request_policy:special"],
            ..SEARCH
        },
        run: scan,
    },
];

fn del(call: &mut Call) -> CommandResult {
    let mut touched = Vec::new();
    for key in &call.args[1..] {
        call.exists(key);
        if call.remove(key).is_some() {
            call.notify(EventClasses::GENERIC, "del", key);
            touched.push(key.clone());
        }
    }
    let reply = Reply::Integer(touched.len() as i64);
    Ok(if touched.is_empty() { reply.into() } else { call.changed(reply, touched) })
}

fn exists(call: &mut Call) -> CommandResult {
    let present = call.args[1..].iter().filter(|key| call.exists(key));
    Ok(Reply::Integer(present.count() as i64).into())
}

fn type_of(call: &mut Call) -> CommandResult {
    let name = call.lookup(&call.args[1]).map_or("none", Value::type_name);
    Ok(Reply::simple(name).into())
}

fn keys(call: &mut Call) -> CommandResult {
    let pattern = &call.args[1];
    let found = call
        .keyspace
        .names()
        .filter(|key| matches_all(pattern) || glob_matches(pattern, key))
        .filter(|key| !call.keyspace.is_expired(key, call.context.now))
        .map(|key| Reply::Bulk(key.clone()))
        .collect();
    Ok(Reply::Array(found).into())
}

/// The type names that SCAN's TYPE option can match.
const TYPES: [&str; 6] = ["string", "list", "set", "zset", "hash", "stream"];

fn scan(call: &mut Call) -> CommandResult {
    let cursor = read_cursor(&call.args[1], call.context.dialect())?;
    let options = ScanOptions::parse(&call.args[2..], ScanTarget::Keys)?;
    let is_known = |name: &[u8]| TYPES.iter().any(|one| name.eq_ignore_ascii_case(one.as_bytes()));
    let mut named = call.args[2..].chunks(2).filter(|pair| pair[0].eq_ignore_ascii_case(b"TYPE"));
    if call.context.dialect().types_are_known
        && let Some(wanted) = named.find_map(|pair| pair.get(1).filter(|name| !is_known(name)))
    {
        let wanted = String::from_utf8_lossy(wanted);
        return Err(Reply::error(format!("ERR unknown type name '{wanted}'")));
    }
    let (mut page, next) = call.keyspace.scan(cursor, options.count);
    page.retain(|key| options.matches(key) && has_type(call, key, options.type_name.as_deref()));
    Ok(page_reply(next, page).into())
}

/// Whether `key` exists and has the type `wanted`, if one is given.
///
/// A master deletes a key that it finds expired; in some versions that key then matches the type
/// `none`.
fn has_type(call: &mut Call, key: &[u8], wanted: Option<&[u8]>) -> bool {
    match (call.lookup(key).map(Value::type_name), wanted) {
        (None, None) => false,
        (None, Some(wanted)) => {
            let is_named = call.context.dialect().expired_keys_are_none;
            is_named && call.context.role == Role::Master && wanted.eq_ignore_ascii_case(b"none")
        }
        (Some(_), None) => true,
        (Some(name), Some(wanted)) => wanted.eq_ignore_ascii_case(name.as_bytes()),
    }
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn keys_are_counted_and_deleted() {
        Server::master().replies(&[
            ("MSET a 1 b 2", "OK"),
            ("EXISTS a a b x", "(integer) 3"),
            ("TOUCH a x", "(integer) 1"),
            ("TYPE a", "string"),
            ("TYPE x", "none"),
            ("DEL a a x", "(integer) 1"),
            ("UNLINK b", "(integer) 1"),
            ("DEL b", "(integer) 0"),
        ]);
        Server::master().propagates(&[
            ("mset a 1 b 2", "mset a 1 b 2"),
            ("del a x", "del a x"),
            ("del a x", ""),
            ("unlink b", "unlink b"),
        ]);
    }

    #[test]
    fn keys_match_patterns() {
        Server::master().replies(&[
            ("MSET one 1 two 2 three 3 \"\" 4", "OK"),
            ("KEYS t*", "1) \"three\"\n2) \"two\""),
            ("KEYS *", "1) \"\"\n2) \"three\"\n3) \"two\"\n4) \"one\""),
            ("KEYS **", "1) \"three\"\n2) \"two\"\n3) \"one\""),
            ("KEYS x", "(empty array)"),
            ("SET one v PXAT 1", "OK"),
            ("KEYS o*", "(empty array)"),
            ("DBSIZE", "(integer) 4"),
        ]);
    }

    #[test]
    fn scan_goes_page_by_page() {
        Server::master().replies(&[
            ("MSET a 1 b 2 c 3 d 4 e 5", "OK"),
            ("SCAN 0 COUNT 2", "1) \"3\"\n2) 1) \"e\"\n   2) \"d\""),
            ("SCAN 3 COUNT 2", "1) \"1\"\n2) 1) \"c\"\n   2) \"b\""),
            ("SCAN 1 COUNT 2", "1) \"0\"\n2) 1) \"a\""),
            ("SCAN 0 MATCH [ab] TYPE STRING", "1) \"0\"\n2) 1) \"b\"\n   2) \"a\""),
            ("SCAN 0 TYPE nope", "1) \"0\"\n2) (empty array)"),
            ("SCAN 0 TYPE none", "1) \"0\"\n2) (empty array)"),
            ("SCAN -0 COUNT 9223372036854775807 MATCH a", "1) \"0\"\n2) 1) \"a\""),
            ("SET e v PXAT 1", "OK"),
            ("SCAN 0 TYPE none", "1) \"0\"\n2) 1) \"e\""),
            ("SCAN 0 TYPE none", "1) \"0\"\n2) (empty array)"),
        ]);
    }

    #[test]
    fn scan_fails_as_on_the_real_server() {
        let cursor = "(error) ERR invalid cursor";
        let syntax = "(error) ERR syntax error";
        Server::master().replies(&[
            ("SCAN x", cursor),
            ("SCAN \" 0\"", cursor),
            ("SCAN 0x", cursor),
            ("SCAN 18446744073709551616", cursor),
            ("SCAN \"\"", "1) \"0\"\n2) (empty array)"),
            ("SCAN +0", "1) \"0\"\n2) (empty array)"),
            ("SCAN 0 COUNT", syntax),
            ("SCAN 0 COUNT 0", syntax),
            ("SCAN 0 COUNT x", "(error) ERR value is not an integer or out of range"),
            ("SCAN 0 foo bar", syntax),
        ]);
    }

    #[test]
    fn a_deleted_key_emits_one_event() {
        Server::master().emits(&[
            ("MSET a 1 b 2 c 3", "new a | set a | new b | set b | new c | set c"),
            ("DEL a x a", "del a"),
            ("UNLINK b", "del b"),
            ("SET e v PXAT 1", "new e | set e | expire e"),
            ("DEL e", "expired e"),
        ]);
    }
}
