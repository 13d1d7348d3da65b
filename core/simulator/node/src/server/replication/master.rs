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
use hashslot_store::{LookupStats, Reply};

use super::acks::{AckRequest, GETACK};
use super::handshake_checks::Verdict;
use super::replica_link::{Replica, ReplicaPhase, Transport};
use super::{Announcement, failover};
use crate::io::fact::Fact;
use crate::io::notice::Notice;
use crate::io::repl_message::{ReplId, ReplMessage};
use crate::io::{Effect, Packet};
use crate::server::connection::Conn;
use crate::server::process::stats::Stat;
use crate::server::{HZ, Server, acl};

impl Server {
    /// Handles a message from a replica on its replication link.
    pub(in crate::server) fn on_replica_message(&mut self, conn: ConnId, message: ReplMessage) {
        match self.check_handshake(conn, &message) {
            Verdict::Execute => self.execute_replica_message(conn, message),
            Verdict::Postponed => self.postpone_handshake(conn, message),
            Verdict::Rejected(error) => {
                self.stats.count(Stat::Reads);
                self.stats.record_rejected(message.command(), &error);
                self.send_handshake_error(conn, &error);
            }
        }
    }

    fn execute_replica_message(&mut self, conn: ConnId, message: ReplMessage) {
        let needs_auth = self.client(conn).is_some_and(|client| self.auth_required(client));
        let now_s = self.now.seconds();
        if let Some(command) = message.command() {
            self.stats.count(Stat::Reads);
            self.stats.record_call(command, &Reply::Null, LookupStats::default());
            if let Some(Conn::FromReplica(client)) = self.conns.get_mut(conn) {
                client.record_command(command, now_s);
            }
        }
        match message {
            ReplMessage::Ping => self.out.send(conn, Packet::Replication(ReplMessage::Pong)),
            ReplMessage::Auth(given) => {
                let (user, password) = (given.user.as_bytes(), given.password.as_bytes());
                let auth = self.authenticate(conn, b"AUTH", (user, password));
                let answer = if auth.is_ok() { ReplMessage::Ok } else { ReplMessage::Denied };
                self.out.send(conn, Packet::Replication(answer));
            }
            _ if needs_auth => self.out.send(conn, Packet::Replication(ReplMessage::Denied)),
            ReplMessage::Port { port } => {
                self.on_replica_address(conn, port, Announcement::default());
            }
            ReplMessage::Announce { port, host, announced_port } => {
                self.on_replica_address(conn, port, Announcement { host, port: announced_port });
            }
            ReplMessage::Capa if acl::clients::may_replicate(self, conn, "REPLCONF") => {
                self.out.send(conn, Packet::Replication(ReplMessage::Ok));
            }
            ReplMessage::Psync { want } if acl::clients::may_replicate(self, conn, "PSYNC") => {
                self.serve_sync(conn, want);
            }
            ReplMessage::Swap { replid, offset }
                if acl::clients::may_replicate(self, conn, "PSYNC")
                    && failover::accept_failover(self, conn, replid) =>
            {
                self.serve_sync(conn, Some((replid, offset)));
            }
            ReplMessage::Capa | ReplMessage::Psync { .. } | ReplMessage::Swap { .. } => {
                self.out.send(conn, Packet::Replication(ReplMessage::Denied));
            }
            ReplMessage::Ack { offset } if acl::clients::may_replicate(self, conn, "REPLCONF") => {
                self.on_replica_ack(conn, offset);
            }
            ReplMessage::Ack { .. } => self.on_replica_ack_denied(conn),
            ReplMessage::Newline => {
                if let Some(replica) = self.replication.replica_mut(conn) {
                    replica.last_ack_s = now_s;
                }
            }
            ReplMessage::Pong
            | ReplMessage::Denied
            | ReplMessage::NoStream
            | ReplMessage::Ok
            | ReplMessage::Transferred { .. }
            | ReplMessage::FullResync { .. }
            | ReplMessage::SlowFullResync { .. }
            | ReplMessage::Snapshot { .. }
            | ReplMessage::Continue { .. }
            | ReplMessage::Commands(_) => {}
        }
    }

    /// Drops a replica whose ACK was denied by ACL, because it would read the error reply as part
    /// of the stream. In Redis that happens only in the replica's next cron run, so an ACK within
    /// the same second is ignored.
    fn on_replica_ack_denied(&mut self, conn: ConnId) {
        let now_s = self.now.seconds();
        if self.replication.replica_mut(conn).is_some_and(|replica| replica.last_ack_s < now_s) {
            self.log(Notice::ReplicaAnswered);
            self.drop_replica(conn);
        }
    }

