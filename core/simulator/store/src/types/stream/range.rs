//! XLEN, XRANGE, XREVRANGE, XDEL and XSETID.
//!
//! The rule (Redis 7.0, `t_stream.c: xrangeGenericCommand, xdelCommand, xsetidCommand`): XREVRANGE
//! takes the greater ID first. A COUNT of 0 or less replies with a null array. XDEL deletes nothing
//! if any ID is invalid. XSETID sets the last generated ID, which must be at least that of the last
//! entry; it restores that ID on a replica loaded from a snapshot without it.

use bytes::Bytes;

use super::id::Id;
use super::node::Entry;
use super::{STREAM, Stream};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::{READ_FAST, WRITE_FAST, WRITE_GROW_FAST};
use crate::{DataCommand, EventClasses, Flags, KeyUse, Reply, Spec};

const RANGE: Spec = Spec { arity: -4, flags: Flags::READONLY, uses: &[KeyUse::READS], ..STREAM };

pub(super) const XLEN: DataCommand = DataCommand {
    spec: Spec {
        name: "xlen",
        arity: 2,
        flags: READ_FAST,
        usage: "key",
        summary: "Get the length of a stream",
        uses: &[KeyUse::READS_METADATA],
        ..STREAM
    },
    run: |call| {
        let len = call.get::<Stream>(&call.args[1])?.map_or(0, |stream| stream.entries.len);
        Ok(Reply::Integer(len as i64).into())
    },
};

pub(super) const XRANGE: DataCommand = DataCommand {
    spec: Spec {
        name: "xrange",
        usage: "key start end [COUNT count]",
        summary: "Get stream entries by ID range",
        ..RANGE
    },
    run: |call| {
        let args = call.args;
        let start = Id::parse_start(&args[2])?;
        let stop = Id::parse_end(&args[3])?;
        range(call, |stream, count| replies(stream.entries.range(start, stop), count))
    },
};

pub(super) const XREVRANGE: DataCommand = DataCommand {
    spec: Spec {
        name: "xrevrange",
        usage: "key end start [COUNT count]",
        summary: "Get stream entries by ID range, in reverse",
        ..RANGE
    },
    run: |call| {
        let args = call.args;
        let start = Id::parse_start(&args[3])?;
        let stop = Id::parse_end(&args[2])?;
        range(call, |stream, count| replies(stream.entries.range_back(start, stop), count))
    },
};

pub(super) const XDEL: DataCommand = DataCommand {
    spec: Spec {
        name: "xdel",
        arity: -3,
        flags: WRITE_FAST,
        usage: "key id [id ...]",
        summary: "Delete entries of a stream by their ids",
        uses: &[KeyUse::SHRINKS],
        ..STREAM
    },
    run: xdel,
};

pub(super) const XSETID: DataCommand = DataCommand {
    spec: Spec {
        name: "xsetid",
        arity: -3,
        flags: WRITE_GROW_FAST,
        usage: "key last-id [ENTRIESADDED entries-added] [MAXDELETEDID max-deleted-id]",
        summary: "Set the last ID of a stream",
        uses: &[KeyUse::ADJUSTS],
        ..STREAM
    },
    run: xsetid,
};

/// Returns the first `count` entries as an array reply.
pub(super) fn replies<'a>(entries: impl Iterator<Item = &'a Entry>, count: usize) -> Reply {
    Reply::Array(entries.take(count).map(Entry::reply).collect())
}

/// Parses COUNT and replies with `list(stream, count)`.
fn range(call: &mut Call, list: impl FnOnce(&Stream, usize) -> Reply) -> CommandResult {
    let mut count = None;
    for option in call.args[4..].chunks(2) {
        match option {
            [word, number] if word.eq_ignore_ascii_case(b"COUNT") => {
                count = Some(integer_argument(number)?);
            }
            _ => return Err(Reply::syntax_error()),
        }
    }
    let stream = call.get::<Stream>(&call.args[1])?;
    Ok(match (stream, count) {
        (None, _) => Reply::Array(Vec::new()),
        (Some(_), Some(..=0)) => Reply::NullArray,
        (Some(stream), Some(count)) => list(stream, usize::try_from(count).unwrap_or(usize::MAX)),
        (Some(stream), None) => list(stream, usize::MAX),
    }
    .into())
}

/// Parses all IDs up front, so that an invalid one fails before any change.
pub(super) fn parse_ids(texts: &[Bytes]) -> Result<Vec<Id>, Reply> {
    texts.iter().map(|text| Id::parse(text)).collect()
}

fn xdel(call: &mut Call) -> CommandResult {
    let (key, ids) = (&call.args[1], &call.args[2..]);
    let deleted = call.modify(key, |stream: &mut Stream| {
        let ids = parse_ids(ids)?;
        Ok(ids.into_iter().filter(|&id| stream.entries.delete(id)).count())
    })?;
    let deleted = deleted.unwrap_or(0);
    let reply = Reply::Integer(deleted as i64);
    if deleted == 0 {
        return Ok(reply.into());
    }
    call.notify(EventClasses::STREAM, "xdel", key);
    Ok(call.changed(reply, vec![key.clone()]))
}

fn xsetid(call: &mut Call) -> CommandResult {
    let args = call.args;
    let last = Id::parse(&args[2])?;
    let (mut added, mut deleted) = (None, Id::MIN);
    for option in args[3..].chunks(2) {
        let [word, value] = option else { return Err(Reply::syntax_error()) };
        match word.to_ascii_uppercase().as_slice() {
            b"ENTRIESADDED" => {
                let number = u64::try_from(integer_argument(value)?);
                added =
                    Some(number.map_err(|_| Reply::error("ERR entries_added must be positive"))?);
            }
            b"MAXDELETEDID" => {
                deleted = Id::parse(value)?;
                if last < deleted {
                    return Err(Reply::error(
                        "ERR The ID specified in XSETID is smaller than the provided \
                         max_deleted_entry_id",
                    ));
                }
            }
            _ => return Err(Reply::syntax_error()),
        }
    }
    let key = &args[1];
    let keeps_deleted = call.context.dialect().deleted_ids_are_kept;
    let done = call.modify(key, |stream: &mut Stream| {
        let entries = &mut stream.entries;
        if keeps_deleted && last < entries.max_deleted {
            return Err(Reply::error(
                "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id",
            ));
        }
        if entries.greatest().is_some_and(|greatest| last < greatest) {
            return Err(Reply::error(
                "ERR The ID specified in XSETID is smaller than the target stream top item",
            ));
        }
        if entries.len > 0 && added.is_some_and(|added| added < entries.len) {
            return Err(Reply::error(
                "ERR The entries_added specified in XSETID is smaller than the target stream \
                 length",
            ));
        }
        entries.last = last;
        entries.added = added.unwrap_or(entries.added);
        if deleted != Id::MIN {
            entries.max_deleted = deleted;
        }
        Ok(())
    })?;
    done.ok_or_else(|| Reply::error("ERR no such key"))?;
    call.notify(EventClasses::STREAM, "xsetid", key);
    Ok(call.changed(Reply::ok(), Vec::new()))
}
