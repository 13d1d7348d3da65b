//! The state of a cluster as one node reports it, and the parts that it did not report.

use std::collections::BTreeMap;

use hashslot::real::{NodeEntry, Topology};
use hashslot_core::base::SimDuration;

use crate::release::Release;
use crate::remote::NodeConnection;

/// Redis's default `cluster-node-timeout`.
const DEFAULT_NODE_TIMEOUT: SimDuration = SimDuration::from_secs(15);
/// Maximum number of reads if `CLUSTER NODES` keeps changing while the state is read.
const READS_MAX: usize = 5;

const NODE_TIMEOUT: &str = "cluster-node-timeout";
pub const FULL_COVERAGE: &str = "cluster-require-full-coverage";
pub const VALIDITY_FACTOR: &str = "cluster-replica-validity-factor";
/// The settings that are copied to every simulated node, with their defaults.
const COPIED: [(&str, &str); 5] = [
    (FULL_COVERAGE, "yes"),
    (VALIDITY_FACTOR, "10"),
    ("cluster-allow-reads-when-down", "no"),
    ("cluster-allow-replica-migration", "yes"),
    ("cluster-migration-barrier", "1"),
];

/// A node that can be queried. An `Err` holds the reason why a command failed.
pub trait Source {
    fn text(&mut self, command: &[&str]) -> Result<String, String>;
    fn list(&mut self, command: &[&str]) -> Result<Vec<String>, String>;
}

impl Source for NodeConnection {
    fn text(&mut self, command: &[&str]) -> Result<String, String> {
        NodeConnection::text(self, command).map_err(|error| error.to_string())
    }

    fn list(&mut self, command: &[&str]) -> Result<Vec<String>, String> {
        NodeConnection::list(self, command).map_err(|error| error.to_string())
    }
}

/// The cluster state reported by one real or simulated node.
pub struct View {
    pub table: Topology,
    /// `cluster_state`: `ok` or `fail`.
    pub state: Option<String>,
    /// `master_link_status`: `up` or `down`. A master has none.
    pub master_link: Option<String>,
}

pub struct Snapshot {
    pub view: View,
    pub release: Option<Release>,
    pub node_timeout: SimDuration,
    /// The copied settings that differ from their defaults.
    pub settings: Vec<(&'static str, String)>,
    pub tls_port: Option<u16>,
    /// Whether the node is a replica that has had no link to its master since it started.
    pub was_never_linked: bool,
    /// The parts that could not be read, each with the reason.
    pub unchecked: Vec<String>,
}

impl Snapshot {
    /// Queries the node. Fails only if `CLUSTER NODES` cannot be read.
    pub fn read(source: &mut impl Source) -> Result<Snapshot, String> {
        let mut unchecked = Vec::new();
        let mut table = read_table(source)?;
        let mut reads = 0;
        let (cluster, replication) = loop {
            let infos = (source.text(&["CLUSTER", "INFO"]), source.text(&["INFO", "replication"]));
            let before = std::mem::replace(&mut table, read_table(source)?);
            reads += 1;
            if without_times(&before) == without_times(&table) {
                break infos;
            }
            if reads == READS_MAX {
                unchecked.push(
                    "whether the cluster state belongs to this table of nodes. The table changed \
                     all the time. Capture the cluster again."
                        .to_owned(),
                );
                break infos;
            }
        };
        let is_replica = table.myself().is_some_and(|row| row.has("slave"));
        let mut required = |what: &str, reply: &Result<String, String>, name: &str| {
            let value = reply.as_ref().ok().and_then(|text| field(text, name));
            if value.is_none() {
                unchecked.push(format!("{what}. {}", reason(reply, name)));
            }
            value
        };
        let state = required("the cluster state", &cluster, "cluster_state");
        let master_link = match is_replica {
            true => required("the replication link", &replication, "master_link_status"),
            false => None,
        };
        let server = source.text(&["INFO", "server"]);
        let release = required("the version of the server", &server, "redis_version")
            .and(server.ok())
            .map(|info| Release::read(&info));
        let down_since =
            replication.ok().and_then(|text| field(&text, "master_link_down_since_seconds"));
        let tls_port = read_config(source, "tls-port").ok();
        let mut snapshot = Snapshot {
            view: View { table, state, master_link },
            release,
            node_timeout: DEFAULT_NODE_TIMEOUT,
            settings: Vec::new(),
            tls_port: tls_port
                .and_then(|config| config.get("tls-port")?.parse().ok())
                .filter(|&port| port != 0),
            was_never_linked: down_since.as_deref() == Some("-1"),
            unchecked,
        };
        snapshot.take_settings(&read_config(source, "cluster-*"));
        Ok(snapshot)
    }

