//! The Lua `cmsgpack` library (MessagePack).
//!
//! The rule (Redis 7.0, `deps/lua/src/lua_cmsgpack.c`): an integral number uses the shortest
//! encoding. A table with the keys 1 to N, or an empty one, is an array; any other is a map. Tables
//! nested too deeply and unsupported types become nil.

use rilua::{LuaResult, RustFn, Val, runtime_error};

use super::stack::{self, Pushed, State, TableRef};

const FUNCTIONS: &[(&str, RustFn)] = &[
    ("pack", pack),
    ("unpack", |state| unpack(state, UnpackRange { limit: 0, offset: 0 })),
    ("unpack_one", |state| {
        let offset = state.opt_integer(2, 0)?;
        unpack(state, UnpackRange { limit: 1, offset })
    }),
    ("unpack_limit", |state| {
        let (limit, offset) = (state.check_integer(2)?, state.opt_integer(3, 0)?);
        unpack(state, UnpackRange { limit, offset })
    }),
];

const METADATA: [(&str, &str); 4] = [
    ("_NAME", "cmsgpack"),
    ("_VERSION", "lua-cmsgpack 0.4.0"),
    ("_COPYRIGHT", "Copyright (C) 2012, Salvatore Sanfilippo"),
    ("_DESCRIPTION", "MessagePack C implementation for Lua"),
];

/// The maximum table nesting when encoding; `DECODE_DEPTH_MAX` is that for decoding.
const ENCODE_DEPTH_MAX: usize = 16;
const DECODE_DEPTH_MAX: usize = 200;

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let (library, globals) = (stack::library(state, FUNCTIONS)?, state.global);
    for (name, text) in METADATA {
        let text = stack::string(state, text);
        stack::set_field(state, library, name, text)?;
    }
    stack::set_field(state, globals, "cmsgpack", Val::Table(library))
}

fn pack(state: &mut State) -> Pushed {
    if stack::arg_count(state) == 0 {
        return Err(state.arg_error(0, "MessagePack pack needs input."));
    }
    let mut out = Vec::new();
    for value in stack::all_args(state) {
        write(state, &mut out, value, 0)?;
    }
    let text = stack::string(state, out);
    stack::return_one(state, text)
}

fn write(state: &State, out: &mut Vec<u8>, value: Val, depth: usize) -> LuaResult<()> {
    match value {
        Val::Str(_) => {
            let text = stack::text(state, value).unwrap_or_default();
            match text.len() {
                len @ 0..32 => out.push(0xa0 | len as u8),
                len @ 32..=0xff => out.extend([0xd9, len as u8]),
                len => write_len(out, [0xda, 0xdb], len),
            }
            out.extend(text);
        }
        Val::Bool(is_true) => out.push(0xc2 | u8::from(is_true)),
        Val::Num(number) => write_number(out, number),
        Val::Table(table) if depth < ENCODE_DEPTH_MAX => write_table(state, out, table, depth + 1)?,
        _ => out.push(0xc0),
    }
    Ok(())
}

/// Writes a 16-bit or 32-bit length, preceded by its type marker.
fn write_len(out: &mut Vec<u8>, [short, long]: [u8; 2], len: usize) {
    match u16::try_from(len) {
        Ok(len) => {
            out.push(short);
            out.extend(len.to_be_bytes());
        }
        Err(_) => {
            out.push(long);
            out.extend((len as u32).to_be_bytes());
        }
    }
}

fn write_number(out: &mut Vec<u8>, number: f64) {
    const LIMIT: f64 = 9_223_372_036_854_775_808.0;
    if !(-LIMIT..LIMIT).contains(&number) || number.fract() != 0.0 {
        let short = number as f32;
        if f64::from(short) == number {
            out.push(0xca);
            out.extend(short.to_be_bytes());
        } else {
            out.push(0xcb);
            out.extend(number.to_be_bytes());
        }
        return;
    }
    let (marker, size) = match number as i64 {
        whole @ -32..=127 => return out.push(whole as u8),
        128..=0xff => (0xcc, 1),
        0x100..=0xffff => (0xcd, 2),
        0x1_0000..=0xffff_ffff => (0xce, 4),
        0x1_0000_0000.. => (0xcf, 8),
        -128..-32 => (0xd0, 1),
        -32_768..-128 => (0xd1, 2),
        -2_147_483_648..-32_768 => (0xd2, 4),
        _ => (0xd3, 8),
    };
    out.push(marker);
    out.extend(&(number as i64).to_be_bytes()[8 - size..]);
}

fn write_table(state: &State, out: &mut Vec<u8>, table: TableRef, depth: usize) -> LuaResult<()> {
    let (mut entries, mut key) = (Vec::new(), Val::Nil);
    while let Some((next, value)) = stack::next(state, table, key)? {
        entries.push((next, value));
        key = next;
    }
    let place = |key: &Val| key.as_number().filter(|place| *place > 0.0 && place.fract() == 0.0);
    let places: Option<Vec<f64>> = entries.iter().map(|(key, _)| place(key)).collect();
    let most = places.map(|places| places.into_iter().fold(0.0, f64::max));
    let len = entries.len();
    if most == Some(len as f64) {
        match len {
            0..16 => out.push(0x90 | len as u8),
            _ => write_len(out, [0xdc, 0xdd], len),
        }
        for place in 1..=len {
            write(state, out, stack::get(state, table, Val::Num(place as f64)), depth)?;
        }
        return Ok(());
    }
    match len {
        0..16 => out.push(0x80 | len as u8),
        _ => write_len(out, [0xde, 0xdf], len),
    }
    for (key, value) in entries {
        write(state, out, key, depth)?;
        write(state, out, value, depth)?;
    }
    Ok(())
}

