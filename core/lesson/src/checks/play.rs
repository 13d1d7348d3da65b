//! The mistakes that only playing a lesson finds, as diagnostics.

use crate::Player;
use crate::format::{Diagnostic, Finding, Lesson};

impl Lesson {
    /// Tests the lesson. Returns its mistakes, or else those of its first variant that has any.
    /// Unless the test is strict, a reworded explanation is no mistake.
    pub fn mistakes(&self, is_strict: bool) -> Vec<Diagnostic> {
        let own = self.own_mistakes(is_strict);
        if own.is_empty() { self.mistakes_of_variants(is_strict) } else { own }
    }

    /// Tests the variants after the first, which is the lesson as written. Returns the mistakes of
    /// the first that has any.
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
        self.mistakes_among(Player::test(self.clone().into()).findings(), is_strict)
    }
}
