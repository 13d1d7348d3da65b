//! The FAILOVER command: a standalone master swaps roles with one of its replicas.
//!
//! The rule (Redis 7.0, `replication.c: failoverCommand, updateFailoverStatus, abortFailover,
//! syncCommand`):
//! 1. The master pauses writes until a replica has acknowledged the whole stream. After TIMEOUT it
//!    aborts or, with FORCE, continues without the acknowledgment.
//! 2. It becomes a replica of that replica and sends PSYNC with the FAILOVER option.
//! 3. A replica that receives such a PSYNC for its own replication ID becomes a master.
//! 4. Once the reply arrives, the postponed writes run and get READONLY. If the replica rejects the
//!    request, or after FAILOVER ABORT, the old master becomes a master again.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId};
use hashslot_store::Reply;

use super::replica_link::Replica;
use super::replicaof::{become_master, become_replica, record_role_change};
use crate::io::fact::{Fact, Reassignment};
use crate::io::notice::Notice;
use crate::io::repl_message::ReplId;
use crate::server::Server;
use crate::server::client_pause::{PauseKind, PausePurpose};

/// A FAILOVER in progress.
#[derive(Clone, Copy, Debug)]
pub(in crate::server) struct FailoverState {
    /// The target replica; `None` accepts any replica.
    to: Option<Addr>,
    until_ms: Option<u64>,
    is_forced: bool,
}

/// The options of FAILOVER.
#[derive(Default)]
struct FailoverArgs<'a> {
    to: Option<(&'a Bytes, i64)>,
    timeout_ms: Option<u64>,
    is_forced: bool,
}

/// Executes FAILOVER on a standalone server. `Err` is the error reply.
pub(in crate::server) fn command(
    server: &mut Server,
    conn: ConnId,
    args: &[Bytes],
) -> Result<Reply, Reply> {
    if matches!(args, [_, word] if word.eq_ignore_ascii_case(b"abort")) {
        server.failover.as_ref().ok_or_else(|| Reply::error("ERR No failover in progress."))?;
        abort_failover(server, "Failover manually aborted");
        return Ok(Reply::ok());
    }
    let failover = validate(server, conn, &parse_args(&args[1..])?);
    let failover = failover.map_err(|why| Reply::error(format!("ERR FAILOVER {why}.")))?;
    server.failover = Some(failover);
    record_role_change(
        server,
        Reassignment::SwapBegun,
        format!("FAILOVER requested to {}.", failover.target()),
    );
    server.pause_clients(PausePurpose::Failover, PauseKind::Writes, u64::MAX);
    Ok(Reply::ok())
}

fn parse_args(mut words: &[Bytes]) -> Result<FailoverArgs<'_>, Reply> {
    let mut options = FailoverArgs::default();
    while let [word, rest @ ..] = words {
        words = match (&word.to_ascii_lowercase()[..], rest) {
            (b"timeout", [timeout, rest @ ..]) if options.timeout_ms.is_none() => {
                let timeout_ms = hashslot_store::integer_argument(timeout)?;
                if timeout_ms <= 0 {
                    return Err(Reply::error("ERR FAILOVER timeout must be greater than 0"));
                }
                options.timeout_ms = Some(timeout_ms.unsigned_abs());
                rest
            }
            (b"to", [host, port, rest @ ..]) if options.to.is_none() => {
                options.to = Some((host, hashslot_store::integer_argument(port)?));
                rest
            }
            (b"force", rest) if !options.is_forced => {
                options.is_forced = true;
                rest
            }
            _ => return Err(Reply::syntax_error()),
        };
    }
    Ok(options)
}

