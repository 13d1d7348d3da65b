//! Reads from replicas: the choice of a node within a shard.
//!
//! Client libraries offer this as round-robin over the master and the replicas that CLUSTER SLOTS
//! lists. No redirect announces a new replica, so the map is also refreshed periodically.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Time};
use hashslot_store::Reply;

use super::Endpoint;
use super::request::Request;
use super::slot_cache::{elements, endpoint};
use crate::directory::Hosts;

/// The age at which the slot map is fetched again, before the next command.
const REFRESH_AFTER: SimDuration = SimDuration::from_secs(1);

/// The nodes that can serve the reads of each master's slots.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReadBalancer {
    shards: BTreeMap<Endpoint, Shard>,
    refreshed_at: Option<Time>,
}

#[derive(Clone, Debug)]
struct Shard {
    /// The master and its replicas, sorted: nodes list the replicas in different orders.
    nodes: Vec<Endpoint>,
    /// The index of the node that got the last read.
    turn: usize,
}

impl ReadBalancer {
    /// Returns whether the slot map must be fetched before the next command.
    pub fn is_outdated(&self, now: Time) -> bool {
        self.refreshed_at.is_none_or(|at| now.since(at) >= REFRESH_AFTER)
    }

    /// Takes the shards from the reply of `asked` to CLUSTER SLOTS.
    pub fn refresh(&mut self, reply: &Reply, asked: Endpoint, hosts: &Hosts, now: Time) {
        let shard = |range: &Reply| {
            let listed = elements(range)?.iter().skip(2);
            let mut nodes: Vec<_> =
                listed.filter_map(|node| endpoint(node, asked, hosts)).collect();
            let master = *nodes.first()?;
            nodes.sort();
            let turn = self.shards.get(&master).map_or(0, |known| known.turn);
            Some((master, Shard { nodes, turn }))
        };
        self.shards = elements(reply).unwrap_or_default().iter().filter_map(shard).collect();
        self.refreshed_at = Some(now);
    }

    /// Returns the nodes of the shard of `master`, beginning one later with each call.
    pub fn rotate(&mut self, master: Endpoint) -> impl Iterator<Item = Endpoint> {
        self.shards.get_mut(&master).into_iter().flat_map(|Shard { nodes, turn }| {
            *turn = (*turn + 1) % nodes.len();
            nodes[*turn..].iter().chain(&nodes[..*turn]).copied()
        })
    }

    /// Returns the node for a request to a slot of `master`. A read goes to the next node of the
    /// shard that has not failed it.
    pub(super) fn pick(&mut self, master: Endpoint, request: &Request) -> Endpoint {
        let is_read = hashslot_node::spec_of(&request.args).is_some_and(|spec| !spec.is_write());
        let Some(shard) = self.shards.get_mut(&master).filter(|_| is_read) else { return master };
        for _ in 0..shard.nodes.len() {
            shard.turn = (shard.turn + 1) % shard.nodes.len();
            let node = shard.nodes[shard.turn];
            if request.failed.iter().all(|&(failed, _)| failed != node) {
                return node;
            }
        }
        master
    }
}
