//! The failover state machine of the leading Sentinel.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelFailoverStateMachine`): each timer run takes at most
//! one step. The leader selects a replica and sends it SLAVEOF NO ONE. The promotion counts only
//! when the replica's INFO shows it. From then on, the leader reports the new master to clients and
//! in its hellos, and can no longer abort. Before that, it aborts if a state lasts longer than
//! `failover-timeout`. SENTINEL FAILOVER needs no ODOWN and no votes.

use hashslot_base::Addr;
use hashslot_store::Reply;

use super::{Group, MASTER};
use crate::io::alert::{Alert, Figure, Signal};
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{Instance, InstanceKind};

#[derive(Clone, Copy, Debug)]
pub(super) struct Failover {
    epoch: u64,
    trigger: Trigger,
    state: FailoverState,
    state_since_ms: u64,
}

/// What started a failover: ODOWN, which needs an election, or SENTINEL FAILOVER, which does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Automatic,
    Forced,
}

/// The state of a failover (`SENTINEL_FAILOVER_STATE_*`). Later states hold the index of the
/// selected replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FailoverState {
    WaitStart,
    SelectReplica,
    SendSlaveofNoOne(usize),
    WaitPromotion(usize),
    ReconfReplicas(usize),
    UpdateConfig(usize),
}

impl Failover {
    pub fn is_forced(self) -> bool {
        self.trigger == Trigger::Forced
    }

    pub fn is_over(self) -> bool {
        matches!(self.state, FailoverState::UpdateConfig(_))
    }

    pub fn state_name(self) -> &'static str {
        match self.state {
            FailoverState::WaitStart => "wait_start",
            FailoverState::SelectReplica => "select_slave",
            FailoverState::SendSlaveofNoOne(_) => "send_slaveof_noone",
            FailoverState::WaitPromotion(_) => "wait_promotion",
            FailoverState::ReconfReplicas(_) => "reconf_slaves",
            FailoverState::UpdateConfig(_) => "update_config",
        }
    }
}

impl Group {
    /// The master address reported to clients and in hellos: the promoted replica's once its
    /// promotion is confirmed (`sentinelGetCurrentMasterAddress`).
    pub fn current_master_addr(&self) -> Addr {
        match self.failover.map(|failover| failover.state) {
            Some(FailoverState::ReconfReplicas(at) | FailoverState::UpdateConfig(at)) => {
                self.instances[at].addr()
            }
            Some(_) | None => self.master().addr(),
        }
    }

    /// Runs SENTINEL FAILOVER: starts a failover without ODOWN or votes.
    pub fn force_failover(&mut self, ctx: &mut SentinelContext) -> Reply {
        if self.failover.is_some() {
            return Reply::error("INPROG Failover already in progress");
        }
        if self.select_replica(ctx).is_none() {
            return Reply::error("NOGOODSLAVE No suitable replica to promote");
        }
        let text = format!("Executing user requested FAILOVER of '{}'", self.name);
        let forced = Alert::new(Signal::Forced, Some(self.master().addr()), text);
        ctx.emit_then(forced, |ctx| self.begin_failover(Trigger::Forced, ctx));
        Reply::ok()
    }

    /// The index of the replica selected for promotion in the current failover.
    pub(super) fn promoted_replica(&self) -> Option<usize> {
        match self.failover?.state {
            FailoverState::WaitStart | FailoverState::SelectReplica => None,
            FailoverState::SendSlaveofNoOne(at)
            | FailoverState::WaitPromotion(at)
            | FailoverState::ReconfReplicas(at)
            | FailoverState::UpdateConfig(at) => Some(at),
        }
    }

