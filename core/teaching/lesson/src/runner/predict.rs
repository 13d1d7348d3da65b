//! The runner's state machine for a prediction: question, mark, step, verdict, counter-runs.

use hashslot_sim::step::Line;
use serde::{Deserialize, Serialize};

use super::{CounterRun, Mode, Observation, Progress, RunnerRequest};
use crate::format::answer::{has_other_slot, is_answer, matching_options, option_matches};
use crate::format::expected::trimmed;
use crate::format::{Finding, Predict, error_of};

/// A prediction being played.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Question {
    stage: Stage,
    /// The index of the chosen option: 0 in a test, the number of options if the learner skipped.
    chosen: usize,
    /// The step's output on the lesson's main run.
    got: Vec<String>,
    /// The index of the option that matches `got`.
    right: Option<usize>,
    counter: Option<CounterRun>,
    can_fork: bool,
    /// The first failed `counter:` step of the current option: its line, and the error.
    #[serde(default)]
    counter_error: Option<(usize, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Stage {
    Ask,
    Mark,
    /// Running the step whose output is predicted, on the lesson's main run.
    Step,
    Verdict,
    Fork(usize),
    /// One of an option's `counter:` steps, on a fork.
    CounterStep {
        option: usize,
        index: usize,
    },
    /// The predicted step, repeated on the fork after this option's `counter:` steps.
    CounterEnd(usize),
    Back(usize),
    Over,
}

impl Question {
    pub fn new(mode: Mode) -> Question {
        let stage = match mode {
            Mode::Learn => Stage::Ask,
            Mode::Test => Stage::Mark,
        };
        Question {
            stage,
            chosen: 0,
            got: Vec::new(),
            right: None,
            counter: None,
            can_fork: true,
            counter_error: None,
        }
    }

    pub fn is_over(&self) -> bool {
        self.stage == Stage::Over
    }

    pub fn next(&self, predict: &Predict, block: usize) -> RunnerRequest {
        match self.stage {
            Stage::Ask => RunnerRequest::Predict { block },
            Stage::Mark => RunnerRequest::Mark,
            Stage::Step | Stage::CounterEnd(_) => RunnerRequest::Perform {
                line: predict.step_line,
                action: Line::Step(predict.step.clone()),
            },
            Stage::Verdict => RunnerRequest::Verdict {
                block,
                chosen: self.chosen,
                right: self.right,
                got: self.got.clone(),
                counter: self.counter.clone(),
            },
            Stage::Fork(option) => RunnerRequest::Fork { option },
            Stage::CounterStep { option, index } => {
                let counter = &predict.options[option].counters[index];
                RunnerRequest::Perform {
                    line: counter.line,
                    action: Line::Step(counter.step.clone()),
                }
            }
            Stage::Back(_) => RunnerRequest::Back,
            Stage::Over => RunnerRequest::Done,
        }
    }

    /// Advances by `observation`; returns `false` if it does not fit. Changes only the ids and
    /// findings of `progress`.
    pub fn advance(
        &mut self,
        predict: &Predict,
        observation: &Observation,
        progress: &mut Progress,
    ) -> bool {
        let next = match (self.stage, observation) {
            (Stage::Ask, Observation::Chosen(chosen)) if *chosen < predict.options.len() => {
                self.chosen = *chosen;
                Stage::Mark
            }
            (Stage::Ask, Observation::ChosenAll(chosen)) if chosen.is_empty() => {
                self.chosen = predict.options.len();
                Stage::Mark
            }
            (Stage::Mark, Observation::Seen) => Stage::Step,
            (Stage::Mark, Observation::Impossible) => {
                self.can_fork = false;
                Stage::Step
            }
            (Stage::Step, Observation::Printed(got)) => {
                self.evaluate(predict, got, progress);
                self.next_stage(predict, progress.mode)
            }
            (Stage::Verdict, Observation::Seen) => Stage::Over,
            (Stage::Verdict, Observation::WhatIf(option)) if self.has_counter(predict, *option) => {
                Stage::Fork(*option)
            }
            (Stage::Fork(option), Observation::Seen) => Stage::CounterStep { option, index: 0 },
            (Stage::Fork(_), Observation::Impossible) => {
                self.can_fork = false;
                self.next_stage(predict, progress.mode)
            }
            (Stage::CounterStep { option, index }, Observation::Printed(got)) => {
                let counter = &predict.options[option].counters[index];
                let error = || Some((counter.line, error_of(&counter.step, got)?));
                self.counter_error = self.counter_error.take().or_else(error);
                match index + 1 < predict.options[option].counters.len() {
                    true => Stage::CounterStep { option, index: index + 1 },
                    false => Stage::CounterEnd(option),
                }
            }
            (Stage::CounterEnd(option), Observation::Printed(got)) => {
                self.evaluate_counter(predict, option, got, progress);
                Stage::Back(option)
            }
            (Stage::Back(option), Observation::Seen) => match progress.mode {
                Mode::Learn => Stage::Verdict,
                Mode::Test => self.counter_from(predict, option + 1),
            },
            _ => return false,
        };
        self.stage = next;
        true
    }

    /// Matches the step's output against every option and records the findings.
    fn evaluate(&mut self, predict: &Predict, got: &[String], progress: &mut Progress) {
        let Progress { ids, findings, .. } = progress;
        let got = trimmed(got).to_vec();
        let right = matching_options(&predict.options, &got, ids);
        self.right = right.first().copied();
        if right.is_empty() {
            findings.push(Finding::NoOption { line: predict.step_line, got: got.clone() });
        }
        for &other in right.iter().skip(1) {
            findings.push(Finding::TwoOptions {
                first: predict.options[right[0]].line,
                second: predict.options[other].line,
                got: got.clone(),
            });
        }
        for option in right.iter().map(|&index| &predict.options[index]) {
            is_answer(&option.output, &got, ids);
            if option.never.is_some() {
                findings.push(Finding::Forbidden { option: option.line, got: got.clone() });
            }
            if has_other_slot(&option.output, &got) {
                findings.push(Finding::OtherSlot { option: option.line, got: got.clone() });
            }
        }
        self.got = got;
    }

    fn evaluate_counter(
        &mut self,
        predict: &Predict,
        option: usize,
        got: &[String],
        progress: &mut Progress,
    ) {
        let choice = &predict.options[option];
        let got = trimmed(got).to_vec();
        let came_true = option_matches(&predict.options, option, &got, &progress.ids);
        let error = self.counter_error.take();
        if let (false, Some(last)) = (came_true, choice.counters.last()) {
            progress.findings.push(match error {
                Some((line, error)) => Finding::CounterError { line, error },
                None => Finding::Counter { line: last.line, got: got.clone() },
            });
        }
        self.counter = Some(CounterRun { option, got, came_true });
    }

    fn next_stage(&self, predict: &Predict, mode: Mode) -> Stage {
        match mode {
            Mode::Learn => Stage::Verdict,
            Mode::Test => self.counter_from(predict, 0),
        }
    }

    /// Returns the state that runs the `counter:` steps of the first option at or after index
    /// `first` that has any; `Over` if there is none.
    fn counter_from(&self, predict: &Predict, first: usize) -> Stage {
        let mut options = first..predict.options.len();
        match options.find(|&option| self.has_counter(predict, option)) {
            Some(option) => Stage::Fork(option),
            None => Stage::Over,
        }
    }

    fn has_counter(&self, predict: &Predict, option: usize) -> bool {
        let choice = predict.options.get(option);
        self.can_fork && choice.is_some_and(|choice| !choice.counters.is_empty())
    }

    /// Whether this state is valid for `predict`.
    pub fn is_valid_for(&self, predict: &Predict) -> bool {
        let is_option = |option: usize| option < predict.options.len();
        let is_stage = match self.stage {
            Stage::Fork(option) | Stage::CounterEnd(option) | Stage::Back(option) => {
                is_option(option)
            }
            Stage::CounterStep { option, index } => {
                is_option(option) && index < predict.options[option].counters.len()
            }
            _ => true,
        };
        is_stage && self.chosen <= predict.options.len()
    }
}
