//! Function libraries in Lua: registration and FCALL.
//!
//! The rule (Redis 7.0, `function_lua.c: luaEngineCreate, luaRegisterFunction, luaEngineCall`): a
//! library's code runs once, with access to little more than `redis.register_function`. The
//! registered functions have the same environment as scripts, and receive the keys and arguments as
//! parameters.
//!
//! How we differ: the library code runs before every call, so functions keep no state between
//! calls.

use bytes::Bytes;
use hashslot_store::ScriptFlags;
use rilua::{Function, Lua, LuaApiMut, LuaError, LuaResult, Val};

use super::host::{self, Host};
use super::redis::{self, ScriptApi};
use super::stack::{self, Pushed, State, TableRef};
use super::{
    ScriptInput, ScriptResult, compile, error_message, into_result, limit, open, readonly,
};
use crate::server::config::identity::ServerIdentity;

const LIBRARY: &str = "@user_function";
/// The registry key of the table of registered functions.
const FUNCTIONS: &str = "functions";

/// Runs a library's code and returns the functions it registers. `Err` is the error message.
pub(in crate::server) fn load(
    text: &[u8],
    identity: &ServerIdentity,
) -> Result<Vec<hashslot_store::Function>, String> {
    let mut lua = Lua::new_empty();
    let library = prepare(&mut lua, text, identity)?;
    let state = lua.state_mut();
    limit::install(state, |state| Err(redis::fail(state, "FUNCTION LOAD timeout")));
    if let Err(error) = lua.call_function(&library, &[]) {
        let (text, _) = error_message(lua.state_mut(), &error);
        return Err(format!("Error registering functions: {text}"));
    }
    let state = lua.state_mut();
    Ok(registered(state).into_iter().map(|(function, _)| function).collect())
}

/// Loads a library and calls the function named by `task`.
pub(in crate::server) fn fcall(host: &mut dyn Host, task: &ScriptInput<'_>) -> ScriptResult {
    let mut lua = Lua::new_empty();
    let result = prepare(&mut lua, task.text, &task.identity)
        .map_err(rilua::runtime_error)
        .and_then(|library| {
            limit::install(lua.state_mut(), limit::kill_hook);
            lua.call_function(&library, &[])?;
            let state = lua.state_mut();
            let found = registered(state).into_iter().find(|(known, _)| known.name == task.name);
            let callback = found.map(|(_, callback)| callback);
            let registry = state.registry;
            stack::set_field(state, registry, FUNCTIONS, Val::Nil)?;
            readonly::unhide_globals(state)?;
            let keys = stack::string_array(state, task.keys)?;
            let args = stack::string_array(state, task.args)?;
            let Some(Val::Function(callback)) = callback else {
                return Err(rilua::runtime_error("the function is gone"));
            };
            let callback = Function::from_gc_ref(callback);
            host::scope(host, || {
                lua.call_function(&callback, &[Val::Table(keys), Val::Table(args)])
            })
        });
    into_result(lua.state_mut(), result, host.protocol(), task.name)
}

/// Sets up the restricted environment for loading a library, and compiles its code.
fn prepare(lua: &mut Lua, text: &[u8], identity: &ServerIdentity) -> Result<Function, String> {
    let state = lua.state_mut();
    let mut ready = || {
        open(state, ScriptApi::Functions, identity)?;
        readonly::protect_globals(state)?;
        let shown = redis::load_time_globals(state, &[("register_function", register)], identity)?;
        readonly::hide_globals(state, shown)?;
        let (functions, registry) = (stack::new_table(state), state.registry);
        stack::set_field(state, registry, FUNCTIONS, Val::Table(functions))
    };
    ready().map_err(|error: LuaError| error.to_string())?;
    compile(lua, text, LIBRARY).map_err(|error| format!("Error compiling function: {error}"))
}

/// Returns the registered functions, each with its Lua callback.
fn registered(state: &mut State) -> Vec<(hashslot_store::Function, Val)> {
    let Some(functions) = registration_table(state) else { return Vec::new() };
    let count = stack::len(state, functions);
    let entry = |index| stack::get(state, functions, Val::Num(index as f64));
    let entries: Vec<Val> = (1..=count).map(entry).collect();
    let read = entries.into_iter().filter_map(|entry| {
        let Val::Table(entry) = entry else { return None };
        let part = |index| stack::get(state, entry, Val::Num(index));
        let (name, description) = (part(1.0), part(2.0));
        let (flags, callback) = (part(3.0), part(4.0));
        let text = |value| stack::text(state, value).map(Bytes::from);
        let abilities = ScriptFlags::from_bits(flags.as_number().unwrap_or(0.0) as u8);
        Some((
            hashslot_store::Function {
                name: text(name)?,
                description: text(description),
                abilities,
            },
            callback,
        ))
    });
    read.collect()
}

/// Returns the table of registered functions; `None` unless a library is being loaded.
fn registration_table(state: &mut State) -> Option<TableRef> {
    let registry = state.registry;
    match stack::field(state, registry, FUNCTIONS) {
        Val::Table(functions) => Some(functions),
        _ => None,
    }
}

