//! The Lua standard library as available to scripts.
//!
//! The rule (Redis 7.0, `script_lua.c: luaLoadLibraries`, `deps/lua`): the functions of Lua 5.1,
//! except those that access files, the operating system or the process. Most keep their names.
//!
//! How we differ: `string.dump` returns no real bytecode. It would be unusable anyway, since Redis
//! does not load bytecode.

use rilua::stdlib::{base, coroutine, math, string, table};
use rilua::{LuaError, LuaResult, RustFn, Val, runtime_error};

use super::stack::{self, Pushed, State};
use super::{depth_limit, host, limit};

const BASE: &[(&str, RustFn)] = &[
    ("type", base::lua_type),
    ("tostring", base::lua_tostring),
    ("tonumber", base::lua_tonumber),
    ("assert", base::lua_assert),
    ("error", base::lua_error),
    ("xpcall", base::lua_xpcall),
    ("rawequal", base::lua_rawequal),
    ("select", base::lua_select),
    ("unpack", limit::unpack),
    ("loadstring", loadstring),
    ("load", load_from_reader),
    ("collectgarbage", base::lua_collectgarbage),
    ("gcinfo", base::lua_gcinfo),
];

const STRING: &[(&str, RustFn)] = &[
    ("len", string::str_len),
    ("byte", string::str_byte),
    ("char", string::str_char),
    ("sub", string::str_sub),
    ("rep", limit::repeat),
    ("reverse", string::str_reverse),
    ("lower", string::str_lower),
    ("upper", string::str_upper),
    ("format", format),
    ("find", string::str_find),
    ("match", string::str_match),
    ("gmatch", string::str_gmatch),
    ("gfind", string::str_gmatch),
    ("gsub", limit::gsub),
    ("dump", dump),
];

const TABLE: &[(&str, RustFn)] = &[
    ("concat", limit::concat),
    ("foreachi", table::tab_foreachi),
    ("getn", table::tab_getn),
    ("maxn", table::tab_maxn),
    ("remove", table::tab_remove),
    ("setn", table::tab_setn),
    ("sort", table::tab_sort),
];

const MATH: &[(&str, RustFn)] = &[
    ("abs", math::math_abs),
    ("acos", math::math_acos),
    ("asin", math::math_asin),
    ("atan", math::math_atan),
    ("atan2", math::math_atan2),
    ("ceil", math::math_ceil),
    ("cos", math::math_cos),
    ("cosh", math::math_cosh),
    ("deg", math::math_deg),
    ("exp", math::math_exp),
    ("floor", math::math_floor),
    ("fmod", math::math_fmod),
    ("frexp", math::math_frexp),
    ("ldexp", math::math_ldexp),
    ("log", math::math_log),
    ("log10", math::math_log10),
    ("max", math::math_max),
    ("min", math::math_min),
    ("mod", math::math_fmod),
    ("modf", math::math_modf),
    ("pow", math::math_pow),
    ("rad", math::math_rad),
    ("random", random),
    ("randomseed", randomseed),
    ("sin", math::math_sin),
    ("sinh", math::math_sinh),
    ("sqrt", math::math_sqrt),
    ("tan", math::math_tan),
    ("tanh", math::math_tanh),
];

const COROUTINE: &[(&str, RustFn)] = &[
    ("create", coroutine::co_create),
    ("resume", limit::resume),
    ("yield", coroutine::co_yield),
    ("wrap", limit::wrap),
    ("status", coroutine::co_status),
    ("running", coroutine::co_running),
];

const LIBRARIES: [(&str, &[(&str, RustFn)]); 4] =
    [("string", STRING), ("table", TABLE), ("math", MATH), ("coroutine", COROUTINE)];

/// The index of the string type in the interpreter's per-type metatables.
pub(super) const STRING_METATABLE: usize = 3;

pub(super) fn open(state: &mut State) -> LuaResult<()> {
    let globals = state.global;
    stack::add_functions(state, globals, BASE)?;
    stack::add_functions(state, globals, super::readonly::FUNCTIONS)?;
    let version = stack::string(state, "Lua 5.1");
    stack::set_field(state, globals, "_VERSION", version)?;
    stack::set_field(state, globals, "_G", Val::Table(globals))?;
    for (name, functions) in LIBRARIES {
        let library = stack::library(state, functions)?;
        stack::set_field(state, globals, name, Val::Table(library))?;
        match name {
            "math" => {
                stack::set_field(state, library, "pi", Val::Num(std::f64::consts::PI))?;
                stack::set_field(state, library, "huge", Val::Num(f64::INFINITY))?;
            }
            "table" => stack::add_functions(state, library, super::readonly::TABLE_FUNCTIONS)?,
            "string" => {
                let metatable = stack::new_table(state);
                stack::set_field(state, metatable, "__index", Val::Table(library))?;
                state.gc.type_metatables[STRING_METATABLE] = Some(metatable);
            }
            _ => {}
        }
    }
    Ok(())
}

/// `string.dump`: returns only the bytecode signature.
fn dump(state: &mut State) -> Pushed {
    match stack::arg(state, 1) {
        Val::Function(_) => {
            let code = stack::string(state, b"\x1bLua");
            stack::return_one(state, code)
        }
        _ => Err(state.type_error(1, "function")),
    }
}

