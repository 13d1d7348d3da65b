//! What a node does before it goes back to sleep.
//!
//! The rule (Redis 7.0, `cluster.c: clusterBeforeSleep`): while an input is handled, only the wish
//! to act is noted; afterwards, in this order, a manual failover and the election are looked at,
//! the state evaluated, and nodes.conf written. What was queued for others leaves only then, so
//! that a vote or a promotion is on disk before anybody hears of it. What is wished for meanwhile
//! is left to the next turn of the loop (`ae.c`), which follows at once if a link has something to
//! write, else with the next message or tick. Then (`server.c: beforeSleep`) clients whose wait is
//! over are woken and served, replicas are asked how far they are if a client waits for that, and
//! what was said to clients is sent.

use super::Member;
use crate::port::Effect;
use crate::server::Server;

/// The wishes of one input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Todo {
    /// Whether the keys and the slots have been held against each other.
    pub(super) verified: bool,
    pub(super) manual_failover: bool,
    /// The settings changed: they may say otherwise of this node's own address and name.
    pub(super) own_address: bool,
    pub(super) election: bool,
    pub(super) update_state: bool,
    /// Something changed that everybody is to hear before the next ping.
    pub(super) tell_everybody: bool,
    pub(super) save: bool,
}

impl Todo {
    /// Whether there is nothing to do.
    pub(super) fn is_empty(&self) -> bool {
        *self == Todo { verified: true, ..Todo::default() }
    }

    /// What changed may turn the state of the cluster, and stands in nodes.conf.
    pub(super) fn update_state_and_save(&mut self) {
        (self.update_state, self.save) = (true, true);
    }
}

impl Member {
    /// What is left to be done, as a value to compare.
    pub fn todo(&self) -> Todo {
        self.todo
    }

    /// What the cluster asks for.
    pub fn before_sleep(&mut self, server: &mut Server) {
        if std::mem::take(&mut self.todo.own_address) {
            self.update_own_address(server);
        }
        if std::mem::take(&mut self.todo.manual_failover) {
            self.see_to_manual_failover(server);
            self.todo.election = true;
        }
        if std::mem::take(&mut self.todo.election) {
            self.handle_election(server);
        }
        if std::mem::take(&mut self.todo.update_state) {
            self.update_state(server);
        }
        if self.jobs.are_busy() {
            self.see_to_jobs(server);
        }
        if self.todo.save {
            self.save();
        }
        if std::mem::take(&mut self.todo.tell_everybody) {
            self.broadcast_pong(server);
        }
        // An election that need not wait is wished for again; the next turn of the loop follows at
        // once if something has to be written.
        if self.todo.election && server.out().speaks_on_bus() {
            server.out().push(Effect::Again);
        }
    }
}
