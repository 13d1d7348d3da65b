//! Reads from replicas: whether a client got a value that the master has replaced already.
//!
//! The problem: after READONLY a replica answers from its own copy, which may be behind, and nobody
//! notices. The idea: when a client sends GET to a replica, the world compares both copies. If they
//! differ and the answer is the old value, the read was stale.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::hazard::Moment;
use crate::data::Reply;
use crate::node::Node;
use crate::words::ActorId;
use crate::world::World;
use crate::world::client::ClientNote;
use crate::world::step::Port;

/// The reads under way that may turn out stale, one for each client.
#[derive(Clone, Debug, Default)]
pub(super) struct ReplicaReads(BTreeMap<ActorId, Outdated>);

/// A key, and the answer that would be out of date.
#[derive(Clone, Debug)]
pub(super) struct Outdated {
    key: Bytes,
    reply: Reply,
}

impl Outdated {
    /// What a client is about to read, if the master has something else already.
    pub(super) fn of(world: &World, note: &ClientNote) -> Option<Outdated> {
        let ClientNote::Asked { node, args } = note else { return None };
        let [name, key] = &args[..] else { return None };
        if !name.eq_ignore_ascii_case(b"get") {
            return None;
        }
        let replica = world.node(Port::new(node.port())?)?;
        let id = replica.master()?;
        let (_, _, master) = world.servers().find(|(_, _, server)| server.node.id() == id)?;
        let value = |node: &Node| node.keyspace().get_stored(key)?.text().cloned();
        let is_behind = replica.replication().offset() < master.node.replication().offset();
        (is_behind && value(replica) != value(&master.node)).then(|| Outdated {
            key: key.clone(),
            reply: value(replica).map_or(Reply::Null, Reply::Bulk),
        })
    }
}

impl ReplicaReads {
    pub(super) fn expect(&mut self, client: ActorId, read: Outdated) {
        self.0.insert(client, read);
    }

    /// Takes in what a client has noted; the moment in which it gets an old value.
    pub(super) fn note(&mut self, client: ActorId, note: &ClientNote) -> Option<Moment> {
        if matches!(note, ClientNote::Waiting { .. }) {
            return None;
        }
        let Outdated { key, reply: old } = self.0.remove(&client)?;
        let ClientNote::Answered { node, reply, .. } = note else { return None };
        (*reply == old).then_some(Moment::ReadBehind { key, by: *node })
    }
}
