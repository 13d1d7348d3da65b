//! Commands that read a sorted set: ZCARD, ZSCORE, ZRANK, ZCOUNT, ZSCAN and others.
//!
//! The rule (Redis 7.0, `t_zset.c`): rank 0 is the member with the lowest score, or for ZREVRANK
//! the highest. A missing member has neither a score nor a rank. ZSCAN returns scores as they are
//! stored (`db.c: scanGenericCommand`).

use super::range_spec::{RangeBy, RangeSpec};
use super::{Direction, Encoding, Scored, ZSET, Zset, packed_score};
use crate::execute::{Call, CommandResult};
use crate::scan::{Entry, SCAN_MEMBERS, scan_members, table_page};
use crate::types::sequence::named::Named;
use crate::types::string::READ_FAST;
use crate::{DataCommand, Dialect, Group, KeyUse, Reply, Spec, format_double};

/// The defaults for the specs of commands that read a sorted set.
const READ: Spec = Spec { arity: 3, flags: READ_FAST, uses: &[KeyUse::READS_METADATA], ..ZSET };

/// The defaults for the specs of ZCOUNT and ZLEXCOUNT.
const COUNT: Spec = Spec { arity: 4, usage: "key min max", uses: &[KeyUse::READS], ..READ };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zcard",
            arity: 2,
            usage: "key",
            summary: "Get the number of members of a sorted set",
            since: "1.2.0",
            ..READ
        },
        run: |call| {
            let len = call.get::<Zset>(&call.args[1])?.map_or(0, Zset::len);
            Ok(Reply::Integer(len as i64).into())
        },
    },
    DataCommand {
        spec: Spec {
            name: "zscore",
            usage: "key member",
            summary: "Get the score of a member of a sorted set",
            since: "1.2.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: |call| {
            let (key, member) = (&call.args[1], &call.args[2]);
            let score = call.get::<Zset>(key)?.and_then(|zset| zset.score(member));
            Ok(score.map_or(Reply::Null, Reply::Double).into())
        },
    },
    DataCommand {
        spec: Spec {
            name: "zmscore",
            arity: -3,
            usage: "key member [member ...]",
            summary: "Get the scores of several members of a sorted set",
            since: "6.2.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: zmscore,
    },
    DataCommand {
        spec: Spec {
            name: "zrank",
            usage: "key member",
            summary: "Get a member's rank by ascending score",
            since: "2.0.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: |call| rank(call, Direction::Asc),
    },
    DataCommand {
        spec: Spec {
            name: "zrevrank",
            usage: "key member",
            summary: "Get a member's rank by descending score",
            since: "2.0.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: |call| rank(call, Direction::Desc),
    },
    DataCommand {
        spec: Spec {
            name: "zcount",
            summary: "Count the members in a score range",
            since: "2.0.0",
            ..COUNT
        },
        run: |call| count(call, RangeBy::Score),
    },
    DataCommand {
        spec: Spec {
            name: "zlexcount",
            summary: "Count the members in a lexicographic range",
            since: "2.8.9",
            ..COUNT
        },
        run: |call| count(call, RangeBy::Lex),
    },
    DataCommand {
        spec: Spec {
            name: "zscan",
            summary: "Iterate over a sorted set with a cursor",
            group: Group::SortedSet,
            ..SCAN_MEMBERS
        },
        run: |call| {
            let dialect = call.context.dialect();
            scan_members(call, |zset, cursor, count| page(zset, cursor, count, dialect))
        },
    },
];

fn zmscore(call: &mut Call) -> CommandResult {
    let (key, members) = (&call.args[1], &call.args[2..]);
    let zset = call.get::<Zset>(key)?;
    let score =
        |member| zset.and_then(|zset| zset.score(member)).map_or(Reply::Null, Reply::Double);
    Ok(Reply::Array(members.iter().map(|member| score(member)).collect()).into())
}

fn rank(call: &mut Call, direction: Direction) -> CommandResult {
    let (key, member) = (&call.args[1], &call.args[2]);
    let found = call.get::<Zset>(key)?.and_then(|zset| {
        let (rank, _) = zset.rank(member)?;
        Some(match direction {
            Direction::Asc => rank,
            Direction::Desc => zset.len() - 1 - rank,
        })
    });
    Ok(found.map_or(Reply::Null, |rank| Reply::Integer(rank as i64)).into())
}

fn count(call: &mut Call, by: RangeBy) -> CommandResult {
    let range_spec = RangeSpec::parse(by, &call.args[2], &call.args[3])?;
    let count = call.get::<Zset>(&call.args[1])?.map_or(0, |zset| range_spec.all_ranks(zset).len());
    Ok(Reply::Integer(count as i64).into())
}

/// ZRANK and ZREVRANK with the WITHSCORE option, added in Redis 7.2.
pub(crate) const WITH_SCORE: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zrank",
            arity: -3,
            usage: "key member [WITHSCORE]",
            summary: "Get a member's rank by ascending score",
            since: "2.0.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: |call| rank_and_score(call, Direction::Asc),
    },
    DataCommand {
        spec: Spec {
            name: "zrevrank",
            arity: -3,
            usage: "key member [WITHSCORE]",
            summary: "Get a member's rank by descending score",
            since: "2.0.0",
            uses: &[KeyUse::READS],
            ..READ
        },
        run: |call| rank_and_score(call, Direction::Desc),
    },
];

