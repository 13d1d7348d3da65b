//! The REPLICAOF, SLAVEOF and FAILOVER commands.
//!
//! The rule (Redis 7.0, `replication.c: replicaofCommand, failoverCommand`): a cluster assigns
//! roles itself, so a cluster node rejects these commands whatever their arguments. A standalone
//! server executes them.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use crate::server::Server;
use crate::server::commands::{Handler, ServerCommand};
use crate::server::replication::{failover, replicaof};

const fn spec(name: &'static str, arity: i32, usage: &'static str, since: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: Flags::ADMIN.with(Flags::NOSCRIPT).with(Flags::STALE),
        summary: "Replicate a master, or stop replicating; not in cluster mode.",
        group: Group::Server,
        ..Spec::BLANK
    };
    Spec { name, arity, usage, since, ..COMMON }
}

/// Builds the table entry of REPLICAOF or its alias SLAVEOF.
const fn replicaof(name: &'static str, since: &'static str) -> ServerCommand {
    let spec = spec(name, 3, "host port", since);
    let flags = spec.flags.with(Flags::NO_ASYNC_LOADING);
    ServerCommand { spec: Spec { flags, ..spec }, run: Handler::Reply(replicaof_command) }
}

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[
    replicaof("replicaof", "5.0.0"),
    replicaof("slaveof", "1.0.0"),
    ServerCommand {
        spec: spec("failover", -1, "[TO host port [FORCE]] [ABORT] [TIMEOUT ms]", "6.2.0")
            .summary("Start a coordinated failover to a replica; not in cluster mode."),
        run: Handler::Reply(failover_command),
    },
];

fn failover_command(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if server.config.cluster_enabled.is_on() {
        return Err(Reply::error(
            "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.",
        ));
    }
    failover::command(server, conn, args)
}

fn replicaof_command(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if server.config.cluster_enabled.is_on() {
        return Err(Reply::error("ERR REPLICAOF not allowed in cluster mode."));
    }
    replicaof::command(server, conn, args)
}
