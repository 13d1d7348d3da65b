//! Read-only globals and library tables for scripts.
//!
//! The rule (Redis 7.0, `script_lua.c: luaSetErrorMetatable, luaSetTableProtectionRecursively`):
//! reading an undefined global is an error, and so is modifying a global or a library table.
//!
//! Stock Lua has no read-only tables, so each one is replaced by an empty proxy table that forwards
//! reads and rejects writes.

use rilua::stdlib::{base, table};
use rilua::vm::closure::Closure;
use rilua::{LuaResult, RustFn, Val, runtime_error};

use super::builtins::STRING_METATABLE;
use super::stack::{self, Pushed, State, TableRef};

const READONLY_ERROR: &str = "Attempt to modify a readonly table";
/// The name of the `__newindex` function that identifies a proxy; a script cannot create a function
/// with this name.
const GUARD: &str = "(guard)";

/// Proxy-aware replacements for the base functions that would bypass the protection.
pub(super) const FUNCTIONS: &[(&str, RustFn)] = &[
    ("getmetatable", getmetatable),
    ("rawset", |state| if_writable(state, base::lua_rawset)),
    ("setmetatable", |state| if_writable(state, base::lua_setmetatable)),
    ("rawget", |state| unwrapped(state, base::lua_rawget)),
    ("next", |state| unwrapped(state, base::lua_next)),
    ("pairs", |state| unwrapped(state, pairs)),
    ("ipairs", |state| unwrapped(state, base::lua_ipairs)),
];

/// Proxy-aware replacements for functions of the `table` library.
pub(super) const TABLE_FUNCTIONS: &[(&str, RustFn)] = &[
    ("insert", |state| if_writable(state, table::tab_insert)),
    ("foreach", |state| unwrapped(state, table::tab_foreach)),
];

/// Creates a read-only proxy for `table`.
pub(super) fn readonly_proxy(state: &mut State, table: TableRef) -> LuaResult<TableRef> {
    let (shown, metatable) = (stack::new_table(state), stack::new_table(state));
    let guard = stack::function(state, GUARD, reject_write);
    stack::set_field(state, metatable, "__index", Val::Table(table))?;
    stack::set_field(state, metatable, "__newindex", guard)?;
    set_metatable(state, shown, metatable);
    Ok(shown)
}

/// Makes reading a missing key of `table` an error.
fn make_strict(state: &mut State, table: TableRef) -> LuaResult<()> {
    let metatable = stack::new_table(state);
    let missing = stack::function(state, "(missing)", missing);
    stack::set_field(state, metatable, "__index", missing)?;
    set_metatable(state, table, metatable);
    Ok(())
}

/// Restricts the globals to those in `shown`, until [`unhide_globals`] exposes the rest.
pub(super) fn hide_globals(state: &mut State, shown: TableRef) -> LuaResult<()> {
    let (all, registry) = (state.global, state.registry);
    stack::set_field(state, registry, ALL, Val::Table(all))?;
    if let Val::Table(redis) = stack::field(state, shown, "redis") {
        make_strict(state, redis)?;
        let redis = readonly_proxy(state, redis)?;
        stack::set_field(state, shown, "redis", Val::Table(redis))?;
    }
    share_redis_proxy(state, shown)?;
    make_strict(state, shown)?;
    state.global = readonly_proxy(state, shown)?;
    Ok(())
}

/// Points the global `server`, if there is one, at the proxy of `redis`, so that the two are equal.
fn share_redis_proxy(state: &mut State, globals: TableRef) -> LuaResult<()> {
    if stack::field(state, globals, "server").is_nil() {
        return Ok(());
    }
    let proxy = stack::field(state, globals, "redis");
    stack::set_field(state, globals, "server", proxy)
}

/// Undoes [`hide_globals`] for the functions created since.
pub(super) fn unhide_globals(state: &mut State) -> LuaResult<()> {
    let (seen, registry) = (state.global, state.registry);
    let all = stack::field(state, registry, ALL);
    match state.gc.tables.get(seen).and_then(|table| table.metatable()) {
        Some(metatable) => stack::set_field(state, metatable, "__index", all),
        None => Ok(()),
    }
}

const ALL: &str = "all globals";
const NEXT: &str = "next";

