//! The server statistics that INFO reports.
//!
//! The rule (Redis 7.0, `server.c: resetServerStats, serverCron, call, afterErrorReply`): counters
//! grow until CONFIG RESETSTAT or the end of the process. A command counts as processed when it
//! runs, not when it is rejected. An error is counted under its first word. Rates are the mean of
//! the last sixteen cron samples. How we differ: command durations come from the cost model.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Slot};
use hashslot_store::{LookupStats, Reply};

use crate::server::latency::histogram::LatencyHistograms;
use crate::server::slot_stats::SlotCounters;

/// A server-wide counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Stat {
    Connections,
    Commands,
    BytesIn,
    BytesOut,
    ReplBytesIn,
    ReplBytesOut,
    SyncFull,
    SyncPartialOk,
    SyncPartialErr,
    ExpiredKeys,
    EvictedKeys,
    LazyFreed,
    Hits,
    Misses,
    Errors,
    Reads,
    Writes,
    Forks,
    Rejected,
}

const STATS: usize = Stat::Rejected as usize + 1;

/// The counters of one process.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct Stats {
    counts: [u64; STATS],
    errors: BTreeMap<String, u64>,
    commands: BTreeMap<&'static str, CommandStats>,
    histograms: LatencyHistograms,
    rates: Rates,
    pub slots: BTreeMap<Slot, SlotCounters>,
    /// The number of keyspace changes. CONFIG RESETSTAT does not clear it.
    changes: u64,
}

/// The statistics of one command, as in INFO commandstats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) struct CommandStats {
    pub calls: u64,
    pub rejected: u64,
    pub failed: u64,
    pub duration: SimDuration,
}

/// The counters that have an instantaneous rate, in the order of INFO.
pub(in crate::server) const RATE_STATS: [Stat; 5] =
    [Stat::Commands, Stat::BytesIn, Stat::BytesOut, Stat::ReplBytesIn, Stat::ReplBytesOut];

const SAMPLES: usize = 16;

/// A ring buffer of the latest per-second rate samples.
#[derive(Clone, Debug, Default)]
struct Rates {
    samples: [[u32; RATE_STATS.len()]; SAMPLES],
    next: usize,
    counted: [u64; RATE_STATS.len()],
    at_ms: u64,
}

impl Stats {
    pub(in crate::server) fn count(&mut self, stat: Stat) {
        self.add(stat, 1);
    }

    pub(in crate::server) fn add(&mut self, stat: Stat, count: u64) {
        self.counts[stat as usize] += count;
    }

    pub(in crate::server) fn get(&self, stat: Stat) -> u64 {
        self.counts[stat as usize]
    }

    pub(in crate::server) fn add_changes(&mut self, count: u64) {
        self.changes += count;
    }

    /// Returns the number of keyspace changes since the process started.
    pub(in crate::server) fn changes(&self) -> u64 {
        self.changes
    }

    /// Records a rejected command and its error; `command` is `None` if it is unknown.
    pub(in crate::server) fn record_rejected(
        &mut self,
        command: Option<&'static str>,
        error: &Reply,
    ) {
        if let Some(command) = command {
            self.commands.entry(command).or_default().rejected += 1;
        }
        self.count_error(error);
    }

    /// Records an executed command, with its error if it failed, and the hits, misses and expired
    /// keys in `seen`.
    pub(in crate::server) fn record_call(
        &mut self,
        command: &'static str,
        reply: &Reply,
        seen: LookupStats,
    ) {
        self.count(Stat::Commands);
        let calls = self.commands.entry(command).or_default();
        calls.calls += 1;
        calls.failed += u64::from(reply.is_error());
        self.count_error(reply);
        self.add(Stat::ExpiredKeys, seen.expired);
        self.add(Stat::Hits, seen.hits);
        self.add(Stat::Misses, seen.misses);
    }

    /// Records the duration of an executed command.
    pub(in crate::server) fn record_duration(
        &mut self,
        command: &'static str,
        duration: SimDuration,
    ) {
        let calls = self.commands.entry(command).or_default();
        calls.duration = calls.duration + duration;
        self.histograms.add(command, duration);
    }