fn rank_and_score(call: &mut Call, direction: Direction) -> CommandResult {
    match &call.args[3..] {
        [] => return rank(call, direction),
        [word] if word.eq_ignore_ascii_case(b"WITHSCORE") => {}
        _ => return Err(Reply::syntax_error()),
    }
    let (key, member) = (&call.args[1], &call.args[2]);
    let zset = call.get::<Zset>(key)?;
    let found = zset.and_then(|zset| Some((zset.len(), zset.rank(member)?)));
    let Some((len, (place, score))) = found else { return Ok(Reply::NullArray.into()) };
    let place = if direction == Direction::Asc { place } else { len - 1 - place };
    Ok(Reply::Array(vec![Reply::Integer(place as i64), Reply::Double(score)]).into())
}

fn page(zset: &Zset, cursor: u64, count: usize, dialect: &Dialect) -> (Vec<Entry>, u64) {
    if zset.form == Encoding::Listpack {
        let entry =
            |one: &Scored| (one.member.clone(), Some(packed_score(one.score, dialect).into()));
        return (zset.iter().map(entry).collect(), 0);
    }
    let (places, next) = table_page(&zset.scores, cursor, count);
    let entries = zset.scores.range(places).map(Named::entry);
    let entry =
        |(member, score): &(_, f64)| (Clone::clone(member), Some(format_double(*score).into()));
    (entries.map(entry).collect(), next)
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn members_have_scores_and_ranks() {
        Server::master().replies(&[
            ("ZADD k 1 a 2.5 b 2.5 c", "(integer) 3"),
            ("ZCARD k", "(integer) 3"),
            ("ZCARD nope", "(integer) 0"),
            ("ZSCORE k b", "(double) 2.5"),
            ("ZSCORE k x", "(nil)"),
            ("ZMSCORE k c x a", "1) (double) 2.5\n2) (nil)\n3) (double) 1"),
            ("ZMSCORE nope a", "1) (nil)"),
            ("ZRANK k c", "(integer) 2"),
            ("ZREVRANK k c", "(integer) 0"),
            ("ZREVRANK k x", "(nil)"),
            ("ZRANK nope x", "(nil)"),
        ]);
    }

    #[test]
    fn a_scan_gives_scores_as_they_are_kept() {
        let mut server = Server::master();
        server.replies(&[
            ("ZADD k 1e17 a 1.5 b -0 c", "(integer) 3"),
            (
                "ZSCAN k 5 COUNT 1",
                "1) \"0\"\n2) 1) \"c\"\n   2) \"0\"\n   3) \"b\"\n   4) \"1.5\"\n   5) \"a\"\n   \
                 6) \"100000000000000000\"",
            ),
            ("ZSCAN k 0 MATCH [^ab]", "1) \"0\"\n2) 1) \"c\"\n   2) \"0\""),
            (&format!("ZADD k 1 {}", "x".repeat(65)), "(integer) 1"),
            ("ZSCAN k 0 MATCH a", "1) \"0\"\n2) 1) \"a\"\n   2) \"1e+17\""),
        ]);
    }
}
