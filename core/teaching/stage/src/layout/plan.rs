//! Decides which parts of the stage get room, before its size is known.

use hashslot_lesson::format::{Block, Gesture, Lesson, Stage as LessonStage};
use hashslot_sim::step::{AddressStep, ClientPlace, Line, Port, Step};
use hashslot_view::designs::{Design, Designs};
use hashslot_view::scene::things::Pointed;
use hashslot_view::scene::{ClientCard, ClientRole, DETAILED_NODES_MAX, Scene};
use hashslot_view::{Layer, Layers, Stage, mesh};

use super::{ColumnEntry, Columns, Density, LABELLED_MIN, Layout, zones};
use crate::Snapshot;
use crate::geometry::Size;
use crate::observed::ObservedCluster;

/// The stage parts that a lesson will use. Their space is reserved from the start, so that the
/// layout does not shift later.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LessonNeeds {
    /// Whether any client card will need detail rows below its header.
    pub has_client_rows: bool,
    /// Whether a port will be published, or a client will be outside the nodes' container network.
    pub has_outer_network: bool,
    /// Whether the lesson is about the local caches of clients.
    pub has_caches: bool,
    /// Whether the lesson has tasks, whose picture has larger cards.
    pub has_tasks: bool,
    /// Whether the run will have customers or a workload.
    pub has_shop: bool,
    /// Whether a level lets the learner stop a node, and so shows the phases of a failover.
    pub has_failover: bool,
    /// Whether a level lets the learner cut a replication link, and so shows the writes.
    pub has_stream: bool,
}

impl LessonNeeds {
    /// Scans the steps of `lesson` for the stage parts that they need.
    pub fn of(lesson: &Lesson) -> LessonNeeds {
        use AddressStep::{Client, Publish};
        let makes_client = |step: &Step| {
            matches!(
                step,
                Step::Client { .. } | Step::Workload { .. } | Step::Address(Client { .. })
            )
        };
        let is_outer = |step: &Step| {
            matches!(
                step,
                Step::Address(Publish { .. } | Client { place: ClientPlace::Outside, .. })
            )
        };
        let offers = |gesture: Gesture| {
            lesson.tasks().flat_map(|task| &task.tools).any(|tool| tool.gesture == gesture)
        };
        LessonNeeds {
            has_failover: offers(Gesture::Stop) && !lesson.has_experiments()
                || lesson.is_workshop(),
            has_stream: offers(Gesture::CutLink) && !lesson.has_experiments(),
            has_client_rows: lab_steps(lesson).any(makes_client),
            has_outer_network: lab_steps(lesson).any(is_outer),
            has_caches: lesson.source.contains("CLIENT TRACKING"),
            has_tasks: lesson.has_tasks(),
            has_shop: lab_steps(lesson)
                .any(|step| matches!(step, Step::Shop(_) | Step::Workload { .. })),
        }
    }
}

/// The stage configuration of a lesson or a challenge.
#[derive(Clone, Debug, PartialEq)]
pub struct StageSetup {
    /// The initial layers.
    pub layers: Layers,
    /// The parts that get room from the start.
    pub needs: LessonNeeds,
    /// The initial cluster.
    pub founding: LessonStage,
}

impl StageSetup {
    /// `is_challenge` says whether the cluster on the stage is that of the lesson's challenge.
    pub fn of(lesson: &Lesson, is_challenge: bool) -> StageSetup {
        let challenge = lesson.challenge().filter(|_| is_challenge).map(|(.., found)| found);
        let named = challenge.and_then(|found| found.layers).or(lesson.front.staging.layers);
        let mut needs = LessonNeeds::of(lesson);
        needs.has_shop |= named.is_some_and(|layers| layers.has(Layer::Shop));
        // A challenge is about its customers, whose chart has the time.
        needs.has_failover &= !is_challenge;
        needs.has_stream &= !is_challenge;
        // A level always shows the arrows of a vote.
        let layers = named.unwrap_or_else(|| lesson.layers()).iter();
        let layers = layers.chain(needs.has_tasks.then_some(Layer::Messages)).collect();
        let founding = challenge.and_then(|found| found.cluster.as_ref());
        StageSetup { layers, needs, founding: founding.unwrap_or(&lesson.front.cluster).clone() }
    }
}

