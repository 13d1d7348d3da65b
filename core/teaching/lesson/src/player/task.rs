//! `Player` methods for tasks: the learner's actions, their marks, and undo.

use std::collections::BTreeMap;

use hashslot_message::Message;
use hashslot_sim::Session;
use hashslot_sim::redis_cli::Mode;
use hashslot_sim::step::{Port, Step};

use super::challenge::Tries;
use super::{Activity, Choice, Player};
use crate::format::{Challenge, Gesture, Measure, Move, Task};
use crate::guide::Guide;
use crate::judge::{StepOutcome, moved_keys};
use crate::task::{
    Action, ActionKind, ChallengeRequest, corrected_by, evidence, moves_in, time_to_rest,
};
use crate::{Observation, Refusal, Runner, RunnerRequest, STEP_GAP, StepRecord, refusal};

/// The maximum number of actions in a level. Bounds undo memory and a share link's replay time.
const ACTIONS_MAX: usize = 300;

/// The learner's work on the tasks and the challenge.
#[derive(Clone, Default)]
pub(super) struct TaskState {
    pub actions: Vec<Action>,
    /// The player's state before each recent action, for undo.
    pub snapshots: Vec<Snapshot>,
    /// The learner's tries at the challenge.
    pub tries: Tries,
    /// Whether the next action leaves the task open, even if it meets all conditions.
    pub holds_task: bool,
    /// Whether Skip has found, since the last action, that the solution does not fit.
    pub is_unfit: bool,
    /// The reason why the last line of a workshop has failed in its shell.
    pub line_error: Option<Refusal>,
}

/// The state of a player before an action.
#[derive(Clone)]
pub(super) struct Snapshot {
    pub session: Session,
    pub runner: Runner,
    pub guide: Guide,
    done: Vec<StepRecord>,
    verdicts: BTreeMap<usize, RunnerRequest>,
}

impl Player {
    /// The current block, if it is a task.
    pub fn task(&self) -> Option<&Task> {
        self.lesson().task(self.block())
    }

    #[doc(hidden)]
    pub fn actions(&self) -> &[Action] {
        &self.tasks.actions
    }

    /// The actions in `block`, which is the last to have any.
    pub(super) fn actions_in(&self, block: usize) -> &[Action] {
        &self.actions()[self.actions().partition_point(|action| action.block < block)..]
    }

    /// The value that `measure` has in the current task.
    #[doc(hidden)]
    pub fn measure(&self, measure: Measure) -> u64 {
        evidence(&self.session, self.actions_in(self.block())).measure(measure)
    }

    /// The index in `Task::notes` of the feedback to show for the last action, if any.
    pub fn task_note(&self) -> Option<usize> {
        self.actions().last().filter(|action| action.block == self.block())?.note
    }

    /// Runs the steps of one action, lets its time pass, and finishes the task if its
    /// conditions hold. Returns the output.
    ///
    /// # Errors
    ///
    /// If the task does not allow a step, or the simulator refuses it. Nothing has changed then.
    #[doc(hidden)]
    pub fn act(&mut self, steps: &[Step]) -> Result<Vec<String>, Refusal> {
        if self.replaces_try(steps) {
            self.restart_task();
        }

        let (lesson, block) = (self.lesson().clone(), self.block());
        let board = self.board()?;
        let task = lesson.task(block).expect("a board has a task");
        let steps: Vec<Step> = steps.iter().flat_map(|step| board.expanded(step)).collect();
        steps.iter().try_for_each(|step| board.check_allowed(step, self.actions()))?;
        let kind = board.kind_of(&steps);

        // A link stores only steps, so a click, a typed line and a replay are all named from them.
        let moves = match board.move_of(&steps) {
            _ if kind == ActionKind::Look => Vec::new(),
            Some(what) => vec![what],
            None => steps.iter().cloned().map(Move::Step).collect(),
        };
        let limit = task.challenge().map_or(u32::MAX, |challenge| challenge.limit);
        let challenge = task.challenge();
        let corrects = challenge.and_then(|it| corrected_by(it, self.actions_in(block), &moves));
        if kind == ActionKind::Move
            && corrects.is_none()
            && moves_in(self.actions_in(block)) >= limit
        {
            return Err(refusal!("you have no moves left: undo one, or open the shop"));
        }
        if self.actions().len() >= ACTIONS_MAX {
            return Err(refusal!("these are too many actions: undo some, or start again"));
        }
        self.seek_present();
        let mut session = self.run_for_move(task);
        let position = session.trace().len();
        let action =
            Action { moves, corrects, ..perform(&mut session, task, (block, kind), &steps)? };
        let printed = action.steps.iter().flat_map(|done| &done.printed).cloned().collect();
        self.commit(action, session);
        if task.is_call() {
            self.read_replies(position);
        }
        match task.challenge() {
            Some(challenge) => self.after_move(block, challenge),
            None => self.choose_note(task, block),
        }
        self.end_task_if_due(block);
        Ok(printed)
    }

