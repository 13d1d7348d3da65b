//! Restricts a learner in an incident to the steps that an operator of real machines could take.

use hashslot_message::message;
use hashslot_sim::step::{DiskState, DomainAction, Line, MachineStep, Query, Step, WorkStep};

use crate::Refusal;

/// Returns why a learner may not use `line` during an incident; `None` if it is allowed.
pub fn refusal(line: &Line) -> Option<Refusal> {
    match line {
        Line::Step(step) => refusal_of_step(step),
        Line::Ask(Query::Log(_) | Query::NodesConf(_)) | Line::Shell(_) => None,
        Line::Ask(
            Query::Events { .. }
            | Query::Why(_)
            | Query::Beliefs(_)
            | Query::Writes
            | Query::Invariants
            | Query::Digest
            | Query::Facts(_)
            | Query::Survival,
        ) => Some(Refusal::with_help(
            message!("only a simulator can show that, so it opens after the incident"),
            message!("ask a node with INFO or CLUSTER NODES, or read its log with `$ log PORT`"),
        )),
    }
}

fn refusal_of_step(step: &Step) -> Option<Refusal> {
    match &*step.without_address() {
        Step::RunUntil { .. } => Some(Refusal::with_help(
            message!("only a simulator knows when a condition is true"),
            message!("wait with `$ run 10s`, and then ask a node"),
        )),
        Step::Heal(None) | Step::Undrop => Some(Refusal::with_help(
            message!("the network team must know which link to repair"),
            message!("name both ends: `$ heal PORT <-> PORT`"),
        )),
        Step::Config { .. } => Some(Refusal::with_help(
            message!("a setting changes only if you reach the node"),
            message!("send it CONFIG SET"),
        )),
        Step::Workload { .. } | Step::WorkloadOff | Step::Shop(_) => Some(Refusal::with_help(
            message!("the users decide how much they send"),
            message!("send commands of your own"),
        )),
        Step::Restart { data: DiskState::TornConfig, .. }
        | Step::Machine(MachineStep::Act { action: DomainAction::Isolate, .. })
        | Step::Cut { .. }
        | Step::Partition(_)
        | Step::Slow { .. }
        | Step::Drop { .. }
        | Step::Design(_)
        | Step::Roll { .. } => Some(simulator_only()),
        Step::Work(work) => (!is_repair(work)).then(simulator_only),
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

fn simulator_only() -> Refusal {
    Refusal::with_help(
        message!("only a simulator can do that"),
        message!("use commands, redis-cli, logs and restarts"),
    )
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