fn lab_steps(lesson: &Lesson) -> impl Iterator<Item = &Step> {
    let labs = lesson.blocks.iter().filter_map(|block| match block {
        Block::Lab(lab) => Some(&lab.exchanges),
        _ => None,
    });
    labs.flatten().filter_map(|exchange| match &exchange.action {
        Line::Step(step) => Some(step),
        Line::Ask(_) | Line::Shell(_) => None,
    })
}

/// The elements besides the nodes that need space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LayoutOptions {
    pub has_bar: bool,
    pub has_clients: bool,
    /// Whether client cards have more than a header.
    pub has_client_rows: bool,
    /// Whether the columns are machines and zones, not shards.
    pub has_zones: bool,
    /// Whether a panel below the nodes says which machine or zone failures the cluster survives.
    pub has_survival: bool,
    /// Whether the nodes are drawn inside a container network, with outside clients above it.
    pub has_network: bool,
    pub has_shop: bool,
    /// The number of clients that the shop's card does not stand for.
    pub other_clients: usize,
    /// Whether cards list their keys, and so can use many rows.
    pub has_keys: bool,
    pub has_tasks: bool,
    /// Whether the nodes are real. Their names and addresses need wider cards than ports do.
    pub is_observed: bool,
    /// Whether the cards show what a learner has found out, which can be as much for a replica.
    pub is_known: bool,
    /// Whether a band below the nodes has the phases of a failover.
    pub has_phases: bool,
    /// Whether a band below the nodes has the replication stream.
    pub has_stream: bool,
    /// Whether the only master and its replica stand side by side, with room for the writes on
    /// their way.
    pub is_pair: bool,
    /// Whether the picture is one side of an experiment.
    pub is_side: bool,
    /// Whether a partition needs room for its wall.
    pub has_wall: bool,
    /// Whether the nodes stand in a ring, which has neither the shop nor any band.
    pub is_ring: bool,
    /// Whether the ring follows one piece of news, with a curve and an opened message.
    pub has_news: bool,
    /// Whether any node of the ring is a replica.
    pub has_replicas: bool,
    /// Whether the picture has no toolbar.
    pub is_bare: bool,
}

impl LayoutOptions {
    /// Whether the cards show their keys as tiles. A layer that names keys has rows for them.
    pub fn has_tiles(self) -> bool {
        self.has_shop && !self.has_keys
    }
}

/// All inputs of a [`Layout`] except the stage's size. A plan seldom changes, so suits a cache key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LayoutPlan {
    pub(super) columns: Columns,
    pub(super) options: LayoutOptions,
    /// The machine of each empty column.
    pub(super) empty_machines: Vec<String>,
    /// The port that names the only shard with a fault.
    pub(super) troubled: Option<u16>,
}

