//! Selection of the replica to promote.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelSelectSlave`). A replica is eligible if:
//! 1. it is connected, not SDOWN, and has answered a ping in the last five seconds;
//! 2. its `replica-priority` is not 0;
//! 3. its INFO is at most five seconds old, or 30 while the master is not SDOWN;
//! 4. it lost its master at most ten times `down-after-milliseconds` before the master was SDOWN.
//!
//! The lowest priority wins, then the greatest offset, then the smallest run id.

use std::cmp::Reverse;

use hashslot_base::Addr;

use super::Group;
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{INFO_PERIOD_MS, Instance, InstanceKind, PING_PERIOD_MS};

const VALIDITY_MS: u64 = 5 * PING_PERIOD_MS;

/// A replica as a Sentinel judges it for a promotion.
#[derive(Clone, Copy, Debug)]
pub struct PromotionCandidate {
    /// The address under which the Sentinel knows the replica.
    pub addr: Addr,
    /// The first rule that the replica breaks; `None` if it is eligible.
    pub ineligibility: Option<Ineligibility>,
}

/// The reason why a Sentinel does not select a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Ineligibility {
    /// The replica is disconnected, or does not answer pings.
    Down,
    /// Its `replica-priority` is 0.
    PriorityZero,
    /// Its last INFO is too old.
    StaleInfo,
    /// It lost its master `missed_ms` before the master was SDOWN, which exceeds `limit_ms`.
    LinkDown { missed_ms: u64, limit_ms: u64 },
}

impl Group {
    /// The index of the best replica to promote (`sentinelSelectSlave`); `None` if none is
    /// eligible.
    pub(super) fn select_replica(&self, ctx: &SentinelContext) -> Option<usize> {
        let fit = self
            .indices(InstanceKind::Replica)
            .filter(|&at| self.ineligibility(&self.instances[at], ctx.now_ms()).is_none());
        fit.min_by_key(|&at| rank(&self.instances[at]))
    }

    /// All replicas, in the order of preference.
    pub fn promotion_candidates(&self, now_ms: u64) -> Vec<PromotionCandidate> {
        let mut replicas: Vec<&Instance> = self.all(InstanceKind::Replica).iter().collect();
        replicas.sort_by_key(|&replica| rank(replica));
        let judge = |replica: &Instance| PromotionCandidate {
            addr: replica.addr(),
            ineligibility: self.ineligibility(replica, now_ms),
        };
        replicas.into_iter().map(judge).collect()
    }

    fn ineligibility(&self, replica: &Instance, now_ms: u64) -> Option<Ineligibility> {
        let age_ms = |at_ms: u64| now_ms.saturating_sub(at_ms);
        let down_ms = self.master().health().down_since_ms().map(age_ms);
        let info_ms_max = if down_ms.is_some() { VALIDITY_MS } else { 3 * INFO_PERIOD_MS };
        let alone_ms = u64::try_from(replica.report().link_down_ms).unwrap_or(0);
        let missed_ms = alone_ms.saturating_sub(down_ms.unwrap_or(0));
        let limit_ms = self.settings.down_after_ms.saturating_mul(10);
        let is_silent = age_ms(replica.health().last_avail_ms()) > VALIDITY_MS;
        if !replica.is_connected() || replica.is_down() || is_silent {
            Some(Ineligibility::Down)
        } else if replica.report().priority == 0 {
            Some(Ineligibility::PriorityZero)
        } else if replica.info_refresh_ms().is_none_or(|at_ms| age_ms(at_ms) > info_ms_max) {
            Some(Ineligibility::StaleInfo)
        } else {
            (missed_ms > limit_ms).then_some(Ineligibility::LinkDown { missed_ms, limit_ms })
        }
    }
}

/// The sort key of a replica; the lowest is promoted.
fn rank(replica: &Instance) -> (u64, Reverse<u64>, Option<&str>) {
    (replica.report().priority, Reverse(replica.report().offset), replica.id())
}
