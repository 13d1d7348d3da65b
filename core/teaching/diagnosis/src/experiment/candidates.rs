//! The steps that an experiment leaves out.
//!
//! A candidate is a fault, or a command that changes roles, slots, members or settings. Other steps
//! would be named for trivial reasons: without its SET, no write is lost, and without `add node`,
//! nothing happens to that node.

use hashslot_base::EventId;
use hashslot_node::spec_of;
use hashslot_sim::redis_cli::{Mode, Subcommand};
use hashslot_sim::session::rerun::Recording;
use hashslot_sim::step::{AddressStep, DomainAction, MachineStep, Step, WorkStep};

/// The commands that change more than keys, and those that delete or move many keys.
#[rustfmt::skip]
const CHANGING_COMMANDS: &[&str] = &[
    "acl|deluser", "acl|setuser", "client|kill", "client|pause", "config|set", "config|rewrite",
    "debug", "failover", "flushall", "flushdb", "migrate", "replicaof", "shutdown", "slaveof",
    "cluster|addslots", "cluster|addslotsrange", "cluster|bumpepoch", "cluster|delslots",
    "cluster|delslotsrange", "cluster|failover", "cluster|flushslot", "cluster|flushslots",
    "cluster|forget", "cluster|meet", "cluster|migrateslots", "cluster|migration",
    "cluster|cancelslotmigrations", "cluster|replicate", "cluster|reset",
    "cluster|set-config-epoch", "cluster|setslot",
    "sentinel|config", "sentinel|failover", "sentinel|monitor", "sentinel|remove",
    "sentinel|reset", "sentinel|set",
];

/// A step that can be left out.
pub struct Candidate {
    /// Its number in the script. A call of redis-cli has those of its answers too.
    pub numbers: Vec<usize>,
    pub event: EventId,
}

/// The candidates of a recording, latest first.
pub fn of(recording: &Recording) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    let mut answers = Vec::new();
    for recorded in recording.steps.iter().rev() {
        let mut numbers = vec![recorded.number];
        match recorded.step {
            Step::Answer(_) => answers.push(recorded.number),
            Step::RedisCli(_) => numbers.append(&mut answers),
            _ => {}
        }
        if recorded.world_before().is_some() && !recorded.was_refused {
            candidates.push(Candidate { numbers, event: recorded.event });
        }
    }
    candidates
}

/// Whether the step stops a process, or disturbs a network, a clock or a disk.
pub fn is_fault(step: &Step) -> bool {
    match step {
        Step::Kill(_)
        | Step::Crash(_)
        | Step::Terminate(_)
        | Step::Pause(_)
        | Step::Cut { .. }
        | Step::Partition(_)
        | Step::Slow { .. }
        | Step::Drop { .. }
        | Step::Clock { .. }
        | Step::Interrupt
        | Step::Address(AddressStep::Close { .. })
        | Step::Work(WorkStep::FillDisk(_)) => true,
        Step::Machine(MachineStep::Act { action, .. }) => *action != DomainAction::Restore,
        _ => false,
    }
}

/// Whether the step only ends a fault. It is no cause, and nothing is lost if a trial refuses it.
pub fn is_repair(step: &Step) -> bool {
    matches!(
        step,
        Step::Heal(_)
            | Step::Undrop
            | Step::Resume(_)
            | Step::Address(AddressStep::Open { .. })
            | Step::Work(WorkStep::FreeDisk(_))
    )
}

/// Whether the step is a candidate in every experiment.
pub fn is_change(step: &Step) -> bool {
    match step {
        Step::Command { args, .. } => is_changing(args),
        Step::RedisCli(call) => match call.options().map(|options| options.mode) {
            Ok(Mode::Command(args) | Mode::Cluster(Subcommand::Call { args, .. })) => {
                is_changing(&args)
            }
            _ => call.manages_cluster(),
        },
        Step::Address(AddressStep::AddNode { .. } | AddressStep::Client { .. }) => false,
        // A restart can do harm: the node may come back empty, or before it was replaced.
        Step::Restart { .. }
        | Step::Upgrade { .. }
        | Step::Config { .. }
        | Step::Design(_)
        | Step::AddSentinel(_)
        | Step::Machine(_)
        | Step::Address(_)
        | Step::Work(_) => !is_repair(step),
        _ => is_fault(step),
    }
}

/// Whether the step is a candidate if the trace leads to it, as it does to a slow command.
pub fn can_be_blamed(step: &Step) -> bool {
    step.sent_command().is_some() || matches!(step, Step::Workload { .. })
}

fn is_changing(args: &[bytes::Bytes]) -> bool {
    spec_of(args).is_some_and(|spec| CHANGING_COMMANDS.contains(&spec.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_listed_command_exists() {
        for name in CHANGING_COMMANDS {
            let args: Vec<bytes::Bytes> = name.split('|').map(Into::into).collect();
            assert!(is_changing(&args), "{name}");
        }
    }
}
