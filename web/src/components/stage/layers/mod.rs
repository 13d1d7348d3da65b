//! The layers: each turns its view of the core into the rows of a card.
//!
//! A layer shows nothing for normal state. Ranks decide which rows stay on a full card: 0 to 9 for
//! current activity, 10 to 19 for the keys and gauges of the lesson, 20 and above for the rest.

mod addresses;
mod channels;
pub mod clients;
mod disk;
mod keys;
mod machines;
mod memory;
mod messages;
mod moves;
mod opinions;
mod real_node;
mod replication;
mod requests;
mod slot_map;
mod work;

use hashslot_core::base::{Layer, Layers, SimDuration};
use hashslot_core::lesson::{LookTarget, Staging};
use hashslot_core::view::scene::Scene;
use hashslot_core::view::{NodeOnStage, ProcessStatus, Stage};

use super::cover::Cover;
use super::offers::Offers;
use super::rows::{Row, Tone};
use crate::doctor::Aliases;
pub use moves::slots_name;
pub use opinions::flag_name;
pub use replication::link_state;

/// The inputs of the layers.
pub struct Sources<'a> {
    pub stage: &'a Stage,
    pub scene: &'a Scene,
    pub layers: Layers,
    pub staging: &'a Staging,
    pub cover: Option<&'a Cover>,
    /// The targets that the lesson highlights.
    pub sights: &'a [LookTarget],
    /// Whether replication links have no room for a label.
    pub is_narrow: bool,
    /// Whether the frame of the inner network is drawn.
    pub has_network: bool,
    /// Whether the lesson is about the local caches of clients.
    pub has_caches: bool,
    /// The machines and zones whose loss the cluster does not survive.
    pub alarmed: &'a [String],
    /// The real names of the nodes, if the cluster is a copy.
    pub aliases: &'a Aliases,
    /// What the level adds, if the lesson is one.
    pub offers: Option<&'a Offers>,
}

/// The words of an invitation to click, for a narrow card.
fn short_call(call: &str) -> &str {
    match call {
        "Add a replica" => "+ Replica",
        "Hand the slot over" => "Hand over",
        _ => call.split(' ').next().unwrap_or_default(),
    }
}

impl Sources<'_> {
    /// The rows of a node, from all layers that are on.
    pub fn rows_of(&self, node: &NodeOnStage) -> Vec<Row> {
        let mut rows = real_node::rows(self.aliases, node.port, self.simulated_rows(node));
        let call = self.offers.and_then(|offers| offers.call(node.port));
        rows.extend(call.map(|call| Row::tag(0, Tone::Call, call).or(short_call(call))));
        rows
    }

    fn simulated_rows(&self, node: &NodeOnStage) -> Vec<Row> {
        let mut rows = opinions::state(self, node);
        rows.extend(node.version.map(|version| Row::pair(5, version.title(), "")));
        let Some(scene) = self.scene.node(node.port) else {
            if self.layers.has(Layer::Keys) && self.truth_of(node).is_some() {
                rows.push(Row::pair(20, counted(node.keys, "key"), ""));
            }
            return rows;
        };
        rows.extend(addresses::own(self, node));
        rows.extend(addresses::wrong(self, node, scene));
        rows.extend(moves::rows(self, node));
        rows.extend(keys::open_slots(scene));
        rows.extend(replication::state(self, node, scene));
        rows.extend(work::state(self, node, scene));
        const ORDER: [Layer; 10] = {
            use Layer::*;
            [
                Machines,
                Opinions,
                Messages,
                Requests,
                Clients,
                Memory,
                Keys,
                Channels,
                Replication,
                Disk,
            ]
        };
        for layer in ORDER.into_iter().filter(|&layer| self.layers.has(layer)) {
            rows.extend(match layer {
                Layer::Keys => keys::rows(self, node, scene),
                Layer::Clients => clients::access(self, scene),
                Layer::Messages if self.offers.is_some() => Vec::new(),
                Layer::Messages => messages::rows(self, node, scene),
                Layer::Opinions => opinions::rows(self, node, scene),
                Layer::Replication => replication::rows(self, node, scene),
                Layer::Disk => disk::rows(self, node, scene),
                Layer::Memory => memory::rows(self, node, scene),
                Layer::Machines => machines::rows(self, node),
                Layer::Channels => channels::rows(node, scene),
                Layer::Requests => requests::rows(scene),
                Layer::Placement => Vec::new(),
            });
        }
        rows
    }

    /// The actual process state of `node`; `None` if the stage shows another node's view.
    pub fn truth_of(&self, node: &NodeOnStage) -> Option<ProcessStatus> {
        self.stage.seen_by.is_none_or(|viewer| viewer == node.port).then_some(node.truth)
    }

    pub fn node(&self, port: u16) -> Option<&NodeOnStage> {
        self.stage.nodes.iter().find(|node| node.port == port)
    }

    pub fn name_of(&self, actor: &str) -> Option<String> {
        self.staging.name_of(actor).map(str::to_owned)
    }

    /// The cover of an open prediction, if it hides keys of this node.
    pub fn cover_of(&self, port: u16) -> Option<&Cover> {
        self.cover.filter(|cover| cover.ports.contains(&port))
    }

    pub fn is_marked(&self, port: u16) -> bool {
        let mut ports = self.sights.iter().flat_map(LookTarget::ports);
        self.stage.seen_by == Some(port) || ports.any(|it| it.number() == port)
    }
}

fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Formats a duration as `0.4 s`, `12 s` or `5 min`: coarse enough that a card seldom changes.
pub fn duration(span: SimDuration) -> String {
    match span.millis() {
        millis @ ..9_950 if millis.div_ceil(100) % 10 != 0 => {
            format!("{}.{} s", millis.div_ceil(100) / 10, millis.div_ceil(100) % 10)
        }
        millis @ ..600_000 => format!("{} s", (millis + 500) / 1_000),
        millis => format!("{} min", millis / 60_000),
    }
}

fn bytes(count: u64) -> String {
    match count {
        ..1_024 => format!("{count} B"),
        1_024..1_048_576 => format!("{} KB", count >> 10),
        1_048_576..1_073_741_824 => format!("{} MB", (count + (1 << 19)) >> 20),
        _ => hashslot_core::view::format_bytes(count),
    }
}
