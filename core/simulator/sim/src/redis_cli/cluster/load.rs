//! Connecting to nodes, reading their state, and waiting until they agree.

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_base::SimDuration;

use super::request::text;
use super::{Node, NodeIdx};
use crate::client::Endpoint;
use crate::cluster_nodes::Entry;
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::Address;
use crate::redis_cli::program::{Program, Then, words};

const POLL: SimDuration = SimDuration::from_secs(1);
/// The number of polls after which unreachable nodes are named, in a small cluster.
const POLLS_BEFORE_WARNING: usize = 20;

/// Loads the cluster of the node at `seed`, in place of what was known.
pub(super) fn cluster(p: &mut Program, seed: &Address) {
    let seed = Node::at(seed, p.endpoint_of(seed));
    p.then(move |p| {
        p.cluster.nodes = vec![seed.clone()];
        connect(p, 0);
        reload(p);
    });
}

/// Loads the cluster again through the first node, which is connected.
pub(super) fn reload(p: &mut Program) {
    p.then(|p| {
        p.cluster.nodes.truncate(1);
        require_cluster_mode(p, 0);
        read_table(p, 0, |p, table| {
            let peers = table.lines().filter_map(Node::parse).filter(|node| !node.is_myself);
            let mut peers: Vec<Node> = peers.collect();
            if p.reverses_peers {
                peers.reverse();
            }
            p.each(peers, load_peer);
        });
        p.then(count_replicas);
    });
}

/// Appends a node that must be in cluster mode, know no other node and have no keys. A refused
/// connection also prints `refusal`.
pub(super) fn empty_node(p: &mut Program, address: &Address, refusal: Option<String>) {
    let node = p.cluster.nodes.len();
    p.cluster.nodes.push(Node::at(address, p.endpoint_of(address)));
    p.attempt(
        move |p| connect(p, node),
        move |p, is_connected| {
            if !is_connected {
                refusal.iter().for_each(|line| p.say(line));
                p.fail();
            }
        },
    );
    require_cluster_mode(p, node);
    read_table(p, node, |_, _| {});
    let not_empty = "is not empty. Either the node already knows other nodes (check with CLUSTER \
                     NODES) or contains some key in database 0.";
    let has_no_keys = |info: &str| !info.contains("db0:");
    require_info(p, node, "INFO", has_no_keys, (FailedCheck::HasKeys, not_empty));
    let is_alone = |info: &str| info.lines().any(|line| line == "cluster_known_nodes:1");
    require_info(p, node, "CLUSTER INFO", is_alone, (FailedCheck::KnowsOthers, not_empty));
}

fn connect(p: &mut Program, node: NodeIdx) {
    p.connect(p.node(node).endpoint, p.node(node).to_string());
    if let Some(args) = p.options.auth_command() {
        p.query(node, args, |_, _| {});
    }
}

fn require_cluster_mode(p: &mut Program, node: NodeIdx) {
    let is_enabled = |info: &str| info.contains("cluster_enabled:1");
    let complaint = "is not configured as a cluster node.";
    require_info(p, node, "INFO", is_enabled, (FailedCheck::NotInClusterMode, complaint));
}