    fn take_settings(&mut self, config: &Result<BTreeMap<String, String>, String>) {
        let value = |name: &str| {
            let is_plain = |value: &&String| value.chars().all(|c| c.is_ascii_alphanumeric());
            config.as_ref().ok()?.get(name).filter(is_plain)
        };
        match value(NODE_TIMEOUT).and_then(|value| value.parse::<u32>().ok()) {
            Some(millis) => self.node_timeout = SimDuration::from_millis(millis.into()),
            None => self.unchecked.push(format!(
                "the node timeout. The lesson has {DEFAULT_NODE_TIMEOUT}. Write yours after \
                 `node-timeout` at the top of the file. {}",
                reason(config, NODE_TIMEOUT)
            )),
        }
        let mut missing = Vec::new();
        for (name, default) in COPIED {
            match value(name) {
                Some(value) if value == default => {}
                Some(value) => self.settings.push((name, value.clone())),
                // Only `no` explains a cluster that is up while some slots are not served.
                None if name == FULL_COVERAGE && self.is_up_without_coverage() => {
                    self.settings.push((name, "no".to_owned()));
                }
                None => missing.push(format!("`{name}`")),
            }
        }
        if !missing.is_empty() {
            let (names, reason) = (missing.join(", "), reason(config, "value"));
            self.unchecked.push(format!("{names}. The lesson has the default values. {reason}"));
        }
    }

    fn is_up_without_coverage(&self) -> bool {
        let View { table, state, .. } = &self.view;
        let is_failed_owner = |row: &NodeEntry| row.has("fail") && !row.slots.is_empty();
        state.as_deref() == Some("ok")
            && (unassigned_slots(table) > 0 || table.rows.iter().any(is_failed_owner))
    }

    /// The value of a copied setting, unless it is the default.
    pub fn setting(&self, name: &str) -> Option<&str> {
        self.settings.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str())
    }
}

/// How many slots have no owner.
pub fn unassigned_slots(table: &Topology) -> u32 {
    16_384_u32.saturating_sub(table.slot_count())
}

/// Returns the value of a field in an `INFO` or `CLUSTER INFO` reply.
pub fn field(info: &str, name: &str) -> Option<String> {
    let mut fields = info.lines().filter_map(|line| line.trim_end().split_once(':'));
    fields.find(|(known, _)| *known == name).map(|(_, value)| value.to_owned())
}

fn read_table(source: &mut impl Source) -> Result<Topology, String> {
    let table = Topology::parse(&source.text(&["CLUSTER", "NODES"])?);
    table
        .filter(|table| table.myself().is_some_and(|row| !row.has("handshake")))
        .ok_or_else(|| "this server has no table of nodes: name a node of a cluster".to_owned())
}

fn read_config(
    source: &mut impl Source,
    pattern: &str,
) -> Result<BTreeMap<String, String>, String> {
    let words = source.list(&["CONFIG", "GET", pattern])?;
    Ok(words.chunks_exact(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect())
}

fn without_times(table: &Topology) -> BTreeMap<String, NodeEntry> {
    let entry = |row: &NodeEntry| {
        (row.id.to_string(), NodeEntry { ping_sent_ms: 0, pong_received_ms: 0, ..row.clone() })
    };
    table.rows.iter().map(entry).collect()
}

/// Returns a sentence explaining why `reply` has no value for `name`.
fn reason<T>(reply: &Result<T, String>, name: &str) -> String {
    match reply {
        Ok(_) => format!("Reason: the node shows no {name}."),
        Err(error) => format!("Reason: {}", super::quoted(error)),
    }
}
