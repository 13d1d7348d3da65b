//! The header of a saved run: the cluster line and the node settings.
//!
//! The cluster is one line of `name=value` fields, defined by a table here. Each setting has its
//! own line, and only non-default settings are written.

use hashslot_base::{SimDuration, Time};
use hashslot_node::{BrokenRule, Config, Profile, Switch, Version};

use super::text::{LoadError, TITLE, load_error};
use crate::Setup;
use crate::bootstrap::sentinels::COUNT_MAX;
use crate::step::NodeAddress;

/// The maximum number of nodes, the same as in a lesson.
const NODES_MAX: u64 = 1_000;

/// A `name=value` field of the cluster line.
struct Field {
    name: &'static str,
    write: fn(&mut Setup, &str) -> Option<()>,
    /// Formats the field's value; `None` omits the field.
    read: fn(&Setup) -> Option<String>,
}

const FIELDS: &[Field] = &[
    Field {
        name: "masters",
        write: |setup, text| put(&mut setup.masters, bounded(text, 1_000)),
        read: |setup| Some(setup.masters.to_string()),
    },
    Field {
        name: "replicas",
        write: |setup, text| put(&mut setup.replicas, bounded(text, 10)),
        read: |setup| Some(setup.replicas.to_string()),
    },
    Field {
        name: "empty",
        write: |setup, text| put(&mut setup.empty, bounded(text, 1_000)),
        read: |setup| empty(setup, Switch::Yes),
    },
    Field {
        name: "standalone",
        write: |setup, text| {
            setup.config.cluster_enabled = Switch::No;
            put(&mut setup.empty, bounded(text, 1_000))
        },
        read: |setup| empty(setup, Switch::No),
    },
    Field {
        name: "sentinels",
        write: |setup, text| {
            setup.config.cluster_enabled = Switch::No;
            put(&mut setup.sentinels, bounded(text, COUNT_MAX).filter(|&count| count > 0))
        },
        read: |setup| (setup.sentinels > 0).then(|| setup.sentinels.to_string()),
    },
    Field {
        name: "server",
        write: |setup, text| {
            let profile = Profile::of(text.parse().ok()?).breaking(setup.profile.broken);
            put(&mut setup.profile, Some(profile))
        },
        read: |setup| {
            let version = setup.profile.version;
            (version != Version::default()).then(|| version.to_string())
        },
    },
    Field {
        name: "broken-rule",
        write: |setup, text| {
            let profile = setup.profile.breaking(Some(BrokenRule::named(text)?));
            put(&mut setup.profile, Some(profile))
        },
        read: |setup| setup.profile.broken.map(|rule| rule.name().to_owned()),
    },
    Field {
        name: "port",
        write: |setup, text| {
            let port = bounded(text, 50_000).filter(|&port| port > 0);
            put(&mut setup.first_port, port)
        },
        read: |setup| Some(setup.first_port.to_string()),
    },
    Field {
        name: "address",
        write: |setup, text| put(&mut setup.address, NodeAddress::parse_first(text).ok().map(Some)),
        read: |setup| setup.address.map(|address| address.to_string()),
    },
    Field {
        name: "seed",
        write: |setup, text| put(&mut setup.seed, text.parse().ok()),
        read: |setup| Some(setup.seed.to_string()),
    },
    Field {
        name: "latency",
        write: |setup, text| put(&mut setup.delay.latency, text.parse().ok()),
        read: |setup| Some(setup.delay.latency.to_string()),
    },
    Field {
        name: "jitter",
        write: |setup, text| put(&mut setup.delay.jitter, text.parse().ok()),
        read: |setup| Some(setup.delay.jitter.to_string()),
    },
    Field {
        name: "epoch",
        write: |setup, text| {
            let since = text.parse::<SimDuration>().ok();
            put(&mut setup.epoch, since.map(|since| Time::ZERO + since))
        },
        read: |setup| Some(setup.epoch.since(Time::ZERO).to_string()),
    },
];

/// Formats the number of empty nodes, if there are any and their `cluster-enabled` matches.
fn empty(setup: &Setup, cluster_enabled: Switch) -> Option<String> {
    let is_meant = setup.empty > 0 && setup.config.cluster_enabled == cluster_enabled;
    is_meant.then(|| setup.empty.to_string())
}

/// Stores `value` in `place`; `None` if there is no value.
fn put<T>(place: &mut T, value: Option<T>) -> Option<()> {
    value.map(|value| *place = value)
}

fn bounded(text: &str, max: u16) -> Option<u16> {
    text.parse().ok().filter(|&number| number <= max)
}

/// Writes the header lines that precede the first entry.
pub(super) fn write(setup: &Setup, out: &mut String) {
    out.push_str(TITLE);
    out.push_str("\ncluster");
    for field in FIELDS {
        if let Some(value) = (field.read)(setup) {
            out.push_str(&format!(" {}={value}", field.name));
        }
    }
    out.push('\n');
    for (name, value) in setup.config.changed() {
        out.push_str(&format!("setting {name} {value}\n"));
    }
}

pub(super) fn read_cluster((number, line): (usize, &str)) -> Result<Setup, LoadError> {
    let mut setup = Setup::default();
    let usage =
        || "write: cluster masters=3 replicas=1 port=7000 seed=1, or masters=0 empty=6".to_owned();
    let Some(words) = line.strip_prefix("cluster") else {
        return Err(load_error(number, 1, "the cluster is missing", usage()));
    };
    let mut column = 1 + "cluster".len();
    for word in words.split([' ', '\t']) {
        let known = word.split_once('=').and_then(|(name, value)| {
            let field = FIELDS.iter().find(|field| field.name == name)?;
            (field.write)(&mut setup, value)
        });
        if known.is_none() && !word.is_empty() {
            let message = format!("`{word}` does not describe a cluster");
            return Err(load_error(number, column, &message, usage()));
        }
        column += word.chars().count() + 1;
    }
    let formed = u64::from(setup.masters) * (1 + u64::from(setup.replicas));
    let message = if setup.masters == 0 && setup.empty == 0 {
        "this cluster has no nodes"
    } else if setup.masters > 0 && setup.empty > 0 {
        "nodes are masters and their replicas, or empty"
    } else if setup.sentinels > 0 && setup.masters != 1 {
        "Sentinels begin with one master"
    } else if formed + u64::from(setup.empty) > NODES_MAX {
        "these are too many nodes: a cluster has at most 1000 here"
    } else if u64::from(setup.first_port) + formed + u64::from(setup.empty) > 55_535 {
        "this cluster has no ports for all of its nodes"
    } else {
        return Ok(setup);
    };
    Err(load_error(number, 1, message, usage()))
}

pub(super) fn read_setting(
    config: &mut Config,
    number: usize,
    line: &str,
) -> Result<(), LoadError> {
    let mut words = line.splitn(3, [' ', '\t']).skip(1);
    let (name, value) = (words.next().unwrap_or(""), words.next().unwrap_or(""));
    let column = 1 + "setting ".len();
    config
        .set(name, value)
        .map_err(|help| load_error(number, column, "this is not a setting of a node", help))
}
