//! Detects settings that a learner has changed and left in a bad state.
//!
//! Simulated failures miss settings that do harm only much later, such as a disabled memory limit.
//! So the settings are also compared with those at the start of the incident.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::NodeId;
use hashslot_message::{Arg, Message, message};
use hashslot_node::{Config, Fsync, Node};
use hashslot_sim::step::{ClientName, Port, Step};
use hashslot_sim::{Level, Session, Trace, World};
use serde::{Deserialize, Serialize};

use super::start::Start;
use super::written::alive;

/// A setting that protects data or memory, as `(name, test for whether it is enabled)`.
type Safeguard = (&'static str, fn(&Config) -> bool);

const SAFEGUARDS: [Safeguard; 13] = [
    ("appendonly", |config| config.append_only.is_on()),
    ("appendfsync", |config| config.append_fsync != Fsync::Never),
    ("save", |config| !config.save.is_empty()),
    ("stop-writes-on-bgsave-error", |config| !is_set(config, "stop-writes-on-bgsave-error", "no")),
    ("replica-ignore-disk-write-errors", |config| {
        !is_set(config, "replica-ignore-disk-write-errors", "yes")
    }),
    ("maxmemory", |config| config.memory_max > 0),
    // An `allkeys` policy may evict the only copy of a key, even if it has spared it so far.
    ("maxmemory-policy", |config| !config.memory_policy.name().starts_with("allkeys")),
    ("client-output-buffer-limit", |config| config.output_limits()[1][..2] != [0, 0]),
    ("min-replicas-to-write", |config| config.min_replicas_to_write > 0),
    ("min-replicas-max-lag", |config| config.min_replicas_max_lag_s > 0),
    ("cluster-require-full-coverage", |config| config.require_full_coverage.is_on()),
    ("replica-read-only", |config| config.replica_read_only.is_on()),
    ("requirepass", |config| !config.require_pass.is_empty()),
];
/// The name under which ACL users are compared like a setting. It is not a CONFIG parameter.
const ACL: &str = "ACL";
const REPLICAOF: &str = "replicaof";
/// The name prefixes of diagnostic settings, which the learner may change freely.
const DIAGNOSTIC: [&str; 4] = ["slowlog-", "latency-", "loglevel", "acllog-"];
/// The prefixes of the settings that may differ between a master and its replicas.
const PER_NODE: [&str; 7] = [
    REPLICAOF,
    "cluster-announce-",
    "replica-announce",
    "replica-priority",
    "cluster-replica-no-failover",
    "availability-zone",
    "bind",
];

/// A setting that the learner has left in a bad state at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SettingFlaw {
    /// The port of the node that has the setting.
    pub node: Port,
    /// The name of the setting; `ACL` for the users.
    pub name: String,
    /// The kind of misconfiguration.
    pub kind: SettingFlawKind,
}

/// The flaw of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub enum SettingFlawKind {
    /// A setting that protected data or memory is now off. The reference solution leaves it on.
    SwitchedOff,
    /// The running value differs from the value in redis.conf.
    Unsaved,
    /// The learner changed the setting on another node of the shard (or another Sentinel), but not
    /// on this node.
    Outdated,
}

/// A node's settings: either the running values or those saved in its configuration file.
struct Settings {
    config: Config,
    /// The non-default settings by name; for a Sentinel, its SENTINEL MASTER settings.
    values: BTreeMap<&'static str, String>,
}

/// The settings of a node that has a process.
struct Member {
    port: Port,
    /// The id of the master of the node's shard; `None` for a Sentinel.
    shard: Option<NodeId>,
    running: Settings,
    saved: Settings,
}

