//! LATENCY DOCTOR: a summary of the latency samples, with advice.
//!
//! The rule (Redis 7.0, `latency.c: createLatencyReport, analyzeLatencyForEvent`): each event is
//! summarized, followed by the applicable pieces of advice, each once. How we differ: there is
//! advice only for events that are simulated.

use std::fmt::Write;

use super::Series;
use crate::server::Server;

const DISABLED: &str = "\
I'm sorry, Dave, I can't do that. Latency monitoring is disabled in this Redis instance. You \
may use \"CONFIG SET latency-monitor-threshold <milliseconds>.\" in order to enable it. If \
we weren't in a deep space mission I'd suggest to take a look at \
https://redis.io/topics/latency-monitor.\n";

const NO_SPIKES: &str = "\
Dave, no latency spike was observed during the lifetime of this Redis instance, not in the \
slightest bit. I honestly think you ought to sit down calmly, take a stress pill, and think things \
over.\n";

const GREETING: &str = "\
Dave, I have observed latency spikes in this Redis instance. You don't mind talking about it, do \
you Dave?\n\n";

/// Each piece of advice with the events that trigger it, in output order.
const ADVICE: [(&[&str], &str); 5] = [
    (
        &["command"],
        "- Check your Slow Log to understand what are the commands you are running which are too \
         slow to execute. Please check https://redis.io/commands/slowlog for more information.\n",
    ),
    (
        &["fast-command"],
        "- The system is slow to execute Redis code paths not containing system calls. This \
         usually means the system does not provide Redis CPU time to run for long periods. You \
         should try to:\n  \
         1) Lower the system load.\n  \
         2) Use a computer / VM just for Redis if you are running other software in the same \
         system.\n  \
         3) Check if you have a \"noisy neighbour\" problem.\n  \
         4) Check with 'redis-cli --intrinsic-latency 100' what is the intrinsic latency in your \
         system.\n  \
         5) Check if the problem is allocator-related by recompiling Redis with MALLOC=libc, if \
         you are using Jemalloc. However this may create fragmentation problems.\n",
    ),
    (
        &["expire-cycle"],
        "- In order to make the Redis keys expiring process more incremental, try to set the 'hz' \
         configuration parameter to 100 using 'CONFIG SET hz 100'.\n",
    ),
    (
        &["command", "expire-cycle", "eviction-del"],
        "- Deleting, expiring or evicting (because of maxmemory policy) large objects is a \
         blocking operation. If you have very large objects that are often deleted, expired, or \
         evicted, try to fragment those objects into multiple smaller objects.\n",
    ),
    (
        &["eviction-cycle"],
        "- Sudden changes to the 'maxmemory' setting via 'CONFIG SET', or allocation of large \
         objects via sets or sorted sets intersections, STORE option of SORT, Redis Cluster large \
         keys migrations (RESTORE command), may create sudden memory pressure forcing the server \
         to block trying to evict keys. \n",
    ),
];

pub(super) fn report(server: &Server) -> String {
    let (events, threshold_ms) = (&server.latency.0, server.config.latency_least_ms);
    if events.is_empty() {
        return if threshold_ms == 0 { DISABLED } else { NO_SPIKES }.to_owned();
    }
    let mut text = GREETING.to_owned();
    for (place, (event, series)) in events.iter().enumerate() {
        let summary = summary(series, server.now.seconds());
        let _ = writeln!(text, "{}. {event}: {summary}", place + 1);
    }
    text.push_str("\nI have a few advices for you:\n\n");
    if events.contains_key(&"command") {
        text.push_str(&slow_log_advice(server, threshold_ms));
    }
    for (about, advice) in ADVICE {
        if about.iter().any(|event| events.contains_key(event)) {
            text.push_str(advice);
        }
    }
    text
}

fn summary(series: &Series, now_s: u64) -> String {
    let count = series.samples.len() as u64;
    let taken = || series.samples.iter().map(|sample| sample.latency_ms);
    let mean = taken().sum::<u64>() / count.max(1);
    let deviation = taken().map(|ms| ms.abs_diff(mean)).sum::<u64>() / count.max(1);
    let oldest_s = series.samples.front().map_or(now_s, |sample| sample.at_s);
    let period_s = now_s.saturating_sub(oldest_s).max(1) as f64 / count as f64;
    format!(
        "{count} latency spikes (average {mean}ms, mean deviation {deviation}ms, period \
         {period_s:.2} sec). Worst all time event {}ms.",
        series.max_ms
    )
}

/// Returns advice if the slow log is disabled or its threshold is above the latency monitor's;
/// otherwise an empty string.
fn slow_log_advice(server: &Server, threshold_ms: u64) -> String {
    let slow_log_us = server.config.integer("slowlog-log-slower-than");
    let threshold_us = threshold_ms * 1_000;
    match u64::try_from(slow_log_us) {
        Err(_) => format!(
            "- There are latency issues with potentially slow commands you are using. Try to \
             enable the Slow Log Redis feature using the command 'CONFIG SET \
             slowlog-log-slower-than {threshold_us}'. If the Slow log is disabled Redis is \
             not able to log slow commands execution for you.\n"
        ),
        Ok(slow_log_us) if slow_log_us / 1_000 > threshold_ms => format!(
            "- Your current Slow Log configuration only logs events that are slower than your \
             configured latency monitor threshold. Please use 'CONFIG SET slowlog-log-slower-than \
             {threshold_us}'.\n"
        ),
        Ok(_) => String::new(),
    }
}
