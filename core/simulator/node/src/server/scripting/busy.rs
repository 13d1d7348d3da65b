//! Busy scripts: scripts that do not terminate, and SCRIPT KILL.
//!
//! The rule (Redis 7.0, `script.c: scriptInterrupt, scriptKill`, `server.c: processCommand`):
//! 1. While a script runs, no other client is served. After `busy-reply-threshold` the server reads
//!    commands again, and replies BUSY to all that are not allowed during a busy script.
//! 2. SCRIPT KILL ends a script, and FUNCTION KILL a function. Once it has written, only SHUTDOWN
//!    NOSAVE can end it, so that no partial writes become visible.
//! 3. The cron does not run meanwhile: the server replies to other nodes but initiates nothing.
//!
//! How we differ: a script takes no time; one that exceeds the instruction limit is treated as
//! non-terminating. Its writes stay in memory and are never propagated. A replica keeps applying
//! its master's stream.

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration, Time};
use hashslot_store::Reply;

use super::run::Wrote;
use super::start::RunRequest;
use super::store::Scripts;
use crate::io::Effect;
use crate::io::notice::HandshakeError;
use crate::server::Server;
use crate::server::client::Argv;
use crate::server::commands::{self, CommandResult};
use crate::server::connection::Response;
use crate::server::mode::Mode;

/// The script or function that is blocking the server.
#[derive(Clone, Debug)]
pub(in crate::server) struct BusyScript {
    kind: ScriptKind,
    conn: ConnId,
    /// The command that started the script. `name` is the function name or the script's SHA1.
    call: Argv,
    name: Bytes,
    since: Time,
    wrote: Wrote,
    /// The error that the calling client gets when the script is killed.
    killed: Reply,
}

/// Whether a command runs an EVAL script or a library function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum ScriptKind {
    Script,
    Function,
}

impl ScriptKind {
    /// Returns the BUSY error, which names the kill command for this kind.
    fn busy_error(self) -> Reply {
        let error = match self {
            ScriptKind::Script => HandshakeError::BusyScript,
            ScriptKind::Function => HandshakeError::BusyFunction,
        };
        Reply::error(error.text())
    }
}

/// Puts the server into the busy state for a script that did not terminate (rule 1).
pub(super) fn enter_busy_state(
    server: &mut Server,
    request: &RunRequest<'_>,
    killed: Reply,
    wrote: Wrote,
) -> Response {
    server.scripts.busy = Some(Box::new(BusyScript {
        kind: request.kind,
        conn: request.conn,
        call: request.call.into(),
        name: Bytes::copy_from_slice(request.name.as_bytes()),
        since: server.now,
        wrote,
        killed,
    }));
    let threshold_ms = server.config.integer("busy-reply-threshold").unsigned_abs();
    if threshold_ms > 0 {
        server
            .out
            .push(Effect::Busy { span: SimDuration::from_millis(threshold_ms), awaits: None });
    }
    Response::Deferred
}

impl Scripts {
    /// Whether a busy script is blocking the server.
    pub(in crate::server) fn is_busy(&self) -> bool {
        self.busy.is_some()
    }

    /// Returns the BUSY error if a script is busy.
    pub(in crate::server) fn busy_error(&self) -> Option<Reply> {
        self.busy.as_ref().map(|busy| busy.kind.busy_error())
    }
}

/// SCRIPT KILL and FUNCTION KILL (rule 2).
pub(in crate::server) fn kill(
    server: &mut Server,
    mode: &mut dyn Mode,
    kind: ScriptKind,
) -> CommandResult {
    let Some(busy) = server.scripts.busy.as_deref() else {
        return Err(Reply::error("NOTBUSY No scripts in execution right now."));
    };
    if busy.wrote == Wrote::Something {
        return Err(Reply::error(
            "UNKILLABLE Sorry the script already executed write commands against the dataset. You \
             can either wait the script termination or kill the server in a hard way using the \
             SHUTDOWN NOSAVE command.",
        ));
    }
    if busy.kind != kind {
        return Err(busy.kind.busy_error());
    }
    let BusyScript { conn, call, killed, .. } = busy.clone();
    server.scripts.busy = None;
    if let Some(command) = commands::stats_name(&call, mode) {
        server.stats.record_failure(command, &killed);
    }
    server.finish_deferred_command(mode, conn, &killed);
    Ok(Reply::ok().into())
}

/// Returns the `running_script` field of FUNCTION STATS.
pub(in crate::server) fn running_script(server: &Server) -> Result<Reply, Reply> {
    let Some(busy) = server.scripts.busy.as_deref() else { return Ok(Reply::Null) };
    if busy.kind == ScriptKind::Script {
        return Err(busy.kind.busy_error());
    }
    let took_ms = server.now.since(busy.since).millis();
    Ok(Reply::Map(vec![
        (Reply::bulk("name"), Reply::Bulk(busy.name.clone())),
        (
            Reply::bulk("command"),
            Reply::Array(busy.call.iter().cloned().map(Reply::Bulk).collect()),
        ),
        (Reply::bulk("duration_ms"), Reply::Integer(took_ms as i64)),
    ]))
}
