//! All problems of a cluster, each once.
//!
//! One fault shows at many nodes, and in several ways: the replica of a lost master also gets no
//! data. So the problems are taken in the order of [`rank`], and one about a node or a slot that an
//! earlier one covers is left out, before any trial runs.

use std::collections::BTreeSet;

use hashslot_base::SlotSet;
use hashslot_sim::Session;
use hashslot_sim::step::Port;
use hashslot_view::Names;

use crate::cause::Past;
use crate::members::Cluster;
use crate::problem::{self, Detected, Problem};
use crate::trial::Budget;
use crate::{Finding, explain};

/// One of a cluster's problems.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ClusterFinding {
    /// The node that has the problem.
    pub subject: Port,
    /// The nodes whose absence or state the problem consists of, the main one first.
    pub nodes: Vec<Port>,
    /// The problem, with its obstacle and remedies.
    pub finding: Finding,
}

/// Finds up to `count_max` present problems that the nodes `observers` are affected by, or that
/// members of their cluster have by not running. A cause comes before its consequences. All
/// trials together get half the events of one [`diagnose`](super::diagnose).
pub fn overview(session: &Session, observers: &[Port], count_max: usize) -> Vec<ClusterFinding> {
    let names = Names::of(session.world());
    let past = Past::new(session, &names);
    let clusters: Vec<(Port, Cluster)> = observers
        .iter()
        .filter_map(|&port| Some((port, Cluster::around(session.world(), port)?)))
        .collect();
    let mut all: Vec<(&Cluster, Detected)> = Vec::new();
    for (port, cluster) in &clusters {
        let found = cluster.member(*port).map(|asked| problem::detect_all(cluster, asked, &past));
        all.extend(found.into_iter().flatten().map(|detected| (cluster, detected)));
    }
    all.sort_by_key(|(_, detected)| rank(&detected.problem));
    let mut covered = Covered::default();
    all.retain(|(cluster, detected)| covered.add(cluster, detected));
    let mut budget = Budget::new().halved();
    let describe = |(cluster, detected): &(&Cluster, Detected)| ClusterFinding {
        subject: detected.subject,
        nodes: nodes_of(cluster, detected),
        finding: explain(cluster, detected, &past, &mut budget),
    };
    all.iter().take(count_max).map(describe).collect()
}

fn rank(problem: &Problem) -> u8 {
    match problem {
        Problem::Minority { .. } => 0,
        Problem::MasterLost(_) | Problem::MonitoredMasterDown { .. } => 1,
        Problem::Refuses(_) | Problem::PortClosed { .. } | Problem::HandshakeFailed { .. } => 2,
        Problem::SlotsUnassigned(_)
        | Problem::SlotsDisowned { .. }
        | Problem::Superseded { .. } => 3,
        Problem::Absent | Problem::Estranged { .. } | Problem::OldId { .. } => 4,
        Problem::Alone | Problem::PeerUnreachable(_) | Problem::WritesRefused { .. } => 5,
        Problem::ReplicationDown { .. } | Problem::TooFewSentinels { .. } => 6,
        Problem::SlotOpen { .. } | Problem::Waiting => 7,
    }
}

fn nodes_of(cluster: &Cluster, detected: &Detected) -> Vec<Port> {
    let subject = detected.subject;
    match &detected.problem {
        Problem::Minority { missing, .. } => missing.iter().map(|master| master.port).collect(),
        Problem::MasterLost(master) => {
            let replicas = cluster.replicas_of(master.id).map(|replica| replica.port);
            [master.port].into_iter().chain(replicas).collect()
        }
        Problem::SlotsDisowned { owner: peer, .. }
        | Problem::Superseded { by: peer, .. }
        | Problem::Estranged { peer, .. }
        | Problem::PeerUnreachable(peer)
        | Problem::ReplicationDown { master: peer, .. } => vec![*peer, subject],
        Problem::OldId { port, .. } | Problem::MonitoredMasterDown { master: port, .. } => {
            vec![*port]
        }
        Problem::SlotOpen { source, target, .. } => vec![*source, *target],
        Problem::Absent
        | Problem::Alone
        | Problem::SlotsUnassigned(_)
        | Problem::Waiting
        | Problem::HandshakeFailed { .. }
        | Problem::WritesRefused { .. }
        | Problem::Refuses(_)
        | Problem::PortClosed { .. }
        | Problem::TooFewSentinels { .. } => vec![subject],
    }
}

/// What the accepted problems are about.
#[derive(Default)]
struct Covered {
    nodes: BTreeSet<Port>,
    slots: SlotSet,
    has_open_slot: bool,
    has_minority: bool,
}

impl Covered {
    /// Accepts a problem, unless an earlier one covers it.
    fn add(&mut self, cluster: &Cluster, detected: &Detected) -> bool {
        let nodes = nodes_of(cluster, detected);
        match &detected.problem {
            Problem::SlotsUnassigned(slots)
            | Problem::SlotsDisowned { slots, .. }
            | Problem::Superseded { slots, .. } => {
                let is_new = slots.common_with(&self.slots).is_empty();
                self.slots = self.slots.with(slots);
                is_new
            }
            Problem::SlotOpen { .. } => !std::mem::replace(&mut self.has_open_slot, true),
            // The other side of a partition sees the same fault.
            Problem::Minority { .. } => {
                self.nodes.extend(cluster.members().map(|member| member.port));
                !std::mem::replace(&mut self.has_minority, true)
            }
            _ => {
                let is_new = nodes.iter().all(|node| !self.nodes.contains(node));
                if is_new {
                    self.nodes.extend(nodes);
                }
                is_new
            }
        }
    }
}
