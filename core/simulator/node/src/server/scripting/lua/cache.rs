//! A cache of interpreters, each with one compiled script.
//!
//! Creating an interpreter takes longer than most scripts run, so the most recently used ones are
//! kept, rewound to their state before the first run. The cache affects only speed, never results.

use std::cell::RefCell;

use rilua::{Function, Lua, LuaApiMut, LuaResult, Val};

use super::redis::ScriptApi;
use super::rewind::{Checkpoint, Rewound};
use super::stack::{self, TableRef};
use super::{SCRIPT, ScriptInput, compile, limit, open, readonly};
use crate::server::config::identity::ServerIdentity;

/// The maximum number of cached interpreters.
const CACHE_SIZE: usize = 16;

thread_local! {
    /// The cached interpreters by script name, most recently used last.
    static READY: RefCell<Vec<(String, Interpreter)>> = const { RefCell::new(Vec::new()) };
}

pub(super) struct Interpreter {
    pub lua: Lua,
    script: Function,
    /// The writable globals table, in which `KEYS` and `ARGV` are set.
    globals: TableRef,
    checkpoint: Checkpoint,
    /// The server version for which the globals were built.
    identity: ServerIdentity,
}

impl Interpreter {
    /// Takes the script's interpreter from the cache, or creates one.
    pub fn take(task: &ScriptInput<'_>) -> LuaResult<Self> {
        let cached = READY.with_borrow_mut(|cached| {
            let place = cached
                .iter()
                .rposition(|(name, ready)| name == task.name && ready.identity == task.identity)?;
            Some(cached.remove(place).1)
        });
        cached.map_or_else(|| Self::new(task.text, task.identity), Ok)
    }

    fn new(text: &[u8], identity: ServerIdentity) -> LuaResult<Self> {
        let mut lua = Lua::new_empty();
        let state = lua.state_mut();
        open(state, ScriptApi::Eval, &identity)?;
        let globals = state.global;
        for name in ["KEYS", "ARGV"] {
            stack::set_field(state, globals, name, Val::Bool(true))?;
        }
        readonly::protect_globals(state)?;
        let script = compile(&mut lua, text, SCRIPT)?;
        limit::install(lua.state_mut(), limit::kill_hook);
        let checkpoint = Checkpoint::take(&mut lua);
        Ok(Self { lua, script, globals, checkpoint, identity })
    }

    pub fn run(&mut self, task: &ScriptInput<'_>) -> LuaResult<Vec<Val>> {
        let state = self.lua.state_mut();
        for (name, texts) in [("KEYS", task.keys), ("ARGV", task.args)] {
            let list = stack::string_array(state, texts)?;
            stack::set_field(state, self.globals, name, Val::Table(list))?;
        }
        self.lua.call_function(&self.script, &[])
    }

    /// Rewinds the interpreter and returns it to the cache. Drops it if the run cannot be undone.
    pub fn release(mut self, name: &str) {
        if self.checkpoint.rewind(&mut self.lua) == Rewound::No {
            return;
        }
        READY.with_borrow_mut(|cached| {
            if cached.len() == CACHE_SIZE {
                cached.remove(0);
            }
            cached.push((name.to_owned(), self));
        });
    }
}

#[cfg(test)]
mod tests {
    use rilua::vm::gc::arena::GcRef;
    use rilua::vm::table::Table;

    use super::*;

    /// A table with the contents of its array and hash parts.
    type Content = (GcRef<Table>, Vec<Val>, Vec<(Val, Val)>);

    /// Returns the contents of all tables.
    fn tables(lua: &mut Lua) -> Vec<Content> {
        let tables = lua.state_mut().gc.tables.iter();
        let content = tables
            .map(|(place, table, _)| (place, table.array_slice().to_vec(), table.hash_entries()));
        content.collect()
    }

    fn run(ready: &mut Interpreter, args: &[bytes::Bytes]) -> String {
        let task = ScriptInput { name: "", text: b"", keys: &[], args, identity: ready.identity };
        match ready.run(&task) {
            Ok(values) => {
                let texts = values.iter().map(|&value| stack::text(ready.lua.state_mut(), value));
                format!("{:?}", texts.collect::<Vec<_>>())
            }
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn a_script_finds_nothing_of_its_earlier_runs() {
        let scripts = [
            "return tostring({}), tostring(function() end), collectgarbage('count')",
            "local t = {} for i = 1, 20 do t[{}] = i end local s = '' \
             for _, v in pairs(t) do s = s .. v .. ' ' end return s",
            "return ('a'):rep(#ARGV), ARGV[1], tostring(coroutine.create(function() end))",
            "local f = coroutine.wrap(function() coroutine.yield(1) end) f() return tostring(f)",
            "local function deep(n) if n == 0 then error('deep') end return 1 + deep(n - 1) end \
             return deep(50)",
            "string.upper = 1",
            "table.insert(string, 1)",
            "getmetatable('').__index = 1",
            "getmetatable('').__index.upper = 1",
            "getmetatable(_G).__index = 1",
            "rawset(_G, 'x', 1)",
            "setmetatable(_G, {})",
            "setmetatable(string, {})",
            "KEYS[1] = 'x' ARGV.y = 2 return #KEYS, ARGV.y",
        ];
        for script in scripts {
            let mut ready = Interpreter::new(script.as_bytes(), ServerIdentity::REDIS_7_0).unwrap();
            let globals = ready.globals;
            let before = tables(&mut ready.lua);
            let first = run(&mut ready, &["one".into()]);
            for args in [vec![], vec!["two".into(); 9]] {
                assert_eq!(ready.checkpoint.rewind(&mut ready.lua), Rewound::Yes, "{script}");
                let after = tables(&mut ready.lua);
                for (before, after) in before.iter().zip(&after) {
                    assert!(before.0 == globals || before == after, "{script}");
                }
                assert_eq!(before.len(), after.len(), "{script}");
                run(&mut ready, &args);
            }
            assert_eq!(ready.checkpoint.rewind(&mut ready.lua), Rewound::Yes, "{script}");
            assert_eq!(run(&mut ready, &["one".into()]), first, "{script}");
        }
    }

    #[test]
    fn an_interpreter_that_was_cleaned_up_is_not_kept() {
        let scripts = [
            "collectgarbage()",
            "collectgarbage() collectgarbage()",
            "local t for i = 1, 10000 do t = {i} end",
            "local t = {} for i = 1, 300 do t[i] = {} end",
        ];
        for script in scripts {
            let mut ready = Interpreter::new(script.as_bytes(), ServerIdentity::REDIS_7_0).unwrap();
            run(&mut ready, &[]);
            assert_eq!(ready.checkpoint.rewind(&mut ready.lua), Rewound::No, "{script}");
        }
    }
}
