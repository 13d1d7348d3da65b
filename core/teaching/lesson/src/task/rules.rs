//! Which steps a learner may take in a level, and which of them are moves.

use bytes::Bytes;
use hashslot_base::quote_arg;
use hashslot_node::spec_of;
use hashslot_sim::redis_cli::Mode;
use hashslot_sim::step::{MachineStep, Step};
use hashslot_store::Flags;

use super::operator::SHUTDOWN_WAIT;
use super::roles::Roles;
use super::{Action, ActionKind, Board};
use crate::format::{Gesture, is_free_step};
use crate::{Refusal, refusal};

impl Board<'_> {
    /// Beyond the task's tools, the learner may write keys of their own: new ones, and those that
    /// they wrote in their `earlier` actions.
    pub fn check_allowed(&self, step: &Step, earlier: &[Action]) -> Result<(), Refusal> {
        if self.task.allows(step) {
            return self.check_fair(step);
        }
        let keys = written_keys(step);
        if keys.is_empty() {
            return Err(refusal!("this task does not need that; the sandbox allows everything"));
        }
        let earlier = earlier.iter().rev().take_while(|action| action.kind != ActionKind::Begin);
        let steps = earlier.flat_map(|action| &action.steps);
        let own: Vec<Bytes> = steps.flat_map(|done| written_keys(&done.step)).collect();
        let stored = self.world.servers().flat_map(|(.., server)| server.node.keyspace().names());
        match stored.filter(|key| keys.contains(key)).find(|key| !own.contains(key)) {
            Some(key) => Err(refusal!(
                "this level needs the key {key}: write a key with another name",
                key = quote_arg(key)
            )),
            None => Ok(()),
        }
    }

    /// A challenge has a fixed set of machines, keeps its own time, and counts every question.
    fn check_fair(&self, step: &Step) -> Result<(), Refusal> {
        let Some(challenge) = self.task.challenge() else { return Ok(()) };
        match step {
            _ if self.task.controls.iter().any(|control| control.steps.contains(step)) => Ok(()),
            Step::RedisCli(_) | Step::Client { .. }
                if self.task.tool(Gesture::Ask).is_some() && !is_manager(step) =>
            {
                Err(refusal!("here you are the client: send each command to a server yourself"))
            }
            _ if step.time_max() > challenge.pace.unwrap_or(SHUTDOWN_WAIT).max(SHUTDOWN_WAIT) => {
                Err(refusal!("in a level, time passes after each of your actions"))
            }
            Step::Machine(MachineStep::Place { machine, .. })
                if !Roles(self.world).machines().contains(machine) =>
            {
                Err(refusal!(
                    "there is no machine {name}: use one that you see",
                    name = machine.as_str()
                ))
            }
            _ => Ok(()),
        }
    }

    /// In a challenge, a read is no move, unless asking is what the challenge is about.
    pub fn kind_of(&self, steps: &[Step]) -> ActionKind {
        let task = self.task;
        let only_looks = |step: &Step| {
            is_free_step(step) && !step.only_waits() && (task.is_call() || !task.offers(step))
        };
        let reads_are_free = task.challenge().is_some() && task.tool(Gesture::Ask).is_none();
        let answers = |step: &Step| matches!(step, Step::Answer(_) | Step::Interrupt);
        match steps.iter().all(only_looks) && reads_are_free && !steps.iter().any(answers) {
            true => ActionKind::Look,
            false => ActionKind::Move,
        }
    }
}

fn is_manager(step: &Step) -> bool {
    let Step::RedisCli(call) = step else { return false };
    call.options().is_ok_and(|options| matches!(options.mode, Mode::Cluster(_)))
}

/// The keys of a command that writes data. MIGRATE is a tool, not a write.
fn written_keys(step: &Step) -> Vec<Bytes> {
    let Some(args) = step.sent_command() else { return Vec::new() };
    let spec =
        spec_of(&args).filter(|spec| spec.flags.contains(Flags::WRITE) && spec.name != "migrate");
    spec.into_iter().flat_map(|spec| spec.keys_of(&args)).cloned().collect()
}
