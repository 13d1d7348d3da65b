//! XREADGROUP.
//!
//! The rule (Redis 7.0, `t_stream.c: xreadCommand, streamReplyWithRange,
//! streamReplyWithRangeFromConsumerPEL`, `blocked.c: serveClientsBlockedOnStreamKey`): `>` returns
//! the entries not yet delivered to the group. They become pending for the consumer, unless NOACK
//! is given. An ID redelivers this consumer's pending entries after it; for a deleted entry only
//! the ID is returned.
//!
//! Only a read with `>` can block. The new entries are determined when the client is served, since
//! other consumers may come first. The client gets an error if the group or the stream is deleted.

use bytes::Bytes;

use super::entries::Entries;
use super::group::{ConsumerGroup, Pending};
use super::id::Id;
use super::propagate::GroupPropagation;
use super::read_args::{NeedsAck, READS, XReadArgs, keys_after_streams};
use super::{Stream, display_name};
use crate::execute::{Call, CommandResult};
use crate::value::Collection;
use crate::{DataCommand, Dialect, EventClasses, Flags, Outcome, Reply, Spec};

pub(super) const XREADGROUP: DataCommand = DataCommand {
    spec: Spec {
        name: "xreadgroup",
        arity: -7,
        flags: Flags::WRITE.with(Flags::BLOCKING).with(Flags::MOVABLE_KEYS).with(Flags::GIVES_OLD),
        usage: "GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key \
                [key ...] id [id ...]",
        summary: "Read new or pending entries as a group consumer, optionally blocking",
        rules: &[keys_after_streams(4)],
        ..READS
    },
    run: xreadgroup,
};

/// The entries that a consumer requests from one stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReadMode {
    New,
    /// New entries, after the client was blocked.
    Unblocked,
    /// The consumer's pending entries after this ID.
    Pending(Id),
}

fn xreadgroup(call: &mut Call) -> CommandResult {
    let request = XReadArgs::parse(call, &XREADGROUP)?;
    let Some([group, consumer]) = request.group else {
        return Err(Reply::error("ERR Missing GROUP option for XREADGROUP"));
    };
    let wanted = match request.woken_by(call) {
        Some(place) => {
            vec![(&request.keys[place], check_unblocked(call, &request.keys[place], group)?)]
        }
        None => resolve_modes(call, &request, group)?,
    };
    let mut outcome = Outcome::from(Reply::Null);
    let mut found = Vec::new();
    for (key, wanted) in wanted {
        let mut propagation = GroupPropagation::new(key, group);
        if let Some(entries) = serve(call, &request, consumer, wanted, &mut propagation)? {
            found.push((Reply::Bulk(key.clone()), entries));
        }
        outcome.propagate.extend(propagation.commands);
    }
    if found.is_empty() {
        return Ok(request.block(call, request.ids.iter().cloned()));
    }
    outcome.reply = Reply::Table(found);
    Ok(outcome)
}

/// Checks that each stream has the group, and parses its ID argument.
fn resolve_modes<'a>(
    call: &mut Call,
    request: &XReadArgs<'a>,
    group: &Bytes,
) -> Result<Vec<(&'a Bytes, ReadMode)>, Reply> {
    let mut wanted = Vec::new();
    for (key, id) in request.keys.iter().zip(request.ids) {
        let stream = call.get::<Stream>(key)?;
        if !stream.is_some_and(|stream| stream.groups.contains_key(group)) {
            let (key, group) = (display_name(key), display_name(group));
            return Err(Reply::error(format!(
                "NOGROUP No such key '{key}' or consumer group '{group}' in XREADGROUP with GROUP \
                 option"
            )));
        }
        let one = match &id[..] {
            b"$" => {
                return Err(Reply::error(
                    "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read \
                     the history of this consumer by specifying a proper ID, or use the > ID to \
                     get new messages. The $ ID would just return an empty result set.",
                ));
            }
            b">" => ReadMode::New,
            text => match Id::parse(text)? {
                Id::MAX => ReadMode::New,
                id => ReadMode::Pending(id),
            },
        };
        wanted.push((key, one));
    }
    Ok(wanted)
}

