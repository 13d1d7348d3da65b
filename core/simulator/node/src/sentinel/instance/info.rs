//! Parsing of a monitored server's INFO reply.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelRefreshInstanceInfo`): a master lists its replicas. A
//! replica reports its master, its priority and its offset. These keep their last values while the
//! server reports the master role.

use hashslot_base::Addr;

use super::InstanceKind;

#[derive(Clone, Debug)]
pub(in crate::sentinel) struct ServerInfo {
    pub role: InstanceKind,
    pub replicas: Vec<Addr>,
    pub master: Option<Addr>,
    pub is_linked: bool,
    /// How long the replica's master link has been down, in ms: 0 while it is up, negative if it
    /// never was up.
    pub link_down_ms: i64,
    pub priority: u64,
    pub offset: u64,
}

impl ServerInfo {
    /// The defaults for a server that has not replied to INFO yet.
    pub(super) fn new(role: InstanceKind) -> ServerInfo {
        let (replicas, master, is_linked) = (Vec::new(), None, false);
        ServerInfo { role, replicas, master, is_linked, link_down_ms: 0, priority: 100, offset: 0 }
    }

    pub(super) fn update(&mut self, info: &str) {
        let info = info.split_once("# Replication").map_or("", |(_, section)| section);
        let number = |name| field(info, name)?.parse::<i64>().ok();
        self.role = if field(info, "role") == Some("master") {
            InstanceKind::Master
        } else {
            InstanceKind::Replica
        };
        self.replicas = info.lines().filter_map(parse_replica_addr).collect();
        self.link_down_ms = number("master_link_down_since_seconds").unwrap_or(0) * 1_000;
        if let Some((host, port)) = field(info, "master_host").zip(field(info, "master_port")) {
            self.master = Addr::parse(host, port);
            self.is_linked = field(info, "master_link_status") == Some("up");
            self.priority = number("slave_priority").map_or(self.priority, i64::unsigned_abs);
            self.offset = number("slave_repl_offset").map_or(self.offset, i64::unsigned_abs);
        }
    }
}

pub(super) fn field<'a>(info: &'a str, name: &str) -> Option<&'a str> {
    info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))
}

/// Parses the address from a line such as `slave0:ip=127.0.0.1,port=7001,state=online`.
fn parse_replica_addr(line: &str) -> Option<Addr> {
    let (_, rest) = line.strip_prefix("slave")?.split_once(":ip=")?;
    let (ip, rest) = rest.split_once(",port=")?;
    Addr::parse(ip, rest.split(',').next()?)
}
