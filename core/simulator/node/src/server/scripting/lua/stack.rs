//! Helpers for the Lua stack and tables, used by the Rust functions that scripts call.

use rilua::vm::closure::{Closure, RustClosure};
use rilua::vm::gc::arena::GcRef;
use rilua::vm::state::LuaState;
use rilua::vm::table;
use rilua::{LuaError, LuaResult, RustFn, Val, runtime_error};

pub(super) type State = LuaState;
pub(super) type TableRef = GcRef<table::Table>;
/// The result of a Rust function called from Lua: the number of values it pushed.
pub(super) type Pushed = LuaResult<u32>;

/// Returns the number of arguments of the running function.
pub(super) fn arg_count(state: &State) -> usize {
    state.top.saturating_sub(state.base)
}

/// Returns the argument at a 1-based index; nil if it is absent.
pub(super) fn arg(state: &State, index: usize) -> Val {
    if index <= arg_count(state) { state.stack_get(state.base + index - 1) } else { Val::Nil }
}

/// Returns all arguments of the running function.
pub(super) fn all_args(state: &State) -> Vec<Val> {
    (1..=arg_count(state)).map(|index| arg(state, index)).collect()
}

/// Returns the bytes of a string, or of a number as Lua formats it; `None` for other types.
pub(super) fn text(state: &State, value: Val) -> Option<Vec<u8>> {
    match value {
        Val::Str(string) => state.gc.string_arena.get(string).map(|found| found.data().to_vec()),
        Val::Num(_) => Some(value.to_string().into_bytes()),
        _ => None,
    }
}

/// Returns the bytes of a string; `None` for all other types, including numbers.
pub(super) fn string_of(state: &State, value: Val) -> Option<Vec<u8>> {
    text(state, value).filter(|_| matches!(value, Val::Str(_)))
}

pub(super) fn string(state: &mut State, bytes: impl AsRef<[u8]>) -> Val {
    Val::Str(state.gc.intern_string(bytes.as_ref()))
}

pub(super) fn new_table(state: &mut State) -> TableRef {
    state.gc.alloc_table(table::Table::new())
}

/// Reads a table entry, ignoring metatables (`rawget`).
pub(super) fn get(state: &State, table: TableRef, key: Val) -> Val {
    state.gc.tables.get(table).map_or(Val::Nil, |table| table.get(key, &state.gc.string_arena))
}

pub(super) fn field(state: &mut State, table: TableRef, name: &str) -> Val {
    let key = string(state, name);
    get(state, table, key)
}

pub(super) fn set(state: &mut State, table: TableRef, key: Val, value: Val) -> LuaResult<()> {
    let gc = &mut state.gc;
    let found = gc.tables.get_mut(table).ok_or_else(|| runtime_error("the table is gone"))?;
    found.raw_set(key, value, &gc.string_arena)?;
    gc.barrier_back(table);
    Ok(())
}

pub(super) fn set_field(
    state: &mut State,
    table: TableRef,
    name: &str,
    value: Val,
) -> LuaResult<()> {
    let key = string(state, name);
    set(state, table, key, value)
}

/// Returns the entry after `key`, in the order of Lua's `next`.
pub(super) fn next(state: &State, table: TableRef, key: Val) -> LuaResult<Option<(Val, Val)>> {
    match state.gc.tables.get(table) {
        Some(table) => table.next(key, &state.gc.string_arena),
        None => Ok(None),
    }
}

pub(super) fn len(state: &State, table: TableRef) -> usize {
    state.gc.tables.get(table).map_or(0, |table| table.len(&state.gc.string_arena))
}

/// Creates a Lua array of strings.
pub(super) fn string_array(state: &mut State, texts: &[bytes::Bytes]) -> LuaResult<TableRef> {
    let list = new_table(state);
    for (index, bytes) in texts.iter().enumerate() {
        let value = string(state, bytes);
        set(state, list, Val::Num((index + 1) as f64), value)?;
    }
    Ok(list)
}

pub(super) fn function(state: &mut State, name: &str, run: RustFn) -> Val {
    Val::Function(state.gc.alloc_closure(Closure::Rust(RustClosure::new(run, name))))
}

/// Creates a table of Rust functions.
pub(super) fn library(state: &mut State, functions: &[(&str, RustFn)]) -> LuaResult<TableRef> {
    let table = new_table(state);
    add_functions(state, table, functions)?;
    Ok(table)
}

pub(super) fn add_functions(
    state: &mut State,
    table: TableRef,
    functions: &[(&str, RustFn)],
) -> LuaResult<()> {
    for (name, run) in functions {
        let function = function(state, name, *run);
        set_field(state, table, name, function)?;
    }
    Ok(())
}

/// Returns an error that a script catches as `value`.
pub(super) fn raise(state: &mut State, value: Val) -> LuaError {
    state.error_object = Some(value);
    runtime_error("")
}

/// Pushes `value` as the function's only result.
pub(super) fn return_one(state: &mut State, value: Val) -> Pushed {
    state.push(value);
    Ok(1)
}

/// Returns the first upvalue of the running Rust function.
pub(super) fn upvalue(state: &State) -> Val {
    upvalue_of(state, state.stack_get(state.call_stack[state.ci].func))
}

/// Returns the first upvalue of a Rust closure; nil if there is none.
pub(super) fn upvalue_of(state: &State, function: Val) -> Val {
    let Val::Function(function) = function else { return Val::Nil };
    let found = state.gc.closures.get(function).and_then(Closure::as_rust);
    found.and_then(|function| function.upvalues.first().copied()).unwrap_or(Val::Nil)
}

/// Returns `source:line` of the innermost Lua frame.
pub(super) fn location(state: &State) -> String {
    let frames = state.call_stack[..=state.ci].iter().rev();
    let mut lines = frames.filter_map(|frame| {
        let Val::Function(function) = state.stack_get(frame.func) else { return None };
        let function = state.gc.closures.get(function)?.as_lua()?;
        let line = function.proto.line_info.get(frame.saved_pc.saturating_sub(1))?;
        Some(format!("{}:{line}", function.proto.source.trim_start_matches('@')))
    });
    lines.next().unwrap_or_else(|| "?:0".to_owned())
}
