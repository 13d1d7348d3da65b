//! Resource limits for scripts: VM instructions and memory.
//!
//! The rule (Redis 7.0, `script.c: scriptInterrupt`): a script runs without limit until it is
//! killed with an error that it cannot catch.
//!
//! How we differ: a script gets an instruction budget, after which it is treated as non-terminating
//! (busy). Its memory is limited too; exceeding that is an error.

use rilua::stdlib::{base, coroutine, string};
use rilua::vm::callinfo::LUA_MULTRET;
use rilua::vm::closure::{Closure, RustClosure};
use rilua::vm::gc::arena::GcRef;
use rilua::vm::state::{LuaThread, MASK_COUNT};
use rilua::{LuaResult, RustFn, Val, runtime_error};

use super::stack::{self, Pushed, State};

/// The instruction budget of a script: a few seconds in a browser.
const INSTRUCTIONS_MAX: i32 = 20_000_000;
/// The call depth that resuming a coroutine counts for.
const RESUME_DEPTH: u16 = 5;
const MEMORY_BYTES: usize = 64 << 20;
/// The maximum length of a single string, in bytes.
const STRING_BYTES_MAX: usize = 32 << 20;

/// The error of a killed script.
pub(super) const KILLED: &str = "ERR Script killed by user with SCRIPT KILL...";

/// Sets the instruction and memory limits. The hook `stop` is called once the instructions are used
/// up.
pub(super) fn install(state: &mut State, stop: RustFn) {
    state.gc.set_alloc_limit(MEMORY_BYTES);
    state.hook.hook_func = stack::function(state, "(limit)", stop);
    state.hook.hook_mask = MASK_COUNT;
    state.hook.hook_count = INSTRUCTIONS_MAX;
    state.hook.base_hook_count = 1;
}

/// The hook for an exhausted budget: fails every further instruction.
pub(super) fn kill_hook(_: &mut State) -> Pushed {
    Err(runtime_error(KILLED))
}

/// Whether the instruction budget is exhausted.
pub(super) fn is_exhausted(state: &State) -> bool {
    state.hook.hook_count <= 1
}

/// `coroutine.resume`, charged to the script's instruction budget.
pub(super) fn resume(state: &mut State) -> Pushed {
    match stack::arg(state, 1) {
        Val::Thread(thread) => with_shared_budget(state, thread, coroutine::co_resume),
        _ => coroutine::co_resume(state),
    }
}

/// `coroutine.wrap`, charged to the script's instruction budget.
pub(super) fn wrap(state: &mut State) -> Pushed {
    coroutine::co_wrap(state)?;
    let inner = state.pop();
    let mut outer = RustClosure::new(resume_wrapped, "wrap");
    outer.upvalues = vec![inner];
    let outer = state.gc.alloc_closure(Closure::Rust(outer));
    stack::return_one(state, Val::Function(outer))
}

fn resume_wrapped(state: &mut State) -> Pushed {
    let inner = stack::upvalue(state);
    let Val::Thread(thread) = stack::upvalue_of(state, inner) else {
        return Err(runtime_error("the coroutine is gone"));
    };
    with_shared_budget(state, thread, |state| {
        let (args, place) = (stack::all_args(state), state.top);
        state.push(inner);
        args.into_iter().for_each(|arg| state.push(arg));
        state.call_function(place, LUA_MULTRET)?;
        Ok((state.top - place) as u32)
    })
}

/// Resumes a coroutine with the script's instruction budget. It inherits the call depth, which
/// limits nested resumes.
fn with_shared_budget(
    state: &mut State,
    thread: GcRef<LuaThread>,
    run: impl FnOnce(&mut State) -> Pushed,
) -> Pushed {
    let (hook, depth) = (state.hook.clone(), state.call_depth + RESUME_DEPTH);
    if let Some(thread) = state.gc.threads.get_mut(thread) {
        (thread.hook, thread.call_depth) = (hook, depth);
    }
    let pushed = run(state);
    let left = state.gc.threads.get(thread).map(|thread| thread.hook.hook_count);
    state.hook.hook_count = left.filter(|&left| left > 0).unwrap_or(1);
    pushed
}

fn check_string_len(bytes: usize) -> LuaResult<()> {
    if bytes > STRING_BYTES_MAX { Err(rilua::LuaError::Memory) } else { Ok(()) }
}

