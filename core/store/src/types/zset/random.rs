//! ZRANDMEMBER.
//!
//! The rule (Redis 7.0, `t_zset.c: zrandmemberCommand, zrandmemberWithCountCommand`): it samples
//! members as HRANDFIELD samples fields. If all members are returned, the highest score comes
//! first.

use super::{Direction, Scored, Scores, ZSET, Zset, list};
use crate::execute::{Call, Done};
use crate::types::hash::random::{Shown, Wanted};
use crate::{Flags, KeyUse, Reply, Row, Spec};

pub(crate) const ROWS: &[Row] = &[Row {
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

fn zrandmember(call: &mut Call) -> Done {
    let wanted = Wanted::read(&call.args[2..], "withscores")?;
    let zset = call.get::<Zset>(&call.args[1])?.cloned().unwrap_or_default();
    let dice = &mut call.context.dice;
    let Some(wanted) = wanted else {
        let drawn = zset.ranked.get(dice.below(zset.len() as u64) as usize);
        return Ok(drawn.map_or(Reply::Null, |one| Reply::Bulk(one.member.clone())).into());
    };
    let ranks = wanted.places(zset.len(), dice)?;
    let drawn: Vec<Scored> =
        ranks.into_iter().filter_map(|rank| zset.ranked.get(rank)).cloned().collect();
    let direction = if drawn.len() == zset.len() { Direction::Down } else { Direction::Up };
    let scores = match wanted.shown {
        Shown::Alone => Scores::Hidden,
        Shown::WithValues => Scores::Shown,
    };
    Ok(list(direction.turn(drawn), scores).into())
}
