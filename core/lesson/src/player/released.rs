//! `Player` methods for replaying the link of a release that judged differently.
//!
//! The judge's module `released` says why such a link needs them.

use hashslot_base::Time;

use super::{LESSON, Player};
use crate::format::{Block, Lesson, TaskCondition};
use crate::goal::attempt::Attempt;
use crate::judge::{Evidence, released};
use crate::{Observation, RunnerRequest};

#[doc(hidden)]
impl Player {
    /// Whether the current goal is reached, but the releases up to `62058529` would not have
    /// counted any of the attempts.
    pub fn has_reached_goal_early(&self) -> bool {
        let released = self.lesson_play().and_then(|play| play.reached_by_released_rules);
        matches!(self.next(), RunnerRequest::GoalVerdict { spent: Some(_), .. })
            && released != Some(self.block())
    }

    /// Whether the last action has met its task, but would not have in those releases.
    pub fn has_met_task_early(&self) -> bool {
        let Some(last) = self.actions().last() else { return false };
        let Some(task) = self.lesson().task(last.block) else { return false };

        let wanted = task.wanted.iter().filter_map(|wanted| match wanted {
            TaskCondition::Goal(wanted) => Some(wanted),
            TaskCondition::Count(_) => None,
        });
        let steps: Vec<_> = self.actions_in(last.block).iter().flat_map(|it| &it.steps).collect();
        !last.met.contains(&false) && !released::are_printed(wanted, &steps)
    }

    /// Whether the current exercise is open, although those releases have ended it. `earlier` is
    /// the lesson with their requirements, and `since` the start of the last request.
    pub fn has_won_in(&self, earlier: &Lesson, since: Time) -> bool {
        match (self.next(), earlier.blocks.get(self.block())) {
            (RunnerRequest::Goal { .. }, Some(Block::Goal(goal))) if self.is_at_attempt() => {
                Attempt::of(&self.session, goal, LESSON).is_some_and(|attempt| {
                    attempt.is_accepted_by_released_rules() && attempt.missing(since).is_empty()
                })
            }
            (RunnerRequest::Task { block }, Some(Block::Task(task))) => {
                let steps = self.actions_in(block).iter().flat_map(|action| &action.steps);
                let evidence = Evidence::new(&self.session, steps);
                let is_met = |wanted: &TaskCondition| match wanted {
                    TaskCondition::Goal(it) => {
                        evidence.holds(it) && released::are_printed([it], &evidence.steps)
                    }
                    // No task with a count has other requirements than it had.
                    TaskCondition::Count(_) => false,
                };
                task.challenge.is_none()
                    && !evidence.steps.is_empty()
                    && task.wanted.iter().all(is_met)
            }
            _ => false,
        }
    }

    /// Ends the current exercise as won, with the steps that it has cost so far.
    pub fn keep_mark(&mut self) {
        let block = self.block();
        let spent = match self.next() {
            RunnerRequest::Goal { .. } if self.is_at_attempt() => {
                self.change_lesson(|play| {
                    (play.kept_mark, play.reached_by_released_rules) = (Some(block), Some(block));
                });
                self.attempt().map_or(0, |attempt| attempt.spent())
            }
            RunnerRequest::Task { .. } if self.task().is_some_and(|it| it.challenge.is_none()) => {
                let spent = self.actions_in(block).len() as u32;
                self.verdicts
                    .insert(block, RunnerRequest::GoalVerdict { block, spent: Some(spent) });
                spent
            }
            _ => return,
        };
        self.runner.answer(Observation::Reached(spent)).expect("the lesson is at an exercise");
    }

    /// Lets the next action leave the current task open, whatever it achieves.
    pub fn hold_task(&mut self) {
        if self.task().is_some() {
            self.level_mut().holds_task = true;
        }
    }

    /// Finishes the current task, if its last action was held and has met it.
    pub fn release_task(&mut self) {
        let block = self.block();
        let last = self.actions().last().filter(|last| last.block == block && last.score.is_none());
        if last.is_some_and(|last| !last.met.contains(&false)) {
            self.seek_present();
            self.end_task_if_due(block);
        }
    }
}
