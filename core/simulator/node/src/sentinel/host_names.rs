//! Host names in Sentinel.
//!
//! The problem: a master that restarts at a new IP address is lost to its Sentinels. The idea: they
//! monitor a name, and look it up again.
//!
//! The rule (Redis 7.0, `sentinel.c: createSentinelAddr, sentinelReconnectInstance,
//! sentinelConfigSetCommand`): names are refused unless `resolve-hostnames` is on. A name is
//! resolved before each new command connection; if that fails, the last address stays. Replies show
//! the name only if `announce-hostnames` is on.
//!
//! How we differ: only a monitored master has a name. Hellos and events have IP addresses.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use bytes::Bytes;
use hashslot_store::{Reply, glob_matches};

/// The IP addresses of host names in lower case, as the resolver knows them.
pub type HostTable = Arc<BTreeMap<String, Ipv4Addr>>;

#[derive(Clone, Debug, Default)]
pub(super) struct HostNames {
    pub table: HostTable,
    resolves: bool,
    announces: bool,
}

const RESOLVE: &str = "resolve-hostnames";
const ANNOUNCE: &str = "announce-hostnames";
/// The other global options, which keep their defaults.
const FIXED: [(&str, &str); 4] =
    [("announce-ip", ""), ("announce-port", "0"), ("sentinel-user", ""), ("sentinel-pass", "")];

impl HostNames {
    pub fn resolve(&self, name: &str) -> Option<Ipv4Addr> {
        let name = name.to_ascii_lowercase();
        let local = (name == "localhost").then_some(Ipv4Addr::LOCALHOST);
        self.table.get(&name).copied().or(local).filter(|_| self.resolves)
    }

    pub fn announces(&self) -> bool {
        self.announces
    }

    /// Runs SENTINEL CONFIG GET.
    pub fn get(&self, pattern: &[u8]) -> Reply {
        let switches = [(RESOLVE, self.resolves), (ANNOUNCE, self.announces)];
        let switches = switches.map(|(name, is_on)| (name, if is_on { "yes" } else { "no" }));
        let pattern = pattern.to_ascii_lowercase();
        let all = switches.into_iter().chain(FIXED);
        let found = all.filter(|(name, _)| glob_matches(&pattern, name.as_bytes()));
        Reply::Map(found.map(|(name, value)| (Reply::bulk(name), Reply::bulk(value))).collect())
    }

    /// Runs SENTINEL CONFIG SET; the error is the reply.
    pub fn set(&mut self, name: &str, value: &Bytes) -> Result<(), Reply> {
        let switch = match name.to_ascii_lowercase().as_str() {
            RESOLVE => &mut self.resolves,
            ANNOUNCE => &mut self.announces,
            other if FIXED.iter().any(|(known, _)| *known == other) => {
                return Err(Reply::error(super::settings::UNSUPPORTED_ERROR));
            }
            _ => {
                let text = format!("ERR Invalid argument '{name}' to SENTINEL CONFIG SET");
                return Err(Reply::error(text));
            }
        };
        *switch = match &value.to_ascii_lowercase()[..] {
            b"yes" => true,
            b"no" => false,
            _ => {
                let value = String::from_utf8_lossy(value);
                let text = format!("ERR Invalid value '{value}' to SENTINEL CONFIG SET '{name}'");
                return Err(Reply::error(text));
            }
        };
        Ok(())
    }
}
