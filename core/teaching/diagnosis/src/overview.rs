//! All problems of a cluster, each once.
//!
//! One fault shows at many nodes, and in several ways: the replica of a lost master also gets no
//! data. So the problems are sorted with causes first, and a problem is dropped if an earlier one
//! is about the same node or slot. Repairs are simulated only for the rest.

use std::collections::BTreeSet;

use hashslot_base::SlotSet;
use hashslot_sim::Session;
use hashslot_sim::step::Port;
use hashslot_view::Names;

use crate::Problem;
use crate::detect::{self, Detected};
use crate::evidence::past::Past;
use crate::evidence::world::Cluster;
use crate::finding::{Finding, explain};
use crate::problem::Topic;
use crate::sorting::Arrange;
use crate::trial::Budget;

/// Finds up to `count_max` current faults: those that affect `observers`, and stopped nodes of
/// their cluster. Each comes with the nodes involved, the main one first. Causes precede their
/// consequences. The simulations share half the event budget of one node's diagnosis.
pub fn findings(
    session: &Session,
    observers: &[Port],
    count_max: usize,
) -> Vec<(Finding, Vec<Port>)> {
    let names = Names::of(session.world());
    let past = Past::new(session, &names);
    let clusters: Vec<(Port, Cluster)> = observers
        .iter()
        .filter_map(|&port| Some((port, Cluster::around(session.world(), port)?)))
        .collect();
    let mut all: Vec<(&Cluster, Detected)> = Vec::new();
    for (port, cluster) in &clusters {
        let found = cluster.member(*port).map(|asked| detect::all_faults(cluster, asked, &past));
        all.extend(found.into_iter().flatten().map(|detected| (cluster, detected)));
    }
    all.arrange_by(|(_, detected)| detected.problem.rules().class().rank);
    let mut covered = Covered::default();
    all.retain(|(cluster, detected)| covered.add(cluster, &detected.problem));
    let mut budget = Budget::new().halved();
    let finding = |(cluster, detected): &(&Cluster, Detected)| {
        (explain(cluster, detected, &past, &mut budget), nodes_of(cluster, &detected.problem))
    };
    all.iter().take(count_max).map(finding).collect()
}

/// The nodes involved in `problem`. For a failed master, they include its replicas.
fn nodes_of(cluster: &Cluster, problem: &Problem) -> Vec<Port> {
    let mut nodes = problem.nodes();
    if let Problem::MasterLost(lost) = problem {
        nodes.extend(cluster.replicas_of(lost.master.id).map(|replica| replica.port));
    }
    nodes
}

/// The nodes and slots of the problems reported so far, used to drop duplicates.
#[derive(Default)]
struct Covered {
    nodes: BTreeSet<Port>,
    slots: SlotSet,
    has_open_slot: bool,
    has_minority: bool,
}

impl Covered {
    /// Records `problem`; returns false if an earlier problem concerns the same nodes or slots.
    fn add(&mut self, cluster: &Cluster, problem: &Problem) -> bool {
        match problem.topic() {
            Topic::Ownership => {
                let is_new = problem.slots().common_with(&self.slots).is_empty();
                self.slots = self.slots.with(&problem.slots());
                is_new
            }
            Topic::Migration => !std::mem::replace(&mut self.has_open_slot, true),
            // The other side of a partition sees the same fault.
            Topic::Reachability if matches!(problem, Problem::Minority(_)) => {
                self.nodes.extend(cluster.members().map(|member| member.port));
                !std::mem::replace(&mut self.has_minority, true)
            }
            Topic::Reachability | Topic::Other => {
                let nodes = nodes_of(cluster, problem);
                let is_new = nodes.iter().all(|node| !self.nodes.contains(node));
                if is_new {
                    self.nodes.extend(nodes);
                }
                is_new
            }
        }
    }
}
