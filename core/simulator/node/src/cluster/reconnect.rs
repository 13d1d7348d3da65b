//! The cron's first pass over the peers: expired handshakes and missing links.
//!
//! The rule (Redis 7.0, `cluster.c: clusterNodeCronHandleReconnect`): a handshake expires after
//! node-timeout, at least one second. A peer with an address and no outbound link gets one.
//!
//! Valkey also sends MEET to a healthy peer that has not connected back for that long, since the
//! peer may not know this node. Valkey 9 connects to a silent peer at most ten times per half
//! node-timeout, unless the cluster is large enough to have a budget for more.

use super::Cluster;
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::io::bus_message::Kind;
use crate::io::fact::Fact;
use crate::server::Server;

/// The lower bound of the handshake timeout, which is otherwise node-timeout.
const MIN_HANDSHAKE_TIMEOUT_MS: u64 = 1_000;
/// The throttled connection attempts per peer and half node-timeout.
const ATTEMPTS_PER_PERIOD: u64 = 10;
const CRON_PERIOD_MS: u64 = 100;

/// The time after which a handshake expires, in ms.
fn handshake_timeout_ms(server: &Server) -> u64 {
    server.config().node_timeout_ms.max(MIN_HANDSHAKE_TIMEOUT_MS)
}

impl Cluster {
    /// Counts PFAIL nodes, drops timed-out handshakes and opens missing links. Skipped if the peer
    /// table is unchanged and no peer had a pending timer last time.
    pub(super) fn reconnect_peers(&mut self, server: &mut Server) {
        if self.links_checked_version == Some(self.peers.version()) {
            return;
        }
        let mut budget = self.connect_budget(server);
        self.pfail_count = 0;
        let mut has_timer = false;
        let mut position = 0;
        while let Some(&index) = self.peers.indices().get(position) {
            let peer = &self.peers[index];
            position += 1;
            if index == MYSELF || peer.flags.any(Flags::NOADDR) {
                continue;
            }
            self.pfail_count += usize::from(peer.is_pfail());
            has_timer |= peer.in_handshake();
            if peer.in_handshake() && self.is_past_handshake_timeout(index, server) {
                server.out().note(Fact::HandshakeExpired { with: peer.addr });
                self.delete_peer(index, server);
                position -= 1;
            } else if peer.link.is_some() {
                has_timer |= self.repeat_meet_if_needed(index, server);
            } else if budget == 0 && self.is_connect_throttled(index, server) {
                has_timer = true;
            } else {
                budget -= 1;
                self.connect_to(index, server);
            }
        }
        self.links_checked_version = (!has_timer).then(|| self.peers.version());
    }

    /// Whether a peer's entry is older than the handshake timeout.
    pub(super) fn is_past_handshake_timeout(&self, index: PeerIdx, server: &Server) -> bool {
        let age_ms = server.now_ms().saturating_sub(self.peers.cold(index).created_ms);
        age_ms > handshake_timeout_ms(server)
    }

    /// The connection attempts that this cron run may make regardless of the throttle. Once it is
    /// overdrawn, no attempt is throttled.
    fn connect_budget(&self, server: &Server) -> i64 {
        let period_ms = (server.config().node_timeout_ms / 2).max(1);
        let peers_per_run = self.peers.len() as u64 * CRON_PERIOD_MS / period_ms;
        (peers_per_run * ATTEMPTS_PER_PERIOD) as i64
    }

    fn is_connect_throttled(&self, index: PeerIdx, server: &Server) -> bool {
        let cold = self.peers.cold(index);
        let interval_ms = server.config().node_timeout_ms / 2 / ATTEMPTS_PER_PERIOD;
        server.profile().bus.reconnects_are_throttled
            && cold.inbound.is_none()
            && server.now_ms().saturating_sub(cold.extra().connect_ms) < interval_ms
    }

    fn connect_to(&mut self, index: PeerIdx, server: &mut Server) {
        if server.profile().bus.reconnects_are_throttled {
            self.peers.cold_mut(index).extra_mut().connect_ms = server.now_ms();
        }
        self.open_link(index, server);
    }

    /// Sends MEET to a healthy peer that has had no inbound link for the handshake timeout. Returns
    /// whether the peer still lacks that link.
    fn repeat_meet_if_needed(&mut self, index: PeerIdx, server: &mut Server) -> bool {
        if !server.profile().bus.meet_is_repeated {
            return false;
        }
        let (peer, cold) = (&self.peers[index], self.peers.cold(index));
        let abnormal = Flags::HANDSHAKE.with(Flags::MEET).with(Flags::PFAIL).with(Flags::FAIL);
        let (Some(link), None, false) = (peer.link, cold.inbound, peer.flags.any(abnormal)) else {
            return false;
        };
        let since_ms = cold.created_ms.max(cold.extra().inbound_lost_ms);
        let since_ms = since_ms.max(cold.extra().meet_sent_ms);
        if server.now_ms().saturating_sub(since_ms) > handshake_timeout_ms(server) {
            self.peers[index].flags.set(Flags::MEET);
            self.send_ping(link, Kind::Meet, server);
        }
        true
    }
}
