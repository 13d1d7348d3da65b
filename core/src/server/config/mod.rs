//! The settings of a node.
//!
//! The problem: dozens of settings decide how a node behaves, people read and change them while it
//! runs, and each has a type, bounds and an exact text of refusal. The idea: a setting is one row
//! (`rows`): its name and alias, what it may be (`value`), and where its value lies. CONFIG
//! (`call`), `$ config` and a run as text all read the same rows.
//!
//! The rule (Redis 7.0, `config.c`): a setting belongs to the file that the process was started
//! with; CONFIG SET changes it until the end of the process, CONFIG REWRITE writes it into the
//! file. How we differ: there is a row for whatever concerns clusters, replication, memory,
//! persistence and latency, and for nothing else. Some rows are only kept and shown, nothing reads
//! them; `docs/FIDELITY.md` lists them.

pub mod broken_rule;
pub(super) mod call;
mod conf_file;
pub mod profile;
mod rows;
mod speech;
mod value;
pub mod version;

pub use conf_file::ConfError;
pub use value::Switch;
pub(super) use value::parse_size;

use std::collections::BTreeMap;

use super::acl::Users;
use super::memory::policy::{Order, Policy};
use super::persistence::Fsync;
use crate::data::{Classes, Integers, Sizes, Uses};
use crate::words::Addr;
use value::Entry;

/// The settings of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// `cluster-enabled`: whether the server is a node of a cluster from its start on.
    pub cluster_enabled: Switch,
    /// Whether the process was started with `--sentinel`.
    pub sentinel: Switch,
    /// `replicaof`: the master of a server without a cluster.
    pub replica_of: Option<Addr>,
    /// `cluster-node-timeout`, in milliseconds.
    pub node_timeout_ms: u64,
    /// `cluster-replica-validity-factor`; 0 lets a replica with data of any age stand for election.
    pub replica_validity_factor: u64,
    /// `cluster-migration-barrier`: as many good replicas a master keeps.
    pub migration_barrier: u64,
    pub allow_replica_migration: Switch,
    pub require_full_coverage: Switch,
    pub replica_no_failover: Switch,
    pub allow_reads_when_down: Switch,
    pub allow_pubsubshard_when_down: Switch,
    pub preferred_endpoint: Endpoint,
    /// `cluster-announce-hostname`; empty if there is none.
    pub announce_hostname: String,
    /// `cluster-announce-ip`; empty if there is none.
    pub announce_ip: String,
    /// `cluster-announce-port`; 0 if there is none.
    pub announce_port: u64,
    /// `cluster-announce-bus-port`; 0 if there is none.
    pub announce_bus_port: u64,
    /// `repl-ping-replica-period`, in seconds.
    pub repl_ping_period_s: u64,
    /// `repl-timeout`, in seconds.
    pub repl_timeout_s: u64,
    /// `repl-backlog-size`, in bytes.
    pub repl_backlog_bytes: u64,
    /// `repl-backlog-ttl`, in seconds; 0 keeps the backlog for ever.
    pub repl_backlog_ttl_s: u64,
    /// `repl-diskless-sync-delay`, in seconds.
    pub repl_sync_delay_s: u64,
    pub replica_serve_stale_data: Switch,
    pub replica_read_only: Switch,
    pub replica_priority: u64,
    pub min_replicas_to_write: u64,
    /// `min-replicas-max-lag`, in seconds.
    pub min_replicas_max_lag_s: u64,
    /// `maxclients`.
    pub clients_max: u64,
    /// `client-query-buffer-limit`: how many bytes of what a client sent may wait.
    pub query_buffer_max: u64,
    /// `timeout`: for how many seconds a client may be silent; 0 is for ever.
    pub client_timeout_s: u64,
    /// `tracking-table-max-keys`; 0 if there may be any number.
    pub tracked_keys_max: u64,
    /// `requirepass`; empty if everybody is let in.
    pub require_pass: String,
    /// `masteruser`, and the password that a replica gives to its master; empty if it gives none.
    pub master_user: String,
    pub master_auth: String,
    /// `maxmemory`, in bytes; 0 is no limit.
    pub memory_max: u64,
    pub memory_policy: Policy,
    /// `maxmemory-samples`: how many keys are looked at for each that goes.
    pub memory_samples: u64,
    /// `replica-ignore-maxmemory`.
    pub ignores_memory_max: Switch,
    pub lfu_log_factor: u64,
    /// `lfu-decay-time`, in minutes.
    pub lfu_decay_minutes: u64,
    pub latency_tracking: Switch,
    /// `latency-monitor-threshold`, in milliseconds; 0 keeps nothing.
    pub latency_least_ms: u64,
    /// `appendonly`.
    pub append_only: Switch,
    pub append_fsync: Fsync,
    /// `notify-keyspace-events`.
    pub key_events: String,
    /// Up to which size values keep their small forms.
    pub sizes: Sizes,
    /// `save`: pairs of seconds and changes.
    pub save: String,
    /// `shutdown-timeout`, in seconds.
    pub shutdown_timeout_s: u64,
    /// The lines `user` of the configuration; none if nobody has changed the rules of users.
    pub users: Users,
    /// Values of which nothing depends, and those beyond what makes a difference, as they are
    /// shown.
    pub shown: BTreeMap<&'static str, String>,
}

