//! ZADD and ZINCRBY.
//!
//! The rule (Redis 7.0, `t_zset.c: zaddGenericCommand, zsetAdd`): options come first, in any order,
//! even in ZINCRBY. A new member is added unless XX is given. An existing one is updated unless NX
//! is given, or GT or LT and the new score is not greater or less. All scores are parsed before
//! anything changes. With INCR, which ZINCRBY implies, the score is added to the old one and
//! returned, or null if a condition failed; adding opposite infinities is an error.

use bytes::Bytes;

use super::{ZSET, Zset};
use crate::double::double_argument;
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW_FAST;
use crate::{DataCommand, EncodingLimits, EventClasses, KeyUse, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zadd",
            arity: -4,
            flags: WRITE_GROW_FAST,
            usage: "key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...]",
            summary: "Add members to a sorted set, or update their scores",
            since: "1.2.0",
            uses: &[KeyUse::ADJUSTS],
            ..ZSET
        },
        run: |call| zadd_generic(call, ScoreOp::Set),
    },
    DataCommand {
        spec: Spec {
            name: "zincrby",
            arity: 4,
            flags: WRITE_GROW_FAST,
            usage: "key increment member",
            summary: "Increment the score of a sorted set member",
            since: "1.2.0",
            uses: &[KeyUse::CHANGES],
            ..ZSET
        },
        run: |call| zadd_generic(call, ScoreOp::Incr),
    },
];

/// Whether a score argument replaces the score or increments it (INCR).
#[derive(Clone, Copy, PartialEq, Eq)]
enum ScoreOp {
    Set,
    Incr,
}

/// The NX or XX option of ZADD.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Condition {
    Always,
    IfMissing,
    IfPresent,
}

/// The GT or LT option of ZADD.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Any,
    OnlyUp,
    OnlyDown,
}

/// The count that ZADD returns: added members, or with CH also updated ones.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counted {
    Added,
    Changed,
}

struct Options {
    condition: Condition,
    change: Change,
    counted: Counted,
    op: ScoreOp,
}

impl Options {
    const WORDS: [&str; 6] = ["nx", "xx", "gt", "lt", "ch", "incr"];

    /// Parses the leading options; returns them with the remaining score-member pairs.
    fn parse(words: &[Bytes], op: ScoreOp) -> Result<(Options, &[Bytes]), Reply> {
        let is = |word: &Bytes, name: &str| word.eq_ignore_ascii_case(name.as_bytes());
        let is_option = |word: &&Bytes| Options::WORDS.iter().any(|name| is(word, name));
        let (options, pairs) = words.split_at(words.iter().take_while(is_option).count());
        let has = |name| options.iter().any(|word| is(word, name));
        let op = if has("incr") { ScoreOp::Incr } else { op };
        if pairs.is_empty() || pairs.len() % 2 == 1 {
            return Err(Reply::syntax_error());
        }
        if has("nx") && has("xx") {
            let error = "ERR XX and NX options at the same time are not compatible";
            return Err(Reply::error(error));
        }
        if [has("gt"), has("lt"), has("nx")].into_iter().filter(|&has| has).count() > 1 {
            let error = "ERR GT, LT, and/or NX options at the same time are not compatible";
            return Err(Reply::error(error));
        }
        if op == ScoreOp::Incr && pairs.len() > 2 {
            return Err(Reply::error("ERR INCR option supports a single increment-element pair"));
        }
        let condition = match () {
            () if has("nx") => Condition::IfMissing,
            () if has("xx") => Condition::IfPresent,
            () => Condition::Always,
        };
        let change = match () {
            () if has("gt") => Change::OnlyUp,
            () if has("lt") => Change::OnlyDown,
            () => Change::Any,
        };
        let counted = if has("ch") { Counted::Changed } else { Counted::Added };
        Ok((Options { condition, change, counted, op }, pairs))
    }

    /// Returns a member's new score; `None` if the options forbid the change.
    fn score(&self, before: Option<f64>, given: f64) -> Result<Option<f64>, Reply> {
        let Some(before) = before else {
            return Ok((self.condition != Condition::IfPresent).then_some(given));
        };
        if self.condition == Condition::IfMissing {
            return Ok(None);
        }
        let score = if self.op == ScoreOp::Incr { before + given } else { given };
        if score.is_nan() {
            return Err(Reply::error("ERR resulting score is not a number (NaN)"));
        }
        let is_allowed = match self.change {
            Change::Any => true,
            Change::OnlyUp => score > before,
            Change::OnlyDown => score < before,
        };
        Ok(is_allowed.then_some(score))
    }
}

/// The counts of members that a ZADD added and changed.
#[derive(Default)]
struct Tally {
    added: i64,
    changed: i64,
    /// The score of the last member that the options allowed to be set.
    score: Option<f64>,
}

