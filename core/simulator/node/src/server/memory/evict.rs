//! Key eviction when `maxmemory` is exceeded.
//!
//! The problem: a cache should evict its least useful key, but finding it for certain would mean
//! scanning all keys. The idea: sample a few at random, keep the best candidates of all samples in
//! a pool, and evict the best one.
//!
//! The rule (Redis 7.0, `evict.c: performEvictions, evictionPoolPopulate`, `server.c:
//! processCommand`):
//! 1. Before each command, a server that uses more than `maxmemory` evicts keys until it is within
//!    the limit. It also does so after a command that changed the limit. A replica leaves eviction
//!    to its master, and nothing is evicted while clients are paused.
//! 2. `maxmemory-samples` keys are sampled per eviction. The pool holds sixteen candidates,
//!    including those of earlier samples. The `random` policies evict the first key sampled.
//! 3. A separate DEL is propagated for each key.
//! 4. If no key can be evicted, commands that need memory are rejected. So is every command between
//!    MULTI and EXEC, because queuing uses memory.
//!
//! How we differ: eviction completes at once, however much must be freed (Redis stops after half a
//! millisecond and continues later). It also runs for commands that are then rejected or
//! redirected.

use bytes::Bytes;
use hashslot_base::{SimRng, Time};
use hashslot_store::{AccessTracking, EventClasses, Group, KeyEvent, Keyspace, MemoryAccounting};

use super::MemoryStats;
use super::eviction_policy::EvictionOrder;
use crate::server::Server;
use crate::server::latency::{self, cost};
use crate::server::process::stats::Stat;

const POOL_SIZE: usize = 16;

/// Whether memory use is within `maxmemory` after eviction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum MemoryState {
    #[default]
    WithinLimit,
    OutOfMemory,
}

/// The eviction state that persists between commands.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct EvictionState {
    /// The result of the last eviction run.
    pub memory_state: MemoryState,
    /// The value of `maxmemory` in the last eviction run.
    limit: u64,
    /// The eviction pool: `(score, key)` in ascending order, so the best candidate is last.
    pool: Vec<(u64, Bytes)>,
}

/// Evicts keys until memory use is within `maxmemory` (rule 1). Returns immediately if there is no
/// limit.
pub(in crate::server) fn perform_evictions(server: &mut Server) {
    let limit = server.config.memory_max;
    if limit > 0 || server.evictions.limit > 0 {
        server.evictions.limit = limit;
        server.evictions.memory_state =
            if limit > 0 { evict(server, limit) } else { MemoryState::WithinLimit };
    }
}

/// Runs eviction if `maxmemory` has changed since the last run (rule 1).
pub(in crate::server) fn evict_if_limit_changed(server: &mut Server) {
    if server.evictions.limit != server.config.memory_max {
        perform_evictions(server);
    }
}

fn evict(server: &mut Server, limit: u64) -> MemoryState {
    let leaves_it_to_master = server.is_replica() && server.config.ignores_memory_max.is_on();
    if leaves_it_to_master || server.pauses.any() {
        return MemoryState::WithinLimit;
    }
    server.keyspace.set_memory_accounting(MemoryAccounting::Always);
    let mut elements = 0;
    let state = loop {
        if MemoryStats::of(server).used() <= limit {
            break MemoryState::WithinLimit;
        }
        let Some(key) = select_victim(server) else { break MemoryState::OutOfMemory };
        let of_key = server.keyspace.elements(&key);
        elements += of_key;
        latency::add_sample_if_needed(server, "eviction-del", cost::duration(of_key));
        evict_key(server, key);
    };
    latency::add_sample_if_needed(server, "eviction-cycle", cost::duration(elements));
    state
}

fn evict_key(server: &mut Server, key: Bytes) {
    server.keyspace.remove(&key);
    server.stats.count(Stat::EvictedKeys);
    server.touch_keys(std::slice::from_ref(&key));
    server.blocked.signal_keys_as_ready(&[(Group::Stream, key.clone())]);
    if server.config.event_classes().any(EventClasses::EVICTED) {
        let event = KeyEvent { class: EventClasses::EVICTED, name: "evicted", key: key.clone() };
        server.notify_keyspace_events(vec![event]);
    }
    server.propagate(vec![[Bytes::from_static(b"DEL"), key].into()]);
}

