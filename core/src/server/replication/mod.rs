//! Replication: the stream of writes from a master to its replicas.
//!
//! The rule (Redis 7.0, `replication.c`): a *replication id* names a history of writes, an *offset*
//! counts its bytes. A master keeps the last part of the stream in a backlog. A replica that asks
//! for a history which the master knows, from an offset which the backlog still has, is served from
//! there (partial resync); any other gets a snapshot first (full resync). A promoted replica begins
//! a new history, but remembers the old id up to its own offset, so that its former fellows need no
//! snapshot.
//!
//! What is done with it stands beside the server: `follow_master` is the replica's side,
//! `feed_replicas` the master's. Here is what each side knows: `source` is the master of a replica,
//! `attached` a replica of a master, `acks` how far the replicas are; `introduction` is about
//! replicas that are no simulated nodes. What differs from the real server: the snapshot is handed
//! over whole, in no time of its own.
//!
//! Without a cluster, `own_role` (REPLICAOF) and `swap_roles` (FAILOVER) say who follows whom.

pub(in crate::server) mod acks;
pub(in crate::server) mod attached;
pub(in crate::server) mod backlog;
pub(in crate::server) mod introduction;
pub(in crate::server) mod own_role;
pub(in crate::server) mod source;
pub(in crate::server) mod swap_roles;

use acks::Acks;
use attached::Replica;
use backlog::Backlog;
pub(in crate::server) use introduction::{Introduction, ROWS};
pub(in crate::server) use source::MasterClient;
use source::Source;

use crate::data::Role;
use crate::port::notice::ReplicaState;
use crate::port::stream::ReplId;
use crate::words::{Addr, ConnId, Dice, NodeId, Time};

/// What a node knows of its own stream of writes, as master and as replica.
#[derive(Clone, Debug)]
pub struct Replication {
    pub(in crate::server) replid: ReplId,
    /// The history before this one, and the first offset that does not belong to it.
    pub(in crate::server) previous: Option<(ReplId, u64)>,
    /// The end of the stream as it was sent, or processed, even if the replica's copy is not whole.
    pub(in crate::server) offset: u64,
    pub(in crate::server) backlog: Option<Backlog>,
    pub(in crate::server) replicas: Vec<Replica>,
    pub(in crate::server) source: Option<Source>,
    /// The master as a client, also while its link is down.
    pub(in crate::server) master_client: Option<MasterClient>,
    /// Whether the stream selected its database since the last snapshot.
    pub(in crate::server) selected: Selected,
    /// Since when a master has no replica, in seconds of the node's clock.
    pub(in crate::server) alone_since_s: u64,
    pub(in crate::server) acks: Acks,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Selected {
    Yes,
    No,
}

/// A replica as INFO lists it.
#[derive(Clone, Copy, Debug)]
pub(in crate::server) struct Attached {
    pub addr: Addr,
    pub state: ReplicaState,
    pub acked: u64,
    pub lag_s: u64,
}

/// The words by which ROLE names the state of a replica's link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkPhase {
    Connect,
    Connecting,
    Handshake,
    Sync,
    Connected,
}

impl LinkPhase {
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
    pub(in crate::server) fn new(dice: &mut Dice) -> Replication {
        Replication {
            replid: NodeId::random(dice),
            previous: None,
            offset: 0,
            backlog: None,
            replicas: Vec::new(),
            source: None,
            master_client: None,
            selected: Selected::No,
            alone_since_s: 0,
            acks: Acks::Known,
        }
    }

    /// Goes on from what a snapshot says of its place in a history: a replica offers it to its
    /// master, a master keeps it as the one before its own (`server.c: loadDataFromDisk`).
    pub(in crate::server) fn recall(
        &mut self,
        (id, offset): (ReplId, u64),
        role: Role,
        now_s: u64,
    ) {
        self.offset = offset;
        self.backlog = Some(Backlog::new(offset));
        self.alone_since_s = now_s;
        match role {
            Role::Master => self.previous = Some((id, offset + 1)),
            Role::Replica | Role::Applying => self.replid = id,
        }
    }

    /// How many replicas have acknowledged everything, of how many.
    pub(in crate::server) fn ready_to_close(&self) -> (u64, u64) {
        let all = self.replicas.iter().filter(|replica| replica.is_attached()).count();
        (self.acked_by(self.offset) as u64, all as u64)
    }

    /// The id of the history that this node's data belongs to.
    pub fn id(&self) -> ReplId {
        self.replid
    }

    /// The bytes of the stream sent (as master) or processed (as replica); 0 for a replica that
    /// never got any (`replicationGetSlaveOffset`).
    pub fn offset(&self) -> u64 {
        match &self.source {
            Some(source) if !source.resumable() => 0,
            Some(_) | None => self.offset,
        }
    }

    /// Where the link to this node's master stands; `None` if it follows nobody.
    pub fn link_phase(&self) -> Option<LinkPhase> {
        self.source.as_ref().map(|source| source.phase)
    }

    /// Whether this node follows its master's stream right now.
    pub fn is_connected(&self) -> bool {
        self.link_phase() == Some(LinkPhase::Connected)
    }

    /// The link to the master whose stream this node follows.
    pub fn source_link(&self) -> Option<ConnId> {
        self.source.as_ref()?.conn
    }

    /// How old a replica's data is at most, in ms: whole seconds since its master last spoke on the
    /// link, or since the link broke. A replica that never had a link, or that does not know where
    /// its master is, has data as old as time.
    pub fn data_age_ms(&self, now: Time) -> u64 {
        let since = |source: &Source| source.silence_s(now.seconds());
        self.source.as_ref().map_or(now.seconds(), since) * 1_000
    }

    /// How many online replicas acknowledged something in the last `lag_s` seconds
    /// (`refreshGoodSlavesCount`).
    pub(in crate::server) fn good_replicas(&self, now: Time, lag_s: u64) -> u64 {
        let good =
            |replica: &&Replica| replica.is_online() && replica.silence_s(now.seconds()) <= lag_s;
        self.replicas.iter().filter(good).count() as u64
    }

    /// Its first byte and how many there are, if there is a backlog.
    pub(in crate::server) fn backlog_span(&self) -> Option<(u64, u64)> {
        self.backlog.as_ref().map(Backlog::span)
    }

    /// Follows `repl-backlog-size`, which is not less than it may be (`resizeReplicationBacklog`).
    pub(in crate::server) fn resize_backlog(&mut self, bytes_max: &mut u64) {
        *bytes_max = (*bytes_max).max(backlog::BYTES_MIN);
        if let Some(backlog) = &mut self.backlog {
            backlog.trim(*bytes_max);
        }
    }

    /// The master as a client, and its connection, if the stream flows.
    pub(in crate::server) fn master_client(&self) -> Option<(ConnId, &MasterClient)> {
        let conn = self.source_link().filter(|_| self.is_connected())?;
        Some((conn, self.master_client.as_ref()?))
    }

    /// Every replica that has asked for the stream.
    pub(in crate::server) fn attached(&self, now_s: u64) -> impl Iterator<Item = Attached> + '_ {
        self.replicas.iter().filter_map(move |replica| replica.attached(now_s))
    }

    /// Whether this connection is that of a replica.
    pub(in crate::server) fn has_replica(&self, conn: ConnId) -> bool {
        self.replicas.iter().any(|replica| replica.conn == conn)
    }

    pub(in crate::server) fn replica_mut(&mut self, conn: ConnId) -> Option<&mut Replica> {
        self.replicas.iter_mut().find(|replica| replica.conn == conn)
    }
}
