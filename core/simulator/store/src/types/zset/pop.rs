//! ZPOPMIN, ZPOPMAX, ZMPOP and their blocking variants.
//!
//! The rule (Redis 7.0, `t_zset.c: genericZpopCommand, blockingGenericZpopCommand`): with several
//! keys, members are popped from the first that exists. The command is propagated as ZPOPMIN or
//! ZPOPMAX on that key, with the number actually popped. The ZPOPMIN reply has pairs in RESP3 only
//! if a count was given; ZMPOP always replies with the key and then pairs.

use bytes::Bytes;

use super::{Direction, Scored, Scores, ZSET, Zset, members_reply, pair};
use crate::blocking::{Unit, parse_deadline_ms};
use crate::execute::{Call, CommandResult};
use crate::number::count_argument;
use crate::types::string::WRITE_FAST;
use crate::{DataCommand, EventClasses, Flags, KeyRule, KeySpec, KeyUse, Outcome, Reply, Spec};

/// The defaults for the specs of ZPOPMIN and ZPOPMAX.
const POP: Spec = Spec {
    arity: -2,
    flags: WRITE_FAST,
    usage: "key [count]",
    since: "5.0.0",
    uses: &[KeyUse::TAKES],
    ..ZSET
};

/// The defaults for the specs of BZPOPMIN and BZPOPMAX.
const BLOCKING_POP: Spec = Spec {
    arity: -3,
    flags: WRITE_FAST.with(Flags::NOSCRIPT).with(Flags::BLOCKING),
    keys: KeySpec::new(1, -2, 1),
    usage: "key [key ...] timeout",
    ..POP
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec { name: "zpopmin", summary: "Pop the members with the lowest scores", ..POP },
        run: |call| pop_one(call, Direction::Asc),
    },
    DataCommand {
        spec: Spec { name: "zpopmax", summary: "Pop the members with the highest scores", ..POP },
        run: |call| pop_one(call, Direction::Desc),
    },
    DataCommand {
        spec: Spec {
            name: "bzpopmin",
            summary: "Pop the member with the lowest score, or block",
            ..BLOCKING_POP
        },
        run: |call| blocking_pop(call, Direction::Asc),
    },
    DataCommand {
        spec: Spec {
            name: "bzpopmax",
            summary: "Pop the member with the highest score, or block",
            ..BLOCKING_POP
        },
        run: |call| blocking_pop(call, Direction::Desc),
    },
    DataCommand {
        spec: Spec {
            name: "zmpop",
            arity: -4,
            flags: Flags::WRITE.with(Flags::MOVABLE_KEYS),
            keys: KeySpec::NONE,
            usage: "numkeys key [key ...] MIN|MAX [COUNT count]",
            summary: "Pop members from the first non-empty sorted set",
            since: "7.0.0",
            rules: &[KeyRule::counted(1, KeyUse::TAKES)],
            ..ZSET
        },
        run: zmpop,
    },
    DataCommand {
        spec: Spec {
            name: "bzmpop",
            arity: -5,
            flags: Flags::WRITE.with(Flags::MOVABLE_KEYS).with(Flags::BLOCKING),
            keys: KeySpec::NONE,
            usage: "timeout numkeys key [key ...] MIN|MAX [COUNT count]",
            summary: "Pop members from the first non-empty sorted set, or block",
            since: "7.0.0",
            rules: &[KeyRule::counted(2, KeyUse::TAKES)],
            ..ZSET
        },
        run: bzmpop,
    },
];

/// Pops up to `count` members, in the order `from`; `None` if the key is missing.
fn pop(
    call: &mut Call,
    key: &Bytes,
    from: Direction,
    count: usize,
) -> Result<Option<Vec<Scored>>, Reply> {
    let popped = call.modify(key, |zset: &mut Zset| {
        let len = zset.len();
        let count = count.min(len);
        let ranks = match from {
            Direction::Asc => 0..count,
            Direction::Desc => len - count..len,
        };
        Ok(from.reorder(zset.take(ranks)))
    })?;
    if popped.as_ref().is_some_and(|popped| !popped.is_empty()) {
        let event = match from {
            Direction::Asc => "zpopmin",
            Direction::Desc => "zpopmax",
        };
        call.notify(EventClasses::ZSET, event, key);
    }
    Ok(popped)
}

