//! The log of a sandbox: its steps with their output, as a terminal would show them.

use hashslot_base::{SimDuration, Time};
use hashslot_lesson::readable::Format;
use hashslot_sim::session::lines_of;
use hashslot_sim::step::Step;
use hashslot_sim::{EventKind, Trace, World};
use hashslot_view::shortened;
use serde::{Deserialize, Serialize};

use super::real_command::{real_command, starts_cluster_node, with_newer_servers};

/// The maximum number of recent steps shown in the sandbox's log.
const STEPS_MAX: usize = 100;
const LINES_MAX: usize = 3;
/// The length in characters above which an output line is truncated in the log.
const LINE_MAX: usize = 160;

/// A step in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntry {
    /// The time of the step, since the cluster was formed.
    pub elapsed: SimDuration,
    /// The step as a line of a script, with the ids of nodes filled in.
    pub step: String,
    /// The equivalent of the step on a real machine, unless it is a call of redis-cli.
    pub real_command: Option<String>,
    /// The last lines that were printed before the next step.
    pub printed: Vec<String>,
    /// The number of output lines omitted before `printed`.
    pub omitted: usize,
}

/// The steps and output of one branch, indexed incrementally. They outlive trimming of the trace.
#[derive(Default)]
pub struct Log {
    /// The steps with their trace positions and times. Their output is in `lines`.
    steps: Vec<(usize, Time, LogEntry)>,
    lines: Vec<(usize, String)>,
    read: usize,
    /// The format of the last call of redis-cli, which can go on printing while time passes.
    pub call_format: Format,
}

impl Log {
    /// Indexes the new events. `world` is the world at the end of the trace.
    pub fn read(&mut self, world: &World, trace: &Trace) {
        for position in self.read.max(trace.start())..trace.len() {
            let Some(event) = trace.get(position) else { continue };
            if let EventKind::Step(step) = &event.kind {
                if matches!(**step, Step::RedisCli(_) | Step::Answer(_)) {
                    self.call_format = Format::of_step(step);
                }
                let entry = LogEntry {
                    elapsed: event.at.since(world.origin()),
                    step: step.to_string(),
                    real_command: real_command(step, world),
                    printed: Vec::new(),
                    omitted: 0,
                };
                self.steps.push((position, event.at, entry));
            }
            let lines = lines_of(world, event).into_iter().filter(|line| !line.is_empty());
            self.lines.extend(lines.map(|line| (position, shortened(&line, LINE_MAX))));
        }
        self.read = trace.len();
    }

    pub fn last_step_at(&self) -> Option<Time> {
        self.steps.last().map(|(_, at, _)| *at)
    }

    /// Returns the last steps before the trace position `until`, oldest first.
    pub fn entries(&self, until: usize) -> Vec<LogEntry> {
        let steps = &self.steps[..self.steps.partition_point(|(at, ..)| *at < until)];
        let steps = &steps[steps.len().saturating_sub(STEPS_MAX)..];
        let first_line = |position: usize| self.lines.partition_point(|(at, _)| *at < position);
        let ends = steps.iter().skip(1).map(|(at, ..)| *at).chain([until]);
        let entry = |((start, _, entry), end): (&(usize, Time, LogEntry), usize)| {
            let lines = &self.lines[first_line(*start)..first_line(end)];
            let omitted = lines.len().saturating_sub(LINES_MAX);
            let printed = lines[omitted..].iter().map(|(_, line)| line.clone()).collect();
            LogEntry { printed, omitted, ..entry.clone() }
        };
        let mut entries: Vec<LogEntry> = steps.iter().zip(ends).map(entry).collect();
        // Append the hint about Redis 8.12 options only to the first cluster node's start command.
        let mut commands = entries.iter_mut().filter_map(|entry| entry.real_command.as_mut());
        if let Some(first) = commands.find(|command| starts_cluster_node(command)) {
            *first = with_newer_servers(first);
        }
        entries
    }
}
