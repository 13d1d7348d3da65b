//! Replication: the stream of writes from a master to its replicas.
//!
//! The rule (Redis 7.0, `replication.c`): a *replication ID* names a history of writes, and an
//! *offset* counts its bytes. A master keeps the tail of the stream in a backlog. A replica that
//! requests a history the master knows, from an offset still in the backlog, is served from there
//! (partial resync); any other replica gets a snapshot first (full resync). A promoted replica
//! starts a new history but remembers the old ID up to its own offset, so that the other replicas
//! of its former master need no snapshot.
//!
//! This module holds the state of both sides: a replica's link to its master, and a master's
//! replicas and their acknowledgments. The protocol itself is in methods of `Server`. How we
//! differ: the snapshot is one message, which is sent when the time for its transfer is over.
//!
//! Without a cluster, REPLICAOF and FAILOVER assign the roles.

pub(super) mod acks;
mod announce;
pub(super) mod backlog;
pub(super) mod failover;
mod full_resync;
mod handshake_checks;
mod master;
pub(super) mod master_link;
pub(super) mod min_replicas;
mod output_buffer;
mod partial_resync;
mod propagate;
mod raw_stream;
mod rdb_version;
mod receive_snapshot;
pub(super) mod replconf;
mod replica;
pub(super) mod replica_link;
pub(super) mod replicaof;
mod transfer;
pub(super) mod wait;

use acks::AckRequest;
pub use announce::Announcement;
use backlog::Backlog;
use hashslot_base::{Addr, ConnId, NodeId, SimRng, Time};
use hashslot_store::Role;
pub(super) use master_link::MasterClient;
pub(super) use replconf::{COMMANDS, ReplConf};
use replica_link::Replica;

use crate::io::notice::ReplicaState;
use crate::io::repl_message::{ReplEntry, ReplId};
use master_link::MasterLink;

/// The replication state of a node, as master and as replica.
#[derive(Clone, Debug)]
pub struct Replication {
    pub(super) replid: ReplId,
    /// The previous replication ID and the first offset that does not belong to it (`replid2`,
    /// `second_replid_offset`).
    pub(super) previous: Option<(ReplId, u64)>,
    /// The offset of the end of the stream as sent or processed.
    pub(super) offset: u64,
    pub(super) backlog: Option<Backlog>,
    pub(super) replicas: Vec<Replica>,
    pub(super) master: Option<MasterLink>,
    /// The client state of the master, which is kept while the link is down.
    pub(super) master_client: Option<MasterClient>,
    /// Whether SELECT has been written to the stream since the last snapshot.
    pub(super) db_selected: DbSelected,
    /// The time since which a master has had no replica, in seconds on the node's clock.
    pub(super) no_replicas_since_s: u64,
    pub(super) ack_request: AckRequest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DbSelected {
    Yes,
    No,
}

/// A replica's entry in INFO replication.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReplicaInfo {
    pub addr: Addr,
    pub state: ReplicaState,
    pub acked: u64,
    pub lag_s: u64,
}

/// The state of a replica's link to its master, as reported by ROLE.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkPhase {
    /// There is no connection; the replica must connect.
    Connect,
    /// The TCP connection is being established.
    Connecting,
    /// The replica is exchanging PING, AUTH, REPLCONF and PSYNC with the master.
    Handshake,
    /// The replica is receiving the snapshot of a full resync.
    Sync,
    /// The replica is receiving the replication stream.
    Connected,
}

impl LinkPhase {
    /// Returns the name that ROLE reports for this state.
    pub const fn name(self) -> &'static str {
        match self {
            LinkPhase::Connect => "connect",
            LinkPhase::Connecting => "connecting",
            LinkPhase::Handshake => "handshake",
            LinkPhase::Sync => "sync",
            LinkPhase::Connected => "connected",
        }
    }
}

impl Replication {
    pub(super) fn new(rng: &mut SimRng) -> Replication {
        Replication {
            replid: NodeId::random(rng),
            previous: None,
            offset: 0,
            backlog: None,
            replicas: Vec::new(),
            master: None,
            master_client: None,
            db_selected: DbSelected::No,
            no_replicas_since_s: 0,
            ack_request: AckRequest::Idle,
        }
    }

    /// Restores the replication ID and offset from a snapshot. A replica offers them to its master;
    /// a master keeps the ID as its previous one (`server.c: loadDataFromDisk`).
    pub(super) fn restore_from_rdb(&mut self, (id, offset): (ReplId, u64), role: Role, now_s: u64) {
        self.offset = offset;
        self.backlog = Some(Backlog::new(offset));
        self.no_replicas_since_s = now_s;
        match role {
            Role::Master => self.previous = Some((id, offset + 1)),
            Role::Replica | Role::Applying => self.replid = id,
        }
    }

