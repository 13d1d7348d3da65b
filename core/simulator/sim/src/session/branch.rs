//! A branch: one timeline of a session, from cluster creation to its latest state.
//!
//! Acting in the past forks a new branch, which shares the script, trace and checkpoints up to that
//! time. A branch is named after the action that differs.

use hashslot_base::Time;

use super::Budget;
use super::checkpoint::Checkpoints;
use super::replay::{ReplayState, ReplayStop};
use super::script::{Entry, Script};
use crate::step::Step;
use crate::{ExternalInput, Trace, World};

/// One timeline of a session: its script, trace, checkpoints and latest state.
#[derive(Clone, Debug)]
pub struct Branch {
    pub(super) name: String,
    /// The index of the parent branch and the time of the fork.
    pub(super) from: Option<(usize, Time)>,
    pub(super) script: Script,
    pub(super) trace: Trace,
    pub(super) checkpoints: Checkpoints,
    /// The state at the end of the branch.
    pub(super) end: ReplayState,
}

impl Branch {
    pub(super) fn new(world: World, trace: Trace, checkpoint_bytes: u64) -> Branch {
        let name = "the first run".to_owned();
        let end = ReplayState::new(world);
        let checkpoints = Checkpoints::new(end.clone(), checkpoint_bytes);
        Branch { name, from: None, script: Script::default(), trace, checkpoints, end }
    }

    /// The branch's display name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The index of the parent branch and the time of the fork; `None` for the first branch.
    pub fn from(&self) -> Option<(usize, Time)> {
        self.from
    }

    /// The inputs of the branch, in order.
    pub fn script(&self) -> &Script {
        &self.script
    }

    /// The events of the branch, including those before the fork.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// The world at the end of the branch.
    pub fn world(&self) -> &World {
        &self.end.world
    }

    /// The digest of the whole run.
    pub fn digest(&self) -> u64 {
        self.end.world.digest()
    }

    /// The earliest time that can be shown: cluster creation, unless that history was discarded.
    pub fn begins_at(&self) -> Time {
        self.checkpoints.first_at()
    }

    /// The time at the end of the branch.
    pub fn ends_at(&self) -> Time {
        self.end.world.now()
    }

    /// Forks a branch that is identical up to `moment` and keeps the first `events` events.
    /// `number` is this branch's index.
    pub(super) fn fork(
        &self,
        number: usize,
        name: String,
        moment: ReplayState,
        events: usize,
    ) -> Branch {
        let now = moment.world.now();
        let mut script = self.script.up_to(moment.entries());
        if let Some(&Entry::Pass(until)) = script.last() {
            script.replace_last(Entry::Pass(until.min(now)));
        }
        match self.script.get(moment.entries()) {
            _ if moment.is_waiting() => script.push(Entry::Break(now)),
            Some(Entry::Pass(_) | Entry::Outside(..)) => script.push(Entry::Pass(now)),
            Some(Entry::Step(_) | Entry::Break(_)) | None => {}
        }
        let mut trace = self.trace.clone();
        trace.truncate(events);
        Branch {
            name,
            from: Some((number, now)),
            script,
            trace,
            checkpoints: self.checkpoints.up_to(&moment),
            end: moment,
        }
    }

    /// Appends a step and runs until it completes.
    pub(super) fn step(&mut self, step: Step) {
        self.script.push(Entry::Step(Box::new(step)));
        self.run_to_end();
    }

    /// Appends and applies a step, without waiting for it to complete.
    pub(super) fn begin_step(&mut self, step: Step) {
        self.run_script([Entry::Step(Box::new(step)), Entry::Break(self.ends_at())]);
    }

    /// Appends and applies an external input at `at`, or at the end of the branch if that is later.
    pub(super) fn apply_external(&mut self, at: Time, what: ExternalInput) {
        let entry = Entry::Outside(at.max(self.ends_at()), what);
        match self.script.last() {
            // The new entry's own time makes the trailing `Pass` redundant.
            Some(Entry::Pass(_)) => self.script.replace_last(entry),
            Some(_) | None => self.script.push(entry),
        }
        self.run_to_end();
    }

    /// Extends the branch by running until `until`.
    pub(super) fn run_until(&mut self, until: Time) {
        match self.script.last() {
            Some(Entry::Pass(_)) => self.script.replace_last(Entry::Pass(until)),
            Some(_) | None => self.script.push(Entry::Pass(until)),
        }
        self.run_to_end();
    }

    /// Appends script entries and runs them.
    pub(super) fn run_script(&mut self, script: impl IntoIterator<Item = Entry>) {
        script.into_iter().for_each(|entry| self.script.push(entry));
        self.run_to_end();
    }

    /// Enforces the memory budget by trimming the trace, and discarding the oldest script entries
    /// and the checkpoints that need them.
    pub(super) fn enforce_budget(&mut self, budget: &Budget) {
        self.trace.fit(budget.trace_bytes);
        if self.script.bytes() <= budget.script_bytes {
            return;
        }
        let middle = self.script.start() + (self.script.len() - self.script.start()) / 2;
        if self.checkpoints.newest().entries() < middle {
            self.checkpoints.save(&self.end, self.script.bytes_ever());
        }
        // Trim in small amounts, because clients are blocked meanwhile.
        let enough = budget.script_bytes - budget.script_bytes / 64;
        self.script.forget(enough, self.checkpoints.newest().entries());
        self.checkpoints.drop_before(self.script.start());
    }

    /// Runs the rest of the script, taking checkpoints as they become due.
    fn run_to_end(&mut self) {
        loop {
            let to = self.checkpoints.due_at();
            let played = self.end.play(&self.script, to, &mut self.trace);
            self.checkpoints.save_if_due(&self.end, self.script.bytes_ever());
            if played == ReplayStop::ToTheEnd {
                return;
            }
        }
    }

    /// Returns the state at `time`, replayed from the nearest checkpoint.
    pub(super) fn at(&self, time: Time) -> ReplayState {
        if time >= self.ends_at() {
            return self.end.clone();
        }
        let mut moment = self.checkpoints.nearest(time).clone();
        let mut no_trace = Trace::new(crate::Level::Off);
        moment.play(&self.script, time, &mut no_trace);
        moment
    }
}
