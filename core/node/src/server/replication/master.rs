//! The master's side of replication.
//!
//! The rule (Redis 7.0, `replication.c: syncCommand, masterTryPartialResync, replicationFeedSlaves,
//! replicationCron`): a partial resync is granted if the requested replication ID is the current
//! one, or the previous one up to the offset at which it ended, and the backlog holds the rest of
//! the stream. Otherwise the replica waits for a full resync: once a second, if any replica has
//! waited for `repl-diskless-sync-delay`, all waiting replicas get the same snapshot.
//!
//! The first replica of a master without a backlog starts a new history. The offset grows only
//! while there is a backlog. A master that has had no replica for `repl-backlog-ttl` frees the
//! backlog and takes a new ID at once, because its later writes are not counted.
//!
//! A PING is written to the stream every `repl-ping-replica-period` cron runs (not seconds since
//! the last PING), except while clients are paused for a manual failover, when the offset must not
//! advance.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Reply, Seen};

use super::acks::{Acks, GETACK};
use super::backlog::{self, Backlog};
use super::replica_link::{Phase, Replica, Speech};
use super::{Replication, Selected, failover};
use crate::io::fact::{Fact, FullSyncReason};
use crate::io::notice::{Held, NotContinued, Notice};
use crate::io::repl_message::{Entry, Part, ReplId};
use crate::io::{Effect, Packet};
use crate::server::client::Call;
use crate::server::connection::Conn;
use crate::server::process::stats::Stat;
use crate::server::{Server, TICKS_PER_SECOND, acl};

impl Server {
    /// Handles a message from a replica on its replication link.
    pub(in crate::server) fn on_replica_part(&mut self, conn: ConnId, part: Part) {
        let unknown = self.client(conn).is_some_and(|client| self.must_log_in(client));
        let now_s = self.now.seconds();
        if let Some(command) = part.command() {
            self.stats.count(Stat::Reads);
            self.stats.ran(command, &Reply::Null, Seen::default());
            if let Some(Conn::FromReplica(client)) = self.conns.get_mut(conn) {
                client.hear(command, now_s);
            }
        }
        match part {
            Part::Ping => self.out.send(conn, Packet::Replication(Part::Pong)),
            Part::Auth(given) => {
                let (user, password) = (given.user.as_bytes(), given.password.as_bytes());
                let let_in = self.log_in(conn, b"AUTH", (user, password));
                let answer = if let_in.is_ok() { Part::Ok } else { Part::Denied };
                self.out.send(conn, Packet::Replication(answer));
            }
            _ if unknown => self.out.send(conn, Packet::Replication(Part::Denied)),
            Part::Port { port } => {
                let is_heard = acl::clients::may_replicate(self, conn, "REPLCONF");
                self.greet_replica(conn, port);
                let answer = if is_heard { Part::Ok } else { Part::Denied };
                self.out.send(conn, Packet::Replication(answer));
            }
            Part::Capa if acl::clients::may_replicate(self, conn, "REPLCONF") => {
                self.out.send(conn, Packet::Replication(Part::Ok));
            }
            Part::Psync { want } if acl::clients::may_replicate(self, conn, "PSYNC") => {
                self.serve_sync(conn, want);
            }
            Part::Swap { replid, offset }
                if acl::clients::may_replicate(self, conn, "PSYNC")
                    && failover::accept_swap(self, conn, replid) =>
            {
                self.serve_sync(conn, Some((replid, offset)));
            }
            Part::Capa | Part::Psync { .. } | Part::Swap { .. } => {
                self.out.send(conn, Packet::Replication(Part::Denied));
            }
            Part::Ack { offset } if acl::clients::may_replicate(self, conn, "REPLCONF") => {
                self.on_replica_ack(conn, offset);
            }
            Part::Ack { .. } => self.answer_replica(conn),
            Part::Pong
            | Part::Denied
            | Part::NoStream
            | Part::Ok
            | Part::Newline
            | Part::FullResync { .. }
            | Part::Snapshot { .. }
            | Part::Continue { .. }
            | Part::Commands(_) => {}
        }
    }

