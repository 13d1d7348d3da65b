//! One call of a client: checked, then queued, put off, or run.
//!
//! The rule (Redis 7.0, `server.c: processCommand, call, propagatePendingCommands`), in the order
//! in which a call is checked:
//! 1. Is the command known, and is its number of arguments right?
//! 2. Who is not known may say little; some commands may not stand in a transaction; and each user
//!    says what its rules allow (`acl`).
//! 3. Does this node serve its keys (`redirect`)? For EXEC: those of all that it would run.
//! 4. A server with a limit of memory has room: OOM. A master that must have good replicas has
//!    enough of them: NOREPLICAS.
//! 5. A replica writes nothing: READONLY.
//! 6. Who listens to channels in RESP2 may not say much else.
//! 7. A replica that lost its master serves nothing, if it is told so: MASTERDOWN. A script that
//!    does not end has to be ended first: BUSY. Who monitors the calls of others touches no keys.
//! 8. Clients are paused: the call waits, and is checked from the first rule on afterwards.
//! 9. Inside of a transaction it is queued.
//!
//! The rules 2 and 4 to 7 stand in `refusals`. Only then it runs. What it changed goes to the
//! replicas when all of it is done, as one transaction if it is more than one command.

pub(super) mod refusals;

use bytes::Bytes;

use super::Server;
use super::acl::{self, Lack};
use super::client::{Call, Client};
use super::commands::{self, Asked, Command, Run};
use super::commands::{databases, pubsub};
use super::connection::Answer;
use super::debug::keys::ActiveExpire;
use super::latency::{self, cost};
use super::memory::{evict, lazy};
use super::mode::{Mode, NO_CLUSTER};
use super::process::stats::Stat;
use super::{script, tracking, transaction};
use crate::data::{self, Context, Flags, Group, Outcome, Reply, Role, Seen};
use crate::words::ConnId;
use refusals::{AFTER, BEFORE, Candidate, Rule};

/// What the checks say of a call.
enum Gate {
    Refused(Reply),
    /// Its user may not make it.
    Forbidden(Lack, Command),
    Redirected(Reply),
    Postponed,
    Queued(Command),
    Runs(Command),
}

/// What became of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Served {
    Done,
    /// Its client waits for the answer.
    Blocked,
}

impl Server {
    /// A whole call of a client, from the checks on.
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

    /// A call that does not run counts under its name, if it has one, and its error does.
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

    /// The nine rules, for a command that is known.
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
        let flags = || queued.iter().map(|call| script::flags(self, call));
        let own_flags = script::flags(self, &own);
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

    /// Runs a call that nothing holds back, and propagates what it changed.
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

    /// Runs and answers a call as part of a unit that somebody else ends.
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

    /// Runs a call as part of a unit, for whoever passes the answer on.
    pub(super) fn perform(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        command: Command,
        args: &Call,
    ) -> Answer {
        let spec = command.spec();
        match command {
            // PING is the one that listeners may say.
            Command::Data(row)
                if row.flags.contains(Flags::LISTENING) && self.is_in_subscribed_context(conn) =>
            {
                Answer::One(pubsub::pong(spec, args))
            }
            Command::Data(row) => {
                lazy::count(self, spec, args);
                let mut context = self.call_context();
                context.sight = acl::clients::sight(self, conn, spec, args);
                let mut outcome = row.execute(&mut self.keyspace, &mut context, args);
                let may_wait = !self.scripts.runs()
                    && self.client(conn).is_some_and(|client| client.queue().is_none());
                let waits = outcome.waits.take().filter(|_| may_wait);
                self.tracking.note_command(spec.flags, context.seen.expired);
                let reply = self.take_outcome(outcome);
                let seen = data::counted(spec, args, context.seen);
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

    /// What a call on the keys needs to know.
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

    /// A call on the keys is over.
    pub(super) fn end_context(&mut self, context: Context) {
        self.key_dice = context.dice;
        self.publish_events(context.events);
        self.blocked.touch(&context.ready);
    }

    /// A key at random, for RANDOMKEY.
    pub(super) fn random_key(&mut self) -> Reply {
        let mut context = self.call_context();
        let mut dice = context.dice.clone();
        let draw = |below| dice.below(below);
        let outcome = data::random_key(&mut self.keyspace, &mut context, draw);
        context.dice = dice;
        self.end_context(context);
        self.stats.add(Stat::ExpiredKeys, outcome.propagate.len() as u64);
        self.take_outcome(outcome)
    }

    /// Takes in what a call on the keys has changed; its reply.
    pub(super) fn take_outcome(&mut self, outcome: Outcome) -> Reply {
        tracking::note_flush(self, &outcome);
        self.touch_keys(&outcome.touched);
        self.stats.changed(outcome.propagate.len() as u64);
        self.also_propagate(outcome.propagate);
        outcome.reply
    }

    /// While clients are paused no key is deleted, as at a replica
    /// (`db.c: expireIfNeeded`).
    fn role_in_calls(&self) -> Role {
        if self.is_replica() || self.pauses.any() { Role::Replica } else { Role::Master }
    }

    /// Writes that replicas must follow; they leave when the call that makes them is done.
    pub(super) fn also_propagate(&mut self, calls: Vec<Call>) {
        self.unit.extend(calls);
    }

    /// Sends what was gathered for replicas, as one transaction if it is more than one command.
    pub(super) fn propagate_unit(&mut self) {
        let calls = std::mem::take(&mut self.unit);
        self.propagate(data::in_transaction(calls));
    }

    /// Answers a call that was answered [`Answer::Later`], and serves its client again, unless it
    /// is in a transaction that has another such call.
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

    /// A master deletes keys whose time is over, ten times a second.
    pub(super) fn expire_keys(&mut self) {
        const KEYS_PER_TICK: usize = 200;
        let has_due_fields = self.keyspace.hash_with_due_fields(self.now).is_some();
        let has_some = self.keyspace.expiring_len() > 0 || has_due_fields;
        let is_on = self.active_expire == ActiveExpire::On && has_some;
        if is_on && !self.is_replica() && !self.pauses.any() {
            let before = (self.config.latency_least_ms > 0).then(|| self.keyspace.clone());
            let mut context = self.call_context();
            let outcome = data::active_expire(&mut self.keyspace, &mut context, KEYS_PER_TICK);
            self.end_context(context);
            if let Some(before) = before {
                let elements = outcome.touched.iter().map(|key| before.elements(key)).sum();
                latency::watch(self, "expire-cycle", cost::of_elements(elements));
            }
            self.touch_keys(&outcome.touched);
            let keys = outcome.propagate.iter().filter(|call| call[0] == "DEL");
            self.stats.add(Stat::ExpiredKeys, keys.count() as u64);
            self.propagate(outcome.propagate);
        }
    }
}

/// Words with which HTTP requests begin. A browser that was lured into sending commands to a server
/// in its network sends one of them first (`networking.c: securityWarningCommand`).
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
