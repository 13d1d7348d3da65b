//! The replica's side of replication.
//!
//! The rule (Redis 7.0, `replication.c: replicationSetMaster, connectWithMaster, syncWithMaster,
//! replicationCron`): connect to the master immediately, and again after every disconnect. Send
//! PING, the listening port and the capabilities, waiting for each reply. Request the stream from
//! the offset after one's own, apply it, and acknowledge the processed offset every second. If the
//! master is silent for `repl-timeout`, in any phase, drop the link and reconnect immediately; a
//! refused connection is retried in every cron run. A former master offers its own replication ID:
//! if the new master shares that history, no full resync is needed.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId, NodeId};
use hashslot_store::{Args, Group, Keyspace, Reply, Role, Row, Seen};

use super::acks::is_getack;
use super::backlog::Backlog;
use super::master_link::{Answer, History, MasterClient, Source};
use super::{LinkPhase, Selected, failover};
use crate::io::fact::Fact;
use crate::io::notice::{Gave, Notice, Told};
use crate::io::repl_message::{Credentials, Entry, Part, ReplId};
use crate::io::{Effect, Packet, Service};
use crate::server::commands::{self, Command, Run, ServerRow};
use crate::server::config::broken_rule::BrokenRule;
use crate::server::connection::Conn;
use crate::server::latency::cost;
use crate::server::mode::Mode;
use crate::server::process::stats::Stat;
use crate::server::{Refused, Server, tracking};

impl Server {
    /// Starts replicating from the master `of` at address `at` (`replicationSetMaster`).
    pub fn follow(&mut self, of: NodeId, at: Addr) {
        let (history, down_since_s) = match &self.replication.source {
            Some(source) if source.phase == LinkPhase::Connected => {
                (source.history, self.now.seconds())
            }
            Some(source) => (source.history, source.down_since_s),
            None => (History::Known, 0),
        };
        self.leave_source();
        self.disconnect_blocked_clients();
        if self.replication.source.is_none() {
            self.log(Notice::OffersHistory);
        }
        self.turn_to(of, at, history, down_since_s);
    }

    pub(super) fn turn_to(&mut self, of: NodeId, at: Addr, history: History, down_since_s: u64) {
        self.replication.source = Some(Source {
            of,
            addr: Addr { bus_port: 0, ..at },
            conn: None,
            phase: LinkPhase::Connect,
            answer: Answer::Pong,
            history,
            last_io_s: 0,
            down_since_s,
            locked_out_s: None,
        });
        self.connect_to_source(|to| Notice::Connects { to });
    }

    /// Stops replicating and starts a new replication history (`replicationUnsetMaster`).
    pub fn stop_replicating(&mut self) {
        if self.replication.source.is_none() {
            return;
        }
        self.leave_source();
        if self.replication.source.take().is_some_and(|source| source.resumable()) {
            self.log(Notice::ForgetsHistory);
        }
        let replication = &mut self.replication;
        let (old, until) = (replication.replid, replication.offset + 1);
        let new = ReplId::random(&mut self.dice);
        replication.previous = Some((old, until));
        replication.replid = new;
        replication.alone_since_s = self.now.seconds();
        replication.master_client = None;
        replication.selected = Selected::No;
        self.log(Notice::SecondId { old, until, new });
        self.drop_replicas();
    }

    /// Closes the link to the current master without reconnecting.
    fn leave_source(&mut self) {
        if self.replication.is_connected() {
            self.log(Notice::MasterLeft);
        }
        self.drop_source_link();
    }

    fn drop_source_link(&mut self) {
        let Some(source) = &mut self.replication.source else { return };
        if let Some(conn) = source.conn.take() {
            self.conns.remove(conn);
            self.out.push(Effect::Close { conn });
        }
    }

    /// Connects to the master and logs `notice`.
    fn connect_to_source(&mut self, notice: fn(Addr) -> Notice) {
        let now_s = self.now.seconds();
        if self.replication.source.is_none() {
            return;
        }
        let conn = self.next_conn();
        let Some(source) = &mut self.replication.source else { return };
        source.conn = Some(conn);
        source.last_io_s = now_s;
        source.phase = LinkPhase::Connecting;
        let addr = source.addr;
        self.log(notice(addr));
        self.conns.insert(conn, Conn::ToMaster);
        let Addr { ip: to, port, .. } = addr;
        self.out.push(Effect::Connect { conn, to, port, service: Service::Client });
    }

