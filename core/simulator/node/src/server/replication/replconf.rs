//! SYNC, PSYNC and REPLCONF over RESP, for replicas and tools that are not simulated nodes.
//!
//! The problem: simulated nodes exchange snapshots and streams as typed values, but a real server
//! or `redis-cli --rdb` needs bytes. The idea: such a client becomes an ordinary replica; messages
//! to it are encoded on the way out, and its input is parsed as commands.
//!
//! The rule (Redis 7.0, `replication.c: syncCommand, replconfCommand,
//! replicationSetupSlaveForFullResync, sendBulkToSlave, rdbPipeReadHandler`): before PSYNC, a
//! client may announce its address, that it can read a snapshot up to an EOF mark
//! (`capa eof`), that it accepts a changed replication ID (`capa psync2`), or that it wants only
//! the snapshot, or only its functions (`rdb-filter-only`). Only clients with `capa eof` wait for
//! `repl-diskless-sync-delay`. SYNC is answered with the bare snapshot; such a replica never
//! acknowledges and is not timed out for it.
//!
//! How we differ: creating and sending the snapshot takes no time.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use super::announce::HOST_BYTES_MAX;
use super::replica_link::{Replica, Transport};
use crate::io::repl_message::{ReplId, ReplMessage};
use crate::server::Server;
use crate::server::commands::{
    ADMIN, ADMIN_WITH_DATA, CONNECTED, CommandResult, Handler, ServerCommand, arg_text,
};
use crate::server::connection::Response;

/// The options that a client announced with REPLCONF, and the sync command it used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) struct ReplConf {
    /// The announced listening port; 0 if there is none.
    pub port: u16,
    pub framing: RdbFraming,
    pub psync_version: PsyncVersion,
    pub scope: SyncScope,
    pub filter: RdbFilter,
    pub command: SyncCommand,
}

/// How the end of a snapshot is framed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum RdbFraming {
    /// The snapshot is prefixed with its length.
    #[default]
    LengthPrefix,
    /// The snapshot is followed by an EOF mark that is announced before it (`capa eof`).
    EofMark,
}

/// The form of the `+CONTINUE` reply that a client understands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum PsyncVersion {
    /// `+CONTINUE` alone.
    #[default]
    V1,
    /// `+CONTINUE` with the replication ID (`capa psync2`).
    V2,
}

/// Whether a client wants the stream or only the snapshot (`rdb-only`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum SyncScope {
    #[default]
    Stream,
    SnapshotOnly,
}

/// The contents of the snapshot (`rdb-filter-only`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum RdbFilter {
    #[default]
    All,
    Functions,
    Nothing,
}

/// The command with which a client requested the stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum SyncCommand {
    #[default]
    Psync,
    Sync,
}

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec =
        Spec { flags: ADMIN_WITH_DATA.with(Flags::NO_MULTI), group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("sync", 1, "", "Internal: request a full resynchronization."),
        run: Handler::Response(|server, conn, _| sync(server, conn, SyncCommand::Sync, None)),
    },
    ServerCommand {
        spec: Spec {
            since: "2.8.0",
            ..spec(
                "psync",
                -3,
                "replicationid offset",
                "Internal: request a partial resynchronization.",
            )
        },
        run: Handler::Response(psync),
    },
    ServerCommand {
        spec: Spec {
            flags: ADMIN.with(Flags::ALLOW_BUSY),
            since: "3.0.0",
            ..spec("replconf", -1, "[option value ...]", "Internal: configure a replication link.")
        },
        run: Handler::Response(replconf),
    },
];

fn psync(server: &mut Server, conn: ConnId, args: &[Bytes]) -> CommandResult {
    let offset = u64::try_from(hashslot_store::integer_argument(&args[2])?)
        .ok()
        .filter(|&offset| offset > 0);
    sync(server, conn, SyncCommand::Psync, ReplId::parse(&args[1]).zip(offset))
}

fn sync(
    server: &mut Server,
    conn: ConnId,
    command: SyncCommand,
    want: Option<(ReplId, u64)>,
) -> CommandResult {
    let client = server.client_mut(conn).expect(CONNECTED);
    if client.has_output() {
        return Err(Reply::error("ERR SYNC and PSYNC are invalid with pending output"));
    }
    client.replconf.command = command;
    let (ip, conf, host) = (client.ip, client.replconf, client.announced_host.clone());
    if server.replication.has_replica(conn) {
        return Ok(Response::Nothing);
    }
    if server.failover.is_some() {
        return Err(Reply::error("NOMASTERLINK Can't SYNC while failing over"));
    }
    if server.replication.master.is_some() && !server.replication.is_connected() {
        return Err(Reply::error("NOMASTERLINK Can't SYNC while not connected with my master"));
    }
    let now_s = server.now.seconds();
    let mut replica = Replica::new(conn, (ip, conf.port), Transport::Resp(conf), now_s);
    replica.announced.host = host;
    server.replication.replicas.push(replica);
    server.serve_sync(conn, want);
    Ok(Response::Nothing)
}

