//! The released functions that return English text, each around one that returns a message.

use hashslot_base::SimDuration;
use hashslot_message::Message;
use hashslot_sim::Setup;
use hashslot_sim::step::Step;

use crate::{
    ClusterSpec, Cost, Experiment, Job, Metric, OddsReport, Outcome, Property, Search,
    SearchStrategy, Seeds, Sweep,
};

fn english(message: Message) -> String {
    message.english()
}

/// Returns the URL fragment that opens a lesson or a saved run, or the reason it cannot be opened.
pub fn link_to(file: &str, source: &str) -> Result<String, String> {
    crate::saved_run::fragment_of(file, source).map_err(english)
}

/// Applies `steps` to a new cluster under a workload, and measures it for `watch` from the first
/// step. Fails if the cluster does not form or a step is rejected.
pub fn measure(
    setup: &Setup,
    rate_per_second: u32,
    steps: &[Step],
    watch: SimDuration,
) -> Result<Cost, String> {
    crate::sweep::measure::cost_of(setup, rate_per_second, steps, watch).map_err(english)
}

/// Plays a lesson and returns its text with the actual output of its steps. Fails if the text is
/// not a valid lesson.
pub fn with_output(text: &str) -> Result<String, String> {
    crate::export::lesson::played(text).map_err(english)
}

impl Job {
    /// Runs the job. An error is a text for the user, and ends the study.
    pub fn work(&self) -> Result<Outcome, String> {
        self.run().map_err(english)
    }
}

impl Search {
    /// Creates a search. Fails if the cluster specification is invalid or a condition names a
    /// missing node.
    pub fn new(
        spec: ClusterSpec,
        tactic: SearchStrategy,
        seeds: Seeds,
        properties: &[Property],
    ) -> Result<Search, String> {
        Search::checked(spec, tactic, seeds, properties).map_err(english)
    }
}

impl Sweep {
    /// Creates a sweep with `seeds` runs per value. Fails if a value, a step or the number of seeds
    /// is invalid.
    pub fn new(experiment: Experiment, values: &[String], seeds: u64) -> Result<Sweep, String> {
        Sweep::checked(experiment, values, seeds).map_err(english)
    }
}

impl OddsReport {
    /// Describes the point of no return in one sentence.
    pub fn verdict(&self) -> String {
        self.verdict_message().english()
    }

    /// Describes the failure's probability from the start in one sentence; `None` before the first
    /// result.
    pub fn likelihood(&self) -> Option<String> {
        self.likelihood_message().map(english)
    }
}

impl Metric {
    /// Formats the median and its confidence interval, such as `2.20 (2.10 to 2.30)`, and the
    /// number of runs without a value.
    pub fn expected(&self, costs: &[Cost]) -> String {
        self.expected_message(costs).map(english).unwrap_or_default()
    }
}
