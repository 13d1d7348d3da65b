//! Findings: errors in a lesson that are detected by running it.

use hashslot_base::TextError;
use hashslot_sim::step::{Line, Port, Query, Step};
use serde::{Deserialize, Serialize};

use super::diagnostic::{Diagnostic, diagnostic};
use super::expected::{ExpectedLine, Ids, Order, Pattern, matches, trimmed};
use super::{AssertionFlaw, Exchange, IncidentFlaw, Lesson, RevisitFlaw};
use crate::transcript::{read_refusal, refusal_line};

/// A discrepancy between a lesson and its run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Finding {
    /// A step of a `lab` block printed unexpected output.
    Output(Mismatch),
    /// No option of a prediction matches the output of the step on `line`.
    NoOption { line: usize, got: Vec<String> },
    /// Two options of a prediction match; `first` and `second` are their line numbers.
    TwoOptions { first: usize, second: usize, got: Vec<String> },
    /// The option that matches the output `got` is one that the author marked impossible
    /// (`never:`).
    Forbidden { option: usize, got: Vec<String> },
    /// An option does not match the step's output after the option's `counter:` steps. `line` is
    /// that of the last `counter:`.
    Counter { line: usize, got: Vec<String> },
    /// A goal failed validation.
    Goal { line: usize, flaw: Flaw },
    /// The matching option names a different slot than the printed redirect.
    OtherSlot { option: usize, got: Vec<String> },
    /// An option's `counter:` steps did not make it match, and the step on `line` printed `error`.
    CounterError { line: usize, error: String },
    /// An incident failed validation.
    Incident { line: usize, flaw: IncidentFlaw },
    /// The claim or step on `line` of an `assert:` comment does not hold.
    Assertion { line: usize, flaw: AssertionFlaw },
    /// The task on `line` failed validation.
    Task { line: usize, flaw: TaskFlaw },
    /// The moment or the repair on `line` failed validation, after the moves of `way` had won.
    Revisit { line: usize, way: String, flaw: RevisitFlaw },
}

/// The reason why a task failed validation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TaskFlaw {
    /// The task's conditions hold without any action.
    Idle,
    /// The solution does not finish the task. If a condition is false, a test reports
    /// [`Flaw::Unmet`] instead.
    Missed,
    /// No button or field can send the command of a reply condition.
    Unreachable,
    /// No control of the challenge makes this move.
    NotOffered,
    /// A solution misses a star. For each star: whether it holds, and its number.
    StarMissed([(bool, Option<u64>); 3]),
    /// A wrong way gets all stars.
    WrongWins([(bool, Option<u64>); 3]),
    /// The solution for another victim of a call gets all stars.
    OtherSolutionWins,
    /// Doing nothing gets a star.
    IdleStar([(bool, Option<u64>); 3]),
    /// The solution of an experiment does the same harm to Redis.
    HarmsRedis,
    /// A promise of an experiment is false on Redis. Its number there, if it has one.
    PromiseBroken(Option<u64>),
    /// The cluster would still change by itself when the task begins. This is only a warning.
    Settling,
}

