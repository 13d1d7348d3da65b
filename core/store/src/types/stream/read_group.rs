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
use super::group::{Group, Pending};
use super::id::Id;
use super::propagate::Told;
use super::read_args::{Confirms, READS, Wish, behind_streams};
use super::{Stream, shown};
use crate::execute::{Call, Done};
use crate::value::Held;
use crate::{Classes, Dialect, Flags, Outcome, Reply, Row, Spec};

pub(super) const XREADGROUP: Row = Row {
    spec: Spec {
        name: "xreadgroup",
        arity: -7,
        flags: Flags::WRITE.with(Flags::BLOCKING).with(Flags::MOVABLE_KEYS).with(Flags::GIVES_OLD),
        usage: "GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key \
                [key ...] id [id ...]",
        summary: "Entries for one consumer of a group, new ones or those it has not confirmed yet; \
                  can wait for new ones",
        rules: &[behind_streams(4)],
        ..READS
    },
    run: read,
};

/// The entries that a consumer requests from one stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wanted {
    New,
    /// New entries, after the client was blocked.
    Awaited,
    /// The consumer's pending entries after this ID.
    Pending(Id),
}

fn read(call: &mut Call) -> Done {
    let wish = Wish::read(call, &XREADGROUP)?;
    let Some([group, consumer]) = wish.group else {
        return Err(Reply::error("ERR Missing GROUP option for XREADGROUP"));
    };
    let wanted = match wish.woken_by(call) {
        Some(place) => vec![(&wish.keys[place], awaited(call, &wish.keys[place], group)?)],
        None => settle(call, &wish, group)?,
    };
    let mut outcome = Outcome::from(Reply::Null);
    let mut found = Vec::new();
    for (key, wanted) in wanted {
        let mut told = Told::new(key, group);
        if let Some(entries) = serve(call, &wish, consumer, wanted, &mut told)? {
            found.push((Reply::Bulk(key.clone()), entries));
        }
        outcome.propagate.extend(told.calls);
    }
    if found.is_empty() {
        return Ok(wish.wait(call, wish.ids.iter().cloned()));
    }
    outcome.reply = Reply::Table(found);
    Ok(outcome)
}

/// Checks that each stream has the group, and parses its ID argument.
fn settle<'a>(
    call: &mut Call,
    wish: &Wish<'a>,
    group: &Bytes,
) -> Result<Vec<(&'a Bytes, Wanted)>, Reply> {
    let mut wanted = Vec::new();
    for (key, id) in wish.keys.iter().zip(wish.ids) {
        let stream = call.get::<Stream>(key)?;
        if !stream.is_some_and(|stream| stream.groups.contains_key(group)) {
            let (key, group) = (shown(key), shown(group));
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
            b">" => Wanted::New,
            text => match Id::read(text)? {
                Id::GREATEST => Wanted::New,
                id => Wanted::Pending(id),
            },
        };
        wanted.push((key, one));
    }
    Ok(wanted)
}

/// Checks that the stream and group of an unblocked client still exist.
fn awaited(call: &mut Call, key: &Bytes, group: &Bytes) -> Result<Wanted, Reply> {
    let stream = call.lookup(key).and_then(Stream::of);
    let stream = stream.ok_or_else(|| Reply::error("UNBLOCKED the stream key no longer exists"))?;
    match stream.groups.contains_key(group) {
        true => Ok(Wanted::Awaited),
        false => Err(Reply::error(
            "NOGROUP the consumer group this client was blocked on no longer exists",
        )),
    }
}

/// Reads from one stream for `consumer`; `None` if there are no new entries.
fn serve(
    call: &mut Call,
    wish: &Wish,
    consumer: &Bytes,
    wanted: Wanted,
    told: &mut Told,
) -> Result<Option<Reply>, Reply> {
    let (key, now_ms) = (told.key, call.context.now_ms());
    let count = wish.count.unwrap_or(usize::MAX);
    let dialect = call.context.dialect();
    let is_noted = dialect.consumers_are_noted;
    let served = call.change(key, |stream: &mut Stream| {
        let Stream { entries, groups } = stream;
        let group = groups.get_mut(told.group).expect("the group was looked for");
        let has_some = match wanted {
            Wanted::New => entries.greatest() > Some(group.last),
            Wanted::Awaited => entries.last > group.last,
            Wanted::Pending(_) => true,
        };
        if !has_some && !is_noted {
            return Ok(None);
        }
        let is_new = group.see(consumer, now_ms);
        if is_new && wish.confirms == Confirms::No {
            told.consumer(consumer);
        }
        if !has_some {
            return Ok(Some((None, is_new)));
        }
        let found = match wanted {
            Wanted::Pending(id) => again(entries, group, consumer, id, count, now_ms),
            Wanted::New | Wanted::Awaited => {
                let pending = Pending { consumer: consumer.clone(), given_ms: now_ms, times: 1 };
                let pending = Some(pending).filter(|_| wish.confirms == Confirms::Yes);
                give(entries, group, pending, count, dialect, told)
            }
        };
        let are_new = !matches!(wanted, Wanted::Pending(_));
        if is_noted && are_new && wish.confirms == Confirms::Yes && !found.is_empty() {
            group.serve(consumer, now_ms);
        }
        Ok(Some((Some(found), is_new)))
    })?;
    let Some((found, is_new)) = served.flatten() else { return Ok(None) };
    if is_new {
        call.notify(Classes::STREAM, "xgroup-createconsumer", key);
    }
    Ok(found.map(Reply::Array))
}

/// Delivers up to `count` new entries, adding each to the PEL as `pending` unless that is `None`
/// (NOACK).
fn give(
    entries: &Entries,
    group: &mut Group,
    pending: Option<Pending>,
    count: usize,
    dialect: &Dialect,
    told: &mut Told,
) -> Vec<Reply> {
    let start = group.last.next().unwrap_or(Id::GREATEST);
    let mut given = Vec::new();
    for entry in entries.range(start, Id::GREATEST).take(count) {
        group.pass(entry.id, entries, dialect);
        given.push(entry.reply());
        if let Some(pending) = &pending {
            group.hold(entry.id, pending.clone());
            told.pending(entry.id.text(), pending, group.last);
        }
    }
    if pending.is_none() && !given.is_empty() {
        told.place(group);
    }
    given
}

/// Redelivers up to `count` of the consumer's pending entries after the ID `behind`.
fn again(
    entries: &Entries,
    group: &mut Group,
    consumer: &Bytes,
    behind: Id,
    count: usize,
    now_ms: i64,
) -> Vec<Reply> {
    let start = behind.next().unwrap_or(Id::GREATEST);
    let own = group.consumers.get(consumer).map(|consumer| consumer.pending.clone());
    let own = own.unwrap_or_default();
    let again = own.range(start..).take(count).map(|&id| {
        let Some(entry) = entries.get(id) else {
            return Reply::Array(vec![id.reply(), Reply::NullArray]);
        };
        if let Some(pending) = group.pending.get_mut(&id) {
            pending.given_ms = now_ms;
            pending.times = pending.times.wrapping_add(1);
        }
        entry.reply()
    });
    again.collect()
}
