//! Transactions: MULTI, EXEC and DISCARD.
//!
//! The rule (Redis 7.0, `multi.c: multiCommand, execCommand, discardTransaction, flagTransaction`,
//! `server.c: processCommand, rejectCommand`):
//! 1. After MULTI, a command is checked as if it were to run, and then queued. A rejected or
//!    redirected command marks the transaction as failed; later commands are checked but not
//!    stored.
//! 2. EXEC is routed by the keys of all queued commands together, so keys in two slots cause
//!    CROSSSLOT here at the latest. A redirected EXEC discards the transaction; a rejected one
//!    discards it with EXECABORT and the reason.
//! 3. EXEC of a failed transaction replies EXECABORT; if a watched key has changed, it replies with
//!    the null array. Otherwise all commands run, and an error in one does not stop the others.
//! 4. The writes are propagated as one transaction if there is more than one. No command blocks.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, KeySpec, KeyUse, Reply, Spec};

use super::client::{Argv, Client};
use super::commands::{
    BUSY_OK, CONNECTED, Command, CommandResult, Handler, Invocation, LOADING_STALE, ServerCommand,
};
use super::connection::Response;
use super::dispatch::CommandStatus;
use super::mode::Mode;
use super::{Server, acl, tracking, watch};

/// The commands queued between MULTI and EXEC (`multiState`).
#[derive(Clone, Debug)]
pub(super) struct MultiState {
    calls: Vec<QueuedCommand>,
    /// The total size of the queued arguments, in bytes.
    bytes: u64,
    status: MultiStatus,
}

/// A command queued for EXEC.
#[derive(Clone, Debug)]
pub(super) struct QueuedCommand {
    command: Command,
    args: Argv,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MultiStatus {
    Queuing,
    /// A command was rejected, so EXEC will abort (`CLIENT_DIRTY_EXEC`).
    DirtyExec,
    /// EXEC is running; the remaining commands wait for an earlier one with a deferred reply.
    Executing,
}

impl MultiState {
    /// Iterates over the queued commands with their specs, for routing.
    pub(super) fn invocations(&self) -> impl Iterator<Item = Invocation<'_>> {
        self.calls.iter().map(|call| Invocation { spec: call.command.spec(), args: &call.args })
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }
}

const fn spec(name: &'static str, arity: i32, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: BUSY_OK.with(Flags::NOT_QUEUED),
        since: "1.2.0",
        group: Group::Transactions,
        ..Spec::BLANK
    };
    Spec { name, arity, summary, ..COMMON }
}

pub(super) const COMMANDS: &[ServerCommand] = &[
    ServerCommand { spec: spec("multi", 1, "Start a transaction."), run: Handler::Reply(multi) },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE
                .with(Flags::NOSCRIPT)
                .with(Flags::SKIP_SLOWLOG)
                .with(Flags::NOT_QUEUED)
                .with(Flags::ENDS_MULTI),
            ..spec("exec", 1, "Execute the transaction.")
        },
        run: Handler::WithMode(exec),
    },
    ServerCommand {
        spec: Spec { since: "2.0.0", ..spec("discard", 1, "Discard the transaction.") },
        run: Handler::Reply(discard),
    },
    ServerCommand {
        spec: Spec {
            usage: "key [key ...]",
            keys: KeySpec::ALL,
            since: "2.2.0",
            uses: &[KeyUse::READS_METADATA],
            ..spec("watch", -2, "Abort the next EXEC if any of the keys changes.")
        },
        run: Handler::Reply(watch::watch),
    },
    ServerCommand {
        spec: Spec { flags: BUSY_OK, since: "2.2.0", ..spec("unwatch", 1, "Unwatch all keys.") },
        run: Handler::Reply(watch::unwatch),
    },
];

fn multi(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    let client = server.client_mut(conn).expect(CONNECTED);
    if client.queue().is_some() {
        return Err(Reply::error("ERR MULTI calls can not be nested"));
    }
    client.set_queue(Some(MultiState {
        calls: Vec::new(),
        bytes: 0,
        status: MultiStatus::Queuing,
    }));
    Ok(Reply::ok())
}

fn discard(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    if server.client(conn).expect(CONNECTED).queue().is_none() {
        return Err(Reply::error("ERR DISCARD without MULTI"));
    }
    server.discard_transaction(conn);
    Ok(Reply::ok())
}

