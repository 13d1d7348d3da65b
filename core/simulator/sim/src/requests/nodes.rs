//! What the record reads of the world, and what it remembers of each node.

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_base::{ActorId, EventId, NodeId, Time};
use hashslot_node::Role;
use hashslot_store::HistoryPosition;

use super::clients::Sender;
use crate::actor::{Actor, Process, Server, UserKind};
use crate::client::Endpoint;
use crate::directory::{Directory, Hosts, endpoint_of};
use crate::network::Network;
use crate::step::Port;

/// The parts of the world that the record reads while it is changed.
pub(super) struct Context<'a> {
    pub now: Time,
    pub epoch: Time,
    pub actors: &'a [Arc<Actor>],
    pub network: &'a Network,
    pub directory: &'a Directory,
    pub hosts: &'a Hosts,
}

impl<'a> Context<'a> {
    pub fn server(&self, actor: ActorId) -> Option<&'a Server> {
        let actor = &**self.actors.get(usize::from(actor.0))?;
        if let Actor::Server(server) = actor { Some(server) } else { None }
    }

    pub fn user(&self, actor: ActorId) -> Option<&'a UserKind> {
        let actor = &**self.actors.get(usize::from(actor.0))?;
        if let Actor::User(user) = actor { Some(&user.who) } else { None }
    }

    pub fn servers(&self) -> impl Iterator<Item = (ActorId, &'a Server)> {
        let actors = (0..self.actors.len()).map(|index| ActorId(index as u16));
        actors.filter_map(|actor| Some((actor, self.server(actor)?)))
    }

    pub fn has_ended(&self, node: ActorId) -> bool {
        self.server(node).is_some_and(|server| matches!(server.process, Process::Ended))
    }

    pub fn port(&self, node: ActorId) -> Option<Port> {
        self.server(node).and_then(|_| self.network.paths().host(node).node)
    }

    pub fn node_on(&self, port: Port) -> Option<ActorId> {
        self.servers().map(|(actor, _)| actor).find(|&actor| self.port(actor) == Some(port))
    }

    pub fn node_at(&self, endpoint: Endpoint) -> Option<ActorId> {
        self.node_on(Port::new(self.directory.node_at(endpoint, self.now)?)?)
    }

    pub fn node_known_as(&self, id: NodeId) -> Option<ActorId> {
        self.servers().find(|(_, server)| server.node.known_as() == id).map(|(actor, _)| actor)
    }

    /// The master at the end of a node's chain of replication; the node itself if it is one.
    pub fn top_master(&self, mut actor: ActorId) -> Option<ActorId> {
        for _ in self.actors {
            let node = &self.server(actor)?.node;
            if node.is_master() {
                return Some(actor);
            }
            actor = self.node_known_as(node.master()?)?;
        }
        None
    }

    /// The servers that `sentinel` monitors together with its replica `member`.
    pub fn group_of(&self, sentinel: ActorId, member: NodeId) -> Vec<ActorId> {
        let Some(Server { node, .. }) = self.server(sentinel) else { return Vec::new() };
        let Some(role @ Role::Replica { of }) = node.peer_view(member).map(|view| view.role) else {
            return Vec::new();
        };
        let group = node.peer_views().filter(|view| view.role == role || Some(view.id) == of);
        group.filter_map(|view| self.node_at(endpoint_of(view.addr))).collect()
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NodeNotes {
    /// Outside a cluster: the master with which it last synchronized.
    pub followed: Option<ActorId>,
    /// Outside a cluster: the replica that last left this process to become a master.
    pub left_by: Option<ActorId>,
    /// The master that the Sentinels have last chosen for its group.
    pub elected: Option<ActorId>,
    /// The restart of its master, until this replica has synchronized with the new process.
    pub master_restart: Option<EventId>,
    /// The position at which keys last left it.
    pub removal: HistoryPosition,
    pub promotion: Option<EventId>,
    /// The event that last ended or paused the process.
    pub stop: Option<EventId>,
    /// The last change of its cluster state.
    pub state_change: Option<EventId>,
    /// The number of audits when its last MIGRATE began.
    pub audits_at_migration: u64,
    /// The real client whose connection to it closed last.
    pub last_sender: Option<Sender>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Nodes(Arc<BTreeMap<ActorId, NodeNotes>>);

impl Nodes {
    pub fn get(&self, node: ActorId) -> NodeNotes {
        self.0.get(&node).copied().unwrap_or_default()
    }

    pub fn get_mut(&mut self, node: ActorId) -> &mut NodeNotes {
        Arc::make_mut(&mut self.0).entry(node).or_default()
    }

    /// Outside a cluster: the master that has taken the place of `node`, by the choice of the
    /// Sentinels or because `node` is down. Otherwise two masters are independent.
    pub fn successor(&self, node: ActorId, context: &Context) -> Option<ActorId> {
        let NodeNotes { elected, left_by, .. } = self.get(node);
        let heirs = elected.into_iter().chain(left_by.filter(|_| context.has_ended(node)));
        heirs.filter_map(|heir| context.top_master(heir)).find(|&master| master != node)
    }
}
