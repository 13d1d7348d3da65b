//! The `stats`, `commandstats`, `errorstats`, `latencystats` and `keyspace` sections of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString, genRedisInfoStringCommandStats,
//! genRedisInfoStringLatencyStats`). How we differ: command durations come from the cost model and
//! are mostly zero; commands are sorted by name, not in hash table order; `avg_ttl` covers all
//! keys, not a sample.

use super::InfoWriter;
use crate::server::process::stats::Stat;
use crate::server::pubsub::SubscriptionKind;
use crate::server::{Mode, Server};

pub(super) fn stats(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    let of = |stat| server.stats.get(stat);
    let rates = server.stats.rates();
    let kilobytes = |rate: u64| format!("{:.2}", rate as f64 / 1024.0);
    lines.field("total_connections_received", of(Stat::Connections));
    lines.field("total_commands_processed", of(Stat::Commands));
    lines.field("instantaneous_ops_per_sec", rates[0]);
    lines.field("total_net_input_bytes", of(Stat::BytesIn) + of(Stat::ReplBytesIn));
    lines.field("total_net_output_bytes", of(Stat::BytesOut) + of(Stat::ReplBytesOut));
    lines.field("total_net_repl_input_bytes", of(Stat::ReplBytesIn));
    lines.field("total_net_repl_output_bytes", of(Stat::ReplBytesOut));
    lines.field("instantaneous_input_kbps", kilobytes(rates[1] + rates[3]));
    lines.field("instantaneous_output_kbps", kilobytes(rates[2] + rates[4]));
    lines.field("instantaneous_input_repl_kbps", kilobytes(rates[3]));
    lines.field("instantaneous_output_repl_kbps", kilobytes(rates[4]));
    lines.field("rejected_connections", of(Stat::Rejected));
    lines.field("sync_full", of(Stat::SyncFull));
    lines.field("sync_partial_ok", of(Stat::SyncPartialOk));
    lines.field("sync_partial_err", of(Stat::SyncPartialErr));
    key_lines(server, lines);
    lines.zeros("active_defrag_hits active_defrag_misses active_defrag_key_hits");
    lines.zeros("active_defrag_key_misses total_active_defrag_time current_active_defrag_time");
    let [keys, items, prefixes] = server.tracking.totals();
    lines.field("tracking_total_keys", keys);
    lines.field("tracking_total_items", items);
    lines.field("tracking_total_prefixes", prefixes);
    lines.zeros("unexpected_error_replies");
    lines.field("total_error_replies", of(Stat::Errors));
    lines.field("dump_payload_sanitizations", 0);
    lines.field("total_reads_processed", of(Stat::Reads));
    lines.field("total_writes_processed", of(Stat::Writes));
    lines.zeros("io_threaded_reads_processed io_threaded_writes_processed");
    lines.zeros("reply_buffer_shrinks reply_buffer_expands");
}

fn key_lines(server: &Server, lines: &mut InfoWriter) {
    let of = |stat| server.stats.get(stat);
    lines.field("expired_keys", of(Stat::ExpiredKeys));
    lines.field("expired_stale_perc", "0.00");
    lines.zeros("expired_time_cap_reached_count expire_cycle_cpu_milliseconds");
    lines.field("evicted_keys", of(Stat::EvictedKeys));
    lines.zeros("evicted_clients total_eviction_exceeded_time current_eviction_exceeded_time");
    lines.field("keyspace_hits", of(Stat::Hits));
    lines.field("keyspace_misses", of(Stat::Misses));
    lines.field("pubsub_channels", server.pubsub.active(SubscriptionKind::Channel).len());
    lines.field("pubsub_patterns", server.pubsub.active(SubscriptionKind::Pattern).len());
    lines.field("pubsubshard_channels", server.pubsub.active(SubscriptionKind::Shard).len());
    lines.field("latest_fork_usec", server.work.latest_fork_us);
    lines.field("total_forks", of(Stat::Forks));
    lines.zeros("migrate_cached_sockets slave_expires_tracked_keys");
}

pub(super) fn commands(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    for (name, calls) in server.stats.commands() {
        let micros = calls.duration.micros();
        lines.field(
            &format!("cmdstat_{name}"),
            format_args!(
                "calls={},usec={micros},usec_per_call={:.2},rejected_calls={},failed_calls={}",
                calls.calls,
                micros as f64 / calls.calls.max(1) as f64,
                calls.rejected,
                calls.failed
            ),
        );
    }
}

pub(super) fn errors(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    for (code, count) in server.stats.errors() {
        lines.field(&format!("errorstat_{code}"), format_args!("count={count}"));
    }
}

pub(super) fn latencies(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    if !server.config.latency_tracking.is_on() {
        return;
    }
    for (name, calls) in server.stats.commands().filter(|(_, calls)| calls.calls > 0) {
        let micros = |permille| {
            let ns = server.stats.histograms().percentile(name, calls.calls, permille);
            format!("{}.{:03}", ns / 1_000, ns % 1_000)
        };
        let (half, most, nearly_all) = (micros(500), micros(990), micros(999));
        let name = format!("latency_percentiles_usec_{name}");
        lines.field(&name, format_args!("p50={half},p99={most},p99.9={nearly_all}"));
    }
}

pub(super) fn keyspace(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    let keys = server.keyspace.len();
    if keys == 0 {
        return;
    }
    let expires = server.keyspace.expiring_len();
    let is_master = !server.is_replica();
    let average_ms = if is_master { server.keyspace.mean_ttl_ms(server.now) } else { 0 };
    lines.field("db0", format_args!("keys={keys},expires={expires},avg_ttl={average_ms}"));
}