    /// Whether `steps` are a move that the task offers as an alternative to an earlier one.
    #[doc(hidden)]
    pub fn replaces_try(&self, steps: &[Step]) -> bool {
        self.task().is_some_and(|task| task.has_fresh_tries)
            && !self.actions_in(self.block()).is_empty()
            && self.move_of(steps).is_some()
    }

    /// Records an action that has led to `session`, so that it can be undone.
    pub(super) fn commit(&mut self, action: Action, session: Session) {
        let before = std::mem::replace(&mut self.session, session);
        let snapshot = self.snapshot_with(before);
        self.tasks.snapshots.push(snapshot);
        self.tasks.actions.push(Action { undos: self.tasks.tries.undos, ..action });
        self.revisits.choice = Choice::Latest;
        (self.tasks.is_unfit, self.tasks.line_error) = (false, None);
    }

    /// The player's state, with `session` as its run.
    pub(super) fn snapshot_with(&self, session: Session) -> Snapshot {
        Snapshot {
            session,
            runner: self.runner.clone(),
            guide: self.guide.clone(),
            done: self.done.clone(),
            verdicts: self.verdicts.clone(),
        }
    }

    /// Stores in the last action which conditions of the task `block` hold, and tells if all do.
    pub(super) fn check_conditions(&mut self, block: usize) -> bool {
        let evidence = evidence(&self.session, self.actions_in(block));
        let wanted = self.lesson().task(block).into_iter().flat_map(|task| &task.wanted);
        let met = wanted.map(|wanted| evidence.holds(wanted)).collect();
        let last = self.tasks.actions.last_mut().expect("a task is evaluated after an action");
        last.met = met;
        !last.met.contains(&false)
    }

    pub(super) fn choose_note(&mut self, task: &Task, block: usize) {
        let evidence = evidence(&self.session, self.actions_in(block));
        let note = task.notes.iter().position(|(when, _)| evidence.holds(when));
        let last = self.tasks.actions.last_mut();
        last.expect("a task is evaluated after an action").note = note;
    }

    /// Finishes the task `block` if its conditions hold, or an operated day that is over.
    pub(super) fn end_task_if_due(&mut self, block: usize) {
        let lesson = self.lesson().clone();
        let Some(task) = lesson.task(block) else { return };
        let is_held = std::mem::take(&mut self.tasks.holds_task);
        let is_met = self.check_conditions(block) && !is_held;

        let actions = self.actions_in(block);
        let is_over = |challenge: &Challenge| {
            challenge.pace.is_some() && (is_met || moves_in(actions) >= challenge.limit)
        };
        match task.challenge() {
            Some(challenge) if is_over(challenge) => self.finish(block, task, challenge),
            None if is_met => {
                let spent = actions.len() as u32;
                let verdict = RunnerRequest::GoalVerdict { block, spent: Some(spent) };
                self.verdicts.insert(block, verdict);
                self.runner.answer(Observation::Reached(spent)).expect("the lesson is at a task");
                self.keep_experiment();
            }
            _ => {}
        }
    }

    /// Takes the last action in a task back, or the last step towards the open goal.
    ///
    /// # Errors
    ///
    /// If there is none, or the challenge counts questions.
    pub fn undo(&mut self) -> Result<(), Refusal> {
        if self.is_at_goal() {
            return self.undo_step();
        }
        if self.activity() == Activity::Shell {
            return self.undo_line().map(drop);
        }
        if self.counts_questions() {
            return Err(refusal!("a question cannot be taken back: go on, or try again"));
        }
        let is_move = self.actions().last().is_some_and(|last| last.kind != ActionKind::Look);
        self.take_back()?;
        self.tasks.tries.undos += u32::from(is_move);

        // The note on an earlier move of an experiment may be what has led to the dead end.
        let is_experiment = self.task().is_some_and(|task| task.experiment().is_some());
        if let Some(last) = self.tasks.actions.last_mut().filter(|_| is_experiment) {
            last.note = None;
        }
        Ok(())
    }

