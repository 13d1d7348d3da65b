//! The state of the cluster, as one node sees it: does it serve its slots, or answer CLUSTERDOWN?
//!
//! The rule (Redis 7.0, `cluster.c: clusterUpdateState`), in the order in which it is checked:
//! 1. A master whose state is fail waits 2 s from its start before anything else is looked at, so
//!    that the others can tell it what changed while it was away.
//! 2. With full coverage required: a slot without an owner, or with a FAIL owner, means fail. A
//!    PFAIL owner does not.
//! 3. If fewer than a majority of the masters with slots are free of PFAIL and FAIL in my eyes, I
//!    am in a minority: fail.
//! 4. A master that may turn to ok waits, from the last moment in a minority, for node-timeout
//!    (at least 0.5 s, at most 5 s).

use super::Member;
use super::peers::Flags;
use crate::port::bus::Health;
use crate::port::fact::{Fact, StateHeld, StateReason};
use crate::server::Server;

/// What a node thinks of the cluster as a whole.
#[derive(Clone, Debug)]
pub struct ClusterState {
    pub(super) health: Health,
    /// Masters with at least one slot, at the last evaluation; 1 before the first.
    pub(super) size: u64,
    first_asked_ms: Option<u64>,
    minority_ms: u64,
    held: Option<StateHeld>,
}

impl Default for ClusterState {
    fn default() -> Self {
        ClusterState {
            health: Health::Fail,
            size: 1,
            first_asked_ms: None,
            minority_ms: 0,
            held: None,
        }
    }
}

impl Member {
    /// How many masters with slots make a majority, the failed ones counted in the total.
    pub(super) fn majority(&self) -> u64 {
        self.state.size / 2 + 1
    }

    /// Whether it has only just started, as a master that does not serve yet.
    pub(super) fn is_newcomer(&self, server: &Server) -> bool {
        let first_ms = self.state.first_asked_ms.unwrap_or(server.now_ms());
        self.peers.me().is_master()
            && self.state.health == Health::Fail
            && server.now_ms() < first_ms + server.profile().writable_delay_ms
    }

    /// Evaluates the state of the cluster anew.
    pub(super) fn update_state(&mut self, server: &mut Server) {
        let now_ms = server.now_ms();
        let first_ms = *self.state.first_asked_ms.get_or_insert(now_ms);
        if self.is_newcomer(server) {
            let writable_ms = first_ms + server.profile().writable_delay_ms;
            self.hold_state(StateHeld::Writable, writable_ms, server);
            return;
        }
        let (size, reachable) = self.count_masters();
        self.state.size = size;
        let mut verdict = self.judge_coverage(server);
        if reachable < self.majority() {
            verdict = Err(StateReason::Minority { reachable, size });
            self.state.minority_ms = now_ms;
        }
        match verdict {
            Ok(()) if self.state.health == Health::Fail => self.turn_ok(server),
            Err(why) if self.state.health == Health::Ok => {
                self.state.health = Health::Fail;
                server.out().note(Fact::StateChanged { to: Health::Fail, why });
            }
            Ok(()) | Err(_) => {}
        }
    }

    /// Rule 2; the error says what is not covered.
    fn judge_coverage(&self, server: &Server) -> Result<(), StateReason> {
        if !server.config().require_full_coverage.is_on() {
            return Ok(());
        }
        if let Some(slot) = self.slots.first_unassigned() {
            return Err(StateReason::SlotUnassigned(slot));
        }
        let mut known = self.peers.indices().iter().map(|&index| &self.peers[index]);
        let failed_owner = known.find(|peer| peer.is_fail() && peer.serves());
        failed_owner.map_or(Ok(()), |peer| Err(StateReason::OwnerFailed(peer.id)))
    }

    /// The masters with slots, and how many of them are neither PFAIL nor FAIL in this node's eyes.
    fn count_masters(&self) -> (u64, u64) {
        let mut size = 0;
        let mut reachable = 0;
        for &index in self.peers.indices() {
            let peer = &self.peers[index];
            if peer.is_master() && peer.serves() {
                size += 1;
                reachable += u64::from(!peer.flags.any(Flags::PFAIL.with(Flags::FAIL)));
            }
        }
        (size, reachable)
    }

    /// Rule 4.
    fn turn_ok(&mut self, server: &mut Server) {
        let (least, most) = server.profile().rejoin_delay_ms;
        let rejoin_ms = self.state.minority_ms + server.config().node_timeout_ms.clamp(least, most);
        if self.peers.me().is_master() && server.now_ms() < rejoin_ms {
            self.hold_state(StateHeld::Rejoin, rejoin_ms, server);
            return;
        }
        self.state.health = Health::Ok;
        self.state.held = None;
        server.out().note(Fact::StateChanged { to: Health::Ok, why: StateReason::AllCovered });
    }

    /// A wait is said once.
    fn hold_state(&mut self, why: StateHeld, until_ms: u64, server: &mut Server) {
        if self.state.held != Some(why) {
            self.state.held = Some(why);
            server.out().note(Fact::StateHeld { why, until_ms });
        }
    }
}
