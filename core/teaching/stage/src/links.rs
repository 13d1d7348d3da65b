//! The drawn lines between two nodes, as targets for a pointer.

use hashslot_view::scene::DETAILED_NODES_MAX;
use hashslot_view::{RoleOnStage, Stage};

use crate::layout::routes;
use crate::{Density, Layout};

/// A replication link, a faulty path, or a link of a small ring.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkTarget {
    /// The ports of the nodes at its ends.
    pub ends: (u16, u16),
    /// The SVG path of the line.
    pub path: String,
}

impl LinkTarget {
    /// The lines of `stage` that can be clicked.
    pub fn all(stage: &Stage, layout: &Layout) -> Vec<LinkTarget> {
        let spots = |one, other| Some((*layout.spots.get(&one)?, *layout.spots.get(&other)?));
        let mut targets = Vec::new();
        if layout.follows_news() && stage.nodes.len() <= DETAILED_NODES_MAX {
            for (&one, &from) in &layout.spots {
                targets.extend(layout.spots.range(..one).map(|(&other, &to)| LinkTarget {
                    ends: (other, one),
                    path: routes::cable(layout, from, to).path(),
                }));
            }
        }
        if layout.density != Density::Cards {
            return targets;
        }

        // A partition cuts many paths, and has an outline in place of lines.
        if stage.faults.len() < stage.nodes.len() {
            for fault in &stage.faults {
                let Some((from, to)) = spots(fault.from, fault.to) else { continue };
                let path = routes::cable(layout, from, to).path();
                targets.push(LinkTarget { ends: (fault.from, fault.to), path });
            }
        }

        for node in stage.nodes.iter().filter(|_| !layout.has_zones) {
            let RoleOnStage::Replica { of: Some(master) } = node.role else { continue };
            let Some((from, to)) = spots(master, node.port) else { continue };
            let path = routes::cable(layout, from, to).path();
            targets.push(LinkTarget { ends: (master, node.port), path });
        }
        targets
    }
}
