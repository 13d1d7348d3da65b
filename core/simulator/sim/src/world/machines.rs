//! Applying the steps about machines and zones.

use std::sync::Arc;

use hashslot_base::{ActorId, EventId};

use super::apply::StepResult;
use crate::actor::Process;
use crate::placement::Placement;
use crate::step::{DiskState, DomainAction, MachineStep, Port};
use crate::{Trace, World};

impl World {
    /// The machines and zones of the nodes.
    pub fn placement(&self) -> &Placement {
        &self.placement
    }

    /// Fills in the nodes of the machine or zone that a step names.
    pub(super) fn with_domain_nodes(&self, step: &MachineStep) -> Result<MachineStep, String> {
        let mut step = step.clone();
        if let MachineStep::Act { domain, nodes, .. } = &mut step {
            *nodes = self.placement.nodes_in(domain)?;
        }
        Ok(step)
    }

    pub(super) fn apply_machine_step(
        &mut self,
        step: &MachineStep,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        match step {
            MachineStep::Place { nodes, machine, zone } => {
                nodes.iter().try_for_each(|&node| self.require_node(node).map(drop))?;
                let mut placement = Placement::clone(&self.placement);
                placement.place(nodes, (machine, zone.as_ref()), |node| !self.has_ended(node))?;
                self.placement = Arc::new(placement);
                Ok(())
            }
            MachineStep::Act { action: DomainAction::Crash, domain, nodes } => {
                if nodes.iter().all(|&node| self.has_crashed(node)) {
                    return Err(format!("{domain} has crashed already: restore it first"));
                }
                self.crash_all(nodes, cause, trace)
            }
            MachineStep::Act { action: DomainAction::Isolate, nodes, .. } => {
                self.partition(std::slice::from_ref(nodes))
            }
            MachineStep::Act { action: DomainAction::Restore, nodes, .. } => {
                self.restore(nodes, cause, trace)
            }
        }
    }

    /// Crashes the machine of a node, and so every node on it.
    pub(super) fn crash_machine_of(
        &mut self,
        node: Port,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        self.crash(node, cause, trace)?;
        self.crash_all(&self.placement.neighbours(node), cause, trace)
    }

    fn crash_all(&mut self, nodes: &[Port], cause: EventId, trace: &mut Trace) -> StepResult {
        for &node in nodes {
            if !self.has_crashed(node) {
                self.crash(node, cause, trace)?;
            }
        }
        Ok(())
    }

    fn restore(&mut self, nodes: &[Port], cause: EventId, trace: &mut Trace) -> StepResult {
        let inside: Vec<ActorId> = nodes.iter().filter_map(|&node| self.find(node)).collect();
        for (from, to) in self.network.paths().cut_or_slow() {
            if inside.contains(&from) || inside.contains(&to) {
                self.heal(from, to);
            }
        }
        for &node in nodes {
            if self.has_ended(node) {
                self.restart(node, (DiskState::Keep, None), cause, trace)?;
            }
        }
        Ok(())
    }

    fn has_crashed(&self, node: Port) -> bool {
        self.find(node).is_some_and(|actor| self.network.paths().is_down(actor))
    }

    fn has_ended(&self, node: Port) -> bool {
        let server = self.find(node).and_then(|actor| self.server(actor));
        server.is_some_and(|server| matches!(server.process, Process::Ended))
    }
}
