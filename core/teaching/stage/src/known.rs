//! The picture of an open incident or call: the cluster as far as the learner has asked about it.
//!
//! Its only input is what replies have shown. So the places and the colours of the cards cannot
//! give the hidden fault away.

use hashslot_lesson::format::Staging;
use hashslot_lesson::incident::{self, KnownNode};
use hashslot_message::Locale;
use hashslot_node::Opinion;
use hashslot_view::scene::Scene;
use hashslot_view::scene::things::{Crown, Succession};
use hashslot_view::shop::Shop;
use hashslot_view::{Layer, RoleOnStage};

use crate::geometry::Size;
use crate::layout::ColumnEntry;
use crate::observed::{Contact, ObservedCluster, ObservedLink, ObservedNode};
use crate::{Columns, Drawing, Layout, LayoutPlan, Picture, Snapshot, Sources, TextMeasure};

/// The number of columns into which nodes without a known role are put.
const COLUMNS_MIN: usize = 3;

/// All that a learner has found out about the nodes of an incident.
#[derive(Clone, Copy, Debug)]
pub struct KnownCluster<'a> {
    /// The node states parsed from replies.
    pub nodes: &'a [KnownNode],
    /// The customers of a call, without the nodes that they ask.
    pub shop: Option<&'a Shop>,
    /// In a call, each node with the head of its column, so that no card moves under a finger.
    pub shards: &'a [(u16, u16)],
}

impl<'a> KnownCluster<'a> {
    /// Lays out the nodes on a stage of this size.
    pub fn layout(self, size: Size) -> Layout {
        LayoutPlan::known(self.columns(), self.shop.is_some()).layout(size)
    }

    /// Draws the nodes.
    pub fn draw(self, layout: &Layout, locale: &dyn Locale, measure: &dyn TextMeasure) -> Drawing {
        let nodes = self.nodes.iter().map(|node| self.observed(node)).collect();
        let observed = ObservedCluster { nodes, ring: Vec::new() };

        let shards = observed.nodes.iter().map(|node| (node.port, node.shard)).collect();
        let mut scene = Scene { shards, shop: self.shop.cloned(), ..Scene::default() };
        scene.things.crowns =
            self.nodes.iter().filter(|node| owns_slots(node)).map(crown).collect();

        let snapshot = Snapshot {
            stage: &observed.topology(),
            scene: &scene,
            first_port: 0,
            cli_at: 0,
            is_sandbox: false,
            key_slots: &[],
        };
        let staging =
            (&Staging::default(), [Layer::Replication, Layer::Shop].into_iter().collect());
        let sources = Sources {
            observed: Some(&observed),
            known: Some(self),
            ..Sources::new(&snapshot, staging, layout, locale, measure)
        };
        Picture::of(&sources).draw(&sources)
    }

    pub(crate) fn node(self, port: u16) -> Option<&'a KnownNode> {
        self.nodes.iter().find(|node| node.port == port)
    }

    /// The port at the top of the column of `node`: that of its known master, or else its own.
    fn head_of(self, node: &KnownNode) -> u16 {
        if let Some(&(_, head)) = self.shards.iter().find(|(port, _)| *port == node.port) {
            return head;
        }

        // A replica of a replica gets a place of its own, since a column has one head.
        let master = master_of(node).and_then(|port| self.node(port));
        master.filter(|master| master_of(master).is_none()).unwrap_or(node).port
    }

    /// Puts each known replica below its master. The nodes of which nothing is known fill the gaps.
    fn columns(self) -> Columns {
        let has_replica =
            |port| self.nodes.iter().any(|other| other.port != port && self.head_of(other) == port);
        let is_head = |node: &&KnownNode| {
            role_of(node) == Some(RoleOnStage::Master)
                || has_replica(node.port)
                || self.shards.contains(&(node.port, node.port))
        };
        let unattached = self.nodes.iter().filter(|node| self.head_of(node) == node.port);
        let (mut heads, mut loose): (Vec<_>, Vec<_>) = unattached.partition(is_head);

        let missing = COLUMNS_MIN.saturating_sub(heads.len()).min(loose.len());
        heads.extend(loose.drain(..missing));
        heads.sort_by_key(|head| head.port);

        let mut columns: Vec<Vec<ColumnEntry>> = Vec::new();
        for (index, head) in (0..).zip(heads) {
            let is_shard = role_of(head) == Some(RoleOnStage::Master) || !self.shards.is_empty();
            let hue = is_shard.then_some(index);
            let replicas = self
                .nodes
                .iter()
                .filter(|it| it.port != head.port && self.head_of(it) == head.port);
            let members = [head].into_iter().chain(replicas);
            columns.push(members.map(|node| ColumnEntry { port: node.port, hue }).collect());
        }

        for node in loose {
            if let Some(shortest) = columns.iter_mut().min_by_key(|column| column.len()) {
                shortest.push(ColumnEntry { port: node.port, hue: None });
            }
        }
        Columns(columns)
    }

    /// The node as the picture of a real cluster describes it. Its rows come from `rows::known`.
    fn observed(self, node: &KnownNode) -> ObservedNode {
        let contact = match node.contact.as_ref().map(|seen| &seen.value) {
            None if is_reported_failed(node) => Contact::Silent { last_answer: None },
            None => Contact::Pending,
            Some(incident::Contact::Answers | incident::Contact::Error(_)) => Contact::Answers,
            Some(incident::Contact::Refuses | incident::Contact::Silent) => {
                Contact::Silent { last_answer: None }
            }
        };
        let link = node.is_linked.as_ref().map(|seen| match seen.value {
            true => ObservedLink::Up { lag_bytes: None },
            false => ObservedLink::Down,
        });

        ObservedNode {
            port: node.port,
            name: node.port.to_string(),
            alias: None,
            address: String::new(),
            shard: self.head_of(node),
            role: role_of(node).unwrap_or(RoleOnStage::Replica { of: None }),
            contact,
            slots: Vec::new(),
            keys: None,
            commands_per_second: None,
            link,
            is_cluster_down: false,
            open: Vec::new(),
            opinions: node.opinion.iter().map(|seen| (seen.by, seen.value)).collect(),
            dissent: Vec::new(),
            promotion: None,
        }
    }
}

fn role_of(node: &KnownNode) -> Option<RoleOnStage> {
    node.role.as_ref().map(|seen| seen.value)
}

fn master_of(node: &KnownNode) -> Option<u16> {
    match role_of(node)? {
        RoleOnStage::Replica { of } => of,
        RoleOnStage::Master | RoleOnStage::Sentinel => None,
    }
}

fn is_reported_failed(node: &KnownNode) -> bool {
    node.opinion.as_ref().is_some_and(|seen| seen.value == Opinion::Fail)
}

fn owns_slots(node: &KnownNode) -> bool {
    let has_slots = node.slots.as_ref().is_some_and(|seen| !seen.value.is_empty());
    has_slots && role_of(node) == Some(RoleOnStage::Master)
}

fn crown(node: &KnownNode) -> Crown {
    Crown {
        port: node.port,
        epoch: 0,
        succession: Succession::Founded,
        is_outdated: false,
        has_predecessor: false,
        has_rival: false,
    }
}
