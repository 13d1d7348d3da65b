//! Set algebra: SUNION, SINTER, SDIFF, their STORE variants, and SINTERCARD.
//!
//! The rule (Redis 7.0, `t_set.c: sinterGenericCommand, sunionDiffGenericCommand`): a missing key
//! is an empty set. A stored result overwrites the destination; an empty one deletes it. An
//! intersection looks up the members of the smallest set in all others, and SINTERCARD stops at its
//! limit.

use bytes::Bytes;

use super::members::members_reply;
use super::{SET, Set};
use crate::execute::{Call, CommandResult};
use crate::number::count_argument;
use crate::types::string::WRITE_GROW;
use crate::value::Collection;
use crate::{
    DataCommand, EncodingLimits, EventClasses, Flags, KeyRule, KeySpec, KeyUse, Reply, Spec,
};

/// The defaults for the specs of commands that return the result.
const RETURNS: Spec = Spec {
    arity: -2,
    flags: Flags::READONLY,
    keys: KeySpec::ALL,
    usage: "key [key ...]",
    uses: &[KeyUse::READS],
    tips: &["nondeterministic_output_order"],
    ..SET
};

/// The defaults for the specs of commands that store the result.
const STORES: Spec = Spec {
    arity: -3,
    flags: WRITE_GROW.with(Flags::READS_OTHERS),
    keys: KeySpec::ALL,
    usage: "destination key [key ...]",
    rules: &[KeyRule::at(1, KeyUse::REPLACES), KeyRule::rest(2, KeyUse::READS)],
    ..SET
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec { name: "sunion", summary: "Get the union of sets", ..RETURNS },
        run: |call| reply_with(call, union),
    },
    DataCommand {
        spec: Spec { name: "sinter", summary: "Get the intersection of sets", ..RETURNS },
        run: |call| reply_with(call, intersection),
    },
    DataCommand {
        spec: Spec { name: "sdiff", summary: "Get the difference of sets", ..RETURNS },
        run: |call| reply_with(call, difference),
    },
    DataCommand {
        spec: Spec { name: "sunionstore", summary: "Store the union of sets", ..STORES },
        run: |call| store(call, union, "sunionstore"),
    },
    DataCommand {
        spec: Spec {
            name: "sinterstore",
            summary: "Store the intersection of sets",
            rules: &[KeyRule::at(1, KeyUse::ADJUSTS), KeyRule::rest(2, KeyUse::READS)],
            ..STORES
        },
        run: |call| store(call, intersection, "sinterstore"),
    },
    DataCommand {
        spec: Spec { name: "sdiffstore", summary: "Store the difference of sets", ..STORES },
        run: |call| store(call, difference, "sdiffstore"),
    },
    DataCommand {
        spec: Spec {
            name: "sintercard",
            arity: -3,
            flags: Flags::READONLY.with(Flags::MOVABLE_KEYS),
            keys: KeySpec::NONE,
            usage: "numkeys key [key ...] [LIMIT limit]",
            summary: "Get the cardinality of the intersection of sets",
            since: "7.0.0",
            rules: &[KeyRule::counted(1, KeyUse::READS)],
            ..SET
        },
        run: sintercard,
    },
];

/// A set operation: union, intersection or difference.
type Combine = fn(Vec<Set>, &EncodingLimits) -> Set;

const NOT_NONE: &str = "a call names at least one set";

pub(super) fn union(sets: Vec<Set>, sizes: &EncodingLimits) -> Set {
    Set::of(sets.iter().flat_map(Set::iter), sizes)
}

fn intersection(mut sets: Vec<Set>, sizes: &EncodingLimits) -> Set {
    Set::of(common(&mut sets), sizes)
}

/// Iterates over the members that are in all `sets`.
fn common(sets: &mut [Set]) -> impl Iterator<Item = Bytes> {
    sets.sort_by_key(Set::len);
    let (smallest, others) = sets.split_first().expect(NOT_NONE);
    smallest.iter().filter(|member| others.iter().all(|set| set.contains(member)))
}

fn difference(sets: Vec<Set>, sizes: &EncodingLimits) -> Set {
    let (first, others) = sets.split_first().expect(NOT_NONE);
    let is_alone = |member: &Bytes| !others.iter().any(|set| set.contains(member));
    Set::of(first.iter().filter(is_alone), sizes)
}

fn sets_of(call: &mut Call, keys: &[Bytes]) -> Result<Vec<Set>, Reply> {
    keys.iter().map(|key| Ok(call.get::<Set>(key)?.cloned().unwrap_or_default())).collect()
}

