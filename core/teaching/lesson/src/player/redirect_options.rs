//! Maps a prediction's MOVED and ASK options to nodes, so a learner can answer by clicking a node.

use std::net::Ipv4Addr;

use hashslot_sim::World;
use hashslot_sim::client::Endpoint;

use super::Player;
use crate::RunnerRequest;
use crate::format::Block;

impl Player {
    /// Returns, for each option of the open prediction, the node to which it redirects the client.
    pub(super) fn redirect_targets(&self) -> Vec<Option<u16>> {
        let RunnerRequest::Predict { block } = self.next() else { return Vec::new() };
        let Some(Block::Predict(predict)) = self.lesson().blocks.get(block) else {
            return Vec::new();
        };
        let target = |option| node_named(self.session.world(), predict.shown(option).last()?);
        (0..predict.options.len()).map(target).collect()
    }
}

/// Returns the node whose address, published address or host name ends the line.
fn node_named(world: &World, line: &str) -> Option<u16> {
    let (host, port) = line.rsplit(' ').next()?.rsplit_once(':')?;
    let ip = world.hosts().resolve(host, Ipv4Addr::LOCALHOST)?;
    let endpoint = Endpoint::new(ip, port.parse().ok()?);
    let node = world.node_at(endpoint)?;
    // Verify the IP too: for an unknown address, `node_at` falls back to matching the port alone.
    let is_known = world.addr_of(node).is_some_and(|addr| addr.ip == ip)
        || world.directory().history().any(|(_, known)| known == endpoint);
    is_known.then(|| node.number())
}
