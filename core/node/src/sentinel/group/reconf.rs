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
use crate::sentinel::context::Turn;
use crate::sentinel::instance::Kind;

const PATIENCE_MS: u64 = 10_000;

/// The progress of each replica that was sent SLAVEOF, by instance index.
#[derive(Clone, Debug, Default)]
pub(super) struct Reconf(BTreeMap<usize, Progress>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    Sent { at_ms: u64 },
    Begun,
    Done,
}

impl Reconf {
    /// A replica's `reconf_*` flag in SENTINEL REPLICAS.
    pub fn flag(&self, at: usize) -> Option<&'static str> {
        self.of(at).map(|progress| match progress {
            Progress::Sent { .. } => "reconf_sent",
            Progress::Begun => "reconf_inprog",
            Progress::Done => "reconf_done",
        })
    }

    fn of(&self, at: usize) -> Option<Progress> {
        self.0.get(&at).copied()
    }

    fn under_way(&self) -> u64 {
        self.0.values().filter(|&&progress| progress != Progress::Done).count() as u64
    }
}

impl Group {
    pub(super) fn reconfigure_next(&mut self, turn: &mut Turn) {
        for at in self.followers() {
            if self.reconf.under_way() >= self.settings.parallel_syncs {
                return;
            }
            let is_connected = self.instances[at].is_connected();
            let next = match self.reconf.of(at) {
                None if is_connected => Progress::Sent { at_ms: turn.now_ms() },
                Some(Progress::Sent { at_ms }) if turn.age_ms(at_ms) > PATIENCE_MS => {
                    turn.tell(self.alert(Signal::ReconfIgnored, at));
                    Progress::Done
                }
                Some(_) | None => continue,
            };
            self.reconf.0.insert(at, next);
            if is_connected {
                self.reassign(at, Some(self.announced()), Signal::ReconfSent, turn);
            }
        }
    }

    pub(super) fn reconfigure_rest(&mut self, turn: &mut Turn) {
        for at in self.followers() {
            let is_left = matches!(self.reconf.of(at), None | Some(Progress::Begun));
            if is_left && self.instances[at].is_connected() {
                self.reassign(at, Some(self.announced()), Signal::ReconfSentLate, turn);
            }
        }
    }

    pub(super) fn are_all_reconfigured(&self) -> bool {
        let is_done = |at| self.reconf.of(at) == Some(Progress::Done);
        self.followers().all(|at| is_done(at) || self.instances[at].is_down())
    }

    /// Advances a replica's reconfiguration state from its latest INFO.
    pub(super) fn note_progress(&mut self, at: usize, turn: &mut Turn) {
        let report = self.instances[at].report();
        let was_told = matches!(self.reconf.of(at), Some(Progress::Sent { .. }));
        if was_told && report.master == Some(self.announced()) {
            self.reconf.0.insert(at, Progress::Begun);
            turn.tell(self.alert(Signal::ReconfBegun, at));
        }
        if self.reconf.of(at) == Some(Progress::Begun) && report.is_linked {
            self.reconf.0.insert(at, Progress::Done);
            turn.tell(self.alert(Signal::ReconfDone, at));
        }
    }

    /// The indices of all replicas except the promoted one.
    fn followers(&self) -> impl Iterator<Item = usize> + use<> {
        let chosen = self.chosen();
        self.places(Kind::Replica).filter(move |&at| Some(at) != chosen)
    }
}
