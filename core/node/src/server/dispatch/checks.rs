//! The checks that reject a known command: NOAUTH, OOM, NOREPLICAS, READONLY and others.
//!
//! The rule (Redis 7.0, `server.c: processCommand`): the rule numbers are those of command
//! dispatch, which runs these checks in order, some before the cluster redirection check and the
//! rest after it.

use hashslot_base::ConnId;
use hashslot_store::{Flags, Reply, Spec};

use crate::server::Server;
use crate::server::client::Client;
use crate::server::client_pause::Kind;
use crate::server::memory::evict::Room;
use crate::server::replication::min_replicas::too_few_replicas;

/// A command that is being checked, with its client.
pub(in crate::server) struct Candidate<'a> {
    pub conn: ConnId,
    pub client: &'a Client,
    pub spec: &'static Spec,
    /// The union of the command's flags and, for EXEC, those of the queued commands.
    pub any: Flags,
    /// The intersection of the command's flags and, for EXEC, those of the queued commands.
    pub all: Flags,
}

impl Candidate<'_> {
    fn is_write(&self) -> bool {
        self.any.contains(Flags::WRITE)
    }

    /// Returns the weakest kind of client pause that postpones this command.
    pub fn held_by(&self) -> Kind {
        let may_write = self.is_write() || self.any.contains(Flags::MAY_REPLICATE);
        if may_write { Kind::Writes } else { Kind::All }
    }
}

/// A check that returns an error reply if it rejects the command.
pub(in crate::server) type Rule = fn(&Server, &Candidate<'_>) -> Option<Reply>;

/// The checks that run before the ACL and cluster redirection checks; `AFTER` holds the rest.
pub(in crate::server) const BEFORE: [Rule; 2] = [password_missing, transaction_forbids];
pub(in crate::server) const AFTER: [Rule; 7] = [
    room_missing,
    replicas_missing,
    replica_writes,
    listener_may_not,
    data_stale,
    script_runs,
    monitor_reads,
];

/// Rule 2: rejects an unauthenticated client with NOAUTH (`acl.c: authRequired`).
fn password_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let missing = server.must_log_in(call.client) && !call.spec.flags.contains(Flags::NO_AUTH);
    missing.then(|| Reply::error("NOAUTH Authentication required."))
}

/// Rule 2: rejects a `no_multi` command inside a transaction.
fn transaction_forbids(_: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let forbidden = call.client.queue().is_some() && call.all.contains(Flags::NO_MULTI);
    forbidden.then(|| Reply::error("ERR Command not allowed inside a transaction"))
}

/// Rule 4: rejects a `denyoom` command with OOM. Any queued command is rejected too, since queuing
/// uses memory.
fn room_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    const NEVER_QUEUED: [&str; 4] = ["exec", "discard", "quit", "reset"];
    let is_queued = || call.client.queue().is_some() && !NEVER_QUEUED.contains(&call.spec.name);
    let refused = server.evictions.room == Room::Missing
        && (call.any.contains(Flags::DENYOOM) || is_queued());
    let error = "OOM command not allowed when used memory > 'maxmemory'.";
    refused.then(|| Reply::error(error))
}

/// Rule 4: rejects a write with NOREPLICAS.
fn replicas_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    if call.is_write() { too_few_replicas(server) } else { None }
}

/// Rule 5: rejects a write on a read-only replica.
fn replica_writes(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    if call.is_write() { read_only(server) } else { None }
}

fn read_only(server: &Server) -> Option<Reply> {
    let forbidden = is_read_only(server);
    forbidden.then(|| Reply::error("READONLY You can't write against a read only replica."))
}

pub(in crate::server) fn is_read_only(server: &Server) -> bool {
    server.config.replica_read_only.is_on() && server.is_replica()
}

/// Returns the READONLY or NOREPLICAS error for a write from a script, if one applies (rules 4 and
/// 5).
pub(in crate::server) fn of_write(server: &Server) -> Option<Reply> {
    read_only(server).or_else(|| too_few_replicas(server))
}

/// Rule 6: rejects most commands of a subscribed RESP2 client.
fn listener_may_not(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let name = call.spec.name;
    let listens = server.is_in_subscribed_context(call.conn);
    (listens && !call.spec.flags.contains(Flags::LISTENING)).then(|| {
        Reply::error(format!(
            "ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / \
             RESET are allowed in this context"
        ))
    })
}

/// Rule 7: rejects a command without the `stale` flag with MASTERDOWN.
fn data_stale(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    (is_stale(server) && !call.all.contains(Flags::STALE)).then(stale)
}

/// Whether this is a replica whose master link is down and `replica-serve-stale-data` is off.
pub(in crate::server) fn is_stale(server: &Server) -> bool {
    let alone = server.replication.link_phase().is_some() && !server.replication.is_connected();
    alone && !server.config.replica_serve_stale_data.is_on()
}

pub(in crate::server) fn stale() -> Reply {
    Reply::error("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.")
}

/// Rule 7: rejects a command with BUSY while a script is busy.
fn script_runs(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    server.scripts.refusal().filter(|_| !call.spec.flags.contains(Flags::ALLOW_BUSY))
}

/// Rule 7: rejects keyspace access by a MONITOR client.
fn monitor_reads(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let touches = [Flags::WRITE, Flags::READONLY, Flags::MAY_REPLICATE];
    let forbidden =
        server.monitors.contains(&call.conn) && touches.iter().any(|&flag| call.any.contains(flag));
    forbidden.then(|| Reply::error("ERR Replica can't interact with the keyspace"))
}