    /// Handles the REPLCONF in which a replica reports its address.
    fn on_replica_address(&mut self, conn: ConnId, port: u16, announced: Announcement) {
        let is_allowed = acl::clients::may_replicate(self, conn, "REPLCONF");
        self.register_replica(conn, port);
        if let Some(replica) = self.replication.replica_mut(conn).filter(|_| is_allowed) {
            replica.announced = announced;
        }
        let answer = if is_allowed { ReplMessage::Ok } else { ReplMessage::Denied };
        self.out.send(conn, Packet::Replication(answer));
    }

    fn register_replica(&mut self, conn: ConnId, port: u16) {
        let Some(mut client) = self.client(conn).cloned() else { return };
        let (addr, now_s) = ((client.ip, port), self.now.seconds());
        client.record_command("replconf", now_s);
        self.unlink_client(conn);
        self.conns.insert(conn, Conn::FromReplica(Box::new(client)));
        self.replication.replicas.push(Replica::new(conn, addr, Transport::Typed, now_s));
    }

    pub(super) fn on_replica_ack(&mut self, conn: ConnId, offset: u64) {
        let now_s = self.now.seconds();
        let Some(replica) = self.replication.replica_mut(conn) else { return };
        replica.acked = replica.acked.max(offset);
        replica.last_ack_s = now_s;
        if replica.phase == ReplicaPhase::Loading {
            replica.phase = ReplicaPhase::Online;
            replica.buffer.end_sync();
            let replica = replica.addr;
            self.log(Notice::SnapshotDone);
            self.log(Notice::Streamed { replica });
            self.out.note(Fact::ReplicaOnline { replica });
            self.drain_output_buffers();
        }
    }

    /// Removes a replica whose link was closed.
    pub(in crate::server) fn on_replica_closed(&mut self, conn: ConnId) {
        let gone = |replica: &Replica| replica.conn == conn;
        if let Some(at) = self.replication.replicas.iter().position(gone) {
            let replica = self.replication.replicas.remove(at);
            if replica.phase != ReplicaPhase::Handshake {
                self.out.note(Fact::ReplicaLost { replica: replica.addr });
            }
            if self.replication.replicas.is_empty() {
                self.replication.no_replicas_since_s = self.now.seconds();
            }
        }
    }

    pub(super) fn drop_replica(&mut self, conn: ConnId) {
        self.unlink_client(conn);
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
    pub(in crate::server) fn master_cron(&mut self) {
        let now_s = self.now.seconds();
        let has_replicas = self.replication.replicas.iter().any(Replica::is_attached);
        let rounds = self.cron_loops / HZ;
        let ping_due = rounds.is_multiple_of(self.config.repl_ping_period_s.max(1));
        let pings = self.replication.master.is_none() && has_replicas && ping_due;
        if pings && !self.is_paused_for_failover() {
            self.feed_replication_stream([Bytes::from_static(b"PING")].into());
        }
        let timeout_s = self.config.repl_timeout_s;
        let silent: Vec<(ConnId, Addr)> = (self.replication.replicas.iter())
            .filter(|replica| {
                replica.is_online() && replica.acknowledges() || replica.is_loading_slowly()
            })
            .filter(|replica| now_s.saturating_sub(replica.last_ack_s) > timeout_s)
            .map(|replica| (replica.conn, replica.addr))
            .collect();
        for (conn, replica) in silent {
            self.log(Notice::ReplicaTimedOut { replica });
            self.drop_replica(conn);
        }
        self.free_backlog_if_unused();
        self.send_snapshots();
        self.ping_waiting_replicas();
    }

    /// Frees the backlog after `repl-backlog-ttl` without replicas. The offset stops growing, so
    /// the replication ID changes too.
    fn free_backlog_if_unused(&mut self) {
        let after_s = self.config.repl_backlog_ttl_s;
        let replication = &mut self.replication;
        let alone_s = self.now.seconds().saturating_sub(replication.no_replicas_since_s);
        let is_alone = replication.replicas.is_empty() && replication.master.is_none();
        if replication.backlog.is_none() || !is_alone || after_s == 0 || alone_s <= after_s {
            return;
        }
        replication.backlog = None;
        replication.previous = None;
        replication.replid = ReplId::random(&mut self.rng);
        self.log(Notice::BacklogFreed { after_s });
    }

    /// Writes REPLCONF GETACK to the replication stream if acknowledgments were requested.
    pub(in crate::server) fn send_getack(&mut self) {
        if std::mem::replace(&mut self.replication.ack_request, AckRequest::Idle)
            == AckRequest::Idle
        {
            return;
        }
        if self.replication.backlog.is_some() && self.replication.master.is_none() {
            self.feed_replication_stream(GETACK.map(Bytes::from_static).into());
        }
    }
}
