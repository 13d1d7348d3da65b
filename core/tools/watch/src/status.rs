//! The sentences about one moment: its caption, and the things that cannot be seen.

use std::collections::BTreeMap;

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::Opinion;
use hashslot_stage::observed::{Contact, ObservedCluster, ObservedNode};
use hashslot_view::RoleOnStage;

use crate::cluster::{Cluster, NODES_MAX};
use crate::frame::{Event, EventKind};
use crate::poll::Command;

/// The time for which an event stays in the caption.
const RECENT_MS: u64 = 20_000;

pub fn answers(node: &ObservedNode) -> bool {
    matches!(node.contact, Contact::Answers | Contact::Loading)
}

pub fn is_silent(node: &ObservedNode) -> bool {
    matches!(node.contact, Contact::Silent { .. })
}

pub fn is_suspected(node: &ObservedNode) -> bool {
    node.opinions.iter().any(|(_, opinion)| *opinion != Opinion::Ok)
}

/// Whether the node has slots or a master. A new node has neither, and reports a state of `fail`.
pub fn serves(node: &ObservedNode) -> bool {
    !node.slots.is_empty() || node.role != RoleOnStage::Master
}

pub fn reports_outage(node: &ObservedNode) -> bool {
    node.is_cluster_down && serves(node)
}

pub fn names(cluster: &ObservedCluster, select: impl Fn(&ObservedNode) -> bool) -> Vec<&str> {
    cluster.nodes.iter().filter(|node| select(node)).map(|node| node.name.as_str()).collect()
}

/// Lists names in order, with `redis-9` before `redis-10`.
pub fn list(names: &[&str]) -> Arg {
    let mut names = names.to_vec();
    names.sort_by_key(|name| (name.len(), *name));
    Arg::abridged(names)
}

pub fn silent(count: usize, nodes: Arg) -> Message {
    plural!(count, "{nodes} does not answer us.", "{nodes} do not answer us.", nodes)
}

pub fn down(count: usize, nodes: Arg) -> Message {
    plural!(
        count,
        "{nodes} says that the cluster is down.",
        "{nodes} say that the cluster is down.",
        nodes
    )
}

/// The latest of the `events` up to `time_ms` if it is recent, or else the state of `cluster`.
pub fn caption(cluster: &ObservedCluster, events: &[Event], time_ms: u64) -> Message {
    if !cluster.nodes.iter().any(answers) {
        return message!("No node answers us. The picture shows the last known roles and slots.");
    }
    let is_recent =
        |event: &&Event| time_ms.checked_sub(event.time_ms).is_some_and(|age| age < RECENT_MS);
    let mut recent = events.iter().rev().filter(is_recent);
    match (recent.next(), recent.next()) {
        (Some(state), Some(cause))
            if matches!(
                (cause.kind, state.kind),
                (EventKind::NewMaster, EventKind::Up)
                    | (EventKind::Fail | EventKind::Pfail, EventKind::Down)
            ) =>
        {
            cause.text.clone().then(state.text.clone())
        }
        (Some(latest), _) => latest.text.clone(),
        (None, _) => state(cluster),
    }
}

fn state(cluster: &ObservedCluster) -> Message {
    let about = |select: fn(&ObservedNode) -> bool, text: fn(usize, Arg) -> Message| {
        let names = names(cluster, select);
        (!names.is_empty()).then(|| text(names.len(), list(&names)))
    };
    let has_gap = cluster.ring.iter().any(|arc| arc.owner.is_none());
    let is_disputed = cluster.nodes.iter().any(|node| !node.dissent.is_empty());
    let troubles = [
        about(is_silent, silent),
        about(reports_outage, down),
        about(
            |node| node.is_cluster_down && !serves(node) && node.opinions.is_empty(),
            |_, nodes| message!("No other node that answers us has met {nodes}.", nodes),
        ),
        has_gap.then(|| message!("Some slots have no owner.")),
        is_disputed.then(|| message!("The nodes disagree about the owner of some slots.")),
        about(
            |node| is_suspected(node) && !is_silent(node),
            |_, nodes| message!("At least one node suspects {nodes}.", nodes),
        ),
        about(
            |node| !node.open.is_empty(),
            |_, nodes| message!("A slot is open on {nodes}.", nodes),
        ),
    ];
    let worst = troubles.into_iter().flatten().take(2).reduce(Message::then);
    worst.unwrap_or_else(|| message!("Every slot has a master, and no node suspects another."))
}

/// One note for each command that some nodes refuse, with the reply of one of them.
pub fn notes(cluster: &Cluster) -> Vec<Message> {
    let mut refused: BTreeMap<Command, (&str, Vec<&str>)> = BTreeMap::new();
    for node in cluster.nodes.values().filter(|node| !node.is_loading()) {
        for (command, error) in &node.refusals {
            if node.live.is_some() || *command == Command::Auth {
                refused.entry(*command).or_insert((error, Vec::new())).1.push(&node.name);
            }
        }
    }
    let notes = refused.into_iter().map(|(command, (error, names))| {
        unseen(command, list(&names)).then(message!("The reply is: {error}", error))
    });
    let is_full = cluster.nodes.len() == NODES_MAX;
    let limit = is_full.then(|| message!("At most {max} nodes are shown.", max = NODES_MAX));
    notes.chain(limit).collect()
}

fn unseen(command: Command, nodes: Arg) -> Message {
    match command {
        Command::Auth => message!("We cannot log in to {nodes}.", nodes),
        Command::Info => message!(
            "Without INFO, we cannot see the keys, lag and commands a second of {nodes}.",
            nodes
        ),
        Command::ClusterNodes => message!(
            "Without CLUSTER NODES, we cannot see the opinions and open slots of {nodes}.",
            nodes
        ),
        Command::ClusterInfo => message!(
            "Without CLUSTER INFO, we cannot see whether the cluster is down for {nodes}.",
            nodes
        ),
        Command::ConfigGet => {
            message!("Without CONFIG GET, a simulated copy lacks the settings of {nodes}.", nodes)
        }
    }
}
