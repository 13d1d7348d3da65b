//! SYNC, PSYNC and REPLCONF over RESP, for replicas and tools that are not simulated nodes.
//!
//! The problem: simulated nodes exchange snapshots and streams as typed values, but a real server
//! or `redis-cli --rdb` needs bytes. The idea: such a client becomes an ordinary replica; messages
//! to it are encoded on the way out, and its input is parsed as commands.
//!
//! The rule (Redis 7.0, `replication.c: syncCommand, replconfCommand,
//! replicationSetupSlaveForFullResync, sendBulkToSlave, rdbPipeReadHandler`): before PSYNC, a
//! client may announce its listening port, that it can read a snapshot up to an EOF mark
//! (`capa eof`), that it accepts a changed replication ID (`capa psync2`), or that it wants only
//! the snapshot, or only its functions (`rdb-filter-only`). Only clients with `capa eof` wait for
//! `repl-diskless-sync-delay`. SYNC is answered with the bare snapshot; such a replica never
//! acknowledges and is not timed out for it.
//!
//! How we differ: creating and sending the snapshot takes no time.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use super::replica_link::{Replica, Speech};
use crate::io::repl_message::{Part, ReplId};
use crate::server::Server;
use crate::server::commands::{ADMIN, ADMIN_WITH_DATA, CONNECTED, Done, Run, ServerRow, typed};
use crate::server::connection::Answer;

/// The options that a client announced with REPLCONF, and the sync command it used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) struct Introduction {
    /// The announced listening port; 0 if there is none.
    pub port: u16,
    pub end: End,
    pub resumes: Resumes,
    pub wants: Wants,
    pub content: Content,
    pub asked: Asked,
}

/// How the end of a snapshot is framed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum End {
    /// The snapshot is prefixed with its length.
    #[default]
    Counted,
    /// The snapshot is followed by an EOF mark that is announced before it (`capa eof`).
    Marked,
}

/// The form of the `+CONTINUE` reply that a client understands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Resumes {
    /// `+CONTINUE` alone.
    #[default]
    Unnamed,
    /// `+CONTINUE` with the replication ID (`capa psync2`).
    Named,
}

/// Whether a client wants the stream or only the snapshot (`rdb-only`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Wants {
    #[default]
    Stream,
    SnapshotOnly,
}

/// The contents of the snapshot (`rdb-filter-only`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Content {
    #[default]
    All,
    Functions,
    Nothing,
}

/// The command with which a client requested the stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum Asked {
    #[default]
    Psync,
    Sync,
}

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec =
        Spec { flags: ADMIN_WITH_DATA.with(Flags::NO_MULTI), group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: spec("sync", 1, "", "Get a snapshot, and then every write."),
        run: Run::Answer(|server, conn, _| sync(server, conn, Asked::Sync, None)),
    },
    ServerRow {
        spec: Spec {
            since: "2.8.0",
            ..spec("psync", -3, "replicationid offset", "Get what follows in a history of writes.")
        },
        run: Run::Answer(psync),
    },
    ServerRow {
        spec: Spec {
            flags: ADMIN.with(Flags::ALLOW_BUSY),
            since: "3.0.0",
            ..spec("replconf", -1, "[option value ...]", "Say what one is as a replica.")
        },
        run: Run::Answer(replconf),
    },
];

fn psync(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Done {
    let offset = u64::try_from(hashslot_store::integer_argument(&args[2])?)
        .ok()
        .filter(|&offset| offset > 0);
    sync(server, conn, Asked::Psync, ReplId::parse(&args[1]).zip(offset))
}

fn sync(server: &mut Server, conn: ConnId, asked: Asked, want: Option<(ReplId, u64)>) -> Done {
    let client = server.client_mut(conn).expect(CONNECTED);
    if client.has_output() {
        return Err(Reply::error("ERR SYNC and PSYNC are invalid with pending output"));
    }
    client.introduction.asked = asked;
    let (ip, said) = (client.ip, client.introduction);
    if server.replication.has_replica(conn) {
        return Ok(Answer::Nothing);
    }
    if server.swap.is_some() {
        return Err(Reply::error("NOMASTERLINK Can't SYNC while failing over"));
    }
    if server.replication.source.is_some() && !server.replication.is_connected() {
        return Err(Reply::error("NOMASTERLINK Can't SYNC while not connected with my master"));
    }
    let replica = Replica::new(conn, (ip, said.port), Speech::Bytes(said), server.now.seconds());
    server.replication.replicas.push(replica);
    server.serve_sync(conn, want);
    Ok(Answer::Nothing)
}

fn replconf(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Done {
    if args.len().is_multiple_of(2) {
        return Err(Reply::syntax_error());
    }
    let mut introduction = server.client(conn).expect(CONNECTED).introduction;
    for pair in args[1..].chunks_exact(2) {
        let (option, value) = (pair[0].to_ascii_lowercase(), &pair[1]);
        match option.as_slice() {
            b"ack" => {
                let offset =
                    hashslot_store::parse_integer(value).and_then(|offset| offset.try_into().ok());
                if let Some(offset) = offset {
                    server.on_replica_ack(conn, offset);
                }
                return Ok(Answer::Nothing);
            }
            b"getack" => return Ok(Answer::Nothing),
            _ => introduction.read(&option, value)?,
        }
    }
    server.client_mut(conn).expect(CONNECTED).introduction = introduction;
    Ok(Reply::ok().into())
}

impl Introduction {
    /// Applies one REPLCONF option. `Err` is the error reply.
    fn read(&mut self, option: &[u8], value: &[u8]) -> Result<(), Reply> {
        match option {
            b"listening-port" => self.port = hashslot_store::integer_argument(value)? as u16,
            b"ip-address" => {}
            b"capa" if value.eq_ignore_ascii_case(b"eof") => self.end = End::Marked,
            b"capa" if value.eq_ignore_ascii_case(b"psync2") => self.resumes = Resumes::Named,
            b"capa" => {}
            b"rdb-only" => {
                self.wants = match hashslot_store::integer_argument(value)? {
                    0 => Wants::Stream,
                    1 => Wants::SnapshotOnly,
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
                    return Err(Reply::error(format!("{error}: {}", typed(word))));
                }
                let is_empty = value.iter().all(|&byte| byte == b' ');
                self.content = if is_empty { Content::Nothing } else { Content::Functions };
            }
            _ => {
                let option = typed(option);
                return Err(Reply::error(format!("ERR Unrecognized REPLCONF option: {option}")));
            }
        }
        Ok(())
    }

    /// Encodes a replication message for this client. Empty for snapshots and commands, which are
    /// encoded elsewhere, and for messages used only between simulated nodes.
    pub(in crate::server) fn encode(self, part: &Part) -> Bytes {
        match part {
            Part::FullResync { .. } if self.asked == Asked::Sync => Bytes::new(),
            Part::FullResync { replid, offset } => {
                format!("+FULLRESYNC {replid} {offset}\r\n").into()
            }
            Part::Continue { replid } => match self.resumes {
                Resumes::Named => format!("+CONTINUE {replid}\r\n").into(),
                Resumes::Unnamed => Bytes::from_static(b"+CONTINUE\r\n"),
            },
            Part::Newline => Bytes::from_static(b"\n"),
            Part::Snapshot { .. }
            | Part::Commands(_)
            | Part::Ping
            | Part::Pong
            | Part::Auth(_)
            | Part::Denied
            | Part::NoStream
            | Part::Port { .. }
            | Part::Capa
            | Part::Ok
            | Part::Psync { .. }
            | Part::Swap { .. }
            | Part::Ack { .. } => Bytes::new(),
        }
    }
}
