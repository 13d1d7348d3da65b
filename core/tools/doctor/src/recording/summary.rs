//! All that is kept of a recording: counts, slots and patterns.
//!
//! A link carries the summary as one line of JSON, so its serde names must not change.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_view::Incompatibility;
use serde::{Deserialize, Serialize};

use super::pattern;
use crate::paste::Part;
use crate::report::{KeySlot, RecordingReport, Shares};

const LINE_PREFIX: &str = "MONITOR summary: ";

/// The result of reading the recordings among the inputs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    pub(crate) parts: Vec<Part>,
    pub(super) totals: RecordingReport,
    /// The silent causes come first.
    pub(super) causes: Vec<Cause>,
    pub(super) omitted_causes: usize,
    pub(super) remarks: BTreeSet<Remark>,
}

/// A use of Redis that breaks no rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Remark {
    UsesChannels,
    /// Only in the links of earlier releases. It is a violation now.
    CountsSubscribers,
    LoadsScripts,
    /// A transaction within one slot, which not every cluster client sends as one.
    UsesTransactions,
    UsesWatch,
    ServerClosed,
}

/// The violations that one change would cure.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cause {
    pub requests: u32,
    /// The number of violations of each kind.
    pub kinds: BTreeMap<Incompatibility, u32>,
    pub examples: Vec<Example>,
    pub patterns: Vec<String>,
    /// The name of the library whose keys these seem to be.
    pub library: Option<String>,
    /// The patterns with a hash tag around the id that joins them; empty if no id does.
    pub tagged: Vec<String>,
    /// Whether a name joins the patterns, and not an id.
    #[serde(default)]
    pub is_named: bool,
    pub shares: Option<Shares>,
}

/// One violation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Example {
    pub kind: Incompatibility,
    pub file: String,
    pub line: usize,
    pub command: String,
    pub database: u32,
    /// The pattern of a glob, or of a key whose slot does not matter.
    pub operand: Option<String>,
    /// The first two are in different slots.
    pub keys: Vec<KeySlot>,
}

impl Summary {
    /// The line that stands for the recording in a link. The doctor reads it to the same report.
    pub fn to_line(&self) -> String {
        format!("{LINE_PREFIX}{}\n", serde_json::to_string(self).expect("map keys are names"))
    }

    pub(super) fn is_in(text: &str) -> bool {
        text.contains(LINE_PREFIX)
    }

    pub(super) fn from_line(line: &str) -> Option<Summary> {
        serde_json::from_str(line.strip_prefix(LINE_PREFIX)?).ok()
    }

    /// Removes the names of files, and the namespaces of keys.
    pub(crate) fn anonymize(&mut self) {
        self.parts.iter_mut().for_each(|part| part.file.clear());
        for Cause { examples, patterns, tagged, .. } in &mut self.causes {
            let of_examples = examples.iter_mut().flat_map(|example| {
                example.file.clear();
                example.keys.iter_mut().map(|key| &mut key.pattern).chain(&mut example.operand)
            });
            for text in of_examples.chain(patterns).chain(tagged) {
                *text = pattern::anonymized(text);
            }
        }
    }
}
