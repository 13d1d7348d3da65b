//! The names of nodes. A name is final once the poller has reached its node.

use std::collections::BTreeMap;
use std::net::IpAddr;

use hashslot_base::NodeId;

use crate::node::Node;

const CHARS_MAX: usize = 200;

/// Shortens a server's text, and replaces its control characters.
pub fn printable(text: &str) -> String {
    text.chars().take(CHARS_MAX).map(|c| if c.is_control() { '\u{fffd}' } else { c }).collect()
}

/// Gives each node without a name the best one that tells it from all others.
pub fn assign(nodes: &mut BTreeMap<NodeId, Node>) {
    if nodes.values().all(|node| !node.name.is_empty()) {
        return;
    }
    let all: Vec<_> = nodes.iter().map(|(id, node)| (*id, candidates(node))).collect();
    let mut taken: Vec<String> = nodes.values().map(|node| node.name.clone()).collect();
    for (node, (id, own)) in nodes.values_mut().zip(&all).filter(|(node, _)| node.name.is_empty()) {
        let is_unique =
            |name: &&String| all.iter().all(|(other, names)| other == id || !names.contains(name));
        let short_id = &id.to_string()[..8];
        // A node that has restarted without its nodes.conf shares all names with its former self.
        node.name = match node.given_name.as_ref().or(own.iter().find(is_unique)) {
            Some(name) if !taken.contains(name) => name.clone(),
            name => match name.or(own.first()) {
                Some(name) => format!("{name} ({short_id})"),
                None => short_id.to_owned(),
            },
        };
        taken.push(node.name.clone());
    }
}

/// The names that a node's addresses suggest, the best first.
fn candidates(node: &Node) -> Vec<String> {
    let [reached, listed] = [&node.reached_at, &node.address]
        .map(|address| address.as_deref().and_then(|address| address.rsplit_once(':')));
    let hostname = node.row.as_ref().and_then(|row| row.hostname.as_deref());
    let host = hostname.or(listed.map(|(host, _)| host));
    let label = host.filter(|host| host.parse::<IpAddr>().is_err());
    let names = [
        label.and_then(|host| host.split('.').next()),
        reached.map(|(_, port)| port),
        listed.map(|(_, port)| port),
        node.address.as_deref(),
        node.reached_at.as_deref(),
    ];
    names.into_iter().flatten().filter(|name| !name.is_empty()).map(str::to_owned).collect()
}
