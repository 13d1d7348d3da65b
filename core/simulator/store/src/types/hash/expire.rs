//! Hash field expiration: the HEXPIRE and HTTL families, HPERSIST, HGETEX, HGETDEL and HSETEX.
//!
//! The rule (Redis 8.0, `t_hash.c: hexpireGenericCommand, httlGenericCommand, hgetexCommand,
//! hsetexCommand, hgetdelCommand`): FIELDS is followed by a count and that many fields. For each
//! field, HEXPIRE replies 1 if the TTL was set, 0 if a condition failed, 2 if the time is in the
//! past and the field was deleted, and -2 if the field is missing. Expiries are propagated as
//! absolute times.
//!
//! Valkey 9 has the same commands with different errors. It allows repeated options, and TTLs as
//! long as those of keys. Redis 8.8 also takes options after the fields.

use std::borrow::Cow;

use bytes::Bytes;

use super::options::{Condition, TtlOption, parse_options};
use super::ttl::delete_fields;
use super::{HASH, Hash};
use crate::execute::{Call, CommandResult};
use crate::expire::{Conditions, TimeForm, in_seconds, remaining_ms};
use crate::number::integer_argument;
use crate::types::string::{READ_FAST, WRITE_FAST, WRITE_GROW_FAST};
use crate::{Args, Context, DataCommand, EventClasses, Expiry, KeyUse, Outcome, Reply, Spec};

/// The defaults for the specs of commands that set field TTLs.
const SETS_TTL: Spec =
    Spec { arity: -6, flags: WRITE_FAST, since: "7.4.0", uses: &[KeyUse::ADJUSTS], ..HASH };

/// The defaults for the specs of commands that return field TTLs.
const READS_TTL: Spec = Spec {
    arity: -5,
    flags: READ_FAST,
    usage: "key FIELDS numfields field [field ...]",
    since: "7.4.0",
    uses: &[KeyUse::READS],
    ..HASH
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "hexpire",
            usage: "key seconds [NX|XX|GT|LT] FIELDS numfields field [field ...]",
            summary: "Set the time to live of fields in seconds",
            ..SETS_TTL
        },
        run: |call| hexpire_generic(call, TimeForm::InSeconds),
    },
    DataCommand {
        spec: Spec {
            name: "hpexpire",
            usage: "key milliseconds [NX|XX|GT|LT] FIELDS numfields field [field ...]",
            summary: "Set the time to live of fields in milliseconds",
            ..SETS_TTL
        },
        run: |call| hexpire_generic(call, TimeForm::InMillis),
    },
    DataCommand {
        spec: Spec {
            name: "hexpireat",
            usage: "key unix-time-seconds [NX|XX|GT|LT] FIELDS numfields field [field ...]",
            summary: "Set field expiry as Unix time in seconds",
            ..SETS_TTL
        },
        run: |call| hexpire_generic(call, TimeForm::AtSeconds),
    },
    DataCommand {
        spec: Spec {
            name: "hpexpireat",
            usage: "key unix-time-milliseconds [NX|XX|GT|LT] FIELDS numfields field [field ...]",
            summary: "Set field expiry as Unix time in milliseconds",
            ..SETS_TTL
        },
        run: |call| hexpire_generic(call, TimeForm::AtMillis),
    },
    DataCommand {
        spec: Spec { name: "httl", summary: "Get the TTL of fields in seconds", ..READS_TTL },
        run: |call| httl_generic(call, |at, now_ms| in_seconds(remaining_ms(at, now_ms))),
    },
    DataCommand {
        spec: Spec { name: "hpttl", summary: "Get the TTL of fields in milliseconds", ..READS_TTL },
        run: |call| httl_generic(call, remaining_ms),
    },
    DataCommand {
        spec: Spec {
            name: "hexpiretime",
            summary: "Get field expiry as Unix time in seconds",
            ..READS_TTL
        },
        run: |call| httl_generic(call, |at, _| in_seconds(at.millis())),
    },
    DataCommand {
        spec: Spec {
            name: "hpexpiretime",
            summary: "Get field expiry as Unix time in milliseconds",
            ..READS_TTL
        },
        run: |call| httl_generic(call, |at, _| at.millis()),
    },
    DataCommand {
        spec: Spec {
            name: "hpersist",
            arity: -5,
            usage: "key FIELDS numfields field [field ...]",
            summary: "Remove the TTL of fields",
            ..SETS_TTL
        },
        run: hpersist,
    },
    DataCommand {
        spec: Spec {
            name: "hgetex",
            arity: -5,
            usage: "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|\
                    PXAT unix-time-milliseconds|PERSIST] FIELDS numfields field [field ...]",
            summary: "Get the values of fields, and change their time to live",
            since: "8.0.0",
            uses: &[KeyUse::READS_AND_SETS_TTL],
            ..SETS_TTL
        },
        run: hgetex,
    },
    DataCommand {
        spec: Spec {
            name: "hgetdel",
            arity: -5,
            usage: "key FIELDS numfields field [field ...]",
            summary: "Get the values of fields, and delete them",
            since: "8.0.0",
            uses: &[KeyUse::TAKES],
            ..SETS_TTL
        },
        run: hgetdel,
    },
    DataCommand {
        spec: Spec {
            name: "hsetex",
            arity: -6,
            flags: WRITE_GROW_FAST,
            usage: "key [FNX|FXX] [EX seconds|PX milliseconds|EXAT unix-time-seconds|\
                    PXAT unix-time-milliseconds|KEEPTTL] FIELDS numfields field value \
                    [field value ...]",
            summary: "Set fields with a time to live",
            since: "8.0.0",
            ..SETS_TTL
        },
        run: hsetex,
    },
];