impl LayoutPlan {
    /// Plans the stage for `layers`. `founding` is the initial cluster of the simulation.
    pub fn of(
        snapshot: &Snapshot,
        founding: &LessonStage,
        needs: LessonNeeds,
        layers: Layers,
    ) -> LayoutPlan {
        let Snapshot { stage, scene, .. } = *snapshot;
        let has_state = |client: &ClientCard| {
            client.report.is_some()
                || !matches!(client.role, ClientRole::Prompt | ClientRole::Outside)
        };
        let mut shards = Columns::of(snapshot, founding);
        if layers.has(Layer::Mesh) && LayoutPlan::can_be_ring(stage) {
            let options = LayoutOptions {
                is_ring: true,
                has_replicas: scene.shards.iter().any(|(port, shard)| port != shard),
                has_news: !needs.has_tasks,
                has_tasks: needs.has_tasks,
                has_clients: layers.has(Layer::Clients),
                ..LayoutOptions::default()
            };
            let empty_machines = Vec::new();
            return LayoutPlan { columns: shards, options, empty_machines, troubled: None };
        }

        let zones = layers.has(Layer::Machines).then(|| zones::columns(&shards, scene)).flatten();
        let has_network = (needs.has_outer_network || has_outer_network(scene))
            && layers.has(Layer::Clients)
            && zones.is_none()
            && stage.nodes.len() <= DETAILED_NODES_MAX;
        let has_card = |client: &&ClientCard| !matches!(client.role, ClientRole::Workload { .. });

        let has_bands = stage.nodes.len() <= DETAILED_NODES_MAX && stage.seen_by.is_none();
        let has_stream =
            (layers.has(Layer::Replication) || needs.has_stream) && shards.depth() > 1 && has_bands;
        let is_pair = has_stream && stage.nodes.len() == 2 && zones.is_none() && !has_network;
        if is_pair {
            shards = Columns(shards.entries().map(|entry| vec![entry]).collect());
        }

        let options = LayoutOptions {
            has_phases: (layers.has(Layer::Opinions) || needs.has_failover)
                && !stage.ring.is_empty()
                && has_bands,
            has_stream,
            is_pair,
            has_shop: layers.has(Layer::Shop) && (needs.has_shop || scene.shop.is_some()),
            other_clients: scene.clients.iter().filter(has_card).count(),
            has_keys: layers.has(Layer::Keys),
            has_tasks: needs.has_tasks,
            has_wall: !scene.things.sides.is_empty(),
            has_network,
            has_zones: zones.is_some(),
            // Published ports replace the slot bar, except in a sandbox, where users drag slots.
            has_bar: !stage.ring.is_empty() && (!has_network || snapshot.is_sandbox),
            has_clients: layers.has(Layer::Clients),
            has_client_rows: needs.has_client_rows || scene.clients.iter().any(has_state),
            ..LayoutOptions::default()
        };
        let empty_machines = scene.empty_machines.clone();
        let troubled = scene.things.troubled_shard;
        LayoutPlan { columns: zones.unwrap_or(shards), options, empty_machines, troubled }
    }

    /// Whether the nodes of `stage` have a ring. One node's view has none, since that node cannot
    /// see the tables of the others.
    pub fn can_be_ring(stage: &Stage) -> bool {
        stage.seen_by.is_none() && !stage.ring.is_empty() && stage.nodes.len() <= mesh::NODES_MAX
    }

    /// Plans the stage of a real cluster, which has only the bar and the nodes.
    pub(crate) fn observed(cluster: &ObservedCluster) -> LayoutPlan {
        let options =
            LayoutOptions { has_bar: true, is_observed: true, ..LayoutOptions::default() };
        let columns = Columns::observed(cluster);
        LayoutPlan { columns, options, empty_machines: Vec::new(), troubled: None }
    }

    /// Plans the stage of an open incident, or that of a call with its shop.
    pub(crate) fn known(columns: Columns, has_shop: bool) -> LayoutPlan {
        let options = LayoutOptions {
            is_known: true,
            has_shop,
            has_tasks: has_shop,
            ..LayoutOptions::default()
        };
        LayoutPlan { columns, options, empty_machines: Vec::new(), troubled: None }
    }

    /// Whether only one master has replicas, and these can stand side by side below it.
    pub(super) fn is_fan(&self) -> bool {
        let (columns, options) = (&self.columns, self.options);
        let deep = columns.0.iter().filter(|column| column.len() > 1).count();

        options.has_tasks
            && !(options.has_zones || options.has_network)
            && deep == 1
            && (3..=columns.0.len().max(2) + 1).contains(&columns.depth())
    }

    /// The number of rows of cards.
    pub(super) fn depth(&self) -> usize {
        if self.is_fan() { 2 } else { self.columns.depth() }
    }

    /// The index of the column that an experiment is about, once a fault has shown which it is.
    pub(super) fn focus(&self) -> Option<usize> {
        let options = self.options;
        let port = self.troubled.filter(|_| options.is_side && !options.has_zones)?;
        let has_it = |column: &Vec<ColumnEntry>| column.iter().any(|entry| entry.port == port);
        self.columns.0.iter().position(has_it).filter(|_| !self.is_fan())
    }

    /// Sets whether to reserve room for the panel that says which failures the cluster survives.
    #[must_use]
    pub fn with_survival_panel(mut self, has_panel: bool) -> LayoutPlan {
        self.options.has_survival = has_panel;
        self
    }

    /// Lets a ring follow the news, as that of a figure does. It has no toolbar there.
    #[must_use]
    pub fn for_figure(mut self) -> LayoutPlan {
        (self.options.has_news, self.options.is_bare) = (self.options.is_ring, true);
        self
    }