/// Checks that the stream and group of an unblocked client still exist.
fn check_unblocked(call: &mut Call, key: &Bytes, group: &Bytes) -> Result<ReadMode, Reply> {
    let stream = call.lookup(key).and_then(Stream::of);
    let stream = stream.ok_or_else(|| Reply::error("UNBLOCKED the stream key no longer exists"))?;
    match stream.groups.contains_key(group) {
        true => Ok(ReadMode::Unblocked),
        false => Err(Reply::error(
            "NOGROUP the consumer group this client was blocked on no longer exists",
        )),
    }
}

/// Reads from one stream for `consumer`; `None` if there are no new entries.
fn serve(
    call: &mut Call,
    request: &XReadArgs,
    consumer: &Bytes,
    wanted: ReadMode,
    propagation: &mut GroupPropagation,
) -> Result<Option<Reply>, Reply> {
    let (key, now_ms) = (propagation.key, call.context.now_ms());
    let count = request.count.unwrap_or(usize::MAX);
    let dialect = call.context.dialect();
    let tracks_active = dialect.consumers_are_noted;
    let served = call.modify(key, |stream: &mut Stream| {
        let Stream { entries, groups } = stream;
        let group = groups.get_mut(propagation.group).expect("the group was looked for");
        let has_some = match wanted {
            ReadMode::New => entries.greatest() > Some(group.last_delivered),
            ReadMode::Unblocked => entries.last > group.last_delivered,
            ReadMode::Pending(_) => true,
        };
        if !has_some && !tracks_active {
            return Ok(None);
        }
        let is_new = group.touch_consumer(consumer, now_ms);
        if is_new && request.ack == NeedsAck::No {
            propagation.create_consumer(consumer);
        }
        if !has_some {
            return Ok(Some((None, is_new)));
        }
        let found = match wanted {
            ReadMode::Pending(id) => redeliver(entries, group, consumer, id, count, now_ms),
            ReadMode::New | ReadMode::Unblocked => {
                let pending =
                    Pending { consumer: consumer.clone(), delivered_ms: now_ms, delivery_count: 1 };
                let pending = (request.ack == NeedsAck::Yes).then_some(pending);
                deliver_new(entries, group, pending, count, dialect, propagation)
            }
        };
        let are_new = !matches!(wanted, ReadMode::Pending(_));
        if tracks_active && are_new && request.ack == NeedsAck::Yes && !found.is_empty() {
            group.mark_active(consumer, now_ms);
        }
        Ok(Some((Some(found), is_new)))
    })?;
    let Some((found, is_new)) = served.flatten() else { return Ok(None) };
    if is_new {
        call.notify(EventClasses::STREAM, "xgroup-createconsumer", key);
    }
    Ok(found.map(Reply::Array))
}

/// Delivers up to `count` new entries, adding each to the PEL as `pending` unless that is `None`
/// (NOACK).
fn deliver_new(
    entries: &Entries,
    group: &mut ConsumerGroup,
    pending: Option<Pending>,
    count: usize,
    dialect: &Dialect,
    propagation: &mut GroupPropagation,
) -> Vec<Reply> {
    let start = group.last_delivered.next().unwrap_or(Id::MAX);
    let mut given = Vec::new();
    for entry in entries.range(start, Id::MAX).take(count) {
        group.advance(entry.id, entries, dialect);
        given.push(entry.reply());
        if let Some(pending) = &pending {
            group.add_pending(entry.id, pending.clone());
            propagation.claim(entry.id.text(), pending, group.last_delivered);
        }
    }
    if pending.is_none() && !given.is_empty() {
        propagation.set_id(group);
    }
    given
}

/// Redelivers up to `count` of the consumer's pending entries after the ID `after`.
fn redeliver(
    entries: &Entries,
    group: &mut ConsumerGroup,
    consumer: &Bytes,
    after: Id,
    count: usize,
    now_ms: i64,
) -> Vec<Reply> {
    let start = after.next().unwrap_or(Id::MAX);
    let own = group.consumers.get(consumer).map(|consumer| consumer.pending.clone());
    let own = own.unwrap_or_default();
    let again = own.range(start..).take(count).map(|&id| {
        let Some(entry) = entries.get(id) else {
            return Reply::Array(vec![id.reply(), Reply::NullArray]);
        };
        if let Some(pending) = group.pending.get_mut(&id) {
            pending.delivered_ms = now_ms;
            pending.delivery_count = pending.delivery_count.wrapping_add(1);
        }
        entry.reply()
    });
    again.collect()
}
