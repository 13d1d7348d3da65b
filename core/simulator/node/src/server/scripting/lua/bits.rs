//! The Lua `bit` library: bitwise operations on 32-bit integers.
//!
//! The rule (Redis 7.0, `deps/lua/src/lua_bit.c`): a number is rounded and taken modulo 2^32;
//! results are signed.

use rilua::{LuaResult, RustFn, Val};

use super::stack::{self, Pushed, State};

const FUNCTIONS: &[(&str, RustFn)] = &[
    ("tobit", |state| unary(state, |bits| bits)),
    ("bnot", |state| unary(state, |bits| !bits)),
    ("bswap", |state| unary(state, u32::swap_bytes)),
    ("band", |state| fold_args(state, |bits, other| bits & other)),
    ("bor", |state| fold_args(state, |bits, other| bits | other)),
    ("bxor", |state| fold_args(state, |bits, other| bits ^ other)),
    ("lshift", |state| shift_op(state, |bits, by| bits << by)),
    ("rshift", |state| shift_op(state, |bits, by| bits >> by)),
    ("arshift", |state| shift_op(state, |bits, by| (bits as i32 >> by) as u32)),
    ("rol", |state| shift_op(state, u32::rotate_left)),
    ("ror", |state| shift_op(state, u32::rotate_right)),
    ("tohex", tohex),
];

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let (library, globals) = (stack::library(state, FUNCTIONS)?, state.global);
    stack::set_field(state, globals, "bit", Val::Table(library))
}

/// Converts an argument to 32 bits. Adding 2^52 + 2^51 leaves the rounded integer in the low
/// mantissa bits.
fn bits(state: &State, index: usize) -> LuaResult<u32> {
    const ROUNDING_BIAS: f64 = 6_755_399_441_055_744.0;
    Ok((state.check_number(index)? + ROUNDING_BIAS).to_bits() as u32)
}

fn return_bits(state: &mut State, bits: u32) -> Pushed {
    stack::return_one(state, Val::Num((bits as i32).into()))
}

fn unary(state: &mut State, change: fn(u32) -> u32) -> Pushed {
    let changed = change(bits(state, 1)?);
    return_bits(state, changed)
}

fn fold_args(state: &mut State, join: fn(u32, u32) -> u32) -> Pushed {
    let mut joined = bits(state, 1)?;
    for index in (2..=stack::arg_count(state)).rev() {
        joined = join(joined, bits(state, index)?);
    }
    return_bits(state, joined)
}

fn shift_op(state: &mut State, shift: fn(u32, u32) -> u32) -> Pushed {
    let moved = shift(bits(state, 1)?, bits(state, 2)? & 31);
    return_bits(state, moved)
}

fn tohex(state: &mut State) -> Pushed {
    let number = bits(state, 1)?;
    let digits = if stack::arg_count(state) < 2 { 8 } else { bits(state, 2)? as i32 };
    let text = if digits < 0 { format!("{number:08X}") } else { format!("{number:08x}") };
    let shown = digits.unsigned_abs().min(8) as usize;
    let text = stack::string(state, &text[8 - shown..]);
    stack::return_one(state, text)
}
