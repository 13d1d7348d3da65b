//! Decides which parts of the stage get room, before its size is known.

use hashslot_base::{Layer, Layers};
use hashslot_lesson::format::{Block, Lesson, Stage as LessonStage};
use hashslot_sim::step::{AddressStep, ClientPlace, Line, Step};
use hashslot_view::scene::{ClientCard, ClientRole, DETAILED_NODES_MAX, Scene};

use super::{Columns, Layout, zones};
use crate::Snapshot;
use crate::geometry::Size;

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
        LessonNeeds {
            has_client_rows: lab_steps(lesson).any(makes_client),
            has_outer_network: lab_steps(lesson).any(is_outer),
            has_caches: lesson.source.contains("CLIENT TRACKING"),
        }
    }
}

fn lab_steps(lesson: &Lesson) -> impl Iterator<Item = &Step> {
    let labs = lesson.blocks.iter().filter_map(|block| match block {
        Block::Lab(lab) => Some(&lab.exchanges),
        _ => None,
    });
    labs.flatten().filter_map(|exchange| match &exchange.action {
        Line::Step(step) => Some(step),
        Line::Ask(_) => None,
    })
}

/// The elements besides the nodes that need space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
}

/// All inputs of a [`Layout`] except the stage's size. A plan seldom changes, so suits a cache key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LayoutPlan {
    columns: Columns,
    options: LayoutOptions,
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
        let shards = Columns::of(snapshot, founding);
        let zones = layers.has(Layer::Machines).then(|| zones::columns(&shards, scene)).flatten();
        let has_network = (needs.has_outer_network || has_outer_network(scene))
            && layers.has(Layer::Clients)
            && zones.is_none()
            && stage.nodes.len() <= DETAILED_NODES_MAX;
        let options = LayoutOptions {
            has_network,
            has_zones: zones.is_some(),
            has_survival: false,
            // Published ports replace the slot bar, except in a sandbox, where users drag slots.
            has_bar: !stage.ring.is_empty() && (!has_network || snapshot.is_sandbox),
            has_clients: layers.has(Layer::Clients),
            has_client_rows: needs.has_client_rows || scene.clients.iter().any(has_state),
        };
        LayoutPlan { columns: zones.unwrap_or(shards), options }
    }

    /// Sets whether to reserve room for the panel that says which failures the cluster survives.
    #[must_use]
    pub fn with_survival_panel(mut self, has_panel: bool) -> LayoutPlan {
        self.options.has_survival = has_panel;
        self
    }

    /// Lays out a stage of this size.
    pub fn layout(&self, size: Size) -> Layout {
        Layout::of(&self.columns, self.options, size)
    }
}

fn has_outer_network(scene: &Scene) -> bool {
    scene.locations.iter().any(|location| location.published.is_some())
        || scene.clients.iter().any(|client| client.is_outside)
}
