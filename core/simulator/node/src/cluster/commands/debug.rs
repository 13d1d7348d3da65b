//! The DEBUG subcommands for the cluster bus.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`, `cluster.c: clusterProcessPacket`): CLUSTERLINK
//! KILL closes the links with a peer, in one or both directions; the node reopens its outbound link
//! in the next cron run. DROP-CLUSTER-PACKET-FILTER drops one type of bus message, given by its
//! number; dropped messages still count as received.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::{CommandResult, find_node};
use crate::cluster::Cluster;
use crate::io::bus_message::Kind;
use crate::server::Server;

/// Runs a DEBUG subcommand for the cluster bus; `None` for any other subcommand.
pub(in crate::cluster) fn debug(
    cluster: &mut Cluster,
    client: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> Option<Reply> {
    let is = |arg: &Bytes, word: &str| arg.eq_ignore_ascii_case(word.as_bytes());
    let replied = match &args[1..] {
        [name, number] if is(name, "drop-cluster-packet-filter") => drop_filter(cluster, number),
        [name, kill, direction, id] if is(name, "clusterlink") && is(kill, "kill") => {
            kill_link(cluster, client, direction, id, server)
        }
        _ => return None,
    };
    Some(replied.unwrap_or_else(|error| error))
}

fn drop_filter(cluster: &mut Cluster, number: &[u8]) -> CommandResult {
    let number = hashslot_store::integer_argument(number)?;
    cluster.drop_packet_filter =
        Kind::ALL.into_iter().find(|kind| i64::from(kind.number()) == number);
    Ok(Reply::ok())
}

/// DEBUG CLUSTERLINK KILL. As in Redis, an unknown direction gets an error reply followed by OK.
fn kill_link(
    cluster: &mut Cluster,
    client: ConnId,
    direction: &[u8],
    id: &[u8],
    server: &mut Server,
) -> CommandResult {
    let index = find_node(cluster, id)?;
    let (to, from) = (cluster.peers[index].link, cluster.peers.cold(index).inbound);
    let ends = match &*direction.to_ascii_lowercase() {
        b"to" => [to, None],
        b"from" => [None, from],
        b"all" => [to, from],
        _ => {
            let direction = String::from_utf8_lossy(direction);
            let error = Reply::error(format!("ERR Unknown direction {direction}"));
            server.reply_to_client(client, &error);
            [None, None]
        }
    };
    for link in ends.into_iter().flatten() {
        cluster.free_link(link, server);
    }
    Ok(Reply::ok())
}