    /// Drops a replica whose ACK was denied by ACL, because it would read the error reply as part
    /// of the stream. In Redis that happens only in the replica's next cron run, so an ACK within
    /// the same second is ignored.
    fn answer_replica(&mut self, conn: ConnId) {
        let now_s = self.now.seconds();
        if self.replication.replica_mut(conn).is_some_and(|replica| replica.last_ack_s < now_s) {
            self.log(Notice::ReplicaAnswered);
            self.drop_replica(conn);
        }
    }

    fn greet_replica(&mut self, conn: ConnId, port: u16) {
        let Some(mut client) = self.client(conn).cloned() else { return };
        let (addr, now_s) = ((client.ip, port), self.now.seconds());
        client.hear("replconf", now_s);
        self.forget_client(conn);
        self.conns.insert(conn, Conn::FromReplica(Box::new(client)));
        self.replication.replicas.push(Replica::new(conn, addr, Speech::Parts, now_s));
    }

    pub(super) fn serve_sync(&mut self, conn: ConnId, want: Option<(ReplId, u64)>) {
        let follows = self.replication.source.is_some();
        if follows && !self.replication.is_connected() || self.swap.is_some() {
            return self.out.send(conn, Packet::Replication(Part::NoStream));
        }
        match self.judge_sync(want) {
            Ok(after) => self.continue_stream(conn, after),
            Err(why) => {
                self.stats.count(Stat::SyncFull);
                self.stats.add(Stat::SyncPartialErr, u64::from(want.is_some()));
                self.note_full_sync(conn, want, why);
                self.queue_snapshot(conn);
            }
        }
    }

    /// Decides whether a partial resync is possible. Returns the replica's offset, or the reason
    /// for a full resync.
    fn judge_sync(&self, want: Option<(ReplId, u64)>) -> Result<u64, FullSyncReason> {
        let (id, next) = want.ok_or(FullSyncReason::FirstSync)?;
        let shared = |(previous, end): (ReplId, u64)| previous == id && next <= end;
        if id != self.replication.replid && !self.replication.previous.is_some_and(shared) {
            return Err(FullSyncReason::OtherHistory);
        }
        let after = next - 1;
        let backlog = self.replication.backlog.as_ref().ok_or(FullSyncReason::BeyondBacklog)?;
        backlog.reaches(after).then_some(after).ok_or(FullSyncReason::BeyondBacklog)
    }

    fn note_full_sync(&mut self, conn: ConnId, want: Option<(ReplId, u64)>, why: FullSyncReason) {
        let Some(&mut Replica { addr: replica, .. }) = self.replication.replica_mut(conn) else {
            return;
        };
        self.out.note(Fact::FullSyncStarted { replica, why });
        self.log(Notice::NotContinued(self.not_continued(replica, want)));
    }

    fn not_continued(&self, replica: Addr, want: Option<(ReplId, u64)>) -> NotContinued {
        let Replication { replid: own, previous, offset, .. } = self.replication;
        let Some((id, asked)) = want else { return NotContinued::NothingKnown { replica } };
        match previous.filter(|(second, _)| id == *second) {
            Some((_, end)) if id != own && asked > end => {
                NotContinued::BeyondSecondId { asked, end }
            }
            None if id != own => {
                let second = previous.map(|(second, _)| second);
                NotContinued::OtherId { asked: id, own, second }
            }
            Some(_) | None => {
                let held = if asked > offset + 1 { Held::NotYet } else { Held::Before };
                NotContinued::NotInBacklog { replica, asked, held }
            }
        }
    }

    fn continue_stream(&mut self, conn: ConnId, after: u64) {
        let replid = self.replication.replid;
        let missing = self.replication.offset - after;
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.phase = Phase::Online;
        let (replica, speech) = (replica.addr, replica.speech);
        self.stats.count(Stat::SyncPartialOk);
        self.out.note(Fact::PartialSyncGranted { replica, from: after, missing });
        self.tell_replica(conn, Part::Continue { replid });
        let missed = self.replication.backlog.as_ref().and_then(|backlog| backlog.after(after));
        let Some(missed) = missed.filter(|missed| !missed.is_empty()) else { return };
        let packet = match speech {
            Speech::Parts => Packet::Replication(Part::Commands(backlog::entries(missed, after))),
            Speech::Bytes(_) => Packet::Client(missed),
        };
        self.out.send(conn, packet);
    }

