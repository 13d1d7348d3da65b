//! The [`World`]: its state and accessors. The submodules run the event loop, apply steps and
//! perform effects.

mod addresses;
mod apply;
mod busy;
mod designs;
pub(crate) mod effects;
mod evaluate;
mod event_loop;
mod explain;
mod isolation;
mod machines;
mod path_faults;
mod redis_cli;
mod reseed;
mod run;
mod sentinels;
mod shop;
#[cfg(test)]
mod tests;
mod upgrade;
mod work;

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_base::{ActorId, Digest, EventId, NodeId, SimDuration, Time};
use hashslot_node::Node;

use crate::actor::{Actor, Server, User, UserKind};
use crate::checker::InvariantChecker;
use crate::directory::{Directory, Hosts};
use crate::external::{ExternalActor, Outbox};
use crate::network::Network;
use crate::placement::Placement;
use crate::requests::RequestRecord;
use crate::scheduler::Queue;
use crate::step::{ClientName, Port};
use crate::{Client, Setup, Workload};
pub use designs::DesignHistory;
use effects::Scratch;
pub(crate) use upgrade::Upgrades;

/// The state of a simulation at one instant: actors, network and event queue.
#[derive(Clone, Debug)]
pub struct World {
    pub(crate) setup: Arc<Setup>,
    pub(crate) queue: Queue,
    pub(crate) network: Network,
    pub(crate) placement: Arc<Placement>,
    pub(crate) actors: Vec<Arc<Actor>>,
    /// The simulated clients by name, excluding the workload.
    pub(crate) clients: Vec<(ClientName, ActorId)>,
    /// The actors of redis-cli processes, the one that was last started or answered last.
    pub(crate) redis_clis: Vec<ActorId>,
    /// The nodes that start as Sentinels: those of the setup, and those added later.
    pub(crate) sentinels: Vec<Port>,
    pub(crate) workload: Option<ActorId>,
    pub(crate) shop: Option<ActorId>,
    /// The actor for all external clients; created on first use.
    pub(crate) external: Option<ExternalActor>,
    /// The IDs that nodes had before they lost their nodes.conf.
    pub(crate) past_ids: Vec<(ActorId, NodeId)>,
    pub(crate) upgrades: Upgrades,
    pub(crate) designs: DesignHistory,
    pub(crate) directory: Directory,
    pub(crate) hosts: Hosts,
    /// Whether `redis-cli --cluster` takes the nodes of CLUSTER NODES in reverse order.
    pub(crate) reverses_cli_peers: bool,
    /// The rates that `$ bandwidth` has set, by sender and receiver.
    pub(crate) bandwidths: BTreeMap<(Port, Port), u64>,
    /// The clients that run beside a node, each with that node.
    pub(crate) beside: Vec<(ActorId, ActorId)>,
    /// The number of events of each actor; `world_count` counts the world's own.
    pub(crate) event_counts: Vec<u64>,
    pub(crate) world_count: u64,
    pub(crate) digest: Digest,
    pub(crate) checker: InvariantChecker,
    pub(crate) requests: Box<RequestRecord>,
    /// The time at which the cluster finished forming; displayed times are relative to it.
    pub(crate) origin: Time,
    pub(crate) scratch: Scratch,
    pub(crate) outbox: Outbox,
}

impl World {
    /// The simulated time, counted from the start of the first node.
    pub fn now(&self) -> Time {
        self.queue.now()
    }

    /// The time at which the cluster finished forming.
    pub fn origin(&self) -> Time {
        self.origin
    }

    /// The time since the cluster formed, as displayed to the user.
    pub fn elapsed(&self) -> SimDuration {
        self.now().since(self.origin)
    }

    /// The Unix time that corresponds to simulated time zero.
    pub fn epoch(&self) -> Time {
        self.setup.epoch
    }

    /// The setup from which the world was created.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// The digest of all effects and steps so far. Identical runs have the same digest at every
    /// trace level.
    pub fn digest(&self) -> u64 {
        self.digest.value()
    }