    /// Makes room for the `named` things: it leaves out the shards that have neither one of them
    /// nor a fault, if another side takes half the room or three rows of cards leave none for
    /// tiles.
    #[must_use]
    pub fn for_text(mut self, named: &[Pointed], is_compared: bool) -> LayoutPlan {
        let names_tiles = named.iter().any(|thing| matches!(thing, Pointed::Tiles(..)));
        let is_of_one_shard = names_tiles || self.troubled.is_some() && !named.is_empty();
        let is_crowded = is_compared || names_tiles && self.depth() > 2;

        // A wall and the frames of machines are about all shards.
        let LayoutOptions { has_shop, has_wall, has_zones, .. } = self.options;
        if is_of_one_shard && is_crowded && has_shop && !has_wall && !has_zones {
            let ports = named.iter().flat_map(|thing| thing.ports()).chain(self.troubled);
            let ports = Vec::from_iter(ports);
            self.columns.0.retain(|column| column.iter().any(|entry| ports.contains(&entry.port)));
        }
        self
    }

    /// Leaves out the bar of slots and the bands below the nodes, for one side of an experiment.
    #[must_use]
    pub fn for_side(mut self) -> LayoutPlan {
        // Without customers, a design is about the slots, unless replicas compete for them.
        self.options.has_bar &= !self.options.has_shop && !self.is_fan();
        self.options.is_side = true;
        self.options.has_phases = false;
        self.options.has_survival = false;
        self
    }

    /// Like [`LayoutPlan::for_side`], for the Redis beside `designs`. Beside `modulo`, it keeps the
    /// slots, which are the difference.
    #[must_use]
    pub fn for_side_beside(self, designs: Designs) -> LayoutPlan {
        let keeps_bar = self.options.has_bar && designs.has(Design::Modulo);
        let mut plan = self.for_side();
        plan.options.has_bar |= keeps_bar;
        plan
    }

    /// Leaves out all nodes but `ports`. A choice that would leave none has no effect.
    #[must_use]
    pub fn limited_to(mut self, ports: &[Port]) -> LayoutPlan {
        let is_kept = |entry: &ColumnEntry| ports.iter().any(|port| port.number() == entry.port);
        if self.columns.entries().any(|entry| is_kept(&entry)) {
            self.columns.0.iter_mut().for_each(|column| column.retain(is_kept));
            self.columns.0.retain(|column| !column.is_empty());
        }
        self
    }

    /// Lays out a stage of this size. If the nodes of a small cluster would be too small for their
    /// names, the clients give way, and then the bar.
    pub fn layout(&self, size: Size) -> Layout {
        let layout = Layout::of(self, size);
        if layout.is_ring {
            return layout;
        }

        // The rows of the cards, such as votes, show how a design differs from Redis. So they
        // matter more than the bar.
        if self.options.is_side && !layout.has_rows() {
            let options = LayoutOptions { has_bar: false, ..self.options };
            let without_bar = Layout::of(&LayoutPlan { options, ..self.clone() }, size);
            if without_bar.has_rows() {
                return without_bar;
            }
        }

        // Beside the panel, the task is to move the cards, so all else gives way to them.
        if self.options.has_survival && self.options.has_tasks && layout.density != Density::Cards {
            let options = LayoutOptions {
                has_shop: false,
                has_clients: false,
                has_bar: false,
                ..self.options
            };
            let bare = Layout::of(&LayoutPlan { options, ..self.clone() }, size);
            if bare.spots.len() <= DETAILED_NODES_MAX {
                return bare;
            }
        }

        let is_labelled =
            |layout: &Layout| layout.spots.values().all(|spot| spot.area.width() >= LABELLED_MIN);
        if is_labelled(&layout)
            || layout.spots.len() > DETAILED_NODES_MAX
            || self.options.has_network
        {
            return layout;
        }
        let lean = LayoutOptions { has_clients: false, ..self.options };
        [lean, LayoutOptions { has_bar: false, ..lean }]
            .into_iter()
            .map(|options| Layout::of(&LayoutPlan { options, ..self.clone() }, size))
            .find(is_labelled)
            .unwrap_or(layout)
    }
}

fn has_outer_network(scene: &Scene) -> bool {
    scene.locations.iter().any(|location| location.published.is_some())
        || scene.clients.iter().any(|client| client.is_outside)
}
