//! The replies of one moment, from which the doctor finds its problems and builds its copy.

#[cfg(feature = "doctor")]
mod diagnose;

use std::collections::BTreeMap;

use hashslot_base::NodeId;
use hashslot_message::{Message, message};
use hashslot_report::{Container, Report, Text};
use hashslot_stage::observed::{ObservedCluster, ObservedNode};
use hashslot_view::RoleOnStage;

use crate::cluster::Cluster;
use crate::node::Node;
use crate::status;

/// The problems and the simulated copy of a moment. Its nodes have their names on the stage.
pub type Diagnosis = Report<Text>;

/// The replies of the nodes at one moment.
#[derive(Clone, Debug)]
pub struct Evidence {
    names: BTreeMap<NodeId, String>,
    /// The containers of the nodes that have not answered.
    containers: BTreeMap<NodeId, Container>,
    /// The node that has replaced each silent master.
    successors: BTreeMap<NodeId, NodeId>,
    /// The replies of each node that has answered, as redis-cli shows them.
    transcripts: Vec<(NodeId, Box<str>)>,
    settings: String,
    /// The remark on silent nodes that no table marks, and that the doctor may take for healthy.
    #[cfg_attr(not(feature = "doctor"), expect(dead_code, reason = "only the doctor reads it"))]
    unmarked: Option<Message>,
}

impl Evidence {
    pub(crate) fn new(cluster: &Cluster, observed: &ObservedCluster) -> Evidence {
        let nodes = || cluster.nodes.iter();
        let witness = sole_witness(cluster, observed);
        let transcripts = nodes().filter_map(|(id, node)| {
            Some((*id, transcript(cluster, node, witness.is_none_or(|only| only == *id))?))
        });
        let settings = nodes().map(|(_, node)| &node.settings).find(|lines| !lines.is_empty());
        let silent =
            status::names(observed, |node| status::is_silent(node) && !status::is_suspected(node));
        Evidence {
            names: nodes().map(|(id, node)| (*id, node.name.clone())).collect(),
            containers: silent_containers(cluster),
            successors: successors(cluster, observed),
            transcripts: transcripts.collect(),
            settings: settings.cloned().unwrap_or_default(),
            unmarked: (!silent.is_empty()).then(|| {
                status::silent(silent.len(), status::list(&silent))
                    .then(message!("The tables of the other nodes show no PFAIL or FAIL for this."))
            }),
        }
    }

    /// An estimate of the heap memory.
    pub(crate) fn bytes(&self) -> usize {
        let names = self.names.values().map(|name| 2 * size_of::<(NodeId, String)>() + name.len());
        let texts = self.transcripts.iter().map(|entry| size_of_val(entry) + entry.1.len());
        let containers = self
            .containers
            .values()
            .map(|one| 2 * size_of::<(NodeId, Container)>() + one.name.len());
        let successors = self.successors.len() * 2 * size_of::<(NodeId, NodeId)>();
        names.chain(texts).chain(containers).sum::<usize>() + successors + self.settings.len()
    }
}

/// Docker is asked less often than the nodes, so a node's answer outweighs its container's state.
fn silent_containers(cluster: &Cluster) -> BTreeMap<NodeId, Container> {
    let silent = cluster.nodes.iter().filter(|(_, node)| node.live.is_none());
    silent.filter_map(|(id, node)| Some((*id, node.container.clone()?))).collect()
}

/// A replica stays in its shard when it is promoted. So the successor of a master without slots is
/// the node of its shard that has some.
fn successors(cluster: &Cluster, observed: &ObservedCluster) -> BTreeMap<NodeId, NodeId> {
    let id_of = |shown: &ObservedNode| {
        cluster.nodes.iter().find(|(_, node)| node.name == shown.name).map(|(id, _)| *id)
    };
    let owners = || observed.ring.iter().filter_map(|arc| arc.owner);
    let has_slots = |node: &ObservedNode| owners().any(|owner| owner == node.port);
    let pair = |old: &ObservedNode| {
        let new = observed.nodes.iter().find(|new| new.shard == old.shard && has_slots(new))?;
        id_of(old).zip(id_of(new))
    };
    let is_replaced = |node: &&ObservedNode| {
        node.role == RoleOnStage::Master && status::is_silent(node) && !has_slots(node)
    };
    observed.nodes.iter().filter(is_replaced).filter_map(pair).collect()
}

/// The node whose table alone counts while a reshard runs. Slots then change hands between the
/// replies of one poll, which the doctor would take for a lasting disagreement.
fn sole_witness(cluster: &Cluster, observed: &ObservedCluster) -> Option<NodeId> {
    let is_resharding = cluster.ring_changed_ms == cluster.now_ms
        && cluster.nodes.values().all(|node| node.first_seen_ms < cluster.now_ms)
        && observed.nodes.iter().any(|node| !node.dissent.is_empty())
        && !observed.nodes.iter().any(status::is_suspected);
    let best = cluster
        .tables()
        .max_by_key(|(.., table)| (table.time_ms, table.rows.len(), table.open.len()));
    best.filter(|_| is_resharding).map(|(id, ..)| id)
}

fn transcript(cluster: &Cluster, node: &Node, with_table: bool) -> Option<Box<str>> {
    let live = node.live.as_ref()?;
    // Tables of different times would seem to disagree. But only its own shows a node's open slots.
    let table = live.table.as_ref().filter(|_| with_table).filter(|table| {
        Some(table.time_ms) == node.answered_ms
            || !table.open.is_empty() && table.time_ms >= cluster.ring_changed_ms
    });
    let replies = [
        ("CLUSTER NODES", table.map(|table| table.text.as_str())),
        ("CLUSTER INFO", table.and(live.cluster_info.as_ref()).map(|info| info.text())),
        ("INFO", live.info.as_ref().map(|info| info.text())),
    ];
    let prompt = node.address.as_ref().or(node.reached_at.as_ref()).unwrap_or(&node.name);
    let shown =
        |(command, reply): (&str, Option<&str>)| Some(format!("{prompt}> {command}\n{}\n", reply?));
    let text: String = replies.into_iter().filter_map(shown).collect();
    (!text.is_empty()).then(|| text.as_str().into())
}
