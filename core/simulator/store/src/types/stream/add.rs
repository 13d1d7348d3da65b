//! XADD and XTRIM.
//!
//! The rule (Redis 7.0, `t_stream.c: xaddCommand, xtrimCommand, streamParseAddOrTrimArgsOrReply`):
//! trimming drops entries until a given number remain (MAXLEN), or until none has a smaller ID
//! (MINID). With `~` only whole nodes are dropped, and at most LIMIT entries, by default a hundred
//! nodes' worth. That result depends on a server's node layout, and the ID generated for `*` on its
//! clock. So the propagated command has the actual ID and, instead of `~`, the stream's resulting
//! length or first ID.
//!
//! How we differ: if `ms-*` runs out of sequence numbers, a real server reports either that the ID
//! is too small or that the entry is too large, depending on its last system call; we report the
//! former.

use bytes::Bytes;

use super::entries::{Entries, NewId, TrimMode, TrimThreshold};
use super::id::{Id, IdArg};
use super::{STREAM, Stream};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::WRITE_GROW_FAST;
use crate::{Context, DataCommand, EventClasses, Flags, KeyUse, Outcome, Reply, Role, Spec};

pub(super) const XADD: DataCommand = DataCommand {
    spec: Spec {
        name: "xadd",
        arity: -5,
        flags: WRITE_GROW_FAST,
        usage: "key [NOMKSTREAM] [<MAXLEN|MINID> [=|~] threshold [LIMIT count]] <*|id> field value \
                [field value ...]",
        summary: "Append an entry to a stream",
        uses: &[KeyUse {
            note: Some("UPDATE instead of INSERT because of the optional trimming feature"),
            ..KeyUse::ADJUSTS
        }],
        tips: &["nondeterministic_output"],
        ..STREAM
    },
    run: xadd,
};

pub(super) const XTRIM: DataCommand = DataCommand {
    spec: Spec {
        name: "xtrim",
        arity: -4,
        flags: Flags::WRITE,
        usage: "key <MAXLEN|MINID> [=|~] threshold [LIMIT count]",
        summary: "Trim a stream by length or minimum ID",
        uses: &[KeyUse::SHRINKS],
        tips: &["nondeterministic_output"],
        ..STREAM
    },
    run: xtrim,
};

/// The trimming options parsed so far.
#[derive(Default)]
struct Trimming {
    /// The MAXLEN or MINID threshold, and its argument index.
    bound: Option<(TrimThreshold, usize)>,
    exactness: Exactness,
    limit: Option<u64>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Exactness {
    #[default]
    Exact,
    /// Approximate trimming (`~`).
    Approximate,
}

impl Trimming {
    /// Parses a trimming option at index `at`; returns the index after it, or `None` if there is no
    /// such option.
    fn parse_option(&mut self, args: &[Bytes], at: usize) -> Result<Option<usize>, Reply> {
        let [word, value, rest @ ..] = &args[at..] else { return Ok(None) };
        let read: fn(&[u8]) -> Result<TrimThreshold, Reply> =
            match word.to_ascii_uppercase().as_slice() {
                b"MAXLEN" => |text| not_negative(text, "MAXLEN").map(TrimThreshold::MaxLen),
                b"MINID" => |text| Id::parse(text).map(TrimThreshold::MinId),
                b"LIMIT" => {
                    self.limit = Some(not_negative(value, "LIMIT")?);
                    return Ok(Some(at + 2));
                }
                _ => return Ok(None),
            };
        if self.bound.is_some() {
            return Err(Reply::error(
                "ERR syntax error, MAXLEN and MINID options at the same time are not compatible",
            ));
        }
        let (exactness, index) = match &value[..] {
            b"~" if !rest.is_empty() => (Exactness::Approximate, at + 2),
            b"=" if !rest.is_empty() => (Exactness::Exact, at + 2),
            _ => (Exactness::Exact, at + 1),
        };
        self.exactness = exactness;
        self.bound = Some((read(&args[index])?, index));
        Ok(Some(index + 1))
    }

    /// Validates the options and returns the threshold, if any, with the trimming mode. For a
    /// command from the master, LIMIT is ignored.
    fn resolve(&self, context: &Context) -> Result<Option<(TrimThreshold, TrimMode)>, Reply> {
        if self.bound.is_none() && self.limit.is_some_and(|limit| limit > 0) {
            return Err(Reply::error(
                "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy",
            ));
        }
        let extent = match (self.exactness, self.limit) {
            (Exactness::Approximate, _) if context.role == Role::Applying => {
                TrimMode::Nodes { limit: None }
            }
            (Exactness::Approximate, limit) => {
                let limit = limit.unwrap_or_else(|| default_limit(context));
                TrimMode::Nodes { limit: Some(limit).filter(|&limit| limit > 0) }
            }
            (Exactness::Exact, Some(_)) if context.role != Role::Applying => {
                return Err(Reply::error(
                    "ERR syntax error, LIMIT cannot be used without the special ~ option",
                ));
            }
            (Exactness::Exact, _) => TrimMode::Exact,
        };
        Ok(self.bound.map(|(bound, _)| (bound, extent)))
    }

