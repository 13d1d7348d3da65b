//! Reconfiguration of the other replicas to replicate the promoted master.
//!
//! The problem: a replica may need a full resync, during which it cannot serve reads.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelFailoverReconfNextSlave,
//! sentinelFailoverDetectEnd`): only `parallel-syncs` replicas are reconfigured at a time. A
//! replica is done when its INFO shows a link to the new master. If it shows no progress for ten
//! seconds and the limit allows, it gets SLAVEOF again and counts as done. Replicas that are SDOWN
//! are not waited for. When the failover times out, all remaining replicas get SLAVEOF at once.

use std::collections::BTreeMap;

use super::Group;
use crate::io::alert::Signal;
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::InstanceKind;

const RECONF_TIMEOUT_MS: u64 = 10_000;

/// The progress of each replica that was sent SLAVEOF, by instance index.
#[derive(Clone, Debug, Default)]
pub(super) struct Reconf(BTreeMap<usize, ReconfState>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReconfState {
    Sent { at_ms: u64 },
    InProgress,
    Done,
}

impl Reconf {
    /// A replica's `reconf_*` flag in SENTINEL REPLICAS.
    pub fn flag(&self, at: usize) -> Option<&'static str> {
        self.of(at).map(|progress| match progress {
            ReconfState::Sent { .. } => "reconf_sent",
            ReconfState::InProgress => "reconf_inprog",
            ReconfState::Done => "reconf_done",
        })
    }

    fn of(&self, at: usize) -> Option<ReconfState> {
        self.0.get(&at).copied()
    }

    fn in_progress(&self) -> u64 {
        self.0.values().filter(|&&progress| progress != ReconfState::Done).count() as u64
    }
}

impl Group {
    pub(super) fn reconfigure_next(&mut self, ctx: &mut SentinelContext) {
        for at in self.other_replicas() {
            if self.reconf.in_progress() >= self.settings.parallel_syncs {
                return;
            }
            let is_connected = self.instances[at].is_connected();
            let next = match self.reconf.of(at) {
                None if is_connected => ReconfState::Sent { at_ms: ctx.now_ms() },
                Some(ReconfState::Sent { at_ms }) if ctx.age_ms(at_ms) > RECONF_TIMEOUT_MS => {
                    ctx.emit(self.alert(Signal::ReconfIgnored, at));
                    ReconfState::Done
                }
                Some(_) | None => continue,
            };
            self.reconf.0.insert(at, next);
            if is_connected {
                self.send_slaveof(at, Some(self.current_master_addr()), Signal::ReconfSent, ctx);
            }
        }
    }

    pub(super) fn reconfigure_rest(&mut self, ctx: &mut SentinelContext) {
        for at in self.other_replicas() {
            let is_left = matches!(self.reconf.of(at), None | Some(ReconfState::InProgress));
            if is_left && self.instances[at].is_connected() {
                self.send_slaveof(
                    at,
                    Some(self.current_master_addr()),
                    Signal::ReconfSentLate,
                    ctx,
                );
            }
        }
    }

    pub(super) fn are_all_reconfigured(&self) -> bool {
        let is_done = |at| self.reconf.of(at) == Some(ReconfState::Done);
        self.other_replicas().all(|at| is_done(at) || self.instances[at].is_down())
    }

    /// Advances a replica's reconfiguration state from its latest INFO.
    pub(super) fn update_reconf_progress(&mut self, at: usize, ctx: &mut SentinelContext) {
        let report = self.instances[at].report();
        let was_sent = matches!(self.reconf.of(at), Some(ReconfState::Sent { .. }));
        if was_sent && report.master == Some(self.current_master_addr()) {
            self.reconf.0.insert(at, ReconfState::InProgress);
            ctx.emit(self.alert(Signal::ReconfBegun, at));
        }
        if self.reconf.of(at) == Some(ReconfState::InProgress) && report.is_linked {
            self.reconf.0.insert(at, ReconfState::Done);
            ctx.emit(self.alert(Signal::ReconfDone, at));
        }
    }

    /// The indices of all replicas except the promoted one.
    fn other_replicas(&self) -> impl Iterator<Item = usize> + use<> {
        let chosen = self.promoted_replica();
        self.indices(InstanceKind::Replica).filter(move |&at| Some(at) != chosen)
    }
}
