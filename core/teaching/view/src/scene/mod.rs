//! The scene: the contents of the stage's layers at one instant.
//!
//! [`Stage`] has the nodes, their roles and their slots. The scene adds one read-only view per
//! layer, built from the simulation state at the displayed event and from recent earlier events.

mod addresses;
mod channels;
mod circle;
mod clients;
mod disk;
mod failover;
mod history;
mod journal;
mod keys;
mod machines;
mod memory;
mod messages;
mod moment;
mod moves;
mod opinions;
mod packets;
mod placement;
mod replication;
mod replies;
mod requests;
mod shards;
mod slot_cache;
mod stream;
mod suspicions;
#[cfg(test)]
mod tests;
pub mod things;

use serde::{Deserialize, Serialize};

pub use addresses::{Reach, WrongAddress};
pub use channels::{Channels, ConsumerGroup};
pub use circle::Circle;
pub use clients::{Access, ClientCard, ClientRole, LocalCopy};
pub use disk::{Disk, File};
pub use failover::{Failover, Phase};
pub use hashslot_node::MigrationPhase;
pub(super) use journal::Journal;
pub use keys::{KeyChip, KeyFocus, KeyState, Keys, OpenSlot};
pub use machines::Location;
pub use memory::Memory;
pub use messages::{Message, MessageKind, Party, RedirectReply};
pub(crate) use moment::caption_of_several;
pub use moment::{Change, Claim, Connection, Entry, Moment};
pub use moves::AtomicMove;
pub use opinions::{BLACKLIST_TTL, Candidacy, Opinions, Vote};
pub use placement::{HashRing, KeyPlacement, PlacedKey};
pub use replication::{Link, Replication, Resync};
pub use requests::Requests;
pub use requests::request_counts;
pub use stream::{Content, Piece, PieceState, Stream, StreamRow};
pub use suspicions::Suspicion;

use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_node::{Designs, Fact, Gauges, WorkStatus};
use hashslot_sim::World;
use hashslot_sim::actor::Server;
use hashslot_sim::client::Endpoint;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::step::Port;
use hashslot_sim::trace::Trace;

use super::shop::{self, Shop};
use super::stage::Ports;
use super::{Milestones, SlotArc, Stage};
use history::History;
use things::Things;

/// The details drawn on the cluster diagram at one instant: keys, clients, messages and so on.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Scene {
    /// Pairs of `(node port, shard id)`. A shard's id is the port of its first master, and does not
    /// change on failover.
    pub shards: Vec<(u16, u16)>,
    /// The per-node details. Empty above [`DETAILED_NODES_MAX`] nodes. When one node's view is
    /// displayed, holds only that node.
    pub nodes: Vec<NodeScene>,
    /// The client cards.
    pub clients: Vec<ClientCard>,
    /// The messages that led to the shown event, oldest first.
    pub messages: Vec<Message>,
    /// The keys of the shown command.
    pub focus: Vec<KeyFocus>,
    /// The trace positions of the requests of acknowledged writes that have since been lost.
    pub lost_writes: Vec<usize>,
    /// Each node's address, machine and zone. Empty if there are more than [`DETAILED_NODES_MAX`]
    /// nodes and none was assigned to a machine.
    pub locations: Vec<Location>,
    /// The atomic slot migrations that are running, or have just ended.
    pub moves: Vec<AtomicMove>,
    /// The comparison of sharding schemes. `None` outside a cluster, in a single node's view, above
    /// [`DETAILED_NODES_MAX`] nodes, without keys, and above [`KeyPlacement::KEYS_MAX`] keys.
    pub placement: Option<KeyPlacement>,
    /// The shop, if the run has customers, a workload or requests of real clients.
    pub shop: Option<Shop>,
    /// The machines whose nodes have all moved away, sorted by name.
    pub empty_machines: Vec<String>,
    /// The slot owners in the last reply to CLUSTER SLOTS at a prompt; empty before the first.
    pub fetched_map: Vec<SlotArc>,
    /// The caption and the marks of the shown event. `messages` has its arrows.
    pub moment: Option<Moment>,
    /// The circle of redirects in which the last command is caught.
    pub circle: Option<Circle>,
    /// The failover that is under way, or else the one since the last fault.
    pub failover: Option<Failover>,
    /// The replication stream of the shard that matters most at present.
    pub stream: Option<Stream>,
    /// The ports of the nodes that belong to no cluster. Empty in another node's view.
    pub strangers: Vec<u16>,
    /// The designs that the nodes follow.
    pub designs: Designs,
    /// The keys, cables, beliefs, votes and crowns.
    pub things: Things,
}

