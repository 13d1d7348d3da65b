//! A Sentinel's global state (id, current epoch, TILT), and the context that emits its events.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelEvent, sentinelFlushConfig`): the epoch only grows.
//! The Sentinel rewrites its configuration file whenever state changes that must survive a restart.
//! How we differ: there is no file; a restart copies this state from the old process.

use hashslot_base::NodeId;

use super::host_names::HostNames;
use super::tilt::Tilt;
use crate::io::alert::{Alert, Figure, Signal};
use crate::io::bus_message::Publication;
use crate::io::fact::Fact;
use crate::server::{PublishScope, Server};

#[derive(Clone, Debug)]
pub(super) struct Myself {
    id: NodeId,
    epoch: u64,
    tilt: Tilt,
    pub names: HostNames,
}

impl Myself {
    pub fn new(id: NodeId, epoch: u64, now_ms: u64) -> Myself {
        Myself { id, epoch, tilt: Tilt::new(now_ms), names: HostNames::default() }
    }

    pub fn id(&self) -> NodeId {
        self.id
    }

    pub fn epoch(&self) -> u64 {
        self.epoch
    }
}

/// The Sentinel's global state and its server, borrowed while one input is handled.
pub(super) struct SentinelContext<'a> {
    myself: &'a mut Myself,
    server: &'a mut Server,
}

impl<'a> SentinelContext<'a> {
    pub fn new(myself: &'a mut Myself, server: &'a mut Server) -> SentinelContext<'a> {
        SentinelContext { myself, server }
    }

    pub fn server(&mut self) -> &mut Server {
        self.server
    }

    pub fn names(&self) -> &HostNames {
        &self.myself.names
    }

    /// This Sentinel's id as a hex string, as used in messages.
    pub fn id(&self) -> String {
        self.myself.id.to_string()
    }

    pub fn epoch(&self) -> u64 {
        self.myself.epoch
    }

    pub fn now_ms(&self) -> u64 {
        self.server.now_ms()
    }

    /// The milliseconds elapsed since `at_ms`; 0 if it is in the future.
    pub fn age_ms(&self, at_ms: u64) -> u64 {
        self.now_ms().saturating_sub(at_ms)
    }

    /// Whether `at_ms` is `None` or further in the past than the given duration.
    pub fn is_older(&self, at_ms: Option<u64>, duration_ms: u64) -> bool {
        at_ms.is_none_or(|at_ms| self.age_ms(at_ms) > duration_ms)
    }

    /// How long the Sentinel has been in TILT mode; `None` if it is not.
    pub fn tilted_ms(&self) -> Option<u64> {
        self.myself.tilt.since_ms().map(|since_ms| self.age_ms(since_ms))
    }

    pub fn is_tilted(&self) -> bool {
        self.tilted_ms().is_some()
    }

    pub fn check_tilt(&mut self) {
        if let Some(alert) = self.myself.tilt.on_tick(self.server.now_ms()) {
            self.emit(alert);
        }
    }

    /// Adopts another Sentinel's epoch if it is greater than the current one.
    pub fn observe_epoch(&mut self, epoch: u64) {
        if epoch > self.epoch() {
            self.flush_config();
            self.set_epoch(epoch);
        }
    }

    /// Increments the current epoch and returns it.
    pub fn raise_epoch(&mut self) -> u64 {
        self.set_epoch(self.epoch().saturating_add(1));
        self.epoch()
    }

    fn set_epoch(&mut self, epoch: u64) {
        self.myself.epoch = epoch;
        self.emit(Alert::new(Signal::NewEpoch, None, epoch.to_string()).with(Figure::Epoch(epoch)));
    }

    pub fn flush_config(&mut self) {
        self.emit(Alert::new(Signal::Saved, None, "Sentinel new configuration saved on disk"));
    }

    pub fn emit(&mut self, alert: Alert) {
        self.emit_then(alert, |_| {});
    }

    /// Emits an event (`sentinelEvent`), then runs the closure with the event as the cause of its
    /// effects.
    pub fn emit_then(&mut self, alert: Alert, action: impl FnOnce(&mut SentinelContext)) {
        if alert.signal.is_published() {
            let (channel, message) = (alert.signal.name().into(), alert.text.to_string().into());
            self.server.publish_locally(PublishScope::Everybody, &Publication { channel, message });
        }
        let scope = self.server.out().begin(Fact::Alert(alert));
        action(self);
        self.server.out().end(scope);
    }
}
