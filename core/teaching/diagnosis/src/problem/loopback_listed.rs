//! A risk: a table has loopback addresses among others, which remote clients cannot use.

use hashslot_message::{Arg, Sentence, sentence};
use hashslot_sim::step::Port;

use super::{Class, Problem, Rules};
use crate::evidence::{NodeTable, Roster};
use crate::paste::Assessment;
use crate::{Advice, Wording};

/// `node`, and perhaps further nodes, are listed with a loopback address.
#[derive(Clone, Debug)]
pub struct LoopbackListed {
    pub(super) node: Port,
    nodes: Vec<Port>,
}

/// Finds nodes with a loopback address. The queried node does not count:
/// `redis-cli --cluster check` lists that node at the address that the user has typed.
pub fn in_paste(roster: &Roster) -> Vec<Problem> {
    let is_remote = |host: &str| is_ip(host) && !is_loopback(host) && !host.starts_with("127.");
    let has_remote = roster.nodes.iter().any(|node| is_remote(&node.listed_host));
    let mut nodes = roster.select(|node, _| has_remote && is_loopback(&node.listed_host));
    nodes.retain(|node| !roster.observers.contains(node));
    Vec::from_iter(nodes.first().copied().map(|node| LoopbackListed { node, nodes }.into()))
}

pub(super) fn is_loopback(host: &str) -> bool {
    ["127.0.0.1", "::1", "localhost"].contains(&host)
}

pub(super) fn is_ip(host: &str) -> bool {
    host.parse::<std::net::IpAddr>().is_ok()
}

impl Rules for LoopbackListed {
    fn class(&self) -> Class {
        Class::separate("from-outside")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-loopback-listed",
            "The table has a loopback address for {node}. Clients on other machines cannot use it.",
            node = Arg::nodes(self.nodes.clone())
        )
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(self.nodes.clone())
    }

    fn assess(&self, _: &NodeTable, _: &Roster) -> Assessment {
        Assessment::default().with_advice(Advice::Specific(sentence!(
            "advice-loopback-listed",
            "Put the machine's address first in bind, or set cluster-announce-ip."
        )))
    }
}
