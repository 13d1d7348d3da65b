//! `Player` methods for game levels: learner actions, undo, and task validation.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::SimDuration;
use hashslot_message::Message;
use hashslot_sim::step::{Port, Step};
use hashslot_sim::{Session, World};

use super::Player;
use crate::format::{Finding, Flaw, Task, TaskFlaw};
use crate::judge::StepOutcome;
use crate::level::{Action, evidence, time_to_rest};
use crate::{Observation, Refusal, Runner, RunnerRequest, STEP_GAP, StepRecord, refusal};

/// The maximum number of actions in a level. Bounds undo memory and a share link's replay time.
const ACTIONS_MAX: usize = 300;
/// The time for which a test waits to see that a task does not finish by itself.
const IDLE_WAIT: SimDuration = SimDuration::from_secs(30);

/// The state of a player before an action.
pub(super) struct Snapshot {
    session: Session,
    runner: Runner,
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
        &self.actions
    }

    /// The index in `Task::notes` of the feedback to show for the last action, if any.
    pub fn task_note(&self) -> Option<usize> {
        self.actions.last().filter(|action| action.block == self.block())?.note
    }

    /// Runs the steps of one action, lets the cluster come to rest, and finishes the task if its
    /// conditions hold. Returns the output.
    ///
    /// # Errors
    ///
    /// If the task does not allow a step, or the simulator refuses it. Nothing has changed then.
    #[doc(hidden)]
    pub fn act(&mut self, steps: &[Step]) -> Result<Vec<String>, Refusal> {
        let (lesson, block) = (self.lesson().clone(), self.block());
        let task = lesson.task(block).ok_or_else(|| match self.next() {
            RunnerRequest::Done => refusal!("this level is won: go on, or try more in the sandbox"),
            _ => refusal!("guess first"),
        })?;
        if !steps.iter().all(|step| task.allows(step)) {
            return Err(refusal!("this task does not need that; the sandbox allows everything"));
        }
        if self.actions.len() >= ACTIONS_MAX {
            return Err(refusal!("these are too many actions: undo some, or start again"));
        }
        self.seek_present();
        let mut session = self.session.clone();
        let action = perform(&mut session, task, block, steps)?;
        let printed = action.steps.iter().flat_map(|done| &done.printed).cloned().collect();
        self.snapshots.push(Snapshot {
            session: std::mem::replace(&mut self.session, session),
            runner: self.runner.clone(),
            done: self.done.clone(),
            verdicts: self.verdicts.clone(),
        });
        self.actions.push(action);
        self.evaluate(task, block);
        Ok(printed)
    }

    fn evaluate(&mut self, task: &Task, block: usize) {
        let first = self.actions.partition_point(|action| action.block < block);
        let evidence = evidence(&self.session, &self.actions[first..]);
        let met: Vec<bool> = task.wanted.iter().map(|wanted| evidence.holds(wanted)).collect();
        let note = task.notes.iter().position(|(when, _)| evidence.holds(when));
        if !met.contains(&false) {
            let spent = (self.actions.len() - first) as u32;
            self.verdicts.insert(block, RunnerRequest::GoalVerdict { block, spent: Some(spent) });
            self.runner.answer(Observation::Reached(spent)).expect("the lesson stands at a task");
        }
        let last = self.actions.last_mut().expect("a task is evaluated after an action");
        (last.met, last.note) = (met, note);
    }

    /// Takes the last action of a level back.
    ///
    /// # Errors
    ///
    /// If there is none.
    pub fn undo(&mut self) -> Result<(), Refusal> {
        let before = self.snapshots.pop().ok_or_else(|| refusal!("there is nothing to undo"))?;
        self.actions.pop();
        (self.session, self.runner) = (before.session, before.runner);
        (self.done, self.verdicts) = (before.done, before.verdicts);
        Ok(())
    }

    /// Takes back all actions in the current task.
    pub fn restart_task(&mut self) {
        let block = self.block();
        while self.actions.last().is_some_and(|action| action.block == block) && self.undo().is_ok()
        {
        }
    }

    /// Plays the solution of the current task, and goes on to the next block in any case.
    pub(super) fn test_task(&mut self) {
        let (lesson, block) = (self.lesson().clone(), self.block());
        let Some(task) = lesson.task(block) else { return };
        let mut idle = self.session.clone();
        idle.run_for(IDLE_WAIT);
        let is_idle = [&self.session, &idle]
            .into_iter()
            .any(|session| task.wanted.iter().all(|wanted| evidence(session, &[]).holds(wanted)));
        if is_idle {
            self.runner.add_finding(Finding::Task { line: task.line, flaw: TaskFlaw::Idle });
            self.runner.answer(Observation::Seen).expect("a finding is acknowledged");
        }
        let mut finding = Finding::Task { line: task.line, flaw: TaskFlaw::Missed };
        for written in &task.solution {
            if let Err(hint) = self.act(std::slice::from_ref(&written.step)) {
                finding =
                    Finding::Goal { line: written.line, flaw: Flaw::Refused(hint.to_string()) };
                break;
            }
            if self.block() != block {
                return self.snapshots.clear();
            }
        }
        self.runner.answer(Observation::Tried(vec![finding])).expect("the task is still open");
    }
}

fn perform(
    session: &mut Session,
    task: &Task,
    block: usize,
    steps: &[Step],
) -> Result<Action, Refusal> {
    session.run_for(STEP_GAP);
    let (before, began) = (session.world().clone(), session.now());
    let mut played = Vec::new();
    for step in steps {
        let outcome = StepOutcome::run(session, step);
        if let Some(hint) = outcome.refusal {
            return Err(Message::verbatim(hint).into());
        }
        played.push(outcome);
    }
    let span = (began, session.now());
    let is_manager = steps.iter().any(|step| matches!(step, Step::RedisCli(_) | Step::Answer(_)));
    let has_moved = |(_, port, server): (_, Port, &hashslot_sim::actor::Server)| {
        before.node(port).is_some_and(|node| node.own_slots() != server.node.own_slots())
    };
    let moved_keys = (is_manager && session.world().servers().any(has_moved))
        .then(|| moved_keys(&before, session.world()));
    session.run_for(if task.clock_waits { STEP_GAP } else { time_to_rest(session.world()) });
    let replicas = before.servers().filter(|(.., server)| !server.node.is_master());
    Ok(Action {
        block,
        steps: played,
        replicas: replicas.map(|(_, port, _)| port).collect(),
        span,
        rested: session.now(),
        until: session.trace().len(),
        moved_keys,
        met: Vec::new(),
        note: None,
    })
}

/// Counts the keys that are on a different master in `after` than in `before`.
fn moved_keys(before: &World, after: &World) -> u64 {
    let holders = |world: &World| -> BTreeMap<Bytes, Port> {
        let masters = world.servers().filter(|(.., server)| server.node.is_master());
        let keys = masters.flat_map(|(_, port, server)| {
            server.node.keyspace().names().map(move |key| (key.clone(), port))
        });
        keys.collect()
    };
    let before = holders(before);
    let has_moved = |(key, port): &(Bytes, Port)| before.get(key).is_some_and(|old| old != port);
    holders(after).into_iter().filter(has_moved).count() as u64
}
