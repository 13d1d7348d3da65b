//! Methods kept for compatibility. Each calls its replacement and renders the result in English.

use std::borrow::Cow;
use std::sync::Arc;

use hashslot_base::{SimDuration, TextError};
use hashslot_diagnosis::survival::Survival;
use hashslot_message::{English, Message, Template};
use hashslot_sim::step::{Line, Step};

use crate::format::{Goal, Lesson, Unit};
use crate::incident::{IncidentRequest, KnownNode, Seen, Verdict, VerdictRow};
use crate::{Observation, Player, Refusal};

/// Splits a refusal into the message and the help of a [`TextError`].
fn parts(refusal: Refusal) -> (String, String) {
    (refusal.reason.english(), refusal.help.map(|help| help.english()).unwrap_or_default())
}

impl Player {
    /// [`Player::answer`], with an English error.
    pub fn observe(&mut self, observation: Observation) -> Result<(), String> {
        Ok(self.answer(observation)?)
    }

    /// Parses `line`, and runs it with [`Player::execute`].
    pub fn do_line(&mut self, line: &str) -> Result<Vec<String>, TextError> {
        let refused = |(message, help)| TextError::new(1, line.chars().count(), message, help);
        self.execute(&Line::parse(line)?).map(|output| output.lines).map_err(parts).map_err(refused)
    }

    /// [`Player::switch_branch`], with an English error.
    pub fn switch(&mut self, branch: usize) -> Result<(), String> {
        Ok(self.switch_branch(branch)?)
    }

    /// [`Player::delete_branch`], with an English error.
    pub fn drop_branch(&mut self, branch: usize) -> Result<(), String> {
        Ok(self.delete_branch(branch)?)
    }

    /// [`Player::play_losses`], with an English error.
    pub fn survival(&self) -> Result<Survival, String> {
        Ok(self.play_losses()?)
    }

    /// Parses `lines`, and runs them with [`Player::try_remedy`].
    pub fn try_on_branch(&mut self, lines: &[String]) -> Result<(), String> {
        let steps: Result<Vec<Step>, _> = lines.iter().map(|line| Step::parse(line)).collect();
        Ok(self.try_remedy(&steps.map_err(Refusal::from)?)?)
    }

    /// [`Player::start_incident`], with an English error.
    pub fn of_incident(lesson: Arc<Lesson>, seed: u32) -> Result<Player, String> {
        Ok(Player::start_incident(lesson, seed)?)
    }

    /// [`Player::handle_incident`], with an English error.
    pub fn on_incident(&mut self, request: IncidentRequest) -> Result<(), String> {
        Ok(self.handle_incident(request)?)
    }
}

impl Goal {
    /// [`Goal::check_allowed`], as an English message and help text.
    pub fn refusal(&self, line: &Line, spent: u32) -> Option<(String, String)> {
        self.check_allowed(line, spent).err().map(parts)
    }

    /// [`Goal::tool_list`] in English, such as "kill, cut and MSET".
    pub fn tools_in_words(&self) -> String {
        self.tool_list().render(&English)
    }
}

impl Unit {
    /// [`Unit::amount`] in English: `1 fault`, `2 steps`.
    pub fn counted(self, count: u32) -> String {
        self.amount(count).english()
    }
}

impl KnownNode {
    /// [`KnownNode::facts`] in English.
    pub fn lines(&self) -> Vec<(String, SimDuration)> {
        let line = |fact: Seen<Message>| match fact.by == self.port {
            true => (fact.value.english(), fact.elapsed),
            false => (format!("{}, says {}", fact.value.english(), fact.by), fact.elapsed),
        };
        self.facts().into_iter().map(line).collect()
    }
}

impl Verdict {
    /// [`Verdict::report`] in English: each question, its answer, and whether that is good.
    pub fn rows(&self) -> Vec<(&'static str, String, bool)> {
        let english = |row: VerdictRow| match row.question.template() {
            Template::Single(Cow::Borrowed(question)) => {
                (*question, row.answer.english(), row.is_good)
            }
            _ => unreachable!("a question is a literal without arguments"),
        };
        self.report().into_iter().map(english).collect()
    }
}
