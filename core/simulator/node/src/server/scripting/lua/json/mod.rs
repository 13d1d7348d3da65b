//! The Lua `cjson` library.
//!
//! The rule (Redis 7.0, `deps/lua/src/lua_cjson.c`): a table whose keys are all positive integers
//! is an array; any other table, including an empty one, is an object. JSON null is a distinct
//! value.
//!
//! How we differ: settings last for one script run, whereas Redis keeps them. Redis also keeps the
//! encode buffer, which is not observable.

mod decode;
mod encode;

use rilua::vm::closure::{Closure, RustClosure};
use rilua::{LuaResult, RustFn, Val};

use super::stack::{self, Pushed, State, TableRef};

/// `cjson.null`, the Lua value for JSON null.
pub(super) const NULL: Val = Val::LightUserdata(0);

const FUNCTIONS: &[(&str, RustFn)] = &[
    ("encode", encode::encode),
    ("decode", decode::decode),
    ("encode_sparse_array", |state| {
        check_max_args(state, 3)?;
        let convert = enum_option(state, 1, &SPARSE_CONVERT, &["off", "on"])?;
        let ratio = integer_option(state, 2, &SPARSE_RATIO, (0, i32::MAX))?;
        let safe = integer_option(state, 3, &SPARSE_SAFE, (0, i32::MAX))?;
        [convert, ratio, safe].into_iter().for_each(|value| state.push(value));
        Ok(3)
    }),
    ("encode_max_depth", |state| single_integer_option(state, &ENCODE_DEPTH, i32::MAX)),
    ("decode_max_depth", |state| single_integer_option(state, &DECODE_DEPTH, i32::MAX)),
    ("encode_number_precision", |state| single_integer_option(state, &PRECISION, 14)),
    ("encode_keep_buffer", |state| {
        check_max_args(state, 1)?;
        let value = enum_option(state, 1, &KEEP_BUFFER, &["off", "on"])?;
        stack::return_one(state, value)
    }),
    ("encode_invalid_numbers", |state| {
        check_max_args(state, 1)?;
        let value = enum_option(state, 1, &ENCODE_INVALID, &["off", "on", "null"])?;
        stack::return_one(state, value)
    }),
    ("decode_invalid_numbers", |state| {
        check_max_args(state, 1)?;
        let value = enum_option(state, 1, &DECODE_INVALID, &["off", "on"])?;
        stack::return_one(state, value)
    }),
    ("new", |state| {
        let library = library(state)?;
        stack::return_one(state, Val::Table(library))
    }),
];

/// A `cjson` setting: its name and default value.
pub(super) struct Setting(&'static str, i32);

const SPARSE_CONVERT: Setting = Setting("sparse_convert", 0);
const SPARSE_RATIO: Setting = Setting("sparse_ratio", 2);
const SPARSE_SAFE: Setting = Setting("sparse_safe", 10);
const ENCODE_DEPTH: Setting = Setting("encode_depth", 1_000);
const DECODE_DEPTH: Setting = Setting("decode_depth", 1_000);
const ENCODE_INVALID: Setting = Setting("encode_invalid", 0);
const DECODE_INVALID: Setting = Setting("decode_invalid", 1);
const KEEP_BUFFER: Setting = Setting("keep_buffer", 1);
const PRECISION: Setting = Setting("precision", 14);

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let (library, globals) = (library(state)?, state.global);
    stack::set_field(state, globals, "cjson", Val::Table(library))
}

/// Creates an instance of the library with its own settings.
fn library(state: &mut State) -> LuaResult<TableRef> {
    let (library, settings) = (stack::new_table(state), stack::new_table(state));
    for (name, run) in FUNCTIONS {
        let mut function = RustClosure::new(*run, name);
        function.upvalues = vec![Val::Table(settings)];
        let function = state.gc.alloc_closure(Closure::Rust(function));
        stack::set_field(state, library, name, Val::Function(function))?;
    }
    stack::set_field(state, library, "null", NULL)?;
    for (name, text) in [("_NAME", "cjson"), ("_VERSION", "2.1.0")] {
        let text = stack::string(state, text);
        stack::set_field(state, library, name, text)?;
    }
    Ok(library)
}

impl Setting {
    fn get(&self, state: &mut State) -> i32 {
        let Val::Table(settings) = stack::upvalue(state) else { return self.1 };
        match stack::field(state, settings, self.0) {
            Val::Num(value) => value as i32,
            _ => self.1,
        }
    }

    fn set(&self, state: &mut State, value: i32) -> LuaResult<()> {
        let Val::Table(settings) = stack::upvalue(state) else { return Ok(()) };
        stack::set_field(state, settings, self.0, Val::Num(value.into()))
    }
}

fn check_max_args(state: &State, count: usize) -> LuaResult<()> {
    match stack::arg_count(state) {
        given if given > count => Err(state.arg_error(count + 1, "found too many arguments")),
        _ => Ok(()),
    }
}

fn single_integer_option(state: &mut State, setting: &Setting, max: i32) -> Pushed {
    check_max_args(state, 1)?;
    let value = integer_option(state, 1, setting, (1, max))?;
    stack::return_one(state, value)
}

/// Sets an integer setting from argument `index`, unless that is nil. Returns the current value.
fn integer_option(
    state: &mut State,
    index: usize,
    setting: &Setting,
    (min, max): (i32, i32),
) -> LuaResult<Val> {
    if !stack::arg(state, index).is_nil() {
        let value = state.check_integer(index)? as i32;
        if !(min..=max).contains(&value) {
            let error = format!("expected integer between {min} and {max}");
            return Err(state.arg_error(1, &error));
        }
        setting.set(state, value)?;
    }
    Ok(Val::Num(setting.get(state).into()))
}

/// Sets a setting to one of `options` from argument `index`, unless that is nil. Returns the
/// current value.
fn enum_option(
    state: &mut State,
    index: usize,
    setting: &Setting,
    options: &[&str],
) -> LuaResult<Val> {
    match stack::arg(state, index) {
        Val::Nil => {}
        Val::Bool(is_on) => setting.set(state, is_on.into())?,
        _ => {
            let word = state.check_string(index)?;
            let chosen = options.iter().position(|known| known.as_bytes() == word);
            let Some(chosen) = chosen else {
                let word = String::from_utf8_lossy(&word);
                return Err(state.arg_error(index, &format!("invalid option '{word}'")));
            };
            setting.set(state, chosen as i32)?;
        }
    }
    Ok(match setting.get(state) {
        value @ (0 | 1) => Val::Bool(value == 1),
        value => stack::string(state, options[value as usize]),
    })
}
