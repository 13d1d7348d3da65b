//! Commands that read a hash: HGET, HMGET, HGETALL, HSCAN and others.
//!
//! The rule (Redis 7.0, `t_hash.c: hgetCommand, hmgetCommand, genericHgetallCommand`): a missing
//! key reads as an empty hash. The value of a missing field is null.

use bytes::Bytes;

use super::{HASH, Hash};
use crate::execute::{Call, CommandResult};
use crate::scan::{SCAN_MEMBERS, ScanTarget, scan_collection, scan_members};
use crate::types::string::READ_FAST;
use crate::{DataCommand, Flags, Group, KeyUse, Reply, Spec};

/// The defaults for the specs of commands that read one field.
const ONE_FIELD: Spec = Spec { arity: 3, flags: READ_FAST, usage: "key field", ..HASH };

/// The defaults for the specs of commands that return a whole hash.
const WHOLE: Spec = Spec {
    arity: 2,
    flags: Flags::READONLY,
    usage: "key",
    uses: &[KeyUse::READS],
    tips: &["nondeterministic_output_order"],
    ..HASH
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "hget",
            summary: "Get the value of a field of a hash",
            uses: &[KeyUse::READS],
            ..ONE_FIELD
        },
        run: |call| reply_for_field(call, |value| value.cloned().map_or(Reply::Null, Reply::Bulk)),
    },
    DataCommand {
        spec: Spec {
            name: "hexists",
            summary: "Determine if a hash has a field",
            uses: &[KeyUse::READS_METADATA],
            ..ONE_FIELD
        },
        run: |call| reply_for_field(call, |value| Reply::Integer(value.is_some().into())),
    },
    DataCommand {
        spec: Spec {
            name: "hstrlen",
            summary: "Get the length of the value of a field",
            since: "3.2.0",
            uses: &[KeyUse::READS_METADATA],
            ..ONE_FIELD
        },
        run: |call| {
            reply_for_field(call, |value| Reply::Integer(value.map_or(0, Bytes::len) as i64))
        },
    },
    DataCommand {
        spec: Spec {
            name: "hmget",
            arity: -3,
            flags: READ_FAST,
            usage: "key field [field ...]",
            summary: "Get the values of all the given fields of a hash",
            uses: &[KeyUse::READS],
            ..HASH
        },
        run: hmget,
    },
    DataCommand {
        spec: Spec {
            name: "hlen",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Get the number of fields of a hash",
            uses: &[KeyUse::READS_METADATA],
            ..HASH
        },
        run: |call| Ok(Reply::Integer(call.get(&call.args[1])?.map_or(0, Hash::len) as i64).into()),
    },
    DataCommand {
        spec: Spec {
            name: "hgetall",
            summary: "Get all fields of a hash and their values",
            ..WHOLE
        },
        run: |call| {
            let pair = |(field, value): &(Bytes, Bytes)| {
                (Reply::Bulk(field.clone()), Reply::Bulk(value.clone()))
            };
            Ok(Reply::Map(map_entries(call, pair)?).into())
        },
    },
    DataCommand {
        spec: Spec { name: "hkeys", summary: "Get all fields of a hash", ..WHOLE },
        run: |call| {
            Ok(Reply::Array(map_entries(call, |(field, _)| Reply::Bulk(field.clone()))?).into())
        },
    },
    DataCommand {
        spec: Spec { name: "hvals", summary: "Get the values of all fields of a hash", ..WHOLE },
        run: |call| {
            Ok(Reply::Array(map_entries(call, |(_, value)| Reply::Bulk(value.clone()))?).into())
        },
    },
    DataCommand {
        spec: Spec {
            name: "hscan",
            summary: "Iterate over hash fields with a cursor",
            group: Group::Hash,
            ..SCAN_MEMBERS
        },
        run: |call| scan_members(call, Hash::page),
    },
];

/// HSCAN with the NOVALUES option, added in Redis 7.4.
pub(crate) const NO_VALUES: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "hscan",
        usage: "key cursor [MATCH pattern] [COUNT count] [NOVALUES]",
        summary: "Iterate over hash fields with a cursor",
        group: Group::Hash,
        ..SCAN_MEMBERS
    },
    run: |call| scan_collection(call, ScanTarget::Fields, Hash::page),
}];

/// Replies with a function of the value of the field named by `args[2]`.
fn reply_for_field(
    call: &mut Call,
    to_reply: impl FnOnce(Option<&Bytes>) -> Reply,
) -> CommandResult {
    let field = &call.args[2];
    let hash = call.get::<Hash>(&call.args[1])?;
    Ok(to_reply(hash.and_then(|hash| hash.get(field))).into())
}

/// Maps every field and value of the hash; empty if the key is missing.
fn map_entries<T>(
    call: &mut Call,
    to_reply: impl Fn(&(Bytes, Bytes)) -> T,
) -> Result<Vec<T>, Reply> {
    let hash = call.get::<Hash>(&call.args[1])?;
    Ok(hash.map_or_else(Vec::new, |hash| hash.iter().map(to_reply).collect()))
}

fn hmget(call: &mut Call) -> CommandResult {
    let fields = &call.args[2..];
    let hash = call.get::<Hash>(&call.args[1])?;
    let value = |field: &Bytes| hash.and_then(|hash| hash.get(field)).cloned();
    let values = fields.iter().map(|field| value(field).map_or(Reply::Null, Reply::Bulk));
    Ok(Reply::Array(values.collect()).into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const PAGE: &str = "1) \"0\"\n2) 1) \"b\"\n   2) \"10\"\n   3) \"a\"\n   4) \"22\"";

    #[test]
    fn a_hash_shows_its_fields_in_the_order_in_which_they_came() {
        Server::master().replies(&[
            ("HSET h b 1 a 22 c 3", "(integer) 3"),
            ("HSET h b 10", "(integer) 0"),
            ("HDEL h c", "(integer) 1"),
            ("HSET h c 33", "(integer) 1"),
            ("HGETALL h", "1# \"b\" => \"10\"\n2# \"a\" => \"22\"\n3# \"c\" => \"33\""),
            ("HKEYS h", "1) \"b\"\n2) \"a\"\n3) \"c\""),
            ("HVALS h", "1) \"10\"\n2) \"22\"\n3) \"33\""),
            ("HMGET h a x b", "1) \"22\"\n2) (nil)\n3) \"10\""),
            ("HLEN h", "(integer) 3"),
            ("HSTRLEN h c", "(integer) 2"),
            ("HEXISTS h x", "(integer) 0"),
            ("HSCAN h 7 MATCH [ab] COUNT 1", PAGE),
        ]);
    }

    #[test]
    fn a_missing_key_is_a_hash_without_fields() {
        Server::master().replies(&[
            ("HGET h f", "(nil)"),
            ("HMGET h f g", "1) (nil)\n2) (nil)"),
            ("HGETALL h", "(empty hash)"),
            ("HKEYS h", "(empty array)"),
            ("HLEN h", "(integer) 0"),
            ("HSTRLEN h f", "(integer) 0"),
            ("SET s v", "OK"),
            (
                "HGET s f",
                "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
            ),
        ]);
    }
}
