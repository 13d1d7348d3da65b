//! The `replication` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`): a replica first reports its master link;
//! then every server reports its replicas, replication IDs and backlog.

use super::Lines;
use crate::server::address::ip_text;
use crate::server::replication::master_link::Source;
use crate::server::replication::{LinkPhase, failover};
use crate::server::{Mode, Server};

pub(super) fn replication(server: &Server, _: &dyn Mode, lines: &mut Lines) {
    let source = &server.replication.source;
    lines.line("role", if source.is_some() { "slave" } else { "master" });
    if let Some(source) = source {
        master_lines(server, source, lines);
    }
    let replicas: Vec<_> = server.replication.attached(server.now.seconds()).collect();
    lines.line("connected_slaves", replicas.len());
    let least = server.config.min_replicas_to_write;
    let lag_max = server.config.min_replicas_max_lag_s;
    if least > 0 && lag_max > 0 {
        let good = server.replication.good_replicas(server.now, lag_max);
        lines.line("min_slaves_good_slaves", good);
    }
    let tells_waiting = server.profile().speech.tells_waiting_replicas;
    for (place, replica) in replicas.iter().enumerate() {
        lines.line(
            &format!("slave{place}"),
            format_args!(
                "ip={},port={},state={},offset={},lag={}{}",
                replica.addr.ip,
                replica.addr.port,
                replica.state.name(),
                replica.acked,
                replica.lag_s,
                if tells_waiting { ",type=replica" } else { "" }
            ),
        );
    }
    if tells_waiting {
        lines.line("replicas_waiting_psync", 0);
    }
    history_lines(server, lines);
}

fn master_lines(server: &Server, source: &Source, lines: &mut Lines) {
    let connected = source.phase == LinkPhase::Connected;
    let now_s = server.now.seconds();
    let offset = if source.resumable() { server.replication.offset } else { 1 };
    lines.line("master_host", ip_text(source.addr));
    lines.line("master_port", source.addr.port);
    lines.line("master_link_status", if connected { "up" } else { "down" });
    let silence_s = if connected { source.silence_s(now_s) as i64 } else { -1 };
    lines.line("master_last_io_seconds_ago", silence_s);
    lines.line("master_sync_in_progress", u8::from(source.phase == LinkPhase::Sync));
    lines.line("slave_read_repl_offset", offset);
    lines.line("slave_repl_offset", offset);
    server.profile().speech.sync_buffers.iter().for_each(|name| lines.line(name, 0));
    if source.phase == LinkPhase::Sync {
        sync_lines(lines);
    }
    if !connected {
        let down_s = source.down_s(now_s).map_or(-1, |down_s| down_s as i64);
        lines.line("master_link_down_since_seconds", down_s);
    }
    lines.line("slave_priority", server.config.replica_priority);
    lines.line("slave_read_only", u8::from(server.config.replica_read_only.is_on()));
    lines.line("replica_announced", 1);
}

/// Writes the transfer progress fields. They are all zero, because a snapshot arrives in one
/// message.
fn sync_lines(lines: &mut Lines) {
    lines.line("master_sync_total_bytes", 0);
    lines.line("master_sync_read_bytes", 0);
    lines.line("master_sync_left_bytes", 0);
    lines.line("master_sync_perc", "0.00");
    lines.line("master_sync_last_io_seconds_ago", 0);
}

fn history_lines(server: &Server, lines: &mut Lines) {
    let replication = &server.replication;
    let nobody = || "0".repeat(40);
    let second = replication.previous;
    lines.line("master_failover_state", failover::swap_state(server));
    lines.line("master_replid", replication.replid);
    lines.line("master_replid2", second.map_or_else(nobody, |(id, _)| id.to_string()));
    lines.line("master_repl_offset", replication.offset);
    lines.line("second_repl_offset", second.map_or(-1, |(_, until)| until as i64));
    let (first, bytes) = replication.backlog_span().unwrap_or((0, 0));
    lines.line("repl_backlog_active", u8::from(replication.backlog_span().is_some()));
    lines.line("repl_backlog_size", server.config.repl_backlog_bytes);
    lines.line("repl_backlog_first_byte_offset", first);
    lines.line("repl_backlog_histlen", bytes);
}