const NO_FIELD: i64 = -2;
const NO_TIME: i64 = -1;
const NOT_ALLOWED: i64 = 0;
const DONE: i64 = 1;
const DELETED: i64 = 2;

/// Parses `FIELDS numfields ...` and returns the arguments after the count, `each` per field.
fn parse_fields(words: &[Bytes], each: usize) -> Result<&[Bytes], Reply> {
    let error = |text: &str| Reply::error(format!("ERR {text}"));
    let [word, count, fields @ ..] = words else {
        return Err(error("Mandatory argument FIELDS is missing or not at the right position"));
    };
    if !word.eq_ignore_ascii_case(b"FIELDS") {
        return Err(error("Mandatory argument FIELDS is missing or not at the right position"));
    }
    let count = integer_argument(count).ok().and_then(|count| usize::try_from(count).ok());
    let count = count.filter(|&count| count > 0);
    let count = count.ok_or_else(|| error("Parameter `numFields` should be greater than 0"))?;
    match count.checked_mul(each) == Some(fields.len()) {
        true => Ok(fields),
        false => Err(error("The `numfields` parameter must match the number of arguments")),
    }
}

/// Moves the options that follow the fields to the front, in versions that allow them there.
fn options_first<'a>(words: &'a [Bytes], each: usize, call: &Call) -> Cow<'a, [Bytes]> {
    let is_keyword = |word: &Bytes| word.eq_ignore_ascii_case(b"FIELDS");
    let reordered = || {
        let (before, rest) = words.split_at(words.iter().position(is_keyword)?);
        let count = usize::try_from(integer_argument(rest.get(1)?).ok()?).ok()?;
        let (fields, after) = rest.split_at_checked(count.checked_mul(each)?.checked_add(2)?)?;
        (!after.iter().any(is_keyword)).then(|| [before, after, fields].concat())
    };
    let may_follow = call.context.dialect().field_options_may_follow;
    may_follow.then(reordered).flatten().map_or(Cow::Borrowed(words), Cow::Owned)
}

/// Parses a non-negative time argument into an absolute expiry.
pub(super) fn parse_expiry(form: TimeForm, text: &[u8], call: &Call) -> Result<Expiry, Reply> {
    let amount = integer_argument(text)?;
    if amount < 0 {
        return Err(Reply::error("ERR invalid expire time, must be >= 0"));
    }
    let has_limit = !call.context.dialect().field_options_repeat;
    let is_near = |at: &Expiry| !has_limit || at.millis() <= EXPIRY_MAX_MS;
    let at = form.expiry(amount, call.context).filter(is_near);
    at.ok_or_else(|| TimeForm::invalid(call.spec.name))
}

/// The latest expiry that a field can have (`ebuckets.h: EB_EXPIRE_TIME_MAX`).
const EXPIRY_MAX_MS: i64 = 0x0000_FFFF_FFFF_FFFE;

/// Returns the number of arguments before FIELDS: at most one, unless options may repeat.
fn options_len(words: &[Bytes], call: &Call) -> usize {
    let found = words.iter().position(|word| word.eq_ignore_ascii_case(b"FIELDS"));
    let dialect = call.context.dialect();
    let are_same =
        |len| words[..len].iter().all(|word: &Bytes| word.eq_ignore_ascii_case(&words[0]));
    match found {
        Some(place) if dialect.field_options_repeat => place,
        Some(place) if dialect.field_options_may_follow && are_same(place) => place,
        _ => usize::from(words.first().is_some_and(|word| !word.eq_ignore_ascii_case(b"FIELDS"))),
    }
}

