//! Risks: one host has a master with all its replicas, or too many of the masters.
//!
//! These are the verdicts of [`survival`](crate::survival) that follow from roles and hosts alone,
//! so they are also given for a cluster that does not work now. A host is what has one address.

use std::collections::BTreeMap;

use hashslot_message::{Message, Sentence, message, sentence};
use hashslot_sim::step::Port;

use super::loopback_listed::{is_ip, is_loopback};
use super::{Class, Problem, Rules};
use crate::evidence::{NodeTable, Roster};
use crate::paste::Assessment;
use crate::sorting::Arrange;
use crate::survival::{Reason, Scope};
use crate::{Advice, Obstacle, Wording};

const LESSON: &str = "machines-and-zones";

/// `node` and all its replicas are on one host.
#[derive(Clone, Debug)]
pub struct ShardOnOneHost {
    pub(super) node: Port,
    host: String,
    replicas: Vec<Port>,
}

/// The loss of the host of `node` would leave no majority of the masters.
#[derive(Clone, Debug)]
pub struct MajorityOnOneHost {
    pub(super) node: Port,
    host: String,
    /// The masters on the host.
    masters: Vec<Port>,
    /// The number of masters in the cluster.
    all: usize,
}

/// Finds the hosts whose failure would take a whole shard or the majority of masters, one risk per
/// host.
pub fn in_paste(roster: &Roster) -> Vec<Problem> {
    let mut by_host: BTreeMap<&str, Vec<Port>> = BTreeMap::new();
    roster
        .nodes
        .iter()
        .for_each(|node| by_host.entry(&node.host).or_default().push(node.peer.port));
    let is_shared_machine = |(host, nodes): &(&str, Vec<Port>)| {
        // Skip localhost, which is a test setup, and a hostname shared by all nodes, which is a
        // proxy.
        let is_proxy = !is_ip(host) && nodes.len() == roster.nodes.len();
        nodes.len() > 1 && !host.is_empty() && !is_loopback(host) && !is_proxy
    };
    let mut hosts: Vec<_> = by_host.into_iter().filter(is_shared_machine).collect();
    hosts.arrange_by(|(_, nodes)| nodes[0]);
    let hosts = hosts.iter().filter(|_| !roster.table.is_partial);
    hosts.filter_map(|(host, nodes)| on_host(roster, host, nodes)).collect()
}

fn on_host(roster: &Roster, host: &str, nodes: &[Port]) -> Option<Problem> {
    let serves = |&node: &Port| roster.entry(node).is_up && !roster.entry(node).slots.is_empty();
    let masters: Vec<Port> = nodes.iter().copied().filter(serves).collect();
    let host = host.to_owned();
    for &node in &masters {
        let replicas = roster.replicas_of(node);
        if !replicas.is_empty() && replicas.iter().all(|replica| nodes.contains(replica)) {
            return Some(ShardOnOneHost { node, host, replicas }.into());
        }
    }
    let all = roster.table.owners().count();
    let is_fatal = masters.len() > 1 && all - masters.len() <= all / 2;
    is_fatal.then(|| MajorityOnOneHost { node: masters[0], host, masters, all }.into())
}

fn machine(host: &str) -> Message {
    message!("the machine {host}", host)
}

impl Rules for ShardOnOneHost {
    fn class(&self) -> Class {
        Class::separate(LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "survival-loses-data",
            "This cluster loses data if it loses {what}.",
            what = machine(&self.host)
        )
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some([&[self.node], &self.replicas[..]].concat())
    }

    fn assess(&self, _: &NodeTable, _: &Roster) -> Assessment {
        let reason = Reason::NoCopy { master: self.node, replicas: self.replicas.clone() };
        Assessment::new(Obstacle::AfterLoss(reason), Vec::new()).with_advice(Advice::AddReplicas)
    }
}

impl Rules for MajorityOnOneHost {
    fn class(&self) -> Class {
        Class::separate(LESSON)
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "survival-stops",
            "This cluster does not survive the loss of {what}.",
            what = machine(&self.host)
        )
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(self.masters.clone())
    }

    fn assess(&self, _: &NodeTable, _: &Roster) -> Assessment {
        let reason = Reason::NoMajority { lost: self.masters.len(), all: self.all };
        Assessment::new(Obstacle::AfterLoss(reason), Vec::new())
            .with_advice(Advice::SpreadNodes(Scope::Machine))
    }
}
