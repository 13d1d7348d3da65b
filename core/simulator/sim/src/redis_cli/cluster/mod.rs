//! The cluster manager: `redis-cli --cluster SUBCOMMAND`.

mod check;
mod create;
mod each_node;
mod fix_open;
mod fix_owners;
mod load;
mod membership;
mod migrate;
mod node;
mod rebalance;
mod request;
mod reshard;

use hashslot_base::Slot;

use super::options::Subcommand;
use super::program::Program;
use check::Check;
use node::Node;

/// The position of a node in [`Cluster::nodes`].
type NodeIdx = usize;

/// What the tool has learned about the cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Cluster {
    /// The reachable nodes: first the one on the command line, then its peers in its order.
    nodes: Vec<Node>,
    unreachable_masters: usize,
    /// Whether the last check has found a problem, even one that was then fixed.
    has_problems: bool,
    /// Whether the last check has left a problem unfixed.
    is_unsound: bool,
    /// The error that has ended the migration of a slot.
    migration_error: Option<String>,
    /// The slots without an owner, each with the masters that have keys in it.
    uncovered: Vec<(Slot, Vec<NodeIdx>)>,
}

impl Cluster {
    fn all(&self) -> Vec<NodeIdx> {
        self.matching(|_| true)
    }

    fn masters(&self) -> Vec<NodeIdx> {
        self.matching(Node::is_master)
    }

    fn matching(&self, is_wanted: impl Fn(&Node) -> bool) -> Vec<NodeIdx> {
        (0..self.nodes.len()).filter(|&index| is_wanted(&self.nodes[index])).collect()
    }

    fn find(&self, id: &str) -> Option<NodeIdx> {
        self.nodes.iter().position(|node| node.id.eq_ignore_ascii_case(id))
    }

    /// Returns the first of the masters with the fewest replicas.
    fn least_replicated(&self) -> Option<NodeIdx> {
        self.masters().into_iter().min_by_key(|&index| self.nodes[index].replicas)
    }
}

pub(super) fn run(p: &mut Program, subcommand: &Subcommand) {
    match subcommand.clone() {
        Subcommand::Create(addresses) => create::run(p, addresses),
        Subcommand::Info(seed) => {
            load::cluster(p, &seed);
            p.then(check::summary);
        }
        Subcommand::Check(seed) => check::run(p, &seed, Check::Verbose),
        Subcommand::Fix(seed) => check::run(p, &seed, Check::Fix),
        Subcommand::Reshard(seed) => reshard::run(p, &seed),
        Subcommand::Rebalance(seed) => rebalance::run(p, &seed),
        Subcommand::AddNode { new, existing } => membership::add_node(p, new, &existing),
        Subcommand::DelNode { existing, id } => membership::del_node(p, &existing, id),
        Subcommand::Call { existing, args } => each_node::call(p, &existing, args),
        Subcommand::SetTimeout { existing, millis } => each_node::set_timeout(p, &existing, millis),
    }
}
