//! The keys `repair:` and `fault:`, with which a task lets the learner repair the design of the
//! experiment above it.
//!
//! Such a task is a table. Each row is a repair, each column is a fault, and the first fault is the
//! learner's own. A row ends at the first fault that it fails.

use hashslot_base::{TextError, narrowed};
use serde::{Deserialize, Serialize};

use super::read::condition;
use super::read_challenge::parse_stage;
use super::{Move, TaskCondition, WrittenMove};
use crate::format::blocks::SourceLine;
use crate::format::diagnostic::Diagnostics;
use crate::format::exercise::whole;
use crate::format::{Markdown, Stage, pointer};

pub const KEY_NAMES: [&str; 2] = ["repair", "fault"];

/// The table has to fit on a phone.
const REPAIRS_MAX: usize = 6;
const FAULTS_MAX: usize = 4;

/// The repairs that a task offers, and the faults that test them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Repairs {
    /// The rows of the table.
    pub options: Vec<Repair>,
    /// Its columns.
    pub faults: Vec<RepairFault>,
}

/// A change to the broken design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Repair {
    /// The 1-based line number of `repair:`.
    pub line: usize,
    /// Its name in the table.
    pub label: Markdown,
    /// The steps and gestures that make the change.
    pub moves: Vec<WrittenMove>,
    /// The author's result for each fault, up to the first that the repair fails.
    pub expected: Vec<Expectation>,
}

/// A `holds:` or `fails:` line of a repair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Expectation {
    /// Its 1-based line number.
    pub line: usize,
    /// Whether the repair withstands the fault.
    pub holds: bool,
    /// The reason, which the learner reads if the run has this result.
    pub reason: Markdown,
}

/// A fault against which each repair is played.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RepairFault {
    /// The 1-based line number of `fault:`.
    pub line: usize,
    /// Its name in the table.
    pub label: Markdown,
    /// A cluster of its own; `None` for the one on which the experiment began.
    pub cluster: Option<Stage>,
    /// The moves before the repair is made.
    pub setup: Vec<WrittenMove>,
    /// The moves of the fault; empty for the learner's own.
    pub moves: Vec<WrittenMove>,
    /// The conditions that a repair must meet, once the cluster is at rest.
    pub wanted: Vec<TaskCondition>,
}

impl Repairs {
    /// The index of the first repair that is meant to withstand all faults.
    pub fn right(&self) -> Option<usize> {
        self.options.iter().position(|repair| self.is_right(repair))
    }

    /// Whether `repair` is meant to withstand all faults.
    pub fn is_right(&self, repair: &Repair) -> bool {
        repair.expected.iter().filter(|expected| expected.holds).count() == self.faults.len()
    }

    /// The author's texts.
    pub fn texts(&self) -> impl Iterator<Item = &Markdown> {
        let of_repairs = self.options.iter().flat_map(|repair| {
            [&repair.label].into_iter().chain(repair.expected.iter().map(|it| &it.reason))
        });
        self.faults.iter().map(|fault| &fault.label).chain(of_repairs)
    }

    pub(super) fn read_value(
        &mut self,
        key: &str,
        row: SourceLine,
        value: &str,
    ) -> Result<(), TextError> {
        let (line, label, moves) = (row.number, Markdown::parse(value), Vec::new());
        if key == "repair" {
            self.options.push(Repair { line, label, moves, expected: Vec::new() });
        } else {
            let (setup, wanted) = (Vec::new(), Vec::new());
            self.faults.push(RepairFault { line, label, cluster: None, setup, moves, wanted });
        }

        if value.is_empty() { Err(whole(value, "this has no label", "write one")) } else { Ok(()) }
    }

