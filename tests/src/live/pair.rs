//! A real and a simulated cluster that run the same steps.

use hashslot::real::diff::{Said, simulate};
use hashslot::real::{Cluster, Noted, Persistence, Program};
use hashslot_core::base::Span;
use hashslot_core::sim::step::Step;
use hashslot_core::sim::{Level, Setup, Trace, World};

/// A real and a simulated cluster with the same setup.
pub struct Pair {
    pub real: Cluster,
    pub simulated: World,
    pub trace: Trace,
}

impl Pair {
    /// Starts both clusters. The real nodes also get `settings`, as in redis.conf.
    pub fn start(program: &Program, setup: &Setup, settings: &[(&str, &str)]) -> Pair {
        let real = Cluster::with_settings(program, setup, Persistence::Keep, settings);
        let real = real.unwrap_or_else(|trouble| panic!("{trouble}"));
        let simulated = World::formed(setup.clone());
        Pair { real, simulated, trace: Trace::new(Level::Facts) }
    }

    /// Applies a step to both clusters and returns the client output of each, the real one first.
    pub fn both(&mut self, step: &Step) -> [Vec<Said>; 2] {
        let simulated = simulate(&mut self.simulated, &mut self.trace, step);
        [apply_to_real(&mut self.real, step), simulated].map(without_pushes)
    }

    /// Runs both clusters for a duration.
    pub fn let_pass(&mut self, span: Span) {
        self.both(&Step::Run(span));
    }
}

/// Applies a step to a real cluster and returns its client output, plus the error if the step is
/// rejected.
pub fn apply_to_real(cluster: &mut Cluster, step: &Step) -> Vec<Said> {
    let (noted, verdict) = cluster.apply(step);
    let said = |noted: Noted| Said::of(noted.client, &noted.note);
    let refusal = verdict.err().map(|trouble| Said::Refused(trouble.to_string()));
    noted.into_iter().filter_map(said).chain(refusal).collect()
}

/// Pushed messages may arrive during any later step, so they are not compared.
pub fn without_pushes(mut said: Vec<Said>) -> Vec<Said> {
    said.retain(|said| !matches!(said, Said::Heard { .. }));
    said
}
