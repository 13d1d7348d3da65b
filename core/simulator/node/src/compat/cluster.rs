//! The cluster side of the deprecated heartbeat methods of `Node`; it needs private fields.

#![allow(deprecated, missing_docs)]

use std::sync::Arc;

use hashslot_base::{Addr, ConnId};

use super::Cluster;
use super::bus_links::{Link, LinkState};
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::io::bus_message::{Header, Health, Manual};
use crate::server::Server;

/// The per-peer state that heartbeats update. Times are in ms of this node's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Times {
    /// When the pending ping was sent; 0 if none is pending.
    pub ping_sent_ms: u64,
    /// When the last pong was received.
    pub pong_received_ms: u64,
    /// When any data was last received from the peer.
    pub heard_ms: u64,
    /// The replication offset that the peer last reported.
    pub offset: u64,
}

/// The heartbeat work of one `clusterCron` run, which the world performs during fast-forward.
#[derive(Clone, Debug)]
pub struct Round {
    /// The header of the node's messages from now on.
    pub header: Arc<Header>,
    /// Whether a random peer is pinged in this run (once a second).
    pub pings_one: bool,
    /// Peers whose last pong is older than this time are also pinged.
    pub old_ms: u64,
}

/// The heartbeats that a node sent and received during fast-forward.
#[derive(Clone, Copy, Debug, Default)]
pub struct Exchanged {
    /// The numbers of pings and pongs sent, in this order.
    pub sent: [u32; 2],
    /// The numbers of pings and pongs received, in this order.
    pub received: [u32; 2],
}

impl Cluster {
    /// Whether the node is quiescent: no failure is suspected and nothing is in progress or
    /// pending. Then it only replies to heartbeats, and its cron only sends pings. Any new rule in
    /// message handling or the cron must be reflected here.
    pub fn is_calm(&self, server: &Server) -> bool {
        let odd = Flags::PFAIL.with(Flags::FAIL).with(Flags::HANDSHAKE);
        let odd = odd.with(Flags::NOADDR).with(Flags::MEET);
        let is_well = |&index: &PeerIdx| !self.peers[index].flags.any(odd);
        let follows = server.replication().is_connected() && self.election.cant_failover.is_clear();
        self.todo.is_empty()
            && self.pfail_count == 0
            && self.state.health == Health::Ok
            && self.peers.reports.is_empty()
            && self.peers.indices().iter().all(is_well)
            && (self.is_master() || follows && !self.may_migrate())
            && self.manual.is_none()
            && !self.slot_migrations.are_busy()
            && !self.migration_tasks.is_active()
            && self.drop_packet_filter.is_none()
            && server.profile().broken.is_none()
            && server.config().announce_hostname.is_empty()
            && !self.peers.myself().addr.ip.is_unspecified()
    }

    /// The indices of all known nodes, this node first.
    pub fn known(&self) -> &[PeerIdx] {
        self.peers.indices()
    }

    /// Returns a peer's heartbeat timestamps and replication offset.
    pub fn times(&self, row: PeerIdx) -> Times {
        let (peer, cold) = (&self.peers[row], self.peers.cold(row));
        Times {
            ping_sent_ms: peer.ping_sent_ms,
            pong_received_ms: peer.pong_received_ms,
            heard_ms: cold.data_received_ms,
            offset: cold.repl_offset,
        }
    }

    /// Restores a peer's heartbeat timestamps and replication offset after a fast-forward.
    pub fn set_times(&mut self, row: PeerIdx, times: Times) {
        self.peers.set_pong_received(row, times.pong_received_ms);
        self.peers.set_ping_sent(row, times.ping_sent_ms);
        self.peers.set_data_received(row, times.heard_ms);
        self.peers.set_repl_offset(row, times.offset);
    }

    /// The outbound link to a peer, if it is up.
    pub fn link_to(&self, row: PeerIdx) -> Option<ConnId> {
        let link = self.peers[row].link?;
        let is_up =
            matches!(self.links.get(link), Some(Link::Outbound { state: LinkState::Up, .. }));
        is_up.then_some(link)
    }

    /// Whether an accepted link is a peer's inbound link, or will be once the peer sends on it.
    pub fn is_link_from(&self, row: PeerIdx, link: ConnId) -> bool {
        let Some(Link::Inbound { peer, from, .. }) = self.links.get(link) else { return false };
        let known = self.peers.cold(row).inbound;
        let fits = match peer {
            Some(peer) => *peer == row && known == Some(link),
            None => known.is_none(),
        };
        fits && *from == self.peers[row].addr.ip
    }

    /// Makes `link` the peer's inbound link, as receiving a message on it would.
    pub fn hear_on(&mut self, row: PeerIdx, link: ConnId, server: &mut Server) {
        if self.peers.cold(row).inbound != Some(link) {
            self.set_inbound_link(link, row, server);
        }
    }

    /// Whether a heartbeat with this header would change this node's view of the sender, or have
    /// any other effect. Mirrors the header checks of `process_packet`, in their order.
    pub fn has_news(&self, row: PeerIdx, header: &Header) -> bool {
        let (me, peer, cold) = (self.peers.myself(), &self.peers[row], self.peers.cold(row));
        let ip = if header.addr.ip.is_unspecified() { peer.addr.ip } else { header.addr.ip };
        let differs = |flag: Flags| peer.flags.any(flag) != header.flags.any(flag);
        let master = peer.master.map(|master| self.peers[master].id);
        let shard = self.peers.shard_master(row).map(|shard| self.peers.cold(shard).slots());
        let mine = self.peers.cold(MYSELF).config_epoch;
        // `sender_of`, `update_epochs`, `record_paused_offset`
        peer.id != header.sender
            || header.current_epoch > self.epochs.current
            || header.config_epoch > cold.config_epoch
            || header.manual != Manual::None
            // `update_address_if_needed`, `copy_flag`, `process_sender_role`,
            // `process_sender_slots`
            || peer.addr != (Addr { ip, ..header.addr })
            || differs(Flags::NOFAILOVER)
            || differs(Flags::MASTER)
            || master != header.master
            || !shard.is_some_and(|slots| slots.same(&header.slots))
            // `handle_epoch_collision`, `update_hostname`, `update_shard_id`
            || me.is_master() && peer.is_master() && header.config_epoch == mine
            || cold.extra().hostname.is_some()
            || cold.extra().shard != header.shard
    }

    /// Returns the heartbeat work of this cron run, for the world to perform during fast-forward.
    pub fn round(&mut self, server: &Server) -> Round {
        Round {
            header: self.shared_header(server),
            pings_one: server.is_new_second(),
            old_ms: self.stale_pong_ms(server),
        }
    }

    /// Adds the heartbeats exchanged during a fast-forward to the message counters.
    pub fn count(&mut self, exchanged: &Exchanged) {
        self.counters.add(exchanged);
    }
}
