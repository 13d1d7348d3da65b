//! The memory layer: `used_memory` against `maxmemory`.

use serde::{Deserialize, Serialize};

use super::Subject;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Memory {
    pub used_bytes: u64,
    /// `None` without a limit.
    pub max_bytes: Option<u64>,
    pub policy: String,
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