/// EXEC: runs the queued commands, unless the transaction has failed or a watched key has changed
/// (rule 3).
fn exec(server: &mut Server, mode: &mut dyn Mode, conn: ConnId, _: &[Bytes]) -> CommandResult {
    let Some(queue) = server.client(conn).and_then(Client::queue) else {
        return Err(Reply::error("ERR EXEC without MULTI"));
    };
    let refused = if queue.status == MultiStatus::DirtyExec {
        Some(Reply::error("EXECABORT Transaction discarded because of previous errors."))
    } else {
        let forbidden = server.watches.should_abort(conn, &server.keyspace, server.now);
        forbidden.then_some(Reply::NullArray)
    };
    let calls = queue.calls.clone();
    if let Some(reply) = refused {
        server.discard_transaction(conn);
        return Ok(reply.into());
    }
    server.watches.unwatch_all(conn);
    server.add_reply_array_len(conn, calls.len());
    Ok(server.run_queued(mode, conn, &calls))
}

impl Server {
    /// Queues a command that passed the checks and replies QUEUED (rule 1).
    pub(super) fn queue_multi_command(&mut self, conn: ConnId, command: Command, args: &Argv) {
        let is_dirty = self.watches.is_dirty(conn);
        if let Some(queue) = self.client_mut(conn).and_then(Client::queue_mut)
            && queue.status == MultiStatus::Queuing
            && !is_dirty
        {
            queue.bytes += args.iter().map(|arg| arg.len() as u64).sum::<u64>();
            queue.calls.push(QueuedCommand { command, args: args.clone() });
        }
        self.reply_to_client(conn, &Reply::simple("QUEUED"));
    }

    /// Discards a transaction and unwatches all keys.
    pub(super) fn discard_transaction(&mut self, conn: ConnId) {
        if let Some(client) = self.client_mut(conn) {
            client.set_queue(None);
        }
        self.watches.unwatch_all(conn);
    }

    /// Runs queued commands and ends the transaction. A command with a deferred reply (MIGRATE,
    /// which blocks the whole node) suspends the rest.
    fn run_queued(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        calls: &[QueuedCommand],
    ) -> Response {
        for (at, call) in calls.iter().enumerate() {
            if let Some(error) = self.recheck_acl(conn, call) {
                self.reply_to_client(conn, &error);
                continue;
            }
            let status = self.call(mode, conn, call.command, &call.args);
            tracking::remember_keys(self, conn, call.command.spec(), &call.args);
            if status == CommandStatus::Blocked {
                let rest = MultiState {
                    calls: calls[at + 1..].to_vec(),
                    bytes: 0,
                    status: MultiStatus::Executing,
                };
                if let Some(client) = self.client_mut(conn) {
                    client.set_queue(Some(rest));
                }
                return Response::Deferred;
            }
        }
        self.discard_transaction(conn);
        Response::Nothing
    }

    /// Rechecks a queued command against ACL rules that may have changed. Logs and returns the
    /// error if it is denied.
    fn recheck_acl(&mut self, conn: ConnId, call: &QueuedCommand) -> Option<Reply> {
        let (client, spec) = (self.client(conn)?, call.command.spec());
        let denial = acl::clients::check_permissions(self, client, spec, &call.args)?;
        acl::clients::log_denial(self, conn, denial, (spec, &call.args));
        let error = denial.to_exec_error();
        self.stats.record_rejected(None, &error);
        Some(error)
    }

    /// Resumes a client's suspended EXEC, if any, after a deferred reply.
    pub(super) fn resume_transaction(&mut self, mode: &mut dyn Mode, conn: ConnId) -> Response {
        match self.client(conn).and_then(Client::queue) {
            Some(queue) if queue.status == MultiStatus::Executing => {
                let calls = queue.calls.clone();
                self.run_queued(mode, conn, &calls)
            }
            Some(_) | None => Response::Nothing,
        }
    }

    /// Marks an open transaction as failed after a rejected command. A rejected EXEC discards it
    /// (`flagTransaction`).
    pub(super) fn flag_transaction(&mut self, conn: ConnId, flags: Flags) {
        if flags.contains(Flags::ENDS_MULTI) {
            self.discard_transaction(conn);
        } else if let Some(queue) = self.client_mut(conn).and_then(Client::queue_mut) {
            queue.status = MultiStatus::DirtyExec;
        }
    }
}

/// Returns the reply for a rejected command: EXECABORT with the reason for EXEC, otherwise `error`.
/// Redirections do not go through this.
pub(super) fn rejection_reply(flags: Flags, error: Reply) -> Reply {
    match error {
        Reply::Error(text) if flags.contains(Flags::ENDS_MULTI) => {
            let why = text.strip_prefix("ERR ").unwrap_or(&text);
            Reply::error(format!("EXECABORT Transaction discarded because of: {why}"))
        }
        error => error,
    }
}
