//! The Lua engine: runs one script or function.
//!
//! The rule (Redis 7.0, `script_lua.c: luaCallFunction`,
//! `eval.c: luaCreateFunction, scriptingInit`): a script is a function without parameters, and its
//! return value is the reply. An uncaught error names the script and the line.
//!
//! How we differ: Redis has one interpreter; we have one per script, which is reset after each run.
//! The interpreter is the `rilua` crate, which follows Lua 5.1: `pairs` yields string keys in the
//! same order. Tables and functions print small numbers where Lua prints addresses.

mod bits;
mod builtins;
mod cache;
mod depth_limit;
mod host;
mod json;
mod library;
mod limit;
mod msgpack;
mod readonly;
mod redis;
mod reply;
mod rewind;
mod stack;
mod struct_lib;

use bytes::Bytes;
use cache::Interpreter;
use hashslot_store::{Protocol, Reply};
pub(super) use host::{Host, Propagate};
pub(super) use library::{INVALID_NAME, fcall, is_valid_name, load};
use redis::ScriptApi;
use rilua::{Function, Lua, LuaApiMut, LuaError, LuaResult, Val, runtime_error};
use stack::State;

use crate::server::config::identity::ServerIdentity;

/// The inputs of one script run.
pub(super) struct ScriptInput<'a> {
    /// The script's SHA1 or the function's name, as used in error messages.
    pub name: &'a str,
    /// The source code, without the shebang line.
    pub text: &'a [u8],
    pub keys: &'a [Bytes],
    pub args: &'a [Bytes],
    pub identity: ServerIdentity,
}

/// The result of a script run.
pub(super) struct ScriptResult {
    pub reply: Reply,
    /// Whether the reply is an error that is already counted in the statistics.
    pub counted: Counted,
    pub termination: Termination,
}

/// Whether a script finished, or exhausted its instruction budget and counts as non-terminating.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Termination {
    Finished,
    TimedOut,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Counted {
    Yes,
    No,
}

const SCRIPT: &str = "@user_script";

/// Compiles a script to check its syntax. `Err` is the error message.
pub(super) fn check(text: &[u8]) -> Result<(), String> {
    compile(&mut Lua::new_empty(), text, SCRIPT).map(|_| ()).map_err(|error| error.to_string())
}

fn compile(lua: &mut Lua, text: &[u8], chunk: &str) -> LuaResult<Function> {
    if builtins::is_compiled(text) {
        let name = &chunk[1..];
        return Err(runtime_error(format!("{name}:1: unexpected symbol near 'char(27)'")));
    }
    depth_limit::check(text, chunk)?;
    lua.load_bytes(text, chunk)
}

/// Runs an EVAL script to completion.
pub(super) fn eval(host: &mut dyn Host, task: &ScriptInput<'_>) -> ScriptResult {
    let mut interpreter = match Interpreter::take(task) {
        Ok(interpreter) => interpreter,
        Err(error) => {
            return into_result(
                Lua::new_empty().state_mut(),
                Err(error),
                host.protocol(),
                task.name,
            );
        }
    };
    let result = host::scope(host, || interpreter.run(task));
    let outcome = into_result(interpreter.lua.state_mut(), result, host.protocol(), task.name);
    interpreter.release(task.name);
    outcome
}

/// Opens all libraries that are available to scripts.
fn open(state: &mut State, api: ScriptApi, identity: &ServerIdentity) -> LuaResult<()> {
    builtins::open(state)?;
    for library in [json::open, struct_lib::open, msgpack::open, bits::open] {
        library(state)?;
    }
    redis::open(state, api, identity)
}

/// Converts a script's return value or uncaught error into its result.
fn into_result(
    state: &mut State,
    result: LuaResult<Vec<Val>>,
    protocol: Protocol,
    name: &str,
) -> ScriptResult {
    match result {
        Ok(values) => {
            let value = values.first().copied().unwrap_or(Val::Nil);
            let counted = was_counted(state, value);
            ScriptResult {
                reply: reply::from_value(state, value, protocol),
                counted,
                termination: Termination::Finished,
            }
        }
        Err(error) => {
            let location = error_location(state, &error);
            let ((text, counted), termination) = if limit::is_exhausted(state) {
                ((limit::KILLED.to_owned(), Counted::No), Termination::TimedOut)
            } else {
                (error_message(state, &error), Termination::Finished)
            };
            let reply = Reply::error(format!("{text} script: {name}, on {location}."));
            ScriptResult { reply, counted, termination }
        }
    }
}

/// Returns the message of an uncaught error, including its error code, and whether it is already
/// counted.
fn error_message(state: &mut State, error: &LuaError) -> (String, Counted) {
    match state.error_object.take() {
        Some(Val::Table(table)) => {
            let text = stack::field(state, table, "err");
            let text = stack::text(state, text).unwrap_or_else(|| b"ERR".to_vec());
            (String::from_utf8_lossy(&text).into_owned(), was_counted(state, Val::Table(table)))
        }
        Some(value) => {
            let text = stack::text(state, value).unwrap_or_else(|| value.to_string().into());
            (format!("ERR {}", String::from_utf8_lossy(&text)), Counted::No)
        }
        None => match error {
            LuaError::Runtime(error) if !error.message.starts_with("user_") => {
                (format!("ERR {}: {error}", stack::location(state)), Counted::No)
            }
            _ => (format!("ERR {error}"), Counted::No),
        },
    }
}

fn was_counted(state: &mut State, value: Val) -> Counted {
    let Val::Table(table) = value else { return Counted::No };
    match stack::field(state, table, reply::COUNTED) {
        Val::Bool(true) => Counted::Yes,
        _ => Counted::No,
    }
}

/// Returns the location of an error: the innermost Lua function, or the line at the start of an
/// interpreter error.
fn error_location(state: &State, error: &LuaError) -> String {
    let text = error.to_string();
    if state.error_object.is_none()
        && let Some((chunk, rest)) = text.split_once(':')
        && let Some(Ok(line)) = rest.split(':').next().map(str::parse::<u32>)
    {
        return format!("@{chunk}:{line}");
    }
    format!("@{}", stack::location(state))
}
