//! Shrinking: minimising the steps that reproduce a failure.
//!
//! A range of steps is removed, and stays removed if the failure still reproduces.

use std::ops::Range;

pub use hashslot_diagnosis::experiment::search::ddmin;
use hashslot_sim::Setup;

use crate::random_faults::play;
use crate::random_faults::schedule::{FAULT_PHASE, TimedStep};

/// Removes the steps that are not needed to violate the invariant `name`. The final repair steps
/// are kept, since the agreement check would fail without them.
pub fn shrink(setup: &Setup, steps: &[TimedStep], name: &str) -> Vec<TimedStep> {
    let breaks = |steps: &[TimedStep]| play(setup, steps).broken.iter().any(|one| one.name == name);
    ddmin(steps, |steps, range| {
        Some(without(steps, range)).filter(|less| less.len() < steps.len() && breaks(less))
    })
}

/// Removes a range of steps from a schedule, except the final repair steps.
fn without(steps: &[TimedStep], range: Range<usize>) -> Vec<TimedStep> {
    let left_out = |place: usize| range.contains(&place) && steps[place].at < FAULT_PHASE;
    let kept = steps.iter().enumerate().filter(|&(place, _)| !left_out(place));
    kept.map(|(_, timed)| timed.clone()).collect()
}