    /// Returns the number of replicas that have acknowledged the whole stream, and the total
    /// number.
    pub(super) fn replicas_in_sync(&self) -> (u64, u64) {
        let all = self.replicas.iter().filter(|replica| replica.is_attached()).count();
        (self.count_acks_by_offset(self.offset) as u64, all as u64)
    }

    /// Returns the replication ID of this node's dataset.
    pub fn id(&self) -> ReplId {
        self.replid
    }

    /// Returns the replication offset: bytes sent as master, or processed as replica. 0 for a
    /// replica that has never synchronized (`replicationGetSlaveOffset`).
    pub fn offset(&self) -> u64 {
        match &self.master {
            Some(link) if !link.resumable() => 0,
            Some(_) | None => self.offset,
        }
    }

    /// Returns the ID of the history that this one continues, and the last offset that they share.
    pub fn fork(&self) -> Option<(ReplId, u64)> {
        self.previous.map(|(id, first_own)| (id, first_own.saturating_sub(1)))
    }

    /// Returns the oldest offset from which a partial resync is possible; `None` without a backlog.
    pub fn backlog_start(&self) -> Option<u64> {
        self.backlog.as_ref().map(|backlog| backlog.start)
    }

    /// Returns the whole commands that the backlog holds after `offset`.
    pub fn commands_after(&self, offset: u64) -> Vec<ReplEntry> {
        self.backlog.as_ref().map_or_else(Vec::new, |backlog| backlog.commands_after(offset))
    }

    /// The number of replicas that get the replication stream.
    pub(super) fn replica_count(&self) -> usize {
        self.replicas.iter().filter(|replica| replica.gets_stream()).count()
    }

    /// Returns the state of the link to the master; `None` if this node is not replicating.
    pub fn link_phase(&self) -> Option<LinkPhase> {
        self.master.as_ref().map(|link| link.phase)
    }

    /// Returns the address to which this replica connects; `None` if it is not replicating.
    pub fn master_addr(&self) -> Option<Addr> {
        self.master.as_ref().map(|link| link.addr)
    }

    /// Whether this replica's last attempt to connect ended because its login was refused.
    pub fn is_login_refused(&self) -> bool {
        self.master.as_ref().is_some_and(|link| link.is_login_refused)
    }

    /// Whether this node is currently receiving its master's stream.
    pub fn is_connected(&self) -> bool {
        self.link_phase() == Some(LinkPhase::Connected)
    }

    /// Whether this replica has had no link to a master since its process started.
    pub fn was_never_linked(&self) -> bool {
        !self.is_connected() && self.master.as_ref().is_some_and(|link| link.down_since_s == 0)
    }

    /// Returns the connection to this node's master, if one is open.
    pub(crate) fn master_conn(&self) -> Option<ConnId> {
        self.master.as_ref()?.conn
    }

    /// Returns the maximum age of a replica's data in ms, in whole seconds since the last input
    /// from the master or since the link broke. Without a master, or if the link was never up, the
    /// age counts from the Unix epoch.
    pub(crate) fn data_age_ms(&self, now: Time) -> u64 {
        let since = |link: &MasterLink| link.idle_s(now.seconds());
        self.master.as_ref().map_or(now.seconds(), since) * 1_000
    }

    /// Returns the backlog's first byte offset and length; `None` without a backlog.
    pub(super) fn backlog_span(&self) -> Option<(u64, u64)> {
        self.backlog.as_ref().map(Backlog::span)
    }

    /// Raises `bytes_max` to the minimum of `repl-backlog-size` and trims the backlog to it
    /// (`resizeReplicationBacklog`).
    pub(super) fn resize_backlog(&mut self, bytes_max: &mut u64) {
        *bytes_max = (*bytes_max).max(backlog::BYTES_MIN);
        if let Some(backlog) = &mut self.backlog {
            backlog.trim(*bytes_max);
        }
    }

    /// Returns the master's connection and client state while the link is up.
    pub(super) fn master_client(&self) -> Option<(ConnId, &MasterClient)> {
        let conn = self.master_conn().filter(|_| self.is_connected())?;
        Some((conn, self.master_client.as_ref()?))
    }

    /// Iterates over the INFO entries of the replicas that have requested the stream.
    pub(super) fn replica_infos(&self, now_s: u64) -> impl Iterator<Item = ReplicaInfo> + '_ {
        self.replicas.iter().filter_map(move |replica| replica.info(now_s))
    }

    /// Whether `conn` belongs to a replica.
    pub(super) fn has_replica(&self, conn: ConnId) -> bool {
        self.replicas.iter().any(|replica| replica.conn == conn)
    }

    pub(super) fn replica_mut(&mut self, conn: ConnId) -> Option<&mut Replica> {
        self.replicas.iter_mut().find(|replica| replica.conn == conn)
    }
}
