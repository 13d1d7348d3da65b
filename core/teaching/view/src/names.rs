//! Display names for actor ids and node ids.
//!
//! A node is named by its port, whichever ids it has had; a client by its given name.

use std::collections::BTreeMap;

use hashslot_base::{ActorId, Addr, NodeId, Time};
use hashslot_message::{Arg, ToArg, message};
use hashslot_node::Designs;
use hashslot_sim::client::Endpoint;
use hashslot_sim::directory::{Directory, endpoint_of};
use hashslot_sim::step::{ClientName, Port};
use hashslot_sim::{DesignHistory, World};

use crate::Actor;

/// The display names of all current and former nodes and clients.
#[derive(Clone, Debug, Default)]
pub struct Names {
    actors: BTreeMap<ActorId, String>,
    typed: BTreeMap<ActorId, Actor>,
    ids: BTreeMap<NodeId, ActorId>,
    directory: Directory,
    designs: DesignHistory,
}

impl Names {
    /// Collects the names of all current and former actors of `world`.
    pub fn of(world: &World) -> Names {
        let (directory, designs) = (world.directory().clone(), world.design_history().clone());
        let mut names = Names { directory, designs, ..Names::default() };
        for actor in world.actors() {
            names.add_actor(actor, world.name(actor));
        }
        let prompts = world.clients().iter().filter_map(|(name, actor)| match name {
            ClientName::Cli => Some((*actor, Actor::Prompt(None))),
            ClientName::Node(port) => Some((*actor, Actor::Prompt(Some(port.number())))),
            ClientName::Named(_) => None,
        });
        names.typed.extend(prompts);
        names.typed.extend(world.external_actor().map(|actor| (actor, Actor::Outside)));
        names.typed.insert(ActorId::WORLD, Actor::World);
        for (actor, id) in world.node_ids() {
            names.add_id(id, actor);
        }
        if !world.setup().config.cluster_enabled.is_on() {
            for (node, at) in world.directory().history() {
                let id = NodeId::at(Addr::of(*at.ip(), at.port()));
                world.find(node).into_iter().for_each(|actor| names.add_id(id, actor));
            }
        }
        for (actor, _, server) in world.servers().filter(|(.., server)| server.node.is_standalone())
        {
            names.add_id(server.node.known_as(), actor);
        }
        names
    }

    /// The designs that were in force at `time`, which decide how an event of then is worded.
    pub fn designs_at(&self, time: Time) -> Designs {
        self.designs.at(time)
    }

    /// Registers the display name of `actor`.
    pub fn add_actor(&mut self, actor: ActorId, name: impl Into<String>) {
        let name = name.into();
        let node = Port::parse(&name).map(|port| Actor::Node(port.number()));
        self.typed.insert(actor, node.unwrap_or_else(|| Actor::Named(name.clone())));
        self.actors.insert(actor, name);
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

    /// Returns the kind and name of `actor`; [`Actor::World`] if it is unknown.
    pub fn typed(&self, actor: ActorId) -> Actor {
        self.typed.get(&actor).cloned().unwrap_or_default()
    }

    /// Like [`Names::actor`], as the argument of a message.
    pub fn actor_arg(&self, actor: ActorId) -> Arg {
        self.typed.get(&actor).map_or_else(|| message!("the world").to_arg(), ToArg::to_arg)
    }

    /// Like [`Names::node`], as the argument of a message.
    pub fn node_arg(&self, id: NodeId) -> Arg {
        match self.actor_of(id) {
            Some(actor) => self.actor_arg(actor),
            None => Arg::Verbatim(self.node(id)),
        }
    }

    /// Like [`Names::endpoint_at`], as the argument of a message.
    pub fn endpoint_arg(&self, endpoint: Endpoint, at: Time) -> Arg {
        let node = self.directory.node_at(endpoint, at);
        node.map_or_else(|| Arg::verbatim(endpoint), Arg::Node)
    }

    /// Like [`Names::addr_at`], as the argument of a message.
    pub fn addr_arg(&self, addr: Addr, at: Time) -> Arg {
        self.endpoint_arg(endpoint_of(addr), at)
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
