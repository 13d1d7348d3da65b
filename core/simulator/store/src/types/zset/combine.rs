//! ZUNION, ZINTER, ZDIFF, their STORE variants, and ZINTERCARD.
//!
//! The rule (Redis 7.0, `t_zset.c: zunionInterDiffGenericCommand`): plain sets are accepted too,
//! with a score of 1 for each member. In a union or intersection each score is multiplied by its
//! key's weight, and a member's scores are aggregated by sum, minimum or maximum. NaN becomes 0.
//! Smaller sets are processed first, which affects floating-point sums. In a difference, members
//! keep their score from the first set. The keys are looked up before the options are parsed.

use bytes::Bytes;

use super::{Scored, Scores, ZSET, Zset, members_reply, sort_scored, store};
use crate::double::parse_double;
use crate::execute::{Call, CommandResult, wrong_type};
use crate::number::{count_argument, integer_argument};
use crate::types::set::Set;
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, Flags, KeyRule, KeySpec, KeyUse, Reply, Spec, Value};

/// The defaults for the specs of commands that return or count the result.
const RETURNS: Spec = Spec {
    arity: -3,
    flags: Flags::READONLY.with(Flags::MOVABLE_KEYS),
    keys: KeySpec::NONE,
    since: "6.2.0",
    rules: &[KeyRule::counted(1, KeyUse::READS)],
    ..ZSET
};

/// The defaults for the specs of commands that store the result.
const STORE: Spec = Spec {
    arity: -4,
    flags: WRITE_GROW.with(Flags::MOVABLE_KEYS).with(Flags::READS_OTHERS),
    since: "2.0.0",
    rules: &[KeyRule::at(1, KeyUse::REPLACES), KeyRule::counted(2, KeyUse::READS)],
    ..ZSET
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "zunion",
            usage: "numkeys key [key ...] [WEIGHTS weight [weight ...]] \
                    [AGGREGATE <SUM|MIN|MAX>] [WITHSCORES]",
            summary: "Get the union of sorted sets",
            ..RETURNS
        },
        run: |call| reply_with(call, Operation::Union),
    },
    DataCommand {
        spec: Spec {
            name: "zinter",
            usage: "numkeys key [key ...] [WEIGHTS weight [weight ...]] \
                    [AGGREGATE <SUM|MIN|MAX>] [WITHSCORES]",
            summary: "Get the intersection of sorted sets",
            ..RETURNS
        },
        run: |call| reply_with(call, Operation::Intersection),
    },
    DataCommand {
        spec: Spec {
            name: "zdiff",
            usage: "numkeys key [key ...] [WITHSCORES]",
            summary: "Get the difference of sorted sets",
            ..RETURNS
        },
        run: |call| reply_with(call, Operation::Difference),
    },
    DataCommand {
        spec: Spec {
            name: "zintercard",
            usage: "numkeys key [key ...] [LIMIT limit]",
            summary: "Get the cardinality of the intersection of sorted sets",
            since: "7.0.0",
            ..RETURNS
        },
        run: zintercard,
    },
    DataCommand {
        spec: Spec {
            name: "zunionstore",
            usage: "destination numkeys key [key ...] [WEIGHTS weight [weight ...]] \
                    [AGGREGATE <SUM|MIN|MAX>]",
            summary: "Store the union of sorted sets",
            ..STORE
        },
        run: |call| store_all(call, Operation::Union, "zunionstore"),
    },
    DataCommand {
        spec: Spec {
            name: "zinterstore",
            usage: "destination numkeys key [key ...] [WEIGHTS weight [weight ...]] \
                    [AGGREGATE <SUM|MIN|MAX>]",
            summary: "Store the intersection of sorted sets",
            ..STORE
        },
        run: |call| store_all(call, Operation::Intersection, "zinterstore"),
    },
    DataCommand {
        spec: Spec {
            name: "zdiffstore",
            usage: "destination numkeys key [key ...]",
            summary: "Store the difference of sorted sets",
            since: "6.2.0",
            ..STORE
        },
        run: |call| store_all(call, Operation::Difference, "zdiffstore"),
    },
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    Union,
    Intersection,
    Difference,
}