/// Makes the globals and their library tables read-only, and reading an undefined global an error.
pub(super) fn protect_globals(state: &mut State) -> LuaResult<()> {
    let globals = state.global;
    let mut key = Val::Nil;
    while let Some((name, value)) = stack::next(state, globals, key)? {
        if let Val::Table(library) = value
            && library != globals
        {
            let shown = readonly_proxy(state, library)?;
            stack::set(state, globals, name, Val::Table(shown))?;
            protect_string_metatable(state, library, shown)?;
        }
        key = name;
    }
    share_redis_proxy(state, globals)?;
    make_strict(state, globals)?;
    let (next, registry) = (stack::field(state, globals, NEXT), state.registry);
    stack::set_field(state, registry, NEXT, next)?;
    let shown = readonly_proxy(state, globals)?;
    let hidden = state.gc.tables.get(shown).and_then(|table| table.metatable());
    if let Some(hidden) = hidden {
        let missing = stack::function(state, "(missing)", missing);
        mask_metatable(state, hidden, missing)?;
    }
    stack::set_field(state, globals, "_G", Val::Table(shown))?;
    state.global = shown;
    Ok(())
}

/// If `library` is the string library, makes `getmetatable` of a string expose only its proxy.
fn protect_string_metatable(
    state: &mut State,
    library: TableRef,
    shown: TableRef,
) -> LuaResult<()> {
    let Some(metatable) = state.gc.type_metatables[STRING_METATABLE] else { return Ok(()) };
    if stack::field(state, metatable, "__index") != Val::Table(library) {
        return Ok(());
    }
    mask_metatable(state, metatable, Val::Table(shown))
}

/// Makes `getmetatable` return a read-only table that holds only the given `__index`.
fn mask_metatable(state: &mut State, metatable: TableRef, index: Val) -> LuaResult<()> {
    let seen = stack::new_table(state);
    stack::set_field(state, seen, "__index", index)?;
    let seen = readonly_proxy(state, seen)?;
    stack::set_field(state, metatable, "__metatable", Val::Table(seen))
}

fn set_metatable(state: &mut State, table: TableRef, metatable: TableRef) {
    if let Some(table) = state.gc.tables.get_mut(table) {
        table.set_metatable(Some(metatable));
    }
}

/// Returns the table behind a read-only proxy; `None` if `value` is not a proxy.
pub(super) fn proxy_target(state: &mut State, value: Val) -> Option<TableRef> {
    let Val::Table(table) = value else { return None };
    let metatable = state.gc.tables.get(table)?.metatable()?;
    let Val::Function(guard) = stack::field(state, metatable, "__newindex") else { return None };
    let is_guard = match state.gc.closures.get(guard)? {
        Closure::Rust(function) => function.name == GUARD,
        Closure::Lua(_) => false,
    };
    match stack::field(state, metatable, "__index") {
        Val::Table(real) if is_guard => Some(real),
        _ => None,
    }
}

fn reject_write(_: &mut State) -> Pushed {
    Err(runtime_error(READONLY_ERROR))
}

fn missing(state: &mut State) -> Pushed {
    let name = stack::text(state, stack::arg(state, 2));
    let Some(name) = name else {
        let error = "Second argument to luaProtectedTableError must be a string or number";
        return Err(runtime_error(error));
    };
    let name = String::from_utf8_lossy(&name);
    let error = format!("Script attempted to access nonexistent global variable '{name}'");
    Err(runtime_error(error))
}

/// `getmetatable`, which hides the metatable that implements a proxy.
fn getmetatable(state: &mut State) -> Pushed {
    let value = stack::arg(state, 1);
    if let (Some(_), Val::Table(shown)) = (proxy_target(state, value), value) {
        let metatable = state.gc.tables.get(shown).and_then(|table| table.metatable());
        let seen =
            metatable.map_or(Val::Nil, |metatable| stack::field(state, metatable, "__metatable"));
        return stack::return_one(state, seen);
    }
    base::lua_getmetatable(state)
}

/// Calls a standard function that modifies its table argument, rejecting read-only proxies.
fn if_writable(state: &mut State, run: RustFn) -> Pushed {
    let table = table_arg(state)?;
    if proxy_target(state, table).is_some() {
        let error = stack::string(state, READONLY_ERROR);
        return Err(stack::raise(state, error));
    }
    run(state)
}

/// Calls a standard function that reads its table argument, unwrapping a read-only proxy first.
fn unwrapped(state: &mut State, run: RustFn) -> Pushed {
    let table = table_arg(state)?;
    if let Some(real) = proxy_target(state, table) {
        state.stack_set(state.base, Val::Table(real));
    }
    run(state)
}

/// Returns the first argument, which must be a table.
fn table_arg(state: &State) -> LuaResult<Val> {
    match stack::arg(state, 1) {
        table @ Val::Table(_) => Ok(table),
        _ => Err(state.type_error(1, "table")),
    }
}

/// `pairs`. The standard version looks for `next` in a place that scripts cannot reach.
fn pairs(state: &mut State) -> Pushed {
    let (table, registry) = (stack::arg(state, 1), state.registry);
    let next = stack::field(state, registry, NEXT);
    [next, table, Val::Nil].into_iter().for_each(|value| state.push(value));
    Ok(3)
}
