//! Command dispatch: a command is checked, then rejected, queued, postponed or executed.
//!
//! The rule (Redis 7.0, `server.c: processCommand, call, propagatePendingCommands`), in the order
//! of the checks:
//! 1. The command must exist and have the right arity.
//! 2. An unauthenticated client may run only a few commands; some commands are not allowed in a
//!    transaction; and the user's ACL rules must allow the command.
//! 3. This node must serve the command's keys (`redirect`). For EXEC, the keys of all queued
//!    commands count.
//! 4. Memory use must be within `maxmemory` (OOM), and a master must have `min-replicas-to-write`
//!    good replicas (NOREPLICAS).
//! 5. A read-only replica rejects writes (READONLY).
//! 6. A subscribed RESP2 client may run only a few commands.
//! 7. A replica without a link to its master rejects commands if `replica-serve-stale-data` is off
//!    (MASTERDOWN). A busy script must be killed first (BUSY). A MONITOR client may not access
//!    keys.
//! 8. While clients are paused the command is postponed; afterwards it is checked again from
//!    rule 1.
//! 9. Inside a transaction the command is queued.
//!
//! Rules 2 and 4 to 7 are in `refusals`. Only then is the command executed. Its writes are
//! propagated when it has finished, wrapped in MULTI/EXEC if there is more than one.

pub(super) mod checks;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Context, Flags, Group, Outcome, Reply, Role, Seen};

use super::acl::{self, Lack};
use super::client::{Call, Client};
use super::commands::{self, Asked, Command, Run, databases, pubsub};
use super::connection::Answer;
use super::latency::cost;
use super::memory::{evict, lazyfree};
use super::mode::{Mode, NO_CLUSTER};
use super::process::stats::Stat;
use super::{Server, scripting, tracking, transaction};
use checks::{AFTER, BEFORE, Candidate, Rule};

/// The result of the checks that precede a command.
enum Gate {
    Refused(Reply),
    /// Denied by the user's ACL rules.
    Forbidden(Lack, Command),
    Redirected(Reply),
    Postponed,
    Queued(Command),
    Runs(Command),
}

/// Whether a command completed or blocked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Served {
    Done,
    /// The client is blocked and gets its reply later.
    Blocked,
}

impl Server {
    /// Checks a client's command, then rejects, queues, postpones or executes it
    /// (`processCommand`).
    pub(super) fn process_call(&mut self, mode: &mut dyn Mode, conn: ConnId, args: Call) {
        if is_of_browser(&args[0]) {
            return self.close_client(conn);
        }
        let found = commands::find(&args, Some(mode));
        let flags = found.as_ref().map_or(Flags::NONE, |command| command.spec().flags);
        let Some(client) = self.client_mut(conn) else { return };
        client.last_command = found.as_ref().ok().map(|command| command.spec().name);
        tracking::hold_to_limit(self);
        evict::make_room(self);
        let Some(client) = self.client(conn) else { return };
        let gate = match found {
            Ok(command) => self.judge_call(mode, conn, client, command, &args),
            Err(error) => Gate::Refused(error),
        };
        let served = match gate {
            Gate::Postponed => return self.postpone_client(conn, args),
            Gate::Refused(error) => {
                self.refuse_call(mode, conn, flags, &args, transaction::refusal(flags, error))
            }
            Gate::Forbidden(lack, command) => {
                let error = lack.refusal(command.spec());
                acl::clients::log_lack(self, conn, lack, (command.spec(), &args));
                self.refuse_call(mode, conn, flags, &args, transaction::refusal(flags, error))
            }
            Gate::Redirected(error) => self.refuse_call(mode, conn, flags, &args, error),
            Gate::Queued(command) => {
                self.queue_call(conn, command, &args);
                Served::Done
            }
            Gate::Runs(command) => self.run_unit(mode, conn, command, &args),
        };
        if served == Served::Done
            && let Some(client) = self.client_mut(conn)
        {
            client.end_call(flags);
        }
    }

    /// Replies with `error`, flags an open transaction, and updates the error statistics and, for a
    /// known command, `rejected_calls`.
    fn refuse_call(
        &mut self,
        mode: &dyn Mode,
        conn: ConnId,
        flags: Flags,
        args: &[Bytes],
        error: Reply,
    ) -> Served {
        self.spoil_transaction(conn, flags);
        self.stats.refused(commands::name(args, mode), &error);
        self.reply_to_client(conn, &error);
        Served::Done
    }

