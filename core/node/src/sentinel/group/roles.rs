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
use crate::sentinel::context::Turn;
use crate::sentinel::instance::{HELLO_MS, INFO_MS, Kind};

impl Group {
    pub(super) fn on_info(&mut self, at: usize, info: &str, turn: &mut Turn) {
        let changes = self.instances[at].on_info(info, turn.now_ms());
        let (kind, role) = (self.instances[at].kind(), self.instances[at].report().role);
        if changes.has_restarted {
            turn.tell(self.alert(Signal::Reboot, at));
        }
        if at == MASTER {
            self.learn_replicas(turn);
        }
        if changes.has_other_role {
            let signal = if role == kind { Signal::ExpectedRole } else { Signal::UnexpectedRole };
            turn.tell(self.alert(signal, at).saying("new reported role is").saying(role.name()));
        }
        if kind != Kind::Replica || turn.is_tilted() {
            return;
        }
        if role == Kind::Master && self.chosen() == Some(at) {
            return self.on_promotion(at, turn);
        }
        if let Some(signal) = self.correction(at, turn) {
            self.reassign(at, Some(self.master().addr()), signal, turn);
        }
        if role == Kind::Replica {
            self.note_progress(at, turn);
        }
    }

    /// Emits the event `signal` and sends SLAVEOF to a server; `None` means NO ONE.
    pub(super) fn reassign(
        &mut self,
        at: usize,
        to: Option<Addr>,
        signal: Signal,
        turn: &mut Turn,
    ) {
        turn.because_of(self.alert(signal, at), |turn| self.instances[at].reassign(to, turn));
    }

    fn learn_replicas(&mut self, turn: &mut Turn) {
        for addr in self.master().report().replicas.clone() {
            if self.find(Kind::Replica, addr).is_none() {
                self.add_replica(addr, turn);
                turn.save();
            }
        }
    }

    /// The event (`Convert` or `Fix`) for a misconfigured replica that must be sent SLAVEOF now;
    /// `None` if no correction is due.
    fn correction(&self, at: usize, turn: &Turn) -> Option<Signal> {
        let (master, replica) = (self.master(), &self.instances[at]);
        let (signal, wait_ms) = if replica.report().role == Kind::Master {
            (Signal::Convert, 4 * HELLO_MS)
        } else if replica.report().master != Some(master.addr()) {
            (Signal::Fix, self.settings.failover_timeout_ms)
        } else {
            return None;
        };
        let is_master_well = master.report().role == Kind::Master
            && !master.is_down()
            && !turn.is_older(master.reported_ms(), 2 * INFO_MS);
        let has_waited = turn.is_older(replica.health().marked_ms(), wait_ms)
            && turn.age_ms(replica.follows_since_ms()) > wait_ms;
        (is_master_well && has_waited).then_some(signal)
    }
}