    pub(in crate::server) fn on_source_link_up(&mut self, conn: ConnId) {
        let now_s = self.now.seconds();
        let Some(source) = &mut self.replication.source else { return };
        source.phase = LinkPhase::Handshake;
        source.answer = Answer::Pong;
        source.last_io_s = now_s;
        self.log(Notice::ConnectFired);
        self.out.send(conn, Packet::Replication(Part::Ping));
    }

    /// Handles the end of the master link. An established link or transfer is retried immediately,
    /// anything else in the next cron run (`replicationHandleMasterDisconnection`,
    /// `syncWithMaster`, `readSyncBulkPayload`).
    pub(in crate::server) fn on_source_link_closed(&mut self, refused: Refused) {
        let Some(source) = &mut self.replication.source else { return };
        source.conn = None;
        // The next cron run connects as if nothing had been denied.
        source.locked_out_s = None;
        let before = std::mem::replace(&mut source.phase, LinkPhase::Connect);
        match (before, source.answer) {
            (LinkPhase::Connected, _) => self.stream_lost(),
            (LinkPhase::Sync, _) => {
                self.log(Notice::TransferBroken);
                self.connect_to_source(|to| Notice::ReconnectsAfterFailure { to });
            }
            (LinkPhase::Handshake, Answer::Sync) => self.log(Notice::SyncUnanswered),
            (LinkPhase::Handshake, _) => self.log(Notice::HandshakeBroken),
            (LinkPhase::Connect | LinkPhase::Connecting, _) => {
                if refused == Refused::Yes {
                    self.log(Notice::ConnectRefused);
                }
            }
        }
    }

    /// Records the loss of an established master link and reconnects immediately.
    fn stream_lost(&mut self) {
        let offset = self.replication.offset();
        let Some(source) = &mut self.replication.source else { return };
        source.phase = LinkPhase::Connect;
        source.down_since_s = self.now.seconds();
        let of = source.of;
        self.out.note(Fact::MasterLinkLost { of, offset });
        self.connect_to_source(|to| Notice::Reconnects { to });
    }

    /// Handles a message from the master: a handshake reply, a snapshot or part of the stream.
    pub(in crate::server) fn on_source_part(
        &mut self,
        mode: &mut dyn Mode,
        conn: ConnId,
        part: Part,
    ) {
        let now_s = self.now.seconds();
        let Some(source) = &mut self.replication.source else { return };
        if source.conn != Some(conn) {
            return;
        }
        source.last_io_s = now_s;
        if self.swap.is_some() && source.answer == Answer::Sync {
            match part {
                Part::Denied | Part::NoStream => {
                    return failover::abort_swap(self, "Failover target rejected psync request");
                }
                Part::Newline => {}
                _ => failover::end_swap(self),
            }
        }
        match part {
            Part::Pong | Part::Ok => self.go_on_with_handshake(conn),
            Part::Denied => self.on_denied(conn),
            Part::NoStream => self.wait_for_round(Notice::SyncPutOff),
            Part::FullResync { replid, offset } => self.expect_snapshot(replid, offset),
            Part::Snapshot { offset, keyspace } => self.load_snapshot(offset, *keyspace),
            Part::Continue { replid } => self.resume_stream(replid),
            Part::Commands(entries) => {
                self.stats.count(Stat::Reads);
                entries.into_iter().for_each(|entry| self.apply_command(mode, conn, entry));
            }
            Part::Newline
            | Part::Auth(_)
            | Part::Ping
            | Part::Port { .. }
            | Part::Capa
            | Part::Psync { .. }
            | Part::Swap { .. }
            | Part::Ack { .. } => {}
        }
    }

    /// Sends the next step of the replication handshake.
    fn go_on_with_handshake(&mut self, conn: ConnId) {
        let port = self.listens_at.port;
        let credentials = self.credentials();
        let Some(source) = &mut self.replication.source else { return };
        if source.answer == Answer::Pong {
            self.out.note(Fact::Logged(Notice::MasterGreeted));
        }
        let (next, part) = match (source.answer, credentials) {
            (Answer::Pong, Some(given)) => (Answer::AuthOk, Part::Auth(Box::new(given))),
            (Answer::Pong | Answer::AuthOk, _) => (Answer::PortOk, Part::Port { port }),
            (Answer::PortOk, _) => (Answer::CapaOk, Part::Capa),
            (Answer::CapaOk, _) => {
                source.answer = Answer::Sync;
                return self.ask_for_stream(conn);
            }
            (Answer::Sync, _) => return,
        };
        source.answer = next;
        self.out.send(conn, Packet::Replication(part));
    }

