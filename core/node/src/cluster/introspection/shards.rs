//! CLUSTER SHARDS (Redis 7.0, `cluster.c: clusterReplyShards`).

use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::offset_of;
use crate::cluster::Cluster;
use crate::cluster::peers::PeerIdx;
use crate::server::Server;

/// Builds the CLUSTER SHARDS reply: one shard per known master, listed before its replicas. With
/// shard ids, a replaced master that has not yet become a replica is listed in its successor's
/// shard.
pub(in crate::cluster) fn shards(cluster: &Cluster, client: ConnId, server: &Server) -> Reply {
    let known = cluster.peers.indices().iter().copied();
    let masters: Vec<PeerIdx> = known.filter(|&index| cluster.peers[index].is_master()).collect();
    let successor_of = |old: PeerIdx| {
        let mut others = masters.iter().copied().filter(|&one| one != old);
        let is_old = !cluster.peers[old].has_slots();
        others.find(|&one| is_old && cluster.peers[one].has_slots() && cluster.same_shard(one, old))
    };
    let shards = masters.iter().filter(|&&master| successor_of(master).is_none()).map(|&master| {
        let old = masters.iter().copied().filter(|&old| successor_of(old) == Some(master));
        shard(cluster, master, old.collect(), (client, server))
    });
    Reply::Array(shards.collect())
}

fn shard(
    cluster: &Cluster,
    master: PeerIdx,
    old: Vec<PeerIdx>,
    (client, server): (ConnId, &Server),
) -> Reply {
    let cold = cluster.peers.cold(master);
    let bounds = cold.slots().ranges().into_iter().flat_map(|range| [range.first, range.last]);
    let bounds = bounds.map(|slot| Reply::Integer(i64::from(slot.number()))).collect();
    let members = std::iter::once(master).chain(cluster.peers.replicas_of(master)).chain(old);
    let members = members.map(|index| describe(cluster, index, client, server)).collect();
    let mut fields = vec![
        (Reply::bulk("slots"), Reply::Array(bounds)),
        (Reply::bulk("nodes"), Reply::Array(members)),
    ];
    if server.profile().shards_show_ids {
        let id = cluster.shard_of(master).map_or(Reply::Null, |id| Reply::bulk(id.to_string()));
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
    if peer.addr.port != 0 {
        fields.push(field("port", Reply::Integer(i64::from(peer.addr.port))));
    }
    fields.extend([
        field("ip", Reply::bulk(server.ip_for(client, peer.addr))),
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
    Reply::Map(fields)
}
