//! The lesson runner: a sans-IO state machine that issues requests to a driver and consumes its
//! observations.
//!
//! ```text
//! loop { match runner.next() { Done => break, ask => runner.answer(do_it(ask)) } }
//! ```
//!
//! [`Runner::next`] is pure: calling it twice returns the same request. A runner can therefore be
//! suspended at any request, cloned, saved (its [`Progress`] is all its state except the lesson)
//! and resumed, so a learner can leave the lesson's run and return to it.
//!
//! A prediction shows the question (with time paused), marks the current instant, performs the step
//! on the lesson's main run, and shows the verdict. A counter-run forks at the mark (`Fork`),
//! performs its steps and then the question's step, and returns (`Back`), so the main run is never
//! overwritten.
//!
//! The learner attempts a goal on separate runs, so the runner only receives the outcome. A test
//! runs the solution instead.

mod predict;

use std::sync::Arc;

use hashslot_sim::step::Line;
use serde::{Deserialize, Serialize};

use crate::format::expected::Ids;
use crate::format::finding::{Finding, Mismatch};
use crate::format::{Block, BlockTarget, Lab, Lesson};
use predict::Question;

/// Whether a lesson is played interactively or as a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// Interactive: prose is shown, questions wait for an answer, and an option's `counter:` steps
    /// are played on request.
    Learn,
    /// Automated: nothing waits for input, and every claim of the lesson is checked.
    Test,
}

/// The backend on which a lesson runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// The simulator.
    Simulator,
    /// A real cluster: `on=simulator` blocks are skipped.
    Live,
}

/// A request from the runner to its driver. Each variant names the `Observation` that it expects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum RunnerRequest {
    /// Show the prose of `block`. Expects `Seen`.
    Show { block: usize },
    /// Highlight the targets of the `look` block `block`. Expects `Seen`.
    Look { block: usize },
    /// Perform `action`, which is on `line` of the file. Expects `Printed`.
    Perform { line: usize, action: Line },
    /// Show the prediction question of `block`. Expects `Chosen`, or an empty `ChosenAll` to pass
    /// it unanswered.
    Predict { block: usize },
    /// Show the outcome of a prediction. Expects `Seen`, or `WhatIf` to play an option's `counter:`
    /// steps.
    Verdict {
        block: usize,
        /// The index of the chosen option; the number of options if the question was skipped.
        chosen: usize,
        /// The option that matches the run.
        right: Option<usize>,
        got: Vec<String>,
        /// The result of the `counter:` steps that were played last, if any.
        counter: Option<CounterRun>,
    },
    /// Show the quiz of `block`. Expects `ChosenAll`.
    Quiz { block: usize },
    /// Show a quiz's result, feedback and explanation. Expects `Seen`.
    QuizVerdict { block: usize, chosen: Vec<usize>, is_right: bool },
    /// Show the goal of `block`. Expects `Reached`, or `Seen` if the learner gives up; in a test,
    /// `Tried`.
    Goal { block: usize },
    /// Show a goal's outcome; `spent` is the cost if it was reached. Expects `Seen`, or `Reached`
    /// after another attempt.
    GoalVerdict { block: usize, spent: Option<u32> },
    /// Mark the current instant for later forks. Expects `Seen` or `Impossible`.
    Mark,
    /// Fork a run at the last `Mark`, for the `counter:` steps of `option`. Expects `Seen` or
    /// `Impossible`.
    Fork { option: usize },
    /// Leave the fork and resume the lesson's main run. Expects `Seen`.
    Back,
    /// Report a discrepancy between the run and the lesson. Expects `Seen`.
    Finding(Finding),
    /// The lesson is over.
    Done,
    /// Play the incident of `block`. Expects `Seen` when it has ended; in a test, `Tried`.
    Incident { block: usize },
    /// Show the task of `block`. Expects `Reached`; in a test, also `Tried`.
    Task { block: usize },
}

/// The result of a counter-run: a fork that plays an option's `counter:` steps, which should make
/// that option correct, and then repeats the predicted step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CounterRun {
    /// The index of the option whose `counter:` steps were played.
    pub option: usize,
    /// The output of the predicted step after the `counter:` steps.
    pub got: Vec<String>,
    /// Whether the option matched that output.
    pub came_true: bool,
}

/// The driver's response to a runner request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Observation {
    /// Acknowledges the request.
    Seen,
    /// A step's output lines, as `redis-cli --no-raw` prints them, with redirect notes and with
    /// addresses as the lesson writes them.
    Printed(Vec<String>),
    /// The index of the option chosen in a prediction.
    Chosen(usize),
    /// The indices of the options chosen in a quiz.
    ChosenAll(Vec<usize>),
    /// Play the `counter:` steps of this option on a fork.
    WhatIf(usize),
    /// The goal was reached at this cost.
    Reached(u32),
    /// The findings from testing a goal and its solution.
    Tried(Vec<Finding>),
    /// The backend, such as a real cluster, cannot carry out a `Mark` or `Fork` request.
    Impossible,
}