impl TaskFlaw {
    fn message_and_help(self) -> (&'static str, String) {
        let with_stars = |advice: &str, stars: [(bool, Option<u64>); 3]| {
            let rows = stars.into_iter().zip(1..).map(|((is_met, value), number)| {
                let value = value.map(|value| format!(", with {value}")).unwrap_or_default();
                format!("star {number}: {}{value}\n", if is_met { "holds" } else { "missed" })
            });
            rows.collect::<String>() + advice
        };
        match self {
            TaskFlaw::Idle => (
                "this task is done by waiting",
                "add a condition that is not true by itself".into(),
            ),
            TaskFlaw::Settling => (
                "this task begins while the cluster is still settling",
                "the learner would take those changes for the result of their move: wait in a \
                 `lab setup` block above, or write `begins: settling` if that is the point"
                    .into(),
            ),
            TaskFlaw::Missed => (
                "the solution does not finish this task",
                "all conditions must be true after one step; `hashslot run` plays it".into(),
            ),
            TaskFlaw::HarmsRedis => (
                "the solution finishes this task on Redis too",
                "ask for the harm that the rule prevents, or say with `promise:` what Redis does \
                 better; `hide: redis` leaves the comparison out"
                    .into(),
            ),
            TaskFlaw::PromiseBroken(value) => (
                "after the same steps, this is false on Redis",
                match value {
                    Some(value) => format!("Redis has {value}: correct the promise and the text"),
                    None => "correct the promise and the text".into(),
                },
            ),
            TaskFlaw::Unreachable => (
                "no button or field sends this command",
                "write the same words here as in the button or field".into(),
            ),
            TaskFlaw::NotOffered => (
                "no control makes this move",
                "write a gesture, as in `add replica 7001`, or add a `command:` for it".into(),
            ),
            TaskFlaw::StarMissed(stars) => (
                "this solution does not get three stars",
                with_stars("change its moves or the stars; `hashslot run` plays it", stars),
            ),
            TaskFlaw::WrongWins(stars) => (
                "this wrong way gets three stars",
                with_stars("make a star stricter, or list this way under `also:`", stars),
            ),
            TaskFlaw::OtherSolutionWins => (
                "the solution for another victim gets three stars here",
                "choose victims that need different moves, or the learner need not look".into(),
            ),
            TaskFlaw::IdleStar(stars) => (
                "doing nothing gets a star",
                with_stars("give the first star a condition that needs a move", stars),
            ),
        }
    }
}

/// The reason why a goal failed validation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Flaw {
    /// The goal is reached by just waiting.
    Idle,
    /// A step of the solution was rejected, with this hint.
    Refused(String),
    /// A condition is false after the solution has run. A test reports [`Flaw::Unmet`] instead.
    Missed,
    /// The reference solution has a redundant step: the goal is already reached before it.
    /// A test only warns of this.
    Needless,
    /// The reference solution is redirected. No test reports this, since redirects are free.
    Redirected,
    /// These steps are a cheaper solution.
    Cheaper(Vec<String>),
    /// The search for a cheaper solution stopped after this many runs without being exhaustive.
    Unproven(usize),
    /// A condition is false after the solution has run. Holds what the solution printed, and the
    /// value that the condition had.
    Unmet(String),
}

