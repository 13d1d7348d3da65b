//! Tests a lesson with other seeds, to check that it does not depend on randomness.

use std::sync::Arc;

use hashslot::parallel;
use hashslot_core::lab::Player;
use hashslot_core::lesson::Lesson;

use super::report::Outcome;

/// Returns the lesson's own seed, followed by the `count` smallest other seeds.
pub fn own_and_others(lesson: &Lesson, count: u64) -> Vec<u64> {
    let own = lesson.front.cluster.seed;
    let others = (0..).filter(|&seed| seed != own).take(count as usize);
    std::iter::once(own).chain(others).collect()
}

/// Tests a lesson with each seed, in parallel. On failure, returns the errors of the lowest failing
/// seed and lists all failing seeds.
pub fn play(lesson: &Arc<Lesson>, seeds: &[u64], is_strict: bool) -> Outcome {
    let play =
        |&seed: &u64| (seed, Outcome::of_test(&Player::test_with_seed(lesson, seed), is_strict));
    let (mut failed, passed): (Vec<_>, Vec<_>) = parallel::map(seeds, parallel::processors(), play)
        .into_iter()
        .partition(|(_, it)| !it.findings().is_empty());
    failed.sort_by_key(|(seed, _)| *seed);
    let which: Vec<String> = failed.iter().map(|(seed, _)| seed.to_string()).collect();
    let Some((first, outcome)) = failed.first() else {
        let own = passed.into_iter().find(|(seed, _)| seeds.first() == Some(seed));
        return own.map_or(Outcome::Passed(Vec::new()), |(_, outcome)| outcome);
    };
    let mut found = outcome.findings().to_vec();
    for one in &mut found {
        one.message.push_str(&format!(", with seed {first}"));
    }
    if let (Some(last), true) = (found.last_mut(), seeds.len() > 1) {
        let count = seeds.len();
        last.help.push_str(&format!("\nof {count} seeds, these fail: {}", which.join(" ")));
    }
    Outcome::Failed(found)
}
