//! Conversion between Redis replies and Lua values.
//!
//! The rule (Redis 7.0, `script_lua.c: redisProtocolToLuaType, luaReplyToRedisReply`): a script
//! receives what a client of its RESP version would. Status and error replies are tables with the
//! single field `ok` or `err`; null is false, or nil in RESP3. A return value is converted by type:
//! a number is truncated to an integer, an array ends at its first nil, and a table with one of the
//! special fields becomes that reply type.

use std::borrow::Cow;

use bytes::{Bytes, BytesMut};
use hashslot_store::{Protocol, Reply, decode_reply, encode_reply};
use rilua::{LuaResult, Val};

use super::stack::{self, State, TableRef};

/// The maximum table nesting in a reply. Redis allows more: it stops when the Lua stack is full.
const DEPTH_MAX: usize = 100;
const ELEMENTS_MAX: usize = 1_000_000;

/// Encodes and decodes a reply, to get it as a client of `protocol` would see it.
fn round_trip(reply: &Reply, protocol: Protocol) -> Reply {
    if let Reply::Integer(_) | Reply::Bulk(_) = reply {
        return reply.clone();
    }
    let mut bytes = BytesMut::new();
    encode_reply(reply, protocol, &mut bytes);
    decode_reply(&mut bytes).ok().flatten().unwrap_or(Reply::Null)
}

/// Converts a command's reply to a Lua value.
pub(super) fn into_value(state: &mut State, reply: &Reply, protocol: Protocol) -> LuaResult<Val> {
    value_of(state, round_trip(reply, protocol), protocol)
}

fn value_of(state: &mut State, reply: Reply, protocol: Protocol) -> LuaResult<Val> {
    Ok(match reply {
        Reply::Integer(number) => Val::Num(number as f64),
        Reply::Bulk(text) => stack::string(state, text),
        Reply::Simple(text) => one_field(state, "ok", |state| Ok(stack::string(state, &*text)))?,
        Reply::Error(text) => error_value(state, text.as_bytes())?,
        Reply::Null | Reply::NullArray if protocol == Protocol::Resp3 => Val::Nil,
        Reply::Null | Reply::NullArray => Val::Bool(false),
        Reply::Boolean(is_true) => Val::Bool(is_true),
        Reply::Double(number) => one_field(state, "double", |_| Ok(Val::Num(number)))?,
        Reply::Decimal(digits) => {
            let number = digits.parse().unwrap_or(f64::NAN);
            one_field(state, "double", |_| Ok(Val::Num(number)))?
        }
        Reply::BigNumber(digits) => {
            one_field(state, "big_number", |state| Ok(stack::string(state, digits)))?
        }
        Reply::Verbatim { format, text } => one_field(state, "verbatim_string", |state| {
            let table = stack::new_table(state);
            let (text, format) = (stack::string(state, text), stack::string(state, format));
            stack::set_field(state, table, "string", text)?;
            stack::set_field(state, table, "format", format)?;
            Ok(Val::Table(table))
        })?,
        Reply::Array(parts) | Reply::Push(parts) => {
            let list = stack::new_table(state);
            for (place, part) in parts.into_iter().enumerate() {
                let value = value_of(state, part, protocol)?;
                stack::set(state, list, Val::Num((place + 1) as f64), value)?;
            }
            Val::Table(list)
        }
        Reply::Map(pairs) | Reply::Table(pairs) | Reply::Pairs(pairs) => {
            one_field(state, "map", |state| {
                let table = stack::new_table(state);
                for (key, value) in pairs {
                    let key = value_of(state, key, protocol)?;
                    let value = value_of(state, value, protocol)?;
                    stack::set(state, table, key, value)?;
                }
                Ok(Val::Table(table))
            })?
        }
        Reply::Set(parts) => one_field(state, "set", |state| {
            let table = stack::new_table(state);
            for part in parts {
                let key = value_of(state, part, protocol)?;
                stack::set(state, table, key, Val::Bool(true))?;
            }
            Ok(Val::Table(table))
        })?,
    })
}

/// Creates a table with a single field.
pub(super) fn one_field(
    state: &mut State,
    name: &str,
    value: impl FnOnce(&mut State) -> LuaResult<Val>,
) -> LuaResult<Val> {
    let table = stack::new_table(state);
    let value = value(state)?;
    stack::set_field(state, table, name, value)?;
    Ok(Val::Table(table))
}

/// Converts an error reply to a Lua error table, marked as already counted in the statistics.
fn error_value(state: &mut State, text: &[u8]) -> LuaResult<Val> {
    let text: Cow<'_, [u8]> = match text.contains(&b' ') {
        true => text.into(),
        false => [b"ERR ", text].concat().into(),
    };
    let error = one_field(state, "err", |state| Ok(stack::string(state, text)))?;
    mark_counted(state, error)?;
    Ok(error)
}