fn replconf(server: &mut Server, conn: ConnId, args: &[Bytes]) -> CommandResult {
    if args.len().is_multiple_of(2) {
        return Err(Reply::syntax_error());
    }
    let mut conf = server.client(conn).expect(CONNECTED).replconf;
    for [option, value] in args[1..].as_chunks().0 {
        let option = option.to_ascii_lowercase();
        match option.as_slice() {
            b"ack" => {
                let offset =
                    hashslot_store::parse_integer(value).and_then(|offset| offset.try_into().ok());
                if let Some(offset) = offset {
                    server.on_replica_ack(conn, offset);
                }
                return Ok(Response::Nothing);
            }
            b"getack" => return Ok(Response::Nothing),
            b"ip-address" if value.len() > HOST_BYTES_MAX => {
                let error = "ERR REPLCONF ip-address provided by replica instance is too long";
                return Err(Reply::error(format!("{error}: {} bytes", value.len())));
            }
            b"ip-address" => {
                let host = arg_text(value).into();
                server.client_mut(conn).expect(CONNECTED).announced_host = Some(host);
            }
            _ => conf.apply_option(&option, value)?,
        }
    }
    server.client_mut(conn).expect(CONNECTED).replconf = conf;
    Ok(Reply::ok().into())
}

impl ReplConf {
    /// Applies one REPLCONF option. `Err` is the error reply.
    fn apply_option(&mut self, option: &[u8], value: &[u8]) -> Result<(), Reply> {
        match option {
            b"listening-port" => self.port = hashslot_store::integer_argument(value)? as u16,
            b"capa" if value.eq_ignore_ascii_case(b"eof") => self.framing = RdbFraming::EofMark,
            b"capa" if value.eq_ignore_ascii_case(b"psync2") => {
                self.psync_version = PsyncVersion::V2
            }
            b"capa" => {}
            b"rdb-only" => {
                self.scope = match hashslot_store::integer_argument(value)? {
                    0 => SyncScope::Stream,
                    1 => SyncScope::SnapshotOnly,
                    _ => {
                        let error = "ERR value is out of range, value must between 0 and 1";
                        return Err(Reply::error(error));
                    }
                }
            }
            b"rdb-filter-only" => {
                let mut words = value.split(|&byte| byte == b' ').filter(|word| !word.is_empty());
                if let Some(word) = words.find(|word| !word.eq_ignore_ascii_case(b"functions")) {
                    let error = "ERR Unsupported rdb-filter-only option";
                    return Err(Reply::error(format!("{error}: {}", arg_text(word))));
                }
                let is_empty = value.iter().all(|&byte| byte == b' ');
                self.filter = if is_empty { RdbFilter::Nothing } else { RdbFilter::Functions };
            }
            _ => {
                let option = arg_text(option);
                return Err(Reply::error(format!("ERR Unrecognized REPLCONF option: {option}")));
            }
        }
        Ok(())
    }

    /// Encodes a replication message for this client. Empty for snapshots and commands, which are
    /// encoded elsewhere, and for messages used only between simulated nodes.
    pub(in crate::server) fn encode(self, message: &ReplMessage) -> Bytes {
        match message {
            ReplMessage::FullResync { .. } | ReplMessage::SlowFullResync { .. }
                if self.command == SyncCommand::Sync =>
            {
                Bytes::new()
            }
            ReplMessage::FullResync { replid, offset }
            | ReplMessage::SlowFullResync { replid, offset } => {
                format!("+FULLRESYNC {replid} {offset}\r\n").into()
            }
            ReplMessage::Continue { replid } => match self.psync_version {
                PsyncVersion::V2 => format!("+CONTINUE {replid}\r\n").into(),
                PsyncVersion::V1 => Bytes::from_static(b"+CONTINUE\r\n"),
            },
            ReplMessage::Newline | ReplMessage::Transferred { .. } => Bytes::from_static(b"\n"),
            ReplMessage::Snapshot { .. }
            | ReplMessage::Commands(_)
            | ReplMessage::Ping
            | ReplMessage::Pong
            | ReplMessage::Auth(_)
            | ReplMessage::Denied
            | ReplMessage::NoStream
            | ReplMessage::Port { .. }
            | ReplMessage::Announce { .. }
            | ReplMessage::Capa
            | ReplMessage::Ok
            | ReplMessage::Psync { .. }
            | ReplMessage::Swap { .. }
            | ReplMessage::Ack { .. } => Bytes::new(),
        }
    }
}
