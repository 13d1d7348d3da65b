//! The Lua `struct` library: packs values into C-style binary layouts.
//!
//! The rule (Redis 7.0, `deps/lua/src/lua_struct.c`): a format string lists the values in order.
//! Numbers are little-endian and unaligned unless the format says otherwise.

use rilua::{LuaResult, RustFn, Val, runtime_error};

use super::stack::{self, Pushed, State};

const FUNCTIONS: &[(&str, RustFn)] = &[("pack", pack), ("unpack", unpack), ("size", size)];

const INTEGER_BYTES_MAX: usize = 32;

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let (library, globals) = (stack::library(state, FUNCTIONS)?, state.global);
    stack::set_field(state, globals, "struct", Val::Table(library))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Endian {
    Big,
    Little,
}

/// A format string being parsed, with the current byte order and alignment.
struct Format {
    text: Vec<u8>,
    at: usize,
    order: Endian,
    align: usize,
}

impl Format {
    fn of(state: &State) -> LuaResult<Format> {
        let text = state.check_string(1)?;
        Ok(Format { text, at: 0, order: Endian::Little, align: 1 })
    }

    /// Parses the next option. Returns its letter and its size in bytes.
    fn next(&mut self) -> LuaResult<Option<(u8, usize)>> {
        let Some(&letter) = self.text.get(self.at).filter(|&&letter| letter != 0) else {
            return Ok(None);
        };
        self.at += 1;
        let size = match letter {
            b'B' | b'b' | b'x' => 1,
            b'H' | b'h' => 2,
            b'L' | b'l' | b'T' | b'd' => 8,
            b'f' => 4,
            b'c' => self.number(1)?,
            b'i' | b'I' => {
                let size = self.number(4)?;
                if size > INTEGER_BYTES_MAX {
                    return Err(runtime_error(format!(
                        "integral size {size} is larger than limit of {INTEGER_BYTES_MAX}"
                    )));
                }
                size
            }
            _ => 0,
        };
        Ok(Some((letter, size)))
    }

    fn number(&mut self, default: usize) -> LuaResult<usize> {
        let digits = self.text[self.at..].iter().take_while(|byte| byte.is_ascii_digit());
        let digits: Vec<u8> = digits.copied().collect();
        self.at += digits.len();
        if digits.is_empty() {
            return Ok(default);
        }
        let number = digits
            .iter()
            .try_fold(0i32, |all, digit| all.checked_mul(10)?.checked_add((digit - b'0').into()));
        number.map(|number| number as usize).ok_or_else(|| runtime_error("integral size overflow"))
    }

    /// Returns the padding needed to align a value at offset `at`.
    fn padding(&self, at: usize, letter: u8, size: usize) -> usize {
        if size == 0 || letter == b'c' {
            return 0;
        }
        let size = size.min(self.align);
        size.wrapping_sub(at & size.wrapping_sub(1)) & (size - 1)
    }

    /// Applies an option that sets the byte order or alignment of the following values.
    fn control(&mut self, state: &State, letter: u8) -> LuaResult<()> {
        const ALIGN_MAX: usize = 8;
        match letter {
            b' ' => {}
            b'>' => self.order = Endian::Big,
            b'<' => self.order = Endian::Little,
            b'!' => {
                let align = self.number(ALIGN_MAX)?;
                if !align.is_power_of_two() {
                    let error = format!("alignment {align} is not a power of 2");
                    return Err(runtime_error(error));
                }
                self.align = align;
            }
            _ => {
                let error = format!("invalid format option '{}'", char::from(letter));
                return Err(state.arg_error(1, &error));
            }
        }
        Ok(())
    }

    /// Converts bytes between little-endian and the format's byte order.
    fn ordered(&self, mut bytes: Vec<u8>) -> Vec<u8> {
        if self.order == Endian::Big {
            bytes.reverse();
        }
        bytes
    }
}