/// Marks an error table as already counted in the statistics.
pub(super) fn mark_counted(state: &mut State, error: Val) -> LuaResult<()> {
    let Val::Table(table) = error else { return Ok(()) };
    stack::set_field(state, table, COUNTED, Val::Bool(true))
}

pub(super) const COUNTED: &str = "ignore_error_stats_update";

/// Converts a Lua value to a reply.
pub(super) fn from_value(state: &mut State, value: Val, protocol: Protocol) -> Reply {
    ReplyBuilder { protocol, parts: 0 }.reply(state, value, 0)
}

/// The state of a conversion from a Lua value to a reply.
struct ReplyBuilder {
    protocol: Protocol,
    /// The number of elements converted so far. It is limited because a table may contain itself.
    parts: usize,
}

impl ReplyBuilder {
    fn reply(&mut self, state: &mut State, value: Val, depth: usize) -> Reply {
        self.parts += 1;
        if depth > DEPTH_MAX || self.parts > ELEMENTS_MAX {
            return Reply::error("ERR reached lua stack limit");
        }
        match value {
            Val::Str(_) => Reply::Bulk(stack::text(state, value).unwrap_or_default().into()),
            Val::Bool(is_true) if self.protocol == Protocol::Resp3 => Reply::Boolean(is_true),
            Val::Bool(true) => Reply::Integer(1),
            Val::Num(number) => Reply::Integer(truncate(number)),
            Val::Table(table) => {
                scalar_reply(state, table).unwrap_or_else(|| self.parts(state, table, depth + 1))
            }
            _ => Reply::Null,
        }
    }

    fn parts(&mut self, state: &mut State, table: TableRef, depth: usize) -> Reply {
        if let Val::Table(pairs) = stack::field(state, table, "map") {
            let pairs = entries(state, pairs).into_iter().map(|(key, value)| {
                (self.reply(state, key, depth), self.reply(state, value, depth))
            });
            return Reply::Map(pairs.collect());
        }
        if let Val::Table(members) = stack::field(state, table, "set") {
            let members = entries(state, members).into_iter();
            return Reply::Set(members.map(|(key, _)| self.reply(state, key, depth)).collect());
        }
        let mut parts = Vec::new();
        loop {
            let part = stack::get(state, table, Val::Num((parts.len() + 1) as f64));
            if part.is_nil() || self.parts > ELEMENTS_MAX {
                return Reply::Array(parts);
            }
            parts.push(self.reply(state, part, depth));
        }
    }
}

/// Truncates a number to an integer. Out-of-range values become `i64::MIN`, as in C.
fn truncate(number: f64) -> i64 {
    const LIMIT: f64 = 9_223_372_036_854_775_808.0;
    if (-LIMIT..LIMIT).contains(&number) { number as i64 } else { i64::MIN }
}

/// Converts a table that stands for a scalar reply (`err`, `ok`, `double`, ...); `None` for an
/// aggregate.
fn scalar_reply(state: &mut State, table: TableRef) -> Option<Reply> {
    let line = |text: Vec<u8>| String::from_utf8_lossy(&text).replace(['\r', '\n'], " ");
    if let Some(text) = text_field(state, table, "err") {
        return Some(Reply::error(String::from_utf8_lossy(&text)));
    }
    if let Some(text) = text_field(state, table, "ok") {
        return Some(Reply::Simple(line(text).into()));
    }
    if let Val::Num(number) = stack::field(state, table, "double") {
        return Some(Reply::Double(number));
    }
    if let Some(digits) = text_field(state, table, "big_number") {
        return Some(Reply::BigNumber(line(digits)));
    }
    let Val::Table(parts) = stack::field(state, table, "verbatim_string") else { return None };
    let format = text_field(state, parts, "format")?;
    let text = text_field(state, parts, "string")?;
    let mut three = [b' '; 3];
    three.iter_mut().zip(format).for_each(|(place, byte)| *place = byte);
    Some(Reply::Verbatim { format: three, text: text.into() })
}

fn text_field(state: &mut State, table: TableRef, name: &str) -> Option<Vec<u8>> {
    let value = stack::field(state, table, name);
    stack::string_of(state, value)
}

fn entries(state: &State, table: TableRef) -> Vec<(Val, Val)> {
    let mut entries: Vec<(Val, Val)> = Vec::new();
    let mut key = Val::Nil;
    while let Ok(Some((next, value))) = stack::next(state, table, key) {
        entries.push((next, value));
        key = next;
    }
    entries
}

/// Converts a Lua value to a command argument; numbers keep full precision. `None` for other types
/// than strings and numbers.
pub(super) fn argument(state: &State, value: Val) -> Option<Bytes> {
    match value {
        Val::Num(number) => Some(hashslot_store::format_double(number).into()),
        _ => stack::text(state, value).map(Bytes::from),
    }
}
