//! The input of the stage, from the knowledge that is still current.
//!
//! The tables of a large cluster are read in turn. An older table counts only on those points on
//! which no change has been seen since.

use hashslot_base::{NodeId, SimDuration};
use hashslot_node::Opinion;
use hashslot_stage::observed::{Contact, ObservedCluster, ObservedLink, ObservedNode, Promotion};
use hashslot_view::scene::OpenSlot;
use hashslot_view::{RoleOnStage, SlotArc};

use crate::cluster::Cluster;
use crate::info::Info;
use crate::node::Node;
use crate::poll::Command;
use crate::ring;
use crate::table::Table;

/// The time that the poller gets to reach a new node, before that counts as silent.
const PENDING_MS: u64 = 2_000;

pub fn project(cluster: &Cluster) -> ObservedCluster {
    let mut nodes: Vec<ObservedNode> =
        cluster.nodes.iter().map(|(id, node)| observed(cluster, *id, node)).collect();
    nodes.sort_by_key(|node| node.port);
    ObservedCluster { nodes, ring: cluster.ring.clone() }
}

fn observed(cluster: &Cluster, id: NodeId, node: &Node) -> ObservedNode {
    let master = cluster.master_of(node);
    let is_replica = node.row.as_ref().is_some_and(|row| row.is_replica);
    let table = node.table().filter(|table| table.time_ms >= cluster.ring_changed_ms);
    let open = table.iter().flat_map(|table| &table.open).map(|&(slot, is_importing, peer)| {
        OpenSlot { slot, is_importing, peer: peer.and_then(|peer| cluster.port(peer)) }
    });
    ObservedNode {
        port: node.port,
        name: node.name.clone(),
        alias: node.lesson_port.map(|port| port.to_string()).filter(|port| *port != node.name),
        address: node.address.as_ref().or(node.reached_at.as_ref()).cloned().unwrap_or_default(),
        shard: node.shard.unwrap_or_default(),
        role: match is_replica {
            true => RoleOnStage::Replica { of: master.map(|master| master.port) },
            false => RoleOnStage::Master,
        },
        contact: contact(cluster, node),
        slots: node.row.as_ref().map(|row| row.slots.clone()).unwrap_or_default(),
        keys: node.info().map(Info::keys),
        commands_per_second: node.live.as_ref().and_then(|live| live.commands_per_second),
        link: node.info().filter(|_| is_replica).and_then(|info| {
            link(info, master.filter(|master| master.answered_ms == node.answered_ms))
        }),
        is_cluster_down: table.is_some() && node.is_cluster_down() == Some(true),
        open: open.collect(),
        opinions: opinions(cluster, id, node),
        dissent: table.map(|table| dissent(cluster, table)).unwrap_or_default(),
        promotion: node
            .promotion
            .map(|(at_ms, epoch)| Promotion { ago: age(cluster, at_ms), epoch }),
    }
}

fn age(cluster: &Cluster, time_ms: u64) -> SimDuration {
    SimDuration::from_millis(cluster.now_ms - time_ms)
}

fn contact(cluster: &Cluster, node: &Node) -> Contact {
    if node.is_loading() {
        Contact::Loading
    } else if node.live.is_some() {
        Contact::Answers
    } else if node.refusals.contains_key(&Command::Auth) {
        Contact::Refuses
    } else if node.answered_ms.is_none() && cluster.now_ms - node.first_seen_ms < PENDING_MS {
        Contact::Pending
    } else {
        Contact::Silent { last_answer: node.answered_ms.map(|time_ms| age(cluster, time_ms)) }
    }
}

fn link(info: &Info, master: Option<&Node>) -> Option<ObservedLink> {
    let lag = || {
        // The offsets of different replication histories cannot be compared.
        let master =
            master?.info().filter(|of| of.get("master_replid") == info.get("master_replid"))?;
        Some(master.number("master_repl_offset")?.saturating_sub(info.number("slave_repl_offset")?))
    };
    Some(match info.get("master_link_status")? {
        "up" => ObservedLink::Up { lag_bytes: lag() },
        _ if info.get("master_sync_in_progress") == Some("1") => ObservedLink::Syncing,
        _ => ObservedLink::Down,
    })
}

fn opinions(cluster: &Cluster, id: NodeId, node: &Node) -> Vec<(u16, Opinion)> {
    let current = cluster.tables().filter(|(by, ..)| *by != id).filter_map(|(_, peer, table)| {
        let opinion = table.rows.get(&id)?.opinion;
        let holds = |(time_ms, latest)| table.time_ms >= time_ms || opinion == latest;
        node.last_verdict.is_none_or(holds).then_some((peer.port, opinion))
    });
    let mut opinions: Vec<_> = current.collect();
    opinions.sort_by_key(|(port, _)| *port);
    opinions
}

fn dissent(cluster: &Cluster, table: &Table) -> Vec<SlotArc> {
    let rows = table.rows.iter().filter_map(|(id, row)| Some((row, cluster.port(*id)?)));
    let claims = rows.flat_map(|(row, port)| row.slots.iter().map(move |range| (*range, (), port)));
    let own = ring::resolve(claims);
    // A node that knows no owner at all has not joined yet, and disputes nothing.
    if own.iter().all(|arc| arc.owner.is_none()) {
        return Vec::new();
    }
    ring::differences(&cluster.ring, &own).into_iter().map(|(arc, _)| arc).collect()
}
