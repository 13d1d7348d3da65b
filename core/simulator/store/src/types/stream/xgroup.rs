//! XGROUP: creating and deleting consumer groups and consumers.
//!
//! The rule (Redis 7.0, `t_stream.c: xgroupCommand`): a group starts after an ID, where `$` is the
//! stream's last ID; MKSTREAM creates the stream if it is missing. ENTRIESREAD sets the number of
//! entries up to that ID. Deleting a consumer also deletes its pending entries.

use bytes::Bytes;

use super::group::{Consumer, ConsumerGroup};
use super::id::Id;
use super::{STREAM, SUBCOMMAND_KEY, Stream, display_name, wrong_subcommand};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, Dialect, EventClasses, Flags, KeyUse, Reply, Spec};

const XGROUP: Spec = Spec { flags: Flags::WRITE, keys: SUBCOMMAND_KEY, ..STREAM };

pub(super) const CREATE: DataCommand = DataCommand {
    spec: Spec {
        name: "xgroup|create",
        arity: -5,
        flags: WRITE_GROW,
        usage: "key group <id|$> [MKSTREAM] [ENTRIESREAD entries-read]",
        summary: "Create a consumer group",
        uses: &[KeyUse::GROWS],
        ..XGROUP
    },
    run: create,
};

pub(super) const SETID: DataCommand = DataCommand {
    spec: Spec {
        name: "xgroup|setid",
        arity: -5,
        usage: "key group <id|$> [ENTRIESREAD entries-read]",
        summary: "Set a group's last delivered ID",
        uses: &[KeyUse::ADJUSTS],
        ..XGROUP
    },
    run: set_id,
};

pub(super) const DESTROY: DataCommand = DataCommand {
    spec: Spec {
        name: "xgroup|destroy",
        arity: 4,
        usage: "key group",
        summary: "Delete a consumer group and its pending list",
        uses: &[KeyUse::SHRINKS],
        ..XGROUP
    },
    run: destroy,
};

pub(super) const CREATECONSUMER: DataCommand = DataCommand {
    spec: Spec {
        name: "xgroup|createconsumer",
        arity: 5,
        flags: WRITE_GROW,
        usage: "key group consumer",
        summary: "Add a consumer to a group",
        since: "6.2.0",
        uses: &[KeyUse::GROWS],
        ..XGROUP
    },
    run: create_consumer,
};

pub(super) const DELCONSUMER: DataCommand = DataCommand {
    spec: Spec {
        name: "xgroup|delconsumer",
        arity: 5,
        usage: "key group consumer",
        summary: "Delete a consumer and its pending list",
        uses: &[KeyUse::SHRINKS],
        ..XGROUP
    },
    run: delete_consumer,
};

/// The MKSTREAM and ENTRIESREAD options.
#[derive(Default)]
struct Options {
    makes_stream: bool,
    read: Option<i64>,
}

impl Options {
    fn read(args: &[Bytes]) -> Result<Options, Reply> {
        let creates = args[1].eq_ignore_ascii_case(b"CREATE");
        let (mut options, mut rest) = (Options::default(), &args[5..]);
        while let Some((word, behind)) = rest.split_first() {
            rest = match (word.to_ascii_uppercase().as_slice(), behind) {
                (b"MKSTREAM", _) if creates => {
                    options.makes_stream = true;
                    behind
                }
                (b"ENTRIESREAD", [number, behind @ ..]) => {
                    options.read = match integer_argument(number)? {
                        -1 => None,
                        ..-1 => {
                            return Err(Reply::error(
                                "ERR value for ENTRIESREAD must be positive or -1",
                            ));
                        }
                        read => Some(read),
                    };
                    behind
                }
                _ => return Err(wrong_subcommand(args)),
            };
        }
        Ok(options)
    }
}

/// Modifies the command's stream; an error if the key is missing.
fn modify_stream<R>(
    call: &mut Call,
    change: impl FnOnce(&mut Stream) -> Result<R, Reply>,
) -> Result<R, Reply> {
    call.modify(&call.args[2], change)?.ok_or_else(|| {
        Reply::error(
            "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may \
             want to use the MKSTREAM option to create an empty stream automatically.",
        )
    })
}

/// Returns the command's group; NOGROUP if it is missing.
fn group_of<'a>(stream: &'a mut Stream, args: &[Bytes]) -> Result<&'a mut ConsumerGroup, Reply> {
    stream.groups.get_mut(&args[3]).ok_or_else(|| no_such_group(&args[2], &args[3]))
}

