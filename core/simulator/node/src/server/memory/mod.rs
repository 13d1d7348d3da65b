//! Memory accounting and the `maxmemory` limit.
//!
//! The rule (Redis 7.0, `object.c: getMemoryOverheadData`): used memory is the startup baseline
//! plus the current buffers, hash tables and data. How we differ: no allocator is modeled. The
//! baseline was measured on a small real server, and each client counts as 20 KiB. The peak equals
//! the current use, and RSS exceeds it by a constant.
//!
//! The submodules cover eviction, its policies, lazy freeing and the MEMORY command.

pub(super) mod command;
pub(super) mod evict;
pub(super) mod eviction_policy;
pub(super) mod lazyfree;

use hashslot_store::{MemoryUsage, SLOT_LINK_BYTES};

use super::Server;

const STARTUP: u64 = 1_600_296;
const PER_CLIENT: u64 = 20_480;
/// The constant by which RSS exceeds used memory, in bytes.
const RSS_OVERHEAD: u64 = 4_800_000;
/// The memory of the function engine without any libraries, in bytes.
pub(super) const FUNCTIONS: u64 = 200;

/// A breakdown of a server's memory use, in bytes, with its key count.
#[derive(Clone, Copy, Debug)]
pub(super) struct MemoryStats {
    pub startup: u64,
    pub backlog: u64,
    pub clients: u64,
    pub keys: u64,
    pub weight: MemoryUsage,
}

impl MemoryStats {
    pub fn of(server: &Server) -> MemoryStats {
        MemoryStats::sampled(server, usize::MAX)
    }

    /// Like [`MemoryStats::of`], but visits at most `samples` keys.
    pub fn sampled(server: &Server, samples: usize) -> MemoryStats {
        let mut weight = server.keyspace.sampled_memory_usage(samples);
        let keys = server.keyspace.len() as u64;
        if !server.config.cluster_enabled.is_on() {
            weight.all -= keys * SLOT_LINK_BYTES;
        }
        MemoryStats {
            startup: STARTUP,
            backlog: server.replication.backlog_span().map_or(0, |(_, bytes)| bytes),
            clients: server.clients().count() as u64 * PER_CLIENT,
            keys,
            weight,
        }
    }

    pub fn used(&self) -> u64 {
        self.startup + self.backlog + self.clients + self.weight.all
    }

    /// Returns used memory minus the dataset.
    pub fn overhead(&self) -> u64 {
        self.used() - self.dataset()
    }

    pub fn dataset(&self) -> u64 {
        self.weight.all.saturating_sub(self.weight.table + self.weight.expiries)
    }

    /// Returns the dataset's share of the memory used above the startup baseline, in percent.
    pub fn dataset_percent(&self) -> f64 {
        self.dataset() as f64 * 100.0 / self.net_usage() as f64
    }

    pub fn net_usage(&self) -> u64 {
        (self.used() - self.startup).max(1)
    }

    /// Returns the resident set size (RSS).
    pub fn resident(&self) -> u64 {
        self.used() + RSS_OVERHEAD
    }
}
