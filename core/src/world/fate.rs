//! Another fate from here on: the same world, in which chance falls out differently.
//!
//! Everything that has happened stays as it is. Whoever draws next, a timer, a path or a client,
//! draws something else.

use std::sync::Arc;

use super::World;
use super::actor::{Actor, Who};

impl World {
    /// Chooses one of as many fates as there are numbers.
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
