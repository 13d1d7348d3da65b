//! `goal`: a state that the learner constructs.
//!
//! The problem: a task must be checked by what the learner has reached, not by how. The idea: a
//! goal names conditions, the tools that may be used, and how many steps with them. A solution
//! stands in the lesson; what it costs is *par*, so nobody writes par down, and a test plays it.
//!
//! Only steps with a tool count. Time passes for free, and whoever only looks pays nothing. A
//! redirect that a client follows counts as one more step, as it costs one more round trip.

mod read;
mod tool;

use serde::{Deserialize, Serialize};

use crate::words::Span;
use crate::world::condition::Condition;
use crate::world::step::{ClientName, Line, Step};

use super::answer::{is_answer, is_redirect_note};
use super::expected::{ExpectedLine, Ids};
use super::markdown::Markdown;
use super::predict::Counter;
pub(super) use read::read;
pub use tool::Tool;

/// A task with a budget.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Goal {
    pub line: usize,
    pub task: Markdown,
    pub tools: Vec<Tool>,
    pub budget: Budget,
    /// What must be true, all at one moment.
    pub wanted: Vec<Wanted>,
    /// Shown one after the other.
    pub hints: Vec<Markdown>,
    pub solution: Vec<Counter>,
}

/// How many steps with tools there may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// The line of the file, from 1.
    pub line: usize,
    pub most: u32,
    pub unit: Unit,
}

/// What the steps with tools are called.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unit {
    Faults,
    Steps,
}

impl Unit {
    /// `1 fault`, `2 steps`.
    pub fn counted(self, count: u32) -> String {
        let word = match self {
            Unit::Faults => "fault",
            Unit::Steps => "step",
        };
        format!("{count} {word}{}", if count == 1 { "" } else { "s" })
    }
}

/// A condition of a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wanted {
    pub line: usize,
    /// As written in the lesson.
    pub text: String,
    pub what: What,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum What {
    /// The condition has held for so long without a break.
    State { condition: Condition, held: Span },
    /// The learner has sent a command that begins with these words, and got this answer.
    Answer { client: Option<ClientName>, words: Vec<String>, output: Vec<ExpectedLine> },
}

/// What a line is to a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Use {
    /// It counts.
    Tool,
    /// Time passes, or somebody looks.
    Free,
    Forbidden,
}

impl Goal {
    /// What a step is to this goal.
    pub fn use_of(&self, step: &Step) -> Use {
        match step {
            _ if self.tools.iter().any(|tool| tool.covers(step)) => Use::Tool,
            _ if tool::only_looks(step) => Use::Free,
            _ => Use::Forbidden,
        }
    }

    /// How much a step costs that has printed this. One that was refused has done nothing.
    pub fn cost(&self, step: &Step, printed: &[String]) -> u32 {
        let is_refused = printed.iter().any(|line| line.starts_with("(refused) "));
        if is_refused || self.use_of(step) != Use::Tool {
            return 0;
        }
        // Where the goal names the node that must answer, finding that node is not the task.
        let names_node = |it: &Wanted| matches!(it.what, What::Answer { client: Some(_), .. });
        if self.wanted.iter().any(names_node) {
            return 1;
        }
        1 + printed.iter().filter(|line| is_redirect_note(line)).count() as u32
    }

    /// Why a line may not be done after steps that cost so much, and what may; nothing if it may.
    pub fn refusal(&self, line: &Line, spent: u32) -> Option<(String, String)> {
        let Line::Step(step) = line else { return None };
        match self.use_of(step) {
            Use::Free => None,
            Use::Tool if spent < self.budget.most => None,
            Use::Tool => {
                let all = self.budget.unit.counted(self.budget.most);
                let help = "begin it again, or go back in time";
                Some((format!("this goal allows only {all}"), help.to_owned()))
            }
            Use::Forbidden => {
                let help = format!("use {}, let time pass, or look", self.tools_in_words());
                Some(("this goal does not allow that".to_owned(), help))
            }
        }
    }

    /// `kill, cut and MSET`.
    pub fn tools_in_words(&self) -> String {
        let names: Vec<String> = self.tools.iter().map(|tool| format!("`{tool}`")).collect();
        match names.split_last() {
            Some((last, [])) => last.clone(),
            Some((last, others)) => format!("{} and {last}", others.join(", ")),
            None => String::new(),
        }
    }

    /// What the solution costs. No solution costs less.
    pub fn par(&self) -> u32 {
        let counts = |counter: &&Counter| self.use_of(&counter.step) == Use::Tool;
        self.solution.iter().filter(counts).count() as u32
    }

    /// Three stars at par, two for one step more, one for any solution.
    pub fn stars(&self, spent: u32) -> usize {
        match spent.saturating_sub(self.par()) {
            0 => 3,
            1 => 2,
            _ => 1,
        }
    }
}

impl Wanted {
    /// Whether a step of the learner has got the answer that is wanted; never, if a state is.
    pub fn is_answered_by(&self, step: &Step, printed: &[String]) -> bool {
        let What::Answer { client, words, output } = &self.what else { return false };
        let Step::Command { client: by, args, .. } = step else { return false };
        client.as_ref().is_none_or(|client| client == by)
            && tool::begins_with(args, words)
            && is_answer(output, printed, &mut Ids::default())
    }
}
