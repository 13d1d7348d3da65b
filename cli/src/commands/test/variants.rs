//! Tests every variant of a lesson.

use hashslot_core::lab::Player;
use hashslot_core::lesson::{Diagnostic, Lesson};

use super::report::Outcome;

/// Tests all variants except the first, which is the lesson as written. Returns the outcome of the
/// first that fails.
pub fn check(lesson: &Lesson, is_strict: bool) -> Option<Outcome> {
    let failed = (1..lesson.variant_count()).find_map(|row| {
        let mut found = found(lesson, row, is_strict);
        let words = lesson.front.variants[row].join(", ");
        found.iter_mut().for_each(|one| one.message.push_str(&format!(", with {words}")));
        (!found.is_empty()).then_some(found)
    });
    failed.map(Outcome::Failed)
}

fn found(lesson: &Lesson, row: usize, is_strict: bool) -> Vec<Diagnostic> {
    match Lesson::parse(&lesson.file, &lesson.variant(row)) {
        Err(mistakes) => mistakes,
        Ok(variant) => {
            Outcome::of_test(&Player::test(variant.into()), is_strict).findings().to_vec()
        }
    }
}
