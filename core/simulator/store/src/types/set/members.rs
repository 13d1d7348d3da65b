//! SADD, SREM, SMOVE, SISMEMBER, SMISMEMBER, SCARD, SMEMBERS and SSCAN.
//!
//! The rule (Redis 7.0, `t_set.c: saddCommand, sremCommand, smoveCommand`): a missing key is an
//! empty set, and a set that becomes empty is deleted. A command that changed something is
//! propagated verbatim. SMOVE from a set to itself changes nothing, and the destination's type is
//! checked only if the source exists.

use bytes::Bytes;

use super::{SET, Set};
use crate::execute::{Call, CommandResult};
use crate::scan::{SCAN_MEMBERS, scan_members};
use crate::types::string::{READ_FAST, WRITE_FAST, WRITE_GROW_FAST};
use crate::{DataCommand, EventClasses, Flags, Group, KeySpec, KeyUse, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "sadd",
            arity: -3,
            flags: WRITE_GROW_FAST,
            usage: "key member [member ...]",
            summary: "Add members to a set",
            uses: &[KeyUse::GROWS],
            ..SET
        },
        run: sadd,
    },
    DataCommand {
        spec: Spec {
            name: "srem",
            arity: -3,
            flags: WRITE_FAST,
            usage: "key member [member ...]",
            summary: "Remove members from a set",
            uses: &[KeyUse::SHRINKS],
            ..SET
        },
        run: srem,
    },
    DataCommand {
        spec: Spec {
            name: "smove",
            arity: 4,
            flags: WRITE_FAST,
            keys: KeySpec::new(1, 2, 1),
            usage: "source destination member",
            summary: "Move a member from one set to another",
            uses: &[KeyUse::TAKES, KeyUse::GROWS],
            ..SET
        },
        run: smove,
    },
    DataCommand {
        spec: Spec {
            name: "sismember",
            arity: 3,
            flags: READ_FAST,
            usage: "key member",
            summary: "Test set membership",
            uses: &[KeyUse::READS_METADATA],
            ..SET
        },
        run: sismember,
    },
    DataCommand {
        spec: Spec {
            name: "smismember",
            arity: -3,
            flags: READ_FAST,
            usage: "key member [member ...]",
            summary: "Test set membership of several values",
            since: "6.2.0",
            uses: &[KeyUse::READS],
            ..SET
        },
        run: smismember,
    },
    DataCommand {
        spec: Spec {
            name: "scard",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Count the members of a set",
            uses: &[KeyUse::READS_METADATA],
            ..SET
        },
        run: scard,
    },
    DataCommand {
        spec: Spec {
            name: "smembers",
            arity: 2,
            flags: Flags::READONLY,
            usage: "key",
            summary: "Get all members of a set",
            uses: &[KeyUse::READS],
            tips: &["nondeterministic_output_order"],
            ..SET
        },
        run: smembers,
    },
    DataCommand {
        spec: Spec {
            name: "sscan",
            summary: "Iterate over a set with a cursor",
            group: Group::Set,
            ..SCAN_MEMBERS
        },
        run: |call| scan_members(call, page),
    },
];

/// Returns all members as a set reply.
pub(super) fn members_reply(set: &Set) -> Reply {
    Reply::Set(set.iter().map(Reply::Bulk).collect())
}

fn sadd(call: &mut Call) -> CommandResult {
    let (key, members, sizes) = (&call.args[1], &call.args[2..], call.context.sizes);
    let added = call.modify_or_create(key, |set: &mut Set| {
        Ok(members.iter().filter(|member| set.add(member, &sizes)).count())
    })?;
    reply_with_count(call, added, "sadd")
}

fn srem(call: &mut Call) -> CommandResult {
    let (key, members) = (&call.args[1], &call.args[2..]);
    let removed = call.modify(key, |set: &mut Set| {
        Ok(members.iter().filter(|member| set.remove(member)).count())
    })?;
    reply_with_count(call, removed.unwrap_or(0), "srem")
}

/// Replies with the number of members added or removed; if it is not 0, emits `event` and
/// propagates the command.
fn reply_with_count(call: &mut Call, count: usize, event: &'static str) -> CommandResult {
    let (key, reply) = (&call.args[1], Reply::Integer(count as i64));
    if count == 0 {
        return Ok(reply.into());
    }
    call.notify(EventClasses::SET, event, key);
    Ok(call.changed(reply, vec![key.clone()]))
}

fn smove(call: &mut Call) -> CommandResult {
    let (source, destination, member) = (&call.args[1], &call.args[2], &call.args[3]);
    let [has_source, _] = [source, destination].map(|key| call.exists(key));
    if !has_source {
        return Ok(Reply::Integer(0).into());
    }
    let is_member = call.get::<Set>(source)?.is_some_and(|set| set.contains(member));
    call.get::<Set>(destination)?;
    if !is_member || source == destination {
        return Ok(Reply::Integer(is_member.into()).into());
    }
    call.modify(source, |set: &mut Set| Ok(set.remove(member)))?;
    call.notify(EventClasses::SET, "srem", source);
    let sizes = call.context.sizes;
    let is_new = call.modify_or_create(destination, |set: &mut Set| Ok(set.add(member, &sizes)))?;
    let mut touched = vec![source.clone()];
    if is_new {
        call.notify(EventClasses::SET, "sadd", destination);
        touched.push(destination.clone());
    }
    Ok(call.changed(Reply::Integer(1), touched))
}

