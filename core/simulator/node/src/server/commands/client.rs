//! The CLIENT command and its subcommands.
//!
//! The rule (Redis 7.0, `networking.c: clientCommand`). A name consists of printable ASCII without
//! spaces; an empty name clears it. REPLY OFF suppresses replies until REPLY ON, the only form that
//! is itself answered; SKIP suppresses the next reply. Pub/sub messages are not replies and are
//! always delivered.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use crate::server::client::{NoEvict, ReplyMode};
use crate::server::client_pause::{PauseKind, PausePurpose};
use crate::server::commands::{
    CONNECTED, CommandResult, Handler, LOADING_STALE, ServerCommand, arg_text, client_list, help,
    subcommand_syntax_error,
};
use crate::server::connection::Response;
use crate::server::tracking::command;
use crate::server::{Server, blocking};

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: LOADING_STALE.with(Flags::NOSCRIPT),
        since: "2.4.0",
        group: Group::Connection,
        ..Spec::BLANK
    };
    Spec { name, arity, usage, summary, ..COMMON }
}

const fn admin(spec: Spec) -> Spec {
    Spec { flags: spec.flags.with(Flags::ADMIN), ..spec }
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("client|getname", 2, "", "Get the connection name.").since("2.6.9"),
        run: Handler::Reply(get_name),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            since: "5.0.0",
            ..spec("client|help", 2, "", "List the subcommands.")
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::CLIENT))),
    },
    ServerCommand {
        spec: spec("client|info", 2, "", "Describe this connection.")
            .tips(&["nondeterministic_output"])
            .since("6.2.0"),
        run: Handler::Reply(client_list::info),
    },
    ServerCommand {
        spec: admin(spec(
            "client|kill",
            -3,
            "ip:port | option value ...",
            "Close client connections.",
        )),
        run: Handler::Response(client_list::kill),
    },
    ServerCommand {
        spec: admin(spec("client|list", -2, "[TYPE type] [ID id ...]", "List client connections."))
            .tips(&["nondeterministic_output"]),
        run: Handler::Reply(client_list::list),
    },
    ServerCommand {
        spec: admin(spec("client|no-evict", 3, "<ON|OFF>", "Set exemption from client eviction."))
            .since("7.0.0"),
        run: Handler::Reply(|server, conn, args| {
            let no_evict = match args[2].to_ascii_lowercase().as_slice() {
                b"on" => NoEvict::Yes,
                b"off" => NoEvict::No,
                _ => return Err(Reply::syntax_error()),
            };
            server.client_mut(conn).expect(CONNECTED).no_evict = no_evict;
            Ok(Reply::ok())
        }),
    },
    command::TRACKING,
    command::TRACKINGINFO,
    command::GETREDIR,
    command::CACHING,
    ServerCommand {
        spec: admin(spec(
            "client|unblock",
            -3,
            "client-id [TIMEOUT|ERROR]",
            "Unblock a blocked client.",
        ))
        .since("5.0.0"),
        run: Handler::Reply(blocking::unblock),
    },
    ServerCommand {
        spec: spec("client|id", 2, "", "Get the connection's client ID.").since("5.0.0"),
        run: Handler::Reply(|server, conn, _| {
            Ok(Reply::Integer(server.client(conn).expect(CONNECTED).id as i64))
        }),
    },
    ServerCommand {
        spec: admin(spec(
            "client|pause",
            -3,
            "timeout [WRITE|ALL]",
            "Pause all client commands, or only writes.",
        ))
        .since("2.9.50"),
        run: Handler::Reply(pause),
    },
    ServerCommand {
        spec: spec("client|reply", 3, "<ON|OFF|SKIP>", "Enable, disable or skip replies.")
            .since("3.2.0"),
        run: Handler::Response(reply),
    },
    ServerCommand {
        spec: spec("client|setname", 3, "connection-name", "Set the connection name.")
            .since("2.6.9"),
        run: Handler::Reply(set_name),
    },
    ServerCommand {
        spec: admin(spec("client|unpause", 2, "", "Resume paused clients.")).since("6.2.0"),
        run: Handler::Reply(|server, _, _| {
            server.unpause_clients(PausePurpose::Command);
            Ok(Reply::ok())
        }),
    },
];

