//! The time that passes by itself after an action: until the last change that a learner would see.

use hashslot_base::{NodeId, SimDuration};
use hashslot_diagnosis::failure_timeout;
use hashslot_node::{Health, Opinion, Role};
use hashslot_sim::{Level, Trace, World};
use hashslot_view::scene::REQUEST_WINDOW;

/// The shortest wait, in which a write reaches the replicas.
pub const REST_MIN: SimDuration = SimDuration::from_millis(200);
const REST_MAX: SimDuration = SimDuration::from_secs(120);
/// The shortest time without a change that counts as rest. It is longer than the default
/// `repl-diskless-sync-delay`.
const QUIET_MIN: SimDuration = SimDuration::from_secs(8);
/// The time in which a workload notices new nodes.
const WORKLOAD_DELAY: SimDuration = SimDuration::from_secs(2);

/// The view of a running node, without counters and timers.
#[derive(PartialEq)]
struct Signature {
    health: Health,
    is_linked: bool,
    peers: Vec<(NodeId, Role, Opinion, u64)>,
}

fn signatures(world: &World) -> Vec<Signature> {
    let running = world.servers().filter(|(.., server)| server.is_running());
    let signature = |node: &hashslot_node::Node| Signature {
        health: node.health(),
        is_linked: node.replication().is_connected(),
        peers: (node.peer_views())
            .map(|peer| (peer.id, peer.role, peer.opinion, peer.config_epoch))
            .collect(),
    };
    running.map(|(.., server)| signature(&server.node)).collect()
}

/// Runs a copy of `world`, and returns how long it takes to come to rest.
pub fn time_to_rest(world: &World) -> SimDuration {
    let quiet = QUIET_MIN.max(failure_timeout(world) * 3);
    let (mut copy, mut trace) = (world.clone(), Trace::new(Level::Off));
    let (mut known, mut changed) = (signatures(world), world.now());
    while copy.now().since(changed) < quiet && copy.now().since(world.now()) < REST_MAX {
        copy.run_for(REST_MIN, &mut trace);
        let now = signatures(&copy);
        if now != known {
            (known, changed) = (now, copy.now());
        }
    }
    let has_workload = world.workload().is_some_and(|(_, workload)| workload.is_running());
    let after = if has_workload { WORKLOAD_DELAY + REQUEST_WINDOW } else { REST_MIN };
    changed.since(world.now()) + after
}
