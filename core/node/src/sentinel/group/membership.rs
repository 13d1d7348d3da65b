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
use crate::sentinel::context::Turn;
use crate::sentinel::instance::{Instance, Kind};
use crate::sentinel::settings::Changed;

impl Group {
    pub fn announce(&self, turn: &mut Turn) {
        let quorum = self.settings.quorum;
        turn.tell(self.alert(Signal::Monitor, MASTER).saying(format_args!("quorum {quorum}")));
    }

    /// Returns the group as a restarted Sentinel would load it from its configuration file.
    pub fn restarted(&self, now_ms: u64) -> Group {
        let master = self.announced();
        let mut group = Group::new(self.name.clone(), master, self.settings.clone(), now_ms);
        (group.config_epoch, group.election) = (self.config_epoch, self.election.renewed());
        for addr in self.servers_but(master) {
            group.add(Instance::new(Kind::Replica, addr, now_ms));
        }
        for fellow in self.all(Kind::Sentinel) {
            group.add(Instance::fellow(fellow.id().unwrap_or_default(), fellow.addr(), now_ms));
        }
        group
    }

    /// Applies one option/value pair of SENTINEL SET; the error is the reply.
    pub fn set(&mut self, pair: &[String], turn: &mut Turn) -> Result<(), Reply> {
        let changed = self.settings.set(&pair[0], pair.get(1))?;
        if changed != Changed::Number {
            self.disconnect_up_to(Kind::Replica, turn);
        }
        let value = if changed == Changed::Password { "******" } else { &pair[1] };
        turn.tell(self.alert(Signal::Set, MASTER).saying(&pair[0]).saying(value));
        Ok(())
    }

    pub fn remove(mut self, turn: &mut Turn) {
        turn.tell(self.alert(Signal::Removed, MASTER));
        self.disconnect_up_to(Kind::Sentinel, turn);
    }

    /// Runs SENTINEL RESET: forgets the replicas, the other Sentinels and any failover, and keeps
    /// the master's address.
    pub fn reset(&mut self, turn: &mut Turn) {
        self.places(Kind::Sentinel).rev().for_each(|at| self.forget_fellow(at, turn));
        self.begin_anew(self.master().addr(), turn);
        turn.tell(self.alert(Signal::Reset, MASTER));
    }

    pub(super) fn switch_master(&mut self, to: Addr, turn: &mut Turn) {
        let (from, replicas) = (self.master().addr(), self.servers_but(to));
        let text = format!("{} {} {} {} {}", self.name, from.ip, from.port, to.ip, to.port);
        turn.because_of(Alert::new(Signal::Switch, Some(to), text), |turn| {
            self.begin_anew(to, turn);
            replicas.into_iter().for_each(|addr| self.add_replica(addr, turn));
            turn.save();
        });
    }

    pub(super) fn add_replica(&mut self, addr: Addr, turn: &mut Turn) {
        let at = self.add(Instance::new(Kind::Replica, addr, turn.now_ms()));
        turn.tell(self.alert(Signal::Replica, at));
    }

    pub(super) fn forget_fellow(&mut self, at: usize, turn: &mut Turn) {
        let mut fellow = self.instances.remove(at);
        fellow.disconnect(turn);
        self.quorum.forget(fellow.addr());
    }

    fn begin_anew(&mut self, master: Addr, turn: &mut Turn) {
        self.disconnect_up_to(Kind::Replica, turn);
        self.instances.retain(|instance| instance.kind() != Kind::Replica);
        self.instances[MASTER] = self.master().successor(master, turn.now_ms());
        self.quorum.withdraw();
        self.election = self.election.renewed();
        (self.failover, self.reconf) = (None, Reconf::default());
    }

    fn disconnect_up_to(&mut self, last: Kind, turn: &mut Turn) {
        let end = self.places(last).end;
        self.instances[..end].iter_mut().for_each(|instance| instance.disconnect(turn));
    }

    fn servers_but(&self, master: Addr) -> Vec<Addr> {
        let servers = self.all(Kind::Replica).iter().chain([self.master()]);
        servers.map(Instance::addr).filter(|&addr| addr != master).collect()
    }
}
