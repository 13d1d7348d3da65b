//! Validates a level's tasks and its challenge by playing their solutions.

use hashslot_base::SimDuration;

use super::Player;
use crate::format::{
    Block, Challenge, Finding, Flaw, Move, Task, TaskCondition, TaskFlaw, WrittenMove,
};
use crate::judge::shortfall;
use crate::task::{Score, evidence, has_changed};
use crate::{Observation, Refusal, revisit};

/// The time for which a test waits to see that a task does not finish by itself.
const IDLE_WAIT: SimDuration = SimDuration::from_secs(30);

impl Player {
    /// Validates the current task, and goes on to the next block in any case.
    pub(super) fn test_task(&mut self) {
        let (lesson, block) = (self.lesson().clone(), self.block());
        let Some(task) = lesson.task(block) else { return };
        let mut found = match task.challenge() {
            Some(challenge) => self.flaws_of_challenge(task, challenge),
            // The experiment above has tested the repairs.
            None if task.repairs().is_some() => Vec::new(),
            None => self.flaws_of_task(task),
        };
        let unreachable = |line| Finding::Task { line, flaw: TaskFlaw::Unreachable };
        found.extend(task.unreachable_condition().map(unreachable));
        self.discard_experiment();
        self.tasks.snapshots.clear();
        self.runner.enter(block);
        self.runner.answer(Observation::Tried(found)).expect("the lesson stands at a task");
    }

    fn flaws_of_task(&mut self, task: &Task) -> Vec<Finding> {
        let (block, flaw) = (self.block(), |flaw| Finding::Task { line: task.line, flaw });
        let mut idle = self.session.clone();
        idle.run_for(IDLE_WAIT);
        if !self.may_begin_settling(task) && has_changed(self.session.world(), idle.world()) {
            self.settling.push(flaw(TaskFlaw::Settling));
        }

        let is_idle = [&self.session, &idle]
            .into_iter()
            .any(|session| task.wanted.iter().all(|wanted| evidence(session, &[]).holds(wanted)));
        let is_idle = is_idle && task.number().is_none();
        let mut found = Vec::from_iter(is_idle.then(|| flaw(TaskFlaw::Idle)));
        if self.lesson().is_revisited(block) {
            found.extend(revisit::flaws(self.lesson(), block, &self.session));
        }
        match self.solve_task() {
            Err(error) => found.push(refused(error)),
            Ok(()) if self.block() == block => found.push(self.unmet(task)),
            Ok(()) => found.extend(self.flaws_of_promise(task, self.actions_in(block))),
        }
        found
    }

    /// Whether the author has said that the cluster may still be changing when `task` begins: with
    /// `begins: settling`, or by holding the clock in the task before it.
    fn may_begin_settling(&self, task: &Task) -> bool {
        let lesson = self.lesson();
        let is_step =
            |block: &usize| matches!(lesson.blocks[*block], Block::Lab(_) | Block::Task(_));
        let previous = (0..self.block()).rfind(is_step).and_then(|block| lesson.task(block));
        task.begins_settling || previous.is_some_and(Task::holds_clock)
    }

    /// Explains the first condition of `task` that its solution has left unmet.
    fn unmet(&self, task: &Task) -> Finding {
        let evidence = evidence(&self.session, self.actions_in(self.block()));
        let Some(wanted) = task.wanted.iter().find(|wanted| !evidence.holds(*wanted)) else {
            return Finding::Task { line: task.line, flaw: TaskFlaw::Missed };
        };
        let line = match wanted {
            TaskCondition::Goal(wanted) => wanted.line,
            TaskCondition::Count(_) => task.line,
        };
        let details = [shortfall::explain(wanted, &evidence), self.history_of_moves(task)];
        Finding::Goal { line, flaw: Flaw::Unmet(details.join("\n").trim_end().to_owned()) }
    }