/// `string.rep`, with a limit on the result's length.
pub(super) fn repeat(state: &mut State) -> Pushed {
    let (text, times) = (state.check_string(1)?, state.check_integer(2)?);
    check_string_len(text.len().saturating_mul(usize::try_from(times).unwrap_or(0)))?;
    string::str_rep(state)
}

/// `string.gsub`, with a limit on the result's length, since every replacement may be longer than
/// its match.
pub(super) fn gsub(state: &mut State) -> Pushed {
    let of = |place| stack::text(state, stack::arg(state, place)).map_or(0, |text| text.len());
    let (text, new) = (of(1), of(3));
    match stack::arg(state, 3) {
        maker @ (Val::Function(_) | Val::Table(_)) => {
            let mut counting = RustClosure::new(replacement, "gsub");
            counting.upvalues = vec![maker, Val::Num(0.0)];
            let counting = Val::Function(state.gc.alloc_closure(Closure::Rust(counting)));
            state.stack_set(state.base + 2, counting);
        }
        Val::Str(_) | Val::Num(_) if new > 1 << 10 => check_string_len(text.saturating_mul(new))?,
        Val::Str(_) | Val::Num(_) => {}
        _ => return Err(state.arg_error(3, "string/function/table expected")),
    }
    string::str_gsub(state)
}

/// Gets the `gsub` replacement from a function or table, and fails once the total length exceeds
/// the limit.
fn replacement(state: &mut State) -> Pushed {
    let maker = stack::upvalue(state);
    let value = if let Val::Table(_) = maker {
        let key = stack::arg(state, 1);
        state.gettable(maker, key)?
    } else {
        let (args, place) = (stack::all_args(state), state.top);
        state.push(maker);
        args.into_iter().for_each(|arg| state.push(arg));
        state.call_function(place, 1)?;
        state.stack_get(place)
    };
    let bytes = stack::text(state, value).map_or(0, |text| text.len());
    if let Val::Function(own) = state.stack_get(state.call_stack[state.ci].func)
        && let Some(Closure::Rust(own)) = state.gc.closures.get_mut(own)
        && let [_, Val::Num(all)] = &mut own.upvalues[..]
    {
        *all += bytes as f64;
        check_string_len(*all as usize)?;
    }
    match value {
        Val::Nil | Val::Bool(false) | Val::Str(_) | Val::Num(_) => stack::return_one(state, value),
        _ => {
            let (place, kind) = (stack::location(state), value.type_name());
            Err(runtime_error(format!("{place}: invalid replacement value (a {kind})")))
        }
    }
}

/// `table.concat`, with a limit on the result's length.
pub(super) fn concat(state: &mut State) -> Pushed {
    let Val::Table(list) = stack::arg(state, 1) else { return Err(state.type_error(1, "table")) };
    let between = match stack::arg(state, 2) {
        Val::Nil => Vec::new(),
        _ => state.check_string(2)?,
    };
    let first = state.opt_integer(3, 1)?;
    let last = state.opt_integer(4, stack::len(state, list) as i64)?;
    let mut all = Vec::new();
    for place in first..=last {
        let part = stack::get(state, list, Val::Num(place as f64));
        let Some(text) = stack::text(state, part) else {
            let kind = part.type_name();
            let error = format!("invalid value ({kind}) at index {place} in table for 'concat'");
            return Err(runtime_error(error));
        };
        if place > first {
            all.extend(&between);
        }
        all.extend(text);
        check_string_len(all.len())?;
    }
    let all = stack::string(state, all);
    stack::return_one(state, all)
}

/// `unpack`, with Lua's limit on the number of results.
pub(super) fn unpack(state: &mut State) -> Pushed {
    /// The maximum number of values on a function's stack, including its arguments
    /// (`luaconf.h: LUAI_MAXCSTACK`).
    const VALUES_MAX: f64 = 8_000.0;
    let len = match stack::arg(state, 1) {
        Val::Table(list) => stack::len(state, list) as f64,
        _ => return Err(state.type_error(1, "table")),
    };
    let number = |place, default| match stack::arg(state, place) {
        Val::Nil => Ok(default),
        _ => state.check_number(place),
    };
    let results = number(3, len)? - number(2, 1.0)? + 1.0;
    if results + stack::all_args(state).len() as f64 > VALUES_MAX {
        return Err(runtime_error("too many results to unpack"));
    }
    base::lua_unpack(state)
}
