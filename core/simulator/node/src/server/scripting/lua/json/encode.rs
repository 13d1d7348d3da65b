//! `cjson.encode`: serializes Lua values as JSON.

use rilua::{LuaResult, Val, runtime_error};

use super::{ENCODE_DEPTH, ENCODE_INVALID, PRECISION, SPARSE_CONVERT, SPARSE_RATIO, SPARSE_SAFE};
use crate::server::scripting::lua::stack::{self, Pushed, State, TableRef};

/// The JSON encoder: its output buffer and settings.
struct Encoder {
    out: Vec<u8>,
    depth_max: i32,
    invalid: i32,
    digits: i32,
    sparse: Sparse,
}

/// The settings of `encode_sparse_array`, which define when an array has too many holes.
struct Sparse {
    convert: i32,
    ratio: i32,
    safe: i32,
}

/// A table that is being encoded, with the position reached.
enum OpenTable {
    Array {
        table: TableRef,
        len: i32,
        place: i32,
    },
    /// An object; `key` is the last key written, or nil.
    Object {
        table: TableRef,
        key: Val,
    },
}

impl OpenTable {
    fn is_new(&self) -> bool {
        match self {
            OpenTable::Array { place, .. } => *place == 0,
            OpenTable::Object { key, .. } => key.is_nil(),
        }
    }
}

pub(super) fn encode(state: &mut State) -> Pushed {
    if stack::arg_count(state) != 1 {
        return Err(state.arg_error(1, "expected 1 argument"));
    }
    let mut encoder = Encoder {
        out: Vec::new(),
        depth_max: ENCODE_DEPTH.get(state),
        invalid: ENCODE_INVALID.get(state),
        digits: PRECISION.get(state),
        sparse: Sparse {
            convert: SPARSE_CONVERT.get(state),
            ratio: SPARSE_RATIO.get(state),
            safe: SPARSE_SAFE.get(state),
        },
    };
    encoder.value(state, stack::arg(state, 1))?;
    let text = stack::string(state, encoder.out);
    stack::return_one(state, text)
}

fn encode_error<T>(value: Val, reason: &str) -> LuaResult<T> {
    Err(runtime_error(format!("Cannot serialise {}: {reason}", value.type_name())))
}

impl Encoder {
    /// Encodes a value. Open tables are kept on an explicit stack, since nesting may be deep.
    fn value(&mut self, state: &State, value: Val) -> LuaResult<()> {
        let (mut next, mut open) = (Some(value), Vec::new());
        while let Some(value) = next {
            match value {
                Val::Table(table) => open.push(self.open(state, table, open.len() as i32 + 1)?),
                value => self.scalar(state, value)?,
            }
            next = None;
            while next.is_none()
                && let Some(table) = open.last_mut()
            {
                next = self.element(state, table)?;
                if next.is_none() {
                    open.pop();
                }
            }
        }
        Ok(())
    }

    fn scalar(&mut self, state: &State, value: Val) -> LuaResult<()> {
        match value {
            Val::Str(_) => self.text(&stack::text(state, value).unwrap_or_default()),
            Val::Num(number) => self.number(number)?,
            Val::Bool(true) => self.out.extend(b"true"),
            Val::Bool(false) => self.out.extend(b"false"),
            Val::Nil | Val::LightUserdata(0) => self.out.extend(b"null"),
            _ => encode_error(value, "type not supported")?,
        }
        Ok(())
    }

    fn open(&mut self, state: &State, table: TableRef, depth: i32) -> LuaResult<OpenTable> {
        if depth > self.depth_max {
            let error = format!("Cannot serialise, excessive nesting ({depth})");
            return Err(runtime_error(error));
        }
        let len = self.array_len(state, table)?.filter(|&len| len > 0);
        self.out.push(if len.is_some() { b'[' } else { b'{' });
        Ok(match len {
            Some(len) => OpenTable::Array { table, len, place: 0 },
            None => OpenTable::Object { table, key: Val::Nil },
        })
    }

    /// Writes the separator and key of a table's next element and returns its value. At the end,
    /// writes the closing bracket and returns `None`.
    fn element(&mut self, state: &State, open: &mut OpenTable) -> LuaResult<Option<Val>> {
        let comma: &[u8] = if open.is_new() { b"" } else { b"," };
        match open {
            OpenTable::Array { len, place, .. } if place == len => self.out.push(b']'),
            OpenTable::Array { table, place, .. } => {
                self.out.extend(comma);
                *place += 1;
                return Ok(Some(stack::get(state, *table, Val::Num((*place).into()))));
            }
            OpenTable::Object { table, key } => {
                if let Some((next, value)) = stack::next(state, *table, *key)? {
                    self.out.extend(comma);
                    self.key(state, next)?;
                    *key = next;
                    return Ok(Some(value));
                }
                self.out.push(b'}');
            }
        }
        Ok(None)
    }

    fn key(&mut self, state: &State, key: Val) -> LuaResult<()> {
        match key {
            Val::Num(number) => {
                self.out.push(b'"');
                self.number(number)?;
                self.out.push(b'"');
            }
            Val::Str(_) => self.text(&stack::text(state, key).unwrap_or_default()),
            _ => encode_error(key, "table key must be a number or string")?,
        }
        self.out.push(b':');
        Ok(())
    }

    /// Returns the largest index of a table that encodes as an array; `None` if it is an object.
    fn array_len(&self, state: &State, table: TableRef) -> LuaResult<Option<i32>> {
        let (mut max_index, mut count, mut key) = (0, 0, Val::Nil);
        while let Some((next, _)) = stack::next(state, table, key)? {
            match next {
                Val::Num(place) if place >= 1.0 && place.fract() == 0.0 => {
                    max_index = max_index.max(place as i32);
                    count += 1;
                }
                _ => return Ok(None),
            }
            key = next;
        }
        let Sparse { convert, ratio, safe } = self.sparse;
        let is_sparse = ratio > 0 && i64::from(max_index) > i64::from(count) * i64::from(ratio);
        match is_sparse && max_index > safe {
            true if convert == 0 => encode_error(Val::Table(table), "excessively sparse array"),
            true => Ok(None),
            false => Ok(Some(max_index)),
        }
    }

    fn number(&mut self, number: f64) -> LuaResult<()> {
        match self.invalid {
            0 if !number.is_finite() => encode_error(Val::Num(number), "must not be NaN or Inf")?,
            1 if number.is_nan() => self.out.extend(b"nan"),
            2 if !number.is_finite() => self.out.extend(b"null"),
            _ => self.out.extend(hashslot_store::format_digits(number, self.digits).into_bytes()),
        }
        Ok(())
    }

    fn text(&mut self, text: &[u8]) {
        self.out.push(b'"');
        for &byte in text {
            match byte {
                b'"' | b'\\' | b'/' => self.out.extend([b'\\', byte]),
                8 => self.out.extend(b"\\b"),
                b'\t' => self.out.extend(b"\\t"),
                b'\n' => self.out.extend(b"\\n"),
                12 => self.out.extend(b"\\f"),
                b'\r' => self.out.extend(b"\\r"),
                0..=31 | 127 => self.out.extend(format!("\\u{byte:04x}").into_bytes()),
                _ => self.out.push(byte),
            }
        }
        self.out.push(b'"');
    }
}
