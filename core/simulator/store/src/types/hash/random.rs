//! HRANDFIELD.
//!
//! The rule (Redis 7.0, `t_hash.c: hrandfieldCommand, hrandfieldWithCountCommand`): without a count
//! the reply is one field, or null. A positive count returns up to that many distinct fields. A
//! negative count returns exactly that many, sampled with replacement.
//!
//! How we differ: a real server samples until it runs out of memory. We reject more than
//! [`SAMPLES_MAX`] samples with the out-of-range error.

use bytes::Bytes;
use hashslot_base::SimRng;

use super::{HASH, Hash};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::{DataCommand, Flags, KeyUse, Reply, Spec};

/// The maximum number of samples for a negative count.
const SAMPLES_MAX: u64 = 1 << 20;

pub(crate) const COMMANDS: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "hrandfield",
        arity: -2,
        flags: Flags::READONLY,
        usage: "key [count [WITHVALUES]]",
        summary: "Get one or more fields of a hash at random",
        since: "6.2.0",
        uses: &[KeyUse::READS],
        tips: &["nondeterministic_output"],
        ..HASH
    },
    run: hrandfield,
}];

fn hrandfield(call: &mut Call) -> CommandResult {
    let wanted = SampleArgs::parse(&call.args[2..], "withvalues")?;
    let hash = call.get::<Hash>(&call.args[1])?.cloned().unwrap_or_default();
    let rng = &mut call.context.dice;
    let Some(wanted) = wanted else {
        let sampled = hash.at(rng.range(hash.len() as u64) as usize);
        return Ok(sampled.map_or(Reply::Null, |(field, _)| Reply::Bulk(field.clone())).into());
    };
    let places = wanted.sample_indexes(hash.len(), rng)?;
    let sampled = places.into_iter().filter_map(|place| hash.at(place)).cloned();
    let reply = match wanted.shown {
        SampleReply::Alone => Reply::Array(sampled.map(|(field, _)| Reply::Bulk(field)).collect()),
        SampleReply::WithValues => {
            let pair = |(field, value)| (Reply::Bulk(field), Reply::Bulk(value));
            Reply::Pairs(sampled.map(pair).collect())
        }
    };
    Ok(reply.into())
}

/// Whether the reply includes values or scores (WITHVALUES, WITHSCORES).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SampleReply {
    Alone,
    WithValues,
}

/// The count argument of HRANDFIELD or ZRANDMEMBER, with its option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SampleArgs {
    count: i64,
    pub shown: SampleReply,
}

impl SampleArgs {
    /// Parses `[count [WORD]]`, where `word` is WITHVALUES or WITHSCORES.
    pub fn parse(args: &[Bytes], word: &str) -> Result<Option<SampleArgs>, Reply> {
        let Some((count, rest)) = args.split_first() else { return Ok(None) };
        let count = integer_argument(count)?;
        if count == i64::MIN {
            let (least, most) = (-i64::MAX, i64::MAX);
            let error = format!("ERR value is out of range, value must between {least} and {most}");
            return Err(Reply::error(error));
        }
        let shown = match rest {
            [] => SampleReply::Alone,
            [typed] if typed.eq_ignore_ascii_case(word.as_bytes()) => SampleReply::WithValues,
            _ => return Err(Reply::syntax_error()),
        };
        if shown == SampleReply::WithValues && count.unsigned_abs() > i64::MAX as u64 / 2 {
            return Err(out_of_range());
        }
        Ok(Some(SampleArgs { count, shown }))
    }

    /// Samples indexes below `len`: distinct for a positive count, with replacement for a negative
    /// one.
    pub fn sample_indexes(self, len: usize, rng: &mut SimRng) -> Result<Vec<usize>, Reply> {
        if let Ok(count) = usize::try_from(self.count) {
            return Ok(rng.sample(count, len));
        }
        let samples = self.count.unsigned_abs();
        match len {
            0 => Ok(Vec::new()),
            _ if samples > SAMPLES_MAX => Err(out_of_range()),
            _ => Ok((0..samples).map(|_| rng.range(len as u64) as usize).collect()),
        }
    }
}

fn out_of_range() -> Reply {
    Reply::error("ERR value is out of range")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    #[test]
    fn a_count_says_how_many_fields_come_and_whether_one_may_come_again() {
        let mut server = Server::master();
        let out_of_range = "(error) ERR value is out of range";
        server.replies(&[
            ("HRANDFIELD h", "(nil)"),
            ("HRANDFIELD h 5", "(empty array)"),
            ("HRANDFIELD h -5 WITHVALUES", "(empty array)"),
            ("HSET h a 1 b 2", "(integer) 2"),
            ("HRANDFIELD h 0 WITHVALUES", "(empty array)"),
            ("HRANDFIELD h 5", "1) \"a\"\n2) \"b\""),
            ("HRANDFIELD h 2 withValues", "1) 1) \"a\"\n   2) \"1\"\n2) 1) \"b\"\n   2) \"2\""),
            ("HRANDFIELD h x", "(error) ERR value is not an integer or out of range"),
            ("HRANDFIELD h 1 x", "(error) ERR syntax error"),
            ("HRANDFIELD h 1 WITHVALUES x", "(error) ERR syntax error"),
            ("HRANDFIELD h 4611686018427387904 WITHVALUES", out_of_range),
            ("HRANDFIELD h -9223372036854775807", out_of_range),
            (
                "HRANDFIELD h -9223372036854775808",
                "(error) ERR value is out of range, value must between -9223372036854775807 and \
                 9223372036854775807",
            ),
        ]);
        let Reply::Array(sampled) = server.run("HRANDFIELD h -100").reply else {
            panic!("a count is answered with a list")
        };
        let times = |name| sampled.iter().filter(|field| **field == Reply::bulk(name)).count();
        assert!(times("a") > 20 && times("b") > 20 && sampled.len() == 100);
    }
}