    pub(super) fn begin_failover(&mut self, trigger: Trigger, ctx: &mut SentinelContext) {
        let (epoch, state_since_ms) = (ctx.raise_epoch(), ctx.now_ms());
        self.failover =
            Some(Failover { epoch, trigger, state: FailoverState::WaitStart, state_since_ms });
        self.election.note_attempt(ctx);
        ctx.emit_then(self.alert(Signal::Try, MASTER).with(Figure::Epoch(epoch)), |ctx| {
            if trigger == Trigger::Automatic {
                self.indices(InstanceKind::Sentinel).for_each(|at| self.ask_sentinel(at, ctx));
            }
        });
    }

    pub(super) fn advance_failover(&mut self, ctx: &mut SentinelContext) {
        let Some(Failover { epoch, trigger, state, state_since_ms }) = self.failover else {
            return;
        };
        let is_late = ctx.age_ms(state_since_ms) > self.settings.failover_timeout_ms;
        match state {
            FailoverState::WaitStart => match self.count_votes(epoch, trigger, ctx) {
                Some(won @ Alert { signal: Signal::Elected, .. }) => {
                    ctx.emit(won);
                    ctx.emit(self.alert(Signal::Selecting, MASTER));
                    self.set_failover_state(FailoverState::SelectReplica, ctx);
                }
                Some(lost) => self.abort_failover(lost, ctx),
                None => {}
            },
            FailoverState::SelectReplica => match self.select_replica(ctx) {
                Some(at) => {
                    ctx.emit(self.alert(Signal::Selected, at));
                    ctx.emit(self.alert(Signal::Promoting, at));
                    self.set_failover_state(FailoverState::SendSlaveofNoOne(at), ctx);
                }
                None => self.abort_failover(self.alert(Signal::NoGoodReplica, MASTER), ctx),
            },
            FailoverState::SendSlaveofNoOne(at) if self.instances[at].is_connected() => {
                self.send_slaveof(at, None, Signal::AwaitsPromotion, ctx);
                self.set_failover_state(FailoverState::WaitPromotion(at), ctx);
            }
            FailoverState::SendSlaveofNoOne(_) | FailoverState::WaitPromotion(_) if is_late => {
                self.abort_failover(self.alert(Signal::NotPromoted, MASTER), ctx);
            }
            FailoverState::ReconfReplicas(at) => {
                self.reconfigure_next(ctx);
                if self.instances[at].is_down() || !is_late && !self.are_all_reconfigured() {
                    return;
                }
                if is_late {
                    ctx.emit(self.alert(Signal::EndForTimeout, MASTER));
                }
                ctx.emit(self.alert(Signal::End, MASTER));
                if is_late {
                    self.reconfigure_rest(ctx);
                }
                self.set_failover_state(FailoverState::UpdateConfig(at), ctx);
            }
            FailoverState::SendSlaveofNoOne(_)
            | FailoverState::WaitPromotion(_)
            | FailoverState::UpdateConfig(_) => {}
        }
    }

    /// Handles the selected replica's INFO reporting the master role: adopts the failover's epoch
    /// and starts reconfiguring the other replicas.
    pub(super) fn on_promotion(&mut self, at: usize, ctx: &mut SentinelContext) {
        let Some(Failover { epoch, state: FailoverState::WaitPromotion(_), .. }) = self.failover
        else {
            return;
        };
        self.config_epoch = epoch;
        self.set_failover_state(FailoverState::ReconfReplicas(at), ctx);
        ctx.flush_config();
        ctx.emit(self.alert(Signal::Promoted, at).with(Figure::Epoch(epoch)));
        ctx.emit(self.alert(Signal::Reconfiguring, MASTER));
        self.instances.iter_mut().for_each(Instance::make_hello_due);
    }

    fn set_failover_state(&mut self, state: FailoverState, ctx: &SentinelContext) {
        if let Some(failover) = &mut self.failover {
            (failover.state, failover.state_since_ms) = (state, ctx.now_ms());
        }
    }

    fn abort_failover(&mut self, why: Alert, ctx: &mut SentinelContext) {
        ctx.emit(why);
        self.failover = None;
    }
}
