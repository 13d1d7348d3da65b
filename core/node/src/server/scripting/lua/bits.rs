//! The Lua `bit` library: bitwise operations on 32-bit integers.
//!
//! The rule (Redis 7.0, `deps/lua/src/lua_bit.c`): a number is rounded and taken modulo 2^32;
//! results are signed.

use rilua::{LuaResult, RustFn, Val};

use super::stack::{self, Pushed, State};

const FUNCTIONS: &[(&str, RustFn)] = &[
    ("tobit", |state| one(state, |bits| bits)),
    ("bnot", |state| one(state, |bits| !bits)),
    ("bswap", |state| one(state, u32::swap_bytes)),
    ("band", |state| all(state, |bits, other| bits & other)),
    ("bor", |state| all(state, |bits, other| bits | other)),
    ("bxor", |state| all(state, |bits, other| bits ^ other)),
    ("lshift", |state| shifted(state, |bits, by| bits << by)),
    ("rshift", |state| shifted(state, |bits, by| bits >> by)),
    ("arshift", |state| shifted(state, |bits, by| (bits as i32 >> by) as u32)),
    ("rol", |state| shifted(state, u32::rotate_left)),
    ("ror", |state| shifted(state, u32::rotate_right)),
    ("tohex", hexadecimal),
];

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let (library, globals) = (stack::library(state, FUNCTIONS)?, state.global);
    stack::set_field(state, globals, "bit", Val::Table(library))
}

/// Converts an argument to 32 bits. Adding 2^52 + 2^51 leaves the rounded integer in the low
/// mantissa bits.
fn bits(state: &State, place: usize) -> LuaResult<u32> {
    const ROUNDS: f64 = 6_755_399_441_055_744.0;
    Ok((state.check_number(place)? + ROUNDS).to_bits() as u32)
}

fn give(state: &mut State, bits: u32) -> Pushed {
    stack::give(state, Val::Num((bits as i32).into()))
}

fn one(state: &mut State, change: fn(u32) -> u32) -> Pushed {
    let changed = change(bits(state, 1)?);
    give(state, changed)
}

fn all(state: &mut State, join: fn(u32, u32) -> u32) -> Pushed {
    let mut joined = bits(state, 1)?;
    for place in (2..=stack::count(state)).rev() {
        joined = join(joined, bits(state, place)?);
    }
    give(state, joined)
}

fn shifted(state: &mut State, shift: fn(u32, u32) -> u32) -> Pushed {
    let moved = shift(bits(state, 1)?, bits(state, 2)? & 31);
    give(state, moved)
}

fn hexadecimal(state: &mut State) -> Pushed {
    let number = bits(state, 1)?;
    let digits = if stack::count(state) < 2 { 8 } else { bits(state, 2)? as i32 };
    let text = if digits < 0 { format!("{number:08X}") } else { format!("{number:08x}") };
    let shown = digits.unsigned_abs().min(8) as usize;
    let text = stack::string(state, &text[8 - shown..]);
    stack::give(state, text)
}
