//! The stream type: a log of entries with increasing IDs, and consumer groups.
//!
//! Entries are stored in the same nodes as on a real server, and consumer groups track their
//! deliveries. The table entries of the stream commands are collected here.

mod add;
mod claim;
mod entries;
mod group;
mod id;
mod info;
mod node;
mod pending;
mod propagate;
mod range;
mod rax;
mod rdb;
mod read;
mod read_args;
mod read_group;
mod xgroup;

use bytes::Bytes;
use imbl::OrdMap;

use crate::debug::DebugDigest;
use crate::object::{OBJECT_BYTES, size_class};
use crate::value::DataType;
use crate::{DataCommand, Group as CommandGroup, KeySpec, Reply, Spec, c_text};
use entries::Entries;
use group::ConsumerGroup;
use id::Id;
use node::Node;
use rax::tree_bytes;

/// The defaults for the specs of stream commands.
const STREAM: Spec =
    Spec { keys: KeySpec::ONE, group: CommandGroup::Stream, since: "5.0.0", ..Spec::BLANK };

/// The key position of a subcommand: argument 2.
const SUBCOMMAND_KEY: KeySpec = KeySpec::new(2, 2, 1);

pub(crate) const COMMANDS: &[DataCommand] = &[
    add::XADD,
    add::XTRIM,
    range::XLEN,
    range::XRANGE,
    range::XREVRANGE,
    range::XDEL,
    range::XSETID,
    read::XREAD,
    read_group::XREADGROUP,
    pending::XACK,
    pending::XPENDING,
    claim::XCLAIM,
    claim::XAUTOCLAIM,
    xgroup::CREATE,
    xgroup::SETID,
    xgroup::DESTROY,
    xgroup::CREATECONSUMER,
    xgroup::DELCONSUMER,
    info::STREAM,
    info::GROUPS,
    info::CONSUMERS,
];

/// A Redis stream. Cloning is O(1).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stream {
    entries: Entries,
    groups: OrdMap<Bytes, ConsumerGroup>,
}

/// Formats a name for an error message, cut at the first NUL byte.
fn display_name(name: &[u8]) -> String {
    String::from_utf8_lossy(c_text(name, name.len())).into_owned()
}

/// Returns the NOGROUP error for a missing key or group.
fn no_group(key: &[u8], group: &[u8]) -> Reply {
    let (key, group) = (display_name(key), display_name(group));
    Reply::error(format!("NOGROUP No such key '{key}' or consumer group '{group}'"))
}

/// Returns the error for a subcommand with invalid arguments.
fn wrong_subcommand(args: &[Bytes]) -> Reply {
    let (command, typed) =
        (display_name(&args[0]).to_ascii_uppercase(), display_name(c_text(&args[1], 128)));
    Reply::error(format!(
        "ERR unknown subcommand or wrong number of arguments for '{typed}'. Try {command} HELP."
    ))
}

impl DataType for Stream {
    fn type_name(&self) -> &'static str {
        "stream"
    }

    fn encoding(&self) -> &'static str {
        "stream"
    }

    /// Always false: a stream without entries is not deleted.
    fn is_empty(&self) -> bool {
        false
    }

    fn rdb_type(&self) -> u8 {
        rdb::RDB_TYPE
    }

    fn save(&self, file: &mut Vec<u8>) {
        self.write(file);
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&6_u32.to_be_bytes());
        for entry in self.entries.range(Id::MIN, Id::MAX) {
            digest.mix(format!("{}.{}", entry.id.ms, entry.id.seq).as_bytes());
            entry.texts.iter().for_each(|text| digest.mix(text));
        }
    }

    fn elements(&self) -> usize {
        self.entries.len as usize
    }

    fn memory(&self) -> usize {
        const CONSUMER: usize = 24;
        let groups = self.groups.values().map(|group| {
            let consumers = group.consumers.iter().map(|(name, consumer)| {
                CONSUMER + name.len() + tree_bytes(consumer.pending.iter().copied())
            });
            let pending = group.pending.len() * PENDING + tree_bytes(group.pending.keys().copied());
            GROUP + pending + consumers.sum::<usize>()
        });
        let tree = tree_bytes(self.entries.nodes.iter().map(Node::id));
        OBJECT_BYTES + HEAD + tree + self.packed_bytes() + groups.sum::<usize>()
    }

    /// Approximates the memory usage, assuming typical radix trees.
    fn sampled_memory(&self) -> usize {
        const LEAF: usize = 40;
        let pending = self.groups.values().map(|group| GROUP + group.pending.len() * 2 * LEAF);
        let tree = self.entries.nodes.len() * LEAF;
        OBJECT_BYTES + HEAD + tree + self.packed_bytes() + pending.sum::<usize>()
    }
}

const HEAD: usize = 80;
const GROUP: usize = 40;
const PENDING: usize = 24;

impl Stream {
    /// Estimates the size of all listpacks from the first few nodes and the last, which is
    /// preallocated.
    fn packed_bytes(&self) -> usize {
        const SAMPLED_NODES: usize = 5;
        const PREALLOCATED_BYTES: usize = 4_096;
        let nodes = &self.entries.nodes;
        let weight = |(place, node): (usize, &Node)| {
            let room = if place + 1 == nodes.len() { PREALLOCATED_BYTES } else { 0 };
            size_class(node.packed_len().max(room))
        };
        let weighed: usize = nodes.iter().enumerate().take(SAMPLED_NODES).map(weight).sum();
        match nodes.last() {
            Some(last) if nodes.len() > SAMPLED_NODES => {
                weighed / SAMPLED_NODES * (nodes.len() - 1) + weight((nodes.len() - 1, last))
            }
            _ => weighed,
        }
    }

    /// The number of allocations: the nodes, plus an estimate for the groups and their PELs.
    pub(crate) fn allocations(&self) -> usize {
        let pending = self.groups.values().next().map_or(0, |group| 1 + group.pending.len());
        self.entries.nodes.len() + self.groups.len() * pending
    }
}

#[cfg(test)]
mod tests;
