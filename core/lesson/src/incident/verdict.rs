//! The verdict on an incident that has ended, and its wording.

use hashslot_base::SimDuration;
use hashslot_message::compat::counted;
use serde::{Deserialize, Serialize};

use super::cause::NamedCause;
use super::checks::Assessment;
use super::next_failure::{self, NextFailure, TriedFailure};
use super::settings::{self, SettingFlaw};
use super::start::Start;
use super::written::describe_loss;

/// How an incident went.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Verdict {
    /// Whether it has ended with a declaration that passed; otherwise the learner gave up.
    pub is_solved: bool,
    /// Whether each `when:` line holds.
    pub serves: bool,
    /// The keys of the hidden steps whose acknowledged value is missing, quoted if necessary.
    pub lost_keys: Vec<String>,
    /// The number of acknowledged writes of the workload that are lost.
    pub lost_workload_writes: u64,
    /// The simulated time that the learner took.
    pub took: SimDuration,
    /// The number of the learner's lines.
    pub steps: u32,
    /// The number of hints used.
    pub hints: u32,
    /// The result of the failures in `tried`.
    pub next_failure: NextFailure,
    /// The failures that were played, in order. They end with the first that it does not survive.
    pub tried: Vec<TriedFailure>,
    /// The size of the data of `$ data` that is lost.
    pub lost_bytes: u64,
    /// The settings that the learner has left in a bad state.
    pub settings: Vec<SettingFlaw>,
    /// The cause that the learner has named; `None` if the question was not asked.
    pub cause: Option<NamedCause>,
}

/// What a learner has spent on an incident.
#[derive(Clone, Copy, Debug, Default)]
pub struct Effort {
    pub took: SimDuration,
    pub steps: u32,
    pub hints: u32,
}

impl Verdict {
    /// Returns the verdict on a learner who gives up at this point.
    pub(super) fn unsolved(start: &Start, assessment: &Assessment, effort: Effort) -> Verdict {
        let Effort { took, steps, hints } = effort;
        let Assessment { serves, missing, later: (session, run), .. } = assessment;
        let (next_failure, tried) = match serves {
            true => next_failure::try_all(session, run),
            false => (NextFailure::Unknown, Vec::new()),
        };
        // The hazards do not have the writes that a command has deleted.
        let lost_writes = session.world().hazards().lost().count().max(missing.workload_keys.len());
        Verdict {
            is_solved: false,
            serves: *serves,
            lost_keys: missing.quoted_keys(),
            lost_workload_writes: lost_writes as u64,
            took,
            steps,
            hints,
            next_failure,
            tried,
            lost_bytes: missing.declared_bytes,
            settings: settings::flaws(session, start),
            cause: None,
        }
    }

    /// Whether it is solved, and each answer of [`Verdict::rows`] is good.
    pub fn is_clean(&self) -> bool {
        self.is_solved && self.rows().iter().all(|(.., is_good)| *is_good)
    }

    /// Returns the questions in English, each with its answer and whether that is good.
    pub fn rows(&self) -> Vec<(&'static str, String, bool)> {
        let losses = describe_loss(&self.lost_keys, self.lost_workload_writes, self.lost_bytes);
        let tried = next_failure::describe(&self.tried);
        let next = match &self.next_failure {
            NextFailure::Survives => format!("Yes. {tried}"),
            NextFailure::Fails(why) => format!("No. {why} {tried}"),
            NextFailure::Unknown if self.serves => {
                "This was not tried: the cluster is too large, or does not serve all keys."
                    .to_owned()
            }
            NextFailure::Unknown => "This is tried only when it works again.".to_owned(),
        };
        let effort = format!(
            "{} of simulated time, {} and {}.",
            counted(self.took.millis() / 1_000, "second"),
            counted(self.steps.into(), "step"),
            counted(self.hints.into(), "hint")
        );
        let lost = if losses.is_empty() { "None.".to_owned() } else { format!("{losses}.") };
        let settings = match self.settings.is_empty() {
            true => "None.".to_owned(),
            false => settings::sentences(&self.settings).join(" "),
        };
        vec![
            ("Does it work again?", if self.serves { "Yes." } else { "No." }.into(), self.serves),
            ("Which acknowledged writes are missing?", lost, losses.is_empty()),
            ("How long did it take?", effort, self.is_solved),
            ("Does it survive the next failure?", next, self.next_failure == NextFailure::Survives),
            ("Which of your settings are a risk?", settings, self.settings.is_empty()),
        ]
    }
}
