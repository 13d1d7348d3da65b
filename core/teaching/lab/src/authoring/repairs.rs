//! Generates candidate solutions for an incident, as script lines that a learner may type.

use hashslot_diagnosis::action::Operation;
use hashslot_diagnosis::planner::operator;
use hashslot_lesson::format::incident_refusal;
use hashslot_sim::Session;
use hashslot_sim::step::{Line, Port};

pub use operator::stopped;

/// Returns scripts that may repair the cluster without restarting the nodes `gone`.
pub fn candidates(session: &Session, gone: &[Port]) -> Vec<Vec<String>> {
    let is_allowed =
        |operation: &Operation| incident_refusal(&Line::Step(operation.step())).is_none();
    let mut all = operator::candidates(session, gone);
    all.retain(|operations| operations.iter().all(is_allowed));
    all.iter().map(|operations| operations.iter().map(Operation::line).collect()).collect()
}
