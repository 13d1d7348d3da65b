//! Runs bus scripts in parallel, and shrinks a failing one.

use std::io;

use super::play::{Found, Played, play};
use super::script::Script;
use crate::seeds::map_in_parallel;

/// The number of scripts run concurrently. They mostly wait, and each holds about twenty sockets.
const AT_ONCE: usize = 24;

/// Runs scripts concurrently and returns the results in input order.
pub fn play_all(scripts: &[Script]) -> Vec<io::Result<Option<Played>>> {
    map_in_parallel(scripts, AT_ONCE, play)
}

/// The number of times that a difference must reproduce before it is shrunk.
const AGAIN: usize = 3;

/// Removes steps as long as the rest still produces the same difference. Returns `None` if the
/// difference does not reproduce reliably, for example because a process was delayed.
pub fn shrink(script: &Script, found: &Found) -> Option<Script> {
    let mut script = script.clone();
    script.steps.truncate(found.at + 1);
    let differs = |result: io::Result<Option<Played>>| {
        let again = result.ok().flatten().and_then(|played| played.found);
        again.is_some_and(|again| again.is_like(found))
    };
    if !play_all(&vec![script.clone(); AGAIN]).into_iter().all(differs) {
        return None;
    }
    let mut chunk = script.steps.len().div_ceil(2);
    while chunk > 0 {
        let without = |at: usize| {
            let mut shorter = script.clone();
            shorter.steps.drain(at..(at + chunk).min(script.steps.len()));
            shorter
        };
        let candidates: Vec<Script> = (0..script.steps.len()).step_by(chunk).map(without).collect();
        let results = play_all(&candidates);
        let mut candidates = candidates.into_iter().zip(results);
        match candidates.find_map(|(shorter, result)| differs(result).then_some(shorter)) {
            Some(shorter) => {
                script = shorter;
                chunk = chunk.min(script.steps.len().div_ceil(2).max(1));
            }
            None => chunk /= 2,
        }
    }
    Some(script)
}
