//! The `replication` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`): a replica first reports its master link;
//! then every server reports its replicas, replication IDs and backlog.

use super::InfoWriter;
use crate::server::address::ip_text;
use crate::server::replication::master_link::MasterLink;
use crate::server::replication::{LinkPhase, failover};
use crate::server::{Mode, Server};

pub(super) fn replication(server: &Server, mode: &dyn Mode, lines: &mut InfoWriter) {
    let link = &server.replication.master;
    lines.field("role", if link.is_some() { "slave" } else { "master" });
    if let Some(link) = link {
        master_lines(server, link, lines);
    }
    let all = server.replication.replicas.iter();
    let replicas: Vec<_> =
        all.filter_map(|replica| Some((replica, replica.info(server.now.seconds())?))).collect();
    lines.field(
        "connected_slaves",
        replicas.len() + usize::from(mode.has_importing_replica(server)),
    );
    let least = server.config.min_replicas_to_write;
    let lag_max = server.config.min_replicas_max_lag_s;
    if least > 0 && lag_max > 0 {
        let good = server.replication.good_replicas(server.now, lag_max);
        lines.field("min_slaves_good_slaves", good);
    }
    let tells_waiting = server.profile().speech.tells_waiting_replicas;
    for (index, (replica, info)) in replicas.iter().enumerate() {
        let own_ip = replica.addr.ip.to_string();
        lines.field(
            &format!("slave{index}"),
            format_args!(
                "ip={},port={},state={},offset={},lag={}{}",
                replica.announced.host.as_deref().unwrap_or(&own_ip),
                replica.listed_port(),
                info.state.name(),
                info.acked,
                info.lag_s,
                if tells_waiting { ",type=replica" } else { "" }
            ),
        );
    }
    if tells_waiting {
        lines.field("replicas_waiting_psync", 0);
    }
    history_lines(server, lines);
}

fn master_lines(server: &Server, link: &MasterLink, lines: &mut InfoWriter) {
    let connected = link.phase == LinkPhase::Connected;
    let now_s = server.now.seconds();
    let offset = if link.resumable() { server.replication.offset } else { 1 };
    lines.field("master_host", ip_text(link.addr));
    lines.field("master_port", link.addr.port);
    lines.field("master_link_status", if connected { "up" } else { "down" });
    let silence_s = if connected { link.idle_s(now_s) as i64 } else { -1 };
    lines.field("master_last_io_seconds_ago", silence_s);
    lines.field("master_sync_in_progress", u8::from(link.phase == LinkPhase::Sync));
    lines.field("slave_read_repl_offset", offset);
    lines.field("slave_repl_offset", offset);
    server.profile().speech.sync_buffers.iter().for_each(|name| lines.field(name, 0));
    if link.phase == LinkPhase::Sync {
        sync_lines(link, now_s, lines);
    }
    if !connected {
        let down_s = link.down_s(now_s).map_or(-1, |down_s| down_s as i64);
        lines.field("master_link_down_since_seconds", down_s);
    }
    lines.field("slave_priority", server.config.replica_priority);
    lines.field("slave_read_only", u8::from(server.config.replica_read_only.is_on()));
    lines.field("replica_announced", 1);
}

/// Writes the transfer progress fields. A diskless snapshot has no known size.
fn sync_lines(link: &MasterLink, now_s: u64, lines: &mut InfoWriter) {
    let read = link.incoming.map_or(0, |(_, bytes)| bytes as i64);
    lines.field("master_sync_total_bytes", 0);
    lines.field("master_sync_read_bytes", read);
    lines.field("master_sync_left_bytes", -read);
    lines.field("master_sync_perc", "0.00");
    lines.field("master_sync_last_io_seconds_ago", now_s.saturating_sub(link.last_io_s));
}

fn history_lines(server: &Server, lines: &mut InfoWriter) {
    let replication = &server.replication;
    let nobody = || "0".repeat(40);
    let second = replication.previous;
    lines.field("master_failover_state", failover::failover_state_name(server));
    lines.field("master_replid", replication.replid);
    lines.field("master_replid2", second.map_or_else(nobody, |(id, _)| id.to_string()));
    lines.field("master_repl_offset", replication.offset);
    lines.field("second_repl_offset", second.map_or(-1, |(_, until)| until as i64));
    let (first, bytes) = replication.backlog_span().unwrap_or((0, 0));
    lines.field("repl_backlog_active", u8::from(replication.backlog_span().is_some()));
    lines.field("repl_backlog_size", server.config.repl_backlog_bytes);
    lines.field("repl_backlog_first_byte_offset", first);
    lines.field("repl_backlog_histlen", bytes);
}