    pub(in crate::server) fn histograms(&self) -> &LatencyHistograms {
        &self.histograms
    }

    /// Records the failure of a command whose error reply was deferred.
    pub(in crate::server) fn record_failure(&mut self, command: &'static str, error: &Reply) {
        self.commands.entry(command).or_default().failed += 1;
        self.count_error(error);
    }

    /// Increments `failed_calls` without touching `errorstats`.
    pub(in crate::server) fn record_failed_call_only(&mut self, command: &'static str) {
        self.commands.entry(command).or_default().failed += 1;
    }

    fn count_error(&mut self, reply: &Reply) {
        const CODE_MAX: usize = 32;
        let Reply::Error(text) = reply else { return };
        self.count(Stat::Errors);
        let code = text.find(' ').filter(|&end| end < CODE_MAX).map_or("ERR", |end| &text[..end]);
        *self.errors.entry(code.to_owned()).or_default() += 1;
    }

    pub(in crate::server) fn errors(&self) -> impl Iterator<Item = (&str, u64)> {
        self.errors.iter().map(|(code, count)| (code.as_str(), *count))
    }

    pub(in crate::server) fn commands(
        &self,
    ) -> impl Iterator<Item = (&'static str, CommandStats)> + '_ {
        self.commands.iter().map(|(name, calls)| (*name, *calls))
    }

    /// Samples the instantaneous rates. Called in every cron run.
    pub(in crate::server) fn sample(&mut self, now_ms: u64) {
        let counted = RATE_STATS.map(|stat| self.get(stat));
        self.rates.sample(counted, now_ms);
    }

    /// Returns the rates per second, in the order of [`RATE_STATS`].
    pub(in crate::server) fn rates(&self) -> [u64; RATE_STATS.len()] {
        self.rates.means()
    }

    /// Resets all statistics except the change count (CONFIG RESETSTAT).
    pub(in crate::server) fn reset(&mut self) {
        *self = Stats { changes: self.changes, ..Stats::default() };
    }
}

impl Rates {
    fn sample(&mut self, counted: [u64; RATE_STATS.len()], now_ms: u64) {
        let passed_ms = now_ms.saturating_sub(self.at_ms);
        if self.at_ms > 0 && passed_ms > 0 {
            self.samples[self.next] = std::array::from_fn(|rate| {
                let since = counted[rate].saturating_sub(self.counted[rate]);
                // Skips the slow division in the common case of no change.
                let per_second = if since == 0 { 0 } else { since * 1_000 / passed_ms };
                u32::try_from(per_second).unwrap_or(u32::MAX)
            });
            self.next = (self.next + 1) % SAMPLES;
        }
        (self.counted, self.at_ms) = (counted, now_ms);
    }

    fn means(&self) -> [u64; RATE_STATS.len()] {
        let sum = |rate: usize| self.samples.iter().map(|tick| u64::from(tick[rate])).sum::<u64>();
        std::array::from_fn(|rate| sum(rate) / SAMPLES as u64)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_counts_under_its_first_word() {
        let mut stats = Stats::default();
        stats.record_rejected(None, &Reply::error("ERR unknown command 'x'"));
        stats.record_call("get", &Reply::error("MOVED 1 127.0.0.1:7000"), LookupStats::default());
        stats.record_call("get", &Reply::error("NOSPACE"), LookupStats::default());
        stats.record_call("get", &Reply::Null, LookupStats { misses: 1, ..LookupStats::default() });
        assert_eq!(stats.errors().collect::<Vec<_>>(), [("ERR", 2), ("MOVED", 1)]);
        let calls = CommandStats { calls: 3, failed: 2, ..CommandStats::default() };
        assert_eq!(stats.commands().collect::<Vec<_>>(), [("get", calls)]);
        assert_eq!((stats.get(Stat::Commands), stats.get(Stat::Misses)), (3, 1));
    }

    #[test]
    fn a_rate_is_the_mean_of_sixteen_ticks() {
        let mut stats = Stats::default();
        stats.sample(1_000);
        for tick in 1..=16 {
            stats.add(Stat::Commands, 10);
            stats.sample(1_000 + tick * 100);
        }
        assert_eq!(stats.rates()[0], 100);
    }
}
