//! Display names for actor ids and node ids.
//!
//! A node is named by its port, whichever ids it has had; a client by its given name.

use std::collections::BTreeMap;

use hashslot_base::{ActorId, Addr, NodeId, Time};
use hashslot_sim::client::Endpoint;
use hashslot_sim::directory::{Directory, endpoint_of};

/// The display names of all current and former nodes and clients.
#[derive(Clone, Debug, Default)]
pub struct Names {
    actors: BTreeMap<ActorId, String>,
    ids: BTreeMap<NodeId, ActorId>,
    pub(super) directory: Directory,
}

impl Names {
    /// Registers the display name of `actor`.
    pub fn add_actor(&mut self, actor: ActorId, name: impl Into<String>) {
        self.actors.insert(actor, name.into());
    }

    /// Registers `id` as a node id of `actor`.
    pub fn add_id(&mut self, id: NodeId, actor: ActorId) {
        self.ids.insert(id, actor);
    }

    /// Returns the actor that has, or had, the node id `id`.
    pub fn actor_of(&self, id: NodeId) -> Option<ActorId> {
        self.ids.get(&id).copied()
    }

    /// Looks up an actor by display name.
    pub fn actor_named(&self, name: &str) -> Option<ActorId> {
        self.actors.iter().find(|(_, known)| *known == name).map(|(&actor, _)| actor)
    }

    /// Whether `actor` is a node rather than a client.
    pub fn is_node(&self, actor: ActorId) -> bool {
        self.ids.values().any(|&known| known == actor)
    }

    /// Returns the display name of `actor`, or "the world" if it has none.
    pub fn actor(&self, actor: ActorId) -> &str {
        self.actors.get(&actor).map_or("the world", String::as_str)
    }

    /// Returns the display name (port) of node `id`, or the first 8 digits of an unknown id.
    pub fn node(&self, id: NodeId) -> String {
        match self.actor_of(id) {
            Some(actor) => self.actor(actor).to_owned(),
            None => id.to_string()[..8].to_owned(),
        }
    }

    /// Returns the display name of the node that had `endpoint` at the time `at`, or else the
    /// address.
    pub fn endpoint_at(&self, endpoint: Endpoint, at: Time) -> String {
        self.directory.name_at(endpoint, at)
    }

    /// Like [`Names::endpoint_at`], for the address of a peer.
    pub fn addr_at(&self, addr: Addr, at: Time) -> String {
        self.endpoint_at(endpoint_of(addr), at)
    }

    /// Returns the port of the node that had `endpoint` at the time `at`, or had it last.
    pub fn port_at(&self, endpoint: Endpoint, at: Time) -> u16 {
        self.directory.port_at(endpoint, at)
    }

    /// Returns the actor of the node that had `endpoint` at the time `at`, or had it last.
    pub fn actor_at(&self, endpoint: Endpoint, at: Time) -> Option<ActorId> {
        self.actor_named(&self.port_at(endpoint, at).to_string())
    }

    /// Returns the display name (port) of the node at `addr`, if all nodes share one machine.
    pub fn addr(addr: Addr) -> String {
        addr.port.to_string()
    }
}
