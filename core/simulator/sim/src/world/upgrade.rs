//! `$ upgrade`: a node restarts with another server program and its own files.
//!
//! The rule (Redis 7.0, `rdb.c: rdbLoadRioWithLoadingCtx`): a server that cannot read the RDB
//! version of its snapshot, or of the start of its AOF, exits. The new program stays installed, so
//! a later `$ restart` starts it too.

use std::collections::BTreeMap;

use hashslot_base::{ActorId, EventId, SimDuration};
use hashslot_node::{LoadedDataset, Profile, Version};

use super::apply::StepResult;
use crate::actor::Process;
use crate::event::{EventKind, Lifecycle};
use crate::scheduler::Due;
use crate::step::{DiskState, Port, Step};
use crate::{StepWait, Trace, World};

/// The time between the exit of the old process and the start of the new one.
const START_DELAY: SimDuration = SimDuration::from_millis(20);

/// The programs that differ from the setup's, and the upgrades that wait for a shutdown.
#[derive(Clone, Debug, Default)]
pub(crate) struct Upgrades {
    installed: BTreeMap<Port, Version>,
    pending: BTreeMap<ActorId, Pending>,
}

#[derive(Clone, Copy, Debug)]
struct Pending {
    port: Port,
    to: Version,
    /// The process that must exit.
    incarnation: u32,
    step: EventId,
}

impl World {
    /// The profile with which the node at `port` starts.
    pub fn installed_profile(&self, port: Port) -> Profile {
        let of = |&version| Profile::of(version).breaking(self.setup.profile.broken);
        let installed = self.upgrades.installed.get(&port).map_or(self.setup.profile, of);
        Profile { designs: self.designs(), ..installed }
    }

    pub(super) fn upgrade(
        &mut self,
        port: Port,
        to: Version,
        step: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        let actor = self.require_node(port)?;
        let server = self.server_mut(actor).ok_or_else(|| format!("{port} is not a server"))?;
        match server.process {
            Process::Paused { .. } => Err(format!("{port} is paused: resume or kill it first")),
            Process::Ended => {
                self.upgrades.installed.insert(port, to);
                self.restart(port, (DiskState::Keep, None), step, trace)
            }
            Process::Running | Process::Busy(_) => {
                server.node.on_sigterm();
                let pending = Pending { port, to, incarnation: server.incarnation, step };
                self.upgrades.pending.insert(actor, pending);
                Ok(())
            }
        }
    }

    pub(super) fn wait_for_upgrade(&self, port: Port) -> StepWait {
        let limit = self.now() + Step::UPGRADE_SHUTDOWN_MAX;
        self.find(port).map_or(StepWait::ForNothing, |node| StepWait::ForUpgrade { node, limit })
    }

    pub(crate) fn is_upgrading(&self, node: ActorId) -> bool {
        self.upgrades.pending.contains_key(&node)
    }

    /// Schedules the new process of a node whose process has exited, if an upgrade waits for that.
    pub(super) fn on_exit(&mut self, actor: ActorId) {
        if self.is_upgrading(actor) {
            self.queue.push(self.now() + START_DELAY, Due::Upgrade { actor });
        }
    }

    pub(super) fn finish_upgrade(&mut self, actor: ActorId, trace: &mut Trace) {
        let Some(pending) = self.upgrades.pending.remove(&actor) else { return };
        if self.server(actor).is_some_and(|server| server.incarnation == pending.incarnation)
            && let Err(hint) = self.upgrade(pending.port, pending.to, pending.step, trace)
        {
            self.emit((ActorId::WORLD, Some(pending.step)), EventKind::Refused(hint.into()), trace);
        }
    }

    /// Gives up an upgrade whose node has not exited in time.
    pub(crate) fn abandon_upgrade(&mut self, node: ActorId, trace: &mut Trace) {
        if let Some(Pending { port, step, .. }) = self.upgrades.pending.remove(&node) {
            let hint = format!("{port} did not shut down in time: kill it, and upgrade it again");
            self.emit((ActorId::WORLD, Some(step)), EventKind::Refused(hint.into()), trace);
        }
    }

    /// Returns how a start ends if the installed program cannot read the data on disk.
    pub(super) fn load_failure(&self, port: Port, found: &LoadedDataset) -> Option<Lifecycle> {
        let is_readable = self.installed_profile(port).dialect.reads_rdb(found.rdb_version);
        (!is_readable).then_some(Lifecycle::Incompatible { rdb_version: found.rdb_version })
    }
}
