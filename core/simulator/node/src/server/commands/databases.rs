//! SELECT, MOVE and SWAPDB. A cluster has only database 0.
//!
//! The rule (Redis 7.0, `db.c: selectCommand, moveCommand, swapdbCommand`): a cluster node refuses
//! to leave database 0. MOVE takes a key, so it may be redirected first. How we differ: a
//! standalone server has one database, as if configured with `databases 1`.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Categories, Flags, Group, KeySpec, KeyUse, Reply, Spec};

use crate::server::Server;
use crate::server::commands::{Handler, LOADING_STALE, ServerCommand};

pub(in crate::server) const SELECT: ServerCommand = ServerCommand {
    spec: Spec {
        name: "select",
        arity: 2,
        flags: LOADING_STALE.with(Flags::FAST),
        usage: "index",
        summary: "Select a database; a cluster has only database 0.",
        since: "1.0.0",
        group: Group::Connection,
        ..Spec::BLANK
    },
    run: Handler::Reply(select),
};

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: Spec {
            name: "move",
            arity: 3,
            flags: Flags::WRITE.with(Flags::FAST),
            keys: KeySpec::ONE,
            uses: &[KeyUse::CHANGES],
            usage: "key db",
            summary: "Move a key to another database; not in cluster mode.",
            since: "1.0.0",
            group: Group::Generic,
            ..Spec::BLANK
        },
        run: Handler::Reply(move_key),
    },
    ServerCommand {
        spec: Spec {
            name: "swapdb",
            arity: 3,
            flags: Flags::WRITE.with(Flags::FAST),
            usage: "index1 index2",
            summary: "Swap two databases; not in cluster mode.",
            since: "4.0.0",
            group: Group::Server,
            categories: Some(Categories::KEYSPACE.with(Categories::DANGEROUS)),
            ..Spec::BLANK
        },
        run: Handler::Reply(swap),
    },
];

const OUT_OF_RANGE: &str = "ERR DB index is out of range";

/// Returns the number of databases; 1 on a standalone server.
pub(in crate::server) fn count(server: &Server) -> i64 {
    if server.config.cluster_enabled.is_on() { server.profile().databases } else { 1 }
}

/// Returns the reported value of the `databases` setting.
pub(in crate::server) fn reported_count(server: &Server) -> i64 {
    if server.config.cluster_enabled.is_on() { server.profile().databases_shown } else { 1 }
}

/// Whether other databases are rejected with "not allowed in cluster mode" rather than "out of
/// range".
fn forbidden_by_cluster(server: &Server) -> bool {
    server.config.cluster_enabled.is_on() && !server.profile().databases_are_counted
}

fn select(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    match hashslot_store::int_argument(&args[1])? {
        0 => Ok(Reply::ok()),
        _ if forbidden_by_cluster(server) => {
            Err(Reply::error("ERR SELECT is not allowed in cluster mode"))
        }
        _ => Err(Reply::error(OUT_OF_RANGE)),
    }
}

fn move_key(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if forbidden_by_cluster(server) {
        return Err(Reply::error("ERR MOVE is not allowed in cluster mode"));
    }
    Err(Reply::error(match hashslot_store::int_argument(&args[2])? {
        0 => "ERR source and destination objects are the same",
        _ => OUT_OF_RANGE,
    }))
}

fn swap(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if server.config.cluster_enabled.is_on() {
        return Err(Reply::error("ERR SWAPDB is not allowed in cluster mode"));
    }
    Err(Reply::error(
        match (hashslot_store::int_argument(&args[1]), hashslot_store::int_argument(&args[2])) {
            (Err(_), _) => "ERR invalid first DB index",
            (_, Err(_)) => "ERR invalid second DB index",
            (Ok(0), Ok(0)) => return Ok(Reply::ok()),
            (Ok(_), Ok(_)) => OUT_OF_RANGE,
        },
    ))
}
