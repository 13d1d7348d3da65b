//! The cluster state in one node's view: ok, or fail (CLUSTERDOWN).
//!
//! The rule (Redis 7.0, `cluster.c: clusterUpdateState`), in the order in which it is checked:
//! 1. A master whose state is fail waits 2 s from its start before anything else is checked, so
//!    that it can learn what changed while it was down.
//! 2. With full coverage required: a slot without an owner, or with a FAIL owner, means fail. A
//!    PFAIL owner does not.
//! 3. If fewer than a majority of the masters with slots are free of PFAIL and FAIL in my view, I
//!    am in a minority: fail.
//! 4. Before changing to ok, a master waits for node-timeout (at least 0.5 s, at most 5 s) since it
//!    was last in a minority.

use super::Cluster;
use super::peers::Flags;
use crate::io::bus_message::Health;
use crate::io::fact::{Fact, StateHeld, StateReason};
use crate::server::{Design, Server};

/// The cluster state (ok or fail) in this node's view, with the size and timers that determine it.
#[derive(Clone, Debug)]
pub struct HealthState {
    pub(super) health: Health,
    /// The number of masters with slots at the last evaluation (`cluster_size`); 1 before the
    /// first.
    pub(super) size: u64,
    /// The number of masters of which a quorum is more than half. In Redis it equals `size`.
    pub(super) electorate: u64,
    first_call_ms: Option<u64>,
    among_minority_ms: u64,
    delay_reason: Option<StateHeld>,
}

impl Default for HealthState {
    fn default() -> Self {
        HealthState {
            health: Health::Fail,
            size: 1,
            electorate: 1,
            first_call_ms: None,
            among_minority_ms: 0,
            delay_reason: None,
        }
    }
}

impl Cluster {
    /// The quorum: a majority of the masters with slots, failed ones included in the total.
    pub(super) fn majority(&self) -> u64 {
        self.state.electorate / 2 + 1
    }

    /// The number of masters that must suspect a node for FAIL. In Redis, that is a majority.
    pub(super) fn fail_quorum(&self, server: &Server) -> u64 {
        server.profile().designs.fail_quorum(self.state.electorate)
    }

    /// Has the next cron run evaluate the state by the new rules.
    pub(crate) fn on_new_designs(&mut self) {
        self.todo.update_state = true;
    }

    /// Whether this node is a master that has just started and does not serve yet (rule 1).
    pub(super) fn in_writable_delay(&self, server: &Server) -> bool {
        let first_ms = self.state.first_call_ms.unwrap_or(server.now_ms());
        self.peers.myself().is_master()
            && self.state.health == Health::Fail
            && server.now_ms() < first_ms + server.profile().writable_delay_ms
    }

    /// Recomputes the cluster state (`clusterUpdateState`).
    pub(super) fn update_state(&mut self, server: &mut Server) {
        let now_ms = server.now_ms();
        let first_ms = *self.state.first_call_ms.get_or_insert(now_ms);
        if self.in_writable_delay(server) {
            let writable_ms = first_ms + server.profile().writable_delay_ms;
            self.note_state_delay(StateHeld::Writable, writable_ms, server);
            return;
        }
        let (size, reachable) = self.count_masters();
        self.state.size = size;
        self.state.electorate =
            if server.follows(Design::CountsTheLiving) { reachable } else { size };
        let needs_coverage = server.config().require_full_coverage.is_on();
        let mut verdict = if needs_coverage { self.check_coverage() } else { Ok(()) };
        if reachable < self.majority() && !server.follows(Design::MinorityServes) {
            verdict = Err(StateReason::Minority { reachable, size });
            self.state.among_minority_ms = now_ms;
        }
        match verdict {
            Ok(()) if self.state.health == Health::Fail => self.set_ok_unless_rejoining(server),
            Err(why) if self.state.health == Health::Ok => {
                self.state.health = Health::Fail;
                server.out().note(Fact::StateChanged { to: Health::Fail, why });
            }
            Ok(()) | Err(_) => {}
        }
    }

    /// Checks that every slot has an owner that is not flagged FAIL (rule 2).
    fn check_coverage(&self) -> Result<(), StateReason> {
        if let Some(slot) = self.slots.first_unassigned() {
            return Err(StateReason::SlotUnassigned(slot));
        }
        let mut known = self.peers.indices().iter().map(|&index| &self.peers[index]);
        let failed_owner = known.find(|peer| peer.is_fail() && peer.has_slots());
        failed_owner.map_or(Ok(()), |peer| Err(StateReason::OwnerFailed(peer.id)))
    }

    /// Returns the number of masters with slots, and how many of them are neither PFAIL nor FAIL.
    fn count_masters(&self) -> (u64, u64) {
        let mut size = 0;
        let mut reachable = 0;
        for &index in self.peers.indices() {
            let peer = &self.peers[index];
            if peer.is_master() && peer.has_slots() {
                size += 1;
                reachable += u64::from(!peer.flags.any(Flags::PFAIL.with(Flags::FAIL)));
            }
        }
        (size, reachable)
    }

    /// Sets the state to ok, unless this master's rejoin delay has not passed (rule 4).
    fn set_ok_unless_rejoining(&mut self, server: &mut Server) {
        let (least, most) = server.profile().rejoin_delay_ms;
        let rejoin_ms =
            self.state.among_minority_ms + server.config().node_timeout_ms.clamp(least, most);
        if self.peers.myself().is_master() && server.now_ms() < rejoin_ms {
            self.note_state_delay(StateHeld::Rejoin, rejoin_ms, server);
            return;
        }
        self.state.health = Health::Ok;
        self.state.delay_reason = None;
        let why = match self.check_coverage() {
            Ok(()) => StateReason::AllCovered,
            Err(_) => StateReason::PartlyCovered,
        };
        server.out().note(Fact::StateChanged { to: Health::Ok, why });
    }

    /// Emits `StateHeld`, once per delay.
    fn note_state_delay(&mut self, why: StateHeld, until_ms: u64, server: &mut Server) {
        if self.state.delay_reason != Some(why) {
            self.state.delay_reason = Some(why);
            server.out().note(Fact::StateHeld { why, until_ms });
        }
    }
}