/// Fails with `complaint`, or the node's error, unless the reply to `command` passes `is_good`.
fn require_info(
    p: &mut Program,
    node: NodeIdx,
    command: &str,
    is_good: fn(&str) -> bool,
    (check, complaint): (fn(Endpoint) -> FailedCheck, &'static str),
) {
    p.request(node, words(command), move |p, result| {
        if !result.as_ref().is_ok_and(|reply| is_good(&text(reply))) {
            if result.is_ok() {
                p.blame(check(p.node(node).endpoint));
            }
            let error = result.err().flatten();
            let complaint = error.as_deref().unwrap_or(complaint);
            p.fail_with(format!("[ERR] Node {} {complaint}", p.node(node)));
        }
    });
}

/// Updates a node from its own line of CLUSTER NODES, and passes on the whole table.
fn read_table(p: &mut Program, node: NodeIdx, then: impl Then<String>) {
    p.query(node, words("CLUSTER NODES"), move |p, reply| {
        let table = text(&reply);
        update(p, node, &table);
        then(p, table);
    });
}

fn update(p: &mut Program, node: NodeIdx, table: &str) {
    let is_own = |line: &&str| Entry::parse(line).is_some_and(|entry| entry.has("myself"));
    if let Some(own) = table.lines().find(is_own).and_then(Node::parse) {
        p.cluster.nodes[node].update(own);
    }
}

/// Appends a peer, unless it does not answer or the first node has flagged it.
fn load_peer(p: &mut Program, peer: Node) {
    let (node, has_address) = (p.cluster.nodes.len(), peer.address.port != 0);
    let is_flagged = peer.has_flag("fail") || peer.has_flag("noaddr");
    p.cluster.nodes.push(peer);
    let load = move |p: &mut Program| {
        if !has_address {
            return p.fail();
        }
        connect(p, node);
        p.request(node, words("CLUSTER NODES"), move |p, result| match result {
            Ok(table) => update(p, node, &text(&table)),
            Err(_) => p.fail_with(format!("[ERR] Unable to load info for node {}", p.node(node))),
        });
    };
    p.attempt(load, move |p, is_loaded| {
        if !is_loaded || is_flagged {
            let was_master = p.cluster.nodes.pop().is_some_and(|peer| peer.is_master());
            p.cluster.unreachable_masters += usize::from(was_master);
        }
    });
}

fn count_replicas(p: &mut Program) {
    for replica in p.cluster.all() {
        let Some(id) = p.node(replica).master.clone() else { continue };
        match p.cluster.find(&id) {
            Some(master) => p.cluster.nodes[master].replicas += 1,
            None => p.say(format!(
                "*** WARNING: {} claims to be slave of unknown node ID {id}.",
                p.node(replica)
            )),
        }
    }
}

/// Tells `then` whether all nodes name the same owner for every slot.
pub(super) fn agree(p: &mut Program, then: impl Then<bool>) {
    match p.cluster.nodes.len() {
        0 | 1 => p.then(move |p| then(p, true)),
        _ => agree_from(p, 0, None, Arc::new(then)),
    }
}

/// Asks the nodes from `node` on, up to the first whose owners differ from `known`.
fn agree_from(p: &mut Program, node: NodeIdx, known: Option<Arc<str>>, then: Arc<dyn Then<bool>>) {
    if node == p.cluster.nodes.len() {
        return then(p, true);
    }
    p.request(node, words("CLUSTER NODES"), move |p, result| {
        let own = result.map(|table| owners(&text(&table))).unwrap_or_default();
        match own.is_empty() || known.as_ref().is_some_and(|known| **known != own) {
            true => then(p, false),
            false => agree_from(p, node + 1, Some(own.into()), then.clone()),
        }
    });
}

/// Reduces a table to the owners of slots, in a form that does not depend on its order.
fn owners(table: &str) -> String {
    let owner = |line: &str| {
        let Entry { id, slots, .. } = Entry::parse(line)?;
        let slots: Vec<String> = slots.iter().map(ToString::to_string).collect();
        (!slots.is_empty()).then(|| format!("{id} {}\n", slots.join(" ")))
    };
    let mut owners: Vec<String> = table.lines().filter_map(owner).collect();
    owners.sort();
    owners.concat()
}

/// Polls once a second until all nodes agree.
pub(super) fn wait_for_join(p: &mut Program) {
    p.sleep(POLL);
    p.say("Waiting for the cluster to join");
    p.then(|p| poll(p, 0));
}

fn poll(p: &mut Program, polls: usize) {
    agree(p, move |p, is_agreed| {
        if is_agreed {
            return p.say("");
        }
        p.print(".");
        p.sleep(POLL);
        let is_overdue = polls >= POLLS_BEFORE_WARNING + p.cluster.nodes.len() * 15 / 100;
        if is_overdue {
            p.attempt(warn_of_unreachable, |_, _| {});
        }
        p.then(move |p| poll(p, if is_overdue { 0 } else { polls + 1 }));
    });
}

fn warn_of_unreachable(p: &mut Program) {
    p.query_each(p.cluster.all(), "CLUSTER NODES", |p, tables| {
        let mut unreachable: BTreeMap<(u32, String), Vec<String>> = BTreeMap::new();
        for (from, table) in tables {
            for peer in text(&table).lines().filter_map(Node::parse) {
                if !peer.is_myself && (!peer.is_connected || peer.has_flag("handshake")) {
                    let place = (peer.bus_port, peer.address.host);
                    unreachable.entry(place).or_default().push(p.node(from).to_string());
                }
            }
        }
        if !unreachable.is_empty() {
            p.say(format!("\nWarning: {} node(s) may be unreachable", unreachable.len()));
        }
        for ((port, host), from) in unreachable {
            p.say(format!(" - The port {port} of node {host} may be unreachable from:"));
            from.iter().for_each(|node| p.say(format!("   {node}")));
            p.say(
                "Cluster bus ports must be reachable by every node.\nRemember that cluster bus \
                 ports are different from standard instance ports.",
            );
        }
    });
}
