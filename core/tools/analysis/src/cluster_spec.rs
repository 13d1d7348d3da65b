//! The specification of the cluster on which a study plays its own runs, one per seed.

use std::ops::RangeInclusive;

use hashslot_base::SimDuration;
use hashslot_message::{Message, message};
use hashslot_node::{BrokenRule, Version};
use hashslot_sim::Setup;
use serde::{Deserialize, Serialize};

use crate::SeededCluster;

/// The parameters of a cluster, except for its seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterSpec {
    /// The number of masters.
    pub masters: u16,
    /// The number of replicas per master.
    pub replicas: u16,
    /// The `cluster-node-timeout`.
    pub node_timeout: SimDuration,
    /// The server version to simulate.
    pub version: Version,
    /// A protocol rule to break on purpose, if any.
    pub broken_rule: Option<BrokenRule>,
}

impl Default for ClusterSpec {
    fn default() -> ClusterSpec {
        ClusterSpec {
            masters: 3,
            replicas: 1,
            node_timeout: SimDuration::from_secs(2),
            version: Version::default(),
            broken_rule: None,
        }
    }
}

impl ClusterSpec {
    const MASTERS: RangeInclusive<u16> = 1..=20;
    const REPLICAS_MAX: u16 = 5;
    const TIMEOUTS: RangeInclusive<SimDuration> =
        SimDuration::from_millis(100)..=SimDuration::from_secs(600);

    /// Returns the setup for a seed, or an error naming the limit that is exceeded.
    pub(super) fn setup(&self, seed: u64) -> Result<Setup, Message> {
        let ClusterSpec { masters, replicas, node_timeout, version, broken_rule } = *self;
        if !ClusterSpec::MASTERS.contains(&masters) || replicas > ClusterSpec::REPLICAS_MAX {
            return Err(message!("choose 1 to 20 masters, with at most 5 replicas each"));
        }
        if !ClusterSpec::TIMEOUTS.contains(&node_timeout) {
            return Err(message!("choose a node timeout between 100ms and 10m"));
        }
        let mut setup = Setup { masters, replicas, seed, ..Setup::default() }.with_version(version);
        setup.config.node_timeout_ms = node_timeout.millis();
        setup.profile = setup.profile.breaking(broken_rule);
        Ok(setup)
    }

    pub(super) fn form_cluster(&self, seed: u64) -> Result<SeededCluster, Message> {
        SeededCluster::new(&self.setup(seed)?)
            .ok_or_else(|| message!("this cluster does not form: choose a longer node timeout"))
    }
}
