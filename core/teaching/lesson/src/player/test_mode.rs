//! `Player` methods that play a lesson as a test, in which nothing waits for input.

use std::sync::Arc;

use super::Player;
use crate::format::{Finding, Flaw, Lesson, Move};
use crate::goal::validation as goal_validation;
use crate::{Mode, Observation, RunnerRequest};

impl Player {
    /// Plays a whole lesson in test mode and returns the finished player.
    pub fn test(lesson: Arc<Lesson>) -> Player {
        let mut assertions = lesson.assertions().0.into_iter().peekable();
        let mut player = Player::in_mode(lesson, Mode::Test);
        loop {
            while let Some(assertion) = assertions.next_if(|next| player.has_reached(next)) {
                if let Some(finding) = player.check(&assertion) {
                    player.runner.add_finding(finding);
                }
            }
            let ask = player.next();
            if ask == RunnerRequest::Done {
                return player;
            }
            let known = player.findings().len();
            player.test_on(&ask);
            player.collect_hint(&ask, known);
        }
    }

    /// Handles one runner request in test mode.
    #[doc(hidden)]
    pub fn test_on(&mut self, ask: &RunnerRequest) {
        if self.play_one(ask) {
            return;
        }
        if self.task().is_some() {
            return self.test_task();
        }
        let flaws = match self.runner.lesson().incident() {
            Some(incident) => Some(crate::incident::flaws(&mut self.session, incident)),
            None => self.flaws_of_goal(),
        };
        let observation = flaws.map_or(Observation::Seen, Observation::Tried);
        self.answer(observation).expect("a test waits for nobody");
    }

    /// Validates the current goal. A needless step fails no test, and a needless wait is harmless.
    fn flaws_of_goal(&mut self) -> Option<Vec<Finding>> {
        let goal = self.goal()?;
        let mut flaws = goal_validation::flaws(&self.session, goal);
        if let Some(&Finding::Goal { line, flaw: Flaw::Needless }) = flaws.last() {
            let mut rest = goal.moves.iter().filter(|written| written.line >= line);
            let only_waits =
                rest.all(|it| matches!(&it.what, Move::Step(step) if step.only_waits()));
            self.needless.extend(flaws.pop().filter(|_| !only_waits));
        }
        Some(flaws)
    }

    /// In a test, goes on after the current exercise without validating it.
    pub(crate) fn pass_exercise(&mut self) {
        let block = self.block();
        // The next task begins where this one ends. The ordinary test reports a failure.
        if self.task().is_some() && self.repairs().is_none() && self.solve_task().is_ok() {
            self.tasks.snapshots.clear();
        }
        self.discard_experiment();
        self.runner.enter(block + 1);
    }

    pub(crate) fn is_test(&self) -> bool {
        self.mode == Mode::Test
    }

    /// Plays a whole lesson in test mode, with `seed` instead of its own.
    pub fn test_with_seed(lesson: &Lesson, seed: u64) -> Player {
        let mut lesson = lesson.clone();
        lesson.front.cluster.seed = seed;
        Player::test(lesson.into())
    }
}
