//! A Sentinel's periodic work for one group.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelHandleRedisInstance, sentinelSendPeriodicCommands`):
//! the master is handled first, with all decisions about it. In TILT, nothing is decided. Servers
//! are polled with INFO every ten seconds. A replica is polled every second if its master link is
//! down, the master is ODOWN, or a failover is in progress.

use super::{Group, MASTER};
use crate::io::alert::{Figure, Signal};
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{INFO_PERIOD_MS, InstanceKind, PING_PERIOD_MS};

const FAST_INFO_PERIOD_MS: u64 = 1_000;

impl Group {
    pub fn on_tick(&mut self, ctx: &mut SentinelContext) {
        self.monitor_instance(MASTER, ctx);
        if !ctx.is_tilted() {
            self.check_objectively_down(ctx);
            self.start_failover_if_needed(ctx);
            self.advance_failover(ctx);
            self.ask_other_sentinels(ctx);
        }
        (MASTER + 1..self.instances.len()).for_each(|at| self.monitor_instance(at, ctx));
        if self.failover.is_some_and(|failover| failover.is_over()) {
            self.switch_master(self.current_master_addr(), ctx);
        }
    }

    fn monitor_instance(&mut self, at: usize, ctx: &mut SentinelContext) {
        let down_after_ms = self.settings.down_after_ms;
        let periods = (down_after_ms.min(PING_PERIOD_MS), self.info_period_ms(at));
        let hello = self.instances[at].is_hello_due(ctx).then(|| self.hello(ctx));
        let instance = &mut self.instances[at];
        instance.connect(&self.settings, ctx);
        instance.send_periodic_commands(periods, hello.as_deref(), ctx);
        let is_responsive = !instance.is_unresponsive(down_after_ms, ctx);
        if !ctx.is_tilted()
            && let Some(signal) = instance.check_subjectively_down(down_after_ms, ctx)
        {
            let is_for_role = signal == Signal::Sdown && is_responsive;
            let figure = if is_for_role { Figure::ReplicaRole } else { Figure::None };
            ctx.emit(self.alert(signal, at).with(figure));
        }
    }

    fn info_period_ms(&self, at: usize) -> u64 {
        let instance = &self.instances[at];
        let is_urgent = self.quorum.is_reached()
            || self.failover.is_some()
            || instance.report().link_down_ms != 0;
        if instance.kind() == InstanceKind::Replica && is_urgent {
            FAST_INFO_PERIOD_MS
        } else {
            INFO_PERIOD_MS
        }
    }
}
