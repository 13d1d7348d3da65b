//! ZRANDMEMBER.
//!
//! The rule (Redis 7.0, `t_zset.c: zrandmemberCommand, zrandmemberWithCountCommand`): it samples
//! members as HRANDFIELD samples fields. If all members are returned, the highest score comes
//! first.

use super::{Direction, Scored, Scores, ZSET, Zset, members_reply};
use crate::execute::{Call, CommandResult};
use crate::types::hash::random::{SampleArgs, SampleReply};
use crate::{DataCommand, Flags, KeyUse, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "zrandmember",
        arity: -2,
        flags: Flags::READONLY,
        usage: "key [count [WITHSCORES]]",
        summary: "Get one or more members of a sorted set at random",
        since: "6.2.0",
        uses: &[KeyUse::READS],
        tips: &["nondeterministic_output"],
        ..ZSET
    },
    run: zrandmember,
}];

fn zrandmember(call: &mut Call) -> CommandResult {
    let wanted = SampleArgs::parse(&call.args[2..], "withscores")?;
    let zset = call.get::<Zset>(&call.args[1])?.cloned().unwrap_or_default();
    let rng = &mut call.context.dice;
    let Some(wanted) = wanted else {
        let sampled = zset.ranked.get(rng.range(zset.len() as u64) as usize);
        return Ok(sampled.map_or(Reply::Null, |one| Reply::Bulk(one.member.clone())).into());
    };
    let ranks = wanted.sample_indexes(zset.len(), rng)?;
    let sampled: Vec<Scored> =
        ranks.into_iter().filter_map(|rank| zset.ranked.get(rank)).cloned().collect();
    let direction = if sampled.len() == zset.len() { Direction::Desc } else { Direction::Asc };
    let scores = match wanted.shown {
        SampleReply::Alone => Scores::Hidden,
        SampleReply::WithValues => Scores::Shown,
    };
    Ok(members_reply(direction.reorder(sampled), scores).into())
}
