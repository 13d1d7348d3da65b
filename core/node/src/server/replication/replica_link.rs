//! The master's record of a connected replica.

use std::net::Ipv4Addr;

use hashslot_base::{Addr, ConnId};

use super::Attached;
use super::replconf::{Asked, End, Introduction, Wants};
use crate::io::notice::ReplicaState;
use crate::io::repl_message::Entry;
use crate::io::{Effects, Packet};

/// The master's state for one connected replica.
#[derive(Clone, Debug)]
pub(in crate::server) struct Replica {
    pub(in crate::server) conn: ConnId,
    pub(in crate::server) addr: Addr,
    pub(in crate::server) phase: Phase,
    pub(in crate::server) speech: Speech,
    pub(in crate::server) acked: u64,
    pub(in crate::server) last_ack_s: u64,
}

/// How a replica's link is encoded: typed messages or RESP bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Speech {
    /// Typed messages, for a simulated node.
    Parts,
    Bytes(Introduction),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Phase {
    /// The replica has sent its listening port, but no PSYNC yet.
    Greeted,
    WaitsForSnapshot {
        since_s: u64,
    },
    /// The replica receives the stream but has not acknowledged any of it.
    Loading,
    Online,
}

impl Replica {
    /// Creates a replica that has not sent PSYNC yet.
    pub(in crate::server) fn new(
        conn: ConnId,
        (ip, port): (Ipv4Addr, u16),
        speech: Speech,
        now_s: u64,
    ) -> Replica {
        let addr = Addr { ip, port, bus_port: 0 };
        Replica { conn, addr, phase: Phase::Greeted, speech, acked: 0, last_ack_s: now_s }
    }

    pub(in crate::server) fn is_online(&self) -> bool {
        self.phase == Phase::Online
    }

    /// Returns the replica's INFO entry; `None` before it has requested the stream.
    pub(in crate::server) fn attached(&self, now_s: u64) -> Option<Attached> {
        let (state, lag_s) = match self.phase {
            Phase::Greeted => return None,
            Phase::WaitsForSnapshot { .. } | Phase::Loading => (ReplicaState::WaitsForSnapshot, 0),
            Phase::Online => (ReplicaState::Online, self.silence_s(now_s)),
        };
        Some(Attached { addr: self.addr, state, acked: self.acked, lag_s })
    }

    /// Returns the seconds since the replica's last acknowledgment.
    pub(in crate::server) fn silence_s(&self, now_s: u64) -> u64 {
        now_s.saturating_sub(self.last_ack_s)
    }

    /// Whether the replica has sent SYNC or PSYNC.
    pub(in crate::server) fn is_attached(&self) -> bool {
        self.phase != Phase::Greeted
    }

    /// Whether the replica lacks `capa eof`, and so gets its snapshot without the diskless sync
    /// delay.
    pub(in crate::server) fn is_hasty(&self) -> bool {
        matches!(self.speech, Speech::Bytes(said) if said.end == End::Counted)
    }

    /// Whether the replica requested only the snapshot (`rdb-only`) and is dropped after it.
    pub(in crate::server) fn leaves_after_snapshot(&self) -> bool {
        matches!(self.speech, Speech::Bytes(said) if said.wants == Wants::SnapshotOnly)
    }

    /// Returns the phase after the snapshot is sent. A replica that got a length-prefixed snapshot,
    /// or never acknowledges, is online at once.
    pub(in crate::server) fn phase_after_snapshot(&self) -> Phase {
        if self.is_hasty() || !self.acknowledges() { Phase::Online } else { Phase::Loading }
    }

    /// Whether the replica sends REPLCONF ACK; those that used SYNC do not.
    pub(in crate::server) fn acknowledges(&self) -> bool {
        !matches!(self.speech, Speech::Bytes(said) if said.asked == Asked::Sync)
    }

    pub(in crate::server) fn tell(&self, entry: &Entry, out: &mut Effects) {
        match self.speech {
            Speech::Parts => out.send_entry(self.conn, entry.clone()),
            Speech::Bytes(_) => {
                out.send(self.conn, Packet::Client(hashslot_store::encode_call(&entry.args)))
            }
        }
    }

    pub(in crate::server) fn gets_stream(&self) -> bool {
        matches!(self.phase, Phase::Loading | Phase::Online)
    }
}
