//! Eviction policies (Redis 7.0, `config.c: maxmemory_policy_enum`).

/// A `maxmemory-policy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    VolatileLru,
    VolatileLfu,
    VolatileRandom,
    VolatileTtl,
    AllkeysLru,
    AllkeysLfu,
    AllkeysRandom,
    NoEviction,
}

/// The criterion by which keys are ranked for eviction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum EvictionOrder {
    Lru,
    Lfu,
    Ttl,
    Random,
}

impl Policy {
    pub const ALL: [Policy; 8] = [
        Policy::VolatileLru,
        Policy::VolatileLfu,
        Policy::VolatileRandom,
        Policy::VolatileTtl,
        Policy::AllkeysLru,
        Policy::AllkeysLfu,
        Policy::AllkeysRandom,
        Policy::NoEviction,
    ];

    /// The configuration names of the policies, in the order of `ALL`.
    pub const NAMES: &'static [&'static str] = &[
        "volatile-lru",
        "volatile-lfu",
        "volatile-random",
        "volatile-ttl",
        "allkeys-lru",
        "allkeys-lfu",
        "allkeys-random",
        "noeviction",
    ];

    pub fn name(self) -> &'static str {
        Policy::NAMES[self as usize]
    }

    /// Returns the eviction criterion; `None` for `noeviction`.
    pub(in crate::server) fn order(self) -> Option<EvictionOrder> {
        match self {
            Policy::VolatileLru | Policy::AllkeysLru => Some(EvictionOrder::Lru),
            Policy::VolatileLfu | Policy::AllkeysLfu => Some(EvictionOrder::Lfu),
            Policy::VolatileRandom | Policy::AllkeysRandom => Some(EvictionOrder::Random),
            Policy::VolatileTtl => Some(EvictionOrder::Ttl),
            Policy::NoEviction => None,
        }
    }

    /// Whether only keys with a TTL may be evicted.
    pub(in crate::server) fn is_volatile(self) -> bool {
        use Policy::{VolatileLfu, VolatileLru, VolatileRandom, VolatileTtl};
        matches!(self, VolatileLru | VolatileLfu | VolatileRandom | VolatileTtl)
    }
}
