//! CLUSTER LINKS (Redis 7.0, `cluster.c: addReplyClusterLinksDescription`).

use hashslot_base::{ConnId, NodeId};
use hashslot_store::Reply;

use crate::cluster::Cluster;
use crate::cluster::bus_links::{Link, LinkState};
use crate::server::Server;

/// Builds the CLUSTER LINKS reply: each peer's outbound link, then its inbound link.
pub(in crate::cluster) fn links(cluster: &Cluster, server: &Server) -> Reply {
    let mut list = Vec::new();
    for &index in cluster.peers.indices() {
        let (id, inbound) = (cluster.peers[index].id, cluster.peers.cold(index).inbound);
        let ends = cluster.peers[index].link.into_iter().chain(inbound);
        list.extend(ends.filter_map(|conn| describe(cluster, id, conn, server)));
    }
    Reply::Array(list)
}

/// Describes one link. Sends are instantaneous here, so the buffers are those of a link that has
/// been idle since the last cron run: empty and shrunk. A link that is still connecting has no
/// events.
fn describe(cluster: &Cluster, id: NodeId, conn: ConnId, server: &Server) -> Option<Reply> {
    let (direction, created_ms, events) = match *cluster.links.get(conn)? {
        Link::Outbound { created_ms, state: LinkState::Up, .. } => ("to", created_ms, "r"),
        Link::Outbound { created_ms, state: LinkState::Connecting, .. } => ("to", created_ms, ""),
        Link::Inbound { created_ms, .. } => ("from", created_ms, "r"),
    };
    let field = |name: &'static str, value: Reply| (Reply::bulk(name), value);
    Some(Reply::Map(vec![
        field("direction", Reply::bulk(direction)),
        field("node", Reply::bulk(id.to_string())),
        field("create-time", Reply::Integer(created_ms as i64)),
        field("events", Reply::bulk(events)),
        field("send-buffer-allocated", Reply::Integer(server.profile().link_buffer_bytes)),
        field("send-buffer-used", Reply::Integer(0)),
    ]))
}
