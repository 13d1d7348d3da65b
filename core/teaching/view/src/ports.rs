//! Helpers that list the ports of all nodes, or of the nodes that have joined no cluster.

use hashslot_node::Node;
use hashslot_sim::World;

/// Returns the ports of all nodes, sorted.
pub fn ports(world: &World) -> Vec<u16> {
    let mut ports: Vec<u16> = world.servers().map(|(_, port, _)| port.number()).collect();
    ports.sort();
    ports
}

/// Returns the ports of the nodes in cluster mode that know no other node and have no slots.
pub fn strangers(world: &World) -> Vec<u16> {
    let found = world.servers().filter(|(.., server)| is_stranger(&server.node));
    found.map(|(_, port, _)| port.number()).collect()
}

/// Whether `node` is in cluster mode, knows no other node and has no slots.
pub fn is_stranger(node: &Node) -> bool {
    !node.is_standalone() && node.own_slots().is_empty() && node.peer_views().nth(1).is_none()
}
