//! SRANDMEMBER and SPOP.
//!
//! The rule (Redis 7.0, `t_set.c: spopCommand, spopWithCountCommand, srandmemberCommand`): without
//! a count the reply is one member, or null. With a count it is up to that many distinct members;
//! SRANDMEMBER with a negative count samples with replacement. A replica would pick other members,
//! so SPOP is propagated as one SREM per member, or as DEL if its count took them all.
//!
//! If SPOP leaves only a few members, a real server rebuilds the set from them, as an `intset` if
//! possible.
//!
//! How we differ: a real server samples until it runs out of memory. We reject more than
//! [`SAMPLES_MAX`] samples with the out-of-range error.

use bytes::Bytes;

use super::combine::union;
use super::members::members_reply;
use super::{SET, Set};
use crate::execute::{Call, CommandResult};
use crate::number::{count_argument, integer_argument};
use crate::outcome::del_command;
use crate::types::string::WRITE_FAST;
use crate::{DataCommand, EventClasses, Flags, KeyUse, Outcome, Reply, Spec};

/// The maximum number of samples for a negative count.
const SAMPLES_MAX: u64 = 1 << 20;

/// The defaults for the specs of SRANDMEMBER and SPOP.
const RANDOM: Spec =
    Spec { arity: -2, usage: "key [count]", tips: &["nondeterministic_output"], ..SET };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "srandmember",
            flags: Flags::READONLY,
            summary: "Get one or more members of a set at random",
            uses: &[KeyUse::READS],
            ..RANDOM
        },
        run: |call| match &call.args[2..] {
            [] => srandmember(call),
            [count] => srandmember_with_count(call, count),
            _ => Err(Reply::syntax_error()),
        },
    },
    DataCommand {
        spec: Spec {
            name: "spop",
            flags: WRITE_FAST,
            summary: "Pop random members from a set",
            uses: &[KeyUse::TAKES],
            ..RANDOM
        },
        run: |call| match &call.args[2..] {
            [] => spop(call),
            [count] => spop_with_count(call, count),
            _ => Err(Reply::syntax_error()),
        },
    },
];

/// Returns a random member of the set; `None` if the key is missing.
fn random_member(call: &mut Call) -> Result<Option<Bytes>, Reply> {
    let set = call.get::<Set>(&call.args[1])?.cloned().unwrap_or_default();
    let index = call.context.dice.range(set.len() as u64);
    Ok(set.at(index as usize))
}

fn srandmember(call: &mut Call) -> CommandResult {
    Ok(random_member(call)?.map_or(Reply::Null, Reply::Bulk).into())
}

fn srandmember_with_count(call: &mut Call, count: &[u8]) -> CommandResult {
    let count = integer_argument(count)?;
    if count == i64::MIN {
        let (least, most) = (-i64::MAX, i64::MAX);
        let error = format!("ERR value is out of range, value must between {least} and {most}");
        return Err(Reply::error(error));
    }
    let set = call.get::<Set>(&call.args[1])?.cloned().unwrap_or_default();
    let (len, rng) = (set.len(), &mut call.context.dice);
    let indexes = match usize::try_from(count) {
        Ok(count) => rng.sample(count, len),
        Err(_) if len == 0 => Vec::new(),
        Err(_) if count.unsigned_abs() > SAMPLES_MAX => {
            return Err(Reply::error("ERR value is out of range"));
        }
        Err(_) => (count..0).map(|_| rng.range(len as u64) as usize).collect(),
    };
    let members = indexes.into_iter().filter_map(|index| set.at(index));
    Ok(Reply::Array(members.map(Reply::Bulk).collect()).into())
}

fn spop(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let Some(member) = random_member(call)? else { return Ok(Reply::Null.into()) };
    call.modify(key, |set: &mut Set| Ok(set.remove(&member)))?;
    call.notify(EventClasses::SET, "spop", key);
    let propagated = srem_command(key, &member);
    Ok(Outcome::changed(Reply::Bulk(member), key, propagated))
}

