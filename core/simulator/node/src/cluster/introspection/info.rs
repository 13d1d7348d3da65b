//! CLUSTER INFO (Redis 7.0, `cluster.c: clusterCommand`).

use std::fmt::Write;

use hashslot_store::Reply;

use super::Counters;
use crate::cluster::Cluster;
use crate::cluster::peers::{Flags, Peer};
use crate::io::bus_message::{Health, Kind};
use crate::server::Server;

/// Builds the CLUSTER INFO reply: the cluster state in this node's view, and its message counters.
pub(in crate::cluster) fn info(cluster: &Cluster, server: &Server) -> Reply {
    let mut text = String::new();
    let mut line = |name: &str, value: &dyn std::fmt::Display| {
        write!(text, "{name}:{value}\r\n").expect("a String takes all that is written");
    };
    let health = cluster.state.health;
    let (pfail, fail) = suspected_slots(cluster);
    let assigned = u64::from(cluster.slots.assigned());
    line("cluster_state", &if health == Health::Ok { "ok" } else { "fail" });
    line("cluster_slots_assigned", &assigned);
    line("cluster_slots_ok", &(assigned - pfail - fail));
    line("cluster_slots_pfail", &pfail);
    line("cluster_slots_fail", &fail);
    if server.profile().info_counts_failures {
        for (name, flag) in [("pfail", Flags::PFAIL), ("fail", Flags::FAIL)] {
            line(&format!("cluster_nodes_{name}"), &count(cluster, flag, |_| true));
        }
        for (name, flag) in [("pfail", Flags::PFAIL), ("fail", Flags::FAIL)] {
            let votes = |peer: &Peer| peer.is_master() && peer.has_slots();
            line(&format!("cluster_voting_nodes_{name}"), &count(cluster, flag, votes));
        }
    }
    line("cluster_known_nodes", &cluster.peers.len());
    line("cluster_size", &cluster.state.size);
    line("cluster_current_epoch", &cluster.epochs.current);
    line("cluster_my_epoch", &cluster.config_epoch());
    let Counters { sent, received, overflowed_links } = &cluster.counters;
    for (way, counts) in [("sent", sent), ("received", received)] {
        for (kind, count) in Kind::ALL.into_iter().zip(counts).filter(|(_, count)| **count > 0) {
            line(&format!("cluster_stats_messages_{}_{way}", kind.name()), count);
        }
        line(&format!("cluster_stats_messages_{way}"), &counts.iter().sum::<u64>());
    }
    if server.profile().info_counts_failures {
        // Message sizes are not simulated.
        for name in ["", "pubsub_", "module_"] {
            line(&format!("cluster_stats_{name}bytes_sent"), &0);
            line(&format!("cluster_stats_{name}bytes_received"), &0);
        }
    }
    line("total_cluster_links_buffer_limit_exceeded", overflowed_links);
    if server.profile().imports_whole_slots {
        line("cluster_slot_migration_active_tasks", &u8::from(cluster.migration_tasks.is_active()));
        // The keys of migrated slots are deleted at once.
        for name in ["running", "current_job_keys", "current_job_trimmed"] {
            line(&format!("cluster_slot_migration_active_trim_{name}"), &0);
        }
        for name in ["started", "completed", "cancelled"] {
            line(&format!("cluster_slot_migration_stats_active_trim_{name}"), &0);
        }
    }
    Reply::verbatim(text)
}

/// Counts the known nodes that have `flag` and satisfy the predicate.
fn count(cluster: &Cluster, flag: Flags, holds: fn(&Peer) -> bool) -> usize {
    let peers = cluster.peers.indices().iter().map(|&index| &cluster.peers[index]);
    peers.filter(|peer| peer.flags.any(flag) && holds(peer)).count()
}

/// The numbers of slots whose owner is flagged PFAIL and FAIL, in this order.
fn suspected_slots(cluster: &Cluster) -> (u64, u64) {
    let mut sums = (0, 0);
    for &index in cluster.peers.indices() {
        let count = u64::from(cluster.peers.cold(index).slots().len());
        if cluster.peers[index].is_fail() {
            sums.1 += count;
        } else if cluster.peers[index].is_pfail() {
            sums.0 += count;
        }
    }
    sums
}
