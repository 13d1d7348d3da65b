//! The master's side of replication: the handshake, acknowledgments and `replicationCron`.
//!
//! The rule (Redis 7.0, `replication.c: replicationCron`): a master that has had no replica for
//! `repl-backlog-ttl` frees the backlog and takes a new ID at once, because its later writes are
//! not counted.
//!
//! A PING is written to the stream every `repl-ping-replica-period` cron runs (not seconds since
//! the last PING), except while clients are paused for a manual failover, when the offset must not
//! advance.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Reply, Seen};

use super::acks::{Acks, GETACK};
use super::failover;
use super::replica_link::{Phase, Replica, Speech};
use crate::io::fact::Fact;
use crate::io::notice::Notice;
use crate::io::repl_message::{Part, ReplId};
use crate::io::{Effect, Packet};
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

    pub(super) fn drop_replica(&mut self, conn: ConnId) {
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