    fn queue_snapshot(&mut self, conn: ConnId) {
        if self.replication.backlog.is_none() && self.replication.source.is_none() {
            self.replication.replid = ReplId::random(&mut self.dice);
            self.replication.previous = None;
            self.replication.backlog = Some(Backlog::new(self.replication.offset));
            self.log(Notice::BacklogMade { replid: self.replication.replid });
        }
        let since_s = self.now.seconds();
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.phase = Phase::WaitsForSnapshot { since_s };
        if self.config.repl_sync_delay_s == 0 || replica.is_hasty() {
            self.send_snapshots();
        } else {
            self.log(Notice::SnapshotDelayed);
        }
    }

    /// Sends one snapshot to all waiting replicas, if any of them has waited for
    /// `repl-diskless-sync-delay`.
    fn send_snapshots(&mut self) {
        let now_s = self.now.seconds();
        let delay_s = self.config.repl_sync_delay_s;
        let waited = |replica: &Replica| match replica.phase {
            Phase::WaitsForSnapshot { since_s } => {
                replica.is_hasty() || now_s.saturating_sub(since_s) >= delay_s
            }
            Phase::Greeted | Phase::Loading | Phase::Online => false,
        };
        if !self.replication.replicas.iter().any(waited) {
            return;
        }
        let (replid, offset) = (self.replication.replid, self.replication.offset);
        self.replication.selected = Selected::No;
        self.stats.count(Stat::Forks);
        self.log(Notice::SnapshotBegun);
        let waiting =
            |replica: &&mut Replica| matches!(replica.phase, Phase::WaitsForSnapshot { .. });
        let mut served = Vec::new();
        for replica in self.replication.replicas.iter_mut().filter(waiting) {
            replica.phase = replica.phase_after_snapshot();
            served.push((replica.conn, replica.leaves_after_snapshot()));
        }
        for &(conn, leaves) in &served {
            let keyspace = Box::new(self.keyspace.clone());
            self.tell_replica(conn, Part::FullResync { replid, offset });
            self.tell_replica(conn, Part::Snapshot { offset, keyspace });
            if leaves {
                self.drop_replica(conn);
            }
        }
        let replicas = served.len() as u64;
        self.log(Notice::SnapshotRead { replicas });
    }

    pub(super) fn on_replica_ack(&mut self, conn: ConnId, offset: u64) {
        let now_s = self.now.seconds();
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.acked = replica.acked.max(offset);
        replica.last_ack_s = now_s;
        if replica.phase == Phase::Loading {
            replica.phase = Phase::Online;
            let replica = replica.addr;
            self.log(Notice::SnapshotDone);
            self.log(Notice::Streamed { replica });
            self.out.note(Fact::ReplicaOnline { replica });
        }
    }

    /// Appends writes to the AOF and the replication stream. A replica's local writes are not
    /// replicated.
    pub(in crate::server) fn propagate(&mut self, calls: Vec<Call>) {
        self.append(calls.iter().map(|call| &call[..]));
        let follows = self.replication.source.is_some();
        if calls.is_empty() || follows || self.replication.backlog.is_none() {
            return;
        }
        if self.replication.selected == Selected::No {
            self.replication.selected = Selected::Yes;
            self.feed([Bytes::from_static(b"SELECT"), Bytes::from_static(b"0")].into());
        }
        for call in calls {
            self.feed(call);
        }
    }

    pub(in crate::server) fn feed(&mut self, args: Call) {
        self.replication.offset += hashslot_store::call_len(&args);
        let end = self.replication.offset;
        self.pass_on(Entry { args, end });
    }

    /// Adds a command to the backlog and sends it to the replicas. On a replica, this forwards its
    /// master's stream.
    pub(super) fn pass_on(&mut self, entry: Entry) {
        let bytes = hashslot_store::call_len(&entry.args);
        for replica in self.replication.replicas.iter().filter(|replica| replica.gets_stream()) {
            self.stats.add(Stat::StreamBytesOut, bytes);
            replica.tell(&entry, &mut self.out);
        }
        let bytes_max = self.config.repl_backlog_bytes;
        if let Some(backlog) = &mut self.replication.backlog {
            backlog.push(&entry, bytes_max);
        }
    }