fn sismember(call: &mut Call) -> CommandResult {
    let (key, member) = (&call.args[1], &call.args[2]);
    let is_member = call.get::<Set>(key)?.is_some_and(|set| set.contains(member));
    Ok(Reply::Integer(is_member.into()).into())
}

fn smismember(call: &mut Call) -> CommandResult {
    let set = call.get::<Set>(&call.args[1])?.cloned().unwrap_or_default();
    let replies = call.args[2..].iter().map(|member| Reply::Integer(set.contains(member).into()));
    Ok(Reply::Array(replies.collect()).into())
}

fn scard(call: &mut Call) -> CommandResult {
    let count = call.get::<Set>(&call.args[1])?.map_or(0, Set::len);
    Ok(Reply::Integer(count as i64).into())
}

fn smembers(call: &mut Call) -> CommandResult {
    let members = call.get::<Set>(&call.args[1])?.map(members_reply);
    Ok(members.unwrap_or(Reply::Set(Vec::new())).into())
}

fn page(set: &Set, cursor: u64, count: usize) -> (Vec<(Bytes, Option<Bytes>)>, u64) {
    let (members, next) = set.page(cursor, count);
    (members.into_iter().map(|member| (member, None)).collect(), next)
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const WRONG_TYPE: &str =
        "(error) WRONGTYPE Operation against a key holding the wrong kind of value";

    #[test]
    fn members_come_and_go() {
        Server::master().replies(&[
            ("SADD k 3 1 2", "(integer) 3"),
            ("SADD k 3 4", "(integer) 1"),
            ("SMEMBERS k", "1~ \"1\"\n2~ \"2\"\n3~ \"3\"\n4~ \"4\""),
            ("SADD k a", "(integer) 1"),
            ("SREM k a zz", "(integer) 1"),
            ("OBJECT ENCODING k", "\"hashtable\""),
            ("SCARD k", "(integer) 4"),
            ("SMISMEMBER k 1 a", "1) (integer) 1\n2) (integer) 0"),
            ("SMISMEMBER nope 1", "1) (integer) 0"),
            ("SISMEMBER k 1", "(integer) 1"),
            ("SREM k 1 2 3 4 5", "(integer) 4"),
            ("EXISTS k", "(integer) 0"),
            ("SET s v", "OK"),
            ("SADD s 1", WRONG_TYPE),
            ("SMEMBERS s", WRONG_TYPE),
        ]);
    }

    #[test]
    fn a_member_moves() {
        Server::master().replies(&[
            ("SADD k 1 2", "(integer) 2"),
            ("SMOVE k l 1", "(integer) 1"),
            ("SMOVE k l 1", "(integer) 0"),
            ("SMOVE k k 2", "(integer) 1"),
            ("SMOVE k k 1", "(integer) 0"),
            ("SET s v", "OK"),
            ("SMOVE nope s 1", "(integer) 0"),
            ("SMOVE k s 9", WRONG_TYPE),
            ("SMOVE s k 1", WRONG_TYPE),
            ("SMEMBERS l", "1~ \"1\""),
        ]);
    }

    #[test]
    fn changes_are_propagated_and_notified() {
        let mut server = Server::master();
        server.propagates(&[
            ("sadd k 1 2", "sadd k 1 2"),
            ("sadd k 1", ""),
            ("srem k 9", ""),
            ("smove k k 1", ""),
            ("smove k l 1", "smove k l 1"),
            ("srem k 2 9", "srem k 2 9"),
        ]);
        server.run("set e v pxat 1");
        server.emits(&[
            ("sadd k a b", "new k | sadd k"),
            ("sadd k a", ""),
            ("smove k m a", "srem k | new m | sadd m"),
            ("smove k m b", "srem k | del k | sadd m"),
            ("sadd k b", "new k | sadd k"),
            ("smove k m b", "srem k | del k"),
            ("smove m e b", "expired e | srem m | new e | sadd e"),
            ("srem m a", "srem m | del m"),
        ]);
    }

    #[test]
    fn a_scan_checks_its_cursor_before_the_key_and_its_options_last() {
        let syntax = "(error) ERR syntax error";
        Server::master().replies(&[
            ("SADD k 1 2 3", "(integer) 3"),
            ("SSCAN k 7 COUNT 1 MATCH [23]", "1) \"0\"\n2) 1) \"2\"\n   2) \"3\""),
            ("SSCAN k x COUNT", "(error) ERR invalid cursor"),
            ("SSCAN nope 0 COUNT 0", "1) \"0\"\n2) (empty array)"),
            ("SSCAN k 0 COUNT 0", syntax),
            ("SSCAN k 0 TYPE string", syntax),
        ]);
    }
}