    /// Returns the credentials for the master; `None` if `masterauth` is not set.
    pub(in crate::server) fn credentials(&self) -> Option<Credentials> {
        let (user, password) = (&self.config.master_user, &self.config.master_auth);
        let user = if user.is_empty() { "default" } else { user };
        let given = || Credentials { user: user.to_owned(), password: password.clone() };
        (!password.is_empty()).then(given)
    }

    /// Handles an error reply in the handshake. A denied PING, AUTH or PSYNC ends the attempt; a
    /// denied REPLCONF is only logged.
    fn on_denied(&mut self, conn: ConnId) {
        let Some(source) = &self.replication.source else { return };
        let has_none = self.config.master_auth.is_empty();
        let gave = if has_none { Gave::NoPassword } else { Gave::NoRight };
        let told = match source.answer {
            Answer::AuthOk => {
                return self.wait_for_round(Notice::Denied { gave: Gave::WrongPassword });
            }
            Answer::Pong | Answer::Sync => return self.on_locked_out(gave),
            Answer::PortOk => Told::Port,
            Answer::CapaOk => Told::Capa,
        };
        self.log(Notice::NotHeard { gave, told });
        self.go_on_with_handshake(conn);
    }

    /// Reconnects immediately after a denied PING or PSYNC. A real replica does so thousands of
    /// times a second; here it happens once per cron run.
    fn on_locked_out(&mut self, gave: Gave) {
        let now_s = self.now.seconds();
        self.wait_for_round(Notice::Denied { gave });
        let Some(source) = &mut self.replication.source else { return };
        if source.locked_out_s != Some(now_s) {
            source.locked_out_s = Some(now_s);
            self.connect_to_source(|to| Notice::ReconnectsAfterFailure { to });
        }
    }

    /// Logs `why`, drops the link, and leaves reconnecting to the next cron run.
    fn wait_for_round(&mut self, why: Notice) {
        self.log(why);
        self.drop_source_link();
        if let Some(source) = &mut self.replication.source {
            source.phase = LinkPhase::Connect;
        }
    }

    fn expect_snapshot(&mut self, replid: ReplId, offset: u64) {
        let Some(source) = &mut self.replication.source else { return };
        source.phase = LinkPhase::Sync;
        let before = std::mem::replace(&mut source.history, History::None);
        self.log(Notice::FullResync { replid, offset });
        self.log(Notice::Receives);
        if before == History::Known {
            self.log(Notice::ForgetsHistory);
        }
        self.replication.replid = replid;
        self.replication.previous = None;
        self.replication.offset = offset;
        self.drop_replicas();
    }

    fn ask_for_stream(&mut self, conn: ConnId) {
        let Some(source) = &self.replication.source else { return };
        let next = self.replication.offset + 1;
        let want = source.resumable().then_some((self.replication.replid, next));
        let (of, offset) = (source.of, self.replication.offset());
        self.out.note(Fact::SyncAsked { of, replid: want.map(|(replid, _)| replid), offset });
        let part = match (self.swap.as_ref(), want) {
            (Some(_), Some((replid, offset))) => Part::Swap { replid, offset },
            _ => Part::Psync { want },
        };
        self.out.send(conn, Packet::Replication(part));
    }

    fn load_snapshot(&mut self, offset: u64, keyspace: Keyspace) {
        let before = std::mem::replace(&mut self.keyspace, keyspace);
        self.touch_all_keys(&before);
        self.rewrite_file();
        self.replication.offset = offset;
        self.replication.backlog = Some(Backlog::new(offset));
        self.keep_received_snapshot();
        let keys = self.keyspace.len() as u64;
        self.replication.master_client = None;
        if let Some(of) = self.source_connected() {
            self.out.note(Fact::FullSyncDone { of, offset, keys });
        }
        self.acknowledge();
    }

    fn resume_stream(&mut self, replid: ReplId) {
        self.log(Notice::Continued);
        let replication = &mut self.replication;
        if replication.replid != replid {
            replication.previous = Some((replication.replid, replication.offset + 1));
            replication.replid = replid;
            self.log(Notice::ReplidChanged { to: replid });
            self.drop_replicas();
        }
        let offset = self.replication.offset;
        self.replication.backlog.get_or_insert_with(|| Backlog::new(offset));
        if let Some(of) = self.source_connected() {
            self.out.note(Fact::PartialSyncDone { of, offset });
        }
        self.acknowledge();
    }

    /// Marks the master link as connected and returns the master's ID.
    fn source_connected(&mut self) -> Option<NodeId> {
        if self.replication.master_client.is_none() {
            let (id, since_s) = (self.number_client(), self.now.seconds());
            let last_command = Bytes::new();
            self.replication.master_client = Some(MasterClient { id, since_s, last_command });
        }
        let source = self.replication.source.as_mut()?;
        source.phase = LinkPhase::Connected;
        source.locked_out_s = None;
        source.history = History::Known;
        Some(source.of)
    }

