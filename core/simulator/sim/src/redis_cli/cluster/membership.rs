//! `add-node` and `del-node`.

use hashslot_store::Reply;

use super::check::{Check, check};
use super::request::items;
use super::{NodeIdx, load};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::Address;
use crate::redis_cli::program::{Program, words};

pub(super) fn add_node(p: &mut Program, new: Address, existing: &Address) {
    p.say(format!(">>> Adding node {new} to cluster {existing}"));
    load::cluster(p, existing);
    check(p, Check::Verbose);
    p.then(move |p| {
        if p.cluster.is_unsound {
            return p.fail();
        }
        let master = match (p.options.cluster.slave, p.options.cluster.master_id.clone()) {
            (false, _) => None,
            (true, Some(id)) => match p.cluster.find(&id) {
                None => {
                    let line = format!("[ERR] No such master ID {id}");
                    return p.refuse(FailedCheck::UnknownId(id), line);
                }
                found => found,
            },
            (true, None) => p.cluster.least_replicated().inspect(|&master| {
                p.say(format!("Automatically selected master {}", p.node(master)));
            }),
        };
        let node = p.cluster.nodes.len();
        load::empty_node(p, &new, Some(format!("[ERR] Sorry, can't connect to node {new}")));
        p.then(move |p| join(p, node, master));
    });
}

fn join(p: &mut Program, node: NodeIdx, master: Option<NodeIdx>) {
    if master.is_none() {
        copy_functions(p, node);
    }
    p.say(format!(">>> Send CLUSTER MEET to node {} to make it join the cluster.", p.node(node)));
    p.require(node, format!("CLUSTER MEET {}", p.node(0).meet_arguments()));
    if let Some(master) = master {
        load::wait_for_join(p);
        p.say(format!(">>> Configure node as replica of {}.", p.node(master)));
        p.require(node, format!("CLUSTER REPLICATE {}", p.node(master).id));
    }
    p.say("[OK] New node added correctly.");
}

fn copy_functions(p: &mut Program, node: NodeIdx) {
    let described = |error: Option<String>| error.unwrap_or_else(|| "NULL reply".to_owned());
    p.say(">>> Getting functions from cluster");
    p.request(0, words("FUNCTION DUMP"), move |p, result| {
        let Ok(Reply::Bulk(dump)) = result else {
            return p.say(format!(
                ">>> Failed retrieving Functions from the cluster, skip this step as Redis \
                 version do not support function command (error = '{}')",
                described(result.err().flatten())
            ));
        };
        let name = p.node(node).to_string();
        p.say(format!(">>> Send FUNCTION LIST to {name} to verify there is no functions in it"));
        p.request(node, words("FUNCTION LIST"), move |p, result| match result {
            Ok(list) if items(&list).is_empty() => {}
            Ok(_) => p.refuse(
                FailedCheck::HasFunctions(p.node(node).endpoint),
                ">>> New node already contains functions and can not be added to the cluster. Use \
                 FUNCTION FLUSH and try again.",
            ),
            Err(error) => {
                p.fail_with(format!(">>> Failed on CLUSTER LIST (error = '{}')", described(error)));
            }
        });
        p.say(format!(">>> Send FUNCTION RESTORE to {name}"));
        p.request(node, [words("FUNCTION RESTORE"), vec![dump]].concat(), move |p, result| {
            if let Err(error) = result {
                p.fail_with(format!(
                    ">>> Failed loading functions to the new node (error = '{}')",
                    described(error)
                ));
            }
        });
    });
}

pub(super) fn del_node(p: &mut Program, existing: &Address, id: String) {
    p.say(format!(">>> Removing node {id} from cluster {existing}"));
    load::cluster(p, existing);
    p.then(move |p| match p.cluster.find(&id) {
        None => p.refuse(FailedCheck::UnknownId(id.clone()), format!("[ERR] No such node ID {id}")),
        Some(node) if !p.node(node).slots.is_empty() => p.refuse(
            FailedCheck::HasSlots(p.node(node).endpoint),
            format!("[ERR] Node {} is not empty! Reshard data away and try again.", p.node(node)),
        ),
        Some(node) => remove(p, node),
    });
}

fn remove(p: &mut Program, leaving: NodeIdx) {
    p.say(">>> Sending CLUSTER FORGET messages to the cluster...");
    p.each(p.cluster.all().into_iter().filter(|&node| node != leaving), move |p, node| {
        let id = p.node(leaving).id.clone();
        let is_orphan = p.node(node).master.as_ref() == Some(&id);
        if let Some(master) = p.cluster.least_replicated().filter(|_| is_orphan) {
            p.say(format!(">>> {} as replica of {}", p.node(node), p.node(master)));
            p.require(node, format!("CLUSTER REPLICATE {}", p.node(master).id));
        }
        p.require(node, format!("CLUSTER FORGET {id}"));
    });
    p.say(">>> Sending CLUSTER RESET SOFT to the deleted node.");
    p.require(leaving, "CLUSTER RESET SOFT");
}
