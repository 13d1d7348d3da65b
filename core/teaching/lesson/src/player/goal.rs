//! `Player` methods for `goal` blocks: attempts, showing the solution, and keeping a successful
//! attempt displayed during the prose that follows.

use hashslot_base::{SimDuration, Time};
use hashslot_sim::step::Line;

use super::{LESSON, Player, SOLUTION};
use crate::format::{Block, Goal};
use crate::goal::attempt::Attempt;
use crate::goal::is_dead_end;
use crate::task::Operator;
use crate::{Observation, Refusal, RunnerRequest, refusal, transcript};

impl Player {
    /// The current block, if it is a goal.
    #[doc(hidden)]
    pub fn goal(&self) -> Option<&Goal> {
        match self.lesson().blocks.get(self.runner.block()) {
            Some(Block::Goal(goal)) => Some(goal),
            _ => None,
        }
    }

    /// The learner's attempt at the current goal.
    pub(super) fn attempt(&self) -> Option<Attempt<'_>> {
        let goal =
            self.goal().filter(|_| !self.branches.shows_result && !self.is_shown_solution())?;
        Attempt::of(&self.session, goal, LESSON)
    }

    /// Whether the current branch is, or descends from, a displayed solution.
    fn is_shown_solution(&self) -> bool {
        let branches = self.session.branches();
        let mut branch = self.session.branch();
        while let (false, Some((from, _))) = (branch.name() == SOLUTION, branch.from()) {
            branch = &branches[from];
        }
        branch.name() == SOLUTION
    }

    /// Whether the current branch is a goal attempt that the learner has already started.
    pub(super) fn is_at_attempt(&self) -> bool {
        self.session.current() != LESSON && self.attempt().is_some()
    }

    /// Whether the current block is a goal and the learner has not left the lesson.
    #[doc(hidden)]
    pub fn is_at_goal(&self) -> bool {
        self.goal().is_some() && !self.is_away()
    }

    /// Whether the current block is a goal and the lesson's main run is still the current branch.
    #[doc(hidden)]
    pub fn is_before_attempt(&self) -> bool {
        self.session.current() == LESSON && self.goal().is_some()
    }

    /// Takes back the last step of the attempt, with the waits after it.
    pub(super) fn undo_step(&mut self) -> Result<(), Refusal> {
        if !self.is_at_attempt() {
            return Err(refusal!("there is nothing to undo"));
        }

        self.seek_present();
        let name = self.session.branch().name().to_owned();
        let (at, kept) = self.attempt().and_then(|attempt| attempt.last_instant()).unzip();
        let kept = kept.unwrap_or_default();

        // A seek cannot stop between the steps of one instant, so the earlier ones are repeated.
        match at.filter(|&at| at > self.session.branches()[LESSON].ends_at()) {
            Some(at) => {
                self.session.seek(Time::from_micros(at.micros() - 1));
                self.session.fork(name);
                self.session.run_for(SimDuration::from_micros(1));
            }
            None => {
                self.back_to_lesson();
                if !kept.is_empty() {
                    self.session.fork(name);
                }
            }
        }
        for step in kept {
            transcript::perform(&mut self.session, &Line::Step(step));
        }
        Ok(())
    }

    /// Whether the open goal's attempt has come to a point from which none of the author's ways
    /// reaches it. This plays them, so it is slow.
    #[doc(hidden)]
    pub fn is_at_dead_end(&self) -> bool {
        let is_open = matches!(self.next(), RunnerRequest::Goal { .. }) && self.is_at_attempt();
        is_open && self.goal().is_some_and(|goal| is_dead_end(&self.session, goal))
    }

    /// Plays the goal's solution on a new branch.
    pub(super) fn show_solution(&mut self) {
        let solution = self.goal().map(|goal| goal.moves.clone());
        self.session.fork(SOLUTION);
        for written in solution.into_iter().flatten() {
            let steps = Operator::of(self.session.world()).steps_of(&written.what);
            for step in steps.unwrap_or_default() {
                transcript::perform(&mut self.session, &Line::Step(step));
            }
        }
    }

    /// Checks whether the attempt has reached the goal within budget since `since`, and if so
    /// notifies the runner.
    pub fn check_goal(&mut self, since: Time) {
        let Some(attempt) = self.attempt().filter(|_| self.is_at_attempt()) else { return };
        let spent = attempt.spent();
        let is_within = self.goal().is_some_and(|goal| spent <= goal.budget.most);
        if !is_within || !attempt.missing(since).is_empty() {
            return;
        }

        if attempt.is_accepted_by_released_rules() {
            self.branches.reached_by_released_rules = Some(self.block());
        }
        self.runner.answer(Observation::Reached(spent)).expect("the lesson stands at a goal");
    }

    /// Continues the lesson after a goal's verdict. A branch that reached the goal stays the
    /// current branch.
    #[doc(hidden)]
    pub fn continue_with_result(&mut self) -> Result<(), Refusal> {
        if !matches!(self.next(), RunnerRequest::GoalVerdict { .. }) {
            return Err(refusal!("the lesson shows no verdict on a goal"));
        }
        self.seek_present();
        let has_reached =
            self.is_at_attempt() && self.attempt().is_some_and(|run| run.is_reached());
        let branch = self.session.current();
        self.answer(Observation::Seen)?;
        self.play_to_pause();
        if has_reached {
            self.session.switch(branch);
            self.branches.shows_result = true;
        }
        Ok(())
    }

    /// Whether a successful goal attempt is still displayed, and the current block (such as prose)
    /// can be shown without returning to the lesson's main run.
    pub(super) fn is_reading_about_result(&self) -> bool {
        let block = self.lesson().blocks.get(self.block());
        self.branches.shows_result && block.is_none_or(Block::needs_no_run)
    }
}
