//! XACK and XPENDING: acknowledging and listing pending entries.
//!
//! The rule (Redis 7.0, `t_stream.c: xackCommand, xpendingCommand`): XACK acknowledges entries, or
//! none if any ID is invalid. XPENDING summarizes the pending entries per consumer; with an ID
//! range it lists them, each with its consumer, idle time and delivery count. IDLE excludes
//! recently delivered ones.

use bytes::Bytes;

use super::group::ConsumerGroup;
use super::id::Id;
use super::range::parse_ids;
use super::{STREAM, Stream, no_group};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::WRITE_FAST;
use crate::{DataCommand, Flags, KeyUse, Reply, Spec};

pub(super) const XACK: DataCommand = DataCommand {
    spec: Spec {
        name: "xack",
        arity: -4,
        flags: WRITE_FAST.with(Flags::GIVES_OLD),
        usage: "key group id [id ...]",
        summary: "Acknowledge pending entries of a consumer group",
        uses: &[KeyUse::ADJUSTS],
        ..STREAM
    },
    run: xack,
};

pub(super) const XPENDING: DataCommand = DataCommand {
    spec: Spec {
        name: "xpending",
        arity: -3,
        flags: Flags::READONLY,
        usage: "key group [[IDLE min-idle-time] start end count [consumer]]",
        summary: "Inspect the pending entries list of a consumer group",
        uses: &[KeyUse::READS],
        tips: &["nondeterministic_output"],
        ..STREAM
    },
    run: xpending,
};

fn xack(call: &mut Call) -> CommandResult {
    let args = call.args;
    let confirmed = call.modify(&args[1], |stream: &mut Stream| {
        let Some(group) = stream.groups.get_mut(&args[2]) else { return Ok(0) };
        let ids = parse_ids(&args[3..])?;
        Ok(ids.into_iter().filter_map(|id| group.remove_pending(id)).count())
    })?;
    let reply = Reply::Integer(confirmed.unwrap_or(0) as i64);
    match confirmed {
        None | Some(0) => Ok(reply.into()),
        Some(_) => Ok(call.changed(reply, Vec::new())),
    }
}

/// The filter of the extended form of XPENDING.
struct Filter<'a> {
    min_idle_ms: i64,
    start: Id,
    stop: Id,
    count: usize,
    consumer: Option<&'a Bytes>,
}

impl Filter<'_> {
    /// Parses the arguments after the group name.
    fn parse(mut words: &[Bytes]) -> Result<Filter<'_>, Reply> {
        let mut min_idle_ms = 0;
        if let [word, number, rest @ ..] = words
            && word.eq_ignore_ascii_case(b"IDLE")
        {
            min_idle_ms = integer_argument(number)?;
            words = rest;
        }
        let [start, stop, count, rest @ ..] = words else { return Err(Reply::syntax_error()) };
        let count = usize::try_from(integer_argument(count)?.max(0)).unwrap_or(usize::MAX);
        let (start, stop) = (Id::parse_start(start)?, Id::parse_end(stop)?);
        Ok(Filter { min_idle_ms, start, stop, count, consumer: rest.first() })
    }

    fn list(&self, group: &ConsumerGroup, now_ms: i64) -> Reply {
        let ids: Box<dyn Iterator<Item = &Id>> = match self.consumer {
            _ if self.start > self.stop => Box::new(std::iter::empty()),
            None => Box::new(group.pending.range(self.start..=self.stop).map(|(id, _)| id)),
            Some(name) => match group.consumers.get(name) {
                Some(consumer) => Box::new(consumer.pending.range(self.start..=self.stop)),
                None => Box::new(std::iter::empty()),
            },
        };
        let rows = ids.filter_map(|id| {
            let pending = group.pending.get(id)?;
            let idle_ms = now_ms.wrapping_sub(pending.delivered_ms);
            let is_wanted = self.min_idle_ms == 0 || idle_ms >= self.min_idle_ms;
            is_wanted.then(|| {
                Reply::Array(vec![
                    id.reply(),
                    Reply::Bulk(pending.consumer.clone()),
                    Reply::Integer(idle_ms.max(0)),
                    Reply::Integer(pending.delivery_count as i64),
                ])
            })
        });
        Reply::Array(rows.take(self.count).collect())
    }
}

fn xpending(call: &mut Call) -> CommandResult {
    const ARGS_MAX: usize = 9;
    let (args, now_ms) = (call.args, call.context.now_ms());
    let filter = match args.len() {
        3 => None,
        6..=ARGS_MAX => Some(Filter::parse(&args[3..])?),
        _ => return Err(Reply::syntax_error()),
    };
    let stream = call.get::<Stream>(&args[1])?;
    let group = stream.and_then(|stream| stream.groups.get(&args[2]));
    let group = group.ok_or_else(|| no_group(&args[1], &args[2]))?;
    Ok(filter.map_or_else(|| summary(group), |filter| filter.list(group, now_ms)).into())
}

/// Builds the XPENDING summary: the count, the first and last ID, and the count per consumer.
fn summary(group: &ConsumerGroup) -> Reply {
    let (Some((first, _)), Some((last, _))) = (group.pending.get_min(), group.pending.get_max())
    else {
        return Reply::Array(vec![Reply::Integer(0), Reply::Null, Reply::Null, Reply::NullArray]);
    };
    let consumers = group.consumers.iter().filter(|(_, consumer)| !consumer.pending.is_empty());
    let consumers = consumers.map(|(name, consumer)| {
        let len = consumer.pending.len().to_string();
        Reply::Array(vec![Reply::Bulk(name.clone()), Reply::bulk(len)])
    });
    Reply::Array(vec![
        Reply::Integer(group.pending.len() as i64),
        first.reply(),
        last.reply(),
        Reply::Array(consumers.collect()),
    ])
}
