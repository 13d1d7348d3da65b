//! `Player` methods for a level's challenge: its start, its end, and further tries.

use hashslot_sim::Session;
use hashslot_view::{NodeOnStage, RoleOnStage, stage};

use super::Player;
use crate::format::{Challenge, Move, Task, WrittenMove};
use crate::incident::Knowledge;
use crate::task::{
    Action, ActionKind, CallState, ChallengeRequest, ChallengeState, DayBar, Score, StarState,
    chart, close_shop, evidence, final_plan, moves_in, run_day, run_hidden,
};
use crate::{Mode, Refusal, RunnerRequest, STEP_GAP, refusal};

/// The state that persists across tries. Undo does not change it.
#[derive(Clone, Default)]
pub(super) struct Tries {
    chosen: Vec<usize>,
    previous: Vec<Move>,
    first_chart: Vec<DayBar>,
    /// The day on Redis, once a result has needed it.
    redis_chart: Option<Vec<DayBar>>,
    best: u8,
    count: u32,
    /// The number of the present try at a call.
    round: usize,
    /// The shards with which that try began.
    shards: Vec<(u16, u16)>,
    /// The moves that were taken back in this try.
    pub(super) undos: u32,
    /// The lines of the day that are left out, if this player only runs the trial of an experiment.
    pub(super) trial_without: Option<Vec<usize>>,
}

impl Player {
    /// The state of the challenge; `None` until it has begun.
    #[doc(hidden)]
    pub fn challenge(&self) -> Option<ChallengeState> {
        let (block, _, challenge) = self.lesson().challenge()?;
        let actions = self.actions_in(block);
        let result = actions.last()?.score.clone();
        let tries = &self.tasks.tries;
        let shown = actions.partition_point(|action| action.span.0 <= self.session.now());
        let evidence = evidence(&self.session, &actions[..shown]);
        let live = challenge.stars.iter().map(|star| StarState::of(star, &evidence, None));
        let last = result.as_ref().filter(|_| self.session.is_at_end());
        Some(ChallengeState {
            block,
            chosen: tries.chosen.clone(),
            plan: plan_of(actions),
            previous: tries.previous.clone(),
            moves: moves_in(actions),
            stars: last.map_or_else(|| live.collect(), |score| score.checks.clone()),
            result,
            first_chart: tries.first_chart.clone(),
            best: tries.best,
            tries: tries.count,
            can_undo: self.can_undo(),
            call: challenge.is_call().then(|| CallState {
                round: tries.round,
                shards: tries.shards.clone(),
                nodes: actions[actions.len() - 1].knowledge.nodes(self.session.world()),
            }),
        })
    }

    /// Carries out a request about the challenge. The session may be another one afterwards.
    #[doc(hidden)]
    pub fn request(&mut self, request: ChallengeRequest) -> Result<(), Refusal> {
        use ChallengeRequest::*;
        let lesson = self.lesson().clone();
        let (block, task, challenge) =
            lesson.challenge().ok_or_else(|| refusal!("this level has no challenge"))?;
        match request {
            Begin | Retry | Restart if challenge.is_call() => {
                let is_first = request == Restart || self.actions_in(block).is_empty();
                self.take_call(if is_first { 0 } else { self.tasks.tries.round + 1 })?;
            }
            Begin | Retry | Restart => {
                self.tasks.tries.undos = 0;
                let keeps_plan = request == Retry && challenge.pace.is_none();
                if self.actions_in(block).is_empty() {
                    self.begin(block, challenge)?;
                }
                while (self.score().is_some() || !keeps_plan) && self.take_back().is_ok() {}
                if request != Retry {
                    self.tasks.tries.chosen.fill(0);
                }
                self.runner.enter(block);
            }
            Choose { choice, option } => {
                self.check_playing(block)?;
                let known = challenge.choices.get(choice).and_then(|one| one.options.get(option));
                known.ok_or_else(|| refusal!("this challenge has no such option"))?;
                self.tasks.tries.chosen[choice] = option;
            }
            Finish => {
                self.check_playing(block)?;
                self.seek_present();
                let mut session = self.session.clone();
                session.run_for(STEP_GAP);
                self.commit(Action::at(&session, block, ActionKind::Day), session);
                self.read_replies(self.session.trace().len());
                self.finish(block, task, challenge);
            }
            Skip => {
                self.verdicts
                    .entry(block)
                    .or_insert(RunnerRequest::GoalVerdict { block, spent: None });
                self.runner.enter(block + 1);
            }
        }
        Ok(())
    }

