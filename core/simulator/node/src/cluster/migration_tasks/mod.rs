//! Atomic slot migration that starts at its target (CLUSTER MIGRATION).
//!
//! The problem and the idea are those of `atomic_slot_migration`, with which this module shares the
//! connection, the copying of keys and the takeover.
//!
//! The rule (Redis 8.8, as observed):
//! 1. A node has one task at a time. The target connects to the owner of the slots and announces
//!    them. The source refuses if it has a task, an open slot, or not all of these slots.
//! 2. The target authenticates a second channel, asks for a snapshot, and acknowledges it. Then the
//!    source pauses all writes and hands the keys over. The target claims the slots with a new
//!    config epoch. While it is connected, the source counts it in `connected_slaves`.
//! 3. When the source sees the new owner, it deletes its keys and redirects the paused clients. If
//!    `cluster-slot-migration-write-pause-timeout` passes first, it resumes serving the slots.
//! 4. The target repeats a failed import once a second, with whichever master owns the slots
//!    then. It gives up on command, for a new import, as a replica, or if it forgets the source.
//!
//! How we differ: copying takes no time, so all keys travel in one reply, after the pause has
//! begun. Both channels share one connection. The target authenticates with `masterauth`, not with
//! an internal secret.

mod commands;
mod source;
mod target;
mod task;

use hashslot_base::SlotSet;

use super::Cluster;
use super::peers::{MYSELF, PeerIdx};
use crate::io::fact::Fact;
use crate::server::{PausePurpose, Server};

pub(super) use commands::SUBCOMMANDS;
pub(super) use task::Tasks;
use task::{Operation, State, Task};

impl Cluster {
    /// Ends the current task if it has succeeded or has lost its purpose (rules 3 and 4). Called
    /// from `before_sleep`.
    pub(super) fn poll_migration_task(&mut self, server: &mut Server) {
        let Some(task) = &self.migration_tasks.current else { return };
        let is_handed_over = task.state == State::HandedOver
            && !task.slots.iter().any(|slot| self.slots.owner(slot) == Some(MYSELF));
        if is_handed_over {
            self.end_task(State::Completed, server);
        } else if let Some(reason) = self.reason_to_cancel(task) {
            self.cancel_task(reason, server);
        } else if task.operation == Operation::Migrate {
            self.check_target(server);
        }
    }

    fn reason_to_cancel(&self, task: &Task) -> Option<&'static str> {
        if !self.is_master() {
            return Some("switching to replica");
        }
        if self.peers.find(task.source).and(self.peers.find(task.target)).is_none() {
            return Some("node deleted");
        }
        let is_outdated = self.sole_owner(&task.slots).is_none_or(|owner| match task.operation {
            Operation::Import => owner == MYSELF,
            Operation::Migrate => owner != MYSELF,
        });
        is_outdated.then_some("slots configuration updated")
    }

    /// The master that owns all of the slots, if there is one.
    fn sole_owner(&self, slots: &SlotSet) -> Option<PeerIdx> {
        let owner = self.slots.owner(slots.iter().next()?)?;
        slots.without(self.peers.cold(owner).slots()).is_empty().then_some(owner)
    }

    fn cancel_task(&mut self, reason: &str, server: &mut Server) {
        if let Some(task) = &mut self.migration_tasks.current {
            task.set_error(&format!("Cancelled due to {reason}"));
            self.end_task(State::Cancelled, server);
        }
    }

    /// Archives the current task in its final state, and releases its connection or its pause.
    fn end_task(&mut self, state: State, server: &mut Server) {
        let Some(mut task) = self.migration_tasks.current.take() else { return };
        (task.state, task.ended_ms) = (state, Some(server.now_ms()));
        match (task.operation, task.slots.iter().next()) {
            (Operation::Import, _) => server.close_slot_target(task.conn),
            (Operation::Migrate, Some(first)) if state != State::Completed => {
                let (count, to) = (task.slots.len(), task.target);
                server.out().note(Fact::SlotsKept { count, first, to });
            }
            (Operation::Migrate, _) => {}
        }
        if task.paused_ms.is_some() {
            server.unpause_clients(PausePurpose::Slots);
        }
        let len_max = server.config().stored("cluster-slot-migration-max-archived-tasks");
        self.migration_tasks.archive(task, len_max.unwrap_or(Tasks::ARCHIVE_LEN_DEFAULT));
    }
}
