//! Tasks: the exercises of chapters, levels and workshops, which act on the lesson's main run.
//!
//! An *action* is one move or one typed step. The [`Operator`] builds the steps of a move. After
//! them, time passes until the cluster is at rest (`rest`), and the task's conditions are
//! evaluated. So a task has no clock of its own, and plays the same on the page, in the terminal
//! and in tests. `solved` replaces the tasks by their solutions, for a replay on real servers.
//!
//! A *challenge* is one more task, on a session of its own. The tasks before it are the *tour*.
//! After the learner's moves (`offers`, `rules`), a `day` is played and gets a `score`.
//! In a *call*, which is a challenge with victims, the learner sees only what they have asked.

mod challenge;
mod correction;
mod day;
pub mod gesture_lines;
mod offers;
mod operator;
mod rest;
mod roles;
mod rules;
mod score;
mod shortfall;
mod slip;
mod solved;

use std::sync::Arc;

use hashslot_base::Time;
use hashslot_sim::Session;
use hashslot_sim::step::{ClientName, Step};

use crate::format::{Mismatch, Move};
use crate::incident::Knowledge;
use crate::judge::{Counters, Evidence, StepOutcome};
use crate::workshop::{Entry, WorkshopRequest};
pub use challenge::{CallState, ChallengeRequest, ChallengeState};
pub(crate) use correction::{corrected_by, final_plan};
pub(crate) use day::DayFault;
pub(crate) use day::{close_shop, run_day, run_hidden};
pub(crate) use offers::Board;
pub use offers::Offer;
pub use operator::Operator;
pub use rest::{REST_MIN, time_to_rest};
pub(crate) use rest::{has_changed, time_to_settle};
pub(crate) use score::chart;
pub use score::{DayBar, Score, StarState};

/// The kinds of action. A tour has only moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActionKind {
    /// A gesture or a typed step.
    Move,
    /// A read, which a challenge does not count.
    Look,
    /// The start of a challenge. Earlier actions belong to another session.
    Begin,
    /// The day of a challenge, at the learner's request.
    Day,
    /// A solution that a workshop has played for the learner, possibly on another session.
    Skip,
}

/// An action of the learner, with its result.
#[derive(Clone, Debug)]
pub struct Action {
    /// The index of the task's block.
    pub block: usize,
    /// The steps, each with its output.
    pub steps: Vec<StepOutcome>,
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
    /// The kind of action.
    pub kind: ActionKind,
    /// The steps as moves: their gesture, or else each step.
    pub moves: Vec<Move>,
    /// The index, among the actions of the task, of the move that this one replaces in the plan.
    pub(crate) corrects: Option<usize>,
    /// The score, if a try at the challenge has ended with this action.
    pub score: Option<Score>,
    /// The challenge's hidden steps that failed during this action.
    pub(crate) failures: Vec<Mismatch>,
    /// The request and the output, in a workshop.
    pub entry: Option<Arc<Entry>>,
    /// The moves that the learner had taken back by then, in this try at a challenge.
    pub(crate) undos: u32,
    /// In a call, the node states parsed from the replies so far.
    pub(crate) knowledge: Arc<Knowledge>,
}

impl Action {
    /// An action without steps, at the end of `session`.
    pub(crate) fn at(session: &Session, block: usize, kind: ActionKind) -> Action {
        Action {
            block,
            steps: Vec::new(),
            span: (session.now(), session.now()),
            rested: session.now(),
            until: session.trace().len(),
            moved_keys: None,
            met: Vec::new(),
            note: None,
            kind,
            moves: Vec::new(),
            corrects: None,
            score: None,
            failures: Vec::new(),
            entry: None,
            undos: 0,
            knowledge: Arc::default(),
        }
    }

    /// Whether the action has sent a Redis command of the learner.
    pub fn has_commands(&self) -> bool {
        // A server's start sends commands too, which the student has not typed.
        match self.entry.as_ref().map(|entry| &entry.request) {
            Some(WorkshopRequest::Line(line)) => {
                line.steps.iter().any(|(step, is_typed)| *is_typed && step.sent_command().is_some())
            }
            _ => self.steps.iter().any(|done| done.step.sent_command().is_some()),
        }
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
    let opening = actions.iter().take_while(|action| action.kind != ActionKind::Move);
    let counters = Counters {
        undos: actions.last().map_or(0, |last| last.undos),
        questions: opening.map(|action| action.steps.len()).sum(),
        began: actions.first().map(|first| first.span.0),
        moves: moves_in(actions),
        moved_keys: actions.iter().filter_map(|action| action.moved_keys).sum(),
    };
    Evidence { counters, ..Evidence::new(session, actions.iter().flat_map(|action| &action.steps)) }
}

/// Counts the moves of `actions`. A followed redirect is one more, and the answers
/// to redis-cli are free.
pub(crate) fn moves_in(actions: &[Action]) -> u32 {
    let cost = |action: &Action| {
        let moves = action.moves.iter().filter(|what| !matches!(what, Move::Step(Step::Answer(_))));
        moves.count() as u32 + action.steps.iter().map(|done| done.redirects_followed).sum::<u32>()
    };
    final_plan(actions).filter(|action| action.kind == ActionKind::Move).map(cost).sum()
}