    /// Rewrites an approximate threshold in `call` to the exact result, for propagation.
    fn rewrite_as_exact(&self, entries: &Entries, call: &mut [Bytes]) {
        let Some((bound, index)) = self.bound.filter(|_| self.exactness == Exactness::Approximate)
        else {
            return;
        };
        call[index - 1] = Bytes::from_static(b"=");
        call[index] = match bound {
            TrimThreshold::MaxLen(_) => entries.len.to_string().into(),
            TrimThreshold::MinId(_) => {
                entries.nodes.first().map_or(Id::MAX, |node| node.id()).text()
            }
        };
    }
}

/// Parses the non-negative argument of `option`.
fn not_negative(text: &[u8], option: &str) -> Result<u64, Reply> {
    u64::try_from(integer_argument(text)?)
        .map_err(|_| Reply::error(format!("ERR The {option} argument must be >= 0.")))
}

/// The default LIMIT: the number of entries in a hundred nodes.
fn default_limit(context: &Context) -> u64 {
    match context.sizes.stream_node_entries.saturating_mul(100) {
        0 => 10_000,
        limit => limit.min(1_000_000),
    }
}

/// The arguments of XADD before the fields.
struct XAddArgs {
    trimming: Trimming,
    makes_stream: bool,
    id: NewId,
    /// The argument index of the ID.
    at: usize,
}

impl XAddArgs {
    fn parse(args: &[Bytes]) -> Result<XAddArgs, Reply> {
        let trimming = Trimming::default();
        let mut head = XAddArgs { trimming, makes_stream: true, id: NewId::Auto, at: 2 };
        while let Some(word) = args.get(head.at).filter(|&word| word != "*") {
            if let Some(behind) = head.trimming.parse_option(args, head.at)? {
                head.at = behind;
            } else if word.eq_ignore_ascii_case(b"NOMKSTREAM") {
                (head.makes_stream, head.at) = (false, head.at + 1);
            } else {
                head.id = match IdArg::parse(word)? {
                    IdArg::AutoSeq(ms) => NewId::AutoSeq(ms),
                    _ => NewId::Explicit(Id::parse(word)?),
                };
                break;
            }
        }
        Ok(head)
    }
}

fn xadd(call: &mut Call) -> CommandResult {
    let args = call.args;
    let XAddArgs { trimming, makes_stream, id, at } = XAddArgs::parse(args)?;
    let trim = trimming.resolve(call.context)?;
    let texts = args.get(at + 1..).filter(|texts| !texts.is_empty() && texts.len() % 2 == 0);
    let texts = texts.ok_or_else(|| XADD.wrong_arity())?;
    if id == NewId::Explicit(Id::MIN) {
        return Err(Reply::error("ERR The ID specified in XADD must be greater than 0-0"));
    }
    let (now_ms, sizes) = (call.context.now.millis(), call.context.sizes);
    let mut propagated = args.to_vec();
    let grow = |stream: &mut Stream| {
        let entries = &mut stream.entries;
        let id = entries.add(id, texts.into(), now_ms, &sizes)?;
        let dropped = trim.map_or(0, |(bound, extent)| entries.trim(bound, extent));
        trimming.rewrite_as_exact(entries, &mut propagated);
        Ok((id, dropped))
    };
    let key = &args[1];
    let grown = if makes_stream {
        call.modify_or_create(key, grow).map(Some)
    } else {
        call.modify(key, grow)
    };
    let Some((given, dropped)) = grown? else { return Ok(Reply::Null.into()) };
    call.notify(EventClasses::STREAM, "xadd", key);
    call.wake_readers(key);
    if dropped > 0 {
        call.notify(EventClasses::STREAM, "xtrim", key);
    }
    if !matches!(id, NewId::Explicit(_)) {
        propagated[at] = given.text();
    }
    Ok(Outcome::changed(given.reply(), key, propagated))
}

fn xtrim(call: &mut Call) -> CommandResult {
    let (args, mut trimming, mut at) = (call.args, Trimming::default(), 2);
    while at < args.len() {
        at = trimming.parse_option(args, at)?.ok_or_else(Reply::syntax_error)?;
    }
    if trimming.bound.is_none() && trimming.limit.is_none_or(|limit| limit == 0) {
        return Err(Reply::error(
            "ERR syntax error, XTRIM must be called with a trimming strategy",
        ));
    }
    let trim = trimming.resolve(call.context)?;
    let mut propagated = args.to_vec();
    let key = &args[1];
    let dropped = call.modify(key, |stream: &mut Stream| {
        let dropped = trim.map_or(0, |(bound, extent)| stream.entries.trim(bound, extent));
        trimming.rewrite_as_exact(&stream.entries, &mut propagated);
        Ok(dropped)
    })?;
    let reply = Reply::Integer(dropped.unwrap_or(0) as i64);
    if dropped.unwrap_or(0) == 0 {
        return Ok(reply.into());
    }
    call.notify(EventClasses::STREAM, "xtrim", key);
    Ok(Outcome::changed(reply, key, propagated))
}
