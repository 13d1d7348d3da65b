//! The designs that the nodes of a world follow, and have followed.

use std::sync::Arc;

use hashslot_base::Time;
use hashslot_node::{Design, Designs};

use super::apply::StepResult;
use crate::World;
use crate::actor::Actor;

/// Each change of the designs, oldest first.
#[derive(Clone, Debug, Default)]
pub struct DesignHistory(Arc<Vec<(Time, Designs)>>);

impl DesignHistory {
    /// The designs that were in force at `time`.
    pub fn at(&self, time: Time) -> Designs {
        let last = self.0.iter().rfind(|(since, _)| *since <= time);
        last.map_or(Designs::REDIS, |&(_, designs)| designs)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The time since which the nodes have not followed Redis; `None` if they do.
    pub fn left_redis_at(&self) -> Option<Time> {
        let latest = self.0.iter().rev().take_while(|(_, designs)| !designs.is_redis());
        latest.last().map(|&(since, _)| since)
    }
}

impl World {
    /// The designs that are in force.
    pub fn designs(&self) -> Designs {
        self.designs.at(self.now())
    }

    /// The designs so far.
    pub fn design_history(&self) -> &DesignHistory {
        &self.designs
    }

    /// Whether the nodes have always followed Redis, so that a broken invariant would be a bug of
    /// the simulator.
    pub fn is_faithful(&self) -> bool {
        self.setup.profile.broken.is_none() && self.designs.0.iter().all(|(_, it)| it.is_redis())
    }

    pub(super) fn follow_designs(&mut self, designs: Designs) -> StepResult {
        if !self.setup.config.cluster_enabled.is_on() {
            return Err("a design replaces a rule of Redis Cluster: start a cluster".to_owned());
        }

        let now = self.now();
        Arc::make_mut(&mut self.designs.0).push((now, designs));
        self.hosts.omits_asking = designs.has(Design::NoAsking);
        for actor in &mut self.actors {
            if let Actor::Server(server) = Arc::make_mut(actor) {
                server.node.set_designs(designs);
            }
        }
        Ok(())
    }
}
