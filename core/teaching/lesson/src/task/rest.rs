//! Computes how long to simulate after a learner's action, until the nodes' state stops changing.

use hashslot_base::{NodeId, SimDuration};
use hashslot_diagnosis::failure_timeout;
use hashslot_node::{Health, Opinion, Role};
use hashslot_sim::{Level, Trace, World};
use hashslot_view::is_stranger;
use hashslot_view::scene::REQUEST_WINDOW;

/// The minimum wait after an action: long enough for a write to reach the replicas.
pub const REST_MIN: SimDuration = SimDuration::from_millis(200);
const REST_MAX: SimDuration = SimDuration::from_secs(120);
/// The minimum time that no node's state may change for the cluster to count as stable. It exceeds
/// the default `repl-diskless-sync-delay`, so that a pending full sync is not missed.
const QUIET_MIN: SimDuration = SimDuration::from_secs(8);
/// The longest wait for gossip about slots, after the cluster has come to rest.
const AGREEMENT_MAX: SimDuration = SimDuration::from_secs(20);
/// The time allowed for the workload or the shop to discover new nodes.
const WORKLOAD_DELAY: SimDuration = SimDuration::from_secs(2);

/// The part of a running node's state that is compared to detect changes: no counters or timers.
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

/// Whether some node's state differs between two moments of a run.
pub fn has_changed(before: &World, after: &World) -> bool {
    signatures(before) != signatures(after)
}

/// Simulates a copy of `world`, and returns the time until its last state change, plus a margin.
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
    let has_customers = world.shop().is_some_and(|(_, shop)| shop.is_open());
    let after = match (has_workload, has_customers) {
        (true, _) => WORKLOAD_DELAY + REQUEST_WINDOW,
        (false, true) => WORKLOAD_DELAY,
        (false, false) => REST_MIN,
    };
    changed.since(world.now()) + after
}

/// Like [`time_to_rest`], and then until all members agree on the slots, if they soon do.
/// `redis-cli --cluster` refuses to work before that.
pub fn time_to_settle(world: &World) -> SimDuration {
    let (mut copy, mut trace) = (world.clone(), Trace::new(Level::Off));
    copy.run_for(REST_MIN, &mut trace);
    if copy.servers().all(|(.., server)| is_stranger(&server.node)) {
        return REST_MIN;
    }

    let rest = time_to_rest(world);
    copy.run_for(rest.saturating_sub(REST_MIN), &mut trace);
    while !copy.nodes_agree(|node| !is_stranger(node)) {
        if copy.now().since(world.now()) > rest + AGREEMENT_MAX {
            return rest;
        }
        copy.run_for(REST_MIN, &mut trace);
    }
    copy.now().since(world.now())
}
