//! Sentences about the real cluster.
//!
//! A sentence of Why keeps its key, and gets real names. Where Why knows more than a table shows,
//! such as that a process has ended, the text here says only what the table shows.

use hashslot_base::SlotSet;
use hashslot_message::{Sentence, compat as english};

use super::{Draft, field, nodes_in};
use crate::case::Case;
use crate::nodes::client_port;
use crate::report::{Certainty, Statement};

/// The fields whose values are ports of the copy.
const NODE_FIELDS: [&str; 5] = ["node", "peer", "missing", "source", "target"];
/// The most names or ranges in a list.
const LISTED_MAX: usize = 5;

/// The templates that replace or add to those of Why.
const TEMPLATES: &[(&str, &str)] = &[
    (
        "action-cover",
        "Let redis-cli give each slot without an owner to the master with its keys. The line stops \
         if a slot is open, because fix can then lose keys.",
    ),
    (
        "action-finish-move",
        "Finish the move of {slots}: first move the remaining keys, then change the owner. Do not \
         use redis-cli --cluster fix, which can lose these keys on Redis 8.8 and Valkey.",
    ),
    (
        "action-migrate-errors",
        "If MIGRATE fails, the owner stays the same. After NOAUTH, add AUTH and the password \
         before KEYS. After BUSYKEY, both nodes have a key: compare the values. REPLACE before \
         KEYS keeps that of the source.",
    ),
    ("action-more-moves", "This leaves {rest}, so diagnose again afterwards."),
    ("action-restart", "Start {node} again. If a process still runs, repair its network."),
    ("action-resume", "Start {node} again. If a process still runs, repair its network."),
    (
        "advice-both-ends",
        "When all masters answer, diagnose again with CLUSTER NODES of each. Bring all keys of the \
         slot to one master with MIGRATE before you change the owner. Do not use redis-cli \
         --cluster fix or SETSLOT STABLE: both can lose keys.",
    ),
    (
        "advice-create",
        "For a new cluster, use redis-cli --cluster create. It also assigns the slots.",
    ),
    (
        "advice-fix",
        "If every master answers and no slot is open, redis-cli --cluster fix can give these slots \
         an owner. With an open slot it can lose keys: then use CLUSTER ADDSLOTS on the master \
         that has their keys.",
    ),
    (
        "advice-forget",
        "If {peer} is gone for good, send CLUSTER FORGET with its id to every other node.",
    ),
    (
        "advice-handshake",
        "If the handshake comes back, some node still lists this address. Find its id in the table \
         of that node, and send CLUSTER FORGET there.",
    ),
    (
        "advice-loopback-listed",
        "Put the machine's address first in bind, or set cluster-announce-ip.",
    ),
    (
        "advice-move-first",
        "Finish the move of the open slot before you send CLUSTER FORGET for {peer}. That command \
         closes the slot, and clients would not find the keys that have moved.",
    ),
    ("advice-rest", "When all slots are served again, also bring back {node}."),
    (
        "advice-separate",
        "Add an empty node with redis-cli --cluster add-node. Never let two clusters with data \
         meet: one of them loses its keys.",
    ),
    (
        "obstacle-address-dropped",
        "{node} found another node at the old address of {peer}, and dropped this address. {moved}",
    ),
    (
        "obstacle-closed",
        "{node} cannot connect to the bus of {peer}: a firewall closes the port, or {peer} \
         announces a wrong one.",
    ),
    (
        "obstacle-cut",
        "Messages between {node} and {peer} do not arrive. The network is cut, a firewall closes \
         the bus port, or the nodes have new addresses.",
    ),
    ("obstacle-firewall", "A firewall closes the port, or the node announces a wrong one."),
    (
        "obstacle-gossip",
        "Some nodes still list {peer}. Their gossip makes {node} try this address again and \
         again.",
    ),
    (
        "obstacle-importing",
        "{peer} has taken over in the middle of a move. {node} is importing the slot, so it \
         ignores the new owner. Clients do not find the keys that have moved.",
    ),
    (
        "obstacle-no-answer",
        "The process of {peer} is not running, or the network does not reach it.",
    ),
    (
        "obstacle-no-election",
        "The table does not show why {node} has not replaced {peer}. Often its data counts as too \
         old (cluster-replica-validity-factor). The election may also still be running.",
    ),
    ("obstacle-no-node-at", "No node answers on the bus port of {names}."),
    ("obstacle-old-address", "{node} looks for {peer} at {old}. {moved}"),
    (
        "obstacle-slot-open",
        "A reshard was interrupted, unless it is still running. Nodes do not finish or cancel a \
         move by themselves.",
    ),
    ("outlook-heals", "This may end by itself. In the copy, it ends after {span}."),
    ("problem-absent", "{node} does not answer. It has no slots of its own."),
    ("problem-handshake", "{node} tries to meet {names}, but gets no answer to its handshake."),
    (
        "problem-loopback-listed",
        "The table has a loopback address for {node}. Clients on other machines cannot use it.",
    ),
    ("problem-master-ended", "Nobody serves {slots}: the master {peer} does not answer."),
    (
        "problem-master-new-id",
        "Nobody serves {slots}: {peer} is still the owner, but a node with another id answers at \
         its address.",
    ),
    ("problem-master-silent", "Nobody serves {slots}: the master {peer} does not answer."),
    ("problem-master-unreachable", "{node} counts {peer}, the master of {slots}, as failed."),
    (
        "problem-old-id",
        "{node} still lists the old id of {peer}. A node with another id has answered at its \
         address.",
    ),
    (
        "problem-own-master",
        "{node} has taken the old address of its master {peer}, so it copies nothing.",
    ),
    ("problem-peer-unreachable", "{node} cannot reach {peer}."),
    ("problem-port-closed", "{node} answers, but no other node can connect to its bus port."),
    (
        "problem-separate",
        "{node} and {names} are not in one cluster: their tables have no node in common.",
    ),
    ("problem-superseded", "{node} and {peer} both claim {slots}. {peer} has the newer claim."),
    ("remedy-fails-on", "Under the rules of {servers}, these steps did not heal the copy."),
    ("remedy-loses-on", "Under the rules of {servers}, the copy lost keys of an open slot."),
];

