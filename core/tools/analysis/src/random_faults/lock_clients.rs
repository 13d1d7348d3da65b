//! Two clients that compete for a lock during the fault schedule.
//!
//! Each repeatedly tries to acquire it for ten seconds and never releases it. So it is almost
//! always held, and a lost lock is soon granted to the other client.

use hashslot_base::{SimDuration, SimRng};
use hashslot_sim::Setup;
use hashslot_sim::step::Step;

use super::schedule::{FAULT_PHASE, TimedStep};

const CLIENTS: [&str; 2] = ["one", "two"];

/// Generates the steps of the two clients for the setup's seed.
pub(super) fn share_a_lock(setup: &Setup) -> Vec<TimedStep> {
    let mut rng = SimRng::new(setup.seed, "lockers", 0);
    let step = |at: SimDuration, line: String| {
        let step = Step::parse(&line).expect("a program's line is a line");
        TimedStep { at, step, deed: None }
    };
    let port = setup.first_port;
    let begin =
        CLIENTS.map(|name| step(SimDuration::ZERO, format!("$ client {name} follow via {port}")));
    let mut steps = begin.to_vec();
    let mut at = SimDuration::from_millis(500);
    while at < FAULT_PHASE {
        let name = CLIENTS[rng.range(2) as usize];
        steps.push(step(at, format!("{name}> SET lock {name} NX PX 10000")));
        at = at + SimDuration::from_micros(200_000 + rng.range(2_000_000));
    }
    steps
}
