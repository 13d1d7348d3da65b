//! Runs a lesson as a test, and converts the failures to diagnostics.

use crate::Player;
use crate::format::{Diagnostic, Finding, Lesson};

impl Lesson {
    /// Runs the lesson as a test. Returns its errors, or else those of its first failing variant.
    /// Changed wording in the output of queries such as `$ why` is an error only if `is_strict`.
    pub fn mistakes(&self, is_strict: bool) -> Vec<Diagnostic> {
        let own = self.own_mistakes(is_strict);
        if own.is_empty() { self.mistakes_of_variants(is_strict) } else { own }
    }

    /// Tests each variant except variant 0, the lesson as written. Returns the errors of the first
    /// variant that fails.
    pub fn mistakes_of_variants(&self, is_strict: bool) -> Vec<Diagnostic> {
        let test = |row: usize| {
            let variant = Lesson::parse(&self.file, &self.variant(row));
            let mut found =
                variant.map_or_else(|found| found, |lesson| lesson.own_mistakes(is_strict));
            let words = self.front.variants[row].join(", ");
            found.iter_mut().for_each(|one| one.message.push_str(&format!(", with {words}")));
            found
        };
        (1..self.variant_count()).map(test).find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// Returns the diagnostics of those `findings` that fail a test.
    pub fn mistakes_among(&self, findings: &[Finding], is_strict: bool) -> Vec<Diagnostic> {
        let lines: Vec<&str> = self.source.lines().collect();
        let errors = findings.iter().filter(|finding| is_strict || !finding.is_wording());
        errors.map(|finding| finding.diagnostic_in(&self.file, &lines)).collect()
    }

    fn own_mistakes(&self, is_strict: bool) -> Vec<Diagnostic> {
        Player::test(self.clone().into()).mistakes(is_strict)
    }
}