/// Builds an array reply with one element per field.
fn reply_per_field<T>(fields: &[T], convert: impl FnMut(&T) -> Reply) -> Reply {
    Reply::Array(fields.iter().map(convert).collect())
}

/// Checks whether the key holds a hash. WRONGTYPE is the outer error in Redis, and the inner one in
/// Valkey, which reports it after all others.
fn is_hash(call: &mut Call) -> Result<Result<bool, Reply>, Reply> {
    let is_there = call.get::<Hash>(&call.args[1]).map(|hash| hash.is_some());
    match call.context.dialect().field_options_repeat {
        true => Ok(is_there),
        false => is_there.map(Ok),
    }
}

fn hexpire_generic(call: &mut Call, form: TimeForm) -> CommandResult {
    let args = call.args;
    let (key, is_there) = (&args[1], is_hash(call)?);
    let after = parse_expiry(form, &args[2], call)?;
    let words = options_first(&args[3..], 1, call);
    let (options, fields) = words.split_at(options_len(&words, call));
    let allowed = Conditions::parse(options)?;
    let fields = parse_fields(fields, 1)?;
    if !is_there? {
        return Ok(reply_per_field(fields, |_| Reply::Integer(NO_FIELD)).into());
    }
    let is_due = is_due(call.context, after);
    let mut updated = Vec::new();
    let mut deleted = Vec::new();
    let replies = call.modify(key, |hash: &mut Hash| {
        Ok(reply_per_field(fields, |field| {
            Reply::Integer(match hash.get(field) {
                None => NO_FIELD,
                Some(_) if !allowed.allow(hash.expiry(field), after) => NOT_ALLOWED,
                Some(_) if is_due => {
                    hash.remove(field);
                    deleted.push(field.clone());
                    DELETED
                }
                Some(_) => {
                    hash.set_expiry(field, Some(after));
                    updated.push(field.clone());
                    DONE
                }
            })
        }))
    })?;
    let reply = replies.expect("the hash was found a moment ago");
    Ok(publish_change(call, reply, Change { updated, deleted }, Some(after)))
}

/// Whether setting the expiry `after` deletes a field immediately.
fn is_due(context: &Context, after: Expiry) -> bool {
    context.is_already_expired(after)
}

/// The fields whose TTL a command changed, and those it deleted.
struct Change {
    updated: Vec<Bytes>,
    deleted: Vec<Bytes>,
}

/// Emits the events for `change` and builds the outcome that propagates it. `at` is the new expiry,
/// or `None` if the TTL was removed.
fn publish_change(call: &mut Call, reply: Reply, change: Change, at: Option<Expiry>) -> Outcome {
    let key = &call.args[1];
    let mut propagate = Vec::new();
    if !change.deleted.is_empty() {
        call.notify(EventClasses::HASH, "hdel", key);
        propagate.push(delete_fields(key, change.deleted));
    }
    if !change.updated.is_empty() {
        call.notify(EventClasses::HASH, if at.is_some() { "hexpire" } else { "hpersist" }, key);
        propagate.push(expiry_command(key, change.updated, at));
    }
    if propagate.is_empty() {
        return reply.into();
    }
    Outcome { propagate, touched: vec![key.clone()], ..reply.into() }
}

/// Builds the HPEXPIREAT, or for `None` the HPERSIST, to propagate.
fn expiry_command(key: &Bytes, fields: Vec<Bytes>, at: Option<Expiry>) -> Args {
    let mut call = match at {
        Some(at) => {
            vec![Bytes::from_static(b"HPEXPIREAT"), key.clone(), at.millis().to_string().into()]
        }
        None => vec![Bytes::from_static(b"HPERSIST"), key.clone()],
    };
    call.extend([Bytes::from_static(b"FIELDS"), fields.len().to_string().into()]);
    call.into_iter().chain(fields).collect()
}

fn httl_generic(call: &mut Call, convert: fn(Expiry, i64) -> i64) -> CommandResult {
    let is_there = is_hash(call)?;
    let fields = parse_fields(&call.args[2..], 1)?;
    is_there?;
    let now_ms = call.context.now_ms();
    let hash = call.get::<Hash>(&call.args[1])?;
    let time_of = |field: &Bytes| match hash.filter(|hash| hash.get(field).is_some()) {
        None => NO_FIELD,
        Some(hash) => hash.expiry(field).map_or(NO_TIME, |at| convert(at, now_ms)),
    };
    Ok(reply_per_field(fields, |field| Reply::Integer(time_of(field))).into())
}

