//! LRU and LFU access tracking, by which eviction chooses keys.
//!
//! The rule (Redis 7.0, `evict.c: estimateObjectIdleTime, LFULogIncr, LFUDecrAndReturn`, `db.c:
//! lookupKey, updateLFU`): each key has 24 bits. By default they hold the time of the last access
//! in seconds. With an `lfu` policy they hold a time in minutes and a logarithmic counter. An
//! access increments the counter with a probability that falls as it grows; every `lfu-decay-time`
//! idle minutes decrement it. New keys start at 5. Some commands look up a key without counting as
//! an access.

use hashslot_base::{SimRng, Time};

/// The 24 bits of LRU or LFU data of one key (`robj.lru`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct AccessInfo(u32);

/// The kind of access tracking that a server uses for its keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum AccessTracking {
    /// LRU: the time of the last access.
    #[default]
    Last,
    /// LFU: a logarithmic access counter, with `lfu-log-factor` and `lfu-decay-time`.
    Often { log_factor: u64, decay_minutes: u64 },
}

const CLOCK_MAX: u64 = (1 << 24) - 1;
const MINUTES_MAX: u64 = (1 << 16) - 1;
const LFU_INIT_VAL: u64 = 5;
const COUNT_MAX: u64 = 255;

/// Commands whose lookups do not count as an access (`LOOKUP_NOTOUCH`).
const NO_TOUCH_COMMANDS: [&str; 12] = [
    "exists",
    "type",
    "ttl",
    "pttl",
    "expiretime",
    "pexpiretime",
    "scan",
    "object|encoding",
    "object|freq",
    "object|idletime",
    "object|refcount",
    "restore",
];

impl AccessTracking {
    /// Whether lookups by `command` update the LRU/LFU data.
    pub(crate) fn is_touched_by(command: &str) -> bool {
        !NO_TOUCH_COMMANDS.contains(&command)
    }
}

impl AccessInfo {
    /// Returns the data of a newly created key.
    pub fn now(uses: AccessTracking, now: Time) -> AccessInfo {
        match uses {
            AccessTracking::Last => AccessInfo((now.seconds() & CLOCK_MAX) as u32),
            AccessTracking::Often { .. } => AccessInfo::lfu(now, LFU_INIT_VAL),
        }
    }

    fn lfu(now: Time, count: u64) -> AccessInfo {
        AccessInfo(((minutes(now) << 8) | count.min(COUNT_MAX)) as u32)
    }

    /// Returns the LRU data of a key that has been idle for `seconds` (RESTORE IDLETIME).
    pub fn idle_for(seconds: u64, now: Time) -> AccessInfo {
        AccessInfo((now.seconds().saturating_sub(seconds) & CLOCK_MAX) as u32)
    }

    /// Returns the LFU data of a key whose counter is `count` (RESTORE FREQ).
    pub fn with_freq(count: u64, now: Time) -> AccessInfo {
        AccessInfo::lfu(now, count)
    }

    /// Returns the data after one more access.
    pub fn touched(self, uses: AccessTracking, now: Time, rng: &mut SimRng) -> AccessInfo {
        let AccessTracking::Often { log_factor, .. } = uses else {
            return AccessInfo::now(uses, now);
        };
        let count = self.count(uses, now);
        let one_of = count.saturating_sub(LFU_INIT_VAL).saturating_mul(log_factor) + 1;
        AccessInfo::lfu(now, count + u64::from(rng.range(one_of) == 0))
    }

    /// The idle time in seconds; meaningful only under LRU tracking.
    pub fn idle_s(self, now: Time) -> u64 {
        let (now, last) = (now.seconds() & CLOCK_MAX, u64::from(self.0));
        if now >= last { now - last } else { now + CLOCK_MAX - last }
    }

    /// The LFU counter after decay; 0 under LRU tracking.
    pub fn count(self, uses: AccessTracking, now: Time) -> u64 {
        let AccessTracking::Often { decay_minutes, .. } = uses else { return 0 };
        let (now, last) = (minutes(now), u64::from(self.0) >> 8);
        let passed = if now >= last { now - last } else { now + MINUTES_MAX - last };
        let count = u64::from(self.0) & COUNT_MAX;
        count.saturating_sub(passed.checked_div(decay_minutes).unwrap_or(0))
    }

    /// The raw 24 bits.
    pub const fn bits(self) -> u32 {
        self.0
    }
}

fn minutes(now: Time) -> u64 {
    (now.seconds() / 60) & MINUTES_MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    const LFU: AccessTracking = AccessTracking::Often { log_factor: 10, decay_minutes: 1 };

    #[test]
    fn the_last_use_is_known_to_the_second() {
        let at = |s: u64| Time::from_millis(s * 1_000);
        let used = AccessInfo::now(AccessTracking::Last, at(100));
        assert_eq!(used.idle_s(at(107)), 7);
        assert_eq!(
            used.touched(AccessTracking::Last, at(105), &mut SimRng::from_seed(1)).idle_s(at(107)),
            2
        );
        assert_eq!(AccessInfo::idle_for(30, at(100)).idle_s(at(101)), 31);
        assert_eq!(
            AccessInfo::now(AccessTracking::Last, at(CLOCK_MAX)).idle_s(at(CLOCK_MAX + 3)),
            2
        );
    }

    #[test]
    fn the_more_uses_the_less_each_of_them_counts() {
        let now = Time::from_millis(60_000);
        let mut rng = SimRng::from_seed(3);
        let mut used = AccessInfo::now(LFU, now);
        let mut after = Vec::new();
        for uses in 1..=100_000 {
            used = used.touched(LFU, now, &mut rng);
            if [1, 100, 1_000, 100_000].contains(&uses) {
                after.push(used.count(LFU, now));
            }
        }
        // The table in redis.conf says 10, 18 and 142 for 100, 1000 and 100000 hits.
        assert!(after[0] == 6 && (8..=12).contains(&after[1]), "{after:?}");
        assert!((15..=22).contains(&after[2]) && (130..=155).contains(&after[3]), "{after:?}");
        let later = Time::from_millis(60_000 * 4);
        assert_eq!(used.count(LFU, later), after[3] - 3);
        assert_eq!(
            used.count(AccessTracking::Often { log_factor: 10, decay_minutes: 0 }, later),
            after[3]
        );
    }
}
