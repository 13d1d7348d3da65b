//! Recognises the scripts of an exported Compose file, so that the doctor need not interpret them.
//!
//! A script counts only if the export would write the same text. An edited one is not recognised.

use hashslot_base::{SimDuration, Slot, SlotRange};
use hashslot_node::Version;

use super::bootstrap::{Bootstrap, IDENTITY};
use super::compose::{PROBING_COMMAND, SECRETS};
use super::plan::{BUS_ARGUMENTS, DeployPlan};
use super::secrets::Secrets;
use super::topology::{ClusterShape, TopologyNode};

/// One version for each set of program names.
const VERSIONS: [Version; 2] = [Version::Redis7, Version::Valkey9];

/// The cluster that a script forms.
#[derive(Clone, Debug, PartialEq)]
pub struct Formation {
    /// The command line of the client, without an address.
    pub client: String,
    /// The address of each node, as `HOST:PORT`.
    pub addresses: Vec<String>,
    /// The slots and the master of each node.
    pub nodes: Vec<TopologyNode>,
}

/// Reads the script of the service `form`.
pub fn formation(script: &str) -> Option<Formation> {
    let list = script.lines().find_map(|line| line.strip_prefix("nodes=\"")?.strip_suffix('"'))?;
    let addresses = Vec::from_iter(list.split(' ').map(str::to_owned));
    let is_address = |text: &String| text.parse::<std::net::SocketAddrV4>().is_ok();
    if addresses.len() > super::NODES_MAX || !addresses.iter().all(is_address) {
        return None;
    }

    let nodes = topology(script, &addresses)?;
    let mut plans = VERSIONS.into_iter().flat_map(|version| {
        [None, Some(Secrets::new(Vec::new()))].map(|secrets| plan(version, &nodes, secrets))
    });
    let plan = plans.find(|plan| {
        let addresses = addresses.clone();
        let written = Bootstrap { plan, addresses, resolve: IDENTITY, secrets: SECRETS }.script();
        written.trim_end() == script.trim_end()
    })?;
    Some(Formation { client: plan.client, addresses, nodes })
}

/// Reads the script of a node that probes its server, and returns the words that start the server.
pub fn probed_command(script: &str, has_bus_option: bool) -> Option<Vec<String>> {
    let (_, template) = PROBING_COMMAND.split_once("- |\n")?;
    let (template, _) = template.split_once("SERVER")?;
    let command = VERSIONS.into_iter().find_map(|version| {
        let probe = plan(version, &[], None).fill_bus_probe(template, 0);
        script.strip_prefix(&Vec::from_iter(probe.lines().map(str::trim_start)).join("\n"))
    })?;

    let waiver = if has_bus_option { " --cluster-bus-port-protected-mode no" } else { "" };
    let command = command.trim_end().replace(BUS_ARGUMENTS, waiver).replace("\\\n", "");
    let is_plain = command.chars().all(|c| c.is_ascii_alphanumeric() || " -./".contains(c));
    is_plain.then(|| command.split_whitespace().map(str::to_owned).collect())
}

fn topology(script: &str, addresses: &[String]) -> Option<Vec<TopologyNode>> {
    let empty = TopologyNode { slots: Vec::new(), master: None, has_failed: false };
    let mut nodes = vec![empty; addresses.len()];
    let index = |address: &str| addresses.iter().position(|known| known == address);
    let slot = |number: &str| Slot::new(number.parse().ok()?);

    for (_, order) in script.lines().filter_map(|line| line.split_once(" order ")) {
        match Vec::from_iter(order.split(' '))[..] {
            [node, "cluster", "addslotsrange", ref ends @ ..] => {
                for &[first, last] in ends.as_chunks().0 {
                    let first = slot(first)?;
                    let last = slot(last).filter(|last| first <= *last)?;
                    nodes[index(node)?].slots.push(SlotRange { first, last });
                }
            }
            [node, "cluster", "replicate", _, master, ..] => {
                nodes[index(node)?].master = Some(index(master)?);
            }
            _ => {}
        }
    }
    Some(nodes)
}

/// A plan for rendering scripts, which depend on neither the timeout nor the first port.
fn plan(version: Version, nodes: &[TopologyNode], secrets: Option<Secrets>) -> DeployPlan {
    let node_timeout = SimDuration::from_secs(0);
    DeployPlan::new(ClusterShape { version, node_timeout, nodes: nodes.to_vec() }, 0, None, secrets)
}
