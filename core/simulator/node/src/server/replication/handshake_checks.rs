//! The states of a master in which a replica's handshake waits or is rejected.
//!
//! The rule (Redis 7.0, `server.c: processCommand`, `replication.c: syncWithMaster`): until its
//! PSYNC is accepted, a replica is a normal client, and its commands pass the same checks:
//! 1. NOAUTH and NOPERM come first.
//! 2. PING and PSYNC get MASTERDOWN from a stale replica, LOADING during a load, and BUSY during a
//!    busy script. PING gets MISCONF after a disk error.
//! 3. A pause of all commands postpones every step. A pause of writes postpones none.
//!
//! After an error reply to PING, the replica retries in its next cron run. After one to PSYNC it
//! tries SYNC, which fails too, and reconnects at once.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Reply, Spec};

use super::failover;
use super::master_link::HandshakeReply;
use crate::io::Packet;
use crate::io::notice::{HandshakeError, Notice};
use crate::io::repl_message::ReplMessage;
use crate::server::client_pause::PauseKind;
use crate::server::dispatch::checks;
use crate::server::{DiskError, Server, acl, commands};

/// The result of the checks that precede a message from a replica.
pub(super) enum Verdict {
    /// The message is executed, or denied for lack of authentication or permission.
    Execute,
    Postponed,
    Rejected(Reply),
}

impl Server {
    /// Applies rules 1 to 3 to a message from a replica.
    pub(super) fn check_handshake(&self, conn: ConnId, message: &ReplMessage) -> Verdict {
        if matches!(message, ReplMessage::Ack { .. }) {
            return Verdict::Execute;
        }
        let Some(spec) = message.command().and_then(|name| self.permitted_spec(conn, name)) else {
            return Verdict::Execute;
        };
        let disk_error = self.disk_error().filter(|_| spec.name == "ping");
        let loading = self.loading_error().filter(|_| !spec.flags.contains(Flags::LOADING));
        if let Some(error) = disk_error.map(DiskError::handshake_error).or(loading) {
            return Verdict::Rejected(Reply::error(error.text()));
        }
        if checks::is_stale(self) && !spec.flags.contains(Flags::STALE) {
            return Verdict::Rejected(checks::masterdown_error());
        }
        match self.scripts.busy_error() {
            Some(error) if !spec.flags.contains(Flags::ALLOW_BUSY) => Verdict::Rejected(error),
            _ if self.pauses.is_paused_for(PauseKind::All) => Verdict::Postponed,
            _ => Verdict::Execute,
        }
    }

    /// Returns the spec of the command `name`; `None` if the client may not run it (rule 1).
    fn permitted_spec(&self, conn: ConnId, name: &'static str) -> Option<&'static Spec> {
        let call = [Bytes::from_static(name.as_bytes())];
        let spec = commands::lookup_command(&call, None).ok()?.spec();
        let client = self.client_or_replica(conn)?;
        let lacks_auth = self.client(conn).is_some_and(|client| self.auth_required(client));
        let is_permitted = spec.flags.contains(Flags::NO_AUTH)
            || !lacks_auth && acl::clients::check_permissions(self, client, spec, &call).is_none();
        is_permitted.then_some(spec)
    }

    pub(super) fn send_handshake_error(&mut self, conn: ConnId, error: &Reply) {
        if let Reply::Error(text) = error {
            self.out.send(conn, Packet::Client(format!("-{text}\r\n").into()));
        }
    }

    /// Handles an error reply from the master, given in RESP, by ending the handshake.
    pub(in crate::server) fn on_handshake_error(&mut self, reply: &[u8]) {
        let is_it = |error: &HandshakeError| reply == format!("-{}\r\n", error.text()).as_bytes();
        let Some(error) = HandshakeError::ALL.into_iter().find(is_it) else { return };
        let Some(link) = &self.replication.master else { return };
        if link.expected != HandshakeReply::Sync {
            self.cancel_handshake(Notice::PingRejected { error });
        } else if self.failover.is_some() {
            failover::abort_failover(self, "Failover target rejected psync request");
        } else {
            self.reconnect_after_denial(Notice::PsyncRejected { error });
        }
    }
}
