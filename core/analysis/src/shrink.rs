//! Shrinking: minimising the steps that reproduce a failure.
//!
//! A range of steps is removed, and stays removed if the failure still reproduces. Ranges start at
//! half of the steps and end with single steps (delta debugging, Zeller and Hildebrandt 2002).

use std::ops::Range;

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

/// Minimises `steps` by delta debugging. `remove` returns the steps without a range if they still
/// reproduce the failure, and `None` otherwise.
pub fn ddmin<T: Clone>(
    steps: &[T],
    mut remove: impl FnMut(&[T], Range<usize>) -> Option<Vec<T>>,
) -> Vec<T> {
    let mut kept = steps.to_vec();
    let mut length = kept.len().div_ceil(2);
    while length > 0 {
        let mut from = 0;
        while from < kept.len() {
            let to = (from + length).min(kept.len());
            match remove(&kept, from..to) {
                Some(less) if less.len() < kept.len() => kept = less,
                _ => from = to,
            }
        }
        length /= 2;
    }
    kept
}

/// Removes a range of steps from a schedule, except the final repair steps.
fn without(steps: &[TimedStep], range: Range<usize>) -> Vec<TimedStep> {
    let left_out = |place: usize| range.contains(&place) && steps[place].at < FAULT_PHASE;
    let kept = steps.iter().enumerate().filter(|&(place, _)| !left_out(place));
    kept.map(|(_, timed)| timed.clone()).collect()
}