impl Scene {
    /// Removes the arrows and the marks of the nodes' last event. A command and its reply stay,
    /// since the text that follows them explains them.
    pub fn come_to_rest(&mut self) {
        let is_client = |party: &Party| matches!(party, Party::Client(_));
        self.messages.retain(|sent| is_client(&sent.from) || is_client(&sent.to));

        if let Some(moment) = self.moment.as_mut().filter(|moment| moment.is_of_cluster) {
            moment.actors.clear();
            moment.changes.clear();
        }
    }
}

/// The displayed details of one node, grouped by layer (a topic that the user can show or hide).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeScene {
    /// The node's port.
    pub port: u16,
    /// The node's key count, displayed keys, and migrating or importing slots.
    pub keys: Keys,
    /// The node's client-facing settings, for the clients layer.
    pub access: Access,
    /// The opinions layer: failure detection and elections.
    pub opinions: Opinions,
    /// The node's replication offset, backlog and master link.
    pub replication: Replication,
    /// The node's files: nodes.conf, snapshot and append-only file.
    pub disk: Disk,
    /// The node's memory use and its limit.
    pub memory: Memory,
    /// Slow work, output buffers and disk errors, for the replication, disk and memory layers.
    pub work: WorkStatus,
    /// The channels layer: Pub/Sub and consumer groups.
    pub channels: Channels,
    /// The entries of this node's cluster table whose address does not reach the peer.
    pub wrong_addresses: Vec<WrongAddress>,
    /// The node's share of the workload generator's recent requests.
    pub requests: Requests,
    /// The key for which the node answered the last command with nil.
    pub missing_key: Option<String>,
    /// The node's `min-replicas-to-write`.
    pub replicas_min: u64,
    /// The node's `min-replicas-max-lag`.
    pub lag_max: SimDuration,
    /// The peers that the node waits for, has flagged, or has reports about, sorted by port.
    pub suspicions: Vec<Suspicion>,
}

/// The largest cluster for which per-node layers are computed; larger ones have no room to display
/// them.
pub const DETAILED_NODES_MAX: usize = 12;

/// The simulated time over which the workload's requests are counted.
pub const REQUEST_WINDOW: SimDuration = SimDuration::from_secs(3);

/// The inputs shared by all layers.
struct Context<'a> {
    world: &'a World,
    stage: &'a Stage,
    ports: Ports,
    history: History<'a>,
}

/// The node that a layer describes.
struct Subject<'a> {
    actor: ActorId,
    port: u16,
    server: &'a Server,
    gauges: Gauges,
}

impl Scene {
    /// Returns where the node at `port` runs.
    pub fn location(&self, port: u16) -> Option<&Location> {
        self.locations.iter().find(|location| location.port == port)
    }

    /// Returns the layers of the node at `port`, if the scene has them.
    pub fn node(&self, port: u16) -> Option<&NodeScene> {
        self.nodes.iter().find(|node| node.port == port)
    }
}

