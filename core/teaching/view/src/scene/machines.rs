//! The machines layer: the address, the machine and the zone of each node.

use std::net::Ipv4Addr;

use hashslot_base::{ActorId, Time};
use hashslot_sim::event::{EventKind, Lifecycle};
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

use super::{Context, DETAILED_NODES_MAX};

/// Where a node runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    /// The node's port.
    pub port: u16,
    /// The address at which the node listens for clients.
    pub address: String,
    /// The name of the node's machine; `None` if the node was not assigned to one.
    pub machine: Option<String>,
    /// The name of the machine's zone, if it has one.
    pub zone: Option<String>,
    /// The published IP address and port that forward to the node from outside its network, if any.
    pub published: Option<(Ipv4Addr, u16)>,
    /// The node's IP addresses before and after its last restart, if they differ.
    pub moved: Option<(Ipv4Addr, Ipv4Addr)>,
}

pub(super) fn of(context: &Context) -> Vec<Location> {
    let (world, placement) = (context.world, context.world.placement());
    if placement.is_empty() && context.stage.nodes.len() > DETAILED_NODES_MAX {
        return Vec::new();
    }
    let locations = world.servers().filter_map(|(actor, port, _)| {
        let addr = world.network().paths().host(actor).addr?;
        Some(Location {
            port: port.number(),
            address: format!("{}:{}", addr.ip, addr.port),
            machine: placement.machine_of(port).map(ToString::to_string),
            zone: placement.zone_of(port).map(ToString::to_string),
            published: world.network().paths().published(actor),
            moved: former_ip(context, actor, port).filter(|&ip| ip != addr.ip).zip(Some(addr.ip)),
        })
    });
    locations.collect()
}

/// Returns the IP address that a node had before its process last started.
fn former_ip(context: &Context, actor: ActorId, node: Port) -> Option<Ipv4Addr> {
    let directory = Some(context.world.directory()).filter(|directory| !directory.is_plain())?;
    let (_, started) = context.history.facts.iter().rfind(|(_, event)| {
        event.id.owner == actor && matches!(event.kind, EventKind::Life(Lifecycle::Started))
    })?;
    let ip = directory.ip_at(node, Time::from_micros(started.at.micros().checked_sub(1)?));
    directory.history().any(|(holder, had)| holder == node && *had.ip() == ip).then_some(ip)
}