fn hpersist(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let is_there = is_hash(call)?;
    let fields = parse_fields(&call.args[2..], 1)?;
    if !is_there? {
        return Ok(reply_per_field(fields, |_| Reply::Integer(NO_FIELD)).into());
    }
    let mut updated = Vec::new();
    let replies = call.modify(key, |hash: &mut Hash| {
        Ok(reply_per_field(fields, |field| {
            if hash.get(field).is_none() {
                return Reply::Integer(NO_FIELD);
            }
            let had_time = hash.set_expiry(field, None).is_some();
            updated.extend(had_time.then(|| field.clone()));
            Reply::Integer(if had_time { DONE } else { NO_TIME })
        }))
    })?;
    let reply = replies.expect("the hash was found a moment ago");
    Ok(publish_change(call, reply, Change { updated, deleted: Vec::new() }, None))
}

fn hgetex(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let is_there = is_hash(call)?;
    let words = &*options_first(&call.args[2..], 1, call);
    let options = parse_options(words, call)?;
    let lifetime = options.lifetime;
    if lifetime == TtlOption::Keep || [options.key, options.fields] != [Condition::Always; 2] {
        return Err(Reply::syntax_error());
    }
    let fields = parse_fields(&words[options.len..], 1)?;
    let is_there = is_there?;
    let at = options.expiry(words, call)?;
    if !is_there {
        return Ok(reply_per_field(fields, |_| Reply::Null).into());
    }
    let is_due = at.is_some_and(|at| is_due(call.context, at));
    let (mut updated, mut deleted) = (Vec::new(), Vec::new());
    let replies = call.modify(key, |hash: &mut Hash| {
        Ok(reply_per_field(fields, |field| {
            let Some(value) = hash.get(field).cloned() else { return Reply::Null };
            if is_due {
                hash.remove(field);
                deleted.push(field.clone());
            } else if lifetime != TtlOption::Unspecified {
                let before = hash.set_expiry(field, at);
                updated.extend((before != at).then(|| field.clone()));
            }
            Reply::Bulk(value)
        }))
    })?;
    let reply = replies.expect("the hash was found a moment ago");
    Ok(publish_change(call, reply, Change { updated, deleted }, at))
}

fn hgetdel(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let is_there = is_hash(call)?;
    let fields = parse_fields(&call.args[2..], 1)?;
    if !is_there? {
        return Ok(reply_per_field(fields, |_| Reply::Null).into());
    }
    let mut deleted = Vec::new();
    let replies = call.modify(key, |hash: &mut Hash| {
        Ok(reply_per_field(fields, |field| {
            let value = hash.remove(field);
            deleted.extend(value.is_some().then(|| field.clone()));
            value.map_or(Reply::Null, Reply::Bulk)
        }))
    })?;
    let reply = replies.expect("the hash was found a moment ago");
    Ok(publish_change(call, reply, Change { updated: Vec::new(), deleted }, None))
}

fn hsetex(call: &mut Call) -> CommandResult {
    let (key, words) = (&call.args[1], &*options_first(&call.args[2..], 2, call));
    let options = parse_options(words, call)?;
    if options.lifetime == TtlOption::Persist {
        return Err(Reply::syntax_error());
    }
    let pairs = parse_fields(&words[options.len..], 2)?;
    let at = options.expiry(words, call);
    let hash = call.get::<Hash>(key)?;
    let is_there = |field: &Bytes| hash.is_some_and(|hash| hash.get(field).is_some());
    let fields_there = pairs.iter().step_by(2).map(is_there);
    if !options.key.allows([hash.is_some()].into_iter()) {
        return Ok(Reply::Integer(0).into());
    }
    let at = at?;
    if !options.fields.allows(fields_there) {
        return Ok(Reply::Integer(0).into());
    }
    let is_due = at.is_some_and(|at| is_due(call.context, at));
    let sizes = call.context.sizes;
    call.modify_or_create(key, |hash: &mut Hash| {
        for [field, value] in pairs.as_chunks().0 {
            let kept = hash.expiry(field).filter(|_| options.lifetime == TtlOption::Keep);
            hash.set(field, value.clone(), &sizes);
            hash.set_expiry(field, at.or(kept));
            if is_due {
                hash.remove(field);
            }
        }
        Ok(())
    })?;
    call.notify(EventClasses::HASH, "hset", key);
    let reply = Reply::Integer(1);
    if is_due {
        let deleted = pairs.iter().step_by(2).cloned().collect();
        return Ok(publish_change(call, reply, Change { updated: Vec::new(), deleted }, None));
    }
    let mut propagated = [&call.args[..2], words].concat();
    if let (Some(at), TtlOption::Until(place)) = (at, options.lifetime) {
        call.notify(EventClasses::HASH, "hexpire", key);
        propagated[2 + place] = Bytes::from_static(b"PXAT");
        propagated[3 + place] = at.millis().to_string().into();
    }
    Ok(Outcome::changed(reply, key, propagated))
}
