//! Recordings of runs on real servers. A page says that real Redis agrees only if one shows it.
//!
//! A recording is JSON lines: a header with the server and the initial nodes, then each step with
//! its output. It stays valid while the prose of its lesson changes, up to the first changed step.

use std::ops::Range;

use hashslot_lab::reading::PageId;
use hashslot_lesson::StepRecord;
use hashslot_lesson::format::{BlockTarget, Lesson, Stage, Version};
use hashslot_lesson::run_steps as steps;
use hashslot_sim::step::Line;
use serde::{Deserialize, Serialize};

use crate::texts;

/// The output of real servers for the first steps of a lesson.
#[derive(Debug)]
pub struct Recording {
    header: Header,
    steps: Vec<RecordedStep>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Header {
    /// The name and exact version of the server, as in `Redis 7.0.15`.
    server: String,
    profile: Version,
    nodes: Stage,
}

#[derive(Debug, Serialize, Deserialize)]
struct RecordedStep {
    step: String,
    /// `None` for a step that runs only in the simulator.
    output: Option<Vec<String>>,
}

/// How closely real servers gave the simulator's replies, the closest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Agreement {
    /// Neither side printed anything: the steps worked, and their conditions came true.
    Silent,
    Equal,
    /// Equal except for ids, times and whatever else the lesson matches with wildcards.
    Alike,
}

impl Recording {
    /// Records the first `count` steps of a lesson. `perform` runs a step on the real `server`.
    pub fn record(
        lesson: &Lesson,
        count: usize,
        server: String,
        mut perform: impl FnMut(&Line) -> Vec<String>,
    ) -> Recording {
        let steps = steps::of_lesson(lesson).into_iter().take(count).map(|step| {
            let is_real = step.target == BlockTarget::Anywhere;
            let output = is_real.then(|| step.abridge(&perform(&step.action)));
            RecordedStep { step: step.action.to_string(), output }
        });
        let (profile, nodes) = (lesson.front.version, lesson.front.cluster.clone());
        Recording { header: Header { server, profile, nodes }, steps: steps.collect() }
    }

    /// The name of the file, in `core/tools/pages/recordings`, for the run of a page.
    pub fn file_name(page: &PageId) -> String {
        format!("{}-{}.jsonl", page.collection.folder(), page.name)
    }

    /// The stored recording of a built-in page's run.
    pub fn stored(page: &PageId) -> Option<Recording> {
        let mut lines = texts::recording(&Recording::file_name(page))?.lines();
        let header = serde_json::from_str(lines.next()?).ok()?;
        let steps = lines.map(serde_json::from_str).collect::<Result<_, _>>().ok()?;
        Some(Recording { header, steps })
    }

    /// The contents of the file.
    pub fn to_json_lines(&self) -> String {
        let steps = self.steps.iter().map(serde_json::to_string);
        let lines = [serde_json::to_string(&self.header)].into_iter().chain(steps);
        lines.map(|line| line.expect("a recording is plain data") + "\n").collect()
    }

    pub(crate) fn server(&self) -> &str {
        &self.header.server
    }

    /// Compares the output of the steps in `range` with the `simulated` run. `None` if a reply
    /// differs or is missing, or if other steps led there.
    pub(crate) fn agreement(
        &self,
        lesson: &Lesson,
        simulated: &[StepRecord],
        range: Range<usize>,
    ) -> Option<Agreement> {
        let (real, simulated) = (self.steps.get(..range.end)?, simulated.get(..range.end)?);
        let is_same_run = self.header.nodes == lesson.front.cluster
            && self.header.profile == lesson.front.version
            && real.iter().zip(simulated).all(|(real, simulated)| real.step == simulated.step);
        let steps = steps::of_lesson(lesson);
        let compare = |at: usize| {
            let (ours, theirs) =
                (steps[at].abridge(&simulated[at].printed), real[at].output.as_ref()?);
            match ours == *theirs {
                true if ours.is_empty() => Some(Agreement::Silent),
                true => Some(Agreement::Equal),
                false => steps[at].are_alike(&ours, theirs).then_some(Agreement::Alike),
            }
        };
        range.map(compare).collect::<Option<Vec<_>>>()?.into_iter().max().filter(|_| is_same_run)
    }
}
