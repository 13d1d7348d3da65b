//! Two clients that compete for a lock during the fault schedule.
//!
//! Each repeatedly tries to acquire it for ten seconds and never releases it. So it is almost
//! always held, and a lost lock is soon granted to the other client.

use hashslot_base::{Dice, Span};
use hashslot_sim::Setup;
use hashslot_sim::step::Step;

use super::schedule::{FAULTS_FOR, Timed};

const PROGRAMS: [&str; 2] = ["one", "two"];

/// Generates the steps of the two clients for the setup's seed.
pub(super) fn share_a_lock(setup: &Setup) -> Vec<Timed> {
    let mut dice = Dice::new(setup.seed, "lockers", 0);
    let step = |at: Span, line: String| {
        let step = Step::parse(&line).expect("a program's line is a line");
        Timed { at, step, deed: None }
    };
    let port = setup.first_port;
    let begin = PROGRAMS.map(|name| step(Span::ZERO, format!("$ client {name} follow via {port}")));
    let mut steps = begin.to_vec();
    let mut at = Span::from_millis(500);
    while at < FAULTS_FOR {
        let name = PROGRAMS[dice.below(2) as usize];
        steps.push(step(at, format!("{name}> SET lock {name} NX PX 10000")));
        at = at + Span::from_micros(200_000 + dice.below(2_000_000));
    }
    steps
}