/// What `cluster-preferred-endpoint-type` names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoint {
    Ip,
    Hostname,
    Unknown,
}

impl Default for Config {
    fn default() -> Config {
        Config {
            cluster_enabled: Switch::Yes,
            sentinel: Switch::No,
            replica_of: None,
            node_timeout_ms: 15_000,
            replica_validity_factor: 10,
            migration_barrier: 1,
            allow_replica_migration: Switch::Yes,
            require_full_coverage: Switch::Yes,
            replica_no_failover: Switch::No,
            allow_reads_when_down: Switch::No,
            allow_pubsubshard_when_down: Switch::Yes,
            preferred_endpoint: Endpoint::Ip,
            announce_hostname: String::new(),
            announce_ip: String::new(),
            announce_port: 0,
            announce_bus_port: 0,
            repl_ping_period_s: 10,
            repl_timeout_s: 60,
            repl_backlog_bytes: 1 << 20,
            repl_backlog_ttl_s: 3_600,
            repl_sync_delay_s: 5,
            replica_serve_stale_data: Switch::Yes,
            replica_read_only: Switch::Yes,
            replica_priority: 100,
            min_replicas_to_write: 0,
            min_replicas_max_lag_s: 10,
            clients_max: 10_000,
            query_buffer_max: 1 << 30,
            client_timeout_s: 0,
            tracked_keys_max: 1_000_000,
            require_pass: String::new(),
            master_user: String::new(),
            master_auth: String::new(),
            memory_max: 0,
            memory_policy: Policy::NoEviction,
            memory_samples: 5,
            ignores_memory_max: Switch::Yes,
            lfu_log_factor: 10,
            lfu_decay_minutes: 1,
            latency_tracking: Switch::Yes,
            latency_least_ms: 0,
            append_only: Switch::Yes,
            append_fsync: Fsync::Always,
            key_events: String::new(),
            sizes: Sizes::USUAL,
            save: String::new(),
            shutdown_timeout_s: 10,
            users: Users::default(),
            shown: BTreeMap::default(),
        }
    }
}