    /// The number of events so far, recorded in a trace or not.
    pub fn event_count(&self) -> u64 {
        self.world_count + self.event_counts.iter().sum::<u64>()
    }

    /// The time of the next queue entry; `None` if the queue is empty.
    pub fn next_at(&self) -> Option<Time> {
        self.queue.next_at()
    }

    /// The simulated network.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// Returns an actor's name: the port of a node, or the name of a client.
    pub fn name(&self, actor: ActorId) -> &str {
        match actor {
            ActorId::WORLD => "world",
            _ => &self.network.paths().host(actor).name,
        }
    }

    /// Iterates over all servers with their ports, in creation order.
    pub fn servers(&self) -> impl Iterator<Item = (ActorId, Port, &Server)> + '_ {
        self.actors.iter().enumerate().filter_map(|(index, actor)| match &**actor {
            Actor::Server(server) => {
                let id = ActorId(index as u16);
                Some((id, self.network.paths().host(id).node?, &**server))
            }
            Actor::User(_) => None,
        })
    }

    /// Iterates over the IDs of all actors, both servers and clients.
    pub fn actors(&self) -> impl Iterator<Item = ActorId> + use<> {
        (0..self.actors.len()).map(|index| ActorId(index as u16))
    }

    /// Iterates over all node IDs, including those lost with a nodes.conf.
    pub fn node_ids(&self) -> impl Iterator<Item = (ActorId, NodeId)> + '_ {
        let now = self.servers().map(|(actor, _, server)| (actor, server.node.id()));
        self.past_ids.iter().copied().chain(now)
    }

    /// Returns the actor of the server at `port`.
    pub fn find(&self, port: Port) -> Option<ActorId> {
        self.servers().find(|&(_, known, _)| known == port).map(|(id, _, _)| id)
    }

    /// Returns the actor's server; `None` if it is a client or does not exist.
    pub fn server(&self, actor: ActorId) -> Option<&Server> {
        let actor = &**self.actors.get(usize::from(actor.0))?;
        if let Actor::Server(server) = actor { Some(server) } else { None }
    }

    /// Returns the node at `port`, running or not.
    pub fn node(&self, port: Port) -> Option<&Node> {
        self.server(self.find(port)?).map(|server| &server.node)
    }

    /// Returns the client with this name; `None` until it is created.
    pub fn client(&self, name: &ClientName) -> Option<(ActorId, &Client)> {
        let id = self.clients.iter().find(|(known, _)| known == name)?.1;
        if let UserKind::Client(client) = &self.user(id)?.who { Some((id, client)) } else { None }
    }

    /// The simulated clients by name, in creation order, excluding the workload.
    pub fn clients(&self) -> &[(ClientName, ActorId)] {
        &self.clients
    }

    /// Returns the workload, running or stopped; `None` if none was ever started.
    pub fn workload(&self) -> Option<(ActorId, &Workload)> {
        let id = self.workload?;
        if let UserKind::Workload(known) = &self.user(id)?.who { Some((id, known)) } else { None }
    }

    pub(crate) fn user(&self, actor: ActorId) -> Option<&User> {
        let actor = &**self.actors.get(usize::from(actor.0))?;
        if let Actor::User(user) = actor { Some(user) } else { None }
    }

    pub(crate) fn user_mut(&mut self, actor: ActorId) -> Option<&mut User> {
        let actor = Arc::make_mut(self.actors.get_mut(usize::from(actor.0))?);
        if let Actor::User(user) = actor { Some(user) } else { None }
    }

    pub(crate) fn server_mut(&mut self, actor: ActorId) -> Option<&mut Server> {
        let actor = Arc::make_mut(self.actors.get_mut(usize::from(actor.0))?);
        if let Actor::Server(server) = actor { Some(server) } else { None }
    }

    /// Allocates the owner's next event ID, whether or not the event will be recorded.
    pub(crate) fn next_id(&mut self, owner: ActorId) -> EventId {
        let count = match owner {
            ActorId::WORLD => &mut self.world_count,
            ActorId(index) => &mut self.event_counts[usize::from(index)],
        };
        let id = EventId { owner, count: *count };
        *count += 1;
        id
    }
}