/// Builds the scene after the first `until` events. `world` must be in the state of that instant;
/// `follow` lists keys to show before all others.
pub fn scene(
    (world, trace): (&World, &Trace),
    moments: &Milestones,
    stage: &Stage,
    until: usize,
    follow: &[String],
) -> Scene {
    let history = History::of(world, trace, moments.journal(), until);
    let context = Context { world, stage, ports: Ports::of(world), history };
    let followed = keys::Followed::of(&context, follow);
    let shards = shards::of(&context, moments.journal());
    let nodes = nodes(&context, &followed);
    let exchange = messages::of_exchange(&context);
    let told = moment::of(&context, moments.story(), &nodes, &exchange);
    let (moment, messages) = match told {
        Some(told) => (Some(told.moment), told.messages),
        None => (None, Vec::new()),
    };
    // If the moment has no message of its own, the last command and its reply stay in view. They
    // would only distract from a step of a failover.
    let exchange = exchange.unless(moment.as_ref().is_some_and(Moment::is_of_failover));

    let mut lost_writes: Vec<usize> = followed.lost.iter().map(|write| write.position).collect();
    lost_writes.dedup();
    Scene {
        things: things::of(&context, moments.journal(), (&nodes, &shards), follow),
        placement: placement::of(&context, moments.journal(), &shards),
        failover: failover::of(&context, &nodes, &shards),
        stream: stream::of(&context, &shards, follow, moment.as_ref()),
        circle: exchange.circle.filter(|_| messages.is_empty()),
        messages: messages::visible(&context, messages, exchange.messages),
        moment,
        shards,
        nodes,
        clients: clients::of(&context),
        focus: keys::focus(&context),
        locations: machines::of(&context),
        moves: moves::of(&context),
        fetched_map: slot_cache::fetched(&context, moments.journal()),
        shop: shop::of(world, stage),
        designs: world.designs(),
        empty_machines: world.placement().vacant().map(ToString::to_string).collect(),
        strangers: if stage.seen_by.is_none() { crate::strangers(world) } else { Vec::new() },
        lost_writes,
    }
}

fn nodes(context: &Context, followed: &keys::Followed) -> Vec<NodeScene> {
    if context.stage.nodes.len() > DETAILED_NODES_MAX {
        return Vec::new();
    }
    let is_seen = |port: u16| context.stage.seen_by.is_none_or(|viewer| viewer == port);
    let servers = context.world.servers().filter(|(_, port, _)| is_seen(port.number()));
    let counts = request_counts(context.world, context.history.trace, context.history.until);
    let hot_ports = requests::hot_key_servers(context);
    let node = |(actor, port, server): (_, Port, &Server)| {
        let subject = Subject { actor, port: port.number(), server, gauges: server.node.gauges() };
        let keys = keys::of(context, followed, &subject);
        NodeScene {
            port: subject.port,
            access: clients::access(context, &subject),
            opinions: opinions::of(context, &subject),
            replication: replication::of(context, &subject),
            disk: disk::of(context, followed, &subject),
            memory: memory::of(&subject),
            work: context.with_names(context.world.work_status(server)),
            channels: channels::of(followed, &subject),
            wrong_addresses: addresses::wrong(context, &subject),
            requests: requests::of(subject.port, &counts, &hot_ports),
            missing_key: keys::missing(context, &subject),
            lag_max: SimDuration::from_secs(server.node.config().min_replicas_max_lag_s),
            replicas_min: server.node.config().min_replicas_to_write,
            suspicions: suspicions::of(context, &subject),
            keys,
        }
    };
    servers.map(node).collect()
}

impl<'a> Context<'a> {
    fn server(&self, port: u16) -> Option<&'a Server> {
        let mut servers = self.world.servers();
        servers.find(|(_, known, _)| known.number() == port).map(|(.., server)| server)
    }

    /// The port of the node that had `endpoint` at the time `at`, or had it last.
    fn port_at(&self, endpoint: Endpoint, at: Time) -> u16 {
        self.world.directory().port_at(endpoint, at)
    }

    /// Replaces the ports of the replicas in `status` with their names.
    fn with_names(&self, mut status: WorkStatus) -> WorkStatus {
        for replica in &mut status.replicas {
            replica.port = self.port_at(Endpoint::new(replica.ip, replica.port), Time::MAX);
        }
        status
    }

    /// The indexed facts of the node at `port` since its process last started, oldest first.
    ///
    /// A node handles an input in one go, so its state may already be past the displayed event.
    /// The rest of that reaction is included.
    fn facts_at(&self, port: u16) -> Vec<(&'a Event, &'a Fact)> {
        let Some(actor) = Port::new(port).and_then(|port| self.world.find(port)) else {
            return Vec::new();
        };
        let is_same = |event: &&Event| event.id.owner == actor && event.at == self.world.now();
        let rest = self.history.trace.from(self.history.until).take_while(is_same);

        let mut facts = self.history.facts_of(actor);
        facts.extend(rest.filter_map(|event| match &event.kind {
            EventKind::Fact(fact) => Some((event, &**fact)),
            _ => None,
        }));
        facts
    }

    fn port_of(&self, actor: ActorId) -> Option<u16> {
        self.world.servers().find(|(known, ..)| *known == actor).map(|(_, port, _)| port.number())
    }
}
