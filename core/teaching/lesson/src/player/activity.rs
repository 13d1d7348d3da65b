//! The state that only one kind of lesson has. All kinds share the player's session and runner.

use hashslot_sim::session::Bookmark;

use super::Player;
use super::challenge::Tries;
use super::level::Snapshot;
use crate::format::Lesson;
use crate::incident::Attempt;
use crate::level::Action;

/// The kind of lesson that a player plays, with its state.
pub(super) enum Activity {
    Lesson(Box<LessonPlay>),
    Level(Box<LevelPlay>),
    /// A learner's incident. A test plays an incident as a lesson.
    Incident(Box<Attempt>),
}

/// The state of a lesson with predictions and goals.
#[derive(Clone, Default)]
pub(super) struct LessonPlay {
    /// The session's state at the last prediction, from which each option's `counter:` steps fork.
    pub mark: Option<Bookmark>,
    /// Whether the current branch is the learner's successful attempt at the most recent goal.
    pub shows_result: bool,
    /// The last goal that the releases up to `62058529` would have counted as reached, by block.
    pub reached_by_released_rules: Option<usize>,
}

/// The state of a level.
#[derive(Clone, Default)]
pub(super) struct LevelPlay {
    pub actions: Vec<Action>,
    /// The player's state before each recent action, for undo.
    pub snapshots: Vec<Snapshot>,
    /// The learner's tries at the challenge.
    pub tries: Tries,
    /// Whether the next action leaves the task open, even if it meets all conditions.
    pub holds_task: bool,
    /// Whether Skip has found, since the last action, that the solution does not fit.
    pub is_unfit: bool,
}

impl Activity {
    /// The state at the start of `lesson`, before an incident's faults have run.
    pub fn of(lesson: &Lesson) -> Activity {
        match lesson.is_level() {
            true => Activity::Level(Box::default()),
            false => Activity::Lesson(Box::default()),
        }
    }
}

impl Player {
    /// A copy to play on, without the findings of a test; `None` for a learner's incident.
    #[doc(hidden)]
    pub fn copy(&self) -> Option<Player> {
        let activity = match &self.activity {
            Activity::Lesson(play) => Activity::Lesson(play.clone()),
            Activity::Level(play) => Activity::Level(play.clone()),
            Activity::Incident(_) => return None,
        };
        Some(Player {
            session: self.session.clone(),
            runner: self.runner.clone(),
            mode: self.mode,
            done: self.done.clone(),
            verdicts: self.verdicts.clone(),
            activity,
            guide: self.guide.clone(),
            shell_steps: self.shell_steps.clone(),
            needless: Vec::new(),
            hints: Vec::new(),
            branch_labels: self.branch_labels.clone(),
        })
    }

    pub(super) fn lesson_play(&self) -> Option<&LessonPlay> {
        if let Activity::Lesson(play) = &self.activity { Some(play) } else { None }
    }

    /// Changes the state of an ordinary lesson; does nothing in a level or an incident.
    pub(super) fn change_lesson(&mut self, change: impl FnOnce(&mut LessonPlay)) {
        if let Activity::Lesson(play) = &mut self.activity {
            change(play);
        }
    }

    pub(super) fn shows_result(&self) -> bool {
        self.lesson_play().is_some_and(|play| play.shows_result)
    }

    pub(super) fn level(&self) -> Option<&LevelPlay> {
        if let Activity::Level(level) = &self.activity { Some(level) } else { None }
    }

    /// The state of the level. The caller has found a task or an action.
    pub(super) fn level_mut(&mut self) -> &mut LevelPlay {
        match &mut self.activity {
            Activity::Level(level) => level,
            Activity::Lesson(_) | Activity::Incident(_) => unreachable!("only a level has tasks"),
        }
    }
}
