//! A group: one monitored master, its replicas, and the other Sentinels that monitor it.

mod describe;
mod election;
mod failover;
mod hello;
mod membership;
mod quorum;
mod reconf;
mod roles;
mod select_replica;
mod timer;

use hashslot_base::Addr;

use super::context::SentinelContext;
use super::instance::{Instance, InstanceKind, InstanceMessage};
use super::settings::Settings;
use crate::io::Input;
use election::Election;
use failover::Failover;
use quorum::Quorum;
use reconf::Reconf;

pub use describe::{Down, InstanceView, MonitoredMaster};
pub(super) use hello::Hello;
pub use select_replica::{Ineligibility, PromotionCandidate};

/// The index of the master in `instances`.
const MASTER: usize = 0;

#[derive(Clone, Debug)]
pub(super) struct Group {
    name: String,
    settings: Settings,
    /// The master, then the replicas, then the other Sentinels.
    instances: Vec<Instance>,
    /// The epoch of the failover that promoted this master.
    config_epoch: u64,
    quorum: Quorum,
    election: Election,
    /// The failover that this Sentinel leads, or seeks election for.
    failover: Option<Failover>,
    reconf: Reconf,
}

impl Group {
    pub fn new(name: String, master: Addr, settings: Settings, now_ms: u64) -> Group {
        Group {
            name,
            settings,
            instances: vec![Instance::new(InstanceKind::Master, master, now_ms)],
            config_epoch: 0,
            quorum: Quorum::default(),
            election: Election::default(),
            failover: None,
            reconf: Reconf::default(),
        }
    }

    /// Returns the group with its master monitored under the name `host`.
    pub fn with_master_host(mut self, host: Option<String>) -> Group {
        self.instances[MASTER].host = host;
        self
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    pub fn master(&self) -> &Instance {
        &self.instances[MASTER]
    }

    /// Handles a connection input if it belongs to one of this group's instances. Returns the
    /// hellos received from other Sentinels, which may be about any group.
    pub fn on_link(&mut self, input: &Input, ctx: &mut SentinelContext) -> Vec<Hello> {
        let mut instances = self.instances.iter_mut().enumerate();
        let found = instances.find_map(|(at, instance)| Some((at, instance.on_link(input, ctx)?)));
        let (at, all) = found.unwrap_or_default();
        let mut hellos = Vec::new();
        for message in all {
            match message {
                InstanceMessage::Info(info) => self.on_info(at, &info, ctx),
                InstanceMessage::MasterDown(parts) => self.on_master_down_reply(at, &parts, ctx),
                InstanceMessage::Hello(text) if text.contains(&ctx.id()) => {}
                InstanceMessage::Hello(text) => hellos.extend(Hello::parse(&text)),
            }
        }
        hellos
    }

    /// The index range of all instances of a kind.
    fn indices(&self, kind: InstanceKind) -> std::ops::Range<usize> {
        let first = self.instances.partition_point(|instance| instance.kind() < kind);
        first..self.instances.partition_point(|instance| instance.kind() <= kind)
    }

    fn all(&self, kind: InstanceKind) -> &[Instance] {
        &self.instances[self.indices(kind)]
    }

    fn find(&self, kind: InstanceKind, addr: Addr) -> Option<usize> {
        self.indices(kind).find(|&at| self.instances[at].addr() == addr)
    }

    /// Adds an instance and returns its index. The indices of the master and the replicas do not
    /// change.
    fn add(&mut self, instance: Instance) -> usize {
        let at = self.indices(instance.kind()).end;
        self.instances.insert(at, instance);
        at
    }
}
