//! The periodic work of a server (`serverCron`), and its work before each sleep (`beforeSleep`).

use crate::io::Effect;
use crate::server::debug::keys::ActiveExpire;
use crate::server::latency::{self, cost};
use crate::server::memory::evict::{self};
use crate::server::mode::Mode;
use crate::server::process::stats::Stat;
use crate::server::replication::failover;
use crate::server::{Server, TICKS_PER_SECOND, tracking};

impl Server {
    /// Runs the periodic tasks, ten times a second (`serverCron`).
    pub fn tick(&mut self) {
        self.ticks += 1;
        self.stats.sample(self.now_ms());
        self.expire_keys();
        tracking::hold_to_limit(self);
        self.persist();
        self.check_pause();
        if self.is_new_second() {
            self.source_round();
            self.sink_round();
            self.close_unused_targets();
            self.close_idle_clients();
        }
    }

    /// Whether the once-a-second tasks are due in this cron run.
    pub fn is_new_second(&self) -> bool {
        self.ticks.is_multiple_of(TICKS_PER_SECOND)
    }

    /// Serves unblocked clients and flushes replies at the end of an event loop iteration
    /// (`beforeSleep`).
    pub fn before_sleep(&mut self, mode: &mut dyn Mode) {
        if self.scripts.are_busy() {
            return self.flush_clients();
        }
        evict::follow_limit(self);
        failover::advance_swap(self);
        self.settle_waits();
        self.serve_ready_keys();
        self.serve_woken_clients(mode);
        if !self.check_pause() {
            self.ask_for_acks();
        }
        tracking::tell_of_prefixes(self);
        self.flush_clients();
        if let Some((conn, span)) = self.waits_for.take() {
            self.out.push(Effect::Busy { span, awaits: Some(conn) });
        }
    }

    /// Deletes expired keys on a master; runs ten times a second (`activeExpireCycle`).
    fn expire_keys(&mut self) {
        const KEYS_PER_TICK: usize = 200;
        let has_due_fields = self.keyspace.hash_with_due_fields(self.now).is_some();
        let has_some = self.keyspace.expiring_len() > 0 || has_due_fields;
        let is_on = self.active_expire == ActiveExpire::On && has_some;
        if is_on && !self.is_replica() && !self.pauses.any() {
            let before = (self.config.latency_least_ms > 0).then(|| self.keyspace.clone());
            let mut context = self.call_context();
            let outcome =
                hashslot_store::active_expire(&mut self.keyspace, &mut context, KEYS_PER_TICK);
            self.end_context(context);
            if let Some(before) = before {
                let elements = outcome.touched.iter().map(|key| before.elements(key)).sum();
                latency::watch(self, "expire-cycle", cost::of_elements(elements));
            }
            self.touch_keys(&outcome.touched);
            let keys = outcome.propagate.iter().filter(|call| call[0] == "DEL");
            self.stats.add(Stat::ExpiredKeys, keys.count() as u64);
            self.propagate(outcome.propagate);
        }
    }
}
