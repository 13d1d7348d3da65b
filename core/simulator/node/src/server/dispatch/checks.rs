//! The checks that reject a known command: NOAUTH, OOM, NOREPLICAS, READONLY and others.
//!
//! The rule (Redis 7.0, `server.c: processCommand`): the rule numbers are those of command
//! dispatch, which runs these checks in order, some before the cluster redirection check and the
//! rest after it.

use hashslot_base::ConnId;
use hashslot_store::{Flags, Reply, Spec};

use crate::io::notice::HandshakeError;
use crate::server::Server;
use crate::server::client::Client;
use crate::server::client_pause::PauseKind;
use crate::server::memory::evict::MemoryState;
use crate::server::replication::min_replicas::too_few_replicas;

/// A command that is being checked, with its client.
pub(in crate::server) struct Candidate<'a> {
    pub conn: ConnId,
    pub client: &'a Client,
    pub spec: &'static Spec,
    /// The union of the command's flags and, for EXEC, those of the queued commands.
    pub any_flags: Flags,
    /// The intersection of the command's flags and, for EXEC, those of the queued commands.
    pub all_flags: Flags,
}

impl Candidate<'_> {
    fn is_write(&self) -> bool {
        self.any_flags.contains(Flags::WRITE)
    }

    /// Returns the weakest kind of client pause that postpones this command.
    pub fn pause_kind(&self) -> PauseKind {
        let may_write = self.is_write() || self.any_flags.contains(Flags::MAY_REPLICATE);
        if may_write { PauseKind::Writes } else { PauseKind::All }
    }
}

/// A check that returns an error reply if it rejects the command.
pub(in crate::server) type Check = fn(&Server, &Candidate<'_>) -> Option<Reply>;

/// The checks that run before the ACL and cluster redirection checks; `AFTER` holds the rest.
pub(in crate::server) const BEFORE_REDIRECT: [Check; 2] = [check_auth, check_no_multi];
pub(in crate::server) const AFTER_REDIRECT: [Check; 9] = [
    check_oom,
    check_disk,
    check_min_replicas,
    check_read_only,
    check_subscribed,
    check_stale,
    check_loading,
    check_busy_script,
    check_monitor,
];

/// Rule 2: rejects an unauthenticated client with NOAUTH (`acl.c: authRequired`).
fn check_auth(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let missing = server.auth_required(call.client) && !call.spec.flags.contains(Flags::NO_AUTH);
    missing.then(|| Reply::error("NOAUTH Authentication required."))
}

/// Rule 2: rejects a `no_multi` command inside a transaction.
fn check_no_multi(_: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let forbidden = call.client.queue().is_some() && call.all_flags.contains(Flags::NO_MULTI);
    forbidden.then(|| Reply::error("ERR Command not allowed inside a transaction"))
}

/// Rule 4: rejects a `denyoom` command with OOM. Any queued command is rejected too, since queuing
/// uses memory.
fn check_oom(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    const NEVER_QUEUED: [&str; 4] = ["exec", "discard", "quit", "reset"];
    let is_queued = || call.client.queue().is_some() && !NEVER_QUEUED.contains(&call.spec.name);
    let refused = server.evictions.memory_state == MemoryState::OutOfMemory
        && (call.any_flags.contains(Flags::DENYOOM) || is_queued());
    let error = "OOM command not allowed when used memory > 'maxmemory'.";
    refused.then(|| Reply::error(error))
}

/// Rule 4: rejects a write, and PING, with MISCONF.
fn check_disk(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    server.misconf_error().filter(|_| call.is_write() || call.spec.name == "ping")
}

/// Rule 4: rejects a write with NOREPLICAS.
fn check_min_replicas(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    if call.is_write() { too_few_replicas(server) } else { None }
}

/// Rule 5: rejects a write on a read-only replica.
fn check_read_only(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    if call.is_write() { read_only_error(server) } else { None }
}

fn read_only_error(server: &Server) -> Option<Reply> {
    let forbidden = is_read_only(server);
    forbidden.then(|| Reply::error("READONLY You can't write against a read only replica."))
}

pub(in crate::server) fn is_read_only(server: &Server) -> bool {
    server.config.replica_read_only.is_on() && server.is_replica()
}

/// Returns the READONLY, MISCONF or NOREPLICAS error for a write from a script, if one applies
/// (rules 4 and 5).
pub(in crate::server) fn script_write_error(server: &Server) -> Option<Reply> {
    read_only_error(server).or_else(|| server.misconf_error()).or_else(|| too_few_replicas(server))
}

/// Rule 6: rejects most commands of a subscribed RESP2 client.
fn check_subscribed(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let name = call.spec.name;
    let listens = server.is_in_subscribed_context(call.conn);
    (listens && !call.spec.flags.contains(Flags::ALLOW_SUBSCRIBED)).then(|| {
        Reply::error(format!(
            "ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / \
             RESET are allowed in this context"
        ))
    })
}

/// Rule 7: rejects a command without the `stale` flag with MASTERDOWN.
fn check_stale(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    (is_stale(server) && !call.all_flags.contains(Flags::STALE)).then(masterdown_error)
}

/// Whether this is a replica whose master link is down and `replica-serve-stale-data` is off.
pub(in crate::server) fn is_stale(server: &Server) -> bool {
    let alone = server.replication.link_phase().is_some() && !server.replication.is_connected();
    alone && !server.config.replica_serve_stale_data.is_on()
}

pub(in crate::server) fn masterdown_error() -> Reply {
    Reply::error(HandshakeError::MasterDown.text())
}

/// Rule 7: rejects a command without the `loading` flag with LOADING.
fn check_loading(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let error = server.loading_error().filter(|_| !call.all_flags.contains(Flags::LOADING))?;
    Some(server.error_in_own_name(error))
}

/// Rule 7: rejects a command with BUSY while a script is busy.
fn check_busy_script(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    server.scripts.busy_error().filter(|_| !call.spec.flags.contains(Flags::ALLOW_BUSY))
}

/// Rule 7: rejects keyspace access by a MONITOR client.
fn check_monitor(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let touches = [Flags::WRITE, Flags::READONLY, Flags::MAY_REPLICATE];
    let forbidden = server.monitors.contains(&call.conn)
        && touches.iter().any(|&flag| call.any_flags.contains(flag));
    forbidden.then(|| Reply::error("ERR Replica can't interact with the keyspace"))
}
