//! Detection of stale reads from replicas.
//!
//! After READONLY a replica answers from its own copy, which may lag. When a client sends GET to a
//! replica, the world compares the replica's value with the master's. If they differ and the reply
//! is the old value, the read was stale.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::ActorId;
use hashslot_node::Node;
use hashslot_store::Reply;

use super::hazard::HazardTrigger;
use crate::World;
use crate::client::ClientNote;

/// The pending reads that may turn out stale, at most one per client.
#[derive(Clone, Debug, Default)]
pub(super) struct ReplicaReads(BTreeMap<ActorId, StaleReply>);

/// A key, and the reply that would be stale.
#[derive(Clone, Debug)]
pub(super) struct StaleReply {
    key: Bytes,
    reply: Reply,
}

impl StaleReply {
    /// Returns the stale reply to expect if the note is a GET to a replica whose master has a newer
    /// value.
    pub(super) fn of(world: &World, note: &ClientNote) -> Option<StaleReply> {
        let ClientNote::Asked { node, args } = note else { return None };
        let [name, key] = &args[..] else { return None };
        if !name.eq_ignore_ascii_case(b"get") {
            return None;
        }
        let replica = world.node(world.node_at(*node)?)?;
        let id = replica.master()?;
        let (_, _, master) = world.servers().find(|(_, _, server)| server.node.id() == id)?;
        let value = |node: &Node| node.keyspace().get_stored(key)?.text().cloned();
        let is_behind = replica.replication().offset() < master.node.replication().offset();
        (is_behind && value(replica) != value(&master.node)).then(|| StaleReply {
            key: key.clone(),
            reply: value(replica).map_or(Reply::Null, Reply::Bulk),
        })
    }
}

impl ReplicaReads {
    pub(super) fn expect(&mut self, client: ActorId, read: StaleReply) {
        self.0.insert(client, read);
    }

    /// Tracks a client's note. Returns a trigger if the client received the stale value.
    pub(super) fn note(&mut self, client: ActorId, note: &ClientNote) -> Option<HazardTrigger> {
        if matches!(note, ClientNote::Waiting { .. }) {
            return None;
        }
        let StaleReply { key, reply: old } = self.0.remove(&client)?;
        let ClientNote::Answered { node, reply, .. } = note else { return None };
        (*reply == old).then_some(HazardTrigger::ReadBehind { key, by: *node })
    }
}
