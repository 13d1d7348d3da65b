//! Reseeding a world, so that its future differs while its past is unchanged.
//!
//! The RNGs of nodes, timers, network paths and the workload all produce different samples from
//! then on.

use std::sync::Arc;

use crate::World;
use crate::actor::{Actor, UserKind};

impl World {
    /// Mixes `seed` into every RNG of the world. Each value selects a different, reproducible
    /// future.
    pub fn reseed(&mut self, seed: u64) {
        for actor in &mut self.actors {
            match Arc::make_mut(actor) {
                Actor::Server(server) => {
                    server.node.dice_mut().reseed(seed);
                    server.reseed_timer(seed);
                }
                Actor::User(user) => match &mut user.who {
                    UserKind::Workload(workload) => workload.reseed(seed),
                    UserKind::Shop(shop) => shop.reseed(seed),
                    UserKind::Client(_) | UserKind::Outside | UserKind::RedisCli(_) => {}
                },
            }
        }
        self.network.paths_mut().reseed(seed);
    }
}