    pub(super) fn can_undo(&self) -> bool {
        match self.is_at_goal() {
            true => self.is_at_attempt(),
            false => !self.tasks.snapshots.is_empty() && !self.counts_questions(),
        }
    }

    /// Whether a challenge with `ask` has begun. The learner keeps what a reply has told them.
    pub(super) fn counts_questions(&self) -> bool {
        self.lesson().challenge().is_some_and(|(block, task, _)| {
            task.tool(Gesture::Ask).is_some() && !self.actions_in(block).is_empty()
        })
    }

    /// Like [`Player::undo`], also where a learner may not.
    #[doc(hidden)]
    pub fn take_back(&mut self) -> Result<(), Refusal> {
        let before =
            self.tasks.snapshots.pop().ok_or_else(|| refusal!("there is nothing to undo"))?;
        self.tasks.actions.pop();
        (self.tasks.is_unfit, self.tasks.line_error) = (false, None);
        self.branches.shows_result = false;
        (self.session, self.runner, self.guide) = (before.session, before.runner, before.guide);
        (self.done, self.verdicts) = (before.done, before.verdicts);
        self.revisits.forget_from(self.runner.block());
        self.note_best();
        Ok(())
    }

    /// Takes back all actions in the current task.
    pub fn restart_task(&mut self) {
        let block = self.block();
        while self.actions().last().is_some_and(|action| action.block == block)
            && self.take_back().is_ok()
        {}
    }

    /// Goes on without a mark for the current task. Its solution is played in place of the
    /// learner's actions, because the next blocks begin where it ends.
    ///
    /// # Errors
    ///
    /// If no task is open.
    #[doc(hidden)]
    pub fn skip_task(&mut self) -> Result<(), Refusal> {
        let block = self.block();
        let task = self.task().ok_or_else(|| refusal!("there is no task to skip"))?;
        if task.challenge().is_some() {
            return self.request(ChallengeRequest::Skip);
        }
        if task.repairs().is_some() {
            self.skip_repairs();
            return Ok(());
        }
        if task.terminal().is_some() {
            self.skip()?;
            return if self.offers_rebuild() { self.rebuild() } else { Ok(()) };
        }

        self.restart_task();
        if self.solve_task().is_err() || self.block() == block {
            // An earlier task was done in another way, so the solution does not fit.
            self.restart_task();
            self.seek_present();
            let session = self.session.clone();
            self.commit(Action::at(&session, block, ActionKind::Look), session);
            self.runner.enter(block + 1);
            self.keep_experiment();
        }
        self.verdicts.insert(block, RunnerRequest::GoalVerdict { block, spent: None });
        Ok(())
    }
}

/// Runs the steps of one action of `task`, and then the time that belongs to it.
pub(crate) fn perform(
    session: &mut Session,
    task: &Task,
    (block, kind): (usize, ActionKind),
    steps: &[Step],
) -> Result<Action, Refusal> {
    session.run_for(STEP_GAP);
    let (before, start) = (session.world().clone(), Action::at(session, block, kind));
    let mut played = Vec::new();
    for step in steps {
        let outcome = StepOutcome::run(session, step);
        if let Some(hint) = outcome.refusal {
            return Err(Message::verbatim(hint).into());
        }
        played.push(outcome);
    }
    let span = (start.span.0, session.now());
    // Slots also change their owner in a failover, beside which redis-cli may only have asked.
    let is_manager = steps.iter().any(|step| match step {
        Step::RedisCli(call) => call.options().is_ok_and(|it| matches!(it.mode, Mode::Cluster(_))),
        step => matches!(step, Step::Answer(_)),
    });
    let has_moved = |(_, port, server): (_, Port, &hashslot_sim::actor::Server)| {
        before.node(port).is_some_and(|node| node.own_slots() != server.node.own_slots())
    };
    let moved_keys = (is_manager && session.world().servers().any(has_moved))
        .then(|| moved_keys(&before, session.world()));
    session.run_for(match task.challenge().and_then(|challenge| challenge.pace) {
        _ if task.clock_waits || kind == ActionKind::Look => STEP_GAP,
        Some(_) if steps.iter().all(Step::only_waits) => STEP_GAP,
        Some(pace) => pace,
        None => time_to_rest(session.world()),
    });
    let (rested, until) = (session.now(), session.trace().len());
    Ok(Action { steps: played, span, rested, until, moved_keys, ..start })
}