/// Returns the flaws of the settings that the learner has changed.
pub fn flaws(session: &Session, start: &Start) -> Vec<SettingFlaw> {
    let member = |(port, node): (Port, &Node)| {
        let [running, saved] = Settings::of(session.world(), port);
        let shard = (!node.is_sentinel()).then(|| node.master().unwrap_or(node.known_as()));
        Member { port, shard, running, saved }
    };
    let members: Vec<Member> = alive(session.world()).map(member).collect();
    let mut found = BTreeSet::new();
    for Member { port, shard, running, saved } in &members {
        let [before, saved_before] = Settings::of(&start.world, *port);
        let names = [&before, running, saved].into_iter().flat_map(|known| known.values.keys());
        for &name in names.chain(&[ACL, REPLICAOF]).filter(|name| !has_prefix(name, &DIAGNOSTIC)) {
            let is_old =
                |now: &Settings| now.agrees(&before, name) || now.agrees(&saved_before, name);
            if is_old(running) && is_old(saved) {
                continue;
            }
            let is_switched_off = |&(guard, is_on): &Safeguard| {
                guard == name
                    && is_on(&before.config)
                    && !is_on(&running.config)
                    && is_on(config_of(&start.solved(session).world, *port))
            };
            if SAFEGUARDS.iter().any(is_switched_off) {
                found.insert((SettingFlawKind::SwitchedOff, name, *port));
                continue;
            }
            if !running.agrees(saved, name) {
                found.insert((SettingFlawKind::Unsaved, name, *port));
            }
            if !running.agrees(&before, name) && !has_prefix(name, &PER_NODE) {
                let peers = members.iter().filter(|peer| peer.shard == *shard);
                let outdated = peers.filter(|peer| peer.running.agrees(&before, name));
                found.extend(outdated.map(|peer| (SettingFlawKind::Outdated, name, peer.port)));
            }
        }
    }
    let flaw = |(kind, name, node): (_, &str, _)| SettingFlaw { node, name: name.to_owned(), kind };
    found.into_iter().map(flaw).collect()
}

/// Describes the flaws, with one sentence for each setting and kind.
pub fn sentences(flaws: &[SettingFlaw]) -> Vec<Message> {
    let sentence = |same: &[SettingFlaw]| {
        let (name, nodes) = (&same[0].name, Arg::nodes(same.iter().map(|flaw| flaw.node)));
        match same[0].kind {
            SettingFlawKind::SwitchedOff => {
                message!("Your change of {name} switches off a protection on {nodes}.", name, nodes)
            }
            SettingFlawKind::Unsaved => {
                message!(
                    "Your change of {name} is not saved with CONFIG REWRITE on {nodes}.",
                    name,
                    nodes
                )
            }
            SettingFlawKind::Outdated => {
                message!("Your change of {name} is missing on {nodes}.", name, nodes)
            }
        }
    };
    let groups = flaws.chunk_by(|one, next| (one.kind, &one.name) == (next.kind, &next.name));
    groups.map(sentence).collect()
}

impl Settings {
    /// Returns a node's `[running, saved]` settings. If the node does not exist, both are the
    /// settings that a new node would get.
    fn of(world: &World, port: Port) -> [Settings; 2] {
        let mut running = config_of(world, port).clone();
        let Some(node) = world.node(port) else {
            return [running.clone(), running].map(Settings::new);
        };
        if node.is_sentinel() {
            return [(); 2].map(|()| Settings::of_sentinel(node));
        }
        // Run CONFIG REWRITE on a copy to read the current ACL users, which `Config` lacks until
        // then.
        let save = Step::command(ClientName::Node(port), vec!["CONFIG".into(), "REWRITE".into()]);
        let mut copy = world.clone();
        copy.apply(&save, &mut Trace::new(Level::Off));
        running.users = copy.node(port).unwrap_or(node).config_file().users.clone();
        [running, node.config_file().clone()].map(Settings::new)
    }

    fn new(config: Config) -> Settings {
        Settings { values: config.changed().into_iter().collect(), config }
    }

    /// Reads a Sentinel's settings, named as in SENTINEL MASTER. A Sentinel saves each change
    /// itself.
    fn of_sentinel(node: &Node) -> Settings {
        let values = node.monitored_masters().into_iter().flat_map(|master| {
            [
                ("quorum", master.quorum.to_string()),
                ("down-after-milliseconds", master.down_after_ms.to_string()),
                ("failover-timeout", master.failover_timeout_ms.to_string()),
                ("num-other-sentinels", master.sentinels.len().to_string()),
            ]
        });
        Settings { config: Config::default(), values: values.collect() }
    }

    fn agrees(&self, other: &Settings, name: &str) -> bool {
        match name {
            ACL => self.config.users == other.config.users,
            REPLICAOF => self.config.replica_of == other.config.replica_of,
            _ => self.values.get(name) == other.values.get(name),
        }
    }
}

fn config_of(world: &World, port: Port) -> &Config {
    world.node(port).map_or(&world.setup().config, Node::config)
}

fn has_prefix(name: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

fn is_set(config: &Config, name: &str, value: &str) -> bool {
    config.shown.get(name).is_some_and(|shown| shown == value)
}
