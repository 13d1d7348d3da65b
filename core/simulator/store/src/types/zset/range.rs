//! ZRANGE, its older variants, and ZRANGESTORE.
//!
//! The rule (Redis 7.0, `t_zset.c: zrangeGenericCommand`): the range type and direction, which the
//! older commands have in their names, are options of ZRANGE, each allowed once. In reverse, the
//! maximum score or string is the first argument, and ranks count from the highest score. The
//! options are checked first, then the two bounds, then the key.

use bytes::Bytes;

use super::range_spec::{Limit, RangeBy, RangeSpec};
use super::{Direction, Scored, Scores, ZSET, Zset, members_reply, store};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, Flags, KeySpec, KeyUse, Reply, Spec};

/// The defaults for the specs of commands that return a range.
const RANGE: Spec = Spec { arity: -4, flags: Flags::READONLY, uses: &[KeyUse::READS], ..ZSET };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zrange",
            usage: "key start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]",
            summary: "Get members by rank, score or lexicographic range",
            since: "1.2.0",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::UNSET),
    },
    DataCommand {
        spec: Spec {
            name: "zrevrange",
            usage: "key start stop [WITHSCORES]",
            summary: "Get members by rank range, in descending order",
            since: "1.2.0",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::of(RangeBy::Rank, Direction::Desc)),
    },
    DataCommand {
        spec: Spec {
            name: "zrangebyscore",
            usage: "key min max [WITHSCORES] [LIMIT offset count]",
            summary: "Get members by score range",
            since: "1.0.5",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::of(RangeBy::Score, Direction::Asc)),
    },
    DataCommand {
        spec: Spec {
            name: "zrevrangebyscore",
            usage: "key max min [WITHSCORES] [LIMIT offset count]",
            summary: "Get members by score range, in descending order",
            since: "2.2.0",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::of(RangeBy::Score, Direction::Desc)),
    },
    DataCommand {
        spec: Spec {
            name: "zrangebylex",
            usage: "key min max [LIMIT offset count]",
            summary: "Get members by lexicographic range",
            since: "2.8.9",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::of(RangeBy::Lex, Direction::Asc)),
    },
    DataCommand {
        spec: Spec {
            name: "zrevrangebylex",
            usage: "key max min [LIMIT offset count]",
            summary: "Get members by lexicographic range, in descending order",
            since: "2.8.9",
            ..RANGE
        },
        run: |call| zrange_generic(call, Options::of(RangeBy::Lex, Direction::Desc)),
    },
    DataCommand {
        spec: Spec {
            name: "zrangestore",
            arity: -5,
            flags: WRITE_GROW.with(Flags::READS_OTHERS),
            keys: KeySpec::new(1, 2, 1),
            usage: "dst src min max [BYSCORE|BYLEX] [REV] [LIMIT offset count]",
            summary: "Store a rank, score or lexicographic range in another key",
            since: "6.2.0",
            uses: &[KeyUse::REPLACES, KeyUse::READS],
            ..ZSET
        },
        run: zrangestore,
    },
];

/// The use of the result: returned or stored.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Reply,
    Key,
}

/// The range options, from the command's name and its arguments; neither may set one twice.
#[derive(Clone, Copy)]
struct Options {
    by: Option<RangeBy>,
    direction: Option<Direction>,
    scores: Scores,
    limit: Limit,
}

impl Options {
    /// The initial options of ZRANGE and ZRANGESTORE, whose names imply none.
    const UNSET: Options =
        Options { by: None, direction: None, scores: Scores::Hidden, limit: Limit::NONE };

    const fn of(by: RangeBy, direction: Direction) -> Options {
        Options { by: Some(by), direction: Some(direction), ..Options::UNSET }
    }

    fn parse(mut self, mut words: &[Bytes], target: Target) -> Result<Options, Reply> {
        while let [word, rest @ ..] = words {
            words = rest;
            match (word.to_ascii_lowercase().as_slice(), rest) {
                (b"withscores", _) if target == Target::Reply => self.scores = Scores::Shown,
                (b"limit", [offset, count, rest @ ..]) => {
                    let (offset, count) = (integer_argument(offset)?, integer_argument(count)?);
                    self.limit = Limit { offset, count };
                    words = rest;
                }
                (b"rev", _) if self.direction.is_none() => self.direction = Some(Direction::Desc),
                (b"bylex", _) if self.by.is_none() => self.by = Some(RangeBy::Lex),
                (b"byscore", _) if self.by.is_none() => self.by = Some(RangeBy::Score),
                _ => return Err(Reply::syntax_error()),
            }
        }
        Ok(self)
    }
}

