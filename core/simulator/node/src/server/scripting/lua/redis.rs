//! The `redis` table, through which a script calls its server, and the other globals that Redis
//! adds.
//!
//! The rule (Redis 7.0, `script_lua.c: luaRegisterRedisAPI, luaRedisGenericCommand`, `eval.c:
//! scriptingInit`): a failing `redis.call` raises an error, which is a table with the field `err`;
//! `redis.pcall` returns it instead. Valkey also calls the table `server`, and adds its own name
//! and version (`luaRegisterServerAPI, luaRegisterVersion`).
//!
//! How we differ: the output of `redis.log` is discarded, and there is no debugger.

use bytes::Bytes;
use hashslot_store::Protocol;
use rilua::stdlib::base;
use rilua::{LuaError, LuaResult, RustFn, Val};

use super::host::{self, Propagate};
use super::reply;
use super::stack::{self, Pushed, State, TableRef};
use crate::server::config::identity::ServerIdentity;

const FUNCTIONS: &[(&str, RustFn)] = &[
    ("call", |state| call(state, OnError::Raise)),
    ("pcall", |state| call(state, OnError::Return)),
    ("log", log),
    ("setresp", set_protocol),
    ("sha1hex", sha1hex),
    ("error_reply", error_reply),
    ("status_reply", status_reply),
    ("set_repl", set_replication),
    ("acl_check_cmd", acl_check_cmd),
];

/// The functions that only EVAL scripts have.
const EVAL_FUNCTIONS: &[(&str, RustFn)] = &[
    ("breakpoint", |state| stack::return_one(state, Val::Bool(false))),
    ("debug", |_| Ok(0)),
    ("replicate_commands", |state| stack::return_one(state, Val::Bool(true))),
];

const CONSTANTS: &[(&str, f64)] = &[
    ("LOG_DEBUG", 0.0),
    ("LOG_VERBOSE", 1.0),
    ("LOG_NOTICE", 2.0),
    ("LOG_WARNING", LOG_WARNING),
    ("REPL_NONE", 0.0),
    ("REPL_AOF", 1.0),
    ("REPL_SLAVE", REPL_REPLICA as f64),
    ("REPL_REPLICA", REPL_REPLICA as f64),
    ("REPL_ALL", 3.0),
];
/// The number of leading entries of `CONSTANTS` that are available while a library is loading.
const LOAD_TIME_CONSTANTS: usize = 4;
const LOG_WARNING: f64 = 3.0;
const REPL_REPLICA: i64 = 2;

/// Whether a command's error is raised (`redis.call`) or returned (`redis.pcall`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OnError {
    Raise,
    Return,
}

/// The kind of code for which the `redis` table is built: EVAL scripts or functions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ScriptApi {
    Eval,
    Functions,
}

pub(super) fn open(state: &mut State, api: ScriptApi, identity: &ServerIdentity) -> LuaResult<()> {
    let redis = stack::library(state, FUNCTIONS)?;
    if api == ScriptApi::Eval {
        stack::add_functions(state, redis, EVAL_FUNCTIONS)?;
    }
    add_constants(state, redis, CONSTANTS, identity)?;
    let globals = state.global;
    set_globals(state, globals, redis, identity)?;
    stack::add_functions(state, globals, &[("pcall", protected_call)])
}

/// Adds the numeric constants and the server's versions to the `redis` table.
fn add_constants(
    state: &mut State,
    redis: TableRef,
    numbers: &[(&str, f64)],
    identity: &ServerIdentity,
) -> LuaResult<()> {
    for (name, number) in numbers {
        stack::set_field(state, redis, name, Val::Num(*number))?;
    }
    add_version(state, redis, "REDIS_VERSION", identity.redis_version)?;
    if identity.tells_name {
        add_version(state, redis, "VALKEY_VERSION", identity.release)?;
        let name = stack::string(state, identity.name);
        stack::set_field(state, redis, "SERVER_NAME", name)?;
    }
    Ok(())
}

