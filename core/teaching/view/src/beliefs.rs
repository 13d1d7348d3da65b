//! Each node's view of the other nodes: its content, its age, and whether it is outdated.

use hashslot_base::{SlotRange, Time};
use hashslot_sim::World;
use hashslot_sim::actor::Server;
use hashslot_sim::directory::endpoint_of;
use serde::{Deserialize, Serialize};

use crate::stage::{OpinionOnStage, Ports, ProcessStatus, RoleOnStage, opinion, process_status};

/// One node's view of the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Beliefs {
    /// The port of the observing node.
    pub by: u16,
    /// The actual state of the observing node.
    pub truth: ProcessStatus,
    /// One entry for each known node, including the observer, sorted by port.
    pub of: Vec<BeliefOf>,
}

/// One node's view of another node, or of itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BeliefOf {
    /// The port of the observed node.
    pub port: u16,
    /// The observed node's role and health, as seen by the observer.
    pub opinion: OpinionOnStage,
    /// The slots that the observer attributes to the node.
    pub slots: Vec<SlotRange>,
    /// The replication offset that the node last reported.
    pub offset: u64,
    /// Whether the role, epoch or slots differ from the observed node's own state. Always `false`
    /// if that node is not running, since its own state is stale.
    pub is_outdated: bool,
}

/// Returns every node's view of the cluster, sorted by port.
pub fn beliefs(world: &World) -> Vec<Beliefs> {
    let ports = Ports::of(world);
    let mut rows: Vec<Beliefs> = world
        .servers()
        .map(|(_, port, server)| Beliefs {
            by: port.number(),
            truth: process_status(server),
            of: of_node(world, port.number(), server, &ports),
        })
        .collect();
    rows.sort_by_key(|row| row.by);
    rows
}

/// Returns one node's view of every known node, including itself, sorted by port.
pub(super) fn of_node(world: &World, by: u16, server: &Server, ports: &Ports) -> Vec<BeliefOf> {
    let clock_ms = server.clock(world.setup().epoch, world.now()).millis();
    let mut row: Vec<BeliefOf> = server
        .node
        .peer_views()
        .map(|belief| {
            let opinion = opinion(by, &belief, clock_ms, ports);
            let slots = belief.slots.ranges();
            let own = world.servers().find(|(_, _, other)| other.node.known_as() == belief.id);
            let running = own.filter(|(_, _, own)| own.is_running());
            let is_outdated = running.is_some_and(|(_, _, own)| {
                let role = ports.role(own.node.role());
                role != opinion.role
                    || own.node.own_slots().ranges() != slots
                    || role == RoleOnStage::Master
                        && !own.node.is_standalone()
                        && own.node.config_epoch() != belief.config_epoch
            });
            // Use `by` for the observer's own entry, which has no address until it has met a peer.
            let port = match ports.get(belief.id) {
                _ if belief.id == server.node.id() => by,
                Some(port) if !world.directory().is_plain() => port,
                Some(_) | None => world.directory().port_at(endpoint_of(belief.addr), Time::MAX),
            };
            BeliefOf { port, opinion, slots, offset: belief.offset, is_outdated }
        })
        .collect();
    row.sort_by_key(|belief| belief.port);
    row
}
