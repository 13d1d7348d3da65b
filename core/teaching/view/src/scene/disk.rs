//! The disk layer: the RDB snapshot, the append-only file and nodes.conf.

use hashslot_base::quote_arg;
use hashslot_node::FailureScope;
use hashslot_store::Keyspace;
use serde::{Deserialize, Serialize};

use super::keys::Followed;
use super::{Context, Subject};
use crate::preview::ValueSummary;

/// A summary of one node's persisted files, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    /// The RDB snapshot.
    pub snapshot: File,
    /// The append-only file; `None` if `appendonly` is off.
    pub append_only: Option<File>,
    /// The number of keys that a restart would load.
    pub loaded_keys: u64,
    /// The number of nodes in nodes.conf; `None` outside a cluster.
    pub known_nodes: Option<u64>,
}

/// A summary of an RDB or AOF file's contents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    /// The number of keys in the file.
    pub keys: u64,
    /// One key in the file to display as an example, as `(name, value)`.
    pub sample: Option<(String, ValueSummary)>,
}

pub(super) fn of(context: &Context, followed: &Followed, subject: &Subject) -> Disk {
    let file = |keyspace: &Keyspace| {
        let mut keys = followed.keys.iter().chain(keyspace.names());
        let found = keys.find_map(|key| Some((key, ValueSummary::of(keyspace, key)?)));
        File {
            keys: keyspace.len() as u64,
            sample: found.map(|(key, value)| (quote_arg(key), value)),
        }
    };
    let node = &subject.server.node;
    let known_nodes = || {
        let text = node.nodes_conf().text();
        text.lines().filter(|line| !line.starts_with("vars ")).count() as u64
    };

    // A machine that has lost power has lost the writes that were not fsynced.
    let is_down = context.world.network().paths().is_down(subject.actor);
    let end = if is_down { FailureScope::Machine } else { FailureScope::Process };
    Disk {
        loaded_keys: node.on_disk(end).keyspace.len() as u64,
        snapshot: file(&subject.gauges.snapshot),
        append_only: subject.gauges.appended.as_ref().map(file),
        known_nodes: (!node.is_standalone()).then(known_nodes),
    }
}
