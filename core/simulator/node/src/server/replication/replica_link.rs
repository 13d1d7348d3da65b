//! The master's record of a connected replica.

use std::net::Ipv4Addr;

use hashslot_base::{Addr, ConnId};

use super::output_buffer::OutputBuffer;
use super::replconf::{RdbFraming, ReplConf, SyncCommand, SyncScope};
use super::{Announcement, ReplicaInfo};
use crate::io::notice::ReplicaState;
use crate::io::repl_message::ReplEntry;
use crate::io::{Effects, Packet};

/// The master's state for one connected replica.
#[derive(Clone, Debug)]
pub(in crate::server) struct Replica {
    pub(in crate::server) conn: ConnId,
    pub(in crate::server) addr: Addr,
    pub(in crate::server) announced: Announcement,
    pub(in crate::server) phase: ReplicaPhase,
    pub(in crate::server) transport: Transport,
    pub(in crate::server) acked: u64,
    pub(in crate::server) last_ack_s: u64,
    pub(in crate::server) buffer: OutputBuffer,
}

/// How a replica's link is encoded: typed messages or RESP bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Transport {
    /// Typed messages, for a simulated node.
    Typed,
    Resp(ReplConf),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum ReplicaPhase {
    /// The replica has sent its listening port, but no PSYNC yet.
    Handshake,
    WaitsForSnapshot {
        since_s: u64,
    },
    /// A child is sending the snapshot.
    Transfer,
    /// The snapshot was sent, but the replica has not acknowledged it.
    Loading,
    Online,
}

impl Replica {
    /// The address at which the replica accepts clients.
    pub(in crate::server) fn endpoint(&self) -> std::net::SocketAddrV4 {
        std::net::SocketAddrV4::new(self.addr.ip, self.addr.port)
    }

    /// Creates a replica that has not sent PSYNC yet.
    pub(in crate::server) fn new(
        conn: ConnId,
        (ip, port): (Ipv4Addr, u16),
        transport: Transport,
        now_s: u64,
    ) -> Replica {
        let addr = Addr { ip, port, bus_port: 0 };
        Replica {
            conn,
            addr,
            announced: Announcement::default(),
            phase: ReplicaPhase::Handshake,
            transport,
            acked: 0,
            last_ack_s: now_s,
            buffer: OutputBuffer::default(),
        }
    }

    pub(in crate::server) fn is_online(&self) -> bool {
        self.phase == ReplicaPhase::Online
    }

    pub(in crate::server) fn gets_snapshot(&self) -> bool {
        self.phase == ReplicaPhase::Transfer
    }

    /// Whether a transfer that took time is over, and the stream waits for the replica's ACK. Such
    /// a replica is reported as online, and can time out.
    pub(in crate::server) fn is_loading_slowly(&self) -> bool {
        self.phase == ReplicaPhase::Loading && self.buffer.is_held
    }

    /// Returns the replica's INFO entry; `None` before it has requested the stream.
    pub(in crate::server) fn info(&self, now_s: u64) -> Option<ReplicaInfo> {
        let (state, lag_s) = match self.phase {
            ReplicaPhase::Handshake => return None,
            _ if self.is_loading_slowly() => (ReplicaState::Online, self.lag_s(now_s)),
            ReplicaPhase::WaitsForSnapshot { .. }
            | ReplicaPhase::Transfer
            | ReplicaPhase::Loading => (ReplicaState::WaitsForSnapshot, 0),
            ReplicaPhase::Online => (ReplicaState::Online, self.lag_s(now_s)),
        };
        Some(ReplicaInfo { addr: self.addr, state, acked: self.acked, lag_s })
    }

    /// Returns the seconds since the replica's last acknowledgment.
    pub(in crate::server) fn lag_s(&self, now_s: u64) -> u64 {
        now_s.saturating_sub(self.last_ack_s)
    }

    /// Whether the replica has sent SYNC or PSYNC.
    pub(in crate::server) fn is_attached(&self) -> bool {
        self.phase != ReplicaPhase::Handshake
    }

    /// Whether the replica lacks `capa eof`, and so gets its snapshot without the diskless sync
    /// delay.
    pub(in crate::server) fn skips_sync_delay(&self) -> bool {
        matches!(self.transport, Transport::Resp(conf) if conf.framing == RdbFraming::LengthPrefix)
    }

    /// Whether the replica requested only the snapshot (`rdb-only`) and is dropped after it.
    pub(in crate::server) fn is_rdb_only(&self) -> bool {
        matches!(self.transport, Transport::Resp(conf) if conf.scope == SyncScope::SnapshotOnly)
    }

    /// Returns the phase after the snapshot is sent. A replica that got a length-prefixed snapshot,
    /// or never acknowledges, is online at once.
    pub(in crate::server) fn phase_after_snapshot(&self) -> ReplicaPhase {
        if self.skips_sync_delay() || !self.acknowledges() {
            ReplicaPhase::Online
        } else {
            ReplicaPhase::Loading
        }
    }

    /// Whether the replica sends REPLCONF ACK; those that used SYNC do not.
    pub(in crate::server) fn acknowledges(&self) -> bool {
        !matches!(self.transport, Transport::Resp(conf) if conf.command == SyncCommand::Sync)
    }

    pub(in crate::server) fn send_entry(&self, entry: &ReplEntry, out: &mut Effects) {
        match self.transport {
            Transport::Typed => out.send_entry(self.conn, entry.clone()),
            Transport::Resp(_) => {
                out.send(self.conn, Packet::Client(hashslot_store::encode_command(&entry.args)))
            }
        }
    }

    pub(in crate::server) fn gets_stream(&self) -> bool {
        matches!(self.phase, ReplicaPhase::Transfer | ReplicaPhase::Loading | ReplicaPhase::Online)
    }
}
