//! Requests to a node, with the error handling that the subcommands share.

use std::fmt::Display;
use std::sync::Arc;

use bytes::Bytes;
use hashslot_base::Slot;
use hashslot_store::Reply;

use super::{Node, NodeIdx};
use crate::redis_cli::program::{Program, Then, words};

impl Program {
    pub(super) fn node(&self, index: NodeIdx) -> &Node {
        &self.cluster.nodes[index]
    }

    /// Sends a command. `then` gets the reply, or the error; that is `None` for a lost connection.
    pub(super) fn request(
        &mut self,
        node: NodeIdx,
        args: Vec<Bytes>,
        then: impl Then<Result<Reply, Option<String>>>,
    ) {
        self.call(self.node(node).endpoint, args, move |p, reply| match reply {
            Some(Reply::Error(error)) => then(p, Err(Some(error))),
            reply => then(p, reply.ok_or(None)),
        });
    }

    /// Sends a command and passes on its reply. An error is printed, and is a failure.
    pub(super) fn query(&mut self, node: NodeIdx, args: Vec<Bytes>, then: impl Then<Reply>) {
        self.request(node, args, move |p, result| match result {
            Ok(reply) => then(p, reply),
            Err(error) => {
                p.report(node, error.as_deref());
                p.fail();
            }
        });
    }

    /// Sends a command that must succeed.
    pub(super) fn require(&mut self, node: NodeIdx, command: impl Display) {
        self.query(node, words(command), |_, _| {});
    }

    /// Sends the same command to each node, and passes on the replies in that order.
    pub(super) fn query_each(
        &mut self,
        nodes: Vec<NodeIdx>,
        command: impl Display,
        then: impl Then<Vec<(NodeIdx, Reply)>>,
    ) {
        self.query_rest(nodes.into(), words(command), Vec::new(), Arc::new(then));
    }

    fn query_rest(
        &mut self,
        nodes: Arc<[NodeIdx]>,
        args: Vec<Bytes>,
        replies: Vec<(NodeIdx, Reply)>,
        then: Arc<dyn Then<Vec<(NodeIdx, Reply)>>>,
    ) {
        let Some(&node) = nodes.get(replies.len()) else {
            return self.then(move |p| then(p, replies.clone()));
        };
        self.query(node, args.clone(), move |p, reply| {
            let replies = replies.iter().cloned().chain([(node, reply)]).collect();
            p.query_rest(nodes.clone(), args.clone(), replies, then.clone());
        });
    }

    /// Counts the keys that each node has in `slot`.
    pub(super) fn count_keys(
        &mut self,
        nodes: Vec<NodeIdx>,
        slot: Slot,
        then: impl Then<Vec<(NodeIdx, i64)>>,
    ) {
        self.query_each(nodes, format!("CLUSTER COUNTKEYSINSLOT {slot}"), move |p, replies| {
            then(p, replies.iter().map(|(node, reply)| (*node, integer(reply))).collect());
        });
    }

    /// Passes on the ID of the owner of `slot`, as `node` knows it.
    pub(super) fn ask_owner(&mut self, node: NodeIdx, slot: Slot, then: impl Then<Option<String>>) {
        self.query(node, words("CLUSTER SLOTS"), move |p, reply| {
            let owner = items(&reply).iter().find_map(|range| match items(range) {
                [first, last, master, ..] => {
                    let has_slot = (integer(first)..=integer(last)).contains(&slot.number().into());
                    items(master).get(2).filter(|_| has_slot).map(text)
                }
                _ => None,
            });
            then(p, owner.filter(|id| p.cluster.find(id).is_some()));
        });
    }

    /// Prints a node's error reply, if there is one.
    pub(super) fn report(&mut self, node: NodeIdx, error: Option<&str>) {
        if let Some(error) = error {
            self.say(format!("Node {} replied with error:\n{error}", self.node(node)));
        }
    }
}

/// Returns the text of a string reply; empty for any other.
pub(super) fn text(reply: &Reply) -> String {
    match reply {
        Reply::Bulk(text) | Reply::Verbatim { text, .. } => String::from_utf8_lossy(text).into(),
        Reply::Simple(text) => text.to_string(),
        _ => String::new(),
    }
}

/// Returns the value of an integer reply; 0 for any other.
pub(super) fn integer(reply: &Reply) -> i64 {
    if let Reply::Integer(value) = reply { *value } else { 0 }
}

/// Returns the elements of an array reply; none for any other.
pub(super) fn items(reply: &Reply) -> &[Reply] {
    if let Reply::Array(items) = reply { items } else { &[] }
}
