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
use hashslot_base::{Dice, Time};
use hashslot_store::{Classes, Group, KeyEvent, Keyspace, Uses, Weighs};

use super::Figures;
use super::eviction_policy::Order;
use crate::server::Server;
use crate::server::latency::{self, cost};
use crate::server::process::stats::Stat;

const CANDIDATES_MAX: usize = 16;

/// Whether memory use is within `maxmemory` after eviction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Room {
    #[default]
    Enough,
    Missing,
}

/// The eviction state that persists between commands.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct Evictions {
    /// The result of the last eviction run.
    pub room: Room,
    /// The value of `maxmemory` in the last eviction run.
    limit: u64,
    /// The eviction pool: `(score, key)` in ascending order, so the best candidate is last.
    candidates: Vec<(u64, Bytes)>,
}

/// Evicts keys until memory use is within `maxmemory` (rule 1). Returns immediately if there is no
/// limit.
pub(in crate::server) fn make_room(server: &mut Server) {
    let limit = server.config.memory_max;
    if limit > 0 || server.evictions.limit > 0 {
        server.evictions.limit = limit;
        server.evictions.room = if limit > 0 { evict(server, limit) } else { Room::Enough };
    }
}

/// Runs eviction if `maxmemory` has changed since the last run (rule 1).
pub(in crate::server) fn follow_limit(server: &mut Server) {
    if server.evictions.limit != server.config.memory_max {
        make_room(server);
    }
}

fn evict(server: &mut Server, limit: u64) -> Room {
    let leaves_it_to_master = server.is_replica() && server.config.ignores_memory_max.is_on();
    if leaves_it_to_master || server.pauses.any() {
        return Room::Enough;
    }
    server.keyspace.set_weighs(Weighs::Always);
    let mut elements = 0;
    let room = loop {
        if Figures::of(server).used() <= limit {
            break Room::Enough;
        }
        let Some(key) = choose(server) else { break Room::Missing };
        let of_key = server.keyspace.elements(&key);
        elements += of_key;
        latency::watch(server, "eviction-del", cost::of_elements(of_key));
        remove(server, key);
    };
    latency::watch(server, "eviction-cycle", cost::of_elements(elements));
    room
}

fn remove(server: &mut Server, key: Bytes) {
    server.keyspace.remove(&key);
    server.stats.count(Stat::EvictedKeys);
    server.touch_keys(std::slice::from_ref(&key));
    server.blocked.touch(&[(Group::Stream, key.clone())]);
    if server.config.key_classes().any(Classes::EVICTED) {
        let event = KeyEvent { class: Classes::EVICTED, name: "evicted", key: key.clone() };
        server.publish_events(vec![event]);
    }
    server.propagate(vec![[Bytes::from_static(b"DEL"), key].into()]);
}

/// Selects the next key to evict; `None` if the policy allows none.
fn choose(server: &mut Server) -> Option<Bytes> {
    let policy = server.config.memory_policy;
    let order = policy.order()?;
    let look = Look {
        order,
        volatile: policy.spares_lasting_keys(),
        uses: server.config.uses(),
        now: server.now,
    };
    let (keyspace, dice) = (&server.keyspace, &mut server.key_dice);
    if order == Order::Chance {
        return look.draw(keyspace, dice).cloned();
    }
    let samples = usize::try_from(server.config.memory_samples).unwrap_or(usize::MAX);
    let candidates = &mut server.evictions.candidates;
    while look.count(keyspace) > 0 {
        for key in look.several(keyspace, dice, samples) {
            add(candidates, look.fitness(keyspace, &key), key);
        }
        // A candidate may have been deleted since it was sampled.
        while let Some((_, key)) = candidates.pop() {
            if look.may_go(keyspace, &key) {
                return Some(key);
            }
        }
    }
    None
}

/// Inserts a key into the eviction pool if there is room or it scores higher than the worst entry
/// (rule 2).
fn add(candidates: &mut Vec<(u64, Bytes)>, fitness: u64, key: Bytes) {
    let place = candidates.iter().take_while(|(known, _)| *known < fitness).count();
    if candidates.len() < CANDIDATES_MAX {
        candidates.insert(place, (fitness, key));
    } else if place > 0 {
        candidates.insert(place, (fitness, key));
        candidates.remove(0);
    }
}

/// Samples and scores keys for an eviction policy.
#[derive(Clone, Copy)]
struct Look {
    order: Order,
    /// Whether only keys with a TTL may be evicted.
    volatile: bool,
    uses: Uses,
    now: Time,
}

impl Look {
    fn count(self, keyspace: &Keyspace) -> usize {
        if self.volatile { keyspace.expiring_len() } else { keyspace.len() }
    }

    fn may_go(self, keyspace: &Keyspace, key: &[u8]) -> bool {
        keyspace.get_stored(key).is_some() && (!self.volatile || keyspace.expiry(key).is_some())
    }