    /// Applies the nine rules to a command that exists.
    fn judge_call(
        &self,
        mode: &dyn Mode,
        conn: ConnId,
        client: &Client,
        command: Command,
        args: &[Bytes],
    ) -> Gate {
        let spec = command.spec();
        if let Some(error) = spec.check_arity(args) {
            return Gate::Refused(error);
        }
        let own = Asked { spec, args };
        let ends_multi = spec.flags.contains(Flags::ENDS_MULTI);
        let queued: Vec<Asked<'_>> = match client.queue() {
            Some(queue) if ends_multi => queue.asked().collect(),
            Some(_) | None => Vec::new(),
        };
        let calls = if ends_multi { &queued[..] } else { std::slice::from_ref(&own) };
        let flags = || queued.iter().map(|call| scripting::flags(self, call));
        let own_flags = scripting::flags(self, &own);
        let candidate = Candidate {
            conn,
            client,
            spec,
            any: flags().fold(own_flags, Flags::with),
            all: flags().fold(own_flags, Flags::common),
        };
        let refused = |checks: &[Rule]| checks.iter().find_map(|check| check(self, &candidate));
        if let Some(error) = refused(&BEFORE) {
            return Gate::Refused(error);
        }
        if let Some(lack) = acl::clients::lack_for_call(self, client, spec, args) {
            return Gate::Forbidden(lack, command);
        }
        if let Some(error) = mode.redirect(self, spec, calls, conn) {
            return Gate::Redirected(error);
        }
        if let Some(error) = refused(&AFTER) {
            return Gate::Refused(error);
        }
        if self.pauses.holds(candidate.held_by()) {
            return Gate::Postponed;
        }
        if client.queue().is_some() && !spec.flags.contains(Flags::AT_ONCE) {
            return Gate::Queued(command);
        }
        Gate::Runs(command)
    }

    /// Executes a command that passed all checks, propagates its writes, and serves the clients it
    /// unblocked.
    fn run_unit(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        command: Command,
        args: &Call,
    ) -> Served {
        self.tracking.begin_call(conn);
        let served = self.run_call(mode, conn, command, args);
        tracking::remember_keys(self, conn, command.spec(), args);
        if command.spec().flags.contains(Flags::TOUCHES_ARBITRARY_KEYS) {
            let calls = std::mem::take(&mut self.unit);
            self.propagate(calls);
        } else {
            self.propagate_unit();
        }
        let is_done = served == Served::Done;
        if is_done || self.client(conn).is_none_or(|client| client.queue().is_none()) {
            tracking::end_call(self);
        }
        self.serve_ready_keys();
        let offset = self.replication.offset();
        if let Some(client) = self.client_mut(conn) {
            client.written = offset;
        }
        served
    }

    /// Executes a command and sends its reply. The caller propagates the pending writes.
    pub(super) fn run_call(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        command: Command,
        args: &Call,
    ) -> Served {
        let spec = command.spec();
        let elements = cost::elements_before(&self.keyspace, spec, args);
        let answer = self.perform(mode, conn, command, args);
        self.answer(conn, &answer);
        self.show_call(conn, spec, args);
        let reply = match &answer {
            Answer::Later => return Served::Blocked,
            Answer::One(reply) => reply,
            Answer::Nothing => &Reply::Null,
        };
        let cost = cost::of_elements(elements + cost::elements_of(reply));
        self.slow_log.taken = self.slow_log.taken + cost;
        self.log_if_slow(conn, spec, args);
        Served::Done
    }

    /// Executes a command and returns its reply without sending it. The caller propagates the
    /// pending writes.
    pub(super) fn perform(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        command: Command,
        args: &Call,
    ) -> Answer {
        let spec = command.spec();
        match command {
            // PING is the only data command allowed in the subscribed context.
            Command::Data(row)
                if row.flags.contains(Flags::LISTENING) && self.is_in_subscribed_context(conn) =>
            {
                Answer::One(pubsub::pong(spec, args))
            }
            Command::Data(row) => {
                lazyfree::count(self, spec, args);
                let mut context = self.call_context();
                context.sight = acl::clients::sight(self, conn, spec, args);
                let mut outcome = row.execute(&mut self.keyspace, &mut context, args);
                let may_wait = !self.scripts.runs()
                    && self.client(conn).is_some_and(|client| client.queue().is_none());
                let waits = outcome.waits.take().filter(|_| may_wait);
                self.tracking.note_command(spec.flags, context.seen.expired);
                let reply = self.take_outcome(outcome);
                let seen = hashslot_store::counted(spec, args, context.seen);
                self.end_context(context);
                self.stats.ran(spec.name, &reply, seen);
                match waits {
                    Some(waits) => {
                        self.await_keys(conn, (row, args), *waits);
                        Answer::Later
                    }
                    None => Answer::One(reply),
                }
            }
            Command::Server(row) => {
                let answer = match row.run {
                    _ if spec.group == Group::Cluster && !self.config.cluster_enabled.is_on() => {
                        Err(Reply::error(NO_CLUSTER))
                    }
                    Run::Reply(run) => run(self, conn, args).map(Answer::One),
                    Run::Answer(run) => run(self, conn, args),
                    Run::Asks(run) => run(self, mode, conn, args),
                };
                let answer = answer.unwrap_or_else(Answer::One);
                let is_counted = self.scripts.take_counted();
                let reply = match &answer {
                    Answer::One(reply) if !is_counted => reply,
                    _ => &Reply::Null,
                };
                self.stats.ran(spec.name, reply, Seen::default());
                if is_counted {
                    self.stats.failed_as_another(spec.name);
                }
                answer
            }
            Command::Mode(spec) => {
                let reply = mode.run(self, spec, conn, args);
                if self.is_blocked(conn) {
                    return Answer::Later;
                }
                self.stats.ran(spec.name, &reply, Seen::default());
                Answer::One(reply)
            }
        }
    }

    /// Builds the execution context of a data command. It holds the key RNG until `end_context`.
    pub(super) fn call_context(&mut self) -> Context {
        let context = Context::new(self.now, self.role_in_calls());
        let mut context = context.with_dialect(self.profile().dialect);
        context.databases = databases::count(self);
        context.sizes = self.config.sizes;
        context.listened = self.config.key_classes();
        context.uses = self.config.uses();
        context.integers = self.config.integers();
        std::mem::swap(&mut context.dice, &mut self.key_dice);
        context
    }

    /// Finishes a data command: takes back the key RNG, publishes keyspace events and signals ready
    /// keys.
    pub(super) fn end_context(&mut self, context: Context) {
        self.key_dice = context.dice;
        self.publish_events(context.events);
        self.blocked.touch(&context.ready);
    }

    /// Executes RANDOMKEY.
    pub(super) fn random_key(&mut self) -> Reply {
        let mut context = self.call_context();
        let mut dice = context.dice.clone();
        let draw = |below| dice.below(below);
        let outcome = hashslot_store::random_key(&mut self.keyspace, &mut context, draw);
        context.dice = dice;
        self.end_context(context);
        self.stats.add(Stat::ExpiredKeys, outcome.propagate.len() as u64);
        self.take_outcome(outcome)
    }

    /// Applies the side effects of a data command (touched keys, dirty count, propagation) and
    /// returns its reply.
    pub(super) fn take_outcome(&mut self, outcome: Outcome) -> Reply {
        tracking::note_flush(self, &outcome);
        self.touch_keys(&outcome.touched);
        self.stats.changed(outcome.propagate.len() as u64);
        self.also_propagate(outcome.propagate);
        outcome.reply
    }

    /// Returns the role that decides whether expired keys are deleted. While clients are paused a
    /// master keeps them, like a replica (`db.c: expireIfNeeded`).
    fn role_in_calls(&self) -> Role {
        if self.is_replica() || self.pauses.any() { Role::Replica } else { Role::Master }
    }

    /// Sends the reply of a command that returned [`Answer::Later`] and resumes its client, unless
    /// another command of the same transaction defers its reply too.
    pub(super) fn finish_call(&mut self, mode: &mut dyn Mode, conn: ConnId, reply: &Reply) {
        self.reply_to_client(conn, reply);
        let answer = self.resume_transaction(mode, conn);
        self.propagate_unit();
        if answer != Answer::Later {
            tracking::end_call(self);
        }
        self.serve_ready_keys();
        if answer == Answer::Later {
            return;
        }
        if let Some(client) = self.client_mut(conn) {
            client.end_call(Flags::NONE);
        }
        self.wake_client(conn);
    }
}

