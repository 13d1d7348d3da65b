//! Failure detection: PFAIL, failure reports and FAIL.
//!
//! The problem: a node that does not reply may be dead, slow, or partitioned from me alone. The
//! idea: PFAIL is my own opinion; FAIL is the opinion of a majority of the masters that own slots.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCron, markNodeAsFailingIfNeeded,
//! clusterNodeCleanupFailureReports, clearNodeFailureIfNeeded`):
//! 1. PFAIL: a ping is pending, and neither its pong nor any other data has come from the node for
//!    longer than node-timeout.
//! 2. Masters report their suspicions in gossip; such a failure report is valid for two node
//!    timeouts.
//! 3. FAIL: I have flagged the node PFAIL myself, and a majority of the masters with slots reports
//!    it, counting me if I am a master and the dead one in the total. Any node that reaches this
//!    count, even a replica, broadcasts a FAIL message.
//! 4. FAIL is cleared when the node replies again: at once for replicas and masters without slots,
//!    and for a master with slots only after two node timeouts in which no replica took its slots.
//!
//! Redis 7.0 checks rule 3 only when gossip arrives; newer versions also when they set PFAIL.
//! Valkey needs no quorum for a node whose address another node has taken.

use hashslot_base::NodeId;

use super::Cluster;
use super::peers::{Flags, MYSELF, PeerIdx};
use crate::io::bus_message::Body;
use crate::io::fact::{Fact, FailCleared};
use crate::server::{Design, QuorumCheck, Server};

impl Cluster {
    /// Flags a node PFAIL if it has been silent for longer than node-timeout (rule 1). Called in
    /// every cron run for each node with a pending ping.
    pub(super) fn mark_pfail_if_needed(&mut self, index: PeerIdx, server: &mut Server) {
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
        let checks_quorum = match server.profile().failover.quorum_check_at_pfail {
            // No report of another master has to arrive, so nothing else would check the quorum.
            _ if server.follows(Design::OneWitness) => self.can_report_failures(MYSELF, server),
            QuorumCheck::Never => false,
            QuorumCheck::InSingleShard => self.is_master() && self.state.size == 1,
            QuorumCheck::AtVoters => self.can_report_failures(MYSELF, server),
        };
        if checks_quorum {
            self.mark_failing_if_needed(index, server);
        }
    }

    /// Adds or refreshes master `by`'s failure report about a node (`clusterNodeAddFailureReport`).
    pub(super) fn add_failure_report(&mut self, index: PeerIdx, by: PeerIdx, server: &mut Server) {
        let rules = server.profile().failover;
        if rules.reports_stop_at_fail && self.peers[index].is_fail() {
            return;
        }
        let next_second_ms = (server.now().seconds() + 1) * 1_000;
        let at_ms = if rules.report_times_are_rounded { next_second_ms } else { server.now_ms() };
        if self.peers.reports.add(index, by, at_ms) {
            let (have, needed) =
                (self.count_failure_votes(index, server), self.fail_quorum(server));
            let (peer, by) = (self.peers[index].id, self.peers[by].id);
            server.out().note(Fact::ReportAdded { peer, by, have, needed });
        }
    }

    /// Removes master `by`'s failure report about a node (`clusterNodeDelFailureReport`).
    pub(super) fn del_failure_report(&mut self, index: PeerIdx, by: PeerIdx, server: &mut Server) {
        if self.peers.reports.retain(index, |reporter, _| reporter != by) > 0 {
            let (peer, by) = (self.peers[index].id, self.peers[by].id);
            server.out().note(Fact::ReportDropped { peer, by });
        }
    }

    /// Drops the expired failure reports about a node and counts the rest
    /// (`clusterNodeFailureReportsCount`).
    pub(super) fn failure_reports_count(&mut self, index: PeerIdx, server: &Server) -> u64 {
        let mut reports = std::mem::take(&mut self.peers.reports);
        reports.retain(index, |by, at_ms| self.is_report_valid(by, at_ms, server));
        self.peers.reports = reports;
        self.peers.reports.count(index)
    }

    /// Whether a failure report that `by` made at `at_ms` still counts (rule 2).
    pub(super) fn is_report_valid(&self, by: PeerIdx, at_ms: u64, server: &Server) -> bool {
        let validity_ms = server.config().node_timeout_ms * server.profile().report_validity_factor;
        let ends_with_role = server.profile().failover.reports_end_with_role;
        server.now_ms().saturating_sub(at_ms) <= validity_ms
            && (!ends_with_role || self.can_report_failures(by, server))
    }

    /// Counts the masters that report a node as failing, including this node if it is one.
    fn count_failure_votes(&mut self, index: PeerIdx, server: &Server) -> u64 {
        let mine =
            u64::from(self.can_report_failures(MYSELF, server) && self.peers[index].is_pfail());
        self.failure_reports_count(index, server) + mine
    }

    /// Whether a node's failure reports count: it must be a master and, in some versions, have
    /// slots.
    pub(super) fn can_report_failures(&self, index: PeerIdx, server: &Server) -> bool {
        let peer = &self.peers[index];
        peer.is_master()
            && (peer.has_slots() || server.profile().empty_masters_judge)
            && !server.follows(Design::DecidesAlone)
    }