    /// Reads an indented line below `key`.
    pub(super) fn read_item(&mut self, key: &str, row: SourceLine) -> Result<(), TextError> {
        let text = row.text.trim();
        let (word, value) = text.split_once([':', '：']).unwrap_or(("", text));
        let (word, value) = (word.to_ascii_lowercase(), value.trim());
        let shifted =
            |error: TextError| error.shifted(text.chars().count() - value.chars().count());

        match (key, self.options.last_mut(), self.faults.last_mut(), word.as_str()) {
            ("repair", Some(repair), _, "holds" | "fails") => {
                let (holds, reason) = (word == "holds", Markdown::parse(value));
                repair.expected.push(Expectation { line: row.number, holds, reason });
            }
            ("repair", Some(repair), ..) => repair.moves.push(written(row, text)?),
            (_, _, Some(fault), "holds") => {
                fault.wanted.push(condition(row, &narrowed(value)).map_err(shifted)?);
            }
            (_, _, Some(fault), "cluster") => {
                fault.cluster = Some(parse_stage(value).map_err(shifted)?);
            }
            (_, _, Some(fault), "setup") => fault.setup.push(written(row, value).map_err(shifted)?),
            (_, _, Some(fault), _) => fault.moves.push(written(row, text)?),
            (_, _, None, _) => {}
        }
        Ok(())
    }

    /// Checks that the table of the task on `line` is complete.
    pub(super) fn check(&self, line: usize, diagnostics: &mut Diagnostics) {
        if !(2..=REPAIRS_MAX).contains(&self.options.len()) {
            let message = format!("this task needs 2 to {REPAIRS_MAX} repairs");
            return diagnostics.add_line(line, message, "write each as `repair: LABEL`");
        }
        if !(1..=FAULTS_MAX).contains(&self.faults.len()) {
            let message = format!("this task needs 1 to {FAULTS_MAX} faults");
            return diagnostics.add_line(line, message, "begin with `fault: Your fault`");
        }

        for (index, fault) in self.faults.iter().enumerate() {
            if let Some((message, help)) = fault.flaw(index == 0) {
                diagnostics.add_line(fault.line, message, help);
            }
        }
        for repair in &self.options {
            if let Some((message, help)) = self.flaw_of(repair) {
                diagnostics.add_line(repair.line, message, help);
            }
            for expected in &repair.expected {
                pointer::check(&expected.reason, expected.line, diagnostics);
            }
        }
        if self.right().is_none() {
            let help = "give one repair a `holds:` line for each fault";
            diagnostics.add_line(line, "no repair withstands all faults", help);
        }
    }

    fn flaw_of(&self, repair: &Repair) -> Option<(&'static str, &'static str)> {
        let failure = repair.expected.iter().position(|expected| !expected.holds);
        let needed = failure.map_or(self.faults.len(), |index| index + 1);

        if repair.moves.is_empty() {
            Some(("this repair changes nothing", "write its steps below it, as in `design redis`"))
        } else if repair.expected.len() != needed || needed > self.faults.len() {
            let help = "write `holds: REASON` for each fault, or up to one `fails: REASON`";
            Some(("the results of this repair do not fit the faults", help))
        } else if repair.expected.iter().any(|expected| expected.reason.nodes.is_empty()) {
            Some(("a result of this repair has no reason", "write one sentence after the colon"))
        } else {
            None
        }
    }
}

impl RepairFault {
    fn flaw(&self, is_first: bool) -> Option<(&'static str, &'static str)> {
        let has_steps = !self.moves.is_empty() || !self.setup.is_empty() || self.cluster.is_some();
        if is_first && has_steps {
            Some(("the first fault is the learner's own", "give it only `holds:` lines"))
        } else if !is_first && self.moves.is_empty() {
            Some(("this fault has no steps", "write them below it, as in `stop 7001`"))
        } else if self.wanted.is_empty() {
            Some(("this fault has no condition", "write it below it, as in `holds: lost = 0`"))
        } else {
            None
        }
    }
}

fn written(row: SourceLine, text: &str) -> Result<WrittenMove, TextError> {
    match Move::parse(text)? {
        what @ (Move::Step(_) | Move::Broadcast(_) | Move::Gesture(_)) => {
            Ok(WrittenMove { line: row.number, what })
        }
        _ => Err(whole(text, "a repair or a fault has no controls", "write a step or a gesture")),
    }
}
