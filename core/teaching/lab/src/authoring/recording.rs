//! Converts the steps that an author has run into the steps of a lesson.
//!
//! A script has node ids and spans in which time has passed. A lesson has `<id PORT>` and
//! `$ run until`. So the converted steps are run again on a clone of the session, to record the
//! output that the lesson will really print.

use hashslot_base::{SimDuration, Time};
use hashslot_lesson::transcript::execute;
use hashslot_sim::Session;
use hashslot_sim::session::{Branch, Entry};
use hashslot_sim::step::{ClientName, Line, Step};
use serde::{Deserialize, Serialize};

use super::output::with_id_wildcards;
use super::{changes, spelled};

const SECOND: SimDuration = SimDuration::from_secs(1);

/// A step of a recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedStep {
    /// The step, as a line of a script.
    pub line: String,
    /// The step's output lines.
    pub printed: Vec<String>,
}

/// The read-only queries, such as `$ log`, typed during a recording. A branch's script omits them.
#[derive(Default)]
pub struct Queries(Vec<Asked>);

struct Asked {
    line: Line,
    /// The number of entries in the branch's script when the query was typed.
    entries: usize,
    last: Option<Entry>,
}

impl Queries {
    pub fn add(&mut self, line: Line, branch: &Branch) {
        let script = branch.script();
        self.0.push(Asked { line, entries: script.len(), last: script.last().cloned() });
    }

    /// Returns the queries that were typed when the script of `branch` had length `entries`.
    fn after<'a>(&'a self, entries: usize, branch: &'a Branch) -> impl Iterator<Item = &'a Line> {
        let last = entries.checked_sub(1).and_then(|index| branch.script().get(index));
        // Match a query by the script entry that preceded it. A wait (`Entry::Pass`) may have been
        // extended since, so its time is compared with `<=`.
        let is_here = move |asked: &&Asked| match (asked.last.as_ref(), last) {
            (Some(Entry::Pass(then)), Some(Entry::Pass(now))) => then <= now,
            (then, now) => then == now,
        };
        self.0
            .iter()
            .filter(move |query| query.entries == entries)
            .filter(is_here)
            .map(|query| &query.line)
    }
}

/// The policy for idle time, in which no condition changes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IdleTime {
    Kept,
    /// Idle time is treated as the author's thinking time, and cut to at most a second.
    Shortened,
}

struct Replay {
    session: Session,
    steps: Vec<RecordedStep>,
    /// The simulated time up to which the author's recorded branch has been converted.
    clock: Time,
}

/// Converts the script of `branch`, from index `first`, to lesson steps that run after `start`.
pub fn steps(
    start: Session,
    (branch, first): (&Branch, usize),
    queries: &Queries,
    idle: IdleTime,
) -> Vec<RecordedStep> {
    let script = branch.script();
    let is_cli = |entry: Option<&Entry>| match entry {
        Some(Entry::Step(step)) => matches!(**step, Step::Command { client: ClientName::Cli, .. }),
        _ => false,
    };
    let mut replay = Replay { clock: start.now(), session: start, steps: Vec::new() };
    for index in first..=script.len() {
        queries.after(index, branch).for_each(|query| replay.perform(query));
        match (script.get(index), script.get(index + 1)) {
            (Some(Entry::Step(step)), Some(&Entry::Break(at))) if step.only_waits() => {
                replay.wait_until(at, SimDuration::MAX);
            }
            (Some(Entry::Step(step)), _) => replay.step(step, branch),
            (Some(&Entry::Pass(at)), next) => {
                let is_typing = is_cli(script.get(index.wrapping_sub(1))) && is_cli(next);
                let idle_max = match idle {
                    IdleTime::Kept => SimDuration::MAX,
                    IdleTime::Shortened if is_typing || next.is_none() => SimDuration::ZERO,
                    IdleTime::Shortened if replay.steps.is_empty() => SimDuration::ZERO,
                    IdleTime::Shortened => SECOND,
                };
                replay.wait_until(at, idle_max);
            }
            (Some(&Entry::Break(at)), _) => replay.clock = at,
            (Some(Entry::Outside(..)) | None, _) => {}
        }
    }
    replay.steps
}

impl Replay {
    fn perform(&mut self, line: &Line) {
        let output = execute(&mut self.session, line);
        if output.refusal.is_none() {
            self.steps.push(RecordedStep { line: spelled(line), printed: output.lines });
        }
    }

    fn step(&mut self, step: &Step, original: &Branch) {
        let worlds = [self.session.world(), original.world()];
        let text =
            worlds.iter().fold(step.to_string(), |text, world| with_id_wildcards(&text, world));
        let since = self.session.now();
        self.perform(&Line::parse(&text).unwrap_or_else(|_| Line::Step(step.clone())));
        self.clock = self.clock + self.session.now().since(since);
    }

    /// Records `$ run until` steps for the state changes up to `at` on the original branch, then a
    /// `$ run` for the remaining time, capped at `idle_max`.
    fn wait_until(&mut self, at: Time, idle_max: SimDuration) {
        let span = at.max(self.clock).since(self.clock).min(Step::RUN_MAX);
        let (since, waits) = (self.session.now(), changes::waits(&self.session, span));
        self.clock = at;
        waits.iter().for_each(|wait| self.perform(&Line::Step(wait.clone())));
        let rest = span.saturating_sub(self.session.now().since(since)).min(idle_max).millis();
        let rest = match waits.is_empty() {
            true => (rest + 50) / 100 * 100,
            false if rest < 2_000 => 0,
            false => rest / 1_000 * 1_000,
        };
        if rest > 0 {
            self.perform(&Line::Step(Step::Run(SimDuration::from_millis(rest))));
        }
    }
}