/// The arguments of `redis.register_function`.
#[derive(Default)]
struct Registration {
    name: Option<Vec<u8>>,
    description: Option<Vec<u8>>,
    callback: Option<Val>,
    abilities: ScriptFlags,
}

/// `redis.register_function`.
fn register(state: &mut State) -> Pushed {
    let Some(functions) = registration_table(state) else {
        let error = "redis.register_function can only be called on FUNCTION LOAD command";
        return Err(redis::fail(state, error));
    };
    let registration = match stack::arg_count(state) {
        1 => named_args(state),
        2 => positional_args(state),
        _ => Err("wrong number of arguments to redis.register_function"),
    };
    let registration = registration.map_err(|error| redis::fail(state, error))?;
    let name = registration.name.clone().unwrap_or_default();
    if !is_valid_name(&name) {
        return Err(redis::fail(state, INVALID_NAME));
    }
    if registered(state).iter().any(|(known, _)| known.name == name) {
        return Err(redis::fail(state, "Function already exists in the library"));
    }
    store_registration(state, functions, &name, &registration)?;
    Ok(0)
}

fn store_registration(
    state: &mut State,
    functions: TableRef,
    name: &[u8],
    registration: &Registration,
) -> LuaResult<()> {
    let entry = stack::new_table(state);
    let name = stack::string(state, name);
    let description = registration.description.as_ref();
    let description = description.map_or(Val::Bool(false), |text| stack::string(state, text));
    let flags = Val::Num(registration.abilities.bits().into());
    let callback = registration.callback.unwrap_or(Val::Nil);
    for (index, value) in [name, description, flags, callback].into_iter().enumerate() {
        stack::set(state, entry, Val::Num((index + 1) as f64), value)?;
    }
    let index = stack::len(state, functions) + 1;
    stack::set(state, functions, Val::Num(index as f64), Val::Table(entry))
}

pub(in crate::server) const INVALID_NAME: &str = "Library names can only contain letters, \
     numbers, or underscores(_) and must be at least one character long";

/// Whether `name` is a valid library or function name.
pub(in crate::server) fn is_valid_name(name: &[u8]) -> bool {
    !name.is_empty() && name.iter().all(|&byte| byte == b'_' || byte.is_ascii_alphanumeric())
}

fn positional_args(state: &State) -> Result<Registration, &'static str> {
    let name = stack::text(state, stack::arg(state, 1));
    let callback = stack::arg(state, 2);
    if name.is_none() {
        return Err("first argument to redis.register_function must be a string");
    }
    if !matches!(callback, Val::Function(_)) {
        return Err("second argument to redis.register_function must be a function");
    }
    Ok(Registration { name, callback: Some(callback), ..Registration::default() })
}

fn named_args(state: &State) -> Result<Registration, &'static str> {
    let Val::Table(table) = stack::arg(state, 1) else {
        return Err(
            "calling redis.register_function with a single argument is only applicable to Lua \
             table (representing named arguments).",
        );
    };
    let (mut registration, mut key) = (Registration::default(), Val::Nil);
    while let Ok(Some((next, value))) = stack::next(state, table, key) {
        let word = stack::text(state, next)
            .ok_or("named argument key given to redis.register_function is not a string")?;
        registration.set_arg(state, &word.to_ascii_lowercase(), value)?;
        key = next;
    }
    if registration.name.is_none() {
        return Err("redis.register_function must get a function name argument");
    }
    if registration.callback.is_none() {
        return Err("redis.register_function must get a callback argument");
    }
    Ok(registration)
}

impl Registration {
    fn set_arg(&mut self, state: &State, word: &[u8], value: Val) -> Result<(), &'static str> {
        let text = stack::text(state, value);
        match (word, value) {
            (b"function_name", _) => {
                let error = "function_name argument given to redis.register_function must be a \
                             string";
                self.name = Some(text.ok_or(error)?);
            }
            (b"description", _) => {
                let error =
                    "description argument given to redis.register_function must be a string";
                self.description = Some(text.ok_or(error)?);
            }
            (b"callback", Val::Function(_)) => self.callback = Some(value),
            (b"callback", _) => {
                return Err(
                    "callback argument given to redis.register_function must be a function",
                );
            }
            (b"flags", Val::Table(flags)) => {
                let flag = |index| stack::get(state, flags, Val::Num(index as f64));
                let flags = (1..).map(flag).take_while(|flag| !flag.is_nil());
                for flag in flags {
                    let known = stack::text(state, flag)
                        .and_then(|flag| ScriptFlags::named(&flag.to_ascii_lowercase()));
                    self.abilities = self.abilities.with(known.ok_or("unknown flag given")?);
                }
            }
            (b"flags", _) => {
                return Err(
                    "flags argument to redis.register_function must be a table representing \
                     function flags",
                );
            }
            _ => return Err("unknown argument given to redis.register_function"),
        }
        Ok(())
    }
}