/// Whether a chunk is precompiled bytecode.
pub(super) fn is_compiled(text: &[u8]) -> bool {
    text.starts_with(b"\x1b")
}

fn loadstring(state: &mut State) -> Pushed {
    let text = stack::text(state, stack::arg(state, 1)).unwrap_or_default();
    let error = match depth_limit::check(&text, "=(load)") {
        _ if is_compiled(&text) => Some("bad header in precompiled chunk".to_owned()),
        checked => checked.err().map(|error| error.to_string()),
    };
    if let Some(error) = error {
        let error = stack::string(state, error);
        state.push(Val::Nil);
        state.push(error);
        return Ok(2);
    }
    base::lua_loadstring(state)
}

/// `load`: reads a chunk in pieces from a reader function.
fn load_from_reader(state: &mut State) -> Pushed {
    let (from, name) = (stack::arg(state, 1), stack::arg(state, 2));
    if !matches!(from, Val::Function(_)) {
        return Err(state.type_error(1, "function"));
    }
    let mut text = Vec::new();
    loop {
        let index = state.top;
        state.push(from);
        state.call_function(index, 1)?;
        let part = state.stack_get(index);
        state.top = index;
        match stack::string_of(state, part) {
            Some(part) if !part.is_empty() => text.extend(part),
            Some(_) => break,
            None if part.is_nil() => break,
            None => return Err(runtime_error("reader function must return a string")),
        }
    }
    let text = stack::string(state, text);
    let name = if name.is_nil() { stack::string(state, "=(load)") } else { name };
    state.top = state.base;
    state.push(text);
    state.push(name);
    loadstring(state)
}

/// `string.format`, with argument checks: `%s` takes only strings and numbers.
fn format(state: &mut State) -> Pushed {
    let pattern = state.check_string(1)?;
    let (mut rest, mut index) = (&pattern[..], 1);
    while let Some(at) = rest.iter().position(|&byte| byte == b'%') {
        rest = &rest[at + 1..];
        if let [b'%', after @ ..] = rest {
            rest = after;
            continue;
        }
        index += 1;
        if index > stack::arg_count(state) {
            return Err(state.arg_error(index, "no value"));
        }
        let kind = parse_specifier(&mut rest)?;
        let is_text = matches!(stack::arg(state, index), Val::Str(_) | Val::Num(_));
        match kind {
            b's' | b'q' if !is_text => return Err(state.type_error(index, "string")),
            b's' | b'q' => {}
            b'c' | b'd' | b'i' | b'o' | b'u' | b'x' | b'X' | b'e' | b'E' | b'f' | b'g' | b'G' => {
                state.check_number(index)?;
            }
            _ => {
                let kind = char::from(kind);
                return Err(runtime_error(format!("invalid option '%{kind}' to 'format'")));
            }
        }
    }
    string::str_format(state).map_err(short_name)
}

/// Skips the flags, width and precision of a format specifier and returns its conversion letter.
fn parse_specifier(rest: &mut &[u8]) -> LuaResult<u8> {
    let mut skip = |most: usize, set: &[u8]| {
        let count = rest.iter().take_while(|byte| set.contains(byte)).count().min(most);
        *rest = &rest[count..];
        count
    };
    const DIGITS: &[u8] = b"0123456789";
    if skip(usize::MAX, b"-+ #0") >= 6 {
        return Err(runtime_error("invalid format (repeated flags)"));
    }
    skip(2, DIGITS);
    if skip(1, b".") == 1 {
        skip(2, DIGITS);
    }
    match rest.split_first() {
        Some((letter, _)) if letter.is_ascii_digit() => {
            Err(runtime_error("invalid format (width or precision too long)"))
        }
        Some((letter, after)) => {
            *rest = after;
            Ok(*letter)
        }
        None => Ok(0),
    }
}

/// Removes the library prefix from the function name in a `string.format` error.
fn short_name(error: LuaError) -> LuaError {
    match error {
        LuaError::Runtime(mut error) => {
            error.message = error.message.replace("'string.format'", "'format'");
            LuaError::Runtime(error)
        }
        error => error,
    }
}

/// `math.random`, backed by the server's `Rand48` generator.
fn random(state: &mut State) -> Pushed {
    let Some(sample) = host::with(|host| host.random().next_f64()) else {
        let error = "math.random can only be called inside a script invocation";
        return Err(runtime_error(error));
    };
    let (low, high, wrong) = match stack::arg_count(state) {
        0 => return stack::return_one(state, Val::Num(sample)),
        1 => (1.0, int_arg(state, 1)?, 1),
        2 => (int_arg(state, 1)?, int_arg(state, 2)?, 2),
        _ => return Err(runtime_error("wrong number of arguments")),
    };
    if low > high {
        return Err(state.arg_error(wrong, "interval is empty"));
    }
    stack::return_one(state, Val::Num((sample * (high - low + 1.0)).floor() + low))
}

fn randomseed(state: &mut State) -> Pushed {
    let seed = state.check_integer(1)? as i32;
    let set = host::with(|host| host.random().reseed(seed));
    let error = "math.randomseed can only be called inside a script invocation";
    set.map(|()| 0).ok_or_else(|| runtime_error(error))
}

fn int_arg(state: &State, index: usize) -> LuaResult<f64> {
    Ok(f64::from(state.check_integer(index)? as i32))
}