fn validate(
    server: &Server,
    conn: ConnId,
    options: &FailoverArgs,
) -> Result<FailoverState, &'static str> {
    let FailoverArgs { to, timeout_ms, is_forced } = *options;
    let replicas = || server.replication.replicas.iter().filter(|replica| replica.is_attached());
    let target = to.and_then(|(host, port)| {
        let addr = Addr::of(server.ip_from(conn, host)?, port.try_into().ok()?);
        replicas().find(|replica| replica.listed_addr() == addr)
    });
    let errors = [
        (server.failover.is_some(), "already in progress"),
        (server.is_replica(), "is not valid when server is a replica"),
        (replicas().next().is_none(), "requires connected replicas"),
        (
            is_forced && (timeout_ms.is_none() || to.is_none()),
            "with force option requires both a timeout and target HOST and IP",
        ),
        (to.is_some() && target.is_none(), "target HOST and PORT is not a replica"),
        (target.is_some_and(|replica| !replica.is_online()), "target replica is not online"),
    ];
    if let Some((_, why)) = errors.into_iter().find(|(is_so, _)| *is_so) {
        return Err(why);
    }
    let until_ms = timeout_ms.map(|ms| server.now_ms().saturating_add(ms));
    Ok(FailoverState { to: target.map(Replica::listed_addr), until_ms, is_forced })
}

impl FailoverState {
    fn target(self) -> String {
        self.to.map_or_else(|| "any replica".to_owned(), |to| format!("{}:{}", to.ip, to.port))
    }
}

/// Returns the `master_failover_state` field of INFO.
pub(in crate::server) fn failover_state_name(server: &Server) -> &'static str {
    match server.failover.as_ref() {
        None => "no-failover",
        Some(_) if server.is_replica() => "failover-in-progress",
        Some(_) => "waiting-for-sync",
    }
}

/// Demotes the master once the target has caught up, or handles the timeout (rules 1 and 2).
pub(in crate::server) fn update_failover_status(server: &mut Server) {
    let Some(failover) = server.failover else { return };
    if server.is_replica() {
        return;
    }
    let is_late = failover.until_ms.is_some_and(|until_ms| until_ms <= server.now_ms());
    let is_ready = |replica: &&Replica| {
        let is_wanted = failover.to.is_none_or(|with| with == replica.listed_addr());
        is_wanted && replica.is_attached() && replica.acked == server.replication.offset
    };
    let ready = server.replication.replicas.iter().find(is_ready).map(Replica::listed_addr);
    let (to, lead, why) = match (is_late, failover.to.filter(|_| failover.is_forced), ready) {
        (true, Some(to), _) => (to, "FAILOVER to", "time out exceeded"),
        (true, None, _) => return abort_failover(server, "Replica never caught up before timeout"),
        (false, _, Some(to)) => (to, "Failover target", "is synced"),
        (false, _, None) => return,
    };
    let failover = FailoverState { to: Some(to), ..failover };
    server.failover = Some(failover);
    let line = format!("{lead} {} {why}, failing over.", failover.target());
    let scope =
        server.out.begin(Fact::Reassigned { how: Reassignment::Follows(to), line: line.into() });
    become_replica(server, to);
    server.out.end(scope);
}

/// Handles PSYNC FAILOVER (rule 3). Returns whether this server became a master.
pub(in crate::server) fn accept_failover(
    server: &mut Server,
    conn: ConnId,
    replid: ReplId,
) -> bool {
    server.log(Notice::SwapAsked { replid });
    let accepts = server.config.replica_of.is_some() && replid == server.replication.replid;
    if accepts {
        // Promotion drops all replicas, but the requesting connection must stay.
        let is_requester = |replica: &mut Replica| replica.conn == conn;
        let requester = server.replication.replicas.extract_if(.., is_requester).next();
        let by = server.client_info_string(conn);
        become_master(server);
        server.replication.replicas.extend(requester);
        let line = format!("MASTER MODE enabled (failover request from '{by}')");
        record_role_change(server, Reassignment::Leads, line);
    }
    accepts
}

pub(in crate::server) fn abort_failover(server: &mut Server, why: &str) {
    let Some(failover) = server.failover.as_ref() else { return };
    let line = format!("FAILOVER to {} aborted: {why}", failover.target());
    record_role_change(server, Reassignment::SwapAborted, line);
    become_master(server);
    clear_failover_state(server);
}

pub(in crate::server) fn clear_failover_state(server: &mut Server) {
    server.failover = None;
    server.unpause_clients(PausePurpose::Failover);
}
