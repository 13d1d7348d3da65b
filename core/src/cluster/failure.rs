//! Failure detection: from one node's silence to everybody's verdict.
//!
//! The problem: a node that does not answer may be dead, slow, or cut off from me alone. The idea:
//! PFAIL is my own opinion; FAIL is the opinion of a majority of the masters that own slots.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCron, markNodeAsFailingIfNeeded,
//! clusterNodeCleanupFailureReports, clearNodeFailureIfNeeded`):
//! 1. PFAIL: a ping is pending, and for longer than node-timeout neither its pong nor anything else
//!    came from the node.
//! 2. Masters tell their suspicions in gossip; such a report counts for two node timeouts.
//! 3. FAIL: I hold it PFAIL myself, and with me (if I am a master) a majority of the masters with
//!    slots, the dead one counted in the total, says so. Whoever reaches that count, a replica too,
//!    tells everybody in a FAIL message.
//! 4. FAIL ends when the node answers again: at once for replicas and masters without slots, for a
//!    master with slots only after two node timeouts in which nobody took its slots.

use super::Member;
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::port::bus::Body;
use crate::port::fact::{Fact, FailCleared};
use crate::server::Server;
use crate::words::NodeId;

impl Member {
    /// Rule 1, asked at every tick for a node with a pending ping.
    pub(super) fn suspect_if_silent(&mut self, index: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        let peer = &self.peers[index];
        let ping_delay_ms = now_ms.saturating_sub(peer.ping_sent_ms);
        if ping_delay_ms <= server.config().node_timeout_ms
            || peer.flags.any(Flags::PFAIL.with(Flags::FAIL))
        {
            return;
        }
        let data_delay_ms = now_ms.saturating_sub(self.peers.cold(index).data_received_ms);
        let silent_ms = ping_delay_ms.min(data_delay_ms);
        if silent_ms <= server.config().node_timeout_ms {
            return;
        }
        let peer = &mut self.peers[index];
        peer.flags.set(Flags::PFAIL);
        let ping_sent_ms = peer.ping_sent_ms;
        server.out().note(Fact::PfailSet { peer: peer.id, silent_ms, ping_sent_ms });
        self.todo.update_state = true;
    }

    /// Rule 2: a master says that a node fails.
    pub(super) fn add_report(&mut self, index: PeerIdx, by: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        if self.peers.reports.add(index, by, now_ms) {
            let (have, needed) = (self.count_verdicts(index, server), self.majority());
            let (peer, by) = (self.peers[index].id, self.peers[by].id);
            server.out().note(Fact::ReportAdded { peer, by, have, needed });
        }
    }

    /// Rule 2: a master no longer says so.
    pub(super) fn drop_report(&mut self, index: PeerIdx, by: PeerIdx, server: &mut Server) {
        if self.peers.reports.retain(index, |reporter, _| reporter != by) > 0 {
            let (peer, by) = (self.peers[index].id, self.peers[by].id);
            server.out().note(Fact::ReportDropped { peer, by });
        }
    }

    /// The reports by others that still count; old ones are dropped on the way.
    pub(super) fn valid_reports(&mut self, index: PeerIdx, server: &Server) -> u64 {
        let validity_ms = server.config().node_timeout_ms * server.profile().report_validity_factor;
        let now_ms = server.now_ms();
        let is_valid = |_, at_ms| now_ms.saturating_sub(at_ms) <= validity_ms;
        self.peers.reports.retain(index, is_valid);
        self.peers.reports.count(index)
    }

    /// The masters that say a node fails, this one included if it is a master.
    fn count_verdicts(&mut self, index: PeerIdx, server: &Server) -> u64 {
        let mine = u64::from(self.may_judge(MYSELF, server) && self.peers[index].is_pfail());
        self.valid_reports(index, server) + mine
    }

    /// Whether it counts what a node says of others that fail.
    pub(super) fn may_judge(&self, index: PeerIdx, server: &Server) -> bool {
        let peer = &self.peers[index];
        peer.is_master() && (peer.serves() || server.profile().empty_masters_judge)
    }

