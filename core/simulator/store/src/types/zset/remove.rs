//! ZREM and the ZREMRANGEBY commands.
//!
//! The rule (Redis 7.0, `t_zset.c: zremCommand, zremrangeGenericCommand`): a command is propagated
//! verbatim if it removed anything; the key is deleted with its last member.

use super::range_spec::{RangeBy, RangeSpec};
use super::{ZSET, Zset};
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_FAST;
use crate::{DataCommand, EventClasses, Flags, KeyUse, Reply, Spec};

/// The defaults for the specs of commands that remove a range.
const RANGE: Spec =
    Spec { arity: 4, flags: Flags::WRITE, usage: "key min max", uses: &[KeyUse::SHRINKS], ..ZSET };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zrem",
            arity: -3,
            flags: WRITE_FAST,
            usage: "key member [member ...]",
            summary: "Remove members from a sorted set",
            since: "1.2.0",
            uses: &[KeyUse::SHRINKS],
            ..ZSET
        },
        run: zrem,
    },
    DataCommand {
        spec: Spec {
            name: "zremrangebyrank",
            usage: "key start stop",
            summary: "Remove the members in a rank range",
            since: "2.0.0",
            ..RANGE
        },
        run: |call| remove_range(call, RangeBy::Rank, "zremrangebyrank"),
    },
    DataCommand {
        spec: Spec {
            name: "zremrangebyscore",
            summary: "Remove the members in a score range",
            since: "1.2.0",
            ..RANGE
        },
        run: |call| remove_range(call, RangeBy::Score, "zremrangebyscore"),
    },
    DataCommand {
        spec: Spec {
            name: "zremrangebylex",
            summary: "Remove the members in a lexicographic range",
            since: "2.8.9",
            ..RANGE
        },
        run: |call| remove_range(call, RangeBy::Lex, "zremrangebylex"),
    },
];

fn zrem(call: &mut Call) -> CommandResult {
    let members = &call.args[2..];
    remove(call, "zrem", |zset| {
        members.iter().filter(|member| zset.remove(member).is_some()).count()
    })
}

fn remove_range(call: &mut Call, by: RangeBy, event: &'static str) -> CommandResult {
    let range_spec = RangeSpec::parse(by, &call.args[2], &call.args[3])?;
    remove(call, event, |zset| zset.take(range_spec.all_ranks(zset)).len())
}

/// Runs `take`, which returns the number of members it removed, on the command's sorted set, and
/// replies with that number.
fn remove(
    call: &mut Call,
    event: &'static str,
    take: impl FnOnce(&mut Zset) -> usize,
) -> CommandResult {
    let key = &call.args[1];
    let count = call.modify(key, |zset| Ok(take(zset)))?.unwrap_or(0);
    let reply = Reply::Integer(count as i64);
    if count == 0 {
        return Ok(reply.into());
    }
    call.notify(EventClasses::ZSET, event, key);
    Ok(call.changed(reply, vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn members_go_and_the_key_with_the_last_one() {
        let mut server = Server::master();
        server.replies(&[
            ("ZADD k 1 a 2 b 3 c 4 d 5 e 6 f", "(integer) 6"),
            ("ZREM k a x a", "(integer) 1"),
            ("ZREMRANGEBYRANK k -2 -2", "(integer) 1"),
            ("ZREMRANGEBYSCORE k (3 4", "(integer) 1"),
            ("ZRANGE k 0 -1", "1) \"b\"\n2) \"c\"\n3) \"f\""),
            ("ZREMRANGEBYRANK k 5 9", "(integer) 0"),
            ("ZREMRANGEBYLEX k - [c", "(integer) 2"),
            ("ZREMRANGEBYLEX k - +", "(integer) 1"),
            ("EXISTS k", "(integer) 0"),
        ]);
        server.propagates(&[
            ("zadd k 1 a 2 b", "zadd k 1 a 2 b"),
            ("zrem k x", ""),
            ("zrem k a x", "zrem k a x"),
            ("zremrangebyscore k 5 9", ""),
            ("zremrangebyscore k 2 9", "zremrangebyscore k 2 9"),
        ]);
    }
}
