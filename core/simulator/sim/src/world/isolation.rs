//! Isolation of a node's panic.
//!
//! A panic in a node is a bug in the simulator. It must not end a served cluster, so it ends only
//! that node's process, as a failed assertion does in Redis, and is recorded as a violation. In
//! WebAssembly a panic aborts instead, and the web app offers to reload its saved state.

use std::panic::{AssertUnwindSafe, catch_unwind};

use hashslot_base::Time;
use hashslot_node::{Effects, Node};

use super::effects::CausedBy;
use crate::checker::invariant::Violation;
use crate::event::Lifecycle;
use crate::{Trace, World};

/// The name of the violation that a panic causes.
const NO_PANIC: &str = "no-panic";

impl World {
    /// Runs `handler` on a node with the node's clock. Returns `None` if the actor is no node, or
    /// if the handler panics; its effects are then discarded.
    #[inline(always)]
    pub(super) fn run_node<T>(
        &mut self,
        by: CausedBy,
        effects: &mut Effects,
        trace: &mut Trace,
        handler: impl FnOnce(&mut Node, Time, &mut Effects) -> T,
    ) -> Option<T> {
        let (epoch, now) = (self.setup.epoch, self.now());
        let server = self.server_mut(by.0)?;
        let clock = server.clock(epoch, now);
        let returned = catch_unwind(AssertUnwindSafe(|| handler(&mut server.node, clock, effects)));
        if returned.is_err() {
            *effects = Effects::default();
            self.end_after_panic(by, trace);
        }
        if !effects.activities().is_empty() {
            self.observe_activities(by, effects.activities());
        }
        returned.ok()
    }

    #[cold]
    fn end_after_panic(&mut self, by: CausedBy, trace: &mut Trace) {
        let detail = "has panicked, and its process has ended".to_owned();
        self.record_violation(
            by.0,
            Violation { name: NO_PANIC.to_owned(), at: self.now(), detail },
        );
        let killed = self.end_process(by, Lifecycle::Killed, trace);
        self.network.kill(by.0, killed, &mut self.queue);
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimDuration;

    use super::*;
    use crate::step::Port;
    use crate::{Level, Setup};

    #[test]
    fn a_panic_ends_one_node_and_its_replica_takes_over() {
        let (mut world, mut trace) = (World::formed(Setup::default()), Trace::new(Level::Off));
        let [master, replica] = [7001, 7004].map(|port| Port::new(port).unwrap());
        let by = (world.find(master).unwrap(), None);
        let returned =
            world.run_node(by, &mut Effects::default(), &mut trace, |_, _, _| panic!("a bug"));
        assert_eq!(returned, None::<()>);
        assert_eq!(world.violations()[0].name, NO_PANIC);
        world.run_for(SimDuration::from_secs(60), &mut trace);
        assert!(world.node(replica).unwrap().is_master());
    }
}
