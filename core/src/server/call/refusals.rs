//! Why a server refuses a call that it knows: no password, too few replicas, a replica that writes.
//!
//! The rule (Redis 7.0, `server.c: processCommand`): the numbers are those of `call`, which asks
//! the rules in this order, some before it is known whose keys these are and the others after.

use crate::data::{Flags, Reply, Spec};
use crate::server::Server;
use crate::server::client::Client;
use crate::server::memory::evict::Room;
use crate::server::pause::Kind;
use crate::words::ConnId;

/// A call that is checked.
pub(in crate::server) struct Candidate<'a> {
    pub conn: ConnId,
    pub client: &'a Client,
    pub spec: &'static Spec,
    /// What it may do: its own flags, and for EXEC those of all that it would run.
    pub any: Flags,
    /// What holds for all of it.
    pub all: Flags,
}

impl Candidate<'_> {
    fn is_write(&self) -> bool {
        self.any.contains(Flags::WRITE)
    }

    /// Which kind of pause holds it.
    pub fn held_by(&self) -> Kind {
        let may_write = self.is_write() || self.any.contains(Flags::MAY_REPLICATE);
        if may_write { Kind::Writes } else { Kind::All }
    }
}

/// A rule that may refuse a call.
pub(in crate::server) type Rule = fn(&Server, &Candidate<'_>) -> Option<Reply>;

/// Before a call is routed, and after.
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

/// Rule 2 (`acl.c: authRequired`).
fn password_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let missing = server.must_log_in(call.client) && !call.spec.flags.contains(Flags::NO_AUTH);
    missing.then(|| Reply::error("NOAUTH Authentication required."))
}

/// Rule 2.
fn transaction_forbids(_: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let forbidden = call.client.queue().is_some() && call.all.contains(Flags::NO_MULTI);
    forbidden.then(|| Reply::error("ERR Command not allowed inside a transaction"))
}

/// Rule 4. What is queued needs memory, whatever it is.
fn room_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    const NEVER_QUEUED: [&str; 4] = ["exec", "discard", "quit", "reset"];
    let is_queued = || call.client.queue().is_some() && !NEVER_QUEUED.contains(&call.spec.name);
    let refused = server.evictions.room == Room::Missing
        && (call.any.contains(Flags::DENYOOM) || is_queued());
    let error = "OOM command not allowed when used memory > 'maxmemory'.";
    refused.then(|| Reply::error(error))
}

/// Rule 4.
fn replicas_missing(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    if call.is_write() { too_few_replicas(server) } else { None }
}

/// Why no write is served for lack of replicas, if so (`replication.c: checkGoodReplicasStatus`).
fn too_few_replicas(server: &Server) -> Option<Reply> {
    let (least, lag_s) =
        (server.config.min_replicas_to_write, server.config.min_replicas_max_lag_s);
    let needed = !server.is_replica() && least > 0 && lag_s > 0;
    let missing = needed && server.replication.good_replicas(server.now, lag_s) < least;
    missing.then(|| Reply::error("NOREPLICAS Not enough good replicas to write."))
}

/// Rule 5.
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

/// Why a script may not write, if so: the rules 4 and 5.
pub(in crate::server) fn of_write(server: &Server) -> Option<Reply> {
    read_only(server).or_else(|| too_few_replicas(server))
}

/// Rule 6.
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

/// Rule 7.
fn data_stale(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    (is_stale(server) && !call.all.contains(Flags::STALE)).then(stale)
}

/// Whether a replica has lost its master and may not serve what it has.
pub(in crate::server) fn is_stale(server: &Server) -> bool {
    let alone = server.replication.link_phase().is_some() && !server.replication.is_connected();
    alone && !server.config.replica_serve_stale_data.is_on()
}

pub(in crate::server) fn stale() -> Reply {
    Reply::error("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.")
}

/// Rule 7, while a script does not end.
fn script_runs(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    server.scripts.refusal().filter(|_| !call.spec.flags.contains(Flags::ALLOW_BUSY))
}

/// Rule 7, of monitors.
fn monitor_reads(server: &Server, call: &Candidate<'_>) -> Option<Reply> {
    let touches = [Flags::WRITE, Flags::READONLY, Flags::MAY_REPLICATE];
    let forbidden =
        server.monitors.contains(&call.conn) && touches.iter().any(|&flag| call.any.contains(flag));
    forbidden.then(|| Reply::error("ERR Replica can't interact with the keyspace"))
}
