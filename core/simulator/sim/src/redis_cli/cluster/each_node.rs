//! `call` and `set-timeout`, which send the same commands to every node.

use bytes::Bytes;
use hashslot_store::{PrintForm, print_reply};

use super::{NodeIdx, load};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::Address;
use crate::redis_cli::program::{Program, words};

const TIMEOUT_MIN_MS: i64 = 100;

pub(super) fn call(p: &mut Program, seed: &Address, args: Vec<Bytes>) {
    load::cluster(p, seed);
    p.say(format!(">>> Calling {}", String::from_utf8_lossy(&args.join(&b' '))));
    p.then(move |p| {
        let options = &p.options.cluster;
        let nodes = p.cluster.matching(|node| match node.is_master() {
            true => !options.only_replicas,
            false => !options.only_masters,
        });
        for node in nodes {
            p.call(p.node(node).endpoint, args.clone(), move |p, reply| {
                let text = reply.map(|reply| print_reply(&reply, PrintForm::Raw));
                p.say(format!("{}: {}", p.node(node), text.as_deref().unwrap_or("Failed!")));
            });
        }
    });
}

pub(super) fn set_timeout(p: &mut Program, seed: &Address, millis: i64) {
    if millis < TIMEOUT_MIN_MS {
        p.blame(FailedCheck::TimeoutTooShort);
        return p.fail_with("Setting a node timeout of less than 100 milliseconds is a bad idea.");
    }
    load::cluster(p, seed);
    p.say(">>> Reconfiguring node timeout in every cluster node...");
    p.then(move |p| set_from(p, 0, millis, 0));
}

/// Configures the nodes from `node` on. `failed` counts the earlier ones that gave an error.
fn set_from(p: &mut Program, node: NodeIdx, millis: i64, failed: usize) {
    if node == p.cluster.nodes.len() {
        return p.say(format!(">>> New node timeout set. {} OK, {failed} ERR.", node - failed));
    }
    let configure = move |p: &mut Program| {
        for command in [&format!("CONFIG SET cluster-node-timeout {millis}"), "CONFIG REWRITE"] {
            p.request(node, words(command), move |p, result| {
                if let Err(error) = result {
                    let error = error.unwrap_or_default();
                    p.fail_with(format!("ERR setting node-timeout for {}: {error}", p.node(node)));
                }
            });
        }
        p.say(format!("*** New timeout set for {}", p.node(node)));
    };
    p.attempt(configure, move |p, is_set| {
        set_from(p, node + 1, millis, failed + usize::from(!is_set));
    });
}
