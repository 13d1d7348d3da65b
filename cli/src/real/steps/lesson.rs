//! Runs a lesson on a real cluster.
//!
//! It uses the simulator's runner. A real cluster cannot rewind, so counter-runs are skipped, as
//! are blocks marked `on=simulator`.

use std::sync::Arc;

use hashslot_core::lesson::{Finding, Lesson, Mode, Observation, Runner, RunnerRequest, Target};
use hashslot_core::sim::step::Line;

use crate::real::Cluster;

/// Runs a whole lesson on `cluster` and returns the deviations from its expected output. `on_line`
/// is called after each line with its line number, action and output.
pub fn play(
    lesson: Arc<Lesson>,
    cluster: &mut Cluster,
    mut on_line: impl FnMut(usize, &Line, &[String]),
) -> Vec<Finding> {
    let mut runner = Runner::new(lesson, Mode::Test, Target::Live);
    loop {
        let observation = match runner.next() {
            RunnerRequest::Done => return runner.findings().to_vec(),
            RunnerRequest::Perform { line, action } => {
                let printed = cluster.perform(&action);
                on_line(line, &action, &printed);
                Observation::Printed(printed)
            }
            RunnerRequest::Mark | RunnerRequest::Fork { .. } => Observation::Impossible,
            _ => Observation::Seen,
        };
        runner.answer(observation).expect("it is what was asked, and a test waits for nobody");
    }
}
