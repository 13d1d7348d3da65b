//! Changes to a group's instances after a failover, a reset, or a restart of the Sentinel.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelResetMaster, sentinelResetMasterAndChangeAddress,
//! rewriteConfigSentinelOption`): a Sentinel never forgets a replica or another Sentinel by itself.
//! When the master changes, the old one becomes a replica, and the state of all servers is polled
//! anew. A restart keeps the addresses, the settings, and the epochs.

use hashslot_base::Addr;
use hashslot_store::Reply;

use super::{Group, MASTER, Reconf};
use crate::io::alert::{Alert, Signal};
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{Instance, InstanceKind};
use crate::sentinel::settings::Changed;

impl Group {
    pub fn emit_monitor_event(&self, ctx: &mut SentinelContext) {
        let quorum = self.settings.quorum;
        ctx.emit(self.alert(Signal::Monitor, MASTER).append(format_args!("quorum {quorum}")));
    }

    /// Returns the group as a restarted Sentinel would load it from its configuration file.
    pub fn restarted(&self, now_ms: u64) -> Group {
        let master = self.current_master_addr();
        let host = self.master().host.clone().filter(|_| master == self.master().addr());
        let group = Group::new(self.name.clone(), master, self.settings.clone(), now_ms);
        let mut group = group.with_master_host(host);
        (group.config_epoch, group.election) = (self.config_epoch, self.election.cleared());
        for addr in self.servers_except(master) {
            group.add(Instance::new(InstanceKind::Replica, addr, now_ms));
        }
        for sentinel in self.all(InstanceKind::Sentinel) {
            group.add(Instance::sentinel(
                sentinel.id().unwrap_or_default(),
                sentinel.addr(),
                now_ms,
            ));
        }
        group
    }

    /// Applies one option of SENTINEL SET; the error is the reply.
    pub fn set(
        &mut self,
        name: &str,
        values: &[String],
        ctx: &mut SentinelContext,
    ) -> Result<(), Reply> {
        let changed = self.settings.set(name, values)?;
        match changed {
            Changed::Number => {}
            Changed::User | Changed::Password => self.disconnect_up_to(InstanceKind::Replica, ctx),
            Changed::Rename => {
                let renames = &self.settings.renames;
                self.instances.iter_mut().for_each(|instance| instance.set_renames(renames));
            }
        }
        let value = if changed == Changed::Password { "******" } else { &values.join(" ") };
        ctx.emit(self.alert(Signal::Set, MASTER).append(name).append(value));
        Ok(())
    }

    pub fn remove(mut self, ctx: &mut SentinelContext) {
        ctx.emit(self.alert(Signal::Removed, MASTER));
        self.disconnect_up_to(InstanceKind::Sentinel, ctx);
    }

    /// Runs SENTINEL RESET: forgets the replicas, the other Sentinels and any failover, and keeps
    /// the master's address.
    pub fn reset(&mut self, ctx: &mut SentinelContext) {
        self.indices(InstanceKind::Sentinel).rev().for_each(|at| self.remove_sentinel(at, ctx));
        self.reset_master(self.master().addr(), ctx);
        ctx.emit(self.alert(Signal::Reset, MASTER));
    }

    pub(super) fn switch_master(&mut self, to: Addr, ctx: &mut SentinelContext) {
        let (from, replicas) = (self.master().addr(), self.servers_except(to));
        let text = format!("{} {} {} {} {}", self.name, from.ip, from.port, to.ip, to.port);
        ctx.emit_then(Alert::new(Signal::Switch, Some(to), text), |ctx| {
            self.reset_master(to, ctx);
            replicas.into_iter().for_each(|addr| self.add_replica(addr, ctx));
            ctx.flush_config();
        });
    }

    pub(super) fn add_replica(&mut self, addr: Addr, ctx: &mut SentinelContext) {
        let at = self.add(Instance::new(InstanceKind::Replica, addr, ctx.now_ms()));
        ctx.emit(self.alert(Signal::Replica, at));
    }

    pub(super) fn remove_sentinel(&mut self, at: usize, ctx: &mut SentinelContext) {
        let mut sentinel = self.instances.remove(at);
        sentinel.disconnect(ctx);
        self.quorum.forget(sentinel.addr());
    }

    fn reset_master(&mut self, master: Addr, ctx: &mut SentinelContext) {
        self.disconnect_up_to(InstanceKind::Replica, ctx);
        self.instances.retain(|instance| instance.kind() != InstanceKind::Replica);
        self.instances[MASTER] = self.master().replacement(master, ctx.now_ms());
        self.quorum.clear_odown();
        self.election = self.election.cleared();
        (self.failover, self.reconf) = (None, Reconf::default());
    }

    fn disconnect_up_to(&mut self, last: InstanceKind, ctx: &mut SentinelContext) {
        let end = self.indices(last).end;
        self.instances[..end].iter_mut().for_each(|instance| instance.disconnect(ctx));
    }

    fn servers_except(&self, master: Addr) -> Vec<Addr> {
        let servers = self.all(InstanceKind::Replica).iter().chain([self.master()]);
        servers.map(Instance::addr).filter(|&addr| addr != master).collect()
    }
}
