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

use super::Group;
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{INFO_PERIOD_MS, Instance, InstanceKind, PING_PERIOD_MS};

const VALIDITY_MS: u64 = 5 * PING_PERIOD_MS;

impl Group {
    /// The index of the best replica to promote (`sentinelSelectSlave`); `None` if none is
    /// eligible.
    pub(super) fn select_replica(&self, ctx: &SentinelContext) -> Option<usize> {
        let fit = self
            .indices(InstanceKind::Replica)
            .filter(|&at| self.is_eligible(&self.instances[at], ctx));
        fit.min_by_key(|&at| {
            let replica = &self.instances[at];
            (replica.report().priority, Reverse(replica.report().offset), replica.id())
        })
    }

    fn is_eligible(&self, replica: &Instance, ctx: &SentinelContext) -> bool {
        let down_ms = self.master().health().down_since_ms().map(|ms| ctx.age_ms(ms));
        let info_ms_max = if down_ms.is_some() { VALIDITY_MS } else { 3 * INFO_PERIOD_MS };
        let alone_ms = u64::try_from(replica.report().link_down_ms).unwrap_or(0);
        let missed_ms = alone_ms.saturating_sub(down_ms.unwrap_or(0));
        replica.is_connected()
            && !replica.is_down()
            && ctx.age_ms(replica.health().last_avail_ms()) <= VALIDITY_MS
            && replica.report().priority != 0
            && !ctx.is_older(replica.info_refresh_ms(), info_ms_max)
            && missed_ms <= self.settings.down_after_ms.saturating_mul(10)
    }
}