    /// Removes a replica whose link was closed.
    pub(in crate::server) fn on_replica_closed(&mut self, conn: ConnId) {
        let gone = |replica: &Replica| replica.conn == conn;
        if let Some(at) = self.replication.replicas.iter().position(gone) {
            let replica = self.replication.replicas.remove(at);
            if replica.phase != Phase::Greeted {
                self.out.note(Fact::ReplicaLost { replica: replica.addr });
            }
            if self.replication.replicas.is_empty() {
                self.replication.alone_since_s = self.now.seconds();
            }
        }
    }

    fn drop_replica(&mut self, conn: ConnId) {
        self.forget_client(conn);
        self.out.push(Effect::Close { conn });
        self.on_replica_closed(conn);
    }

    pub(super) fn drop_replicas(&mut self) {
        let conns = self.replication.replicas.iter().map(|replica| replica.conn);
        for conn in conns.collect::<Vec<ConnId>>() {
            self.drop_replica(conn);
        }
    }

    /// Pings the replicas, drops those that timed out, and sends due snapshots. Runs once a second.
    pub(in crate::server) fn sink_round(&mut self) {
        let now_s = self.now.seconds();
        let has_replicas = self.replication.replicas.iter().any(Replica::is_attached);
        let rounds = self.ticks / TICKS_PER_SECOND;
        let ping_due = rounds.is_multiple_of(self.config.repl_ping_period_s.max(1));
        let pings = self.replication.source.is_none() && has_replicas && ping_due;
        if pings && !self.stands_still() {
            self.feed([Bytes::from_static(b"PING")].into());
        }
        let timeout_s = self.config.repl_timeout_s;
        let silent: Vec<(ConnId, Addr)> = (self.replication.replicas.iter())
            .filter(|replica| replica.is_online() && replica.acknowledges())
            .filter(|replica| now_s.saturating_sub(replica.last_ack_s) > timeout_s)
            .map(|replica| (replica.conn, replica.addr))
            .collect();
        for (conn, replica) in silent {
            self.log(Notice::ReplicaTimedOut { replica });
            self.drop_replica(conn);
        }
        self.free_backlog_if_alone();
        self.send_snapshots();
        self.keep_waiting_replicas();
    }

    /// Frees the backlog after `repl-backlog-ttl` without replicas. The offset stops growing, so
    /// the replication ID changes too.
    fn free_backlog_if_alone(&mut self) {
        let after_s = self.config.repl_backlog_ttl_s;
        let replication = &mut self.replication;
        let alone_s = self.now.seconds().saturating_sub(replication.alone_since_s);
        let is_alone = replication.replicas.is_empty() && replication.source.is_none();
        if replication.backlog.is_none() || !is_alone || after_s == 0 || alone_s <= after_s {
            return;
        }
        replication.backlog = None;
        replication.previous = None;
        replication.replid = ReplId::random(&mut self.dice);
        self.log(Notice::BacklogFreed { after_s });
    }

    /// Sends a keepalive newline to the replicas that are waiting for a snapshot.
    fn keep_waiting_replicas(&mut self) {
        let waiting = |replica: &&Replica| matches!(replica.phase, Phase::WaitsForSnapshot { .. });
        let waiting = self.replication.replicas.iter().filter(waiting);
        for conn in waiting.map(|replica| replica.conn).collect::<Vec<ConnId>>() {
            self.tell_replica(conn, Part::Newline);
        }
    }

    /// Writes REPLCONF GETACK to the replication stream if acknowledgments were requested.
    pub(in crate::server) fn ask_for_acks(&mut self) {
        if std::mem::replace(&mut self.replication.acks, Acks::Known) == Acks::Known {
            return;
        }
        if self.replication.backlog.is_some() && self.replication.source.is_none() {
            self.feed(GETACK.map(Bytes::from_static).into());
        }
    }
}
