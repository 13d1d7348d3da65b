//! Renders a comparison report as terminal text.

use std::collections::BTreeSet;
use std::fmt::Write;

use super::{Difference, Outcome, Report, SkippedStep};
use crate::plural::counted;
use crate::real::diff::Kind;
use crate::terminal::sanitize;

/// Maximum number of differences listed after the first.
const OTHERS_MAX: usize = 8;

/// Styling functions for report text; each returns its input with colour applied.
pub struct Paint<'a> {
    pub good: &'a dyn Fn(&str) -> String,
    pub bad: &'a dyn Fn(&str) -> String,
    pub strong: &'a dyn Fn(&str) -> String,
    pub dim: &'a dyn Fn(&str) -> String,
}

impl Report {
    /// Returns the outcome as one word: `equal`, `different` or `incomplete`.
    pub fn word(&self) -> &'static str {
        match self.outcome {
            Outcome::Equal => "equal",
            Outcome::Different => "different",
            Outcome::Incomplete => "incomplete",
        }
    }

    /// Renders the report as text without colours.
    pub fn plain(&self) -> String {
        let as_it_is = |text: &str| text.to_owned();
        let paint = Paint { good: &as_it_is, bad: &as_it_is, strong: &as_it_is, dim: &as_it_is };
        self.text(&paint)
    }

    pub fn text(&self, paint: &Paint) -> String {
        let mut out = String::new();
        let word = match self.outcome {
            Outcome::Equal => (paint.good)(self.word()),
            Outcome::Different | Outcome::Incomplete => (paint.bad)(self.word()),
        };
        let (target, version) = (&self.against.target, &self.against.version);
        let pace = format!("node-timeout {} ms", self.node_timeout_ms);
        let target = format!("{target} ({})", format!("{} {version}", self.server).trim_end());
        let about = match self.seeds {
            0 => format!("not played on {target}; nothing was started or changed"),
            seeds => {
                format!("{} lines on {target}, {pace}, compared with {seeds} seeds", self.steps)
            }
        };
        put(&mut out, &format!("{word}  {}", self.lesson));
        put(&mut out, &(paint.dim)(&format!("  {about}")));
        for warning in &self.against.warnings {
            put(&mut out, &format!("  warning: {warning}"));
        }
        out.push_str(&SkippedStep::list("not done: ", &self.not_done));
        if let Some(first) = self.first() {
            put(&mut out, &(paint.strong)("  The first difference"));
            self.difference(&mut out, first, paint);
        }
        self.others(&mut out);
        if !self.differences.is_empty()
            && self.differences.iter().all(|one| one.kind != Kind::Reply)
        {
            put(
                &mut out,
                "  Every reply was equal. A busy machine can change times, logs and views.",
            );
        }
        for (count, one) in self.explanations() {
            let what = counted(count, "difference", "differences");
            let place = format!("{}, {}", place_of(one), one.place);
            put(&mut out, &format!("  explained: {what}, the first in {place}"));
            put(&mut out, &format!("    target: {}", one.observed));
            put(&mut out, &format!("    by: {}", rule_of(one)));
        }
        if self.outcome != Outcome::Equal && self.seeds > 0 {
            put(&mut out, &format!("  again: {}", self.again));
        }
        out
    }

    /// Returns, for each explaining rule, the number of differences it explains and the first of
    /// them.
    fn explanations(&self) -> Vec<(usize, &Difference)> {
        let mut found: Vec<(usize, &Difference)> = Vec::new();
        for one in &self.explained {
            match found.iter_mut().find(|(_, first)| first.rule == one.rule) {
                Some((count, _)) => *count += 1,
                None => found.push((1, one)),
            }
        }
        found
    }

    fn difference(&self, out: &mut String, one: &Difference, paint: &Paint) {
        put(out, &format!("    {}: {}", place_of(one), one.action));
        let time = one.at_ms.map(|ms| format!(", {ms} ms after the first line of the step"));
        put(out, &format!("    {}{}", one.place, time.unwrap_or_default()));
        let (expected, observed) = one.readable();
        for expected in expected {
            put_block(out, "simulator: ", expected, paint.good);
        }
        put_block(out, "target:    ", observed, paint.bad);
        put(out, &format!("    likely rule: {}", rule_of(one)));
    }

    fn others(&self, out: &mut String) {
        let others = self.differences.len().saturating_sub(1);
        if others == 0 {
            return;
        }
        put(out, &format!("  {others} more, perhaps caused by the first:"));
        for one in self.differences.iter().skip(1).take(OTHERS_MAX) {
            let (expected, observed) = one.readable();
            let observed = observed.lines().next().unwrap_or_default();
            let expected = expected.first().map_or("", |text| text.lines().next().unwrap_or(""));
            let sides = format!("target {observed}; simulator {expected}");
            put(out, &format!("    {}: {}: {sides}", place_of(one), one.place));
        }
        if others > OTHERS_MAX {
            put(out, "    ... (all of them: --report json)");
        }
    }
}

impl SkippedStep {
    /// Lists each reason once, with the first step that it concerns and the lines of the others.
    #[doc(hidden)]
    pub fn list(lead: &str, steps: &[SkippedStep]) -> String {
        let (mut out, mut listed) = (String::new(), BTreeSet::new());
        for first in steps.iter().filter(|step| listed.insert(&step.why)) {
            let others = steps.iter().filter(|step| step.why == first.why).skip(1);
            let lines: Vec<String> = others.map(|step| step.line.to_string()).collect();
            let also = match lines.len() {
                0 => String::new(),
                1..=OTHERS_MAX => format!("  (also {})", lines.join(", ")),
                count => format!("  (and {count} more)"),
            };
            let place =
                if first.line == 0 { String::new() } else { format!("line {}: ", first.line) };
            put(&mut out, &sanitize(&format!("  {lead}{place}{}{also}", first.action)));
            put_block(&mut out, "", &first.why, &sanitize);
        }
        out
    }
}

/// Formats the position of a difference in the lesson.
pub(super) fn place_of(one: &Difference) -> String {
    match one.line {
        0 => "after the last line".to_owned(),
        line => format!("line {line}"),
    }
}

/// Formats the reference to a difference's rule in `tests/EVIDENCE.md`.
pub(super) fn rule_of(one: &Difference) -> String {
    format!("tests/EVIDENCE.md, {}: \"{} ...\"", one.rule.section, one.rule.row)
}

fn put(out: &mut String, line: &str) {
    writeln!(out, "{line}").expect("a string takes all");
}

fn put_block(out: &mut String, lead: &str, text: &str, paint: &dyn Fn(&str) -> String) {
    for (index, line) in text.lines().enumerate() {
        let lead = if index == 0 { lead.to_owned() } else { " ".repeat(lead.len()) };
        put(out, &format!("    {lead}{}", paint(line)));
    }
}
