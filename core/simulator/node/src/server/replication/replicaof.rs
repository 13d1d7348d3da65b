//! REPLICAOF on a standalone server.
//!
//! The rule (Redis 7.0, `replication.c: replicaofCommand`): the server replicates from the given
//! address, whichever node listens there. The address is a setting, so it survives a restart only
//! after CONFIG REWRITE. A restarted replica can resume its history only if a snapshot records it.
//! How we differ: a host must be an IPv4 address or `localhost`.

use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::{Addr, ConnId, NodeId};
use hashslot_store::{Reply, Role};

use super::master_link::History;
use crate::io::fact::{Fact, Reassignment};
use crate::io::notice::Notice;
use crate::server::Server;

/// Executes REPLICAOF on a standalone server. `Err` is the error reply.
pub(in crate::server) fn command(
    server: &mut Server,
    conn: ConnId,
    args: &[Bytes],
) -> Result<Reply, Reply> {
    if server.failover.is_some() {
        return Err(Reply::error("ERR REPLICAOF not allowed while failing over."));
    }
    let enabled = format!("enabled (user request from '{}')", server.client_info_string(conn));
    match (parse_master(server, conn, args)?, server.config.replica_of) {
        (None, None) => {}
        (None, Some(_)) => {
            become_master(server);
            record_role_change(server, Reassignment::Leads, format!("MASTER MODE {enabled}"));
        }
        (Some(to), Some(known)) if to == known => {
            server.log(Notice::SameMaster);
            return Ok(Reply::simple("OK Already connected to specified master"));
        }
        (Some(to), _) => {
            become_replica(server, to);
            let line = format!("REPLICAOF {}:{} {enabled}", to.ip, to.port);
            record_role_change(server, Reassignment::Follows(to), line);
        }
    }
    Ok(Reply::ok())
}

fn parse_master(server: &Server, conn: ConnId, args: &[Bytes]) -> Result<Option<Addr>, Reply> {
    let (host, port) = (&args[1], &args[2]);
    if host.eq_ignore_ascii_case(b"no") && port.eq_ignore_ascii_case(b"one") {
        return Ok(None);
    }
    if server.replication.has_replica(conn) {
        return Err(Reply::error("ERR Command is not valid when client is a replica."));
    }
    let port = hashslot_store::parse_integer(port).and_then(|port| u16::try_from(port).ok());
    let port = port.ok_or_else(|| Reply::error("ERR Invalid master port"))?;
    let local = host.eq_ignore_ascii_case(b"localhost").then_some(Ipv4Addr::LOCALHOST);
    let unknown = || Reply::error("ERR hashslot looks up no host names: write an IPv4 address");
    let ip = local.or_else(|| server.ip_from(conn, host)).ok_or_else(unknown)?;
    Ok(Some(Addr::of(ip, port)))
}

/// Connects a newly started server to the master named in its configuration file, if any.
pub(in crate::server) fn resume_role(server: &mut Server) {
    let Some(master) = server.config.replica_of else { return };
    let has_history = server.replication.backlog.is_some();
    let history = if has_history { History::Known } else { History::None };
    server.switch_master(NodeId::at(master), master, history, 0);
}

pub(super) fn become_replica(server: &mut Server, of: Addr) {
    (server.role, server.config.replica_of) = (Role::Replica, Some(of));
    server.set_master(NodeId::at(of), of);
}

pub(super) fn become_master(server: &mut Server) {
    (server.role, server.config.replica_of) = (Role::Master, None);
    server.unset_master();
}

pub(super) fn record_role_change(server: &mut Server, how: Reassignment, line: String) {
    server.out.note(Fact::Reassigned { how, line: line.into() });
}
