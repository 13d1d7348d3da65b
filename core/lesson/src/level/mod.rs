//! Levels: lessons whose tasks the learner does on the lesson's main run.
//!
//! An *action* is one gesture or one typed step. After it, time passes until the cluster is at rest
//! (`rest`), and the task's conditions are evaluated. So a level has no clock of its
//! own, and plays the same on the page, in the terminal and in tests. `solved`
//! converts a level into an ordinary lesson, which can be replayed on real servers.

mod rest;
mod solved;

use hashslot_base::Time;
use hashslot_sim::Session;
use hashslot_sim::step::{ClientName, Port, Step};

use crate::judge::{Counters, Evidence, StepOutcome};
pub(crate) use rest::{REST_MIN, time_to_rest};

/// An action of the learner, with its result.
#[derive(Clone, Debug)]
pub struct Action {
    /// The index of the task's block.
    pub block: usize,
    /// The steps, each with its output.
    pub steps: Vec<StepOutcome>,
    /// The nodes that were replicas before the action.
    pub replicas: Vec<Port>,
    /// The times at which the steps began and ended.
    pub span: (Time, Time),
    /// The time at which the cluster's state had stopped changing after the action.
    pub rested: Time,
    /// The length of the trace at the time `rested`.
    pub until: usize,
    /// The number of keys that are on another node than before, if slots were moved.
    pub moved_keys: Option<u64>,
    /// Whether each of the task's conditions held afterwards.
    pub met: Vec<bool>,
    /// The index in `Task::notes` of the feedback that applied after the action, if any.
    pub note: Option<usize>,
}

impl Action {
    /// Whether the action has sent a Redis command of the learner.
    pub fn has_commands(&self) -> bool {
        self.steps.iter().any(|done| done.step.sent_command().is_some())
    }

    /// Whether the action used the redirect-following prompt `>`. Only the final request is then
    /// drawn, so that a level can use keys before it has explained redirects.
    pub fn follows_redirects(&self) -> bool {
        let is_cli = |step: &Step| matches!(step, Step::Command { client: ClientName::Cli, .. });
        self.steps.iter().any(|done| is_cli(&done.step))
    }
}

/// The evidence of the `actions` of one task.
pub(crate) fn evidence<'a>(session: &'a Session, actions: &'a [Action]) -> Evidence<'a> {
    let counters = Counters { replicas: actions.first().map_or(&[], |first| &first.replicas) };
    Evidence { counters, ..Evidence::new(session, actions.iter().flat_map(|action| &action.steps)) }
}