/// Adds `release` as the field `name`, and as a number with one byte per part as `name_NUM`.
fn add_version(state: &mut State, redis: TableRef, name: &str, release: &str) -> LuaResult<()> {
    let parts = release.split('.').filter_map(|part| part.parse::<u32>().ok());
    let number = parts.fold(0, |number, part| (number << 8) | part);
    stack::set_field(state, redis, &format!("{name}_NUM"), Val::Num(number.into()))?;
    let text = stack::string(state, release);
    stack::set_field(state, redis, name, text)
}

/// Builds the globals that a library sees while loading; `more` adds functions to its `redis`
/// table.
pub(super) fn load_time_globals(
    state: &mut State,
    more: &[(&str, RustFn)],
    identity: &ServerIdentity,
) -> LuaResult<TableRef> {
    let (redis, globals) = (stack::library(state, more)?, stack::new_table(state));
    stack::add_functions(state, redis, &[("log", log)])?;
    add_constants(state, redis, &CONSTANTS[..LOAD_TIME_CONSTANTS], identity)?;
    set_globals(state, globals, redis, identity)?;
    Ok(globals)
}

/// Stores the `redis` table in `globals` under each of its names.
fn set_globals(
    state: &mut State,
    globals: TableRef,
    redis: TableRef,
    identity: &ServerIdentity,
) -> LuaResult<()> {
    if identity.tells_name {
        stack::set_field(state, globals, "server", Val::Table(redis))?;
    }
    stack::set_field(state, globals, "redis", Val::Table(redis))
}

/// Builds a Redis error value: a table whose `err` field is `text` with the code `ERR`.
pub(super) fn error(state: &mut State, text: &str) -> LuaResult<Val> {
    let text = format!("ERR {text}");
    reply::one_field(state, "err", |state| Ok(stack::string(state, text)))
}

pub(super) fn fail(state: &mut State, text: &str) -> LuaError {
    match error(state, text) {
        Ok(error) => stack::raise(state, error),
        Err(error) => error,
    }
}

/// Returns the error for calling the function `name` outside a script invocation.
fn no_invocation_error(state: &mut State, name: &str) -> LuaError {
    fail(state, &format!("{name} can only be called inside a script invocation"))
}

fn call(state: &mut State, on_error: OnError) -> Pushed {
    let args = match arguments(state) {
        Ok(args) => args,
        Err(text) => {
            let error = error(state, text)?;
            return raise_or_return(state, error, on_error);
        }
    };
    let Some((response, protocol)) = host::with(|host| (host.call(args), host.protocol())) else {
        return Err(no_invocation_error(state, "redis.call/pcall"));
    };
    match response {
        Ok(response) => {
            let value = reply::into_value(state, &response, protocol)?;
            match response.is_error() {
                true => raise_or_return(state, value, on_error),
                false => stack::return_one(state, value),
            }
        }
        Err(text) => {
            let error = rejection_error(state, &text)?;
            raise_or_return(state, error, on_error)
        }
    }
}

fn rejection_error(state: &mut State, text: &str) -> LuaResult<Val> {
    let error = match text.strip_prefix('-') {
        Some(text) => reply::one_field(state, "err", |state| Ok(stack::string(state, text)))?,
        None => error(state, text)?,
    };
    reply::mark_counted(state, error)?;
    Ok(error)
}

fn raise_or_return(state: &mut State, error: Val, on_error: OnError) -> Pushed {
    match on_error {
        OnError::Raise => Err(stack::raise(state, error)),
        OnError::Return => stack::return_one(state, error),
    }
}

fn arguments(state: &State) -> Result<Vec<Bytes>, &'static str> {
    let args = stack::all_args(state);
    if args.is_empty() {
        return Err("Please specify at least one argument for this redis lib call");
    }
    let read = args.into_iter().map(|value| reply::argument(state, value));
    let wrong = "Lua redis lib command arguments must be strings or integers";
    read.collect::<Option<Vec<Bytes>>>().ok_or(wrong)
}

/// Lua's `pcall`, changed to return the message of a Redis error instead of its table.
fn protected_call(state: &mut State) -> Pushed {
    let pushed = base::lua_pcall(state)?;
    let first = state.top - pushed as usize;
    if state.stack_get(first) == Val::Bool(false)
        && let Val::Table(error) = state.stack_get(first + 1)
        && let text @ (Val::Str(_) | Val::Num(_)) = stack::field(state, error, "err")
    {
        state.stack_set(first + 1, text);
    }
    Ok(pushed)
}