    /// Promotes PFAIL to FAIL and broadcasts it if the quorum is reached
    /// (`markNodeAsFailingIfNeeded`, rule 3). Called whenever a master's gossip reports the node.
    pub(super) fn mark_failing_if_needed(&mut self, index: PeerIdx, server: &mut Server) {
        let peer = &self.peers[index];
        if !peer.is_pfail() || peer.is_fail() {
            return;
        }
        let id = peer.id;
        let (have, needed) = (self.count_failure_votes(index, server), self.fail_quorum(server));
        if have < needed {
            return self.note_missed_quorum(index, have, needed, server);
        }
        self.broadcast_fail(index, Fact::FailSet { peer: id, have, needed }, server);
    }

    /// Flags a node that has just lost its address as FAIL, in versions that do so.
    pub(super) fn fail_without_quorum(&mut self, index: PeerIdx, server: &mut Server) {
        if server.profile().failover.noaddr_is_fail && !self.peers[index].is_fail() {
            let was_pfail = self.peers[index].is_pfail();
            self.broadcast_fail(index, Fact::FailAssumed { peer: self.peers[index].id }, server);
            if was_pfail && server.profile().failover.noaddr_keeps_pfail {
                self.peers[index].flags.set(Flags::PFAIL);
            }
        }
    }

    /// Flags the nodes that nodes.conf lists without an address as FAIL, in versions that do so.
    pub(super) fn fail_nodes_without_address(&mut self, server: &Server) {
        if !server.profile().failover.noaddr_is_fail {
            return;
        }
        for index in self.peers.indices().to_vec() {
            if self.peers[index].flags.any(Flags::NOADDR) {
                self.peers[index].flags.set(Flags::FAIL);
                self.peers.cold_mut(index).extra_mut().fail_time_ms = server.now_ms();
            }
        }
    }

    /// Flags a node FAIL for the reason `fact`, and tells all nodes.
    fn broadcast_fail(&mut self, index: PeerIdx, fact: Fact, server: &mut Server) {
        let scope = server.out().begin(fact);
        self.set_fail(index, server);
        let message = self.build_message(Body::Fail(self.peers[index].id), server);
        self.broadcast(&message, server);
        server.out().end(scope);
    }

    /// Emits `QuorumMissed`, once for each number of reports.
    fn note_missed_quorum(&mut self, index: PeerIdx, have: u64, needed: u64, server: &mut Server) {
        if self.peers.cold(index).extra().missed_quorum != have {
            self.peers.cold_mut(index).extra_mut().missed_quorum = have;
            server.out().note(Fact::QuorumMissed { peer: self.peers[index].id, have, needed });
        }
    }

    fn set_fail(&mut self, index: PeerIdx, server: &Server) {
        let fail_time_ms = server.now_ms();
        let extra = self.peers.cold_mut(index).extra_mut();
        (extra.fail_time_ms, extra.missed_quorum) = (fail_time_ms, 0);
        let flags = &mut self.peers[index].flags;
        *flags = flags.without(Flags::PFAIL).with(Flags::FAIL);
        if server.profile().best_starts_at_once && self.peers.myself().master == Some(index) {
            // Never cleared: Valkey 9 clears it from the master's flags instead.
            self.peers[MYSELF].flags.set(Flags::MASTER_FAILED);
            self.todo.election = true;
        }
        self.todo.update_state_and_save();
    }

    /// Handles a FAIL message. It is accepted from any known sender, about any node but this one.
    pub(super) fn on_fail(&mut self, sender: PeerIdx, failing: NodeId, server: &mut Server) {
        let Some(index) = self.peers.find(failing) else { return };
        if index == MYSELF || self.peers[index].is_fail() {
            return;
        }
        server.out().note(Fact::FailHeard { peer: failing, from: self.peers[sender].id });
        self.set_fail(index, server);
    }

    /// Handles a pong on the outbound link: clears PFAIL at once, and FAIL according to rule 4.
    pub(super) fn on_pong(&mut self, index: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        self.peers.record_pong(index, now_ms);
        let peer = &self.peers[index];
        if peer.is_pfail() {
            server.out().note(Fact::PfailCleared { peer: peer.id });
            self.peers[index].flags.clear(Flags::PFAIL);
            self.peers.cold_mut(index).extra_mut().missed_quorum = 0;
            self.todo.update_state_and_save();
        } else if peer.is_fail() {
            self.clear_failure_if_needed(index, server);
        }
    }

    fn clear_failure_if_needed(&mut self, index: PeerIdx, server: &mut Server) {
        let now_ms = server.now_ms();
        let undo_ms = server.config().node_timeout_ms * server.profile().fail_undo_factor;
        let due_ms = self.peers.cold(index).extra().fail_time_ms + undo_ms;
        let peer = &self.peers[index];
        let why = match (peer.is_replica(), peer.has_slots()) {
            (true, _) => FailCleared::ReplicaReachable,
            (false, false) => FailCleared::MasterWithoutSlots,
            (false, true) if now_ms > due_ms => FailCleared::NobodyServesItsSlots,
            (false, true) => return self.note_kept_fail(index, due_ms, server),
        };
        server.out().note(Fact::FailCleared { peer: peer.id, why });
        self.peers[index].flags.clear(Flags::FAIL);
        self.peers.cold_mut(index).extra_mut().kept_fail_ms = 0;
        self.todo.update_state_and_save();
    }

    /// Emits `FailKept`, once per failure, for a reachable master that stays flagged FAIL.
    fn note_kept_fail(&mut self, index: PeerIdx, until_ms: u64, server: &mut Server) {
        if self.peers.cold(index).extra().kept_fail_ms != until_ms {
            self.peers.cold_mut(index).extra_mut().kept_fail_ms = until_ms;
            server.out().note(Fact::FailKept { peer: self.peers[index].id, until_ms });
        }
    }
}
