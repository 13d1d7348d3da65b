//! CLUSTER SLOTS (Redis 7.0, `cluster.c: clusterReplyMultiBulkSlots`).

use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::{listed_replicas, offset_of};
use crate::cluster::Cluster;
use crate::cluster::peers::PeerIdx;
use crate::server::{Endpoint, Server};

/// Builds the CLUSTER SLOTS reply: each slot range with its master and the replicas that are not
/// FAIL and have a nonzero offset.
pub(in crate::cluster) fn slots(cluster: &Cluster, client: ConnId, server: &Server) -> Reply {
    let runs = cluster.slots.runs().into_iter().map(|(first, last, owner)| {
        let bound = |slot: hashslot_base::Slot| Reply::Integer(i64::from(slot.number()));
        let mut run = vec![bound(first), bound(last), describe(cluster, owner, client, server)];
        let replicas = listed_replicas(cluster, owner, server).into_iter();
        let available = |&index: &PeerIdx| {
            !cluster.peers[index].is_fail() && offset_of(cluster, index, server) != 0
        };
        run.extend(
            replicas.filter(available).map(|index| describe(cluster, index, client, server)),
        );
        Reply::Array(run)
    });
    Reply::Array(runs.collect())
}

/// Describes one node: preferred endpoint, port, id, and a map of its other known endpoints.
fn describe(cluster: &Cluster, index: PeerIdx, client: ConnId, server: &Server) -> Reply {
    let peer = &cluster.peers[index];
    let preferred = server.config().preferred_endpoint;
    let endpoint = match preferred {
        Endpoint::Unknown => Reply::Null,
        Endpoint::Ip | Endpoint::Hostname => {
            Reply::bulk(cluster.preferred_endpoint(index, client, server))
        }
    };
    let mut others = Vec::new();
    if preferred != Endpoint::Ip {
        others.push((Reply::bulk("ip"), Reply::bulk(cluster.client_ip(index, client, server))));
    }
    if let (true, Some(hostname)) =
        (preferred != Endpoint::Hostname, cluster.hostname_of(index, server))
    {
        others.push((Reply::bulk("hostname"), Reply::bulk(hostname.to_owned())));
    }
    others.extend(cluster.zone_field(index));
    Reply::Array(vec![
        endpoint,
        Reply::Integer(i64::from(cluster.client_port(index))),
        Reply::bulk(peer.id.to_string()),
        Reply::Map(others),
    ])
}
