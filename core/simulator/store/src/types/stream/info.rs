//! XINFO STREAM, GROUPS and CONSUMERS.
//!
//! The rule (Redis 7.0, `t_stream.c: xinfoCommand, xinfoReplyWithStreamInfo,
//! streamReplyWithCGLag`): FULL lists the entries, the groups and their pending entries, each up to
//! COUNT (default 10; 0 means all). A group's lag is the number of entries not yet delivered to it;
//! it is unknown while deletions have left gaps.

use bytes::Bytes;

use super::entries::Entries;
use super::group::{Consumer, ConsumerGroup};
use super::id::Id;
use super::node::{Entry, Node};
use super::range::replies;
use super::rax::nodes_in_tree;
use super::xgroup::no_such_group;
use super::{STREAM as SPEC, SUBCOMMAND_KEY, Stream, wrong_subcommand};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::{DataCommand, Dialect, Flags, KeyUse, Reply, Spec};

const XINFO: Spec =
    Spec { flags: Flags::READONLY, keys: SUBCOMMAND_KEY, uses: &[KeyUse::READS], ..SPEC };

pub(super) const STREAM: DataCommand = DataCommand {
    spec: Spec {
        name: "xinfo|stream",
        arity: -3,
        usage: "key [FULL [COUNT count]]",
        summary: "Get the metadata of a stream",
        ..XINFO
    },
    run: xinfo_stream,
};

pub(super) const GROUPS: DataCommand = DataCommand {
    spec: Spec {
        name: "xinfo|groups",
        arity: 3,
        usage: "key",
        summary: "List a stream's consumer groups",
        ..XINFO
    },
    run: |call| {
        let dialect = call.context.dialect();
        let stream = stream_of(call)?;
        let groups = stream.groups.iter();
        let about = |(name, group): (&Bytes, &ConsumerGroup)| {
            group_info(name, group, &stream.entries, dialect)
        };
        let groups = groups.map(about);
        Ok(Reply::Array(groups.collect()).into())
    },
};

pub(super) const CONSUMERS: DataCommand = DataCommand {
    spec: Spec {
        name: "xinfo|consumers",
        arity: 4,
        usage: "key group",
        summary: "List the consumers of a group",
        tips: &["nondeterministic_output"],
        ..XINFO
    },
    run: |call| {
        let (args, now_ms) = (call.args, call.context.now_ms());
        let tracks_active = call.context.dialect().consumers_are_noted;
        let group = stream_of(call)?.groups.get(&args[3]);
        let group = group.ok_or_else(|| no_such_group(&args[2], &args[3]))?;
        let consumers = group.consumers.iter().map(|(name, consumer)| {
            let since = |at_ms: i64| (now_ms - at_ms).max(0);
            let inactive = Reply::Integer(consumer.active_ms.map_or(-1, since));
            let common = [
                ("name", Reply::Bulk(name.clone())),
                ("pending", count(consumer.pending.len())),
                ("idle", Reply::Integer(since(consumer.seen_ms))),
            ];
            map(common.into_iter().chain(tracks_active.then_some(("inactive", inactive))))
        });
        Ok(Reply::Array(consumers.collect()).into())
    },
};

/// Returns the command's stream; an error if the key is missing.
fn stream_of<'a>(call: &'a mut Call) -> Result<&'a Stream, Reply> {
    let key = &call.args[2];
    call.get::<Stream>(key)?.ok_or_else(|| Reply::error("ERR no such key"))
}

fn count(count: usize) -> Reply {
    Reply::Integer(count as i64)
}

fn or_null(number: Option<i64>) -> Reply {
    number.map_or(Reply::Null, Reply::Integer)
}

