//! Replay of a script against a world.

use hashslot_base::{EventId, Time};

use super::script::{Entry, Script};
use crate::step::Step;
use crate::{PendingStep, Trace, WaitOutcome, World};

/// A position in a script and the world at that position. Clones share almost all their memory.
#[derive(Clone, Debug)]
pub struct ReplayState {
    /// The world at this position.
    pub world: World,
    /// The index of the next entry, or of the one in progress.
    next: usize,
    /// The previous step, if it is still waiting.
    pending_step: Option<PendingStep>,
}

impl ReplayState {
    /// Creates the state before the first entry of a script.
    pub fn new(world: World) -> ReplayState {
        ReplayState { world, next: 0, pending_step: None }
    }

    /// The number of script entries started; the last may still be in progress.
    pub fn entries(&self) -> usize {
        self.next
    }

    /// Returns whether a step is still waiting to complete.
    pub fn is_waiting(&self) -> bool {
        self.pending_step.is_some()
    }

    /// Replays the script up to and including the time `to`.
    pub fn play(&mut self, script: &Script, to: Time, trace: &mut Trace) -> ReplayStop {
        loop {
            match self.play_to_step(script, to, trace) {
                Ok(step) => self.begin(step, trace),
                Err(stop) => return stop,
            };
        }
    }

    /// Replays the script until its next step is due, and returns that step for [`Self::begin`].
    /// Fails if the script ends or the time `to` is reached first.
    pub(super) fn play_to_step<'a>(
        &mut self,
        script: &'a Script,
        to: Time,
        trace: &mut Trace,
    ) -> Result<&'a Step, ReplayStop> {
        loop {
            if self.wait(script, to, trace) == ReplayStop::ToTheTime {
                return Err(ReplayStop::ToTheTime);
            }
            match script.get(self.next) {
                None => return Err(ReplayStop::ToTheEnd),
                Some(Entry::Step(step)) => return Ok(step),
                Some(Entry::Outside(at, what)) => {
                    self.run_until(*at, to, trace);
                    if to < *at {
                        return Err(ReplayStop::ToTheTime);
                    }
                    self.world.apply_external(what, trace);
                }
                Some(Entry::Break(_)) => self.pending_step = None,
                Some(&Entry::Pass(until)) => {
                    self.run_until(until, to, trace);
                    if to < until {
                        return Err(ReplayStop::ToTheTime);
                    }
                    // The last entry may still be extended, so move past it only if another
                    // follows.
                    if self.next + 1 == script.len() {
                        return Err(ReplayStop::ToTheEnd);
                    }
                }
            }
            self.next += 1;
        }
    }

    /// Applies the step that is due, and returns its event.
    pub(super) fn begin(&mut self, step: &Step, trace: &mut Trace) -> EventId {
        self.next += 1;
        self.pending_step.insert(self.world.begin(step, trace)).event
    }

    /// Runs the world until the earlier of `until` and `to`.
    fn run_until(&mut self, until: Time, to: Time, trace: &mut Trace) {
        let until = until.min(to);
        if self.world.now() < until {
            self.world.run_until(until, trace);
        }
    }

    /// Continues the wait of the pending step. Returns [`ReplayStop::ToTheTime`] if it extends
    /// beyond `to`.
    pub(super) fn wait(&mut self, script: &Script, to: Time, trace: &mut Trace) -> ReplayStop {
        let Some(begun) = &self.pending_step else {
            return ReplayStop::ToTheEnd;
        };
        let stop = match script.get(self.next) {
            Some(&Entry::Break(at)) => at,
            _ => Time::MAX,
        };
        match self.world.wait(begun, stop.min(to), trace) {
            WaitOutcome::ToTheStop if to < stop => ReplayStop::ToTheTime,
            WaitOutcome::ToTheStop => ReplayStop::ToTheEnd,
            WaitOutcome::ToTheEnd => {
                self.pending_step = None;
                ReplayStop::ToTheEnd
            }
        }
    }
}

/// The reason a replay stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayStop {
    /// The target time was reached before the end of the script.
    ToTheTime,
    /// The script is exhausted and no step is waiting.
    ToTheEnd,
}