/// Builds the ZPOPMIN or ZPOPMAX to propagate.
fn pop_command(key: &Bytes, from: Direction, count: Option<usize>) -> Vec<Bytes> {
    let name = match from {
        Direction::Asc => "ZPOPMIN",
        Direction::Desc => "ZPOPMAX",
    };
    let count = count.map(|count| Bytes::from(count.to_string()));
    [Bytes::from(name), key.clone()].into_iter().chain(count).collect()
}

/// Returns a member and its score as two reply elements.
fn flat(one: Scored) -> [Reply; 2] {
    pair(one).into()
}

fn pop_one(call: &mut Call, from: Direction) -> CommandResult {
    let count = match &call.args[2..] {
        [] => None,
        [count] => Some(count_argument(count, 0, "value is out of range, must be positive")?),
        _ => return Err(Reply::syntax_error()),
    };
    let key = &call.args[1];
    let popped = pop(call, key, from, count.unwrap_or(1))?.unwrap_or_default();
    let is_any = !popped.is_empty();
    let reply = match count {
        None => Reply::Array(popped.into_iter().flat_map(flat).collect()),
        Some(_) => members_reply(popped, Scores::Shown),
    };
    Ok(if is_any { call.changed(reply, vec![key.clone()]) } else { reply.into() })
}

fn blocking_pop(call: &mut Call, from: Direction) -> CommandResult {
    let (timeout, keys) = call.args[1..].split_last().expect("its arity says that it has one");
    let until_ms = parse_deadline_ms(timeout, Unit::Seconds, call.context)?;
    for key in call.ready_keys::<Zset>(keys) {
        if let Some(popped) = pop(call, &key, from, 1)? {
            let members = popped.into_iter().flat_map(flat);
            let reply = std::iter::once(Reply::Bulk(key.clone())).chain(members).collect();
            return Ok(Outcome::changed(Reply::Array(reply), &key, pop_command(&key, from, None)));
        }
    }
    Ok(call.block_on(keys, until_ms, Reply::NullArray))
}

/// The parsed arguments of ZMPOP or BZMPOP.
struct MpopArgs<'a> {
    keys: &'a [Bytes],
    from: Direction,
    count: usize,
}

impl MpopArgs<'_> {
    /// Parses the arguments from `numkeys` on.
    fn parse(args: &[Bytes]) -> Result<MpopArgs<'_>, Reply> {
        let len = count_argument(&args[0], 1, "numkeys should be greater than 0")?;
        let (keys, rest) = args[1..].split_at_checked(len).ok_or_else(Reply::syntax_error)?;
        let (from, options) = rest.split_first().ok_or_else(Reply::syntax_error)?;
        let from = match from.to_ascii_lowercase().as_slice() {
            b"min" => Direction::Asc,
            b"max" => Direction::Desc,
            _ => return Err(Reply::syntax_error()),
        };
        let count = match options {
            [] => 1,
            [word, count, rest @ ..] if word.eq_ignore_ascii_case(b"count") => {
                let count = count_argument(count, 1, "count should be greater than 0")?;
                if !rest.is_empty() {
                    return Err(Reply::syntax_error());
                }
                count
            }
            _ => return Err(Reply::syntax_error()),
        };
        Ok(MpopArgs { keys, from, count })
    }

    /// Pops from the first of `keys` that exists; `None` if none does.
    fn pop(&self, call: &mut Call, keys: &[Bytes]) -> Result<Option<Outcome>, Reply> {
        for key in keys {
            if let Some(popped) = pop(call, key, self.from, self.count)? {
                let propagated = pop_command(key, self.from, Some(popped.len()));
                let pairs = popped.into_iter().map(|one| Reply::Array(flat(one).into())).collect();
                let reply = Reply::Array(vec![Reply::Bulk(key.clone()), Reply::Array(pairs)]);
                return Ok(Some(Outcome::changed(reply, key, propagated)));
            }
        }
        Ok(None)
    }
}