    /// Rule 3, asked whenever a master's gossip says that a node fails.
    pub(super) fn judge_failure(&mut self, index: PeerIdx, server: &mut Server) {
        let peer = &self.peers[index];
        if !peer.is_pfail() || peer.is_fail() {
            return;
        }
        let id = peer.id;
        let (have, needed) = (self.count_verdicts(index, server), self.majority());
        if have < needed {
            return self.note_missed_quorum(index, have, needed, server);
        }
        let scope = server.out().begin(Fact::FailSet { peer: id, have, needed });
        self.set_fail(index, server);
        let message = self.message(Body::Fail(id), server);
        self.broadcast(&message, server);
        server.out().end(scope);
    }

    /// A quorum missed is said once per count.
    fn note_missed_quorum(&mut self, index: PeerIdx, have: u64, needed: u64, server: &mut Server) {
        if self.peers.cold(index).seldom().missed_quorum != have {
            self.peers.cold_mut(index).seldom_mut().missed_quorum = have;
            server.out().note(Fact::QuorumMissed { peer: self.peers[index].id, have, needed });
        }
    }

    fn set_fail(&mut self, index: PeerIdx, server: &Server) {
        let fail_time_ms = server.now_ms();
        let seldom = self.peers.cold_mut(index).seldom_mut();
        (seldom.fail_time_ms, seldom.missed_quorum) = (fail_time_ms, 0);
        let flags = &mut self.peers[index].flags;
        *flags = flags.without(Flags::PFAIL).with(Flags::FAIL);
        if server.profile().best_starts_at_once && self.peers.me().master == Some(index) {
            // It is never taken back: Valkey 9 takes it from the flags of the master instead.
            self.peers[MYSELF].flags.set(Flags::MASTER_FAILED);
            self.todo.election = true;
        }
        self.todo.update_state_and_save();
    }

    /// A FAIL message: believed from any known sender, about any other node.
    pub(super) fn on_fail(&mut self, sender: PeerIdx, failing: NodeId, server: &mut Server) {
        let Some(index) = self.peers.find(failing) else { return };
        if index == MYSELF || self.peers[index].is_fail() {
            return;
        }
        server.out().note(Fact::FailHeard { peer: failing, from: self.peers[sender].id });
        self.set_fail(index, server);
    }

    /// A pong came on this node's own link: PFAIL ends at once, FAIL by rule 4.
    pub(super) fn hear_pong(&mut self, index: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        self.peers.pong(index, now_ms);
        let peer = &self.peers[index];
        if peer.is_pfail() {
            server.out().note(Fact::PfailCleared { peer: peer.id });
            self.peers[index].flags.clear(Flags::PFAIL);
            self.peers.cold_mut(index).seldom_mut().missed_quorum = 0;
            self.todo.update_state_and_save();
        } else if peer.is_fail() {
            self.clear_fail_if_due(index, server);
        }
    }

    fn clear_fail_if_due(&mut self, index: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        let undo_ms = server.config().node_timeout_ms * server.profile().fail_undo_factor;
        let due_ms = self.peers.cold(index).seldom().fail_time_ms + undo_ms;
        let peer = &self.peers[index];
        let why = match (peer.is_replica(), peer.serves()) {
            (true, _) => FailCleared::ReplicaReachable,
            (false, false) => FailCleared::MasterWithoutSlots,
            (false, true) if now_ms > due_ms => FailCleared::NobodyServesItsSlots,
            (false, true) => return self.note_kept_fail(index, due_ms, server),
        };
        server.out().note(Fact::FailCleared { peer: peer.id, why });
        self.peers[index].flags.clear(Flags::FAIL);
        self.peers.cold_mut(index).seldom_mut().kept_fail_ms = 0;
        self.todo.update_state_and_save();
    }

    /// That a failed master stays failed although it answers is said once per failure.
    fn note_kept_fail(&mut self, index: PeerIdx, until_ms: u64, server: &mut Server) {
        if self.peers.cold(index).seldom().kept_fail_ms != until_ms {
            self.peers.cold_mut(index).seldom_mut().kept_fail_ms = until_ms;
            server.out().note(Fact::FailKept { peer: self.peers[index].id, until_ms });
        }
    }
}
