//! WAIT: how many replicas have what I wrote?
//!
//! The problem: a master answers before its replicas have the write. A client for whom that is not
//! enough asks with WAIT how many have it, and is prepared to wait for the answer.
//!
//! The rule (Redis 7.0, `replication.c: waitCommand, processClientsWaitingReplicas`, `server.c:
//! beforeSleep`): if enough replicas acknowledged the client's last write, or inside of a
//! transaction, the answer is given at once. Otherwise the client is blocked, and before the node
//! sleeps the replicas are asked how far they are. It is woken by enough acknowledgements, or when
//! its time is over; the answer is the number of replicas either way.
//!
//! Valkey lets some calls of its own wait, too (8.1, `cluster_legacy.c: clusterCommandSetSlot`):
//! all replicas have to have the call before the master runs it, so that no failover undoes it.

use bytes::Bytes;

use super::Server;
use super::blocked::{Awaits, Waiting};
use super::client::{Call, Serving};
use super::commands::client::read_timeout;
use super::commands::{CONNECTED, Done};
use super::connection::Answer;
use crate::data::{self, Reply};
use crate::words::ConnId;

pub(super) fn wait(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Done {
    if server.replication.link_phase().is_some() {
        return Err(Reply::error(
            "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 \
             if a replica is configured to be writable (which is not the default) writes to \
             replicas are just local and are not propagated.",
        ));
    }
    let replicas = data::integer_argument(&args[1])?;
    let until_ms = read_timeout(&args[2], server.now_ms())?;
    let client = server.client(conn).expect(CONNECTED);
    let offset = client.written;
    let acked = server.replication.acked_by(offset) as i64;
    if acked >= replicas || client.queue().is_some() {
        return Ok(Reply::Integer(acked).into());
    }
    let awaits = Awaits::Acks { replicas, offset };
    server.blocked.add(Waiting { conn, until_ms, awaits });
    server.replication.want_acks();
    Ok(Answer::Later)
}

/// What a call needs that all replicas have to have first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Confirmed {
    /// They have it, or there are none.
    Yes,
    /// Its client waits; then the call comes again.
    Later,
}

impl Server {
    /// Answers those for whom enough replicas acknowledged, and runs the calls that they have.
    pub(super) fn settle_waits(&mut self) {
        if self.blocked.is_empty() {
            return;
        }
        self.wake_those(|server, waiting| match waiting.awaits {
            Awaits::Acks { replicas, offset } => {
                server.replication.acked_by(offset) as i64 >= replicas
            }
            Awaits::Confirmation { .. } | Awaits::Keys(_) => false,
        });
        for (conn, call) in self.blocked.confirmed(&self.replication) {
            self.hold_client(conn, Serving::Postponed(call));
            self.wake_client(conn);
        }
    }

    /// Gives a call to all replicas before it runs. Inside of a transaction nobody waits.
    pub fn confirm_first(&mut self, conn: ConnId, args: &[Bytes], until_ms: i64) -> Confirmed {
        let replicas = self.replication.replicas.iter().filter(|replica| replica.is_online());
        let replicas = replicas.count();
        let is_alone = self.client(conn).is_none_or(|client| client.queue().is_some());
        if self.blocked.take_confirmed(conn) || replicas == 0 || is_alone {
            return Confirmed::Yes;
        }
        let call: Call = args.into();
        self.feed(call.clone());
        let offset = self.replication.offset();
        let awaits = Awaits::Confirmation { replicas, offset, call };
        self.blocked.add(Waiting { conn, until_ms, awaits });
        self.replication.want_acks();
        Confirmed::Later
    }

    /// Whether a client waits for something.
    pub(super) fn is_blocked(&self, conn: ConnId) -> bool {
        self.blocked.find(conn).is_some()
    }
}
