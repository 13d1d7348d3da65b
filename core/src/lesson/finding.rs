//! What a run shows to be wrong in a lesson.

use serde::{Deserialize, Serialize};

use crate::words::TextError;
use crate::world::step::{Ask, Line, Port, Step};

use super::diagnostic::{Diagnostic, diagnostic};
use super::expected::{ExpectedLine, Ids, Order, Pattern, matches, trimmed};
use super::{Exchange, Lesson};

/// A place where the run and the lesson disagree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Finding {
    /// A step of a `lab` printed something else.
    Output(Mismatch),
    /// No option of a prediction matches what the step in `line` printed.
    NoOption { line: usize, got: Vec<String> },
    /// Two options match; the lines of both.
    TwoOptions { first: usize, second: usize, got: Vec<String> },
    /// The option that matches carries a rule that forbids it.
    Forbidden { option: usize, got: Vec<String> },
    /// After its counter-run the option is not what the step prints. `line` is that of the last
    /// `counter:`.
    Counter { line: usize, got: Vec<String> },
    /// A goal is not what it promises.
    Goal { line: usize, flaw: Flaw },
    /// The option that matches names another slot than the redirect that was printed.
    OtherSlot { option: usize, got: Vec<String> },
    /// A counter-run does not make its option right, and its step in `line` printed this error.
    CounterError { line: usize, error: String },
}

/// What can be wrong with a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Flaw {
    /// It is reached by waiting.
    Idle,
    /// A step of the solution was refused.
    Refused(String),
    /// After the solution, a condition is not true.
    Missed,
    /// The solution has reached the goal before this step.
    Needless,
    /// The solution follows redirects, and each costs one more step.
    Redirected,
    /// There is a solution that costs less.
    Cheaper(Vec<String>),
    /// The search for one ended after so many runs, and there are more.
    Unproven(usize),
}

impl Flaw {
    /// What is wrong, and what to do.
    fn words(&self) -> (&'static str, String) {
        match self {
            Flaw::Idle => {
                let help = "add a condition that is not true by itself";
                ("this goal is reached by waiting", help.to_owned())
            }
            Flaw::Refused(hint) => ("this step of the solution was refused", hint.clone()),
            Flaw::Missed => {
                let help = "all conditions must be true at one moment; does it need `run`?";
                ("the solution does not make this true", help.to_owned())
            }
            Flaw::Needless => {
                let help = "remove this step, and all after it";
                ("the goal is reached before this step", help.to_owned())
            }
            Flaw::Redirected => {
                let help = "each redirect counts as one more step: ask the right node";
                ("the solution follows redirects", help.to_owned())
            }
            Flaw::Cheaper(steps) => {
                let help = format!("make it the solution:\n{}", steps.join("\n"));
                ("a cheaper solution reaches this goal", help)
            }
            Flaw::Unproven(tries) => {
                let help = format!(
                    "{tries} runs found none, but there are more: allow fewer tools or fewer steps"
                );
                ("it is not certain that no cheaper solution reaches this goal", help)
            }
        }
    }
}

/// A step whose output is not as expected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mismatch {
    /// The line of the step, from 1.
    pub line: usize,
    pub action: Line,
    pub order: Order,
    pub expected: Vec<ExpectedLine>,
    /// Without trailing blank lines.
    pub got: Vec<String>,
}

impl Mismatch {
    /// The mismatch, if the output is not as expected.
    pub fn find(exchange: &Exchange, got: &[String], ids: &mut Ids) -> Option<Mismatch> {
        let is_match = matches(&exchange.expected, got, exchange.order, ids);
        (!is_match).then(|| Mismatch {
            line: exchange.line,
            action: exchange.action.clone(),
            order: exchange.order,
            expected: exchange.expected.clone(),
            got: trimmed(got).to_vec(),
        })
    }

