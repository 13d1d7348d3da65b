//! The input data from which the cluster diagram is drawn.

use hashslot_base::{SimDuration, Slot};
use hashslot_lesson::format::{LookTarget, Staging};
use hashslot_lesson::incident::KnownNode;
use hashslot_message::{Locale, Message};
use hashslot_view::mesh::Mesh;
use hashslot_view::scene::things::{Belief, CardPart, KeyWay, NodeTiles, Pointed};
use hashslot_view::scene::{Change, Moment, Scene, Stream};
use hashslot_view::{Layer, Layers, NodeOnStage, ProcessStatus, SlotArc, Stage, scene};

use crate::observed::{ObservedCluster, ObservedNode};
use crate::{Cover, Density, FailureDomain, KnownCluster, Layout, TextMeasure};

/// The state of a run at the instant that is drawn.
#[derive(Clone, Copy, Debug)]
pub struct Snapshot<'a> {
    /// The nodes, slot owners and network faults.
    pub stage: &'a Stage,
    /// The contents of the layers.
    pub scene: &'a Scene,
    /// The lowest port of any node, displayed or not. Shard colours are indexed relative to it.
    pub first_port: u16,
    /// The port of the node to which the `redis-cli -c` client is connected.
    pub cli_at: u16,
    /// Whether this is a sandbox, where any node may start a shard and the user can drag slots.
    pub is_sandbox: bool,
    /// The slots of a game level's keys, which are drawn as dots on the slot bar.
    pub key_slots: &'a [Slot],
}

/// The elements that a game level adds to the picture, or hides.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TaskOverlay {
    /// Whether the bar shows only the map that the learner has fetched with CLUSTER SLOTS.
    pub hides_slots: bool,
    /// Whether time stands still until the learner's next move.
    pub is_waiting: bool,
    /// Whether the picture is that of a chapter, where cards without keys show their nodes' tables.
    pub shows_witnesses: bool,
    /// The "click here" prompts shown on node cards, at most one per node.
    pub invitations: Vec<Invitation>,
    /// The cables that a click cuts, by the ports at their ends.
    pub cables: Vec<(u16, u16)>,
    /// The pairs of nodes that a click joins: it mends their cable, or introduces them.
    pub joins: Vec<(u16, u16)>,
    /// Whether the learner can close or open the ports of nodes.
    pub has_doors: bool,
}

/// A row on a node's card that prompts the learner to click the node.
#[derive(Clone, Debug, PartialEq)]
pub struct Invitation {
    /// The node's port.
    pub port: u16,
    /// The label that says what a click does.
    pub label: Message,
    /// A shorter label, for a narrow card.
    pub short: Option<Message>,
}

/// A node of a real cluster that a simulated node stands for. The locale supplies its name.
#[derive(Clone, Copy, Debug)]
pub struct RealNode<'a> {
    /// The port of the simulated node.
    pub port: u16,
    /// The real node id.
    pub id: &'a str,
    /// The real address, unless it is the node's name.
    pub address: Option<&'a str>,
}

/// The piece of news that a ring follows.
#[derive(Clone, Copy, Debug)]
pub struct News<'a> {
    /// The cluster bus at the drawn instant.
    pub mesh: &'a Mesh,
    /// Whether the user has opened the message. A small stage shows it only then, over the nodes.
    pub is_message_chosen: bool,
    /// The least time that the curve covers. Equal spans make two runs comparable.
    pub span: SimDuration,
}

