//! Reseeding a world, so that its future differs while its past is unchanged.
//!
//! The RNGs of nodes, timers, network paths and the workload all produce different samples from
//! then on.

use std::sync::Arc;

use crate::World;
use crate::actor::{Actor, Who};

impl World {
    /// Mixes `fate` into every RNG of the world. Each value selects a different, reproducible
    /// future.
    pub fn change_fate(&mut self, fate: u64) {
        for actor in &mut self.actors {
            match Arc::make_mut(actor) {
                Actor::Server(server) => {
                    server.node.dice_mut().turn(fate);
                    server.turn_timer(fate);
                }
                Actor::User(user) => {
                    if let Who::Workload(workload) = &mut user.who {
                        workload.turn_dice(fate);
                    }
                }
            }
        }
        self.network.paths_mut().turn_dice(fate);
    }
}
