//! Reactions to a server's INFO: replica discovery, promotion, and correction of wrong roles.
//!
//! The problem: a master that returns after a failover still reports the master role. But so does a
//! replica that another Sentinel has just promoted, and that one must stay a master.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelRefreshInstanceInfo, sentinelMasterLooksSane`): a
//! Sentinel corrects a replica only while its own master is healthy, and only after a delay in
//! which a hello could bring a newer configuration. It waits eight seconds for a replica that acts
//! as a master. It waits for `failover-timeout` if the replica replicates another master.

use hashslot_base::Addr;

use super::{Group, MASTER};
use crate::io::alert::Signal;
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{HELLO_PERIOD_MS, INFO_PERIOD_MS, InstanceKind};

impl Group {
    pub(super) fn on_info(&mut self, at: usize, info: &str, ctx: &mut SentinelContext) {
        let changes = self.instances[at].on_info(info, ctx.now_ms());
        let (kind, role) = (self.instances[at].kind(), self.instances[at].report().role);
        if changes.has_restarted {
            ctx.emit(self.alert(Signal::Reboot, at));
            let period_ms = self.settings.reboot_down_after_ms;
            if at == MASTER && period_ms > 0 {
                self.instances[at].expect_pong_by(ctx.now_ms().saturating_add(period_ms));
            }
        }
        if at == MASTER {
            self.discover_replicas(ctx);
        }
        if changes.has_other_role {
            let signal = if role == kind { Signal::ExpectedRole } else { Signal::UnexpectedRole };
            ctx.emit(self.alert(signal, at).append("new reported role is").append(role.name()));
        }
        if kind != InstanceKind::Replica || ctx.is_tilted() {
            return;
        }
        if role == InstanceKind::Master && self.promoted_replica() == Some(at) {
            return self.on_promotion(at, ctx);
        }
        if let Some(signal) = self.needed_correction(at, ctx) {
            self.send_slaveof(at, Some(self.master().addr()), signal, ctx);
        }
        if role == InstanceKind::Replica {
            self.update_reconf_progress(at, ctx);
        }
    }

    /// Emits the event `signal` and sends SLAVEOF to a server; `None` means NO ONE.
    pub(super) fn send_slaveof(
        &mut self,
        at: usize,
        to: Option<Addr>,
        signal: Signal,
        ctx: &mut SentinelContext,
    ) {
        ctx.emit_then(self.alert(signal, at), |ctx| self.instances[at].send_slaveof(to, ctx));
    }

    fn discover_replicas(&mut self, ctx: &mut SentinelContext) {
        for addr in self.master().report().replicas.clone() {
            if self.find(InstanceKind::Replica, addr).is_none() {
                self.add_replica(addr, ctx);
                ctx.flush_config();
            }
        }
    }

    /// The event (`Convert` or `Fix`) for a misconfigured replica that must be sent SLAVEOF now;
    /// `None` if no correction is due.
    fn needed_correction(&self, at: usize, ctx: &SentinelContext) -> Option<Signal> {
        let (master, replica) = (self.master(), &self.instances[at]);
        let (signal, wait_ms) = if replica.report().role == InstanceKind::Master {
            (Signal::Convert, 4 * HELLO_PERIOD_MS)
        } else if replica.report().master != Some(master.addr()) {
            (Signal::Fix, self.settings.failover_timeout_ms)
        } else {
            return None;
        };
        let master_looks_sane = master.report().role == InstanceKind::Master
            && !master.is_down()
            && !ctx.is_older(master.info_refresh_ms(), 2 * INFO_PERIOD_MS);
        let has_waited = ctx.is_older(replica.health().last_sdown_ms(), wait_ms)
            && ctx.age_ms(replica.conf_change_ms()) > wait_ms;
        (master_looks_sane && has_waited).then_some(signal)
    }
}
