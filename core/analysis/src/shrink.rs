//! Shrinking: minimising the steps that reproduce a failure.
//!
//! A range of steps is removed, and stays removed if the failure still reproduces. Ranges start at
//! half of the steps and end with single steps (delta debugging, Zeller and Hildebrandt 2002).

use hashslot_sim::Setup;

use crate::random_faults::play;
use crate::random_faults::schedule::{FAULTS_FOR, Timed};

/// Removes the steps that are not needed to violate the invariant `name`. The final repair steps
/// are kept, since the agreement check would fail without them.
pub fn shrink(setup: &Setup, steps: &[Timed], name: &str) -> Vec<Timed> {
    let breaks = |steps: &[Timed]| play(setup, steps).broken.iter().any(|one| one.name == name);
    least(steps, without, breaks)
}

/// Minimises `steps` by removing ranges for as long as `leads_to_the_same` holds.
pub(super) fn least<T: Clone>(
    steps: &[T],
    without: impl Fn(&[T], usize, usize) -> Vec<T>,
    leads_to_the_same: impl Fn(&[T]) -> bool,
) -> Vec<T> {
    let mut kept = steps.to_vec();
    let mut length = kept.len().div_ceil(2);
    while length > 0 {
        let mut from = 0;
        while from < kept.len() {
            let to = (from + length).min(kept.len());
            let less = without(&kept, from, to);
            if less.len() < kept.len() && leads_to_the_same(&less) {
                kept = less;
            } else {
                from = to;
            }
        }
        length /= 2;
    }
    kept
}

/// Removes the steps `from..to` from a schedule, except the final repair steps.
fn without(steps: &[Timed], from: usize, to: usize) -> Vec<Timed> {
    let left_out = |place: usize| (from..to).contains(&place) && steps[place].at < FAULTS_FOR;
    let kept = steps.iter().enumerate().filter(|&(place, _)| !left_out(place));
    kept.map(|(_, timed)| timed.clone()).collect()
}
