//! A run of given steps, on which the conditions and numbers of tasks can be evaluated.

use hashslot_base::{TextError, Time};
use hashslot_sim::Session;
use hashslot_sim::session::Twin;
use hashslot_sim::step::{Port, Step};

use super::{Counters, Evidence, StepOutcome, replicas_in};
use crate::format::blocks::SourceLine;
use crate::format::{Measure, TaskCondition, task_condition};

/// Parses a condition, as after a task's `when:`.
pub fn parse_condition(text: &str) -> Result<TaskCondition, TextError> {
    task_condition(SourceLine { number: 1, text }, text)
}

/// Parses the name of a number, such as `turned away`.
pub fn parse_measure(name: &str) -> Result<Measure, TextError> {
    Measure::parse(name)
}

/// A session, with the outcomes of its steps.
#[derive(Clone)]
pub struct ScriptedRun {
    /// The session. Conditions are evaluated at its present.
    pub session: Session,
    /// Each step, with the time at which it ended.
    steps: Vec<(StepOutcome, Time)>,
    first_replicas: Vec<Port>,
}

impl ScriptedRun {
    /// Begins at the present of `session`.
    pub fn new(session: Session) -> ScriptedRun {
        let first_replicas = replicas_in(session.world());
        ScriptedRun { session, steps: Vec::new(), first_replicas }
    }

    /// Plays the steps of an experiment on Redis once more, so that their outcomes can be judged.
    /// `first_replicas` are the nodes that were replicas before it.
    pub fn of_twin(twin: &Twin, first_replicas: Vec<Port>) -> ScriptedRun {
        let mut run = ScriptedRun { first_replicas, ..ScriptedRun::new(twin.start()) };
        for (at, step) in twin.steps() {
            run.session.run_for(at.max(run.session.now()).since(run.session.now()));
            run.perform(step);
        }

        let (now, end) = (run.session.now(), twin.session().now());
        run.session.run_for(end.max(now).since(now));
        run
    }

    /// The nodes that were replicas at the start.
    pub fn first_replicas(&self) -> &[Port] {
        &self.first_replicas
    }

    /// Executes a step.
    pub fn perform(&mut self, step: &Step) -> &StepOutcome {
        let outcome = StepOutcome::run(&mut self.session, step);
        self.steps.push((outcome, self.session.now()));
        &self.steps[self.steps.len() - 1].0
    }

    /// The steps so far, each with the time at which it ended.
    pub fn steps(&self) -> impl Iterator<Item = (&StepOutcome, Time)> {
        self.steps.iter().map(|(outcome, ended)| (outcome, *ended))
    }

    /// Evaluates a condition.
    pub fn holds(&self, condition: &TaskCondition) -> bool {
        self.evidence().holds(condition)
    }

    /// Evaluates a number.
    pub fn measure(&self, measure: Measure) -> u64 {
        self.evidence().measure(measure)
    }

    fn evidence(&self) -> Evidence<'_> {
        let past = self.steps().filter(|(_, ended)| *ended <= self.session.now());
        let counters = Counters { replicas: &self.first_replicas, ..Counters::default() };
        Evidence { counters, ..Evidence::new(&self.session, past.map(|(outcome, _)| outcome)) }
    }
}
