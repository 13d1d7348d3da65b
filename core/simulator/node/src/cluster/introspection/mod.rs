//! The replies of the CLUSTER subcommands that report a node's view.
//!
//! One file per reply; the fields and their order are those of Redis 7.0.

mod counters;
mod help;
mod info;
mod links;
mod nodes;
mod shards;
mod slot_stats;
mod slots;

pub(super) use counters::Counters;
pub(super) use help::CLUSTER as HELP;
pub(super) use info::info;
pub(super) use links::links;
pub(super) use nodes::{flag_names, nodes, parse_flags, replicas};
pub(super) use shards::shards;
pub(super) use slot_stats::slot_stats;
pub(super) use slots::slots;

use super::Cluster;
use super::peers::{MYSELF, PeerIdx};
use crate::server::Server;

/// A node's replication offset in this node's view.
fn offset_of(cluster: &Cluster, index: PeerIdx, server: &Server) -> u64 {
    match index {
        MYSELF => server.replication().offset(),
        _ => cluster.peers.cold(index).repl_offset,
    }
}

/// A master's replicas in the order of CLUSTER SLOTS and REPLICAS.
fn listed_replicas(cluster: &Cluster, master: PeerIdx, server: &Server) -> Vec<PeerIdx> {
    let mut replicas: Vec<PeerIdx> = cluster.peers.replicas_of(master).collect();
    if server.profile().commands.replicas_are_sorted {
        replicas.sort_by_cached_key(|&index| cluster.peers[index].id.to_string());
    }
    replicas
}