/// Error: an observation does not fit the runner's pending request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("block {block} of the lesson asks for something else")]
pub struct Unexpected {
    /// The 0-based index of the current block.
    pub block: usize,
}

/// A lesson being played.
#[derive(Clone, Debug)]
pub struct Runner {
    lesson: Arc<Lesson>,
    progress: Progress,
}

/// The serializable state of a runner: everything except the lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    mode: Mode,
    target: Target,
    block: usize,
    position: Position,
    ids: Ids,
    findings: Vec<Finding>,
    /// The number of findings (mismatches between lesson and run) already reported to the driver.
    told: usize,
}

/// The runner's position within its current block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Position {
    /// At the start of a prose, quiz, goal or look block.
    Whole,
    /// Before the step with this index in a `lab` block.
    Exchange(usize),
    Question(Question),
    QuizVerdict(Vec<usize>),
    GoalVerdict(Option<u32>),
    Done,
}

impl Runner {
    /// Creates a runner at the first block. The lesson's initial cluster must already be running.
    pub fn new(lesson: Arc<Lesson>, mode: Mode, target: Target) -> Runner {
        let progress = Progress {
            mode,
            target,
            block: 0,
            position: Position::Done,
            ids: Ids::default(),
            findings: Vec::new(),
            told: 0,
        };
        let mut runner = Runner { lesson, progress };
        runner.enter(0);
        runner
    }

    /// Resumes a lesson from saved `progress`. Restarts at the first block if the progress does not
    /// fit the lesson.
    pub fn resume(lesson: Arc<Lesson>, progress: Progress) -> Runner {
        let mut runner = Runner { lesson, progress };
        if !runner.is_valid() {
            runner.enter(0);
        }
        runner
    }

    /// The lesson being played.
    pub fn lesson(&self) -> &Arc<Lesson> {
        &self.lesson
    }

    /// The runner's state, for saving and resuming.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// The index of the current block; one past the last when the lesson is over.
    pub fn block(&self) -> usize {
        self.progress.block
    }

    /// The findings collected so far.
    pub fn findings(&self) -> &[Finding] {
        &self.progress.findings
    }

    /// Records a mismatch between the lesson and its run that the caller detected.
    pub(crate) fn add_finding(&mut self, finding: Finding) {
        self.progress.findings.push(finding);
    }

    /// Returns the pending request without changing any state.
    pub fn next(&self) -> RunnerRequest {
        if let Some(finding) = self.progress.findings.get(self.progress.told) {
            return RunnerRequest::Finding(finding.clone());
        }
        let block = self.progress.block;
        let Some(content) = self.lesson.blocks.get(block) else {
            return RunnerRequest::Done;
        };
        match (content, &self.progress.position) {
            (Block::Lab(lab), Position::Exchange(index)) => perform(lab, *index),
            (Block::Predict(predict), Position::Question(question)) => {
                question.next(predict, block)
            }
            (Block::Quiz(quiz), Position::QuizVerdict(chosen)) => RunnerRequest::QuizVerdict {
                block,
                chosen: chosen.clone(),
                is_right: quiz.is_right(chosen),
            },
            (Block::Quiz(_), _) => RunnerRequest::Quiz { block },
            (Block::Goal(_), Position::GoalVerdict(spent)) => {
                RunnerRequest::GoalVerdict { block, spent: *spent }
            }
            (Block::Goal(_), _) => RunnerRequest::Goal { block },
            (Block::Incident(_), _) => RunnerRequest::Incident { block },
            (Block::Task(_), _) => RunnerRequest::Task { block },
            (Block::Look(_), _) => RunnerRequest::Look { block },
            (Block::Prose(_), _) => RunnerRequest::Show { block },
            _ => RunnerRequest::Done,
        }
    }

    /// Responds to the request from [`Runner::next`]. An observation that does not fit it is an
    /// error and changes nothing.
    pub fn answer(&mut self, observation: Observation) -> Result<(), Unexpected> {
        let ask = self.next();
        let is_taken = match (&ask, &observation) {
            (RunnerRequest::Done, _) => false,
            (RunnerRequest::Finding(_), Observation::Seen) => {
                self.progress.told += 1;
                true
            }
            (RunnerRequest::Finding(_), _) => false,
            _ => self.advance(&observation),
        };
        match is_taken {
            true => Ok(()),
            false => Err(Unexpected { block: self.progress.block }),
        }
    }

