//! CLUSTER SHARDS (Redis 7.0, `cluster.c: clusterReplyShards`; Redis 8.0 and Valkey,
//! `cluster_legacy.c: clusterCommandShards`).

use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::offset_of;
use crate::cluster::Cluster;
use crate::cluster::peers::PeerIdx;
use crate::server::Server;

/// Builds the CLUSTER SHARDS reply: one entry per shard id or, in versions without shard ids, per
/// known master.
pub(in crate::cluster) fn shards(cluster: &Cluster, client: ConnId, server: &Server) -> Reply {
    let groups = match server.profile().shards_have_ids {
        true => group_by_shard_id(cluster),
        false => group_by_master(cluster),
    };
    Reply::Array(groups.iter().map(|members| shard(cluster, members, client, server)).collect())
}

/// Lists each master before its replicas.
fn group_by_master(cluster: &Cluster) -> Vec<Vec<PeerIdx>> {
    let known = cluster.peers.indices().iter().copied();
    let masters = known.filter(|&index| cluster.peers[index].is_master());
    masters.map(|it| std::iter::once(it).chain(cluster.peers.replicas_of(it)).collect()).collect()
}

/// Lists the members of each shard in the order in which they joined it. A node whose shard id is
/// unknown, such as one of Redis 7.0, is listed with its master and that master's replicas.
fn group_by_shard_id(cluster: &Cluster) -> Vec<Vec<PeerIdx>> {
    let mut groups: Vec<Vec<PeerIdx>> = Vec::new();
    let known = cluster.peers.indices().iter().copied();
    for index in known.filter(|&index| !cluster.peers[index].in_handshake()) {
        let is_peer = |&other: &PeerIdx| cluster.share_data(other, index);
        match groups.iter_mut().find(|members| members.iter().any(is_peer)) {
            Some(members) => members.push(index),
            None => groups.push(vec![index]),
        }
    }
    for members in &mut groups {
        members.sort_by_key(|&index| cluster.peers.cold(index).extra().shard_join);
    }
    groups
}

/// The node whose slots a shard's entry shows.
fn slot_owner(cluster: &Cluster, members: &[PeerIdx], server: &Server) -> Option<PeerIdx> {
    let mut members = members.iter().copied();
    if !server.profile().commands.failed_shard_has_no_slots {
        return members.find(|&index| cluster.peers[index].has_slots());
    }
    let alive = members.find(|&index| !cluster.peers[index].is_fail())?;
    // Stale views can form a cycle of masters.
    let chain = std::iter::successors(Some(alive), |&index| cluster.peers[index].master);
    chain.take(cluster.peers.len()).last()
}

fn shard(cluster: &Cluster, members: &[PeerIdx], client: ConnId, server: &Server) -> Reply {
    let owner = slot_owner(cluster, members, server);
    let ranges = owner.into_iter().flat_map(|owner| cluster.peers.cold(owner).slots().ranges());
    let bounds = ranges.flat_map(|range| [range.first, range.last]);
    let bounds = bounds.map(|slot| Reply::Integer(i64::from(slot.number()))).collect();
    let nodes = members.iter().map(|&index| describe(cluster, index, client, server)).collect();
    let mut fields = vec![
        (Reply::bulk("slots"), Reply::Array(bounds)),
        (Reply::bulk("nodes"), Reply::Array(nodes)),
    ];
    if server.profile().shards_show_ids {
        let id = cluster.shard_of(members[0]).map_or(Reply::Null, |id| Reply::bulk(id.to_string()));
        fields.push((Reply::bulk("id"), id));
    }
    Reply::Map(fields)
}

fn describe(cluster: &Cluster, index: PeerIdx, client: ConnId, server: &Server) -> Reply {
    let peer = &cluster.peers[index];
    let offset = offset_of(cluster, index, server);
    let health = match (peer.is_fail(), peer.is_replica() && offset == 0) {
        (true, _) => "fail",
        (false, true) => "loading",
        (false, false) => "online",
    };
    let role = if peer.is_master() { "master" } else { "replica" };
    let field = |name: &'static str, value: Reply| (Reply::bulk(name), value);
    let mut fields = vec![field("id", Reply::bulk(peer.id.to_string()))];
    let port = cluster.client_port(index);
    if port != 0 {
        fields.push(field("port", Reply::Integer(i64::from(port))));
    }
    fields.extend([
        field("ip", Reply::bulk(cluster.client_ip(index, client, server))),
        field("endpoint", Reply::bulk(cluster.preferred_endpoint(index, client, server))),
    ]);
    if let Some(hostname) = cluster.hostname_of(index, server) {
        fields.push(field("hostname", Reply::bulk(hostname.to_owned())));
    }
    fields.extend([
        field("role", Reply::bulk(role)),
        field("replication-offset", Reply::Integer(offset as i64)),
        field("health", Reply::bulk(health)),
    ]);
    fields.extend(cluster.zone_field(index));
    Reply::Map(fields)
}
