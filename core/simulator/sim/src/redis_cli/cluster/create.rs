//! `create`: assigns slots and replicas to empty nodes, and joins them.

use std::collections::BTreeSet;

use hashslot_base::Slot;

use super::check::{Check, check};
use super::{NodeIdx, load};
use crate::bootstrap::slots_of;
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::Address;
use crate::redis_cli::program::{Program, words};

const MASTERS_MIN: i64 = 3;

pub(super) fn run(p: &mut Program, addresses: Vec<Address>) {
    p.each(addresses, |p, address| load::empty_node(p, &address, None));
    p.then(plan);
    let question = "Can I set the above configuration? (type 'yes' to accept): ";
    match p.options.cluster.yes {
        true => p.then(apply),
        false => p.confirm(question, |p, is_accepted| {
            p.fails_silently = !is_accepted;
            if is_accepted {
                apply(p);
            }
        }),
    }
}

fn plan(p: &mut Program) {
    let (nodes, replicas) = (p.cluster.nodes.len(), p.options.cluster.replicas);
    let masters = (nodes as i64).checked_div(replicas + 1).unwrap_or(0);
    if masters < MASTERS_MIN {
        p.blame(FailedCheck::TooFewNodes);
        return p.fail_with(format!(
            "*** ERROR: Invalid configuration for cluster creation.\n*** Redis Cluster requires \
             at least 3 master nodes.\n*** This is not possible with {nodes} nodes and {replicas} \
             replicas per node.\n*** At least {} nodes are required.",
            MASTERS_MIN * (replicas + 1)
        ));
    }
    p.say(format!(">>> Performing hash slots allocation on {nodes} nodes..."));
    let masters = masters as usize;
    for master in 0..masters {
        let (first, last) = slots_of(master as u16, masters as u16).expect("it is a master");
        p.say(format!("Master[{master}] -> Slots {first} - {last}"));
        p.cluster.nodes[master].slots = (first..=last).filter_map(Slot::new).collect();
    }
    assign_replicas(p, masters, replicas as usize);
    for node in p.cluster.nodes.clone() {
        p.say(match &node.master {
            Some(master) => format!("S: {} {node}\n   replicates {master}", node.id),
            None => node.describe(""),
        });
    }
}

fn assign_replicas(p: &mut Program, masters: usize, replicas: usize) {
    let mut spare: Vec<NodeIdx> = (masters..p.cluster.nodes.len()).collect();
    if spare.is_empty() {
        return;
    }
    spare.rotate_left(1);
    let regular = (0..masters).flat_map(|master| std::iter::repeat_n(master, replicas));
    for (index, (replica, master)) in spare.into_iter().zip(regular.chain(0..masters)).enumerate() {
        if index == masters * replicas {
            p.say("Adding extra replicas...");
        }
        p.say(format!("Adding replica {} to {}", p.node(replica), p.node(master)));
        p.cluster.nodes[replica].master = Some(p.node(master).id.clone());
    }
    let ips: BTreeSet<_> = p.cluster.nodes.iter().map(|node| *node.endpoint.ip()).collect();
    if ips.len() == 1 {
        p.say(">>> Trying to optimize slaves allocation for anti-affinity");
        p.say("[WARNING] Some slaves are in the same host as their master");
    }
}

fn apply(p: &mut Program) {
    // REPLICATE fails as long as the replica does not know its master, and is repeated later.
    p.each(p.cluster.all(), configure);
    p.say(">>> Nodes configuration updated");
    p.say(">>> Assign a different config epoch to each node");
    p.each(p.cluster.all(), |p, node| {
        p.request(node, words(format!("cluster set-config-epoch {}", node + 1)), |_, _| {});
    });
    p.say(">>> Sending CLUSTER MEET messages to join the cluster");
    p.each(1..p.cluster.nodes.len(), |p, node| {
        p.require(node, format!("cluster meet {}", p.node(0).meet_arguments()));
    });
    load::wait_for_join(p);
    p.each(p.cluster.matching(|node| !node.is_master()), configure);
    load::reload(p);
    check(p, Check::Verbose);
}

/// Gives a node its slots or its master. Errors are ignored.
fn configure(p: &mut Program, index: NodeIdx) {
    let node = p.node(index);
    let command = match &node.master {
        Some(master) => format!("CLUSTER REPLICATE {master}"),
        None if node.slots.is_empty() => return,
        None => {
            let slots: Vec<String> = node.slots.iter().map(|slot| slot.to_string()).collect();
            format!("CLUSTER ADDSLOTS {}", slots.join(" "))
        }
    };
    p.request(index, words(command), |_, _| {});
}
