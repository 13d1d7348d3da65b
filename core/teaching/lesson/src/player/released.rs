//! `Player` methods for replaying the link of a release that judged more narrowly.
//!
//! The judge's module `released` says why such a link needs them.

use super::Player;
use crate::RunnerRequest;
use crate::format::TaskCondition;
use crate::judge::released;

#[doc(hidden)]
impl Player {
    /// Whether the current goal is reached, but the releases up to `62058529` would not have
    /// counted any of the attempts.
    pub fn has_reached_goal_early(&self) -> bool {
        let released = self.branches.reached_by_released_rules;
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

    /// Lets the next action leave the current task open, whatever it achieves.
    pub fn hold_task(&mut self) {
        if self.task().is_some() {
            self.tasks.holds_task = true;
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
