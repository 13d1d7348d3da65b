//! `Player` methods for Why's repairs and experiments, which are played on a branch, but not during
//! a goal.

use hashslot_diagnosis::experiment::fork_without;
use hashslot_diagnosis::report::RunWithout;
use hashslot_diagnosis::survival::{self, Survival};
use hashslot_diagnosis::{self as diagnosis, Diagnosis};
use hashslot_message::{Message, message, sentence};
use hashslot_sim::step::{Line, Port, Step};
use hashslot_view::designs::Disclosure;

use super::Player;
use crate::{Refusal, RunnerRequest, refusal, transcript};

impl Player {
    /// Explains the state of a node. While a goal is open, finding the remedy is the learner's
    /// task, so the diagnosis has none. In a workshop, it speaks of shell lines.
    pub fn diagnose(&self, node: Port) -> Option<Diagnosis> {
        if let Some(diagnosis) = self.explain_failed_line(node.number()) {
            return Some(diagnosis);
        }

        let mut diagnosis = diagnosis::diagnose_with(&self.session, node, self.disclosure())?;

        let findings = diagnosis.finding.iter_mut().chain(&mut diagnosis.other_finding);
        for finding in findings.filter(|_| self.has_open_goal()) {
            finding.remedies.clear();
            finding.advice =
                Some(sentence!("advice-goal", "The repair is your task in this goal."));
        }
        if self.lesson().is_workshop() {
            self.use_shell_lines(&mut diagnosis);
        }

        if let Some(experiment) = &mut diagnosis.experiment {
            experiment.run.take_if(|_| self.check_rerun().is_err());
        }
        Some(diagnosis)
    }

    /// Why says no more about a design than the picture shows.
    fn disclosure(&self) -> Disclosure {
        match self.experiment() {
            Some((_, task)) if task.is_secret => Disclosure::Secret,
            Some(_) if !self.compares_at_once() || !self.is_after_experiment() => Disclosure::Rule,
            None if self.challenge().is_some() => Disclosure::Rule,
            _ => Disclosure::RuleAndRedis,
        }
    }

    /// Simulates the failure of each node, machine and zone. During a goal, suggests no repair.
    pub fn play_losses(&self) -> Result<Survival, Refusal> {
        let mut found = survival::survival(self.session.world()).map_err(Message::from)?;
        if self.has_open_goal() {
            (found.repair, found.advice) = (None, None);
        }
        Ok(found)
    }

    /// Plays steps on a new branch that forks at the session's current time. Fails during a goal,
    /// or if `steps` is empty.
    pub fn try_remedy(&mut self, steps: &[Step]) -> Result<(), Refusal> {
        if self.has_open_goal() {
            return Err(refusal!("reach the goal first, or ask for its solution"));
        }
        let first = steps.first().ok_or_else(|| refusal!("there is no step to try"))?;
        let name = self.name_branch(message!("remedy: {step}", step = self.session.name_of(first)));
        self.session.fork(name);
        for step in steps {
            transcript::perform(&mut self.session, &Line::Step(step.clone()));
        }
        Ok(())
    }

    /// Opens the run that an experiment has described, on a new branch.
    #[doc(hidden)]
    pub fn run_without(&mut self, run: &RunWithout) -> Result<(), Refusal> {
        self.check_rerun()?;
        let mut label = Message::default();
        let name = |step: &Step| {
            label = message!("without {step}", step = step.to_string().trim_start_matches("$ "));
            label.english()
        };
        let forked = fork_without(&mut self.session, (&run.steps, run.longer), name);
        forked.ok_or_else(|| refusal!("this run cannot be played again without these steps"))?;
        self.name_branch(label);
        Ok(())
    }

    /// Fails where a run without a fault would count as the learner's success.
    fn check_rerun(&self) -> Result<(), Refusal> {
        match self.has_open_goal() || self.activity().is_on_main_run() {
            true => Err(refusal!("reach the goal first, or ask for its solution")),
            false => Ok(()),
        }
    }

    fn has_open_goal(&self) -> bool {
        matches!(self.next(), RunnerRequest::Goal { .. })
    }
}