    /// Advances by `observation`; returns `false` if it does not fit the current position.
    fn advance(&mut self, observation: &Observation) -> bool {
        let lesson = Arc::clone(&self.lesson);
        let Some(content) = lesson.blocks.get(self.progress.block) else {
            return false;
        };
        let position = std::mem::replace(&mut self.progress.position, Position::Whole);
        match (content, position, observation) {
            (Block::Lab(lab), Position::Exchange(index), Observation::Printed(got)) => {
                self.compare(lab, index, got);
            }
            (Block::Predict(predict), Position::Question(question), _) => {
                return self.take_question(predict, question, observation);
            }
            (Block::Quiz(quiz), Position::Whole, Observation::ChosenAll(chosen))
                if chosen.iter().all(|&index| index < quiz.options.len()) =>
            {
                self.progress.position = Position::QuizVerdict(chosen.clone());
            }
            (
                Block::Goal(_) | Block::Incident(_) | Block::Task(_),
                Position::Whole,
                Observation::Tried(found),
            ) => {
                self.progress.findings.extend(found.iter().cloned());
                self.enter_next();
            }
            (Block::Goal(_), Position::Whole, Observation::Seen)
                if self.progress.mode == Mode::Learn =>
            {
                self.progress.position = Position::GoalVerdict(None);
            }
            (Block::Goal(_), Position::Whole, Observation::Reached(spent)) => {
                self.progress.position = Position::GoalVerdict(Some(*spent));
            }
            (Block::Goal(_), Position::GoalVerdict(before), Observation::Reached(spent)) => {
                let least = before.map_or(*spent, |before| before.min(*spent));
                self.progress.position = Position::GoalVerdict(Some(least));
            }
            (Block::Goal(_) | Block::Incident(_), _, Observation::Seen)
            | (Block::Task(_), _, Observation::Reached(_))
            | (Block::Quiz(_), Position::QuizVerdict(_), Observation::Seen)
            | (Block::Prose(_) | Block::Look(_), _, Observation::Seen) => self.enter_next(),
            (_, position, _) => {
                self.progress.position = position;
                return false;
            }
        }
        true
    }

    fn compare(&mut self, lab: &Lab, index: usize, got: &[String]) {
        let exchange = &lab.exchanges[index];
        let mismatch = Mismatch::find(exchange, got, &mut self.progress.ids);
        self.progress.findings.extend(mismatch.map(Finding::Output));
        match index + 1 < lab.exchanges.len() {
            true => self.progress.position = Position::Exchange(index + 1),
            false => self.enter_next(),
        }
    }

    fn take_question(
        &mut self,
        predict: &crate::format::Predict,
        mut question: Question,
        observation: &Observation,
    ) -> bool {
        let is_taken = question.advance(predict, observation, &mut self.progress);
        let is_over = question.is_over();
        self.progress.position = Position::Question(question);
        if is_over {
            self.enter_next();
        }
        is_taken
    }

    fn enter_next(&mut self) {
        self.enter(self.progress.block + 1);
    }

    /// Moves to the first block at or after `first` that is not skipped.
    pub(crate) fn enter(&mut self, first: usize) {
        let blocks = self.lesson.blocks.iter().enumerate().skip(first);
        for (index, block) in blocks {
            if let Some(position) = self.begin(block) {
                self.progress.block = index;
                self.progress.position = position;
                return;
            }
        }
        self.progress.block = self.lesson.blocks.len();
        self.progress.position = Position::Done;
    }

    /// Returns the initial position in `block`, or `None` if the block is skipped.
    fn begin(&self, block: &Block) -> Option<Position> {
        let progress = &self.progress;
        match block {
            Block::Lab(lab) => {
                let is_left_out =
                    lab.place == BlockTarget::Simulator && progress.target == Target::Live;
                let is_empty = lab.exchanges.is_empty();
                (!is_left_out && !is_empty).then_some(Position::Exchange(0))
            }
            Block::Predict(_) => Some(Position::Question(Question::new(progress.mode))),
            // Skip these blocks on a real cluster, which cannot rewind. Levels run there after
            // conversion by `Lesson::solved`.
            Block::Goal(_) | Block::Incident(_) | Block::Task(_) => {
                (progress.target == Target::Simulator).then_some(Position::Whole)
            }
            Block::Prose(_) | Block::Quiz(_) | Block::Look(_) => {
                (progress.mode == Mode::Learn).then_some(Position::Whole)
            }
        }
    }

    /// Whether the progress is valid for this lesson.
    fn is_valid(&self) -> bool {
        let block = self.lesson.blocks.get(self.progress.block);
        match (block, &self.progress.position) {
            (None, Position::Done) => self.progress.block == self.lesson.blocks.len(),
            (Some(Block::Lab(lab)), Position::Exchange(index)) => *index < lab.exchanges.len(),
            (Some(Block::Predict(predict)), Position::Question(question)) => {
                question.is_valid_for(predict)
            }
            (Some(Block::Quiz(_)), Position::QuizVerdict(_) | Position::Whole)
            | (Some(Block::Goal(_)), Position::GoalVerdict(_) | Position::Whole)
            | (Some(Block::Task(_)), Position::Whole)
            | (Some(Block::Prose(_) | Block::Look(_) | Block::Incident(_)), Position::Whole) => {
                true
            }
            _ => false,
        }
    }
}

fn perform(lab: &Lab, index: usize) -> RunnerRequest {
    match lab.exchanges.get(index) {
        None => RunnerRequest::Done,
        Some(exchange) => {
            RunnerRequest::Perform { line: exchange.line, action: exchange.action.clone() }
        }
    }
}