impl Tally {
    fn set(
        &mut self,
        zset: &mut Zset,
        options: &Options,
        (given, member): (f64, &Bytes),
        sizes: &EncodingLimits,
    ) -> Result<(), Reply> {
        zset.change(member, sizes, |before| {
            let score = match options.score(before, given) {
                Ok(Some(score)) => score,
                Ok(None) => return (None, Ok(())),
                Err(error) => return (None, Err(error)),
            };
            self.added += i64::from(before.is_none());
            self.changed += i64::from(before != Some(score));
            self.score = Some(score);
            (Some(score), Ok(()))
        })
    }
}

fn zadd_generic(call: &mut Call, op: ScoreOp) -> CommandResult {
    let (key, sizes) = (&call.args[1], call.context.sizes);
    let (options, pairs) = Options::parse(&call.args[2..], op)?;
    let scores = pairs.iter().step_by(2).map(|score| double_argument(score));
    let scores: Vec<f64> = scores.collect::<Result<_, _>>()?;
    let members = || scores.iter().copied().zip(pairs.iter().skip(1).step_by(2));
    let tally = call.modify_or_create(key, |zset: &mut Zset| {
        let mut tally = Tally::default();
        members().try_for_each(|member| tally.set(zset, &options, member, &sizes))?;
        Ok(tally)
    })?;
    let reply = match (options.op, options.counted) {
        (ScoreOp::Incr, _) => tally.score.map_or(Reply::Null, Reply::Double),
        (ScoreOp::Set, Counted::Added) => Reply::Integer(tally.added),
        (ScoreOp::Set, Counted::Changed) => Reply::Integer(tally.changed),
    };
    if tally.changed == 0 {
        return Ok(reply.into());
    }
    let event = if options.op == ScoreOp::Incr { "zincr" } else { "zadd" };
    call.notify(EventClasses::ZSET, event, key);
    Ok(call.changed(reply, vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn options_say_whose_score_may_change() {
        Server::master().replies(&[
            ("ZADD k 1 a 2 b 3 a", "(integer) 2"),
            ("ZADD k NX 9 a 9 c", "(integer) 1"),
            ("ZADD k XX CH 4 a 9 d", "(integer) 1"),
            ("ZADD k GT CH 3 a 5 b 1 e", "(integer) 2"),
            ("ZADD k LT CH 3 a 6 b", "(integer) 1"),
            ("ZADD k CH 3 a", "(integer) 0"),
            ("ZADD k INCR 1.5 a", "(double) 4.5"),
            ("ZADD k LT INCR 1 a", "(nil)"),
            ("ZADD k XX INCR 1 x", "(nil)"),
            ("ZADD nope XX 1 x", "(integer) 0"),
            ("ZINCRBY k -4.5 a", "(double) 0"),
            ("ZRANGE k 0 -1", "1) \"a\"\n2) \"e\"\n3) \"b\"\n4) \"c\""),
            ("EXISTS nope", "(integer) 0"),
        ]);
    }

    #[test]
    fn a_wrong_call_changes_nothing() {
        let syntax = "(error) ERR syntax error";
        let float = "(error) ERR value is not a valid float";
        Server::master().replies(&[
            ("ZADD k 1 a x b", float),
            (
                "ZADD k NX XX 1 a",
                "(error) ERR XX and NX options at the same time are not compatible",
            ),
            (
                "ZADD k GT LT 1 a",
                "(error) ERR GT, LT, and/or NX options at the same time are not compatible",
            ),
            ("ZADD k NX XX", syntax),
            ("ZADD k 1 a 2", syntax),
            (
                "ZADD k INCR 1 a 2 b",
                "(error) ERR INCR option supports a single increment-element pair",
            ),
            ("ZINCRBY k nx a", syntax),
            ("ZINCRBY k x a", float),
            ("EXISTS k", "(integer) 0"),
            ("ZADD k inf a", "(integer) 1"),
            ("ZINCRBY k -inf a", "(error) ERR resulting score is not a number (NaN)"),
            ("ZSCORE k a", "(double) inf"),
        ]);
    }

    #[test]
    fn only_changes_are_propagated() {
        Server::master().propagates(&[
            ("zadd k 1 a", "zadd k 1 a"),
            ("zadd k 1 a", ""),
            ("zadd k nx 2 a", ""),
            ("zadd k gt 2 a 1 b", "zadd k gt 2 a 1 b"),
            ("zincrby k 0 a", ""),
            ("zincrby k 1 a", "zincrby k 1 a"),
        ]);
    }

    #[test]
    fn only_a_large_sorted_set_keeps_a_minus_zero() {
        let long = "x".repeat(65);
        Server::master().replies(&[
            ("ZADD k INCR -0 a", "(double) -0"),
            ("ZSCORE k a", "(double) 0"),
            ("OBJECT ENCODING k", "\"listpack\""),
            (&format!("ZADD k -0 {long}"), "(integer) 1"),
            ("OBJECT ENCODING k", "\"skiplist\""),
            (&format!("ZSCORE k {long}"), "(double) -0"),
            ("ZADD k CH -0 a", "(integer) 0"),
            ("ZADD k -0 b", "(integer) 1"),
            ("ZSCORE k b", "(double) -0"),
            ("ZSCORE k a", "(double) 0"),
        ]);
    }
}
