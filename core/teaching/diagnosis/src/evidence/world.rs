//! The cluster that a node belongs to, and the true state of its members.
//!
//! A world can hold several clusters, and nodes that belong to none. A node's cluster consists of
//! the nodes that it knows, directly or through other live nodes.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{ActorId, Addr, NodeId, SlotSet};
use hashslot_node::{Health, Node, Opinion, PeerView, Role, WorkStatus};
use hashslot_sim::World;
use hashslot_sim::actor::{Process, Server};
use hashslot_sim::step::Port;

use super::Peer;
use super::old_copies::OldCopies;

/// A simulated node, with its identifiers, address and process state.
#[derive(Clone, Copy)]
pub struct Member<'a> {
    pub actor: ActorId,
    pub port: Port,
    /// The address at which the node listens, or listened last.
    pub addr: Addr,
    pub server: &'a Server,
}

/// The reason why a node does not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absence {
    /// The process has ended.
    Ended,
    /// The process is paused.
    Paused,
    /// The process executes a slow command or an endless script.
    Blocked,
    /// The process runs under a new id, so nobody has the id that its peers know.
    NewId,
    /// The process runs, but is flagged as failing.
    Unreachable,
}

/// A node's cluster; or all servers and Sentinels, for a node outside cluster mode.
#[derive(Clone)]
pub struct Cluster<'a> {
    pub world: &'a World,
    /// Empty unless set with [`Self::with_old_copies`], because only the history shows them.
    pub old_copies: OldCopies,
    members: Vec<Member<'a>>,
    by_port: BTreeMap<Port, Member<'a>>,
    /// All nodes of the world by their current and former ids.
    by_id: BTreeMap<NodeId, Member<'a>>,
}

impl<'a> Member<'a> {
    pub fn node(self) -> &'a Node {
        &self.server.node
    }

    /// The reason why the process does not handle commands; `None` if it does.
    pub fn absence(self) -> Option<Absence> {
        match self.server.process {
            Process::Ended => Some(Absence::Ended),
            Process::Paused { .. } => Some(Absence::Paused),
            Process::Busy(_) => Some(Absence::Blocked),
            Process::Running => self.node().is_running_script().then_some(Absence::Blocked),
        }
    }

    pub fn is_running(self) -> bool {
        self.absence().is_none()
    }

    /// Whether the process exists, even if it is paused or blocked.
    pub fn is_alive(self) -> bool {
        self.absence() != Some(Absence::Ended)
    }

    /// Whether the process has ended or is paused. A blocked process still works.
    pub fn is_stopped(self) -> bool {
        matches!(self.absence(), Some(Absence::Ended | Absence::Paused))
    }

    pub(crate) fn as_peer(self) -> Peer {
        Peer { port: self.port, addr: self.addr }
    }

    /// The nodes with slots in this node's table.
    pub fn owners(self) -> impl Iterator<Item = PeerView<'a>> {
        self.node().peer_views().filter(|view| !view.slots.is_empty())
    }

    /// The masters with slots in this node's table: the voters of an election.
    pub fn voters(self) -> impl Iterator<Item = PeerView<'a>> {
        self.owners().filter(|view| view.role == Role::Master)
    }

    pub fn is_cluster_down(self) -> bool {
        self.node().health() == Health::Fail
    }

    /// Whether this node has completed a handshake with `other`.
    pub fn knows(self, other: Member) -> bool {
        self.opinion_of(other.node().known_as())
            .is_some_and(|opinion| opinion != Opinion::Handshake)
    }

    pub(crate) fn opinion_of(self, id: NodeId) -> Option<Opinion> {
        self.node().peer_view(id).map(|view| view.opinion)
    }
}