fn reply_with(call: &mut Call, combine: Combine) -> CommandResult {
    let sets = sets_of(call, &call.args[1..])?;
    Ok(members_reply(&combine(sets, &call.context.sizes)).into())
}

fn store(call: &mut Call, combine: Combine, event: &'static str) -> CommandResult {
    let destination = &call.args[1];
    let sets = sets_of(call, &call.args[2..])?;
    let result = combine(sets, &call.context.sizes);
    let reply = Reply::Integer(result.len() as i64);
    if result.len() > 0 {
        call.store(destination, result.into_value());
        call.notify(EventClasses::SET, event, destination);
    } else if call.remove(destination).is_some() {
        call.notify(EventClasses::GENERIC, "del", destination);
    } else {
        return Ok(reply.into());
    }
    Ok(call.changed(reply, vec![destination.clone()]))
}

/// SINTERCARD. `LIMIT 0` means no limit.
fn sintercard(call: &mut Call) -> CommandResult {
    let args = &call.args[2..];
    let count = count_argument(&call.args[1], 1, "numkeys should be greater than 0")?;
    if count > args.len() {
        return Err(Reply::error("ERR Number of keys can't be greater than number of args"));
    }
    let (keys, options) = args.split_at(count);
    let mut limit = usize::MAX;
    for option in options.chunks(2) {
        match option {
            [word, most] if word.eq_ignore_ascii_case(b"LIMIT") => {
                limit = count_argument(most, 0, "LIMIT can't be negative")?;
            }
            _ => return Err(Reply::syntax_error()),
        }
    }
    let limit = if limit == 0 { usize::MAX } else { limit };
    let count = common(&mut sets_of(call, keys)?).take(limit).count();
    Ok(Reply::Integer(count as i64).into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn sets_are_combined() {
        Server::master().replies(&[
            ("SADD a 1 2 3", "(integer) 3"),
            ("SADD b 2 3 4", "(integer) 3"),
            ("SADD c 2 x", "(integer) 2"),
            ("SINTER a b", "1~ \"2\"\n2~ \"3\""),
            ("SINTER a b c", "1~ \"2\""),
            ("SINTER a nope", "(empty set)"),
            ("SUNION a nope b", "1~ \"1\"\n2~ \"2\"\n3~ \"3\"\n4~ \"4\""),
            ("SDIFF a nope b", "1~ \"1\""),
            ("SDIFF a a", "(empty set)"),
            ("SDIFFSTORE d c a", "(integer) 1"),
            ("SMEMBERS d", "1~ \"x\""),
            ("SUNIONSTORE d a b", "(integer) 4"),
            ("SINTERSTORE a a b", "(integer) 2"),
            ("SMEMBERS a", "1~ \"2\"\n2~ \"3\""),
        ]);
    }

    #[test]
    fn common_members_are_counted_up_to_a_limit() {
        let syntax = "(error) ERR syntax error";
        let numkeys = "(error) ERR numkeys should be greater than 0";
        Server::master().replies(&[
            ("SADD a 1 2 3", "(integer) 3"),
            ("SADD b 2 3 4", "(integer) 3"),
            ("SINTERCARD 2 a b", "(integer) 2"),
            ("SINTERCARD 2 a b LIMIT 1", "(integer) 1"),
            ("SINTERCARD 2 a b LIMIT 0", "(integer) 2"),
            ("SINTERCARD 2 a b LIMIT -1", "(error) ERR LIMIT can't be negative"),
            ("SINTERCARD 2 a b LIMIT", syntax),
            ("SINTERCARD 1 a b", syntax),
            ("SINTERCARD 3 a b", "(error) ERR Number of keys can't be greater than number of args"),
            ("SINTERCARD 0 a b", numkeys),
            ("SINTERCARD x a b", numkeys),
        ]);
    }

    #[test]
    fn what_is_stored_takes_the_place_of_what_was_there() {
        let mut server = Server::master();
        server.run("set e v pxat 1");
        server.emits(&[
            ("sadd a 1", "new a | sadd a"),
            ("sunionstore d a", "new d | sunionstore d"),
            ("sinterstore d a", "sinterstore d"),
            ("sdiffstore d a a", "del d"),
            ("sdiffstore d a a", ""),
            ("sinterstore e a", "expired e | new e | sinterstore e"),
        ]);
        server.propagates(&[
            ("sdiffstore d a a", ""),
            ("sunionstore d a", "sunionstore d a"),
            ("sinterstore d nope", "sinterstore d nope"),
            ("set e v pxat 1", "SET e v PXAT 1"),
            ("sunionstore e a", "DEL e | sunionstore e a"),
        ]);
    }
}