/// Selects the next key to evict; `None` if the policy allows none.
fn select_victim(server: &mut Server) -> Option<Bytes> {
    let policy = server.config.memory_policy;
    let order = policy.order()?;
    let sampler = Sampler {
        order,
        volatile: policy.is_volatile(),
        uses: server.config.access_tracking(),
        now: server.now,
    };
    let (keyspace, rng) = (&server.keyspace, &mut server.key_rng);
    if order == EvictionOrder::Random {
        return sampler.random_key(keyspace, rng).cloned();
    }
    let samples = usize::try_from(server.config.memory_samples).unwrap_or(usize::MAX);
    let pool = &mut server.evictions.pool;
    while sampler.count(keyspace) > 0 {
        for key in sampler.sample(keyspace, rng, samples) {
            pool_insert(pool, sampler.score(keyspace, &key), key);
        }
        // A candidate may have been deleted since it was sampled.
        while let Some((_, key)) = pool.pop() {
            if sampler.is_evictable(keyspace, &key) {
                return Some(key);
            }
        }
    }
    None
}

/// Inserts a key into the eviction pool if there is room or it scores higher than the worst entry
/// (rule 2).
fn pool_insert(pool: &mut Vec<(u64, Bytes)>, score: u64, key: Bytes) {
    let index = pool.iter().take_while(|(known, _)| *known < score).count();
    if pool.len() < POOL_SIZE {
        pool.insert(index, (score, key));
    } else if index > 0 {
        pool.insert(index, (score, key));
        pool.remove(0);
    }
}

/// Samples and scores keys for an eviction policy.
#[derive(Clone, Copy)]
struct Sampler {
    order: EvictionOrder,
    /// Whether only keys with a TTL may be evicted.
    volatile: bool,
    uses: AccessTracking,
    now: Time,
}

impl Sampler {
    fn count(self, keyspace: &Keyspace) -> usize {
        if self.volatile { keyspace.expiring_len() } else { keyspace.len() }
    }

    fn is_evictable(self, keyspace: &Keyspace, key: &[u8]) -> bool {
        keyspace.get_stored(key).is_some() && (!self.volatile || keyspace.expiry(key).is_some())
    }