impl Config {
    /// The names of all settings that can be changed, in the order of the table.
    pub fn names() -> impl Iterator<Item = &'static str> {
        rows::ROWS.iter().filter(|row| row.fixed().is_none()).map(|row| row.name)
    }

    /// Writes one setting; the error says what would have been right.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let Some(entry) = Entry::find(name.as_bytes()) else {
            return Err(format!("there is no setting {name}: CONFIG GET * lists all settings"));
        };
        if entry.row.fixed().is_some() {
            return Err(format!("{name} cannot be changed: it belongs to the node"));
        }
        entry.row.write(self, value).map_err(|_| format!("{name} takes {}", entry.row.expects()))
    }

    /// A setting that is a whole number.
    pub(super) fn whole_number(&self, name: &str) -> i64 {
        let entry = Entry::find(name.as_bytes()).expect("it is a row of the table");
        entry.row.read(self).parse().expect("only whole numbers are accepted")
    }

    /// What a server calls itself: a node of a cluster, a Sentinel, or one that stands alone.
    pub(super) fn mode_name(&self) -> &'static str {
        match (self.cluster_enabled, self.sentinel) {
            (Switch::Yes, _) => "cluster",
            (Switch::No, Switch::Yes) => "sentinel",
            (Switch::No, Switch::No) => "standalone",
        }
    }

    /// What is remembered of the uses of keys.
    pub(super) fn uses(&self) -> Uses {
        if self.memory_policy.order() != Some(Order::Uses) {
            return Uses::Last;
        }
        Uses::Often { log_factor: self.lfu_log_factor, decay_minutes: self.lfu_decay_minutes }
    }

    /// Whether keys share small integers: not if each must remember when it was used.
    pub(super) fn integers(&self) -> Integers {
        let goes_by_use = matches!(self.memory_policy.order(), Some(Order::LastUse | Order::Uses));
        if self.memory_max > 0 && goes_by_use { Integers::Own } else { Integers::Shared }
    }

    /// Of which events of keys somebody may want to hear.
    pub(super) fn key_classes(&self) -> Classes {
        Classes::parse(&self.key_events).expect("only letters of classes are accepted")
    }

    /// The save points: so many changes in so many seconds, as (seconds, changes).
    pub(super) fn save_points(&self) -> Vec<(u64, u64)> {
        let numbers: Vec<u64> =
            self.save.split_ascii_whitespace().filter_map(|word| word.parse().ok()).collect();
        numbers.chunks_exact(2).map(|pair| (pair[0], pair[1])).collect()
    }

    /// The settings that are not what they usually are, as names and values.
    pub fn changed(&self) -> Vec<(&'static str, String)> {
        let usual = Config::default();
        let modifiable = rows::ROWS.iter().filter(|row| row.fixed().is_none());
        let pairs = modifiable.map(|row| (row.name, row.read(self), row.read(&usual)));
        pairs.filter(|(_, own, usual)| own != usual).map(|(name, own, _)| (name, own)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_found_by_both_of_its_names_in_any_case() {
        let mut config = Config::default();
        config.set("CLUSTER-slave-validity-factor", "3").unwrap();
        assert_eq!(config.replica_validity_factor, 3);
        assert_eq!(config.changed(), [("cluster-replica-validity-factor", "3".to_owned())]);
    }

    #[test]
    fn every_usual_value_is_one_that_may_be_set() {
        for row in rows::ROWS.iter().filter(|row| row.fixed().is_none()) {
            let mut config = Config::default();
            let usual = row.read(&config);
            let accepted = config.set(row.name, &usual);
            assert!(accepted.is_ok(), "{} {usual}: {accepted:?}", row.name);
            assert_eq!(config, Config::default(), "{}", row.name);
        }
    }

    #[test]
    fn a_value_beyond_what_makes_a_difference_is_shown_as_it_was_set() {
        let mut config = Config::default();
        config.set("cluster-node-timeout", "9223372036854775807").unwrap();
        assert!(config.node_timeout_ms < u64::MAX / 1_000_000);
        assert_eq!(config.changed(), [("cluster-node-timeout", "9223372036854775807".to_owned())]);
        config.set("cluster-node-timeout", "15000").unwrap();
        assert_eq!(config, Config::default());
    }
}