impl<'a> Cluster<'a> {
    /// Finds the cluster of the node at `port`; `None` if there is no such node.
    pub fn around(world: &'a World, port: Port) -> Option<Cluster<'a>> {
        let all = || {
            world.servers().filter_map(|(actor, port, server)| {
                Some(Member {
                    actor,
                    port,
                    addr: world.network().paths().host(actor).addr?,
                    server,
                })
            })
        };
        let by_actor: BTreeMap<ActorId, Member> = all().map(|node| (node.actor, node)).collect();
        let ids = world.node_ids().filter_map(|(actor, id)| Some((id, *by_actor.get(&actor)?)));
        let by_id = ids.chain(all().map(|node| (node.node().known_as(), node))).collect();
        let by_port = all().map(|node| (node.port, node)).collect();
        let old_copies = OldCopies::default();
        let mut cluster = Cluster { world, old_copies, members: Vec::new(), by_port, by_id };
        let first = cluster.member(port)?;
        cluster.members = match first.node().is_standalone() {
            true => all().filter(|node| node.node().is_standalone()).collect(),
            false => cluster.known_from(first),
        };
        Some(cluster)
    }

    pub fn with_old_copies(self, old_copies: OldCopies) -> Cluster<'a> {
        Cluster { old_copies, ..self }
    }

    /// The members, by ascending port.
    pub fn members(&self) -> impl Iterator<Item = Member<'a>> + '_ {
        self.members.iter().copied()
    }

    pub fn running(&self) -> impl Iterator<Item = Member<'a>> + '_ {
        self.members().filter(|member| member.is_running())
    }

    /// All simulated nodes, including those outside this cluster.
    pub fn everyone(&self) -> impl Iterator<Item = Member<'a>> + '_ {
        self.by_port.values().copied()
    }

    pub fn contains(&self, port: Port) -> bool {
        self.members.binary_search_by_key(&port, |member| member.port).is_ok()
    }

    /// The simulated node at `port`, even if it is not in this cluster.
    pub fn member(&self, port: Port) -> Option<Member<'a>> {
        self.by_port.get(&port).copied()
    }

    /// The node that has, or had, the id `id`.
    pub fn holder(&self, id: NodeId) -> Option<Member<'a>> {
        self.by_id.get(&id).copied()
    }

    /// The node that has the id `id` now.
    pub fn current(&self, id: NodeId) -> Option<Member<'a>> {
        self.holder(id).filter(|member| member.node().known_as() == id)
    }

    /// The reason why no process answers under the node id `id`. Ignores network faults.
    pub(crate) fn absence_of(&self, id: NodeId) -> Option<Absence> {
        self.current(id).map_or(Some(Absence::NewId), Member::absence)
    }

    /// The members that replicate the node `id`, in their own view.
    pub fn replicas_of(&self, id: NodeId) -> impl Iterator<Item = Member<'a>> + '_ {
        self.members().filter(move |member| member.node().master() == Some(id))
    }

    /// The running replica of the node `id` with the greatest replication offset.
    pub(crate) fn best_replica_of(&self, id: NodeId) -> Option<Member<'a>> {
        let running = self.replicas_of(id).filter(|replica| replica.is_running());
        running.min_by_key(|replica| std::cmp::Reverse(replica.node().replication().offset()))
    }

    /// The running master that claims the first of `slots`. Prefers a member of this cluster, and
    /// then the greatest config epoch.
    pub(crate) fn claimant(&self, slots: &SlotSet) -> Option<Member<'a>> {
        let slot = slots.iter().next()?;
        let claims = |node: &Member| node.is_running() && node.node().own_slots().contains(slot);
        let rank = |node: &Member| (self.contains(node.port), node.node().config_epoch());
        self.everyone().filter(claims).max_by_key(rank)
    }

    /// The state of loading, saving and replica output buffers at `member`.
    pub fn work_status(&self, member: Member) -> WorkStatus {
        self.world.work_status(member.server)
    }

    /// The nodes that `first` knows, directly or through other live nodes.
    fn known_from(&self, first: Member<'a>) -> Vec<Member<'a>> {
        let (mut found, mut queue) = (BTreeSet::from([first.port]), vec![first]);
        while let Some(member) = queue.pop().filter(|_| found.len() < self.by_port.len()) {
            for peer in member.node().peer_views().filter_map(|view| self.current(view.id)) {
                if found.insert(peer.port) && peer.is_alive() {
                    queue.push(peer);
                }
            }
        }
        found.into_iter().filter_map(|port| self.member(port)).collect()
    }
}
