//! Per-command latency histograms, for LATENCY HISTOGRAM and INFO latencystats.
//!
//! The rule (Redis 7.0, `server.c: updateCommandLatencyHistogram`, `latency.c: fillCommandCDF`,
//! `hdr_histogram.c`): durations are recorded in nanoseconds, up to one second, with eight bits of
//! precision. HISTOGRAM reports how many calls took up to 1, 2, 4, ... microseconds. Calls without
//! a duration count as one nanosecond.

use std::collections::BTreeMap;

use hashslot_base::SimDuration;

const PRECISION_BITS: u32 = 8;
const MIN_LEVEL: u32 = 10;
const MAX_LEVEL: u32 = 30;
const NS_MAX: u64 = 1_000_000_000;

/// Call counts by command and duration bucket in nanoseconds. Calls without a duration are not
/// stored.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct LatencyHistograms(BTreeMap<(&'static str, u64), u64>);

impl LatencyHistograms {
    pub fn add(&mut self, command: &'static str, duration: SimDuration) {
        let ns = (duration.micros() * 1_000).clamp(1, NS_MAX);
        *self.0.entry((command, bucket_max(ns))).or_default() += 1;
    }

    /// Returns a command's `(nanoseconds, count)` buckets. The rest of its `calls` count as 1 ns.
    fn buckets(&self, command: &str, calls: u64) -> Vec<(u64, u64)> {
        let own = self.0.iter().filter(|((name, _), _)| *name == command);
        let slow: Vec<(u64, u64)> = own.map(|((_, ns), count)| (*ns, *count)).collect();
        let quick = calls.saturating_sub(slow.iter().map(|(_, count)| count).sum());
        let first = (quick > 0).then_some((1, quick));
        first.into_iter().chain(slow).collect()
    }

    /// Returns the cumulative distribution as `(microseconds, calls)` pairs.
    pub fn cdf(&self, command: &str, calls: u64) -> Vec<(u64, u64)> {
        let times = self.buckets(command, calls);
        let mut cdf: Vec<(u64, u64)> = Vec::new();
        for level in MIN_LEVEL..=MAX_LEVEL {
            let bound = bucket_max(1 << level).min((1 << MAX_LEVEL) - 1);
            let count = times.iter().filter(|(ns, _)| *ns <= bound).map(|(_, count)| count).sum();
            if count > cdf.last().map_or(0, |(_, before)| *before) {
                cdf.push((bound / 1_000, count));
            }
        }
        cdf
    }

    /// Returns the duration in nanoseconds at the given quantile, in thousandths.
    pub fn percentile(&self, command: &str, calls: u64, permille: u64) -> u64 {
        let wanted = ((calls * permille + 500) / 1_000).max(1);
        let mut counted = 0;
        let times = self.buckets(command, calls);
        let found = times.iter().find(|(_, count)| {
            counted += count;
            counted >= wanted
        });
        found.map_or(1, |(ns, _)| *ns)
    }
}

/// Rounds a duration up to the highest value of its histogram bucket.
fn bucket_max(ns: u64) -> u64 {
    let unit = 1 << (ns.ilog2() + 1).saturating_sub(PRECISION_BITS);
    (ns / unit + 1) * unit - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values were recorded on a real server with DEBUG SLEEP, which sleeps slightly
    /// longer than requested.
    #[test]
    fn levels_and_percentiles_are_those_of_the_real_server() {
        let mut times = LatencyHistograms::default();
        for micros in [100, 150, 500, 10_029, 500_000, 700_000, 1_200_000] {
            times.add("debug", SimDuration::from_micros(micros));
        }
        let levels = [(1, 1), (132, 2), (264, 3), (528, 4), (16_908, 5), (541_065, 6)];
        let cdf = times.cdf("debug", 8);
        assert_eq!((&cdf[..6], cdf[6]), (&levels[..], (1_073_741, 8)));
        let percentile = |permille| times.percentile("debug", 8, permille);
        assert_eq!([500, 550, 999].map(percentile), [501_759, 501_759, 1_002_438_655]);
        assert_eq!(times.percentile("debug", 8, 625), 10_092_543);
        assert_eq!(times.cdf("get", 3), [(1, 3)]);
        assert_eq!(times.percentile("get", 3, 990), 1);
    }
}
