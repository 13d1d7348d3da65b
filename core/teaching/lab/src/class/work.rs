//! The work that a student's lab shows, in the terms of the class protocol.

use hashslot_lesson::format::{Block, Lesson};
use hashslot_lesson::{LessonState, RunnerRequest};

use super::{Solution, Vote};
use crate::ViewState;

/// The options of a question's verdict, which are empty if it was passed; `None` for a goal.
pub fn chosen_options(lesson: &Lesson, verdict: &RunnerRequest) -> Option<Vec<usize>> {
    match verdict {
        RunnerRequest::Verdict { block, chosen, .. } => {
            let Block::Predict(predict) = lesson.blocks.get(*block)? else { return None };
            Some(Vec::from_iter(predict.options.get(*chosen).map(|_| *chosen)))
        }
        RunnerRequest::QuizVerdict { chosen, .. } => Some(chosen.clone()),
        _ => None,
    }
}

/// A final vote for each question whose verdict the lab has. `key` is the lesson's storage key.
pub fn answers(key: &str, lesson: &Lesson, state: &LessonState) -> Vec<Vote> {
    let vote = |(&block, verdict)| {
        let options = chosen_options(lesson, verdict)?;
        Some(Vote { lesson: key.to_owned(), block, options, is_final: true })
    };
    state.verdicts.iter().filter_map(vote).collect()
}

/// The [`Solution::blocks`] of a lab.
pub fn solved_blocks(shown: &ViewState) -> Vec<usize> {
    if let Some(incident) = &shown.incident {
        return Vec::from_iter(incident.is_solved().then_some(Solution::INCIDENT));
    }
    let verdicts = shown.lesson.verdicts.iter();
    let reached = verdicts.filter(|(_, verdict)| {
        matches!(verdict, RunnerRequest::GoalVerdict { spent: Some(_), .. })
    });
    reached.map(|(&block, _)| block).collect()
}

/// The marker in [`Solution::blocks`] for the best try at the challenge, if that has a star.
pub fn stars_marker(lesson: &Lesson, state: &LessonState) -> Option<usize> {
    let (block, task, _) = lesson.challenge()?;
    let RunnerRequest::GoalVerdict { spent, .. } = state.verdicts.get(&block)? else { return None };
    Solution::STARS.get(task.stars(*spent).checked_sub(1)?).copied()
}
