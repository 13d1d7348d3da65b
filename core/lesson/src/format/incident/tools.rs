//! The tools of an incident: what an operator of real machines can do, and nothing else.

use hashslot_sim::step::{DiskState, DomainAction, Line, MachineStep, Query, Step, WorkStep};

/// A message and its help text.
type Refusal = (&'static str, &'static str);

const BREAKS: Refusal =
    ("only a simulator can do that", "use commands, redis-cli, logs and restarts");

/// Returns why a learner may not use `line` during an incident; `None` if it is allowed.
pub fn refusal(line: &Line) -> Option<Refusal> {
    match line {
        Line::Step(step) => refusal_of_step(step),
        Line::Ask(Query::Log(_) | Query::NodesConf(_)) => None,
        Line::Ask(
            Query::Events { .. }
            | Query::Why(_)
            | Query::Beliefs(_)
            | Query::Writes
            | Query::Invariants
            | Query::Digest
            | Query::Facts(_)
            | Query::Survival,
        ) => Some((
            "only a simulator can show that, so it opens after the incident",
            "ask a node with INFO or CLUSTER NODES, or read its log with `$ log PORT`",
        )),
    }
}

fn refusal_of_step(step: &Step) -> Option<Refusal> {
    match &*step.without_address() {
        Step::RunUntil { .. } => Some((
            "only a simulator knows when a condition is true",
            "wait with `$ run 10s`, and then ask a node",
        )),
        Step::Heal(None) | Step::Undrop => Some((
            "the network team must know which link to repair",
            "name both ends: `$ heal PORT <-> PORT`",
        )),
        Step::Config { .. } => {
            Some(("a setting changes only if you reach the node", "send it CONFIG SET"))
        }
        Step::Workload { .. } | Step::WorkloadOff => {
            Some(("the users decide how much they send", "send commands of your own"))
        }
        Step::Restart { data: DiskState::TornConfig, .. }
        | Step::Machine(MachineStep::Act { action: DomainAction::Isolate, .. })
        | Step::Cut { .. }
        | Step::Partition(_)
        | Step::Slow { .. }
        | Step::Drop { .. }
        | Step::Roll { .. } => Some(BREAKS),
        Step::Work(work) => (!is_repair(work)).then_some(BREAKS),
        Step::Command { .. }
        | Step::Client { .. }
        | Step::RedisCli(_)
        | Step::Answer(_)
        | Step::Interrupt
        | Step::Run(_)
        | Step::Kill(_)
        | Step::Terminate(_)
        | Step::Crash(_)
        | Step::Pause(_)
        | Step::Resume(_)
        | Step::Restart { .. }
        | Step::Upgrade { .. }
        | Step::AddNode(_)
        | Step::AddSentinel(_)
        | Step::Machine(_)
        | Step::Address(_)
        | Step::Clock { .. }
        | Step::Heal(Some(_)) => None,
    }
}

/// Whether `step` returns a disk or a link to its normal state.
fn is_repair(step: &WorkStep) -> bool {
    matches!(
        step,
        WorkStep::FreeDisk(_)
            | WorkStep::DiskRate { rate: None, .. }
            | WorkStep::Bandwidth { rate: None, .. }
    )
}
