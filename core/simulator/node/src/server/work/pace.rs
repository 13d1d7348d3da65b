//! How long it takes to save, send and load a snapshot.
//!
//! The rule (Redis 7.0, `rdb.c: rdbSaveKeyValuePair, rdbLoadRioWithLoadingCtx`): saving sleeps for
//! `rdb-key-save-delay` microseconds after each key, and loading for `key-load-delay`.
//!
//! How we differ: the bytes take time only if there is declared data, or if a rate was set. A
//! sleep is exact, and a negative delay (a rare sleep of one microsecond) counts as none.

use hashslot_base::{SimDuration, Time};
use hashslot_store::Keyspace;

use crate::server::Server;

/// The rates for declared data on hardware without a set rate, in bytes per second.
const DISK_RATE: u64 = 200 << 20;
const LINK_RATE: u64 = 100 << 20;
/// Work that is shorter than this is done at once.
const SPAN_MIN: SimDuration = SimDuration::from_millis(1);

/// Work on `bytes` that proceeds evenly between two times of the node's clock.
#[derive(Clone, Copy, Debug)]
pub(in crate::server) struct Job {
    pub bytes: u64,
    pub began: Time,
    pub ends: Time,
}

impl Job {
    pub fn span(self) -> SimDuration {
        self.ends.since(self.began)
    }

    /// The bytes that are done at `now`.
    pub fn done_bytes(self, now: Time) -> u64 {
        let passed = now.min(self.ends).since(self.began);
        scale(self.bytes, passed.micros(), self.span().micros())
    }

    /// The time that `bytes` of the job take.
    pub fn span_of(self, bytes: u64) -> SimDuration {
        SimDuration::from_micros(scale(self.span().micros(), bytes, self.bytes))
    }
}

/// The time that `bytes` take at `rate` bytes per second.
pub(in crate::server) fn time_for(bytes: u64, rate: u64) -> SimDuration {
    SimDuration::from_micros(scale(bytes, 1_000_000, rate))
}

/// Computes `value * part / all` without overflow, up to a cap that can be added to any time.
fn scale(value: u64, part: u64, all: u64) -> u64 {
    const MAX: u128 = 1 << 56;
    (u128::from(value) * u128::from(part) / u128::from(all.max(1))).min(MAX) as u64
}

impl Server {
    /// The job of writing the keyspace to disk; `None` if that takes no time.
    pub(in crate::server) fn save_job(&self) -> Option<Job> {
        self.job(self.work.hardware.disk_rate, DISK_RATE, "rdb-key-save-delay")
    }

    /// The job of reading the keyspace from disk; `None` if that takes no time.
    pub(in crate::server) fn load_job(&self) -> Option<Job> {
        self.job(self.work.hardware.disk_rate, DISK_RATE, "key-load-delay")
    }

    /// The job of sending the keyspace to the replicas at `places`, at the pace of the slowest;
    /// `None` if that takes no time.
    pub(in crate::server) fn transfer_job(&self, places: &[std::net::SocketAddrV4]) -> Option<Job> {
        let rates = places.iter().filter_map(|at| self.work.hardware.link_rates.get(at));
        self.job(rates.min().copied(), LINK_RATE, "rdb-key-save-delay")
    }

    fn job(&self, set_rate: Option<u64>, usual_rate: u64, delay: &str) -> Option<Job> {
        let keyspace = &self.keyspace;
        let rate = set_rate.or((keyspace.declared_bytes() > 0).then_some(usual_rate));
        let delay_us: u64 = self.config.stored(delay).unwrap_or(0);
        if rate.is_none() && delay_us == 0 {
            return None;
        }
        let bytes = keyspace.declared_bytes() + self.file_bytes(keyspace);
        let sleeps = SimDuration::from_micros(scale(delay_us, keyspace.len() as u64, 1));
        let span = rate.map_or(SimDuration::ZERO, |rate| time_for(bytes, rate)) + sleeps;
        let began = self.free_at();
        (span >= SPAN_MIN).then(|| Job { bytes, began, ends: began + span })
    }

    /// The size of the stored keys in an RDB file. Without compression, their memory stands for it.
    fn file_bytes(&self, keyspace: &Keyspace) -> u64 {
        if self.config.is_stored_as("rdbcompression", "no") {
            let usage = keyspace.memory_usage();
            return (usage.all - keyspace.declared_bytes()).saturating_sub(usage.table);
        }
        hashslot_store::rdb_file(keyspace, &[]).len() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_proceeds_evenly_and_ends() {
        let at = Time::from_millis;
        let job = Job { bytes: 1 << 40, began: at(1_000), ends: at(5_000) };
        let done = [0, 1_000, 2_000, 5_000, 9_000].map(|ms| job.done_bytes(at(ms)));
        assert_eq!(done, [0, 0, 1 << 38, 1 << 40, 1 << 40]);
        assert_eq!(job.span_of(1 << 39), SimDuration::from_secs(2));
    }
}
