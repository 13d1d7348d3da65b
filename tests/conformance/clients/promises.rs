//! A log of acknowledged writes per key, used to detect lost writes.
//!
//! Values are increasing counters. The final value of a key must be its last acknowledged write or
//! a later one. Writes acknowledged just before a master died are exempt: Redis replicates after it
//! replies, and so may lose them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

/// A write acknowledged at least this long before a master dies must have reached its replica.
pub const MAX_REPLICATION_LAG: Duration = Duration::from_millis(300);

/// The interval (start, end) in which acknowledged writes may be lost, if any.
pub type LossWindow = Option<(Instant, Instant)>;

#[derive(Default)]
struct KeyWrites {
    /// The highest value sent.
    sent: u64,
    acknowledged: Vec<(Instant, u64)>,
}

/// The sent and acknowledged writes of all keys, shared between writer threads.
pub struct WriteLog {
    writes: BTreeMap<String, Mutex<KeyWrites>>,
    errors: Mutex<BTreeMap<String, u32>>,
    ended: AtomicBool,
}

impl WriteLog {
    pub fn new(name: &str, keys: u32) -> WriteLog {
        let writes = (0..keys).map(|key| (format!("{name}:{key}"), Mutex::default()));
        let (errors, ended) = (Mutex::default(), AtomicBool::new(false));
        WriteLog { writes: writes.collect(), errors, ended }
    }

    pub fn keys(&self) -> Vec<String> {
        self.writes.keys().cloned().collect()
    }

    pub fn is_over(&self) -> bool {
        self.ended.load(Ordering::Relaxed)
    }

    pub fn end(&self) {
        self.ended.store(true, Ordering::Relaxed);
    }

    /// Returns the next value to write to `key` and records it as sent.
    pub fn next(&self, key: &str) -> u64 {
        let mut entry = locked(&self.writes[key]);
        entry.sent += 1;
        entry.sent
    }

    pub fn acknowledge(&self, key: &str, value: u64) {
        locked(&self.writes[key]).acknowledged.push((Instant::now(), value));
    }

    pub fn record_error(&self, error: &redis::RedisError) {
        let kind = format!("{:?}", error.kind());
        *locked(&self.errors).entry(kind).or_default() += 1;
    }

    /// Whether every key has a write acknowledged after `time`.
    pub fn all_acked_since(&self, time: Instant) -> bool {
        self.writes
            .values()
            .all(|entry| locked(entry).acknowledged.last().is_some_and(|(at, _)| *at > time))
    }

    /// A one-line summary: the number of acknowledged writes and the errors by kind.
    pub fn summary(&self) -> String {
        let count = |entry: &Mutex<KeyWrites>| locked(entry).acknowledged.len();
        let acknowledged: usize = self.writes.values().map(count).sum();
        format!("{acknowledged} writes acknowledged, errors {:?}", locked(&self.errors))
    }

    /// Describes each key whose value is older than its last write acknowledged outside `window`,
    /// or was never sent.
    pub fn violations(&self, values: &BTreeMap<String, u64>, window: LossWindow) -> Vec<String> {
        let must = |time: Instant| window.is_none_or(|(from, to)| time < from || time > to);
        let wrong = |key: &String, entry: &KeyWrites| {
            let kept = entry.acknowledged.iter().filter(|(time, _)| must(*time));
            let wanted = kept.map(|(_, value)| *value).max().unwrap_or(0);
            let value = values.get(key).copied().unwrap_or(0);
            let is_kept = (wanted..=entry.sent).contains(&value);
            (!is_kept).then(|| format!("{key} is {value}, and {wanted} was promised"))
        };
        let all = self.writes.iter();
        all.filter_map(|(key, entry)| wrong(key, &locked(entry))).collect()
    }
}

fn locked<T>(what: &Mutex<T>) -> MutexGuard<'_, T> {
    what.lock().expect("nobody panics while a promise is made")
}

#[test]
fn a_lost_write_is_seen() {
    let writes = WriteLog::new("k", 1);
    let value = writes.next("k:0");
    writes.acknowledge("k:0", value);
    let has = |value| BTreeMap::from([("k:0".to_owned(), value)]);
    assert!(writes.violations(&has(1), None).is_empty());
    assert_eq!(writes.violations(&has(0), None).len(), 1);
    assert_eq!(writes.violations(&has(2), None).len(), 1);
    let now = Instant::now();
    let window = Some((now - Duration::from_secs(60), now));
    assert!(writes.violations(&has(0), window).is_empty());
}
