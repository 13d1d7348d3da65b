//! How far the cluster has come in noticing a silent node, for the caption of a task.

use std::collections::BTreeSet;

use hashslot_base::SimDuration;
use hashslot_node::Opinion;
use hashslot_view::scene::Scene;
use hashslot_view::{NodeOnStage, ProcessStatus, Stage};

/// A stage of failure detection.
#[derive(Clone, Copy)]
pub enum Detection {
    /// The others wait for an answer, for `timeout` at most, and nobody suspects the node yet.
    Silent { timeout: SimDuration },
    /// Of all `masters` with slots, `agree` have flagged it. It has FAIL if `is_failed`.
    Flagged { agree: usize, masters: usize, is_failed: bool },
}

impl Detection {
    /// `None` if the node runs and reaches most others, or if nobody has missed it yet.
    pub fn of(stage: &Stage, scene: &Scene, node: &NodeOnStage) -> Option<Detection> {
        let cuts = stage.faults.iter().filter(|fault| fault.is_cut && fault.from == node.port);
        if node.truth == ProcessStatus::Running && 2 * cuts.count() < stage.nodes.len() {
            return None;
        }
        let voters: BTreeSet<u16> = stage.ring.iter().filter_map(|arc| arc.owner).collect();
        let count = |flag: Opinion| {
            let views = node.opinions.iter().filter(|view| voters.contains(&view.by));
            views.filter(|view| view.opinion == flag).count()
        };
        let (masters, is_failed) = (voters.len(), count(Opinion::Fail) > 0);
        if let agree @ 1.. = count(Opinion::Pfail) + count(Opinion::Fail) {
            return Some(Detection::Flagged { agree, masters, is_failed });
        }
        let waits = scene.nodes.iter().filter_map(|observer| {
            let (_, waited) = observer.opinions.awaits.filter(|(port, _)| *port == node.port)?;
            Some((waited, SimDuration::from_millis(observer.opinions.timeout_ms)))
        });
        let (_, timeout) = waits.max()?;
        Some(Detection::Silent { timeout })
    }
}
