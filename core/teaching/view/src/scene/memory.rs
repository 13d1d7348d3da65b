//! The memory layer: `used_memory` against `maxmemory`.

use serde::{Deserialize, Serialize};

use super::Subject;

/// One node's memory use, limit and evictions, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Memory {
    /// `used_memory`, in bytes.
    pub used_bytes: u64,
    /// `maxmemory`, in bytes; `None` if there is no limit.
    pub max_bytes: Option<u64>,
    /// The name of the `maxmemory-policy`.
    pub policy: String,
    /// The number of keys evicted so far.
    pub evicted_keys: u64,
}

pub(super) fn of(subject: &Subject) -> Memory {
    let config = subject.server.node.config();
    Memory {
        used_bytes: subject.gauges.used_memory,
        max_bytes: Some(config.memory_max).filter(|&max| max > 0),
        policy: config.memory_policy.name().to_owned(),
        evicted_keys: subject.gauges.evicted_keys,
    }
}
