//! A replica's link to its master, with the handshake state.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId, NodeId};

use super::LinkPhase;
use crate::io::repl_message::ReplId;

/// The state of a replica's link to its master.
#[derive(Clone, Debug)]
pub(in crate::server) struct MasterLink {
    pub(in crate::server) id: NodeId,
    pub(in crate::server) addr: Addr,
    pub(in crate::server) conn: Option<ConnId>,
    pub(in crate::server) phase: LinkPhase,
    pub(in crate::server) expected: HandshakeReply,
    pub(in crate::server) history: History,
    pub(in crate::server) last_io_s: u64,
    pub(in crate::server) down_since_s: u64,
    /// The second in which the master last denied the handshake; cleared when the link closes or
    /// comes up.
    pub(in crate::server) denied_at_s: Option<u64>,
    /// Whether the last attempt to connect ended because the master refused the login.
    pub(in crate::server) is_login_refused: bool,
    /// The replication ID of the snapshot that is on its way, and the bytes of it that have come.
    pub(in crate::server) incoming: Option<(ReplId, u64)>,
}

/// The client entry that represents the master on a replica. It keeps its ID across partial resyncs
/// (`replicationCreateMasterClient, replicationResurrectCachedMaster`).
#[derive(Clone, Debug)]
pub(in crate::server) struct MasterClient {
    pub id: u64,
    /// The time at which the stream started, in Unix seconds.
    pub since_s: u64,
    /// The name of the last command of the stream; empty if there was none.
    pub last_command: Bytes,
}

/// The next reply expected from the master during the handshake.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum HandshakeReply {
    Pong,
    AuthOk,
    PortOk,
    CapaOk,
    Sync,
}

/// Whether a replica knows the replication ID and offset of its data, and so can try a partial
/// resync.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum History {
    None,
    Known,
}

impl MasterLink {
    pub(in crate::server) fn resumable(&self) -> bool {
        self.history == History::Known
    }

    /// Returns the seconds since the link went down; `None` if it was never up.
    pub(in crate::server) fn down_s(&self, now_s: u64) -> Option<u64> {
        (self.down_since_s > 0).then(|| now_s.saturating_sub(self.down_since_s))
    }

    pub(in crate::server) fn idle_s(&self, now_s: u64) -> u64 {
        let connected = self.phase == LinkPhase::Connected;
        now_s.saturating_sub(if connected { self.last_io_s } else { self.down_since_s })
    }
}