    /// The line of the first difference: an expected line that does not come, or the step itself.
    fn place(&self) -> usize {
        for (index, expected) in self.expected.iter().enumerate() {
            if expected.pattern == Pattern::Lines {
                return self.line;
            }
            let got = self.got.get(index).map_or(&[][..], std::slice::from_ref);
            let expected_line = std::slice::from_ref(expected);
            if !matches(expected_line, got, self.order, &mut Ids::default()) {
                return expected.line;
            }
        }
        self.line
    }
}

impl Finding {
    /// Whether only the sentences of `$ why`, `$ events` or `$ facts` differ. Any release may
    /// reword them, so only a strict test fails.
    pub fn is_wording(&self) -> bool {
        let Finding::Output(Mismatch { action: Line::Ask(ask), got, .. }) = self else {
            return false;
        };
        matches!(ask, Ask::Why(_) | Ask::Events { .. } | Ask::Facts(_))
            && !got.iter().any(|line| line.starts_with("(refused) "))
    }

    /// The finding as a mistake of the lesson, with its place. Reads the whole source: for many
    /// findings, use [`Finding::diagnostic_in`].
    pub fn diagnostic(&self, lesson: &Lesson) -> Diagnostic {
        self.diagnostic_in(&lesson.file, &lesson.source.lines().collect::<Vec<_>>())
    }

    /// The finding as a mistake in the file with these lines.
    pub fn diagnostic_in(&self, file: &str, lines: &[impl AsRef<str>]) -> Diagnostic {
        let (line, message, help) = match self {
            Finding::Output(mismatch) => (
                mismatch.place(),
                format!("`{}` printed something else", mismatch.action),
                shown(&mismatch.got),
            ),
            Finding::NoOption { line, got } => {
                (*line, "no option matches what this step printed".to_owned(), shown(got))
            }
            Finding::TwoOptions { first, second, got } => (
                *second,
                format!("this option matches the run, and so does the one in line {first}"),
                format!("exactly one may match\n{}", shown(got)),
            ),
            Finding::Forbidden { option, got } => (
                *option,
                "the run shows what this option's `never:` forbids".to_owned(),
                shown(got),
            ),
            Finding::OtherSlot { option, got } => {
                (*option, "this redirect names another slot".to_owned(), shown(got))
            }
            Finding::Counter { line, got } => (
                *line,
                "this counter-run does not make its option right".to_owned(),
                format!("after it, the option above should be right\n{}", shown(got)),
            ),
            Finding::CounterError { line, error } => {
                (*line, "this step of the counter-run failed".to_owned(), error.clone())
            }
            Finding::Goal { line, flaw } => {
                let (message, help) = flaw.words();
                (*line, message.to_owned(), help)
            }
        };
        let text = lines.get(line - 1).map_or("", AsRef::as_ref);
        let indent = text.chars().take_while(|c| c.is_whitespace()).count();
        let length = text.trim().chars().count();
        diagnostic(file, text, line, TextError::new(indent + 1, length, message, help))
    }
}

/// The error that a step printed, if any, with advice on a port in the place of a node id.
pub(crate) fn error_of(step: &Step, printed: &[String]) -> Option<String> {
    let is_error = |line: &&String| line.starts_with("(error) ") || line.starts_with("(refused) ");
    let error = printed.iter().find(is_error)?;
    let mut help = format!("got: {error}");
    if let Step::Command { args, .. } = step
        && let Some(port) = error.rsplit(' ').next().and_then(Port::parse)
        && error.contains("node")
        && args.iter().any(|arg| *arg == port.to_string())
    {
        help.push_str(&format!("\nthis command needs the id of the node: write `<id {port}>`"));
    }
    Some(help)
}

/// As many lines of output as a diagnostic shows.
const SHOWN_LINES_MAX: usize = 12;

fn shown(got: &[String]) -> String {
    if got.is_empty() {
        return "it printed nothing".to_owned();
    }
    let mut lines: Vec<String> =
        got.iter().take(SHOWN_LINES_MAX).map(|line| format!("got: {line}")).collect();
    if got.len() > SHOWN_LINES_MAX {
        let more = got.len() - SHOWN_LINES_MAX;
        lines.push(format!("and {more} more {}", if more == 1 { "line" } else { "lines" }));
    }
    lines.join("\n")
}
