//! Rewinds an interpreter to a checkpoint, so that earlier runs are not observable.
//!
//! A script can observe the arena slots of tables and functions through `tostring`, and garbage
//! collection depends on memory use. So after a run every new object is freed, newest first, and
//! the next run gets the same slots in the same order. Two cases cannot be undone and are reported:
//! a garbage collection ran, or an arena had to grow.

use rilua::vm::closure::{Closure, RustClosure, Upvalue};
use rilua::vm::gc::Color;
use rilua::vm::gc::arena::{Arena, GcRef};
use rilua::vm::gc::collector::GcPhase;
use rilua::vm::state::{Gc, HookState, LuaThread};
use rilua::vm::table::Table;
use rilua::{Lua, LuaApiMut, Val};

use super::stack::{self, State, TableRef};

/// The spare slots reserved per arena (strings, tables, closures, ...). A run that needs more
/// cannot be rewound.
const SPARE_SLOTS: usize = 256;

/// A checkpoint of an idle interpreter.
pub(super) struct Checkpoint {
    /// The number of objects in each arena. `room` holds the arenas' capacities.
    counts: [u32; 5],
    capacities: [u32; 5],
    bytes: usize,
    threshold: usize,
    global: TableRef,
    hook: HookState,
    stack_len: usize,
    /// An unreferenced table. It is gone if a garbage collection has run.
    canary: TableRef,
}

/// Whether an interpreter was restored to its checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rewound {
    Yes,
    No,
}

impl Checkpoint {
    /// Reserves arena slots and takes a checkpoint of an idle interpreter.
    pub fn take(lua: &mut Lua) -> Self {
        let state = lua.state_mut();
        let canary = stack::new_table(state);
        reserve_slots(&mut state.gc, state.global);
        let (counts, capacities) = sizes(&state.gc);
        let usage = &state.gc.gc_state;
        Self {
            counts,
            capacities,
            bytes: usage.total_bytes,
            threshold: usage.gc_threshold,
            global: state.global,
            hook: state.hook.clone(),
            stack_len: state.stack.len(),
            canary,
        }
    }

    /// Undoes everything since the checkpoint, if possible.
    pub fn rewind(&self, lua: &mut Lua) -> Rewound {
        let state = lua.state_mut();
        let gc = &mut state.gc;
        let was_collected = gc.gc_state.phase != GcPhase::Pause || !gc.tables.is_valid(self.canary);
        if was_collected || sizes(gc).1 != self.capacities || state.current_thread.is_some() {
            return Rewound::No;
        }
        let [strings, tables, closures, upvalues, threads] = self.counts;
        for string in allocated_since(&gc.string_arena, strings) {
            gc.strings.remove(string, &gc.string_arena);
            gc.string_arena.free(string);
        }
        free(&mut gc.tables, tables);
        free(&mut gc.closures, closures);
        free(&mut gc.upvalues, upvalues);
        free(&mut gc.threads, threads);
        (gc.gc_state.total_bytes, gc.gc_state.gc_threshold) = (self.bytes, self.threshold);
        self.clear(state);
        Rewound::Yes
    }

    /// Resets the stacks, hooks and error state that a run leaves behind.
    fn clear(&self, state: &mut State) {
        state.stack.truncate(self.stack_len);
        state.stack.fill(Val::Nil);
        state.call_stack.truncate(1);
        (state.base, state.top, state.ci) = (1, 1, 0);
        (state.n_ccalls, state.call_depth, state.ci_overflow) = (0, 0, false);
        state.global = self.global;
        state.open_upvalues.clear();
        state.saved_threads.clear();
        state.error_object = None;
        state.hook.clone_from(&self.hook);
        state.yielded_in_hook = false;
    }
}

/// Returns the object count and the capacity of each arena.
fn sizes(gc: &Gc) -> ([u32; 5], [u32; 5]) {
    let (strings, tables, closures) = (&gc.string_arena, &gc.tables, &gc.closures);
    let (upvalues, threads) = (&gc.upvalues, &gc.threads);
    let counts = [strings.len(), tables.len(), closures.len(), upvalues.len(), threads.len()];
    let capacities = [
        strings.capacity(),
        tables.capacity(),
        closures.capacity(),
        upvalues.capacity(),
        threads.capacity(),
    ];
    (counts, capacities)
}

/// Reserves `ROOM` slots in each arena by allocating and freeing that many objects.
fn reserve_slots(gc: &mut Gc, global: TableRef) {
    let (bytes, strings) = (gc.gc_state.total_bytes, gc.string_arena.len());
    for number in 0..SPARE_SLOTS {
        gc.intern_string(format!("\0{number}").as_bytes());
    }
    for string in allocated_since(&gc.string_arena, strings) {
        gc.strings.remove(string, &gc.string_arena);
        gc.string_arena.free(string);
    }
    gc.gc_state.total_bytes = bytes;
    fill(&mut gc.tables, Table::new);
    fill(&mut gc.closures, || Closure::Rust(RustClosure::new(|_| Ok(0), "")));
    fill(&mut gc.upvalues, || Upvalue::new_closed(Val::Nil));
    fill(&mut gc.threads, || LuaThread::new(Val::Nil, global));
}

fn fill<T>(arena: &mut Arena<T>, object: impl Fn() -> T) {
    let count = arena.len();
    for _ in 0..SPARE_SLOTS {
        arena.alloc(object(), Color::White0);
    }
    free(arena, count);
}

fn free<T>(arena: &mut Arena<T>, count: u32) {
    for object in allocated_since(arena, count) {
        arena.free(object);
    }
}

/// Returns the objects allocated since the arena held `count` objects, newest first. They are
/// contiguous, because nothing older was freed.
fn allocated_since<T>(arena: &Arena<T>, count: u32) -> Vec<GcRef<T>> {
    let new = arena.iter().skip(count as usize).take((arena.len() - count) as usize);
    let mut new: Vec<GcRef<T>> = new.map(|(object, ..)| object).collect();
    new.reverse();
    new
}