    fn draw<'a>(self, keyspace: &'a Keyspace, dice: &mut Dice) -> Option<&'a Bytes> {
        let draw = |below| dice.below(below);
        if self.volatile { keyspace.pick_expiring(draw) } else { keyspace.pick(draw) }
    }

    /// Samples `count` distinct evictable keys, or returns all if there are no more than that.
    fn several(self, keyspace: &Keyspace, dice: &mut Dice, count: usize) -> Vec<Bytes> {
        if self.count(keyspace) <= count {
            let all = keyspace.names().filter(|key| self.may_go(keyspace, key));
            return all.cloned().collect();
        }
        let mut found: Vec<Bytes> = Vec::new();
        while found.len() < count
            && let Some(key) = self.draw(keyspace, dice)
        {
            if !found.contains(key) {
                found.push(key.clone());
            }
        }
        found
    }

    /// Returns a key's eviction score; higher scores are evicted first.
    fn fitness(self, keyspace: &Keyspace, key: &[u8]) -> u64 {
        match self.order {
            Order::LastUse => keyspace.idle_s(key, self.now),
            Order::Uses => u64::MAX - keyspace.count_uses(key, self.uses, self.now),
            Order::Expiry => {
                let expiry = keyspace.expiry(key).map_or(i64::MAX, |expiry| expiry.millis());
                u64::MAX - expiry.max(0) as u64
            }
            Order::Chance => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::Server;

    const OOM: &str = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

    /// Starts a server with 100 keys, the even ones with a TTL, and sets `maxmemory` about 20 keys
    /// below its memory use.
    fn full(policy: &str) -> (Server, hashslot_base::ConnId) {
        let mut server = Server::start_alone();
        let client = server.connect();
        for key in 0..100 {
            let ttl = if key % 2 == 0 { format!(" EX {}", 1_000 - key) } else { String::new() };
            server.ask(client, &format!("SET {key} {}{ttl}", "x".repeat(1_000)));
        }
        let info = server.ask(client, "INFO memory");
        let used = info.split_once("used_memory:").unwrap().1.split_once('\r').unwrap().0;
        let limit = used.parse::<u64>().unwrap() - 20 * 1_100;
        server.ask(client, &format!("CONFIG SET maxmemory-policy {policy} maxmemory {limit}"));
        (server, client)
    }

    #[test]
    fn keys_go_until_there_is_room_as_far_as_the_policy_allows() {
        for policy in crate::server::memory::eviction_policy::Policy::NAMES {
            let (mut server, client) = full(policy);
            let left = server.ask(client, "DBSIZE");
            let lasting = server.ask(client, &format!("EXISTS {}", odd_keys()));
            match *policy {
                "noeviction" => assert_eq!(left, ":100\r\n"),
                _ => assert!((":75"..":85").contains(&&*left), "{policy} {left}"),
            }
            assert_eq!(lasting == ":50\r\n", !policy.starts_with("all"), "{policy} {lasting}");
            let full = *policy == "noeviction";
            assert_eq!(server.ask(client, "SET new 1"), if full { OOM } else { "+OK\r\n" });
            assert!(server.ask(client, "GET 99").starts_with('$'));
        }
    }

    fn odd_keys() -> String {
        (0..100).filter(|key| key % 2 == 1).map(|key| format!("{key} ")).collect()
    }

    #[test]
    fn the_keys_that_end_first_go_first() {
        let (mut server, client) = full("volatile-ttl");
        assert_eq!(server.ask(client, "EXISTS 98 96 94"), ":0\r\n");
        assert_eq!(server.ask(client, "EXISTS 0 2 4"), ":3\r\n");
    }

    #[test]
    fn a_server_without_room_queues_nothing() {
        let mut server = Server::start_alone();
        let (client, other) = (server.connect(), server.connect());
        server.ask(client, "MULTI");
        server.ask(client, "SET a 1");
        server.ask(other, "CONFIG SET maxmemory 1");
        assert_eq!(server.ask(client, "GET a"), OOM);
        let aborted = "-EXECABORT Transaction discarded because of: OOM command not allowed when \
                       used memory > 'maxmemory'.\r\n";
        assert_eq!(server.ask(client, "EXEC"), aborted);
        assert_eq!(server.ask(other, "CONFIG SET maxmemory 0"), "+OK\r\n");
        assert_eq!(server.ask(client, "SET a 1"), "+OK\r\n");
    }

    #[test]
    fn a_limit_that_a_transaction_sets_holds_after_it() {
        let mut server = Server::start_alone();
        let client = server.connect();
        server.ask(client, "CONFIG SET maxmemory-policy allkeys-lru");
        for call in ["MULTI", "INCR x", "CONFIG SET maxmemory 1", "INCR x"] {
            server.ask(client, call);
        }
        assert_eq!(server.ask(client, "EXEC"), "*3\r\n:1\r\n+OK\r\n:2\r\n");
        assert_eq!(server.ask(client, "DBSIZE"), ":0\r\n");
    }

    #[test]
    fn an_eviction_is_counted_and_told() {
        let mut server = Server::start_alone();
        let (client, listener) = (server.connect(), server.connect());
        server.ask(client, "SET k v");
        server.ask(client, "CONFIG SET notify-keyspace-events Ee maxmemory-policy allkeys-lru");
        server.ask(listener, "SUBSCRIBE __keyevent@0__:evicted");
        server.ask(client, "CONFIG SET maxmemory 1");
        assert!(server.heard(listener).ends_with("evicted\r\n$1\r\nk\r\n"));
        assert!(server.ask(client, "INFO stats").contains("evicted_keys:1\r\n"));
    }
}
