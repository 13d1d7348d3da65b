//! The `server`, `clients`, `cpu` and `cluster` sections of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). How we differ: the build details are those
//! of the reference server, the process ID is synthetic, and CPU time is always zero.

use super::InfoWriter;
use crate::server::client::{Client, ClientState};
use crate::server::process::process_id;
use crate::server::{Mode, Server};

pub(super) fn server(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    const DAY_S: u64 = 86_400;
    const LRU_BITS: u32 = 24;
    let up_s = server.process.uptime_s(server.now);
    let port = server.listen_addr.port;
    let identity = server.profile().speech;
    lines.field("redis_version", identity.redis_version);
    if identity.tells_name {
        lines.field("server_name", identity.name);
        lines.field(&format!("{}_version", identity.name), identity.release);
        lines.field(&format!("{}_release_stage", identity.name), "ga");
    }
    lines.field("redis_git_sha1", "00000000");
    lines.field("redis_git_dirty", 0);
    lines.field("redis_build_id", identity.build_id);
    let mode = if identity.tells_name { "server_mode" } else { "redis_mode" };
    lines.field(mode, server.config.mode_name());
    lines.field("os", "Linux 6.1.0 x86_64");
    lines.field("arch_bits", 64);
    lines.field("monotonic_clock", "POSIX clock_gettime");
    lines.field("multiplexing_api", "epoll");
    if !identity.tells_name {
        lines.field("atomicvar_api", "c11-builtin");
    }
    lines.field("gcc_version", "12.2.0");
    lines.field("process_id", process_id(port, server.process.incarnation()));
    lines.field("process_supervised", "no");
    lines.field("run_id", server.process.run_id());
    lines.field("tcp_port", port);
    lines.field("server_time_usec", server.now.micros());
    lines.field("uptime_in_seconds", up_s);
    lines.field("uptime_in_days", up_s / DAY_S);
    lines.field("hz", 10);
    lines.field("configured_hz", 10);
    if identity.tells_name {
        lines.field("clients_hz", 10);
    }
    lines.field("lru_clock", server.now.seconds() % (1 << LRU_BITS));
    lines.field("executable", "/usr/bin/redis-server");
    lines.field("config_file", "/etc/redis/redis.conf");
    lines.field("io_threads_active", 0);
    if identity.tells_name {
        lines.field("availability_zone", server.config.availability_zone().unwrap_or_default());
    }
    if identity.tells_listeners {
        lines.field("listener0", format_args!("name=tcp,bind=*,bind=-::*,port={port}"));
    }
}

pub(super) fn cluster(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    lines.field("cluster_enabled", u8::from(server.config.cluster_enabled.is_on()));
}

pub(super) fn clients(server: &Server, mode: &dyn Mode, lines: &mut InfoWriter) {
    let own = u64::from(server.replication.is_connected());
    let is_replica = |conn| server.replication.has_replica(conn);
    let others = server.clients().filter(|&(conn, _)| !is_replica(conn)).count();
    lines.field("connected_clients", others as u64 + own);
    lines.field("cluster_connections", mode.link_count());
    lines.field("maxclients", server.config.clients_max);
    lines.field("client_recent_max_input_buffer", 20_480);
    lines.field("client_recent_max_output_buffer", 0);
    let is_blocked =
        |client: &Client| matches!(client.state, ClientState::Blocked | ClientState::Postponed(_));
    lines.field(
        "blocked_clients",
        server.clients().filter(|(_, client)| is_blocked(client)).count(),
    );
    lines.field("tracking_clients", server.tracking.clients());
    lines.field("clients_in_timeout_table", server.blocked.count_with_timeout());
}

pub(super) fn cpu(_: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    for name in ["sys", "user", "sys_children", "user_children", "sys_main_thread"] {
        lines.field(&format!("used_cpu_{name}"), "0.000000");
    }
    lines.field("used_cpu_user_main_thread", "0.000000");
}