/// Parses `args`, which start with the key. Returns the members in the range and whether to include
/// their scores.
fn find(
    call: &mut Call,
    args: &[Bytes],
    options: Options,
    target: Target,
) -> Result<(Vec<Scored>, Scores), Reply> {
    let options = options.parse(&args[3..], target)?;
    let by = options.by.unwrap_or(RangeBy::Rank);
    let direction = options.direction.unwrap_or(Direction::Asc);
    if by == RangeBy::Rank && options.limit.count != Limit::NONE.count {
        return Err(Reply::error(
            "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX",
        ));
    }
    if by == RangeBy::Lex && options.scores == Scores::Shown {
        return Err(Reply::error(
            "ERR syntax error, WITHSCORES not supported in combination with BYLEX",
        ));
    }
    let range_spec = match direction {
        Direction::Desc if by != RangeBy::Rank => RangeSpec::parse(by, &args[2], &args[1])?,
        _ => RangeSpec::parse(by, &args[1], &args[2])?,
    };
    let found = call.get::<Zset>(&args[0])?.map(|zset| {
        let ranks = range_spec.ranks(zset, direction, options.limit);
        direction.reorder(zset.range(ranks).cloned().collect())
    });
    Ok((found.unwrap_or_default(), options.scores))
}

fn zrange_generic(call: &mut Call, options: Options) -> CommandResult {
    let (found, scores) = find(call, &call.args[1..], options, Target::Reply)?;
    Ok(members_reply(found, scores).into())
}

fn zrangestore(call: &mut Call) -> CommandResult {
    let (found, _) = find(call, &call.args[2..], Options::UNSET, Target::Key)?;
    let mut made = Zset::default();
    for one in found {
        made.set(&one.member, one.score, &call.context.sizes);
    }
    Ok(store(call, &call.args[1], made, "zrangestore"))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const SYNTAX: &str = "(error) ERR syntax error";

    #[test]
    fn ranges_go_by_rank_score_or_lex() {
        Server::master().replies(&[
            ("ZADD k 1 a 2 b 3 c 4 d 5 e", "(integer) 5"),
            ("ZRANGE k 1 2", "1) \"b\"\n2) \"c\""),
            ("ZRANGE k -2 9 REV", "1) \"b\"\n2) \"a\""),
            ("ZREVRANGE k 0 0 WITHSCORES", "1) 1) \"e\"\n   2) (double) 5"),
            ("ZRANGE k 3 1", "(empty array)"),
            ("ZRANGE k (1 3 BYSCORE", "1) \"b\"\n2) \"c\""),
            ("ZRANGE k 3 1 BYSCORE REV LIMIT 1 1", "1) \"b\""),
            ("ZRANGEBYSCORE k -inf +inf LIMIT 3 -1", "1) \"d\"\n2) \"e\""),
            ("ZRANGEBYSCORE k -inf +inf LIMIT -1 5", "(empty array)"),
            ("ZRANGEBYSCORE k -inf +inf LIMIT 0 0", "(empty array)"),
            ("ZREVRANGEBYSCORE k 3 (1", "1) \"c\"\n2) \"b\""),
            ("ZADD l 0 a 0 b 0 c 0 d", "(integer) 4"),
            ("ZRANGEBYLEX l (a [c", "1) \"b\"\n2) \"c\""),
            ("ZREVRANGEBYLEX l + [b LIMIT 1 9", "1) \"c\"\n2) \"b\""),
            ("ZRANGE l + - BYLEX REV LIMIT 0 1", "1) \"d\""),
            ("ZRANGE nope 0 -1", "(empty array)"),
        ]);
    }

    #[test]
    fn options_are_checked_before_the_ends_and_the_key() {
        let limit = "(error) ERR syntax error, LIMIT is only supported in combination with either \
                     BYSCORE or BYLEX";
        let scores = "(error) ERR syntax error, WITHSCORES not supported in combination with BYLEX";
        let integer = "(error) ERR value is not an integer or out of range";
        Server::master().replies(&[
            ("SET s v", "OK"),
            ("ZRANGE s x y REV REV", SYNTAX),
            ("ZRANGE s x y BYLEX BYSCORE", SYNTAX),
            ("ZRANGE s x y LIMIT 1", SYNTAX),
            ("ZREVRANGE s x y REV", SYNTAX),
            ("ZRANGESTORE d s x y WITHSCORES", SYNTAX),
            ("ZRANGE s x y LIMIT 0 1", limit),
            ("ZRANGE s x y LIMIT 5 -1", integer),
            ("ZRANGE s x y BYLEX WITHSCORES", scores),
            ("ZRANGE s x y BYSCORE", "(error) ERR min or max is not a float"),
            (
                "ZRANGE s 0 1",
                "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
            ),
        ]);
    }

    #[test]
    fn a_range_is_stored_or_the_key_goes() {
        let mut server = Server::master();
        server.replies(&[
            ("ZADD k 1 a 2 b 3 c", "(integer) 3"),
            ("SET d v EX 100", "OK"),
            ("ZRANGESTORE d k 1 -1", "(integer) 2"),
            ("TTL d", "(integer) -1"),
            (
                "ZRANGE d 0 -1 WITHSCORES",
                "1) 1) \"b\"\n   2) (double) 2\n2) 1) \"c\"\n   2) (double) 3",
            ),
            ("ZRANGESTORE k k 2 3 BYSCORE LIMIT 0 1", "(integer) 1"),
            ("ZRANGESTORE d k 5 6", "(integer) 0"),
            ("EXISTS d", "(integer) 0"),
        ]);
        server.propagates(&[
            ("zrangestore d k 0 -1", "zrangestore d k 0 -1"),
            ("zrangestore d nope 0 -1", "zrangestore d nope 0 -1"),
            ("zrangestore d nope 0 -1", ""),
        ]);
    }
}
