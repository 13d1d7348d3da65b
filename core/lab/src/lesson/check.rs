//! The mistakes that only playing a lesson finds, as diagnostics.

use hashslot_sim::Session;

use super::diagnostic::Diagnostics;
use super::{Diagnostic, Finding, FrontMatter, Lesson};
use crate::{Player, setup_of};

/// A cluster forms if its latency is below this, and its node timeout this many times as long.
const SAFE_LATENCY_MS: u64 = 100;
const SAFE_RATIO: u64 = 20;

/// Reports a cluster that does not form. Only a doubtful one is tried, since that takes time.
pub(super) fn formation(front: &FrontMatter, diagnostics: &mut Diagnostics) {
    let setup = setup_of(front);
    let latency = setup.delay.latency.millis() + 1;
    let is_safe =
        latency <= SAFE_LATENCY_MS && latency * SAFE_RATIO <= setup.config.node_timeout_ms;
    if !is_safe && Session::try_new(setup).is_none() {
        let is_stage = |line: &&str| line.starts_with("cluster") || line.starts_with("sentinel");
        let line = diagnostics.lines().iter().position(is_stage).unwrap_or(0) + 1;
        let help = "a message must arrive well within the node timeout";
        diagnostics.add_line(line, "the cluster of this lesson does not form", help);
    }
}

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
            let mut found = variant.map_or_else(|found| found, |it| it.own_mistakes(is_strict));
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