/// All inputs for drawing one frame of the cluster diagram. Positions come from its [`Layout`].
#[derive(Clone, Copy)]
pub struct Sources<'a> {
    /// The nodes, slot owners and network faults.
    pub stage: &'a Stage,
    /// The contents of the layers.
    pub scene: &'a Scene,
    /// The slots of a game level's keys, which are drawn as dots on the slot bar.
    pub key_slots: &'a [Slot],
    /// The active layers.
    pub layers: Layers,
    /// The lesson's names for nodes and clients.
    pub staging: &'a Staging,
    /// The layout for the same snapshot and layers.
    pub layout: &'a Layout,
    /// The language of all text, and the names of the nodes.
    pub locale: &'a dyn Locale,
    /// The widths of glyphs.
    pub measure: &'a dyn TextMeasure,
    /// The messages to draw as arrows; see [`visible_messages`](crate::visible_messages).
    pub messages: &'a [scene::Message],
    /// The parts to hide because they would reveal the answer to the current prediction question.
    pub cover: Option<&'a Cover>,
    /// The targets that the lesson highlights.
    pub highlights: &'a [LookTarget],
    /// The things that the marked phrases of a moment point at.
    pub pointed: &'a [Pointed],
    /// The news, if the layout [follows](Layout::follows_news) any.
    pub news: Option<News<'a>>,
    /// Whether the lesson is about the local caches of clients.
    pub has_caches: bool,
    /// Whether each customer is an element that moves from frame to frame. The lab paints its own.
    pub has_moving_customers: bool,
    /// The machines and zones whose loss the cluster does not survive.
    pub alarmed: &'a [FailureDomain],
    /// The nodes of the real cluster that the simulation reproduces, if any.
    pub real_nodes: &'a [RealNode<'a>],
    /// The real cluster, if the picture shows one instead of a simulation.
    pub observed: Option<&'a ObservedCluster>,
    /// The learner's knowledge, if the picture shows an open incident. `observed` is set too.
    pub known: Option<KnownCluster<'a>>,
    /// The ports of the nodes that have a power switch.
    pub switches: &'a [u16],
    /// The overlay of the game level, if the lesson is a level.
    pub level: Option<&'a TaskOverlay>,
    /// The number of external client connections, if the simulated cluster is served over TCP.
    pub connections: Option<u32>,
    /// In a large cluster, the port of a node whose shard is shown in detail; `None` for the first.
    pub chosen: Option<u16>,
}

impl<'a> Sources<'a> {
    /// `epoch`, unless the lesson hides epochs.
    pub(crate) fn shown_epoch(&self, epoch: u64) -> Option<u64> {
        (!self.staging.hides_epochs).then_some(epoch)
    }

    /// The sources of a picture without arrows, highlights or any other optional part.
    pub fn new(
        snapshot: &Snapshot<'a>,
        (staging, layers): (&'a Staging, Layers),
        layout: &'a Layout,
        locale: &'a dyn Locale,
        measure: &'a dyn TextMeasure,
    ) -> Sources<'a> {
        Sources {
            stage: snapshot.stage,
            scene: snapshot.scene,
            key_slots: snapshot.key_slots,
            layers,
            staging,
            layout,
            locale,
            measure,
            messages: &[],
            cover: None,
            highlights: &[],
            pointed: &[],
            news: None,
            has_caches: false,
            has_moving_customers: false,
            alarmed: &[],
            real_nodes: &[],
            observed: None,
            known: None,
            switches: &[],
            level: None,
            connections: None,
            chosen: None,
        }
    }

    pub(crate) fn render(&self, message: &Message) -> String {
        message.render(self.locale)
    }