    fn apply_command(&mut self, mode: &mut dyn Mode, conn: ConnId, entry: Entry) {
        let args = &entry.args;
        let command = commands::find(args, Some(mode));
        let reply = match &command {
            _ if is_getack(args) => {
                self.acknowledge();
                Reply::Null
            }
            Ok(Command::Mode(_)) | Err(_) => {
                mode.obey(self, args);
                Reply::Null
            }
            // Without a cluster, published messages arrive in the replication stream.
            Ok(Command::Server(ServerRow { spec, run: Run::Asks(publish) }))
                if spec.group == Group::PubSub =>
            {
                let refusal = publish(self, mode, conn, args).err();
                self.unit.clear();
                refusal.unwrap_or(Reply::Null)
            }
            // PING, SELECT, MULTI and EXEC only structure the stream and need no execution.
            Ok(command) if !command.spec().is_write() => Reply::Null,
            // A FUNCTION subcommand that modifies the libraries.
            Ok(Command::Server(row)) => {
                let reply = match row.run {
                    Run::Reply(run) => run(self, conn, args).unwrap_or_else(|error| error),
                    Run::Answer(_) | Run::Asks(_) => Reply::ok(),
                };
                self.unit.clear();
                reply
            }
            Ok(Command::Data(row)) => self.apply_change(row, args),
        };
        if let Ok(command) = command {
            self.stats.ran(command.spec().name, &reply, Seen::default());
            self.show_call(conn, command.spec(), args);
            self.log_if_slow(conn, command.spec(), args);
        }
        if let (Some(client), Some(name)) = (&mut self.replication.master_client, args.first()) {
            client.last_command = name.clone();
        }
        self.replication.offset += hashslot_store::call_len(args);
        self.stats.add(Stat::StreamBytesIn, hashslot_store::call_len(args));
        if self.profile.breaks(BrokenRule::CountsTwice) {
            self.replication.offset += hashslot_store::call_len(args);
        }
        self.pass_on(entry);
    }

    /// Applies a write command from the replication stream to the keyspace.
    fn apply_change(&mut self, row: &Row, args: &Args) -> Reply {
        let elements = cost::elements_before(&self.keyspace, &row.spec, args);
        self.slow_log.taken = cost::of_elements(elements);
        let mut context = self.call_context();
        context.role = Role::Applying;
        let outcome = row.execute(&mut self.keyspace, &mut context, args);
        self.end_context(context);
        tracking::note_flush(self, &outcome);
        self.touch_keys(&outcome.touched);
        self.stats.changed(outcome.propagate.len() as u64);
        self.append([&args[..]]);
        self.serve_ready_keys();
        outcome.reply
    }

    fn acknowledge(&mut self) {
        let Some(source) = &self.replication.source else { return };
        let offset = self.replication.offset;
        if let (Some(conn), LinkPhase::Connected) = (source.conn, source.phase) {
            self.stats.count(Stat::Writes);
            self.out.send(conn, Packet::Replication(Part::Ack { offset }));
        }
    }

    /// Reconnects to the master, times out a silent link, or sends an ACK. Runs once a second.
    pub(in crate::server) fn source_round(&mut self) {
        let Some(source) = &self.replication.source else { return };
        let silence_s = self.now.seconds().saturating_sub(source.last_io_s);
        if source.phase == LinkPhase::Connect {
            let was_locked_out = source.locked_out_s.is_some();
            self.connect_to_source(match was_locked_out {
                true => |to| Notice::ReconnectsAfterFailure { to },
                false => |to| Notice::Connects { to },
            });
        } else if silence_s > self.config.repl_timeout_s {
            self.give_source_up();
        } else {
            self.acknowledge();
        }
    }

    /// Drops the master link after `repl-timeout` and reconnects.
    fn give_source_up(&mut self) {
        let Some(source) = &self.replication.source else { return };
        let (of, phase) = (source.of, source.phase);
        match phase {
            LinkPhase::Connected => self.out.note(Fact::MasterTimedOut { of }),
            LinkPhase::Sync => self.log(Notice::TransferTimedOut),
            LinkPhase::Connect | LinkPhase::Connecting | LinkPhase::Handshake => {
                self.log(Notice::HandshakeTimedOut);
            }
        }
        self.drop_source_link();
        match phase {
            LinkPhase::Connected => self.stream_lost(),
            _ => self.connect_to_source(|to| Notice::ReconnectsAfterFailure { to }),
        }
    }
}