/// The lesson for each key; that of a cause goes before that of a problem.
const LESSONS: [(&str, &str); 22] = [
    ("obstacle-importing", "open-slots"),
    ("obstacle-old-address", "new-addresses"),
    ("obstacle-address-dropped", "new-addresses"),
    ("obstacle-never-linked", "troubleshooting"),
    ("obstacle-cut", "split-brain"),
    ("problem-absent", "failure-detection"),
    ("problem-alone", "create-a-cluster"),
    ("problem-disowned", "moving-slots"),
    ("problem-handshake", "gossip"),
    ("problem-loopback-listed", "from-outside"),
    ("problem-master-ended", "a-master-dies"),
    ("problem-master-new-id", "restart-and-persistence"),
    ("problem-master-silent", "a-master-dies"),
    ("problem-minority", "failure-detection"),
    ("problem-old-id", "restart-and-persistence"),
    ("problem-separate", "create-a-cluster"),
    ("problem-slot-open", "open-slots"),
    ("problem-superseded", "split-brain"),
    ("problem-unassigned", "hash-slots"),
    ("survival-loses-data", "machines-and-zones"),
    ("survival-no-replica", "replication"),
    ("survival-stops", "machines-and-zones"),
];

/// States the problem of a draft, with its slots as ranges.
pub fn problem(case: &Case, draft: &Draft) -> Statement {
    let mut sentence = draft.problem.clone();
    sentence.fields.retain(|(name, _)| name != "slots");
    let mut statement = statement(case, &sentence.with("slots", slot_list(&draft.slots)));
    if !draft.others.is_empty() {
        statement.text += &format!(" The same is true for {}.", names(case, &draft.others));
    }
    if draft.problem.key == "problem-slot-open" && draft.slots.len() > 1 {
        statement.text += &format!(" In all, {} are open.", slot_list(&draft.slots));
    }
    statement
}

/// Renders a sentence with real names.
pub fn statement(case: &Case, sentence: &Sentence) -> Statement {
    let key = sentence.key.as_str();
    let own = TEMPLATES.iter().find(|(known, _)| *known == key).map(|(_, template)| *template);
    let mut parts = own.or_else(|| english::template(key)).unwrap_or(key).split('{');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for (name, rest) in parts.filter_map(|part| part.split_once('}')) {
        text += &value(case, sentence, name);
        text += rest;
    }
    Statement { kind: key.to_owned(), text }
}

pub fn lesson(draft: &Draft) -> &'static str {
    let is_about =
        |key: &str| draft.problem.key == key || draft.cause.iter().any(|it| it.key == key);
    let found = LESSONS.iter().find(|(key, _)| is_about(key));
    found.map_or("troubleshooting", |(_, lesson)| lesson)
}

/// Formats slots as ranges: `slot 5061`, or `slots 0-99 and 200`.
pub fn slot_list(slots: &SlotSet) -> String {
    let ranges = listed(slots.ranges().iter().map(ToString::to_string).collect());
    format!("{} {ranges}", if slots.len() == 1 { "slot" } else { "slots" })
}

pub fn names(case: &Case, nodes: &[usize]) -> String {
    listed(nodes.iter().map(|&node| case.names[node].clone()).collect())
}

/// Joins items as `a, b and c`. A long list ends with a count.
pub fn listed(mut items: Vec<String>) -> String {
    if items.len() > LISTED_MAX + 1 {
        let rest = items.split_off(LISTED_MAX).len();
        items.push(format!("{rest} more"));
    }
    match items.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
        None => String::new(),
    }
}

fn value(case: &Case, sentence: &Sentence, name: &str) -> String {
    let peer = nodes_in(case, sentence, "peer").first().copied();
    let text = field(sentence, name).unwrap_or_default();
    match (name, peer) {
        ("old", Some(peer)) => {
            format!("{}:{}", case.layout.row(peer).host, client_port(case.layout.row(peer)))
        }
        ("moved", Some(peer)) => new_address(case, peer),
        _ if NODE_FIELDS.contains(&name) => {
            let rename = |word: &str| {
                let number = word.trim_end_matches(',');
                let node = number.parse().ok().and_then(|port| case.layout.index_at(port));
                node.map_or(word.to_owned(), |node| {
                    case.names[node].clone() + &word[number.len()..]
                })
            };
            text.split(' ').map(rename).collect::<Vec<_>>().join(" ")
        }
        _ => text.to_owned(),
    }
}

fn new_address(case: &Case, node: usize) -> String {
    match &case.layout.members[node].moved {
        Some(moved) if moved.certainty != Certainty::Possible => {
            format!("But that node is at {} now.", moved.host)
        }
        _ => "But no host in the list has this address now.".to_owned(),
    }
}
