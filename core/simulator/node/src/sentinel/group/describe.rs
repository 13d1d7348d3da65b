//! Descriptions of a group's instances, for replies, events and views.
//!
//! The rule (Redis 7.0, `sentinel.c: addReplySentinelRedisInstance, sentinelInfoCommand,
//! sentinelEvent`): a master is named as configured, a replica by its address, and a Sentinel by
//! its id. How we differ: lists are in discovery order, where Redis uses hash table order.

use hashslot_base::{Addr, ConnId};
use hashslot_store::Reply;

use super::{Group, MASTER};
use crate::io::alert::{Alert, Signal};
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{Fields, Instance, InstanceKind};

/// A Sentinel's view of one instance. Times are in milliseconds of the Sentinel's clock.
#[derive(Clone, Copy, Debug)]
pub struct InstanceView {
    pub addr: Addr,
    pub kind: InstanceKind,
    /// The address of the master of the instance's group.
    pub master: Addr,
    pub config_epoch: u64,
    pub down: Down,
    pub offset: u64,
    pub heard_ms: u64,
    pub ping_sent_ms: Option<u64>,
    pub is_connected: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Down {
    No,
    Subjectively,
    Objectively,
}

/// A master that a Sentinel monitors, with the settings that decide its failover.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct MonitoredMaster {
    /// The name given in SENTINEL MONITOR.
    pub name: String,
    /// The address of the current master.
    pub addr: Addr,
    /// How many Sentinels must see the master as down.
    pub quorum: u64,
    /// `down-after-milliseconds`.
    pub down_after_ms: u64,
    /// `failover-timeout`, in ms.
    pub failover_timeout_ms: u64,
    /// Whether `auth-pass` is set.
    pub has_password: bool,
    /// The addresses of the other Sentinels that are known to monitor the master.
    pub sentinels: Vec<Addr>,
}

impl Group {
    pub fn monitored_master(&self) -> MonitoredMaster {
        MonitoredMaster {
            name: self.name.clone(),
            addr: self.master().addr(),
            quorum: self.settings.quorum,
            down_after_ms: self.settings.down_after_ms,
            failover_timeout_ms: self.settings.failover_timeout_ms,
            has_password: !self.settings.password.is_empty(),
            sentinels: self.all(InstanceKind::Sentinel).iter().map(Instance::addr).collect(),
        }
    }

    pub fn instance_views(&self) -> impl Iterator<Item = InstanceView> {
        self.instances.iter().map(|instance| InstanceView {
            addr: instance.addr(),
            kind: instance.kind(),
            master: self.master().addr(),
            config_epoch: self.config_epoch,
            down: self.down(instance),
            offset: instance.report().offset,
            heard_ms: instance.health().last_avail_ms(),
            ping_sent_ms: instance.health().pending_ping_ms(),
            is_connected: instance.is_connected(),
        })
    }

    /// The group's `masterN` line in INFO.
    pub fn info_line(&self, client: ConnId, ctx: &mut SentinelContext) -> String {
        let status = match self.down(self.master()) {
            Down::No => "ok",
            Down::Subjectively => "sdown",
            Down::Objectively => "odown",
        };
        format!(
            "name={},status={status},address={}:{},slaves={},sentinels={}",
            self.name,
            self.master().host_for(client, ctx),
            self.master().addr().port,
            self.all(InstanceKind::Replica).len(),
            self.all(InstanceKind::Sentinel).len() + 1
        )
    }

    pub fn describe_master(&self, client: ConnId, ctx: &mut SentinelContext) -> Reply {
        self.describe(MASTER, client, ctx)
    }

    pub fn describe_all(
        &self,
        kind: InstanceKind,
        client: ConnId,
        ctx: &mut SentinelContext,
    ) -> Reply {
        Reply::Array(self.indices(kind).map(|at| self.describe(at, client, ctx)).collect())
    }

    /// Builds an event whose message names the instance at index `at` and its master, as
    /// `sentinelEvent` does.
    pub(super) fn alert(&self, signal: Signal, at: usize) -> Alert {
        let named = |instance: &Instance| {
            let Addr { ip, port, .. } = instance.addr();
            format!("{} {ip} {port}", self.name_of(instance, &ip.to_string()))
        };
        let instance = &self.instances[at];
        let alert = Alert::new(signal, Some(instance.addr()), instance.kind().name());
        let alert = alert.append(named(instance));
        if at == MASTER { alert } else { alert.append("@").append(named(self.master())) }
    }

    fn describe(&self, at: usize, client: ConnId, ctx: &mut SentinelContext) -> Reply {
        let (instance, mut fields) = (&self.instances[at], Fields::default());
        let ip = instance.host_for(client, ctx);
        fields.add("name", self.name_of(instance, &ip));
        fields.add("ip", ip);
        fields.add("port", instance.addr().port);
        fields.add("runid", instance.id().unwrap_or_default());
        fields.add("flags", self.flags(at));
        instance.add_link_fields(&mut fields);
        if let Some(failover) = self.failover.filter(|_| at == MASTER) {
            fields.add("failover-state", failover.state_name());
        }
        instance.add_health_fields(&mut fields, ctx);
        if let Some(since_ms) = self.quorum.reached_ms().filter(|_| at == MASTER) {
            fields.add("o-down-time", ctx.age_ms(since_ms));
        }
        fields.add("down-after-milliseconds", self.settings.down_after_ms);
        instance.add_info_fields(&mut fields, client, ctx);
        match instance.kind() {
            InstanceKind::Master => {
                fields.add("config-epoch", self.config_epoch);
                fields.add("num-slaves", self.all(InstanceKind::Replica).len());
                fields.add("num-other-sentinels", self.all(InstanceKind::Sentinel).len());
                fields.add("quorum", self.settings.quorum);
                fields.add("failover-timeout", self.settings.failover_timeout_ms);
                fields.add("parallel-syncs", self.settings.parallel_syncs);
            }
            InstanceKind::Replica => {}
            InstanceKind::Sentinel => {
                let vote = self.quorum.vote_of(instance.addr());
                fields.add("voted-leader", vote.leader.as_deref().unwrap_or("?"));
                fields.add("voted-leader-epoch", vote.epoch);
            }
        }
        fields.into_reply()
    }

    fn flags(&self, at: usize) -> String {
        let instance = &self.instances[at];
        let failover = self.failover.filter(|_| at == MASTER);
        let flags = [
            instance.is_down().then_some("s_down"),
            (self.down(instance) == Down::Objectively).then_some("o_down"),
            Some(instance.kind().name()),
            (!instance.is_connected()).then_some("disconnected"),
            self.quorum.reports_down(instance.addr()).then_some("master_down"),
            failover.map(|_| "failover_in_progress"),
            (self.promoted_replica() == Some(at)).then_some("promoted"),
            self.reconf.flag(at),
            failover.filter(|failover| failover.is_forced()).map(|_| "force_failover"),
            instance.health().has_killed_script().then_some("script_kill_sent"),
        ];
        flags.into_iter().flatten().collect::<Vec<_>>().join(",")
    }

    fn name_of(&self, instance: &Instance, ip: &str) -> String {
        match instance.kind() {
            InstanceKind::Master => self.name.clone(),
            InstanceKind::Replica => format!("{ip}:{}", instance.addr().port),
            InstanceKind::Sentinel => instance.id().unwrap_or_default().to_owned(),
        }
    }

    fn down(&self, instance: &Instance) -> Down {
        match instance.is_down() {
            true if instance.kind() == InstanceKind::Master && self.quorum.is_reached() => {
                Down::Objectively
            }
            true => Down::Subjectively,
            false => Down::No,
        }
    }
}