/// The use of the result: returned, stored or counted.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Reply,
    Key,
    Count,
}

/// The AGGREGATE option: how two scores of a member are combined.
#[derive(Clone, Copy)]
enum Aggregate {
    Sum,
    Min,
    Max,
}

impl Aggregate {
    fn of(self, one: f64, other: f64) -> f64 {
        match self {
            Aggregate::Sum => number_or_zero(one + other),
            Aggregate::Min => {
                if other < one {
                    other
                } else {
                    one
                }
            }
            Aggregate::Max => {
                if other > one {
                    other
                } else {
                    one
                }
            }
        }
    }
}

/// Maps NaN to 0; it arises from adding opposite infinities or multiplying infinity by zero.
fn number_or_zero(score: f64) -> f64 {
    if score.is_nan() { 0.0 } else { score }
}

/// The value of an input key: a sorted set or a plain set.
#[derive(Clone)]
enum Members {
    Scored(Zset),
    Plain(Set),
}

impl Members {
    fn len(&self) -> usize {
        match self {
            Members::Scored(zset) => zset.len(),
            Members::Plain(set) => set.len(),
        }
    }

    fn score(&self, member: &Bytes) -> Option<f64> {
        match self {
            Members::Scored(zset) => zset.score(member),
            Members::Plain(set) => set.contains(member).then_some(1.0),
        }
    }

    fn iter(&self) -> impl Iterator<Item = Scored> + '_ {
        let (zset, set) = match self {
            Members::Scored(zset) => (Some(zset.iter().cloned()), None),
            Members::Plain(set) => (None, Some(set.iter())),
        };
        let plain = set.into_iter().flatten().map(|member| Scored { score: 1.0, member });
        zset.into_iter().flatten().chain(plain)
    }
}

struct Source {
    members: Members,
    weight: f64,
}

/// A parsed union, intersection or difference, with its inputs.
struct SetOp {
    operation: Operation,
    sources: Vec<Source>,
    aggregate: Aggregate,
    scores: Scores,
    /// The LIMIT of ZINTERCARD.
    limit: usize,
}

impl SetOp {
    /// Parses the arguments from `numkeys` on, and looks up the inputs.
    fn parse(
        call: &mut Call,
        args: &[Bytes],
        operation: Operation,
        target: Target,
    ) -> Result<SetOp, Reply> {
        let count = integer_argument(&args[0])?;
        if count < 1 {
            let name = String::from_utf8_lossy(&call.args[0]).to_ascii_lowercase();
            let error = format!("ERR at least 1 input key is needed for '{name}' command");
            return Err(Reply::error(error));
        }
        let count = usize::try_from(count).ok().filter(|&count| count < args.len());
        let (keys, options) = args[1..].split_at(count.ok_or_else(Reply::syntax_error)?);
        let mut sources = Vec::new();
        for key in keys {
            let members = match call.lookup(key) {
                None => Members::Plain(Set::default()),
                Some(Value::Zset(zset)) => Members::Scored(Zset::clone(zset)),
                Some(Value::Set(set)) => Members::Plain(Set::clone(set)),
                Some(_) => return Err(wrong_type()),
            };
            sources.push(Source { members, weight: 1.0 });
        }
        let mut combined = SetOp {
            operation,
            sources,
            aggregate: Aggregate::Sum,
            scores: Scores::Hidden,
            limit: usize::MAX,
        };
        combined.read_options(options, target)?;
        Ok(combined)
    }

