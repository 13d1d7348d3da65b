//! A Sentinel's periodic work for one group.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelHandleRedisInstance, sentinelSendPeriodicCommands`):
//! the master is handled first, with all decisions about it. In TILT, nothing is decided. Servers
//! are polled with INFO every ten seconds. A replica is polled every second if its master link is
//! down, the master is ODOWN, or a failover is in progress.

use super::{Group, MASTER};
use crate::sentinel::context::Turn;
use crate::sentinel::instance::{INFO_MS, Kind, PING_MS};

const URGENT_INFO_MS: u64 = 1_000;

impl Group {
    pub fn on_tick(&mut self, turn: &mut Turn) {
        self.watch(MASTER, turn);
        if !turn.is_tilted() {
            self.check_quorum(turn);
            self.consider_failover(turn);
            self.advance_failover(turn);
            self.refresh_opinions(turn);
        }
        (MASTER + 1..self.instances.len()).for_each(|at| self.watch(at, turn));
        if self.failover.is_some_and(|failover| failover.is_over()) {
            self.switch_master(self.announced(), turn);
        }
    }

    fn watch(&mut self, at: usize, turn: &mut Turn) {
        let down_after_ms = self.settings.down_after_ms;
        let periods = (down_after_ms.min(PING_MS), self.info_period_ms(at));
        let hello = self.instances[at].is_hello_due(turn).then(|| self.hello(turn));
        let instance = &mut self.instances[at];
        instance.connect(&self.settings, turn);
        instance.poll(periods, hello.as_deref(), turn);
        if !turn.is_tilted()
            && let Some(signal) = instance.check_health(down_after_ms, turn)
        {
            turn.tell(self.alert(signal, at));
        }
    }

    fn info_period_ms(&self, at: usize) -> u64 {
        let instance = &self.instances[at];
        let is_urgent = self.quorum.is_reached()
            || self.failover.is_some()
            || instance.report().link_down_ms != 0;
        if instance.kind() == Kind::Replica && is_urgent { URGENT_INFO_MS } else { INFO_MS }
    }
}
