//! Replay of a script against a world.

use hashslot_base::Time;

use super::script::{Entry, Script};
use crate::{Begun, Trace, Waited, World};

/// A position in a script and the world at that position. Clones share almost all their memory.
#[derive(Clone, Debug)]
pub struct Moment {
    /// The world at this position.
    pub world: World,
    /// The index of the next entry, or of the one in progress.
    next: usize,
    /// The previous step, if it is still waiting.
    begun: Option<Begun>,
}

impl Moment {
    /// Creates the state before the first entry of a script.
    pub fn new(world: World) -> Moment {
        Moment { world, next: 0, begun: None }
    }

    /// The number of script entries started; the last may still be in progress.
    pub fn entries(&self) -> usize {
        self.next
    }

    /// Returns whether a step is still waiting to complete.
    pub fn is_waiting(&self) -> bool {
        self.begun.is_some()
    }

    /// Replays the script up to and including the time `to`.
    pub fn play(&mut self, script: &Script, to: Time, trace: &mut Trace) -> Played {
        loop {
            if self.wait(script, to, trace) == Played::ToTheTime {
                return Played::ToTheTime;
            }
            match script.get(self.next) {
                None => return Played::ToTheEnd,
                Some(Entry::Step(step)) => {
                    self.begun = Some(self.world.begin(step, trace));
                    self.next += 1;
                }
                Some(Entry::Outside(at, what)) => {
                    self.pass(*at, to, trace);
                    if to < *at {
                        return Played::ToTheTime;
                    }
                    self.world.do_outside(what, trace);
                    self.next += 1;
                }
                Some(Entry::Break(_)) => {
                    self.begun = None;
                    self.next += 1;
                }
                Some(&Entry::Pass(until)) => {
                    self.pass(until, to, trace);
                    // The last entry may still be extended, so move past it only if another
                    // follows.
                    if to < until || self.next + 1 == script.len() {
                        return if to < until { Played::ToTheTime } else { Played::ToTheEnd };
                    }
                    self.next += 1;
                }
            }
        }
    }

    /// Runs the world until the earlier of `until` and `to`.
    fn pass(&mut self, until: Time, to: Time, trace: &mut Trace) {
        let until = until.min(to);
        if self.world.now() < until {
            self.world.run_until(until, trace);
        }
    }

    /// Continues the wait of the pending step. Returns [`Played::ToTheTime`] if it extends beyond
    /// `to`.
    fn wait(&mut self, script: &Script, to: Time, trace: &mut Trace) -> Played {
        let Some(begun) = &self.begun else {
            return Played::ToTheEnd;
        };
        let stop = match script.get(self.next) {
            Some(&Entry::Break(at)) => at,
            _ => Time::MAX,
        };
        match self.world.wait(begun, stop.min(to), trace) {
            Waited::ToTheStop if to < stop => Played::ToTheTime,
            Waited::ToTheStop => Played::ToTheEnd,
            Waited::ToTheEnd => {
                self.begun = None;
                Played::ToTheEnd
            }
        }
    }
}

/// The reason a replay stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Played {
    /// The target time was reached before the end of the script.
    ToTheTime,
    /// The script is exhausted and no step is waiting.
    ToTheEnd,
}