fn log(state: &mut State) -> Pushed {
    if stack::arg_count(state) < 2 {
        return Err(fail(state, "redis.log() requires two arguments or more."));
    }
    match number(state, 1) {
        None => Err(fail(state, "First argument must be a number (log level).")),
        Some(level) if !(0.0..=LOG_WARNING).contains(&level.trunc()) => {
            Err(fail(state, "Invalid debug level."))
        }
        Some(_) => Ok(0),
    }
}

/// Returns an argument as a number, if it is one or converts to one.
fn number(state: &State, index: usize) -> Option<f64> {
    state.check_number(index).ok()
}

fn set_protocol(state: &mut State) -> Pushed {
    if !host::is_set() {
        return Err(no_invocation_error(state, "redis.setresp"));
    }
    if stack::arg_count(state) != 1 {
        return Err(fail(state, "redis.setresp() requires one argument."));
    }
    let protocol = match number(state, 1).unwrap_or(0.0) as i64 {
        2 => Protocol::Resp2,
        3 => Protocol::Resp3,
        _ => return Err(fail(state, "RESP version must be 2 or 3.")),
    };
    host::with(|host| host.set_protocol(protocol));
    Ok(0)
}

fn set_replication(state: &mut State) -> Pushed {
    if !host::is_set() {
        return Err(no_invocation_error(state, "redis.set_repl"));
    }
    if stack::arg_count(state) != 1 {
        return Err(fail(state, "redis.set_repl() requires two arguments."));
    }
    let flags = number(state, 1).unwrap_or(0.0) as i64;
    if !(0..=3).contains(&flags) {
        let error = "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.";
        return Err(fail(state, error));
    }
    let propagate = if flags & REPL_REPLICA == 0 { Propagate::No } else { Propagate::Yes };
    host::with(|host| host.set_propagation(propagate));
    Ok(0)
}

fn acl_check_cmd(state: &mut State) -> Pushed {
    if !host::is_set() {
        return Err(no_invocation_error(state, "redis.acl_check_cmd"));
    }
    let args = arguments(state).map_err(|text| fail(state, text))?;
    match host::with(|host| host.acl_check(&args)).flatten() {
        Some(may) => stack::return_one(state, Val::Bool(may)),
        None => Err(fail(state, "Invalid command passed to redis.acl_check_cmd()")),
    }
}

fn sha1hex(state: &mut State) -> Pushed {
    if stack::arg_count(state) != 1 {
        return Err(fail(state, "wrong number of arguments"));
    }
    let text = stack::text(state, stack::arg(state, 1)).unwrap_or_default();
    let digest = stack::string(state, hashslot_store::sha1_hex(&text));
    stack::return_one(state, digest)
}

/// Returns the function's argument if there is exactly one and it is a string.
fn only_string(state: &State) -> Option<Vec<u8>> {
    stack::string_of(state, stack::arg(state, 1)).filter(|_| stack::arg_count(state) == 1)
}

fn error_reply(state: &mut State) -> Pushed {
    let Some(text) = only_string(state) else {
        let error = error(state, "wrong number or type of arguments")?;
        return stack::return_one(state, error);
    };
    let text = text.strip_prefix(b"-").unwrap_or(&text);
    let text = match text.contains(&b' ') {
        true => text.to_vec(),
        false => [b"ERR ", text].concat(),
    };
    let end = text.trim_ascii_end().len().max(1);
    let error = reply::one_field(state, "err", |state| Ok(stack::string(state, &text[..end])))?;
    stack::return_one(state, error)
}

fn status_reply(state: &mut State) -> Pushed {
    let Some(text) = only_string(state) else {
        let error = error(state, "wrong number or type of arguments")?;
        return stack::return_one(state, error);
    };
    let status = reply::one_field(state, "ok", |state| Ok(stack::string(state, text)))?;
    stack::return_one(state, status)
}