/// CLIENT SETINFO and CLIENT NO-TOUCH (Redis 7.2). Both are validated but have no effect.
pub(in crate::server) const SINCE_7_2: &[ServerCommand] = &[
    ServerCommand {
        spec: spec(
            "client|setinfo",
            4,
            "<LIB-NAME libname|LIB-VER libver>",
            "Set the client library's name or version.",
        )
        .since("7.2.0"),
        run: Handler::Reply(|_, _, args| {
            let is_known =
                [&b"lib-name"[..], b"lib-ver"].contains(&&args[2].to_ascii_lowercase()[..]);
            if !is_known {
                let option = arg_text(&args[2]);
                return Err(Reply::error(format!("ERR Unrecognized option '{option}'")));
            }
            check_name(&args[3]).map(|()| Reply::ok())
        }),
    },
    ServerCommand {
        spec: spec("client|no-touch", 3, "<ON|OFF>", "Set whether commands update LRU/LFU data.")
            .since("7.2.0"),
        run: Handler::Reply(|_, _, args| match &args[2].to_ascii_lowercase()[..] {
            b"on" | b"off" => Ok(Reply::ok()),
            _ => Err(Reply::syntax_error()),
        }),
    },
];

fn get_name(server: &mut Server, conn: ConnId, _: &[Bytes]) -> Result<Reply, Reply> {
    let name = &server.client(conn).expect(CONNECTED).name;
    Ok(if name.is_empty() { Reply::Null } else { Reply::Bulk(name.clone()) })
}

fn set_name(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    check_name(&args[2])?;
    server.client_mut(conn).expect(CONNECTED).name = args[2].clone();
    Ok(Reply::ok())
}

pub(in crate::server) fn check_name(name: &[u8]) -> Result<(), Reply> {
    if name.iter().all(u8::is_ascii_graphic) {
        return Ok(());
    }
    Err(Reply::error("ERR Client names cannot contain spaces, newlines or special characters."))
}

fn pause(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if args.len() > 4 {
        return Err(subcommand_syntax_error(args));
    }
    let kind = match args.get(3) {
        None => PauseKind::All,
        Some(word) if word.eq_ignore_ascii_case(b"all") => PauseKind::All,
        Some(word) if word.eq_ignore_ascii_case(b"write") => PauseKind::Writes,
        Some(_) => return Err(Reply::error("ERR CLIENT PAUSE mode must be WRITE or ALL")),
    };
    let until_ms = parse_timeout(&args[2], server.now_ms())?;
    server.pause_clients(PausePurpose::Command, kind, until_ms.try_into().unwrap_or(0));
    Ok(Reply::ok())
}

/// Parses a timeout in milliseconds into an absolute deadline; 0 means none. On overflow the result
/// wraps to a negative value, as in Redis (`timeout.c: getTimeoutFromObjectOrReply`).
pub fn parse_timeout(text: &[u8], now_ms: u64) -> Result<i64, Reply> {
    match hashslot_store::parse_integer(text) {
        None => Err(Reply::error("ERR timeout is not an integer or out of range")),
        Some(..0) => Err(Reply::error("ERR timeout is negative")),
        Some(0) => Ok(0),
        Some(timeout_ms) => Ok(timeout_ms.wrapping_add(now_ms as i64)),
    }
}

fn reply(server: &mut Server, conn: ConnId, args: &[Bytes]) -> CommandResult {
    let client = server.client_mut(conn).expect(CONNECTED);
    client.reply_mode = match args[2].to_ascii_lowercase().as_slice() {
        b"on" => ReplyMode::On,
        b"off" => ReplyMode::Off,
        b"skip" if client.reply_mode == ReplyMode::Off => ReplyMode::Off,
        b"skip" => ReplyMode::SkipNext,
        _ => return Err(Reply::syntax_error()),
    };
    Ok(if client.reply_mode == ReplyMode::On { Reply::ok().into() } else { Response::Nothing })
}
