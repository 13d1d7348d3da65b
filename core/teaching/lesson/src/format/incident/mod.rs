//! The `incident` block: a symptom with a hidden cause, for the learner to find and repair.
//!
//! An incident is a lesson whose only live block is this one. The prose after the block becomes its
//! debrief. A seed selects one of the lesson's variants, which moves the fault to other nodes.
//! [`crate::incident`] plays it.

mod causes;
mod flaw;
mod read;
mod tools;

use hashslot_base::SimDuration;
use hashslot_diagnosis::survival::Demand;
use hashslot_sim::step::{Line, Port, Step};
use serde::{Deserialize, Serialize};

use super::diagnostic::Diagnostics;
use super::{
    Block, Diagnostic, ExpectedLine, GoalCondition, Lesson, LessonStep, Markdown, Staging,
};
pub use causes::Causes;
pub use flaw::IncidentFlaw;
pub(super) use read::{KEY_NAMES, read};
pub use tools::refusal;

/// An `incident` block: a troubleshooting exercise with a hidden fault to find and repair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Incident {
    /// The 1-based line number of the opening fence.
    pub line: usize,
    /// The symptom, as the application's users would report it.
    pub symptom: Markdown,
    /// The hidden steps that lead to the symptom.
    pub faults: Vec<LessonStep>,
    /// The background commands (`every:` lines) that clients repeat during the incident.
    pub recurring: Vec<Recurring>,
    /// The nodes that cannot be started again.
    pub gone: Vec<Port>,
    /// The requirements for a repair.
    pub wanted: Vec<Requirement>,
    /// The keys (`keep:`) whose values, written by the `fault:` steps, a repair must preserve.
    pub kept: Vec<String>,
    /// Hints, revealed one at a time.
    pub hints: Vec<Markdown>,
    /// The lines of the reference solution.
    pub solution: Vec<SolutionLine>,
    /// The explanation shown when the incident ends: the prose after the `incident` block.
    pub debrief: Markdown,
    /// The options of the root-cause question asked at the end, if the incident has one.
    pub causes: Option<Causes>,
}

/// An `every:` line: a command that a named client repeats.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recurring {
    /// The time between two commands.
    pub period: SimDuration,
    /// The command that is sent once per `period`.
    pub step: Step,
}

/// A condition that the repaired cluster must meet: one `when:` line of an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Requirement {
    /// The 1-based line number.
    pub line: usize,
    /// The kind of requirement.
    pub kind: RequirementKind,
}

/// A property that the repaired cluster must have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum RequirementKind {
    /// The command `step`, sent on a copy of the run, prints `output`.
    Answer { step: Step, output: Vec<ExpectedLine> },
    /// The cluster would survive the given node, machine or zone failures.
    Survives(Demand),
    /// All running nodes agree on the cluster's configuration.
    Settled,
    /// A state or a count, as in a goal.
    Holds(GoalCondition),
}

/// A `solution:` line of an incident. Unlike in a goal, it may be a query such as `$ log`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SolutionLine {
    /// The 1-based line number.
    pub line: usize,
    /// The step or query.
    pub action: Line,
}

impl Lesson {
    /// The `incident` block, if this lesson is an incident.
    pub fn incident(&self) -> Option<&Incident> {
        match self.blocks.last()? {
            Block::Incident(incident) => Some(incident),
            _ => None,
        }
    }

    /// Returns variant number `seed % variant_count` of this incident, with `seed` added to the
    /// simulation's RNG seed.
    ///
    /// # Errors
    ///
    /// The diagnostics of that variant, if it does not parse.
    pub fn incident_with_seed(&self, seed: u64) -> Result<Lesson, Vec<Diagnostic>> {
        let mut lesson = match (seed % self.variant_count() as u64) as usize {
            0 => self.clone(),
            row => Lesson::parse(&self.file, &self.variant(row))?,
        };
        lesson.front.version = self.front.version;
        lesson.front.cluster.seed = self.front.cluster.seed.wrapping_add(seed);
        Ok(lesson)
    }

    /// Returns a spoiler-free copy of an incident, with only its title, introduction and symptom.
    /// `None` if the lesson is not an incident.
    #[doc(hidden)]
    pub fn incident_cover(&self) -> Option<Lesson> {
        let Incident { line, symptom, .. } = self.incident()?;
        let cover = Incident { line: *line, symptom: symptom.clone(), ..Incident::default() };
        let prose = self.blocks.iter().filter(|block| block.is_text()).cloned();
        let mut front = self.front.clone();
        front.staging = Staging { names: front.staging.names, ..Staging::default() };
        front.broken_rule = None;
        front.misconception.clear();
        front.config.clear();
        front.variants.clear();
        front.needs.clear();
        let blocks = prose.chain([Block::Incident(Box::new(cover))]).collect();
        Some(Lesson { file: self.file.clone(), source: String::new(), front, blocks })
    }
}

/// Moves the prose after an `incident` block into the incident's `debrief`, and reports any other
/// interactive block as an error. Does nothing if `blocks` has no incident.
pub(super) fn take_debrief(blocks: &mut Vec<Block>, diagnostics: &mut Diagnostics) {
    let Some(at) = blocks.iter().position(|block| matches!(block, Block::Incident(_))) else {
        return;
    };
    for (index, block) in blocks.iter().enumerate() {
        if index != at && !matches!(block, Block::Prose(_)) {
            let help = "write its steps as `fault:` lines, or move it to another lesson";
            diagnostics.add_line(block.line(), "an incident has no other live block", help);
        }
    }
    if let [Block::Incident(incident), Block::Prose(prose), ..] = &mut blocks[at..] {
        incident.debrief = std::mem::take(&mut prose.text);
    }
    blocks.truncate(at + 1);
}