    /// Plays one whole try. Moves after the end of an operated day are left out. An error has the
    /// line of its move.
    #[doc(hidden)]
    pub fn play_way(&mut self, moves: &[WrittenMove]) -> Result<Score, (usize, Refusal)> {
        let line = self.lesson().challenge().map_or(1, |(_, task, _)| task.line);
        self.request(ChallengeRequest::Restart).map_err(|why| (line, why))?;
        self.play_on(line, moves)
    }

    /// Plays `moves` in the present try, and ends it. An error without a move has this `line`.
    pub(super) fn play_on(
        &mut self,
        line: usize,
        moves: &[WrittenMove],
    ) -> Result<Score, (usize, Refusal)> {
        let mut moves = moves.iter();
        loop {
            match (self.score(), moves.next()) {
                (Some(score), _) => return Ok(score.clone()),
                (None, Some(written)) => {
                    self.play_move(&written.what).map_err(|why| (written.line, why))?;
                }
                (None, None) => {
                    self.request(ChallengeRequest::Finish).map_err(|why| (line, why))?
                }
            }
        }
    }

    pub(super) fn score(&self) -> Option<&Score> {
        self.actions().last()?.score.as_ref()
    }

    /// Fails unless a try at the challenge `block` is under way.
    pub(super) fn check_playing(&self, block: usize) -> Result<(), Refusal> {
        if self.score().is_some() {
            Err(refusal!("the day is over: change your plan, or go on"))
        } else if self.actions_in(block).is_empty() || self.block() != block {
            Err(refusal!("start the challenge first"))
        } else {
            Ok(())
        }
    }

    /// Whether a call is under way, whose cluster the learner may not see.
    pub fn is_on_call(&self) -> bool {
        self.task().is_some_and(Task::is_call) && self.check_playing(self.block()).is_ok()
    }

    /// Begins the try at a call that has the number `round`.
    pub(super) fn take_call(&mut self, round: usize) -> Result<(), Refusal> {
        let lesson = self.lesson().clone();
        let Some((block, _, challenge)) = lesson.challenge() else { return Ok(()) };
        if !self.actions_in(block).is_empty() {
            while self.take_back().is_ok() {}
            self.tasks.actions.pop();
        }

        (self.tasks.tries.round, self.tasks.tries.undos) = (round, 0);
        self.begin(block, &challenge.in_round(round))?;
        self.runner.enter(block);

        let shard_of = |node: &NodeOnStage| match node.role {
            RoleOnStage::Replica { of: Some(master) } => (node.port, master),
            _ => (node.port, node.port),
        };
        self.tasks.tries.shards = stage(self.session.world()).nodes.iter().map(shard_of).collect();
        Ok(())
    }

    /// Notes in the last action what its replies have shown. Its events begin at `position`.
    pub(super) fn read_replies(&mut self, position: usize) {
        let [.., before, action] = &mut self.tasks.actions[..] else { return };
        let mut knowledge = Knowledge::clone(&before.knowledge);
        if let Some(first) = action.steps.first() {
            let events = Vec::from_iter(self.session.trace().from(position));
            knowledge.read_events(self.session.world(), &first.step, &events);
        }
        action.knowledge = knowledge.into();
    }

    fn begin(&mut self, block: usize, challenge: &Challenge) -> Result<(), Refusal> {
        self.discard_experiment();
        let session = Session::try_new(challenge.setup_in(&self.lesson().front));
        self.session =
            session.ok_or_else(|| refusal!("the cluster of this challenge does not form"))?;
        let failures = run_hidden(&mut self.session, (challenge, &[]), &challenge.setup);
        self.session.run_for(STEP_GAP);
        let begin = Action { failures, ..Action::at(&self.session, block, ActionKind::Begin) };
        self.tasks.actions.push(begin);
        self.tasks.snapshots.clear();
        // A lesson's text goes on showing the output of its steps.
        if self.mode == Mode::Learn && self.lesson().is_level() {
            self.done.clear();
        }
        self.tasks.tries.chosen = vec![0; challenge.choices.len()];
        self.check_conditions(block);
        Ok(())
    }