fn spop_with_count(call: &mut Call, count: &[u8]) -> CommandResult {
    let key = &call.args[1];
    let count = count_argument(count, 0, "value is out of range, must be positive")?;
    let Some(set) = call.get::<Set>(key)?.filter(|_| count > 0).cloned() else {
        return Ok(Reply::Set(Vec::new()).into());
    };
    let sizes = call.context.sizes;
    if count >= set.len() {
        call.modify(key, |set: &mut Set| Ok(std::mem::take(set)))?;
        call.notify(EventClasses::SET, "spop", key);
        let reply = members_reply(&union(vec![set], &sizes));
        return Ok(Outcome::changed(reply, key, del_command(key)));
    }
    let indexes = call.context.dice.sample(count, set.len());
    let taken: Vec<Bytes> = indexes.into_iter().filter_map(|index| set.at(index)).collect();
    let left = set.len() - count;
    call.modify(key, |set: &mut Set| {
        for member in &taken {
            set.remove(member);
        }
        if left * 5 <= count {
            *set = Set::of(set.clone().iter(), &sizes);
        }
        Ok(())
    })?;
    call.notify(EventClasses::SET, "spop", key);
    let propagate = taken.iter().map(|member| srem_command(key, member).into()).collect();
    let reply = Reply::Set(taken.into_iter().map(Reply::Bulk).collect());
    Ok(Outcome { propagate, touched: vec![key.clone()], ..reply.into() })
}

/// Builds the SREM to propagate for a popped member.
fn srem_command(key: &Bytes, member: &Bytes) -> Vec<Bytes> {
    vec![Bytes::from_static(b"SREM"), key.clone(), member.clone()]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    #[test]
    fn a_count_says_how_many_members_come() {
        let positive = "(error) ERR value is out of range, must be positive";
        let mut server = Server::master();
        server.replies(&[
            ("SPOP k", "(nil)"),
            ("SPOP k 1", "(empty set)"),
            ("SPOP k -1", positive),
            ("SPOP k x", positive),
            ("SPOP k x y", "(error) ERR syntax error"),
            ("SRANDMEMBER k", "(nil)"),
            ("SRANDMEMBER k -5", "(empty array)"),
            ("SRANDMEMBER k x y", "(error) ERR syntax error"),
            ("SRANDMEMBER k x", "(error) ERR value is not an integer or out of range"),
            (
                "SRANDMEMBER k -9223372036854775808",
                "(error) ERR value is out of range, value must between -9223372036854775807 and \
                 9223372036854775807",
            ),
            ("SADD k 1 2 3", "(integer) 3"),
            ("SRANDMEMBER k 0", "(empty array)"),
            ("SRANDMEMBER k 5", "1) \"1\"\n2) \"2\"\n3) \"3\""),
            ("SRANDMEMBER k -9223372036854775807", "(error) ERR value is out of range"),
            ("SPOP k 0", "(empty set)"),
            ("SPOP k 5", "1~ \"1\"\n2~ \"2\"\n3~ \"3\""),
            ("EXISTS k", "(integer) 0"),
        ]);
        server.run("SADD k a b");
        let Reply::Array(drawn) = server.run("SRANDMEMBER k -100").reply else {
            panic!("a count is answered with a list")
        };
        let times = |name| drawn.iter().filter(|member| **member == Reply::bulk(name)).count();
        assert!(times("a") > 20 && times("b") > 20 && drawn.len() == 100);
    }

    #[test]
    fn spop_propagates_as_srem() {
        let mut server = Server::master();
        server.run("sadd k 1 2 3 4 5 6 7 8 9");
        let outcome = server.run("spop k 4");
        let Reply::Set(taken) = outcome.reply else { panic!("a count is answered with a set") };
        let propagated = outcome.propagate.iter().map(|call| Reply::Bulk(call[2].clone()));
        assert!(taken.len() == 4 && propagated.eq(taken));
        let outcome = server.run("spop k");
        let [call] = &outcome.propagate[..] else { panic!("{outcome:?} tells of one call") };
        assert_eq!(call[0], "SREM");
        assert_eq!(outcome.reply, Reply::Bulk(call[2].clone()));
        server.propagates(&[
            ("scard k", ""),
            ("spop k 0", ""),
            ("spop k 4", "DEL k"),
            ("spop k 4", ""),
            ("sadd k 1", "sadd k 1"),
            ("spop k", "SREM k 1"),
        ]);
        server.emits(&[
            ("sadd k 1 2 3", "new k | sadd k"),
            ("spop k", "spop k"),
            ("spop k 1", "spop k"),
            ("spop k 1", "spop k | del k"),
            ("sadd k 1", "new k | sadd k"),
            ("spop k", "spop k | del k"),
        ]);
    }

    #[test]
    fn few_that_are_left_are_a_new_set() {
        let mut server = Server::master();
        server.run("sadd k a 1 2 3 4 5 6 7 8");
        for (line, encoding) in
            [("srem k a", "hashtable"), ("spop k", "hashtable"), ("spop k 6", "intset")]
        {
            server.run(line);
            assert_eq!(server.run("object encoding k").reply, Reply::bulk(encoding), "{line}");
        }
    }
}