    fn random_key<'a>(self, keyspace: &'a Keyspace, rng: &mut SimRng) -> Option<&'a Bytes> {
        let draw = |below| rng.range(below);
        if self.volatile { keyspace.pick_expiring(draw) } else { keyspace.pick(draw) }
    }

    /// Samples `count` distinct evictable keys, or returns all if there are no more than that.
    fn sample(self, keyspace: &Keyspace, rng: &mut SimRng, count: usize) -> Vec<Bytes> {
        if self.count(keyspace) <= count {
            let all = keyspace.names().filter(|key| self.is_evictable(keyspace, key));
            return all.cloned().collect();
        }
        let mut found: Vec<Bytes> = Vec::new();
        while found.len() < count
            && let Some(key) = self.random_key(keyspace, rng)
        {
            if !found.contains(key) {
                found.push(key.clone());
            }
        }
        found
    }

    /// Returns a key's eviction score; higher scores are evicted first.
    fn score(self, keyspace: &Keyspace, key: &[u8]) -> u64 {
        match self.order {
            EvictionOrder::Lru => keyspace.idle_s(key, self.now),
            EvictionOrder::Lfu => u64::MAX - keyspace.lfu_count(key, self.uses, self.now),
            EvictionOrder::Ttl => {
                let expiry = keyspace.expiry(key).map_or(i64::MAX, |expiry| expiry.millis());
                u64::MAX - expiry.max(0) as u64
            }
            EvictionOrder::Random => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    const OOM: &str = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

    /// Starts a server with 100 keys, the even ones with a TTL, and sets `maxmemory` about 20 keys
    /// below its memory use.
    fn full_server(policy: &str) -> (TestServer, hashslot_base::ConnId) {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        for key in 0..100 {
            let ttl = if key % 2 == 0 { format!(" EX {}", 1_000 - key) } else { String::new() };
            server.send(client, &format!("SET {key} {}{ttl}", "x".repeat(1_000)));
        }
        let info = server.send(client, "INFO memory");
        let used = info.split_once("used_memory:").unwrap().1.split_once('\r').unwrap().0;
        let limit = used.parse::<u64>().unwrap() - 20 * 1_100;
        server.send(client, &format!("CONFIG SET maxmemory-policy {policy} maxmemory {limit}"));
        (server, client)
    }

    #[test]
    fn keys_go_until_there_is_room_as_far_as_the_policy_allows() {
        for policy in crate::server::memory::eviction_policy::Policy::NAMES {
            let (mut server, client) = full_server(policy);
            let left = server.send(client, "DBSIZE");
            let lasting = server.send(client, &format!("EXISTS {}", odd_keys()));
            match *policy {
                "noeviction" => assert_eq!(left, ":100\r\n"),
                _ => assert!((":75"..":85").contains(&&*left), "{policy} {left}"),
            }
            assert_eq!(lasting == ":50\r\n", !policy.starts_with("all"), "{policy} {lasting}");
            let full = *policy == "noeviction";
            assert_eq!(server.send(client, "SET new 1"), if full { OOM } else { "+OK\r\n" });
            assert!(server.send(client, "GET 99").starts_with('$'));
        }
    }

    fn odd_keys() -> String {
        (0..100).filter(|key| key % 2 == 1).map(|key| format!("{key} ")).collect()
    }

    #[test]
    fn the_keys_that_end_first_go_first() {
        let (mut server, client) = full_server("volatile-ttl");
        assert_eq!(server.send(client, "EXISTS 98 96 94"), ":0\r\n");
        assert_eq!(server.send(client, "EXISTS 0 2 4"), ":3\r\n");
    }

    #[test]
    fn a_server_without_room_queues_nothing() {
        let mut server = TestServer::start_standalone();
        let (client, other) = (server.connect(), server.connect());
        server.send(client, "MULTI");
        server.send(client, "SET a 1");
        server.send(other, "CONFIG SET maxmemory 1");
        assert_eq!(server.send(client, "GET a"), OOM);
        let aborted = "-EXECABORT Transaction discarded because of: OOM command not allowed when \
                       used memory > 'maxmemory'.\r\n";
        assert_eq!(server.send(client, "EXEC"), aborted);
        assert_eq!(server.send(other, "CONFIG SET maxmemory 0"), "+OK\r\n");
        assert_eq!(server.send(client, "SET a 1"), "+OK\r\n");
    }

    #[test]
    fn a_limit_that_a_transaction_sets_holds_after_it() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        server.send(client, "CONFIG SET maxmemory-policy allkeys-lru");
        for call in ["MULTI", "INCR x", "CONFIG SET maxmemory 1", "INCR x"] {
            server.send(client, call);
        }
        assert_eq!(server.send(client, "EXEC"), "*3\r\n:1\r\n+OK\r\n:2\r\n");
        assert_eq!(server.send(client, "DBSIZE"), ":0\r\n");
    }

    #[test]
    fn an_eviction_is_counted_and_notified() {
        let mut server = TestServer::start_standalone();
        let (client, listener) = (server.connect(), server.connect());
        server.send(client, "SET k v");
        server.send(client, "CONFIG SET notify-keyspace-events Ee maxmemory-policy allkeys-lru");
        server.send(listener, "SUBSCRIBE __keyevent@0__:evicted");
        server.send(client, "CONFIG SET maxmemory 1");
        assert!(server.output(listener).ends_with("evicted\r\n$1\r\nk\r\n"));
        assert!(server.send(client, "INFO stats").contains("evicted_keys:1\r\n"));
    }
}