    fn read_options(&mut self, mut words: &[Bytes], target: Target) -> Result<(), Reply> {
        let has_weights = self.operation != Operation::Difference && target != Target::Count;
        while let [word, rest @ ..] = words {
            let taken = match word.to_ascii_lowercase().as_slice() {
                b"weights" if has_weights && rest.len() >= self.sources.len() => {
                    for (source, weight) in self.sources.iter_mut().zip(rest) {
                        let error = || Reply::error("ERR weight value is not a float");
                        source.weight = parse_double(weight).ok_or_else(error)?;
                    }
                    self.sources.len()
                }
                b"aggregate" if has_weights && !rest.is_empty() => {
                    self.aggregate = match rest[0].to_ascii_lowercase().as_slice() {
                        b"sum" => Aggregate::Sum,
                        b"min" => Aggregate::Min,
                        b"max" => Aggregate::Max,
                        _ => return Err(Reply::syntax_error()),
                    };
                    1
                }
                b"withscores" if target == Target::Reply => {
                    self.scores = Scores::Shown;
                    0
                }
                b"limit" if target == Target::Count && !rest.is_empty() => {
                    let limit = count_argument(&rest[0], 0, "LIMIT can't be negative")?;
                    self.limit = if limit == 0 { usize::MAX } else { limit };
                    1
                }
                _ => return Err(Reply::syntax_error()),
            };
            words = &rest[taken..];
        }
        Ok(())
    }

    /// Computes the resulting members, in sorted set order.
    fn members(mut self) -> Vec<Scored> {
        let mut members = match self.operation {
            Operation::Difference => self.difference(),
            Operation::Union => self.union(),
            Operation::Intersection => self.intersection().collect(),
        };
        sort_scored(&mut members);
        members
    }

    fn difference(&self) -> Vec<Scored> {
        let (first, others) = self.sources.split_first().expect("there is at least one key");
        let is_in = |one: &Scored, other: &Source| other.members.score(&one.member).is_some();
        first.members.iter().filter(|one| !others.iter().any(|other| is_in(one, other))).collect()
    }

    fn smallest_first(&mut self) {
        self.sources.sort_by_key(|source| source.members.len());
    }

    fn union(&mut self) -> Vec<Scored> {
        self.smallest_first();
        let weighted = self.sources.iter().flat_map(|source| {
            let weigh =
                |one: Scored| Scored { score: number_or_zero(source.weight * one.score), ..one };
            source.members.iter().map(weigh)
        });
        let mut all: Vec<Scored> = weighted.collect();
        // The sort is stable, so equal members stay in the order of their inputs.
        all.sort_by(|one, other| one.member.cmp(&other.member));
        all.dedup_by(|next, one| {
            let is_same = one.member == next.member;
            if is_same {
                one.score = self.aggregate.of(one.score, next.score);
            }
            is_same
        });
        all
    }

    fn intersection(&mut self) -> impl Iterator<Item = Scored> + '_ {
        self.smallest_first();
        let (first, others) = self.sources.split_first().expect("there is at least one key");
        first.members.iter().filter_map(|one| {
            let begin = number_or_zero(first.weight * one.score);
            let score = others.iter().try_fold(begin, |score, other| {
                let next = other.members.score(&one.member)? * other.weight;
                Some(self.aggregate.of(score, next))
            });
            Some(Scored { score: score?, ..one })
        })
    }
}

fn reply_with(call: &mut Call, operation: Operation) -> CommandResult {
    let combined = SetOp::parse(call, &call.args[1..], operation, Target::Reply)?;
    let scores = combined.scores;
    Ok(members_reply(combined.members(), scores).into())
}

fn store_all(call: &mut Call, operation: Operation, event: &'static str) -> CommandResult {
    let combined = SetOp::parse(call, &call.args[2..], operation, Target::Key)?;
    let made = Zset::of(combined.members(), &call.context.sizes);
    Ok(store(call, &call.args[1], made, event))
}

fn zintercard(call: &mut Call) -> CommandResult {
    let operation = Operation::Intersection;
    let mut combined = SetOp::parse(call, &call.args[1..], operation, Target::Count)?;
    let limit = combined.limit;
    Ok(Reply::Integer(combined.intersection().take(limit).count() as i64).into())
}
