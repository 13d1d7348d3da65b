//! Checks whether a script may start, and runs it.
//!
//! The rule (Redis 7.0, `script.c: scriptPrepareForRun`): a script with declared flags is rejected
//! up front if the server's state does not permit them. Any other script is stopped at its first
//! forbidden command.

use bytes::Bytes;
use hashslot_base::{ConnId, slot_of_key};
use hashslot_store::{Protocol, Reply, ScriptFlags};

use super::busy::{ScriptKind, enter_busy_state};
use super::lua::{Counted, Propagate, ScriptResult, Termination};
use super::run::{RunContext, ScriptAccess, Wrote};
use super::store::ScriptState;
use crate::server::Server;
use crate::server::commands::CommandResult;
use crate::server::connection::Response;
use crate::server::dispatch::checks;
use crate::server::memory::evict::MemoryState;
use crate::server::mode::Mode;

/// A client's request to run a script or function.
pub(super) struct RunRequest<'a> {
    pub conn: ConnId,
    pub kind: ScriptKind,
    /// The function's name or the script's SHA1.
    pub name: &'a str,
    pub call: &'a [Bytes],
    pub access: ScriptAccess,
    pub keys: &'a [Bytes],
}

fn check_can_run(
    server: &Server,
    access: ScriptAccess,
    abilities: Option<ScriptFlags>,
) -> Option<Reply> {
    let error = |text: &str| Some(Reply::error(text));
    let is_stale = checks::is_stale(server);
    let Some(abilities) = abilities else {
        return is_stale.then(checks::masterdown_error);
    };
    if abilities.has(ScriptFlags::NO_CLUSTER) && server.config.cluster_enabled.is_on() {
        return error("ERR Can not run script on cluster, 'no-cluster' flag is set.");
    }
    if is_stale && !abilities.has(ScriptFlags::ALLOW_STALE) {
        return error(
            "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and \
             'allow-stale' flag is not set on the script.",
        );
    }
    if abilities.has(ScriptFlags::NO_WRITES) {
        return None;
    }
    if checks::is_read_only(server) {
        return error("READONLY Can not run script with write flag on readonly replica");
    }
    if access == ScriptAccess::Read {
        return error("ERR Can not execute a script with write flag using *_ro command.");
    }
    let no_replicas = checks::script_write_error(server);
    if no_replicas.is_some() {
        return no_replicas;
    }
    if server.evictions.memory_state == MemoryState::OutOfMemory
        && !abilities.has(ScriptFlags::ALLOW_OOM)
    {
        return error(
            "OOM allow-oom flag is not set on the script, can not run it when used memory > \
             'maxmemory'",
        );
    }
    None
}

/// Runs a script if the server's state permits it. `script_flags` are its declared flags.
pub(super) fn run_script(
    server: &mut Server,
    mode: &mut dyn Mode,
    request: &RunRequest<'_>,
    script_flags: Option<ScriptFlags>,
    script: impl FnOnce(&mut RunContext<'_>) -> ScriptResult,
) -> CommandResult {
    if let Some(error) = check_can_run(server, request.access, script_flags) {
        return Err(error);
    }
    let only_reads = script_flags.is_some_and(|all| all.has(ScriptFlags::NO_WRITES));
    server.scripts.phase = ScriptState::Running;
    let pending_len = server.pending_propagation.len();
    let mut run = RunContext {
        server,
        mode,
        conn: request.conn,
        access: if only_reads { ScriptAccess::Read } else { request.access },
        script_flags,
        slot: request.keys.first().map(|key| slot_of_key(key)),
        protocol: Protocol::Resp2,
        propagate: Propagate::Yes,
        wrote: Wrote::Nothing,
    };
    let (outcome, wrote) = (script(&mut run), run.wrote);
    server.scripts.phase = ScriptState::Idle;
    if outcome.termination == Termination::TimedOut {
        server.pending_propagation.truncate(pending_len);
        return Ok(enter_busy_state(server, request, outcome.reply, wrote));
    }
    server.scripts.counted = outcome.counted == Counted::Yes && outcome.reply.is_error();
    Ok(Response::Reply(outcome.reply))
}
