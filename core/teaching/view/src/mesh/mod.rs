//! The mesh: the bus links between all nodes, and the spread of one piece of news over them.
//!
//! The trace says which news is the latest, and which message brought it to a node. Whether a node
//! has the news is always read from that node's own table.

mod messages;
pub(crate) mod news;

use hashslot_base::{ActorId, SimDuration};
use hashslot_node::Linked;
use hashslot_sim::actor::Server;
use hashslot_sim::{Session, World};
use serde::{Deserialize, Serialize};

use crate::stage::{faults, process_status};
use crate::{Milestones, ProcessStatus};

pub use messages::{BusFlight, GossipEntry, MessageId, OpenedMessage};
use news::Spread;
pub use news::{Knowledge, NewsKind};

/// The largest cluster that has a mesh.
pub const NODES_MAX: usize = 100;

/// The cluster bus at one instant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mesh {
    /// The nodes, in the order in which they were created.
    pub nodes: Vec<MeshNode>,
    /// The pairs of live nodes of which one has a link to the other.
    pub links: Vec<(u16, u16)>,
    /// The pairs of nodes whose path is cut.
    pub cuts: Vec<(u16, u16)>,
    /// The latest news.
    pub news: Option<News>,
    /// The messages on their way; in a large cluster, a sample.
    pub flights: Vec<BusFlight>,
    /// The message that was asked for, or else the last one that brought the news to a node.
    pub opened: Option<OpenedMessage>,
}

/// A change that every node has to learn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct News {
    /// The kind of change.
    pub kind: NewsKind,
    /// The port of the node that it is about.
    pub about: u16,
    /// The time since it began.
    pub age: SimDuration,
}

/// A node, and what it has of the news. Times count from the beginning of the news.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MeshNode {
    /// The node's port.
    pub port: u16,
    /// The state of its process.
    pub status: ProcessStatus,
    /// Whether it is a master.
    pub is_master: bool,
    /// `None` without news, for the subject of the news, and for a stopped node.
    pub knowledge: Option<Knowledge>,
    /// The time at which it flagged the subject PFAIL.
    pub suspected: Option<SimDuration>,
    /// The time since which it knows.
    pub learned: Option<SimDuration>,
    /// The sender of the message from which it learned the news, and that message.
    pub source: Option<(u16, MessageId)>,
    /// The time for which it still ignores gossip about the subject, after CLUSTER FORGET.
    #[serde(default)]
    pub ban: Option<SimDuration>,
}

impl Mesh {
    /// Builds the mesh at the session's present, with the message `opened`. Returns `None` outside
    /// cluster mode, and above [`NODES_MAX`] nodes.
    pub fn of(session: &Session, index: &Milestones, opened: Option<MessageId>) -> Option<Mesh> {
        let world = session.world();
        let has_size = (1..=NODES_MAX).contains(&world.servers().count());
        if !has_size || !world.setup().config.cluster_enabled.is_on() {
            return None;
        }

        let spread = Spread::latest(session, &index.journal().news);
        let spread = spread.as_ref();
        let mut nodes = Vec::new();
        for (actor, port, server) in world.servers() {
            let mut node = MeshNode {
                port: port.number(),
                status: process_status(server),
                is_master: server.node.is_master(),
                knowledge: None,
                suspected: None,
                learned: None,
                source: None,
                ban: None,
            };
            if let Some(spread) = spread {
                spread.describe(session, actor, &mut node);
            }
            nodes.push(node);
        }

        let last_source = nodes.iter().filter_map(|node| Some(node.source?.1)).max();
        let mut candidates = opened.into_iter().chain(last_source);
        let cuts = faults(world).into_iter().filter(|fault| fault.is_cut);
        Some(Mesh {
            nodes,
            links: links(world),
            cuts: cuts.map(|cut| (cut.from.min(cut.to), cut.from.max(cut.to))).collect(),
            news: spread.and_then(|spread| spread.news(world)),
            flights: messages::flights(session, spread),
            opened: candidates.find_map(|id| messages::open(session, spread, id)),
        })
    }

    /// The number of nodes that have exactly this much of the news.
    pub fn count(&self, knowledge: Knowledge) -> usize {
        self.nodes.iter().filter(|node| node.knowledge == Some(knowledge)).count()
    }

    /// The number of nodes that can learn the news.
    pub fn audience(&self) -> usize {
        self.nodes.iter().filter(|node| node.knowledge.is_some()).count()
    }

    /// The time that the news took to reach every node; `None` while it has not.
    pub fn completed(&self) -> Option<SimDuration> {
        let last = self.nodes.iter().filter_map(|node| node.learned).max();
        last.filter(|_| self.count(Knowledge::Knows) == self.audience())
    }
}

fn links(world: &World) -> Vec<(u16, u16)> {
    let live = || world.servers().filter(|(.., one)| process_status(one) != ProcessStatus::Gone);
    let mut links = Vec::new();
    for (index, (_, port, server)) in live().enumerate() {
        for (_, other_port, other) in live().take(index) {
            if has_link(server, other) || has_link(other, server) {
                links.push((other_port.number(), port.number()));
            }
        }
    }
    links
}

fn has_link(from: &Server, to: &Server) -> bool {
    from.node.peer_view(to.node.id()).is_some_and(|peer| peer.linked == Linked::Yes)
}

fn port_of(world: &World, actor: ActorId) -> Option<u16> {
    world.servers().find(|(known, ..)| *known == actor).map(|(_, port, _)| port.number())
}
