//! Jobs: the pieces in which a study is done.
//!
//! The problem: the core has no threads, the command line has threads, and the page has workers
//! that share no memory. The idea: a study hands out rounds of jobs, which are plain data. A front
//! end does the jobs of a round side by side, and hands their outcomes back in the same order. So
//! the result does not depend on the number of processors, and one can stop at any time.

use serde::{Deserialize, Serialize};

use super::diagram::Diagram;
use super::export::Format;
use super::{Change, Comparison, Experiment, Found, Point, Run, Terrain, odds, search};
use crate::explore::{Cost, Quarry, Tactic};
use crate::words::Span;

/// Work that takes rounds of jobs.
pub trait Study {
    /// The next jobs, when all earlier ones are handed back; none if the study is complete.
    fn round(&mut self) -> Vec<Job>;

    /// Takes in the outcome of the oldest job that is still out.
    fn take(&mut self, outcome: Outcome);

    /// How far it is, for a person who waits.
    fn progress(&self) -> String;
}

/// A piece of work that needs nothing but itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Job {
    Scout {
        terrain: Terrain,
        seed: u64,
        tactic: Tactic,
        wanted: Vec<Quarry>,
    },
    Shorten {
        terrain: Terrain,
        seed: u64,
        tactic: Tactic,
        quarry: Quarry,
    },
    Measure {
        experiment: Experiment,
        value: String,
        seed: u64,
    },
    /// Finds what goes wrong in a run, and when.
    Outline(Run),
    /// Plays the rest of a run so many times, from this time after its first step.
    Weigh {
        run: Run,
        at: Span,
        tries: u64,
    },
    Compare(Run, Change),
    Draw(Run),
    Export(Run, Format),
}

/// What comes of a job, in the order of [`Job`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Outcome {
    Scouted { seed: u64, seen: Vec<Quarry>, runs: u64 },
    Shortened(Option<Found>),
    Measured(Cost),
    Outlined { what: String, after: Span },
    Weighed(Point),
    Compared(Comparison),
    Drawn(std::sync::Arc<Diagram>),
    Exported(Format, String),
}

impl Job {
    /// Does the work. An error is a sentence for the person, and ends the study.
    pub fn work(&self) -> Result<Outcome, String> {
        Ok(match self {
            Job::Scout { terrain, seed, tactic, wanted } => {
                let scouted = terrain.ground(*seed)?.scout(*tactic, wanted);
                let seen = scouted.leads.iter().map(|(quarry, _)| *quarry).collect();
                Outcome::Scouted { seed: *seed, seen, runs: scouted.runs }
            }
            Job::Shorten { terrain, seed, tactic, quarry } => {
                Outcome::Shortened(search::shorten(terrain, *seed, *tactic, *quarry)?)
            }
            Job::Measure { experiment, value, seed } => {
                Outcome::Measured(experiment.measure(value, *seed)?)
            }
            Job::Outline(run) => {
                let course = odds::course(run)?;
                Outcome::Outlined {
                    what: course.way.to_owned(),
                    after: course.at.since(course.begins()),
                }
            }
            Job::Weigh { run, at, tries } => {
                Outcome::Weighed(Point::of(&odds::course(run)?, *at, *tries))
            }
            Job::Compare(run, change) => Outcome::Compared(Comparison::of(run, change)?),
            Job::Draw(run) => Outcome::Drawn(Diagram::of(&run.with_messages()?).into()),
            Job::Export(run, format) => Outcome::Exported(*format, format.write(run)?),
        })
    }
}

/// A study of one job.
pub struct Once {
    job: Option<Job>,
    outcome: Option<Outcome>,
}

impl Once {
    pub fn new(job: Job) -> Once {
        Once { job: Some(job), outcome: None }
    }

    pub fn outcome(&self) -> Option<&Outcome> {
        self.outcome.as_ref()
    }
}

impl Study for Once {
    fn round(&mut self) -> Vec<Job> {
        self.job.take().into_iter().collect()
    }

    fn take(&mut self, outcome: Outcome) {
        self.outcome = Some(outcome);
    }

    fn progress(&self) -> String {
        "playing the run".to_owned()
    }
}