/// Whether `name` is `POST` or `Host:`, which indicate a cross-protocol attack by an HTTP request
/// from a browser (`networking.c: securityWarningCommand`).
fn is_of_browser(name: &[u8]) -> bool {
    name.eq_ignore_ascii_case(b"post") || name.eq_ignore_ascii_case(b"host:")
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::Server;

    #[test]
    fn keys_that_a_search_found_expired_are_no_transaction() {
        let mut server = Server::start_alone();
        let (replica, client) = (server.connect(), server.connect());
        server.ask(replica, "SYNC");
        server.ask(client, "DEBUG SET-ACTIVE-EXPIRE 0");
        server.ask(client, "MSET a 1 b 2");
        server.ask(client, "PEXPIRE a 1");
        server.ask(client, "PEXPIRE b 1");
        server.wait(10_000);
        server.heard(replica);
        assert_eq!(server.ask(client, "RANDOMKEY"), "$-1\r\n");
        let stream = server.heard(replica);
        assert!(stream.contains("DEL") && !stream.contains("MULTI"), "{stream}");
    }

    #[test]
    fn keys_that_expire_unasked_are_told() {
        let mut server = Server::start_alone();
        let (listener, client) = (server.connect(), server.connect());
        server.ask(client, "CONFIG SET notify-keyspace-events Ex");
        server.ask(listener, "SUBSCRIBE __keyevent@0__:expired");
        server.ask(client, "SET k v PX 50");
        server.wait(200);
        assert!(server.heard(listener).ends_with("$1\r\nk\r\n"));
    }
}
