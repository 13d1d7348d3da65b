//! The `server`, `clients`, `cpu` and `cluster` sections of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). How we differ: the build details are those
//! of the reference server, the process ID is synthetic, and CPU time is always zero.

use super::Lines;
use crate::server::client::{Client, Serving};
use crate::server::process::process_id;
use crate::server::{Mode, Server};

pub(super) fn server(server: &Server, _: &dyn Mode, lines: &mut Lines) {
    const DAY_S: u64 = 86_400;
    const LRU_BITS: u32 = 24;
    let up_s = server.process.uptime_s(server.now);
    let port = server.listens_at.port;
    let speech = server.profile().speech;
    lines.line("redis_version", speech.redis_version);
    if speech.tells_name {
        lines.line("server_name", speech.name);
        lines.line(&format!("{}_version", speech.name), speech.release);
        lines.line(&format!("{}_release_stage", speech.name), "ga");
    }
    lines.line("redis_git_sha1", "00000000");
    lines.line("redis_git_dirty", 0);
    lines.line("redis_build_id", speech.build_id);
    let mode = if speech.tells_name { "server_mode" } else { "redis_mode" };
    lines.line(mode, server.config.mode_name());
    lines.line("os", "Linux 6.1.0 x86_64");
    lines.line("arch_bits", 64);
    lines.line("monotonic_clock", "POSIX clock_gettime");
    lines.line("multiplexing_api", "epoll");
    if !speech.tells_name {
        lines.line("atomicvar_api", "c11-builtin");
    }
    lines.line("gcc_version", "12.2.0");
    lines.line("process_id", process_id(port, server.process.incarnation()));
    lines.line("process_supervised", "no");
    lines.line("run_id", server.process.run_id());
    lines.line("tcp_port", port);
    lines.line("server_time_usec", server.now.micros());
    lines.line("uptime_in_seconds", up_s);
    lines.line("uptime_in_days", up_s / DAY_S);
    lines.line("hz", 10);
    lines.line("configured_hz", 10);
    if speech.tells_name {
        lines.line("clients_hz", 10);
    }
    lines.line("lru_clock", server.now.seconds() % (1 << LRU_BITS));
    lines.line("executable", "/usr/bin/redis-server");
    lines.line("config_file", "/etc/redis/redis.conf");
    lines.line("io_threads_active", 0);
    if speech.tells_name {
        lines.line("availability_zone", "");
    }
    if speech.tells_listeners {
        lines.line("listener0", format_args!("name=tcp,bind=*,bind=-::*,port={port}"));
    }
}

pub(super) fn cluster(server: &Server, _: &dyn Mode, lines: &mut Lines) {
    lines.line("cluster_enabled", u8::from(server.config.cluster_enabled.is_on()));
}

pub(super) fn clients(server: &Server, mode: &dyn Mode, lines: &mut Lines) {
    let own = u64::from(server.replication.is_connected());
    let is_replica = |conn| server.replication.has_replica(conn);
    let others = server.clients().filter(|&(conn, _)| !is_replica(conn)).count();
    lines.line("connected_clients", others as u64 + own);
    lines.line("cluster_connections", mode.links());
    lines.line("maxclients", server.config.clients_max);
    lines.line("client_recent_max_input_buffer", 20_480);
    lines.line("client_recent_max_output_buffer", 0);
    let is_blocked =
        |client: &Client| matches!(client.serving, Serving::Blocked | Serving::Postponed(_));
    lines
        .line("blocked_clients", server.clients().filter(|(_, client)| is_blocked(client)).count());
    lines.line("tracking_clients", server.tracking.clients());
    lines.line("clients_in_timeout_table", server.blocked.timed());
}

pub(super) fn cpu(_: &Server, _: &dyn Mode, lines: &mut Lines) {
    for name in ["sys", "user", "sys_children", "user_children", "sys_main_thread"] {
        lines.line(&format!("used_cpu_{name}"), "0.000000");
    }
    lines.line("used_cpu_user_main_thread", "0.000000");
}
