//! XREAD.
//!
//! The rule (Redis 7.0, `t_stream.c: xreadCommand`, `blocked.c:
//! serveClientsBlockedOnStreamKey`): `$` is the stream's last generated ID. With BLOCK, a client
//! that finds nothing blocks until any of the streams gets a new entry; its IDs are resolved when
//! it blocks. If that entry is deleted before the client is served, the client gets an empty list.

use super::Stream;
use super::id::Id;
use super::range::replies;
use super::read_args::{READS, XReadArgs, keys_after_streams};
use crate::execute::{Call, CommandResult};
use crate::value::Collection;
use crate::{DataCommand, Flags, Reply, Spec};

pub(super) const XREAD: DataCommand = DataCommand {
    spec: Spec {
        name: "xread",
        arity: -4,
        flags: Flags::READONLY.with(Flags::BLOCKING).with(Flags::MOVABLE_KEYS),
        usage: "[COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]",
        summary: "Read entries after an ID from streams, optionally blocking",
        rules: &[keys_after_streams(1)],
        ..READS
    },
    run: xread,
};

fn xread(call: &mut Call) -> CommandResult {
    let request = XReadArgs::parse(call, &XREAD)?;
    let ids = match request.woken_by(call) {
        Some(_) => request.ids.iter().map(|id| Id::parse(id)).collect::<Result<_, _>>()?,
        None => resolve_ids(call, &request)?,
    };
    let count = request.count.unwrap_or(usize::MAX);
    let mut found = Vec::new();
    for (index, (key, &id)) in request.keys.iter().zip(&ids).enumerate() {
        let last = match request.woken_by(call) {
            None => |stream: &Stream| stream.entries.greatest(),
            Some(woken_by) if woken_by == index => |stream: &Stream| Some(stream.entries.last),
            Some(_) => continue,
        };
        let stream = call.lookup(key).and_then(Stream::of);
        if let Some(stream) = stream.filter(|stream| last(stream) > Some(id)) {
            let start = id.next().unwrap_or(Id::MAX);
            let entries = stream.entries.range(start, Id::MAX);
            found.push((Reply::Bulk(key.clone()), replies(entries, count)));
        }
    }
    Ok(match found.is_empty() {
        true => request.block(call, ids.into_iter().map(Id::text)),
        false => Reply::Table(found).into(),
    })
}

/// Resolves the ID argument of each stream, including `$`.
fn resolve_ids(call: &mut Call, request: &XReadArgs) -> Result<Vec<Id>, Reply> {
    let mut ids = Vec::new();
    for (key, id) in request.keys.iter().zip(request.ids) {
        let stream = call.get::<Stream>(key)?;
        ids.push(match &id[..] {
            b"$" => stream.map_or(Id::MIN, |stream| stream.entries.last),
            b">" => {
                return Err(Reply::error(
                    "ERR The > ID can be specified only when calling XREADGROUP using the GROUP \
                     <group> <consumer> option.",
                ));
            }
            text => Id::parse(text)?,
        });
    }
    Ok(ids)
}