/// Returns the NOGROUP error for a missing group of an existing stream.
pub(super) fn no_such_group(key: &[u8], group: &[u8]) -> Reply {
    let (key, group) = (display_name(key), display_name(group));
    Reply::error(format!("NOGROUP No such consumer group '{group}' for key name '{key}'"))
}

/// Returns the `entries-read` of a group for the value of ENTRIESREAD.
fn entries_read(given: Option<i64>, stream: &Stream, dialect: &Dialect) -> Option<i64> {
    let added = i64::try_from(stream.entries.added).ok();
    let most = added.filter(|_| dialect.entries_read_is_limited).unwrap_or(i64::MAX);
    given.map(|read| read.min(most))
}

fn create(call: &mut Call) -> CommandResult {
    const ARGS_MAX: usize = 8;
    let args = call.args;
    let (key, name) = (&args[2], &args[3]);
    let options = Options::read(args)?;
    let dialect = call.context.dialect();
    let is_there = call.get::<Stream>(key)?.is_some();
    let add = |stream: &mut Stream| {
        if args.len() > ARGS_MAX {
            return Err(wrong_subcommand(args));
        }
        let last = if args[4] == "$" { stream.entries.last } else { Id::parse(&args[4])? };
        if stream.groups.contains_key(name) {
            return Err(Reply::error("BUSYGROUP Consumer Group name already exists"));
        }
        let read = entries_read(options.read, stream, dialect);
        stream.groups.insert(name.clone(), ConsumerGroup::new(last, read));
        Ok(())
    };
    match options.makes_stream {
        true => call.modify_or_create(key, add)?,
        false => modify_stream(call, add)?,
    }
    call.notify(EventClasses::STREAM, "xgroup-create", key);
    // Only creating the key counts as a modification for WATCH.
    let touched = if is_there { Vec::new() } else { vec![key.clone()] };
    Ok(call.changed(Reply::ok(), touched))
}

fn set_id(call: &mut Call) -> CommandResult {
    const ARGS: [usize; 2] = [5, 7];
    let args = call.args;
    let options = Options::read(args)?;
    let dialect = call.context.dialect();
    modify_stream(call, |stream| {
        let newest = stream.entries.last;
        let read = entries_read(options.read, stream, dialect);
        let group = group_of(stream, args)?;
        if !ARGS.contains(&args.len()) {
            return Err(wrong_subcommand(args));
        }
        group.last_delivered =
            if args[4] == "$" { newest } else { Id::parse_inclusive(&args[4], 0)? };
        group.entries_read = read;
        Ok(())
    })?;
    call.notify(EventClasses::STREAM, "xgroup-setid", &args[2]);
    Ok(call.changed(Reply::ok(), Vec::new()))
}

fn destroy(call: &mut Call) -> CommandResult {
    let args = call.args;
    let removed = modify_stream(call, |stream| Ok(stream.groups.remove(&args[3]).is_some()))?;
    if !removed {
        return Ok(Reply::Integer(0).into());
    }
    call.notify(EventClasses::STREAM, "xgroup-destroy", &args[2]);
    call.wake_readers(&args[2]);
    Ok(call.changed(Reply::Integer(1), Vec::new()))
}

fn create_consumer(call: &mut Call) -> CommandResult {
    let (args, now_ms) = (call.args, call.context.now_ms());
    let is_new = modify_stream(call, |stream| {
        let group = group_of(stream, args)?;
        let is_new = !group.consumers.contains_key(&args[4]);
        if is_new {
            let consumer = Consumer { seen_ms: now_ms, ..Consumer::default() };
            group.consumers.insert(args[4].clone(), consumer);
        }
        Ok(is_new)
    })?;
    if !is_new {
        return Ok(Reply::Integer(0).into());
    }
    call.notify(EventClasses::STREAM, "xgroup-createconsumer", &args[2]);
    Ok(call.changed(Reply::Integer(1), Vec::new()))
}

fn delete_consumer(call: &mut Call) -> CommandResult {
    let args = call.args;
    let pending =
        modify_stream(call, |stream| Ok(group_of(stream, args)?.remove_consumer(&args[4])))?;
    let Some(pending) = pending else { return Ok(Reply::Integer(0).into()) };
    call.notify(EventClasses::STREAM, "xgroup-delconsumer", &args[2]);
    Ok(call.changed(Reply::Integer(pending as i64), Vec::new()))
}
