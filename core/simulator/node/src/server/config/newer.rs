//! The settings that Redis 7.0 lacks, and the checks that differ between versions.
//!
//! The rule (Redis 8.0 and Valkey, `config.c: static_configs`): a server knows only the settings of
//! its own version. A [`Config`] can hold those of every version, because a saved run or a lesson
//! fills it before a server exists; the server drops the rest when it starts.

use std::net::{Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

use super::Config;
use super::command_rules::{CommandRules, SettingGroup};
use super::table::{INT_MAX, LONG_MAX, any_text, hidden, immutable, stored};
use super::value::{NamedSetting, Setting, ValueType};
use crate::server::shutdown::check_signal_options;
use crate::server::slot_stats;

const PORT: ValueType = ValueType::Number(0, 65_535);
const NODENAME: &str = "cluster-announce-human-nodename";

pub(super) static SETTINGS: &[(SettingGroup, &[Setting])] = &[
    (
        SettingGroup::Shared,
        &[
            stored(NODENAME, ValueType::Text(any_text), ""),
            hidden("cluster-ping-interval", ValueType::Number(0, LONG_MAX), "0"),
        ],
    ),
    (
        SettingGroup::Redis8,
        &[
            stored("cluster-compatibility-sample-ratio", ValueType::Number(0, 100), "0"),
            hidden("repl-rdb-channel", ValueType::Switch, "yes"),
            stored("replica-full-sync-buffer-limit", ValueType::Size(0, LONG_MAX as u64), "0"),
        ],
    ),
    (
        SettingGroup::Redis8_8,
        &[
            stored(slot_stats::SETTING, ValueType::Text(slot_stats::normalize_setting), "no"),
            stored(
                "cluster-slot-migration-write-pause-timeout",
                ValueType::Number(0, LONG_MAX),
                "10000",
            ),
            stored(
                "cluster-slot-migration-handoff-max-lag-bytes",
                ValueType::Size(0, LONG_MAX as u64),
                "1048576",
            ),
            hidden(
                "cluster-slot-migration-max-archived-tasks",
                ValueType::Number(1, INT_MAX),
                "32",
            ),
        ],
    ),
    (
        SettingGroup::Valkey8,
        &[
            stored("availability-zone", ValueType::Text(any_text), ""),
            stored("cluster-manual-failover-timeout", ValueType::Number(1, INT_MAX), "5000"),
            stored("cluster-blacklist-ttl", ValueType::Number(i64::MIN, LONG_MAX), "60"),
            stored("cluster-announce-client-ipv4", ValueType::Text(ipv4), ""),
            stored("cluster-announce-client-ipv6", ValueType::Text(ipv6), ""),
            stored(slot_stats::SETTING, ValueType::Switch, "no"),
            stored("dual-channel-replication-enabled", ValueType::Switch, "no"),
            stored("import-mode", ValueType::Switch, "no"),
            stored("extended-redis-compatibility", ValueType::Switch, "no"),
        ],
    ),
    (
        SettingGroup::Valkey9,
        &[
            stored("cluster-announce-client-port", PORT, "0"),
            stored("cluster-announce-client-tls-port", PORT, "0"),
            hidden("cluster-message-gossip-perc", ValueType::Number(1, 100), "10"),
            immutable("cluster-databases", "1"),
            stored(
                "cluster-config-save-behavior",
                ValueType::Choice(&["sync", "best-effort"]),
                "sync",
            ),
            stored("cluster-slot-migration-log-max-len", ValueType::Number(0, LONG_MAX), "1000"),
            stored("slot-migration-max-failover-repl-bytes", ValueType::Text(size_or_none), "0"),
            immutable("repl-mptcp", "no"),
        ],
    ),
];

/// Further names for settings of Redis 7.0, as `(group, new name, name in Redis 7.0)`.
pub(super) static ALIASES: &[(SettingGroup, &str, &str)] = &[
    (SettingGroup::Valkey8, "primaryauth", "masterauth"),
    (SettingGroup::Valkey8, "primaryuser", "masteruser"),
];

impl Config {
    /// Returns the value of a setting without a field; `None` if it has its default.
    pub(crate) fn stored<T: FromStr>(&self, name: &str) -> Option<T> {
        self.shown.get(name)?.parse().ok()
    }

    /// Returns `availability-zone`; `None` if it is empty.
    pub(crate) fn availability_zone(&self) -> Option<String> {
        self.stored("availability-zone")
    }

    /// Resets the settings and values that the version with these rules does not have.
    pub(in crate::server) fn drop_unsupported(&mut self, rules: &CommandRules) {
        self.shown.retain(|name, value| {
            let found = NamedSetting::find(Some(rules), name.as_bytes());
            *name == super::renames::RENAME_COMMAND
                || found.is_some_and(|entry| entry.setting.check_for(rules, value).is_ok())
        });
    }
}

impl Setting {
    /// Rejects a value that only other versions accept.
    pub(super) fn check_for(&self, rules: &CommandRules, text: &str) -> Result<(), String> {
        match self.name {
            NODENAME if text.contains(|it| rules.invalid_nodename_chars.contains(it)) => {
                Err("Announced human node name contained invalid character".to_owned())
            }
            "shutdown-on-sigterm" | "shutdown-on-sigint" => check_signal_options(rules, text),
            _ => Ok(()),
        }
    }
}

fn ipv4(text: &str) -> Result<String, &'static str> {
    let is_valid = text.is_empty() || text.parse::<Ipv4Addr>().is_ok();
    is_valid.then(|| text.to_owned()).ok_or("Invalid IPv4 address")
}

fn ipv6(text: &str) -> Result<String, &'static str> {
    let is_valid = text.is_empty() || text.parse::<Ipv6Addr>().is_ok();
    is_valid.then(|| text.to_owned()).ok_or("Invalid IPv6 address")
}

/// Validates a size in bytes, or -1 for no limit.
fn size_or_none(text: &str) -> Result<String, &'static str> {
    let size = super::parse_size(text).map(|bytes| bytes.to_string());
    size.or_else(|| (text == "-1").then(|| text.to_owned()))
        .ok_or("argument must be a memory value")
}