fn map(pairs: impl IntoIterator<Item = (&'static str, Reply)>) -> Reply {
    Reply::Map(pairs.into_iter().map(|(name, value)| (Reply::bulk(name), value)).collect())
}

fn xinfo_stream(call: &mut Call) -> CommandResult {
    let args = call.args;
    let dialect = call.context.dialect();
    let stream = stream_of(call)?;
    let entries = &stream.entries;
    let mut pairs = vec![
        ("length", Reply::Integer(entries.len as i64)),
        ("radix-tree-keys", count(entries.nodes.len())),
        ("radix-tree-nodes", count(nodes_in_tree(entries.nodes.iter().map(Node::id)))),
        ("last-generated-id", entries.last.reply()),
        ("max-deleted-entry-id", entries.max_deleted.reply()),
        ("entries-added", Reply::Integer(entries.added as i64)),
        ("recorded-first-entry-id", entries.first.reply()),
    ];
    if dialect.stream_info_tells_producers {
        // XCFGSET and XADD IDMP are not simulated, so these keep their initial values.
        let limits = ["idmp-duration", "idmp-maxsize"].map(|name| (name, count(100)));
        let counts = ["pids-tracked", "iids-tracked", "iids-added", "iids-duplicates"];
        pairs.extend(limits.into_iter().chain(counts.map(|name| (name, count(0)))));
    }
    match parse_full(args)? {
        None => {
            let one = |entry: Option<&Entry>| entry.map_or(Reply::Null, Entry::reply);
            pairs.extend([
                ("groups", count(stream.groups.len())),
                ("first-entry", one(entries.range(Id::MIN, Id::MAX).next())),
                ("last-entry", one(entries.range_back(Id::MIN, Id::MAX).next())),
            ]);
        }
        Some(most) => {
            let groups = stream.groups.iter();
            let groups =
                groups.map(|(name, group)| full_group_info(name, group, entries, most, dialect));
            pairs.extend([
                ("entries", replies(entries.range(Id::MIN, Id::MAX), most)),
                ("groups", Reply::Array(groups.collect())),
            ]);
        }
    }
    Ok(map(pairs).into())
}

/// Parses `[FULL [COUNT count]]` into the limit per list; `None` without FULL.
fn parse_full(args: &[Bytes]) -> Result<Option<usize>, Reply> {
    const DEFAULT_COUNT: usize = 10;
    let is = |at: usize, word: &str| args[at].eq_ignore_ascii_case(word.as_bytes());
    match args.len() {
        3 => Ok(None),
        4 if is(3, "FULL") => Ok(Some(DEFAULT_COUNT)),
        6 if is(3, "FULL") && is(4, "COUNT") => Ok(Some(match integer_argument(&args[5])? {
            ..0 => DEFAULT_COUNT,
            0 => usize::MAX,
            most => usize::try_from(most).unwrap_or(usize::MAX),
        })),
        _ => Err(wrong_subcommand(args)),
    }
}

fn group_info(name: &Bytes, group: &ConsumerGroup, entries: &Entries, dialect: &Dialect) -> Reply {
    map([
        ("name", Reply::Bulk(name.clone())),
        ("consumers", count(group.consumers.len())),
        ("pending", count(group.pending.len())),
        ("last-delivered-id", group.last_delivered.reply()),
        ("entries-read", or_null(group.entries_read)),
        ("lag", or_null(group.lag(entries, dialect))),
    ])
}

/// Builds the XINFO STREAM FULL entry of a group, with its PEL and consumers.
fn full_group_info(
    name: &Bytes,
    group: &ConsumerGroup,
    entries: &Entries,
    most: usize,
    dialect: &Dialect,
) -> Reply {
    let pending = group.pending.iter().take(most).map(|(id, pending)| {
        Reply::Array(vec![
            id.reply(),
            Reply::Bulk(pending.consumer.clone()),
            Reply::Integer(pending.delivered_ms),
            Reply::Integer(pending.delivery_count as i64),
        ])
    });
    let consumers = group.consumers.iter();
    let consumers =
        consumers.map(|(name, consumer)| full_consumer_info(name, consumer, group, most, dialect));
    let state = [
        ("name", Reply::Bulk(name.clone())),
        ("last-delivered-id", group.last_delivered.reply()),
        ("entries-read", or_null(group.entries_read)),
        ("lag", or_null(group.lag(entries, dialect))),
        ("pel-count", count(group.pending.len())),
    ];
    let released = dialect.stream_info_tells_producers.then_some(("nacked-count", count(0)));
    let lists = [
        ("pending", Reply::Array(pending.collect())),
        ("consumers", Reply::Array(consumers.collect())),
    ];
    map(state.into_iter().chain(released).chain(lists))
}

fn full_consumer_info(
    name: &Bytes,
    consumer: &Consumer,
    group: &ConsumerGroup,
    most: usize,
    dialect: &Dialect,
) -> Reply {
    let pending = consumer.pending.iter().take(most).filter_map(|id| {
        let pending = group.pending.get(id)?;
        let (given, times) = (Reply::Integer(pending.delivered_ms), pending.delivery_count as i64);
        Some(Reply::Array(vec![id.reply(), given, Reply::Integer(times)]))
    });
    let seen =
        [("name", Reply::Bulk(name.clone())), ("seen-time", Reply::Integer(consumer.seen_ms))];
    let active = ("active-time", Reply::Integer(consumer.active_ms.unwrap_or(-1)));
    let rest = [
        ("pel-count", count(consumer.pending.len())),
        ("pending", Reply::Array(pending.collect())),
    ];
    map(seen.into_iter().chain(dialect.consumers_are_noted.then_some(active)).chain(rest))
}