    /// The slot ranges that the learner may see: the actual ones, or the map they last fetched.
    pub(crate) fn visible_ring(&self) -> &'a [SlotArc] {
        if self.hides_owners() { &self.scene.fetched_map } else { &self.stage.ring }
    }

    /// Whether a level withholds the actual owners of the slots.
    pub(crate) fn hides_owners(&self) -> bool {
        self.level.is_some_and(|level| level.hides_slots)
    }

    pub(crate) fn is_narrow(&self) -> bool {
        self.layout.is_narrow()
    }

    /// Whether the frame around the nodes' container network is drawn.
    pub(crate) fn has_network(&self) -> bool {
        self.layout.network.is_some()
    }

    /// The actual process state of `node`; `None` in another node's view, and for a real node.
    pub(crate) fn truth_of(&self, node: &NodeOnStage) -> Option<ProcessStatus> {
        let is_known = self.stage.seen_by.is_none_or(|viewer| viewer == node.port);
        (is_known && self.observed.is_none()).then_some(node.truth)
    }

    pub(crate) fn observed_node(&self, port: u16) -> Option<&'a ObservedNode> {
        self.observed?.node(port)
    }

    pub(crate) fn known_node(&self, port: u16) -> Option<&'a KnownNode> {
        self.known?.node(port)
    }

    /// Whether there is room for the state of a replication link beside its arrow.
    pub(crate) fn has_link_labels(&self) -> bool {
        self.layout.density == Density::Cards && !self.is_narrow()
    }

    pub(crate) fn node(&self, port: u16) -> Option<&'a NodeOnStage> {
        self.stage.nodes.iter().find(|node| node.port == port)
    }

    pub(crate) fn real_node(&self, port: u16) -> Option<&RealNode<'a>> {
        self.real_nodes.iter().find(|node| node.port == port)
    }

    /// Returns what the current prediction question hides, if that includes keys of node `port`.
    pub(crate) fn cover_of(&self, port: u16) -> Option<&Cover> {
        self.cover.filter(|cover| cover.ports.contains(&port))
    }

    /// Whether the picture has only the words that the levels teach: no flags, epochs or offsets.
    pub(crate) fn is_plain(&self) -> bool {
        self.level.is_some() && !self.layers.has(Layer::Opinions)
    }

    /// Whether no layer shows what the nodes hold or believe: only clients and messages.
    pub(crate) fn has_bare_cards(&self) -> bool {
        self.layers
            .iter()
            .all(|layer| matches!(layer, Layer::Clients | Layer::Messages | Layer::Mesh))
    }

    /// Whether the picture is about gossip, so that each card is its node's table. A table would
    /// give hidden owners away.
    pub(crate) fn has_tables(&self) -> bool {
        let shows_beliefs = self.level.is_some_and(|level| level.shows_witnesses);
        let is_ring = self.layout.is_ring && !self.layout.follows_news();
        self.has_bare_cards() && (shows_beliefs || is_ring) && !self.hides_owners()
    }

    /// The keys of node `port` as tiles, unless the layout has none, or a prediction hides them.
    pub(crate) fn tiles_of(&self, port: u16) -> Option<&'a NodeTiles> {
        // Beside its disk, a stopped node shows that its memory is gone.
        let is_stopped = self.node(port).is_some_and(|node| node.truth == ProcessStatus::Gone);
        let is_wiped = is_stopped && self.layers.has(Layer::Disk);

        let has_tiles = self.layout.has_tiles && self.cover.is_none() && !is_wiped;
        self.scene.things.tiles_of(port).filter(|_| has_tiles)
    }

    /// Whether the text points at this `part` of the card of `port`.
    pub(crate) fn points_at(&self, port: u16, part: CardPart) -> bool {
        let thing = if part == CardPart::Belief {
            Pointed::Bubble(port)
        } else {
            Pointed::Part(port, part)
        };
        self.pointed.contains(&thing)
    }

    /// The way of the lesson's key, if the keys are tiles.
    pub(crate) fn way(&self) -> Option<&'a KeyWay> {
        self.scene.things.way.as_ref().filter(|way| self.tiles_of(way.asked).is_some())
    }

    /// The belief of node `port`, unless rows show it in detail, or a prediction hides it.
    pub(crate) fn belief_of(&self, port: u16) -> Option<Belief> {
        let has_rows = self.layers.has(Layer::Opinions) || self.changes_at(port).next().is_some();
        let belief = self.scene.things.belief_of(port);
        let is_topic = |it: &Belief| match (it, self.layout.is_ring) {
            (Belief::Learned { .. } | Belief::LacksOwner { .. }, false) => self.has_tables(),
            (_, false) => true,

            // A ring shows tables, votes and countdowns as things.
            _ if self.has_tables() => false,
            (Belief::Learned { .. } | Belief::LacksOwner { .. }, _) => false,
            (Belief::Voted { .. } | Belief::AwaitsTurn { .. } | Belief::AsksForVotes, _) => false,

            // After a death, the doubts at the ends of a cut would distract from the election.
            (Belief::Waits { .. } | Belief::Suspects { .. } | Belief::Hears { .. }, _) => {
                self.stage.nodes.iter().all(|node| node.truth != ProcessStatus::Gone)
            }
            _ => true,
        };
        belief.filter(is_topic).filter(|_| !has_rows && self.cover.is_none())
    }

    /// The moment that the caption tells; `None` in a plain picture, which has its own captions.
    pub(crate) fn moment(&self) -> Option<&'a Moment> {
        let is_covered = |moment| self.cover.is_some_and(|cover| cover.conceals(moment));
        self.scene.moment.as_ref().filter(|&moment| !self.is_plain() && !is_covered(moment))
    }

    /// The changes of the moment at node `port`.
    pub(crate) fn changes_at(&self, port: u16) -> impl Iterator<Item = &'a Change> + use<'a> {
        self.moment().into_iter().flat_map(move |moment| moment.changes_at(port))
    }

    /// The replication stream, if the layout has a strip for it.
    pub(crate) fn stream(&self) -> Option<&'a Stream> {
        self.scene.stream.as_ref().filter(|_| self.layout.stream.is_some())
    }

    /// Whether a prediction covers the whole picture.
    pub(crate) fn has_curtain(&self) -> bool {
        self.cover.is_some_and(|cover| cover.curtain.is_some())
    }

    /// Whether to highlight node `port`: the lesson points at it, or its view is being displayed.
    pub(crate) fn is_marked(&self, port: u16) -> bool {
        let mut ports = self.highlights.iter().flat_map(LookTarget::ports);
        self.stage.seen_by == Some(port) || ports.any(|marked| marked.number() == port)
    }
}
