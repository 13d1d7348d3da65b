//! The result of one question, goal or incident.

use hashslot_core::lab::incident::IncidentState;
use hashslot_core::lesson::{Block, Choice, Markdown, QuizOption, RunnerRequest};
use serde::Serialize;

/// A question, or a goal. An incident counts as a goal.
#[derive(Debug, Serialize)]
pub struct Task {
    /// The task's line in the lesson file.
    pub line: usize,
    pub text: String,
    pub is_goal: bool,
    /// Whether the answer was right or the goal was reached; `None` if the student did not try.
    pub is_right: Option<bool>,
    /// The rating of a reached goal, from one to three stars; fewer steps or hints earn more.
    pub stars: usize,
    /// The options that the student chose.
    pub chosen: Vec<Answer>,
}

/// A chosen option.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Answer {
    pub text: String,
    pub is_right: bool,
    /// The lesson's reason against a wrong option, which names the misconception.
    pub why_wrong: Option<String>,
}

/// A solved incident has three stars without a hint, two with one, and one with more.
pub fn of_incident(block: &Block, incident: &IncidentState) -> Task {
    let is_solved = incident.is_solved();
    Task {
        line: block.line(),
        text: incident.symptom.plain_text(),
        is_goal: true,
        is_right: (is_solved || incident.has_ended()).then_some(is_solved),
        stars: if is_solved { 3 - incident.hints.len().min(2) } else { 0 },
        chosen: Vec::new(),
    }
}

/// Converts a block and its verdict to a task; `None` if the block asks for nothing.
pub fn of_block(block: &Block, verdict: Option<&RunnerRequest>) -> Option<Task> {
    let (is_reached, stars) = match (verdict, block) {
        (Some(RunnerRequest::Verdict { chosen, right, .. }), _) => {
            return of_answer(block, &[*chosen], *right);
        }
        (Some(RunnerRequest::QuizVerdict { chosen, .. }), _) => {
            return of_answer(block, chosen, None);
        }
        (Some(RunnerRequest::GoalVerdict { spent, .. }), Block::Goal(goal)) => {
            (spent.is_some(), spent.map_or(0, |spent| goal.stars(spent)))
        }
        (Some(RunnerRequest::GoalVerdict { spent, .. }), Block::Task(task)) => {
            (spent.is_some(), task.stars(*spent))
        }
        _ => return untried(block),
    };
    Some(Task { is_right: Some(is_reached), stars, ..untried(block)? })
}

fn untried(block: &Block) -> Option<Task> {
    let (text, is_goal) = match block {
        Block::Predict(predict) => (&predict.ask, false),
        Block::Quiz(quiz) => (&quiz.question, false),
        Block::Goal(goal) => (&goal.task, true),
        Block::Task(task) => (&task.text, true),
        Block::Incident(incident) => (&incident.symptom, true),
        Block::Prose(_) | Block::Lab(_) | Block::Look(_) => return None,
    };
    let (line, text) = (block.line(), text.plain_text());
    Some(Task { line, text, is_goal, is_right: None, stars: 0, chosen: Vec::new() })
}

/// Marks the options that a student has voted for. `right` is the answer to a prediction.
pub fn of_answer(block: &Block, options: &[usize], right: Option<usize>) -> Option<Task> {
    let (is_right, chosen) = match block {
        Block::Predict(predict) => {
            let is_right = options.first() == right.as_ref();
            let chosen = options.iter().filter_map(|&index| predict.options.get(index));
            (is_right, chosen.map(|option| predicted(option, is_right)).collect::<Vec<_>>())
        }
        Block::Quiz(quiz) => {
            let chosen = options.iter().filter_map(|&index| quiz.options.get(index));
            (quiz.is_right(options), chosen.map(ticked).collect())
        }
        _ => return None,
    };
    Some(Task { is_right: (!chosen.is_empty()).then_some(is_right), chosen, ..untried(block)? })
}

fn predicted(option: &Choice, is_right: bool) -> Answer {
    let lines: Vec<&str> = option.output.iter().map(|line| line.text.trim()).collect();
    let steps: Vec<String> = option.counters.iter().map(|it| it.step.to_string()).collect();
    let counter = (!steps.is_empty()).then(|| format!("This is right after: {}", steps.join("; ")));
    let why_wrong = option.never.as_ref().map(Markdown::plain_text).or(counter);
    Answer { text: lines.join(" "), is_right, why_wrong: why_wrong.filter(|_| !is_right) }
}

fn ticked(option: &QuizOption) -> Answer {
    let feedback = option.feedback.as_ref().filter(|_| !option.is_right);
    Answer {
        text: option.text.plain_text(),
        is_right: option.is_right,
        why_wrong: feedback.map(Markdown::plain_text),
    }
}