/// The number of values to unpack and the start offset; two zeros mean the whole input.
struct UnpackRange {
    limit: i64,
    offset: i64,
}

fn unpack(state: &mut State, UnpackRange { limit, offset }: UnpackRange) -> Pushed {
    let text = state.check_string(1)?;
    let len = text.len();
    if offset < 0 || limit < 0 {
        let error =
            format!("Invalid request to unpack with offset of {offset} and limit of {len}.");
        return Err(runtime_error(error));
    }
    let Some(mut rest) = text.get(offset as usize..) else {
        let error = format!("Start offset {offset} greater than input length {len}.");
        return Err(runtime_error(error));
    };
    let is_whole = limit == 0 && offset == 0;
    let limit = if is_whole { usize::MAX } else { limit as usize };
    let mut values = Vec::new();
    while !rest.is_empty() && values.len() < limit {
        values.push(read(state, &mut rest, 0)?);
    }
    if !is_whole {
        let next = if rest.is_empty() { -1.0 } else { (len - rest.len()) as f64 };
        values.insert(0, Val::Num(next));
    }
    let count = values.len() as u32;
    values.into_iter().for_each(|value| state.push(value));
    Ok(count)
}

fn take<'a>(rest: &mut &'a [u8], len: usize) -> LuaResult<&'a [u8]> {
    let missing = || runtime_error("Missing bytes in input.");
    let (taken, left) = rest.split_at_checked(len).ok_or_else(missing)?;
    *rest = left;
    Ok(taken)
}

/// Reads a big-endian unsigned integer of `size` bytes.
fn take_number(rest: &mut &[u8], size: usize) -> LuaResult<u64> {
    let bytes = take(rest, size)?;
    Ok(bytes.iter().fold(0, |number, &byte| number << 8 | u64::from(byte)))
}

fn read(state: &mut State, rest: &mut &[u8], depth: usize) -> LuaResult<Val> {
    if depth > DECODE_DEPTH_MAX {
        let error = "stack overflow (too many return values at once; use unpack_one or \
                     unpack_limit instead.)";
        return Err(runtime_error(error));
    }
    let marker = take(rest, 1)?[0];
    let low = usize::from(marker);
    Ok(match marker {
        0..=0x7f => Val::Num(marker.into()),
        0x80..=0x8f => read_map(state, rest, low & 0xf, depth)?,
        0x90..=0x9f => read_array(state, rest, low & 0xf, depth)?,
        0xa0..=0xbf => read_text(state, rest, low & 0x1f)?,
        0xc0 => Val::Nil,
        0xc2 | 0xc3 => Val::Bool(marker == 0xc3),
        0xca => Val::Num(f32::from_bits(take_number(rest, 4)? as u32).into()),
        0xcb => Val::Num(f64::from_bits(take_number(rest, 8)?)),
        0xcc..=0xcf => Val::Num(take_number(rest, 1 << (marker - 0xcc))? as i64 as f64),
        0xd0..=0xd3 => {
            let size = 1 << (marker - 0xd0);
            let unused = 64 - 8 * size as u32;
            Val::Num(((take_number(rest, size)? << unused) as i64 >> unused) as f64)
        }
        0xd9..=0xdb => {
            let len = take_number(rest, 1 << (marker - 0xd9))?;
            read_text(state, rest, len as usize)?
        }
        0xdc | 0xdd => {
            let len = take_number(rest, 2 << (marker - 0xdc))?;
            read_array(state, rest, len as usize, depth)?
        }
        0xde | 0xdf => {
            let len = take_number(rest, 2 << (marker - 0xde))?;
            read_map(state, rest, len as usize, depth)?
        }
        0xe0.. => Val::Num((marker as i8).into()),
        _ => return Err(runtime_error("Bad data format in input.")),
    })
}

fn read_text(state: &mut State, rest: &mut &[u8], len: usize) -> LuaResult<Val> {
    let text = take(rest, len)?;
    Ok(stack::string(state, text))
}

fn read_array(state: &mut State, rest: &mut &[u8], len: usize, depth: usize) -> LuaResult<Val> {
    let table = stack::new_table(state);
    for place in 1..=len {
        let value = read(state, rest, depth + 1)?;
        stack::set(state, table, Val::Num(place as f64), value)?;
    }
    Ok(Val::Table(table))
}

fn read_map(state: &mut State, rest: &mut &[u8], len: usize, depth: usize) -> LuaResult<Val> {
    let table = stack::new_table(state);
    for _ in 0..len {
        let key = read(state, rest, depth + 1)?;
        let value = read(state, rest, depth + 1)?;
        stack::set(state, table, key, value)?;
    }
    Ok(Val::Table(table))
}