fn pack(state: &mut State) -> Pushed {
    let mut format = Format::of(state)?;
    // Makes a missing argument appear as nil in error messages.
    state.push(Val::Nil);
    let (mut out, mut index) = (Vec::new(), 1);
    while let Some((letter, size)) = format.next()? {
        out.resize(out.len() + format.padding(out.len(), letter, size), 0);
        let is_value = b"bBhHlLTiIfdcs".contains(&letter);
        index += usize::from(is_value);
        match letter {
            b'x' => out.push(0),
            b'f' => {
                let bytes = (state.check_number(index)? as f32).to_le_bytes();
                out.extend(format.ordered(bytes.to_vec()));
            }
            b'd' => {
                let bytes = state.check_number(index)?.to_le_bytes();
                out.extend(format.ordered(bytes.to_vec()));
            }
            b'c' | b's' => {
                let text = state.check_string(index)?;
                let size = if size == 0 { text.len() } else { size };
                if text.len() < size {
                    return Err(state.arg_error(index + 1, "string too short"));
                }
                out.extend(&text[..size]);
                out.extend((letter == b's').then_some(0));
            }
            _ if is_value => {
                let number = state.check_number(index)?;
                let number = if number < 0.0 { number as i64 as u64 } else { number as u64 };
                let mut bytes = number.to_le_bytes().to_vec();
                bytes.resize(size, 0);
                out.extend(format.ordered(bytes));
            }
            _ => format.control(state, letter)?,
        }
    }
    let text = stack::string(state, out);
    stack::return_one(state, text)
}

fn unpack(state: &mut State) -> Pushed {
    let mut format = Format::of(state)?;
    let data = state.check_string(2)?;
    let start = state.opt_integer(3, 1)?;
    if start <= 0 {
        return Err(state.arg_error(3, "offset must be 1 or greater"));
    }
    let (mut at, mut values) = (start as usize - 1, Vec::new());
    while let Some((letter, mut size)) = format.next()? {
        at = at.saturating_add(format.padding(at, letter, size));
        let too_short = |size: usize| at.checked_add(size).is_none_or(|end| end > data.len());
        let error = || state.arg_error(2, "data string too short");
        if too_short(size) {
            return Err(error());
        }
        let bytes = |size: usize| data[at..at + size].to_vec();
        match letter {
            b'x' => {}
            b'f' => {
                let bytes = format.ordered(bytes(4)).try_into().unwrap_or_default();
                values.push(Val::Num(f32::from_le_bytes(bytes).into()));
            }
            b'd' => {
                let bytes = format.ordered(bytes(8)).try_into().unwrap_or_default();
                values.push(Val::Num(f64::from_le_bytes(bytes)));
            }
            b'c' => {
                if size == 0 {
                    let Some(Val::Num(length)) = values.pop() else {
                        return Err(runtime_error("format 'c0' needs a previous size"));
                    };
                    size = length as usize;
                    if length < 0.0 || too_short(size) {
                        return Err(error());
                    }
                }
                let text = bytes(size);
                values.push(stack::string(state, text));
            }
            b's' => {
                let end = data[at..].iter().position(|&byte| byte == 0);
                let len = end.ok_or_else(|| runtime_error("unfinished string in data"))?;
                let text = bytes(len);
                values.push(stack::string(state, text));
                size = len + 1;
            }
            b'b' | b'B' | b'h' | b'H' | b'l' | b'L' | b'T' | b'i' | b'I' => {
                values.push(Val::Num(integer(&format.ordered(bytes(size)), letter)));
            }
            _ => format.control(state, letter)?,
        }
        at += size;
    }
    values.push(Val::Num((at + 1) as f64));
    let count = values.len() as u32;
    values.into_iter().for_each(|value| state.push(value));
    Ok(count)
}

/// Decodes a little-endian integer, which is signed if `letter` is lowercase.
fn integer(bytes: &[u8], letter: u8) -> f64 {
    let used = bytes.iter().take(8).rev();
    let number = used.fold(0u64, |number, &byte| number << 8 | u64::from(byte));
    if letter.is_ascii_uppercase() {
        return number as f64;
    }
    let unused = 64 - 8 * bytes.len().clamp(1, 8);
    ((number << unused) as i64 >> unused) as f64
}

fn size(state: &mut State) -> Pushed {
    let mut format = Format::of(state)?;
    let mut at = 0usize;
    while let Some((letter, size)) = format.next()? {
        at = at.saturating_add(format.padding(at, letter, size));
        if letter == b's' || letter == b'c' && size == 0 {
            let option = if letter == b's' { "s" } else { "c0" };
            let error = format!("option '{option}' has no fixed size");
            return Err(state.arg_error(1, &error));
        }
        if !letter.is_ascii_alphanumeric() {
            format.control(state, letter)?;
        }
        at = at.saturating_add(size);
    }
    stack::return_one(state, Val::Num(at as f64))
}
