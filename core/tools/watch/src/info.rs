//! The fields of INFO and CLUSTER INFO that the stage and the doctor read.

use std::collections::BTreeSet;
use std::sync::LazyLock;

/// Error statistics are left out: they count the past, and the poller's own refused commands.
static KEPT: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    "aof_delayed_fsync aof_enabled aof_last_write_status cluster_connections cluster_enabled \
     cluster_known_nodes cluster_slots_assigned cluster_slots_fail cluster_slots_pfail \
     cluster_state cluster_stats_messages_received cluster_stats_messages_sent connected_clients \
     latest_fork_usec loading master_host master_link_down_since_seconds master_link_status \
     master_port master_repl_offset master_replid master_sync_in_progress maxclients maxmemory \
     maxmemory_policy mem_fragmentation_ratio min_slaves_good_slaves rdb_last_bgsave_status \
     redis_version rejected_connections role run_id slave_repl_offset tcp_port \
     total_commands_processed used_memory valkey_version"
        .split(' ')
        .collect()
});
const LINE_BYTES_MAX: usize = 200;
const LINES_MAX: usize = 300;

/// A reply to INFO or CLUSTER INFO, reduced to the fields that are read.
pub struct Info(String);

impl Info {
    pub fn read(reply: &str) -> Info {
        let is_kept = |line: &&str| {
            let name = line.split_once(':').map_or("", |(name, _)| name);
            line.len() <= LINE_BYTES_MAX && (KEPT.contains(name) || is_database(name))
        };
        Info(reply.lines().filter(is_kept).take(LINES_MAX).flat_map(|line| [line, "\n"]).collect())
    }

    pub fn text(&self) -> &str {
        &self.0
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))
    }

    pub fn number(&self, name: &str) -> Option<u64> {
        self.get(name)?.parse().ok()
    }

    /// The number of keys in all databases.
    pub fn keys(&self) -> u64 {
        let count = |line: &str| {
            line.strip_prefix("db")?.split_once(":keys=")?.1.split(',').next()?.parse().ok()
        };
        self.0.lines().filter_map(count).fold(0, u64::saturating_add)
    }
}

fn is_database(name: &str) -> bool {
    name.strip_prefix("db").is_some_and(|number| number.parse::<u32>().is_ok())
}