    /// Plays the solution last, so that the level ends with its run.
    fn flaws_of_challenge(&mut self, task: &Task, challenge: &Challenge) -> Vec<Finding> {
        let has_all = |score: &Score| usize::from(score.stars) == Challenge::STARS;
        let idle = |score: &Score| (score.stars > 0).then(|| TaskFlaw::IdleStar(rows(score)));
        let wrong = |score: &Score| has_all(score).then(|| TaskFlaw::WrongWins(rows(score)));
        let right = |score: &Score| (!has_all(score)).then(|| TaskFlaw::StarMissed(rows(score)));
        let mut found = Vec::from_iter(self.flaw_of_way(task, (task.line, &[]), idle));
        for way in challenge.wrong.iter().filter(|way| !way.moves.is_empty()) {
            found.extend(self.flaw_of_way(task, (way.line, &way.moves), wrong));
        }
        for way in &challenge.also {
            found.extend(self.flaw_of_way(task, (way.line, &way.moves), right));
        }
        found.extend(self.flaws_of_victims(task, challenge));
        let line = task.moves.first().map_or(task.line, |first| first.line);
        found.extend(self.flaw_of_way(task, (line, &task.moves), right));
        found.dedup();
        let failures = self.actions().iter().flat_map(|action| action.failures.clone());
        failures.map(Finding::Output).chain(found).collect()
    }

    /// Each victim of a call needs its own solution, or the learner could win without looking.
    fn flaws_of_victims(&mut self, task: &Task, challenge: &Challenge) -> Vec<Finding> {
        let mut found = Vec::new();
        let mut solutions = Vec::from_iter(challenge.victims.iter().map(|it| &it.moves[..]));
        solutions.first_mut().into_iter().for_each(|first| *first = &task.moves);

        for (round, victim) in challenge.victims.iter().enumerate() {
            let line = victim.line;
            let mut play = |moves: &[WrittenMove]| {
                self.take_call(round).map_err(|why| (line, why))?;
                self.play_on(line, moves)
            };
            let mut add = |flaw| found.push(Finding::Task { line, flaw });

            let has_all = |score: &Score| usize::from(score.stars) == Challenge::STARS;
            let others = solutions.iter().enumerate().filter(|(other, _)| *other != round);
            if others.filter_map(|(_, moves)| play(moves).ok()).any(|score| has_all(&score)) {
                add(TaskFlaw::OtherSolutionWins);
            }
            if let Some(score) = play(&[]).ok().filter(|score| score.stars > 0) {
                add(TaskFlaw::IdleStar(rows(&score)));
            }
            match play(solutions[round]) {
                Ok(score) if has_all(&score) => {}
                Ok(score) => add(TaskFlaw::StarMissed(rows(&score))),
                Err(error) => found.push(refused(error)),
            }

            let failures = self.actions().iter().flat_map(|action| action.failures.clone());
            found.extend(failures.filter(|_| round > 0).map(Finding::Output));
        }
        found
    }

    fn flaw_of_way(
        &mut self,
        task: &Task,
        (line, moves): (usize, &[WrittenMove]),
        flaw_in: impl Fn(&Score) -> Option<TaskFlaw>,
    ) -> Option<Finding> {
        let score = match self.play_way(moves) {
            Ok(score) => score,
            Err(error) => return Some(refused(error)),
        };
        // A step that a click would run is in the plan as its gesture.
        let plan = self.challenge()?.plan;
        let is_not_offered = |written: &&WrittenMove| {
            let (Move::Step(step) | Move::Broadcast(step)) = &written.what else { return false };
            plan.contains(&written.what)
                && !task.commands.iter().any(|form| form.spells(step))
                && !task.typed_tools.iter().any(|tool| tool.covers(step))
        };
        match moves.iter().find(is_not_offered) {
            Some(written) => Some(Finding::Task { line: written.line, flaw: TaskFlaw::NotOffered }),
            None => flaw_in(&score).map(|flaw| Finding::Task { line, flaw }),
        }
    }
}

fn refused((line, why): (usize, Refusal)) -> Finding {
    Finding::Goal { line, flaw: Flaw::Refused(why.to_string()) }
}

fn rows(score: &Score) -> [(bool, Option<u64>); Challenge::STARS] {
    let row = |star: usize| score.checks.get(star).map(|check| (check.is_met, check.value));
    std::array::from_fn(|star| row(star).unwrap_or_default())
}
