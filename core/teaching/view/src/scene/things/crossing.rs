//! The key that a slow MIGRATE is carrying.

use hashslot_base::quote_arg;
use hashslot_node::{Blocker, Progress};
use serde::{Deserialize, Serialize};

use crate::scene::{Context, NodeScene};

/// A big key on its way from the source of its slot to the target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Crossing {
    /// The node that MIGRATE blocks.
    pub source: u16,
    /// The node that imports the slot.
    pub target: u16,
    /// The first key of the command, quoted if necessary.
    pub key: String,
    /// The size of its keys.
    pub bytes: u64,
    /// The share of the command's time that has passed, in percent.
    pub percent: u64,
}

pub(super) fn of(context: &Context, nodes: &[NodeScene]) -> Option<Crossing> {
    nodes.iter().find_map(|node| {
        let (Blocker::Command(name), Progress { left, .. }) = node.work.blocked.as_ref()? else {
            return None;
        };
        let mut calls = context.history.calls.iter().filter(|_| **name == *"MIGRATE");
        let call = calls.rfind(|call| call.node == node.port && call.is(&["migrate"]))?;

        let keyspace = context.server(node.port)?.node.keyspace();
        let passed = context.world.now().since(call.at).micros();
        Some(Crossing {
            source: node.port,
            target: node.keys.open.iter().find(|open| !open.is_importing)?.peer?,
            key: quote_arg(call.keys.first()?),
            bytes: call.keys.iter().map(|key| keyspace.declared_bytes_of(key)).sum(),
            percent: passed * 100 / (passed + left.micros()).max(1),
        })
    })
}