fn zmpop(call: &mut Call) -> CommandResult {
    let request = MpopArgs::parse(&call.args[1..])?;
    let popped = request.pop(call, request.keys)?;
    Ok(popped.unwrap_or_else(|| Reply::NullArray.into()))
}

fn bzmpop(call: &mut Call) -> CommandResult {
    let request = MpopArgs::parse(&call.args[2..])?;
    let until_ms = parse_deadline_ms(&call.args[1], Unit::Seconds, call.context)?;
    let ready = call.ready_keys::<Zset>(request.keys);
    let popped = request.pop(call, &ready)?;
    Ok(popped.unwrap_or_else(|| call.block_on(request.keys, until_ms, Reply::NullArray)))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn the_least_and_the_greatest_go() {
        Server::master().replies(&[
            ("ZADD k 1 a 2 b 3 c 4 d 5 e 6 f", "(integer) 6"),
            ("ZPOPMIN k", "1) \"a\"\n2) (double) 1"),
            ("ZPOPMAX k 1", "1) 1) \"f\"\n   2) (double) 6"),
            ("ZPOPMAX k 0", "(empty array)"),
            ("ZPOPMIN nope", "(empty array)"),
            (
                "ZMPOP 2 nope k MAX COUNT 2",
                "1) \"k\"\n2) 1) 1) \"e\"\n      2) (double) 5\n   \
                 2) 1) \"d\"\n      2) (double) 4",
            ),
            ("BZPOPMIN nope k 0", "1) \"k\"\n2) \"b\"\n3) (double) 2"),
            ("BZMPOP 0 1 k MIN COUNT 9", "1) \"k\"\n2) 1) 1) \"c\"\n      2) (double) 3"),
            ("EXISTS k", "(integer) 0"),
            ("ZMPOP 1 k MIN", "(nil)"),
        ]);
    }

    #[test]
    fn blocking_pops_propagate_as_plain_pops() {
        Server::master().propagates(&[
            ("zadd k 1 a 2 b 3 c 4 d 5 e", "zadd k 1 a 2 b 3 c 4 d 5 e"),
            ("zpopmin k 0", ""),
            ("zpopmin k 1", "zpopmin k 1"),
            ("zmpop 2 nope k max", "ZPOPMAX k 1"),
            ("bzpopmin nope k 0", "ZPOPMIN k"),
            ("bzmpop 0 1 k max count 9", "ZPOPMAX k 2"),
            ("bzmpop 0 1 k max count 9", ""),
        ]);
    }

    #[test]
    fn a_pop_on_missing_keys_blocks() {
        let mut server = Server::master();
        let outcome = server.run("BZPOPMAX a b 1.5");
        let waits = outcome.waits.expect("nobody is there");
        assert_eq!((waits.keys.len(), waits.until_ms), (2, Some(1_000_001_500)));
        assert!(server.run("BZMPOP 0 1 a MIN").waits.is_some_and(|waits| waits.until_ms.is_none()));
        server.replies(&[
            ("SET s v", "OK"),
            (
                "BZPOPMIN a s 0",
                "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
            ),
            ("BZMPOP x 1 s MIN", "(error) ERR timeout is not a float or out of range"),
            ("BZMPOP x 0 s MIN", "(error) ERR numkeys should be greater than 0"),
            ("ZMPOP 1 s MIN COUNT 0", "(error) ERR count should be greater than 0"),
            ("ZMPOP 1 s MID", "(error) ERR syntax error"),
            ("ZMPOP 2 s MIN", "(error) ERR syntax error"),
            ("ZPOPMIN s -1", "(error) ERR value is out of range, must be positive"),
            ("ZPOPMIN s 1 2", "(error) ERR syntax error"),
        ]);
    }
}
