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
use crate::sentinel::context::Turn;
use crate::sentinel::instance::{Instance, Kind};

#[derive(Clone, Copy, Debug)]
pub(super) struct Failover {
    epoch: u64,
    mandate: Mandate,
    stage: Stage,
    stage_since_ms: u64,
}

/// What started a failover: ODOWN, which needs an election, or SENTINEL FAILOVER, which does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mandate {
    Votes,
    Command,
}

/// The state of a failover (`SENTINEL_FAILOVER_STATE_*`). Later states hold the index of the
/// selected replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Election,
    Choice,
    Order(usize),
    Promotion(usize),
    Reconf(usize),
    Over(usize),
}

impl Failover {
    pub fn is_forced(self) -> bool {
        self.mandate == Mandate::Command
    }

    pub fn is_over(self) -> bool {
        matches!(self.stage, Stage::Over(_))
    }

    pub fn stage_name(self) -> &'static str {
        match self.stage {
            Stage::Election => "wait_start",
            Stage::Choice => "select_slave",
            Stage::Order(_) => "send_slaveof_noone",
            Stage::Promotion(_) => "wait_promotion",
            Stage::Reconf(_) => "reconf_slaves",
            Stage::Over(_) => "update_config",
        }
    }
}

impl Group {
    /// The master address reported to clients and in hellos: the promoted replica's once its
    /// promotion is confirmed (`sentinelGetCurrentMasterAddress`).
    pub fn announced(&self) -> Addr {
        match self.failover.map(|failover| failover.stage) {
            Some(Stage::Reconf(at) | Stage::Over(at)) => self.instances[at].addr(),
            Some(_) | None => self.master().addr(),
        }
    }

    /// Runs SENTINEL FAILOVER: starts a failover without ODOWN or votes.
    pub fn force_failover(&mut self, turn: &mut Turn) -> Reply {
        if self.failover.is_some() {
            return Reply::error("INPROG Failover already in progress");
        }
        if self.best_replica(turn).is_none() {
            return Reply::error("NOGOODSLAVE No suitable replica to promote");
        }
        let text = format!("Executing user requested FAILOVER of '{}'", self.name);
        let forced = Alert::new(Signal::Forced, Some(self.master().addr()), text);
        turn.because_of(forced, |turn| self.begin_failover(Mandate::Command, turn));
        Reply::ok()
    }

    /// The index of the replica selected for promotion in the current failover.
    pub(super) fn chosen(&self) -> Option<usize> {
        match self.failover?.stage {
            Stage::Election | Stage::Choice => None,
            Stage::Order(at) | Stage::Promotion(at) | Stage::Reconf(at) | Stage::Over(at) => {
                Some(at)
            }
        }
    }

    pub(super) fn begin_failover(&mut self, mandate: Mandate, turn: &mut Turn) {
        let (epoch, stage_since_ms) = (turn.raise_epoch(), turn.now_ms());
        self.failover = Some(Failover { epoch, mandate, stage: Stage::Election, stage_since_ms });
        self.election.note_attempt(turn);
        turn.because_of(self.alert(Signal::Try, MASTER).with(Figure::Epoch(epoch)), |turn| {
            if mandate == Mandate::Votes {
                self.places(Kind::Sentinel).for_each(|at| self.ask_fellow(at, turn));
            }
        });
    }

    pub(super) fn advance_failover(&mut self, turn: &mut Turn) {
        let Some(Failover { epoch, mandate, stage, stage_since_ms }) = self.failover else {
            return;
        };
        let is_late = turn.age_ms(stage_since_ms) > self.settings.failover_timeout_ms;
        match stage {
            Stage::Election => match self.count_votes(epoch, mandate, turn) {
                Some(won @ Alert { signal: Signal::Elected, .. }) => {
                    turn.tell(won);
                    turn.tell(self.alert(Signal::Selecting, MASTER));
                    self.enter(Stage::Choice, turn);
                }
                Some(lost) => self.give_up(lost, turn),
                None => {}
            },
            Stage::Choice => match self.best_replica(turn) {
                Some(at) => {
                    turn.tell(self.alert(Signal::Selected, at));
                    turn.tell(self.alert(Signal::Promoting, at));
                    self.enter(Stage::Order(at), turn);
                }
                None => self.give_up(self.alert(Signal::NoGoodReplica, MASTER), turn),
            },
            Stage::Order(at) if self.instances[at].is_connected() => {
                self.reassign(at, None, Signal::AwaitsPromotion, turn);
                self.enter(Stage::Promotion(at), turn);
            }
            Stage::Order(_) | Stage::Promotion(_) if is_late => {
                self.give_up(self.alert(Signal::NotPromoted, MASTER), turn);
            }
            Stage::Reconf(at) => {
                self.reconfigure_next(turn);
                if self.instances[at].is_down() || !is_late && !self.are_all_reconfigured() {
                    return;
                }
                if is_late {
                    turn.tell(self.alert(Signal::EndForTimeout, MASTER));
                }
                turn.tell(self.alert(Signal::End, MASTER));
                if is_late {
                    self.reconfigure_rest(turn);
                }
                self.enter(Stage::Over(at), turn);
            }
            Stage::Order(_) | Stage::Promotion(_) | Stage::Over(_) => {}
        }
    }

    /// Handles the selected replica's INFO reporting the master role: adopts the failover's epoch
    /// and starts reconfiguring the other replicas.
    pub(super) fn on_promotion(&mut self, at: usize, turn: &mut Turn) {
        let Some(Failover { epoch, stage: Stage::Promotion(_), .. }) = self.failover else {
            return;
        };
        self.config_epoch = epoch;
        self.enter(Stage::Reconf(at), turn);
        turn.save();
        turn.tell(self.alert(Signal::Promoted, at).with(Figure::Epoch(epoch)));
        turn.tell(self.alert(Signal::Reconfiguring, MASTER));
        self.instances.iter_mut().for_each(Instance::make_hello_due);
    }

    fn enter(&mut self, stage: Stage, turn: &Turn) {
        if let Some(failover) = &mut self.failover {
            (failover.stage, failover.stage_since_ms) = (stage, turn.now_ms());
        }
    }

    fn give_up(&mut self, why: Alert, turn: &mut Turn) {
        turn.tell(why);
        self.failover = None;
    }
}
