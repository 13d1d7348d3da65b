//! The player's part in repairs: it withholds them during a goal, and tries them on a branch.

use hashslot_diagnosis::survival::{self, Survival};
use hashslot_diagnosis::{self as diagnosis, Diagnosis};
use hashslot_message::Sentence;
use hashslot_sim::step::{Line, Port, Step};

use super::Player;
use crate::{RunnerRequest, transcript};

impl Player {
    /// Explains the state of a node. While a goal is open, finding the remedy is the learner's
    /// task, so the diagnosis has none.
    pub fn diagnose(&self, node: Port) -> Option<Diagnosis> {
        let mut diagnosis = diagnosis::diagnose(&self.session, node)?;
        if let Some(finding) = diagnosis.finding.as_mut().filter(|_| self.has_open_goal()) {
            finding.remedies.clear();
            finding.advice = Some(Sentence::new("advice-goal"));
        }
        Some(diagnosis)
    }

    /// Plays every single loss. While a goal is open, the result has no repair.
    pub fn survival(&self) -> Result<Survival, String> {
        let mut found = survival::survival(self.session.world()).map_err(|why| why.english())?;
        if self.has_open_goal() {
            (found.repair, found.advice) = (None, None);
        }
        Ok(found)
    }

    /// Plays steps on a new branch that forks at the present. Fails during a goal, or if a line is
    /// no step.
    pub fn try_on_branch(&mut self, lines: &[String]) -> Result<(), String> {
        if self.has_open_goal() {
            return Err("reach the goal first, or ask for its solution".to_owned());
        }
        let steps: Result<Vec<Step>, _> = lines.iter().map(|line| Step::parse(line)).collect();
        let steps = steps.map_err(|error| format!("{}; {}", error.message, error.help))?;
        let first = steps.first().ok_or("there is no step to try")?;
        self.session.fork(format!("remedy: {}", self.session.name_of(first)));
        for step in steps {
            transcript::perform(&mut self.session, &Line::Step(step));
        }
        Ok(())
    }

    fn has_open_goal(&self) -> bool {
        matches!(self.next(), RunnerRequest::Goal { .. })
    }
}
