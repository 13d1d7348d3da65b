//! The lines of a reply that are shown, and the runs of lines that are folded.

use std::ops::Range;

use hashslot_message::{Message, plural};

use super::Format;
use crate::format::expected::matched_lines;
use crate::format::{Exchange, ExpectedLine, Order, trimmed};

/// The most lines of a reply that is shown whole, whatever its author expects.
const SHORT_MAX: usize = 5;
/// A fold takes a line itself, so a single line is never folded.
const FOLD_MIN: usize = 2;
/// The most lines about moving slots that are shown, even if an author has written them all out.
const WRITTEN_OUT_MAX: usize = 20;
/// The most lines in a row that are shown. The whole reply to INFO has fewer.
const RUN_MAX: usize = 300;
/// The lines that stay at each end of a longer run.
const RUN_END: usize = 8;

/// The output that an author expects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expected {
    /// The patterns of the lines.
    pub lines: Vec<ExpectedLine>,
    /// Whether their order matters.
    pub order: Order,
}

impl Expected {
    /// The expected output of a step in a `lab` block.
    pub fn of(exchange: &Exchange) -> Expected {
        Expected { lines: exchange.expected.clone(), order: exchange.order }
    }
}

/// A part of a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// The line with this index.
    Line(usize),
    /// Lines that are hidden until the reader asks for them.
    Fold(Fold),
}

/// A run of folded lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fold {
    /// The indices of the lines.
    pub lines: Range<usize>,
    /// The format of the lines.
    pub kind: FoldKind,
}

/// The contents of a [`Fold`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FoldKind {
    /// The list of nodes in the check of `redis-cli --cluster`.
    Nodes,
    /// The plan of a reshard.
    Plan,
    /// One line for each slot that a reshard has moved.
    MovedSlots,
    /// Lines that the author has left out, or the middle of a long reply.
    Other,
}

impl Fold {
    /// The text that stands for the lines.
    pub fn summary(&self) -> Message {
        let count = self.lines.len();
        match self.kind {
            FoldKind::Nodes => {
                plural!(count, "the nodes, {count} line", "the nodes, {count} lines")
            }
            FoldKind::Plan => plural!(count, "the plan, {count} line", "the plan, {count} lines"),
            FoldKind::MovedSlots => plural!(count, "{count} more slot", "{count} more slots"),
            FoldKind::Other => plural!(count, "{count} more line", "{count} more lines"),
        }
    }
}

/// Divides a reply into shown lines and folds. It never folds an error or the whole reply.
pub fn outline(format: Format, output: &[String], expected: Option<&Expected>) -> Vec<Part> {
    let output = trimmed(output);
    let mut folded = match format {
        Format::ClusterManager => routine_of_manager(output),
        _ => vec![None; output.len()],
    };

    if let Some(expected) = expected.filter(|_| output.len() > SHORT_MAX) {
        keep_only(&matched_lines(&expected.lines, output, expected.order), &mut folded);
    }
    fold_long_runs(&mut folded);
    for (line, kind) in output.iter().zip(&mut folded) {
        kind.take_if(|_| format.is_error(line));
    }

    // A pipe through grep can leave nothing but routine lines.
    if folded.iter().all(Option::is_some) {
        folded.iter_mut().take(1).for_each(|first| *first = None);
    }
    parts_of(&folded)
}

/// Marks the lines of `redis-cli --cluster` that few readers need.
fn routine_of_manager(output: &[String]) -> Vec<Option<FoldKind>> {
    const NODE_LEADS: [&str; 3] = ["M: ", "S: ", "   "];
    let is_move = |index: Option<usize>| {
        index.and_then(|index| output.get(index)).is_some_and(|it| it.starts_with("Moving slot "))
    };

    let mut is_in_check = false;
    let mut folded = Vec::new();
    for (index, line) in output.iter().enumerate() {
        is_in_check &= NODE_LEADS.iter().any(|lead| line.starts_with(lead));

        // The first and the last move show where the reshard began, and how far it got.
        let is_inner_move = [index.checked_sub(1), Some(index), Some(index + 1)].map(is_move);
        folded.push(if is_in_check {
            Some(FoldKind::Nodes)
        } else if line.starts_with("    Moving slot ") {
            Some(FoldKind::Plan)
        } else {
            (is_inner_move == [true; 3]).then_some(FoldKind::MovedSlots)
        });

        is_in_check |= line.starts_with(">>> Performing Cluster Check");
    }
    folded
}

/// Shows the `wanted` lines, and folds the others. If no line is wanted, nothing changes.
fn keep_only(wanted: &[usize], folded: &mut [Option<FoldKind>]) {
    if wanted.is_empty() {
        return;
    }

    let is_about_slots =
        |kind: &Option<FoldKind>| matches!(kind, Some(FoldKind::Plan | FoldKind::MovedSlots));
    let is_written_out =
        wanted.iter().filter(|&&index| is_about_slots(&folded[index])).count() > WRITTEN_OUT_MAX;
    for (index, kind) in folded.iter_mut().enumerate() {
        if wanted.binary_search(&index).is_err() {
            *kind = Some(FoldKind::Other);
        } else if !(is_written_out && is_about_slots(kind)) {
            *kind = None;
        }
    }
}

fn fold_long_runs(folded: &mut [Option<FoldKind>]) {
    for run in folded.split_mut(Option::is_some).filter(|run| run.len() > RUN_MAX) {
        let end = run.len() - RUN_END;
        run[RUN_END..end].fill(Some(FoldKind::Other));
    }
}

fn parts_of(folded: &[Option<FoldKind>]) -> Vec<Part> {
    let mut parts = Vec::new();
    let mut start = 0;
    for run in folded.chunk_by(PartialEq::eq) {
        let lines = start..start + run.len();
        start = lines.end;
        match run[0].filter(|_| run.len() >= FOLD_MIN) {
            Some(kind) => parts.push(Part::Fold(Fold { lines, kind })),
            None => parts.extend(lines.map(Part::Line)),
        }
    }
    parts
}
