//! The latency monitor: samples of events that blocked the process.
//!
//! The rule (Redis 7.0, `latency.c: latencyAddSample, latencyResetEvent`, `server.c:
//! call`): if `latency-monitor-threshold` is set, every operation that takes at least that many
//! milliseconds is recorded under its event name. Commands are recorded as `command`, or
//! `fast-command` if they have the `fast` flag. Each event keeps its last 160 samples, only the
//! worst per second, and its all-time maximum.
//!
//! How we differ: only commands, expiry and eviction have a duration (`cost`), and only DEBUG SLEEP
//! and MIGRATE actually block the process. Events are sorted by name.

mod command;
pub(super) mod cost;
mod doctor;
mod graph;
pub(super) mod histogram;

use std::collections::{BTreeMap, VecDeque};

use hashslot_base::SimDuration;

use super::Server;
pub(super) use command::SUBCOMMANDS;

const SAMPLES_MAX: usize = 160;

/// The latency monitor's time series, by event name.
#[derive(Clone, Debug, Default)]
pub(super) struct LatencyMonitor(BTreeMap<&'static str, Series>);

/// The samples of one event, the oldest first.
#[derive(Clone, Debug, Default)]
struct Series {
    samples: VecDeque<Sample>,
    max_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Sample {
    at_s: u64,
    latency_ms: u64,
}

impl Series {
    fn add(&mut self, sample: Sample) {
        self.max_ms = self.max_ms.max(sample.latency_ms);
        match self.samples.back_mut() {
            Some(last) if last.at_s == sample.at_s => {
                last.latency_ms = last.latency_ms.max(sample.latency_ms);
            }
            _ => self.samples.push_back(sample),
        }
        if self.samples.len() > SAMPLES_MAX {
            self.samples.pop_front();
        }
    }
}

/// Records a latency sample if `taken` reaches `latency-monitor-threshold`.
pub(super) fn add_sample_if_needed(server: &mut Server, event: &'static str, taken: SimDuration) {
    let threshold_ms = server.config.latency_least_ms;
    let latency_ms = taken.millis();
    if threshold_ms > 0 && latency_ms >= threshold_ms {
        let at_s = (server.now + taken).seconds();
        server.latency.0.entry(event).or_default().add(Sample { at_s, latency_ms });
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn what_takes_long_is_kept_under_its_event() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        server.send(client, "DEBUG SLEEP 0.2");
        assert_eq!(server.send(client, "LATENCY LATEST"), "*0\r\n");
        server.send(client, "CONFIG SET latency-monitor-threshold 100");
        for seconds in ["0.05", "0.3", "0.2", "1.5"] {
            server.send(client, &format!("DEBUG SLEEP {seconds}"));
        }
        let numbers = "*2\r\n:1000\r\n:300\r\n*2\r\n:1001\r\n:1500\r\n";
        assert_eq!(server.send(client, "LATENCY HISTORY command"), format!("*2\r\n{numbers}"));
        let latest = "*1\r\n*4\r\n$7\r\ncommand\r\n:1001\r\n:1500\r\n:1500\r\n";
        assert_eq!(server.send(client, "LATENCY LATEST"), latest);
        assert_eq!(server.send(client, "LATENCY RESET nope COMMAND"), ":1\r\n");
        assert_eq!(server.send(client, "LATENCY HISTORY command"), "*0\r\n");
    }

    #[test]
    fn a_call_takes_as_long_as_what_it_looks_at() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        server.send(client, "CONFIG SET slowlog-log-slower-than 1");
        server.send(client, "DEBUG POPULATE 1000");
        for quick in ["GET key:1", "DBSIZE", "SCAN 0", "MGET key:1 key:2"] {
            server.send(client, quick);
            assert_eq!(server.send(client, "SLOWLOG LEN"), ":0\r\n", "{quick}");
        }
        server.send(client, "KEYS nope");
        server.send(client, &format!("RPUSH list {}", "x ".repeat(400)));
        server.send(client, "LRANGE list 0 -1");
        server.send(client, "DEL list");
        let log = server.send(client, "SLOWLOG GET");
        let spans: Vec<&str> = log.split("\r\n").filter(|line| line.ends_with("00")).collect();
        assert_eq!(spans, [":1000", ":200", ":1000", ":200", ":1000", ":200", ":1000", ":500"]);
    }
}
