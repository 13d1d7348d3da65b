//! Direct access to a session, for `make bench` and for the test that compares the digests of this
//! module with the native ones. Nothing on the page calls it.

use hashslot_base::{SimDuration, Time};
use hashslot_sim::Level;
use hashslot_sim::bootstrap::Setup;
use hashslot_sim::session::{Budget, Session};
use hashslot_sim::step::{Line, Step};
use wasm_bindgen::prelude::wasm_bindgen;

/// A session for benchmarks and tests. By default: three masters with one replica each, a node
/// timeout of 2 s, and tracing on.
#[wasm_bindgen]
pub struct Trial {
    session: Session,
}

#[wasm_bindgen]
impl Trial {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Trial {
        let mut setup = Setup { seed: 1, masters: 3, replicas: 1, ..Setup::default() };
        setup.config.node_timeout_ms = 2_000;
        Trial { session: Session::new(setup) }
    }

    /// Creates a cluster of `nodes` nodes, half of them masters, with the default node timeout and
    /// a trace without messages.
    pub fn large(nodes: u16) -> Trial {
        let setup = Setup { masters: nodes / 2, ..Setup::default() };
        Trial { session: Session::with(setup, Level::Facts, Budget::default()) }
    }

    /// Plays a saved run to its end. Throws unless it ends with the digest that the text states.
    pub fn load(saved: &str) -> Result<Trial, String> {
        Session::load(saved).map(|session| Trial { session }).map_err(|error| error.to_string())
    }

    /// Runs a script line, such as `$ workload 50/s`.
    pub fn run_line(&mut self, line: &str) {
        if let Line::Step(step) =
            Line::parse(line).expect("the bench writes lines that can be read")
        {
            self.session.apply(&step);
        }
    }

    /// Advances simulated time by `millis` milliseconds.
    pub fn run(&mut self, millis: u32) {
        self.session.apply(&Step::Run(SimDuration::from_millis(u64::from(millis))));
    }

    /// Seeks to `millis` milliseconds after the start.
    pub fn seek(&mut self, millis: u32) {
        let origin = self.session.world().origin();
        let at: Time = origin + SimDuration::from_millis(u64::from(millis));
        self.session.seek(at);
    }

    /// The number of events in the trace.
    pub fn event_count(&self) -> usize {
        self.session.trace().len()
    }
}

impl Default for Trial {
    fn default() -> Trial {
        Trial::new()
    }
}
