//! The tests of each level in `docs/lessons/levels`, named `levels/FILE::CLAIM`.
//!
//! A run has a mistake if the solution does not finish a task, or if waiting alone does.

use hashslot_core::lab::Player;
use hashslot_core::lesson::{Colour, render_all};
use hashslot_core_tests::seeds;
use libtest_mimic::Trial;

use crate::lessons::{Check, LessonFile, assert_clean, trials_of};

const CHECKS: [Check; 2] =
    [("", plays_as_written), ("::is_won_under_other_seeds_and_not_by_waiting", is_won)];

pub fn trials() -> Vec<Trial> {
    trials_of("levels", &LessonFile::all_in("levels"), &CHECKS)
}

fn plays_as_written(file: &LessonFile) {
    assert_clean(&Player::test(file.parse().into()), "with its own seed");
}

fn is_won(file: &LessonFile) {
    let level = file.parse();
    for seed in 1..=seeds::count_by_tier(1, 20) {
        let player = Player::test_with_seed(&level, seed);
        let mistakes = level.mistakes_among(player.findings(), true);
        assert!(mistakes.is_empty(), "seed {seed}:\n{}", render_all(&mistakes, Colour::Plain));
    }
}