impl Flaw {
    /// Returns the diagnostic's message and help text.
    fn message_and_help(&self) -> (&'static str, String) {
        match self {
            Flaw::Idle => {
                let help = "add a condition that is not true by itself";
                ("this goal is reached by waiting", help.to_owned())
            }
            Flaw::Refused(hint) => ("this step of the solution was refused", hint.clone()),
            Flaw::Missed => {
                let help = "all conditions must be true at one moment";
                ("the solution does not make this true", help.to_owned())
            }
            Flaw::Unmet(details) => ("the solution does not make this true", details.clone()),
            Flaw::Needless => {
                let help = "remove this step, and all after it";
                ("the goal is reached before this step", help.to_owned())
            }
            Flaw::Redirected => {
                let help = "ask the right node";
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
    /// The step's 1-based line number.
    pub line: usize,
    /// The step or query that was run.
    pub action: Line,
    /// Whether the order of the lines matters.
    pub order: Order,
    /// The expected output.
    pub expected: Vec<ExpectedLine>,
    /// The actual output, without trailing blank lines.
    pub got: Vec<String>,
}

impl Mismatch {
    /// Compares `got` with the expected output of `exchange`; `None` if they match.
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

    /// Returns the line to report: the first expected line that differs, or else the step's line.
    fn first_difference(&self) -> usize {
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
    /// Whether only the wording of `$ why`, `$ events` or `$ facts` output differs. Any release may
    /// reword it, so only a strict test fails. The same holds for the lines below the totals of
    /// `$ writes`, if the lesson expects none.
    pub fn is_wording(&self) -> bool {
        let Finding::Output(Mismatch { action: Line::Ask(ask), expected, got, order, .. }) = self
        else {
            return false;
        };
        if *ask == Query::Writes {
            return matches(expected, &got[..got.len().min(1)], *order, &mut Ids::default());
        }

        // A mismatch has only lines. No stored value begins a line of these queries.
        let is_refused = got.iter().any(|line| read_refusal(line).is_some());
        matches!(ask, Query::Why(_) | Query::Events { .. } | Query::Facts(_)) && !is_refused
    }

    /// Converts the finding to a diagnostic. Splits the whole source on each call: for many
    /// findings, use [`Finding::diagnostic_in`].
    pub fn diagnostic(&self, lesson: &Lesson) -> Diagnostic {
        self.diagnostic_in(&lesson.file, &lesson.source.lines().collect::<Vec<_>>())
    }

    /// Converts the finding to a diagnostic for `file`, whose source is `lines`.
    pub fn diagnostic_in(&self, file: &str, lines: &[impl AsRef<str>]) -> Diagnostic {
        let (line, message, help) = match self {
            Finding::Output(mismatch) => (
                mismatch.first_difference(),
                format!("`{}` printed something else", mismatch.action),
                match mismatch.expected.is_empty() {
                    true => format!("{}\n{NO_OUTPUT_HELP}", quote_output(&mismatch.got)),
                    false => quote_output(&mismatch.got),
                },
            ),
            Finding::NoOption { line, got } => {
                (*line, "no option matches what this step printed".to_owned(), quote_output(got))
            }
            Finding::TwoOptions { first, second, got } => (
                *second,
                format!("this option matches the run, and so does the one in line {first}"),
                format!("exactly one may match\n{}", quote_output(got)),
            ),
            Finding::Forbidden { option, got } => (
                *option,
                "the run shows what this option's `never:` forbids".to_owned(),
                quote_output(got),
            ),
            Finding::OtherSlot { option, got } => {
                (*option, "this redirect names another slot".to_owned(), quote_output(got))
            }
            Finding::Counter { line, got } => (
                *line,
                "this counter-run does not make its option right".to_owned(),
                format!("after it, the option above should be right\n{}", quote_output(got)),
            ),
            Finding::CounterError { line, error } => {
                (*line, "this step of the counter-run failed".to_owned(), error.clone())
            }
            Finding::Incident { line, flaw } => {
                let (message, help) = flaw.message_and_help();
                (*line, message, help)
            }
            Finding::Assertion { line, flaw } => {
                let (message, help) = flaw.message_and_help();
                (*line, message, help)
            }
            Finding::Revisit { line, way, flaw } => {
                let (message, help) = flaw.message_and_help(way);
                (*line, message, help)
            }
            Finding::Task { line, flaw } => {
                let (message, help) = flaw.message_and_help();
                (*line, message.to_owned(), help)
            }
            Finding::Goal { line, flaw } => {
                let (message, help) = flaw.message_and_help();
                (*line, message.to_owned(), help)
            }
        };
        let text = lines.get(line - 1).map_or("", AsRef::as_ref);
        let indent = text.chars().take_while(|c| c.is_whitespace()).count();
        let length = text.trim().chars().count();
        diagnostic(file, text, line, TextError::new(indent + 1, length, message, help))
    }
}

/// Like [`error_in`], for a caller that has only the lines, as the runner does.
pub(crate) fn error_of(step: &Step, printed: &[String]) -> Option<String> {
    let refusal = printed.iter().find_map(|line| read_refusal(line));
    error_in(step, printed, refusal)
}

/// Returns help text quoting the error that `step` printed, or else its refusal. Adds a hint if a
/// port was passed in place of a node id.
pub fn error_in(step: &Step, printed: &[String], refusal: Option<&str>) -> Option<String> {
    let error_reply = printed.iter().find(|line| line.starts_with("(error) "));
    let error = error_reply.cloned().or_else(|| refusal.map(refusal_line))?;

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

const NO_OUTPUT_HELP: &str =
    "write the output below the step, or `...` for any output; `hashslot test --update` writes it";

/// The maximum number of output lines quoted in a diagnostic.
const SHOWN_LINES_MAX: usize = 12;

pub(crate) fn quote_output(got: &[String]) -> String {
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
