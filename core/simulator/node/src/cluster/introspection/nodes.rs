//! CLUSTER NODES and REPLICAS (Redis 7.0, `cluster.c: clusterGenNodesDescription,
//! clusterCommand`).

use hashslot_base::ConnId;
use hashslot_store::Reply;

use crate::cluster::Cluster;
use crate::cluster::nodes_conf::SavedNode;
use crate::cluster::peers::{Flags, MYSELF, PeerIdx};
use crate::server::Server;

/// The flags shown in CLUSTER NODES, in output order.
const FLAG_NAMES: [(Flags, &str); 8] = [
    (Flags::MYSELF, "myself"),
    (Flags::MASTER, "master"),
    (Flags::REPLICA, "slave"),
    (Flags::PFAIL, "fail?"),
    (Flags::FAIL, "fail"),
    (Flags::HANDSHAKE, "handshake"),
    (Flags::NOADDR, "noaddr"),
    (Flags::NOFAILOVER, "nofailover"),
];

/// Builds the CLUSTER NODES reply: one line per known node.
pub(in crate::cluster) fn nodes(cluster: &Cluster, client: ConnId, server: &Server) -> Reply {
    let mut text = String::new();
    for &index in cluster.peers.indices() {
        write_node_line(cluster, index, client, &mut text, server);
        text.push('\n');
    }
    Reply::verbatim(text)
}

/// Builds the CLUSTER REPLICAS reply: the CLUSTER NODES line of each replica of `master`.
pub(in crate::cluster) fn replicas(
    cluster: &Cluster,
    master: PeerIdx,
    client: ConnId,
    server: &Server,
) -> Reply {
    let lines = super::listed_replicas(cluster, master, server).into_iter().map(|index| {
        let mut text = String::new();
        write_node_line(cluster, index, client, &mut text, server);
        Reply::bulk(text)
    });
    Reply::Array(lines.collect())
}

fn write_node_line(
    cluster: &Cluster,
    index: PeerIdx,
    client: ConnId,
    text: &mut String,
    server: &Server,
) {
    let mut shown = SavedNode::of(&cluster.peers, index);
    if index == MYSELF {
        shown.hostname = cluster.announced_hostname(server);
    }
    let open = cluster.open_slots().filter(|_| index == MYSELF);
    shown.addr.port = cluster.client_port(index);
    shown.write(&cluster.client_ip(index, client, server), None, open, text);
}

pub(in crate::cluster) fn flag_names(flags: Flags) -> String {
    let shown = FLAG_NAMES.iter().filter(|(flag, _)| flags.any(*flag));
    let names: Vec<&str> = shown.map(|&(_, name)| name).collect();
    if names.is_empty() { "noflags".to_owned() } else { names.join(",") }
}

/// Parses a comma-separated list of flag names; `None` if one is unknown.
pub(in crate::cluster) fn parse_flags(names: &str) -> Option<Flags> {
    let mut flags = Flags::NONE;
    for name in names.split(',').filter(|name| *name != "noflags") {
        let (flag, _) = FLAG_NAMES.iter().find(|(_, known)| *known == name)?;
        flags.set(*flag);
    }
    Some(flags)
}
