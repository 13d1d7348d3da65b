//! Incidents: a symptom, a hidden cause, and only the tools of real life.
//!
//! The hidden steps and the learner's steps form one run, on the lesson's main branch. Nothing can
//! be undone while the incident is open, and the lab answers no request that would show more than
//! the learner has found out. Afterwards it is an ordinary finished lesson, until the learner
//! reopens it to improve the repair.
//!
//! | module | job |
//! |---|---|
//! | `run` | plays the hidden steps, the recurring commands and the learner's lines |
//! | `start` | the state in which the learner begins, and the reference solution |
//! | `written` | the acknowledged writes, and which of them are missing |
//! | `knowledge`, `replies` | what the replies have shown about each node |
//! | `surprise`, `signs` | which of that a healthy cluster would not show |
//! | `checks`, `next_failure` | whether it works again and will last, tried on copies of the run |
//! | `harm` | the damage that such a trial finds, and its wording |
//! | `settings` | the settings that the learner has left in a bad state |
//! | `verdict` | the result, and its wording |
//! | `cause` | the question for the cause, before the debrief |
//! | `attempt` | one learner's progress |
//! | `validation` | the test of an incident |

mod attempt;
mod cause;
mod checks;
mod harm;
mod knowledge;
mod next_failure;
mod replies;
mod run;
mod settings;
mod signs;
mod start;
mod surprise;
mod validation;
mod verdict;
mod written;

use hashslot_base::SimDuration;
use hashslot_message::translatable;
use hashslot_view::Layers;
use serde::{Deserialize, Serialize};

use crate::StepRecord;
use crate::format::Markdown;
pub use attempt::{Attempt, name_the_cause};
pub use cause::{CauseQuestion, NamedCause};
pub use checks::{CheckResult, IncidentCheck};
pub(crate) use knowledge::Knowledge;
pub use knowledge::{Contact, KnownNode, Seen};
pub use next_failure::{NextFailure, TriedFailure};
pub use settings::{SettingFlaw, SettingFlawKind};
pub use surprise::Surprise;
pub(crate) use validation::flaws;
pub use verdict::{Verdict, VerdictRow};

/// Help for the commands commonly used in an incident, as `(example, description)`.
pub const TOOLS: &[(&str, &str)] = &[
    (
        "7000> CLUSTER NODES",
        translatable!("sends any command to one node: also INFO, SLOWLOG, CLIENT or ACL"),
    ),
    (
        "7000> CONFIG GET *",
        translatable!("shows its settings; CONFIG SET changes one, CONFIG REWRITE saves"),
    ),
    ("> GET key", translatable!("sends a command as redis-cli -c does")),
    ("redis-cli --cluster check 127.0.0.1:7000", translatable!("runs redis-cli")),
    ("$ log 7000", translatable!("shows the log of a node")),
    ("$ run 10s", translatable!("lets time pass")),
    ("$ terminate 7000", translatable!("stops a node")),
    ("$ restart 7000", translatable!("starts a stopped node")),
    ("$ add node 7006", translatable!("starts an empty node")),
    (
        "$ client app aware via 7000",
        translatable!("starts a program, or starts it again with other settings"),
    ),
    ("$ open 7000", translatable!("opens the ports of a node in its firewall")),
    ("$ heal 7000 <-> 7001", translatable!("has the link between two nodes repaired")),
    ("$ disk 7000 free", translatable!("makes room on the disk of a node")),
];

/// A learner's action in an incident, other than a typed line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum IncidentRequest {
    /// Shows one more hint.
    Hint,
    /// Declares the incident repaired, which runs its checks. If a check fails, the attempt
    /// continues.
    Declare,
    /// Ends the incident unsolved.
    GiveUp,
    /// Begins a new attempt with `seed`. Seed 0 is the text as written.
    Start { seed: u32 },
    /// After the end, plays the reference solution on a new branch.
    PlaySolution,
    /// Like `Declare`, but asks the root-cause question, if any, before revealing the explanation.
    DeclareThenAsk,
    /// Like `GiveUp`, but asks the root-cause question, if any, before revealing the explanation.
    GiveUpThenAsk,
    /// Answers the root-cause question with the 0-based `option`; `None` skips the question.
    NameCause { option: Option<usize> },
    /// Reopens a solved incident, so that the repair can be changed and checked again. `GiveUp`
    /// then returns to the last verdict.
    Improve,
}

/// The state of an incident, for display.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct IncidentState {
    /// The seed of this attempt.
    pub seed: u32,
    /// The symptom, as the application's users would report it.
    pub symptom: Markdown,
    /// The hints that the learner has asked for.
    pub hints: Vec<Markdown>,
    /// The number of hints not yet revealed.
    pub hints_left: usize,
    /// The requirements for a repair, with their results from the last `Declare` request.
    pub checks: Vec<IncidentCheck>,
    /// The number of times that the learner has declared the incident repaired.
    pub declarations: u32,
    /// The number of steps and queries that the learner has typed.
    pub steps: u32,
    /// The simulated time from the start of the attempt to the learner's last command.
    pub took: SimDuration,
    /// The learner's last lines with their output, oldest first.
    pub transcript: Vec<Typed>,
    /// The learner's knowledge about each node, sorted by port.
    pub nodes: Vec<KnownNode>,
    /// The explanation at the end; `None` while the incident is open.
    pub debrief: Option<Debrief>,
    /// The pending root-cause question, to answer or skip before `debrief` is revealed.
    pub question: Option<CauseQuestion>,
    /// The last verdict, while the learner improves the repair.
    pub earlier: Option<Verdict>,
    /// The named clients that the checks or the learner have used.
    pub programs: Vec<String>,
}

/// A line that the learner typed, and its output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Typed {
    /// The step or query.
    pub line: String,
    /// The output of `line`.
    pub printed: Vec<String>,
}

/// The hidden steps, solution and verdict that an incident reveals when it has ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Debrief {
    /// Whether the incident was repaired, and at what cost in data and time.
    pub verdict: Verdict,
    /// The `fault:` steps that caused the incident, with their output.
    pub faults: Vec<StepRecord>,
    /// The background commands repeated during the incident, such as `every 5s: report> KEYS *`.
    pub recurring: Vec<String>,
    /// The time at which the learner began, since the cluster was formed.
    pub began: SimDuration,
    /// The time to seek to for the cluster as the learner found it.
    #[serde(default)]
    pub untouched: SimDuration,
    /// The lines of the reference solution.
    pub solution: Vec<String>,
    /// The author's explanation: the prose after the `incident` block.
    pub text: Markdown,
    /// The common false belief that the incident corrects: `misconception:` in the front matter.
    pub misconception: String,
    /// The layers of the cluster diagram to enable when the incident is explained.
    pub layers: Layers,
}

impl IncidentState {
    /// Whether the cause is still hidden: the attempt or its root-cause question is not finished.
    pub fn is_open(&self) -> bool {
        self.debrief.is_none()
    }

    /// The last verdict that the learner has seen.
    pub fn verdict(&self) -> Option<&Verdict> {
        self.debrief.as_ref().map(|debrief| &debrief.verdict).or(self.earlier.as_ref())
    }

    /// Whether the learner has repaired the incident or given up.
    pub fn has_ended(&self) -> bool {
        self.debrief.is_some() || self.question.is_some()
    }

    /// Whether the incident has been repaired, even if the learner is improving the repair.
    pub fn is_solved(&self) -> bool {
        self.verdict().is_some_and(|verdict| verdict.is_solved)
            || self.question.as_ref().is_some_and(|question| question.is_solved)
    }
}
