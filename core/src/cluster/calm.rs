//! Calm: a node that would do nothing but exchange heartbeats.
//!
//! The problem: most of the time nothing happens in a cluster, and it takes the most messages. The
//! idea: as long as all nodes are calm and no header holds news, a heartbeat changes a few times in
//! the tables of the two that exchange it, and nothing else. Whoever keeps these times meanwhile
//! (`world::lull`) may spare the nodes the messages. Here a node says whether it is calm, keeps its
//! own house, and gives out the times and takes them back. What each rule of the protocol would do
//! with a message without news, which is nothing, is asked here condition by condition.

use std::sync::Arc;

use super::Member;
use super::links::{Link, LinkState};
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::port::bus::{Header, Health, Manual};
use crate::server::Server;
use crate::words::{Addr, ConnId};

/// What the messages of a peer leave behind, in ms of this node's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Times {
    /// 0 if none is pending.
    pub ping_sent_ms: u64,
    pub pong_received_ms: u64,
    pub heard_ms: u64,
    /// How far the peer said that it was in its stream.
    pub offset: u64,
}

/// What a tick left to be done for whoever keeps the times.
#[derive(Clone, Debug)]
pub struct Round {
    /// What the node says of itself from now on.
    pub header: Arc<Header>,
    /// Whether a random peer is to be pinged.
    pub pings_one: bool,
    /// Whose last pong is older is to be pinged, too.
    pub old_ms: u64,
}

/// How many heartbeats a node has sent and received: pings, and pongs.
#[derive(Clone, Copy, Debug, Default)]
pub struct Exchanged {
    pub sent: [u32; 2],
    pub received: [u32; 2],
}

impl Member {
    /// Whether nothing is under way or doubted here, and nobody waits: then this node takes a
    /// message without news in and does nothing but answer it, and a tick does nothing but its
    /// rounds and pings. Whoever adds a rule to either asks here whether it may apply.
    pub fn is_calm(&self, server: &Server) -> bool {
        let odd = Flags::PFAIL.with(Flags::FAIL).with(Flags::HANDSHAKE);
        let odd = odd.with(Flags::NOADDR).with(Flags::MEET);
        let is_well = |&index: &PeerIdx| !self.peers[index].flags.any(odd);
        let follows = server.replication().is_connected() && self.election.hindrance.is_over();
        self.todo.is_empty()
            && self.pfail_count == 0
            && self.state.health == Health::Ok
            && self.peers.reports.is_empty()
            && self.peers.indices().iter().all(is_well)
            && (self.is_master() || follows && !self.has_orphans())
            && self.manual.is_none()
            && !self.jobs.are_busy()
            && self.deaf_to.is_none()
            && server.profile().broken.is_none()
            && server.config().announce_hostname.is_empty()
            && !self.peers.me().addr.ip.is_unspecified()
    }

    /// The rows of all known nodes, itself first.
    pub fn known(&self) -> &[PeerIdx] {
        self.peers.indices()
    }

    /// What the messages of a peer have left behind.
    pub fn times(&self, row: PeerIdx) -> Times {
        let (peer, cold) = (&self.peers[row], self.peers.cold(row));
        Times {
            ping_sent_ms: peer.ping_sent_ms,
            pong_received_ms: peer.pong_received_ms,
            heard_ms: cold.data_received_ms,
            offset: cold.repl_offset,
        }
    }

    /// The messages of a peer have left this behind.
    pub fn set_times(&mut self, row: PeerIdx, times: Times) {
        self.peers.refresh(row, times.pong_received_ms);
        self.peers.ping(row, times.ping_sent_ms);
        self.peers.hear(row, times.heard_ms);
        self.peers.hear_offset(row, times.offset);
    }

    /// The link to a peer, if it is up.
    pub fn link_to(&self, row: PeerIdx) -> Option<ConnId> {
        let link = self.peers[row].link?;
        let is_up = matches!(self.links.get(link), Some(Link::ToPeer { state: LinkState::Up, .. }));
        is_up.then_some(link)
    }

    /// Whether an accepted link is the one from a peer, or will be once the peer speaks on it.
    pub fn is_link_from(&self, row: PeerIdx, link: ConnId) -> bool {
        let Some(Link::FromPeer { peer, from, .. }) = self.links.get(link) else { return false };
        let known = self.peers.cold(row).inbound;
        let fits = match peer {
            Some(peer) => *peer == row && known == Some(link),
            None => known.is_none(),
        };
        fits && *from == self.peers[row].addr.ip
    }

    /// A peer has spoken on the link that it has opened.
    pub fn hear_on(&mut self, row: PeerIdx, link: ConnId, server: &mut Server) {
        if self.peers.cold(row).inbound != Some(link) {
            self.tie_inbound(link, row, server);
        }
    }

    /// Whether a heartbeat with this header would change what this node believes of the peer that
    /// sends it, or bring anything else about: the rules of `receive` that look at a header, in
    /// their order.
    pub fn has_news(&self, row: PeerIdx, header: &Header) -> bool {
        let (me, peer, cold) = (self.peers.me(), &self.peers[row], self.peers.cold(row));
        let ip = if header.addr.ip.is_unspecified() { peer.addr.ip } else { header.addr.ip };
        let differs = |flag: Flags| peer.flags.any(flag) != header.flags.any(flag);
        let master = peer.master.map(|master| self.peers[master].id);
        let shard = self.peers.shard_master(row).map(|shard| self.peers.cold(shard).slots());
        let mine = self.peers.cold(MYSELF).config_epoch;
        // `sender_of`, `learn_epochs`, `hear_of_pause`
        peer.id != header.sender
            || header.current_epoch > self.epochs.current
            || header.config_epoch > cold.config_epoch
            || header.manual != Manual::None
            // `update_address`, `copy_flag`, `learn_role`, `learn_slots`
            || peer.addr != (Addr { ip, ..header.addr })
            || differs(Flags::NOFAILOVER)
            || differs(Flags::MASTER)
            || master != header.master
            || !shard.is_some_and(|slots| slots.same(&header.slots))
            // `settle_collision`, `learn_hostname`, `learn_shard`
            || me.is_master() && peer.is_master() && header.config_epoch == mine
            || cold.seldom().hostname.is_some()
            || cold.seldom().shard != header.shard
    }

    /// What a tick left to be done for whoever keeps the times.
    pub fn round(&mut self, server: &Server) -> Round {
        Round {
            header: self.shared_header(server),
            pings_one: server.is_new_second(),
            old_ms: self.old_pong_ms(server),
        }
    }

    /// Others have received and sent for this node.
    pub fn count(&mut self, exchanged: &Exchanged) {
        self.counters.add(exchanged);
    }
}
