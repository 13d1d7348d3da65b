//! The identity of shards. Redis 7.0 has no shard id, so it is derived from the run: a node that
//! becomes a replica joins its master's shard, and stays in it when it is promoted.

use std::collections::BTreeMap;

use super::Context;
use super::journal::Journal;
use crate::ports::is_stranger;
use crate::{RoleOnStage, Stage};

/// Returns each node's port with its shard's name (the port of the shard's first master).
pub(super) fn of(context: &Context, journal: &Journal) -> Vec<(u16, u16)> {
    let setup = context.world.setup();
    let founded = setup.masters.saturating_mul(setup.replicas.saturating_add(1));
    let at_start = |port: u16| match port.checked_sub(setup.first_port) {
        Some(index) if index < founded => setup.first_port + index % setup.masters,
        _ => port,
    };
    let mut shards: BTreeMap<u16, u16> = BTreeMap::new();
    let shard = |shards: &BTreeMap<u16, u16>, port| *shards.get(&port).unwrap_or(&at_start(port));
    let past =
        journal.master_changes.iter().take_while(|change| change.position < context.history.until);
    for adoption in past {
        let pair = context.port_of(adoption.replica).zip(context.ports.get(adoption.master));
        if let Some((replica, master)) = pair {
            shards.insert(replica, shard(&shards, master));
        }
    }
    // A node that was reset has left its shard.
    let strangers = context.world.servers().filter(|(.., server)| is_stranger(&server.node));
    shards.extend(strangers.map(|(_, port, _)| (port.number(), port.number())));

    // Split shards that have two slot owners: one of them was reset and now leads a new shard.
    let mut owners: Vec<u16> = context.stage.ring.iter().filter_map(|arc| arc.owner).collect();
    owners.sort();
    owners.dedup();
    let mut owned: Vec<u16> = Vec::new();
    for owner in owners {
        if owned.contains(&shard(&shards, owner)) {
            shards.insert(owner, owner);
        }
        owned.push(shard(&shards, owner));
    }
    let nodes = context.stage.nodes.iter();
    nodes.map(|node| (node.port, shard(&shards, root(context.stage, node.port)))).collect()
}

/// Returns the master at the top of a node's replication chain.
fn root(stage: &Stage, mut port: u16) -> u16 {
    // Two nodes can briefly replicate each other, so the walk is bounded.
    for _ in 0..4 {
        let found = stage.nodes.binary_search_by_key(&port, |node| node.port).ok();
        match found.map(|index| stage.nodes[index].role) {
            Some(RoleOnStage::Replica { of: Some(master) }) => port = master,
            _ => break,
        }
    }
    port
}