    /// Runs the events that are due after the last action.
    pub(super) fn after_move(&mut self, block: usize, challenge: &Challenge) {
        let challenge = &*challenge.in_round(self.tasks.tries.round);
        let actions = self.actions_in(block);
        let (before, moves) = (moves_in(&actions[..actions.len() - 1]), moves_in(actions));
        let due = challenge.after.iter().filter(|(number, _)| before < *number && *number <= moves);
        let failures = run_hidden(&mut self.session, (challenge, &[]), due.map(|(_, step)| step));
        self.extend_action().failures.extend(failures);
    }

    /// Plays the day as part of the last action, and scores it. One star finishes the block.
    pub(super) fn finish(&mut self, block: usize, task: &Task, challenge: &Challenge) {
        let challenge = &*challenge.in_round(self.tasks.tries.round);
        let began = match challenge.pace.is_some() || challenge.is_call() {
            true => self.actions_in(block)[0].rested,
            false => self.session.now(),
        };
        let planned = self.session.clone();
        let Tries { chosen, trial_without, .. } = &self.tasks.tries;
        let (chosen, trial_without) = (chosen.clone(), trial_without.clone());
        let skipped = trial_without.as_deref().unwrap_or_default();
        let (failures, faults) = run_day(&mut self.session, (challenge, &chosen), skipped);
        close_shop(&mut self.session);
        self.check_conditions(block);
        let actions = self.actions_in(block);
        let (plan, end) = (evidence(&planned, actions), evidence(&self.session, actions));
        let mut score = Score { faults, ..Score::of(challenge, (&plan, &end), began) };
        if trial_without.is_none() {
            score.explain(task, &challenge.stars, (&plan, &end));
        }
        let previous = plan_of(actions);
        if challenge.is_beside_redis && trial_without.is_none() {
            let known = self.tasks.tries.redis_chart.take();
            score.redis_chart = known.or_else(|| self.day_on_redis(challenge));
            self.tasks.tries.redis_chart.clone_from(&score.redis_chart);
        }

        let tries = &mut self.tasks.tries;
        tries.previous = previous;
        if tries.count == 0 {
            tries.first_chart.clone_from(&score.chart);
        }
        tries.best = tries.best.max(score.stars);
        tries.count += 1;
        self.note_best();
        if score.stars > 0 {
            self.runner.enter(block + 1);
        }
        let action = self.extend_action();
        action.failures.extend(failures);
        action.score = Some(score);
    }

    /// Plays the day as a try without moves and choices would, and returns its chart.
    fn day_on_redis(&self, challenge: &Challenge) -> Option<Vec<DayBar>> {
        let mut session = Session::try_new(challenge.setup_in(&self.lesson().front))?;
        run_hidden(&mut session, (challenge, &[]), &challenge.setup);

        // One gap follows the beginning of a try, and one precedes its day.
        session.run_for(STEP_GAP * 2);
        run_day(&mut session, (challenge, &vec![0; challenge.choices.len()]), &[]);
        close_shop(&mut session);
        Some(chart(&session))
    }

    /// Lets the last action end at the present.
    pub(super) fn extend_action(&mut self) -> &mut Action {
        let end = (self.session.now(), self.session.trace().len());
        let action = self.tasks.actions.last_mut().expect("the challenge has begun");
        (action.rested, action.until) = end;
        action
    }

    /// Makes the best try so far the verdict on the challenge.
    pub(super) fn note_best(&mut self) {
        let tries = &self.tasks.tries;
        if let Some((block, ..)) = self.lesson().challenge()
            && tries.count > 0
        {
            let best = u32::from(tries.best);
            let spent = (best > 0).then(|| (Challenge::STARS as u32).saturating_sub(best));
            self.verdicts.insert(block, RunnerRequest::GoalVerdict { block, spent });
        }
    }
}

fn plan_of(actions: &[Action]) -> Vec<Move> {
    final_plan(actions).flat_map(|action| action.moves.clone()).collect()
}
