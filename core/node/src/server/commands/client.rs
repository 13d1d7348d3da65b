//! The CLIENT command and its subcommands.
//!
//! The rule (Redis 7.0, `networking.c: clientCommand`). A name consists of printable ASCII without
//! spaces; an empty name clears it. REPLY OFF suppresses replies until REPLY ON, the only form that
//! is itself answered; SKIP suppresses the next reply. Pub/sub messages are not replies and are
//! always delivered.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use crate::server::client::{Mute, Spared};
use crate::server::client_pause::{Kind, Purpose};
use crate::server::commands::{
    ANY_DATA, CONNECTED, Done, Run, ServerRow, client_list, help, typed, wrong_subcommand,
};
use crate::server::connection::Answer;
use crate::server::tracking::command;
use crate::server::{Server, blocking};

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: ANY_DATA.with(Flags::NOSCRIPT),
        since: "2.4.0",
        group: Group::Connection,
        ..Spec::BLANK
    };
    Spec { name, arity, usage, summary, ..COMMON }
}

const fn admin(spec: Spec) -> Spec {
    Spec { flags: spec.flags.with(Flags::ADMIN), ..spec }
}

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: spec("client|getname", 2, "", "The name of this connection.").since("2.6.9"),
        run: Run::Reply(get_name),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_DATA,
            since: "5.0.0",
            ..spec("client|help", 2, "", "What there is of CLIENT.")
        },
        run: Run::Reply(|_, _, _| Ok(help::lines(help::CLIENT))),
    },
    ServerRow {
        spec: spec("client|info", 2, "", "The line of this connection.")
            .tips(&["nondeterministic_output"])
            .since("6.2.0"),
        run: Run::Reply(client_list::info),
    },
    ServerRow {
        spec: admin(spec("client|kill", -3, "ip:port | option value ...", "End connections.")),
        run: Run::Answer(client_list::kill),
    },
    ServerRow {
        spec: admin(spec("client|list", -2, "[TYPE type] [ID id ...]", "All connections."))
            .tips(&["nondeterministic_output"]),
        run: Run::Reply(client_list::list),
    },
    ServerRow {
        spec: admin(spec("client|no-evict", 3, "<ON|OFF>", "Spare this connection's memory."))
            .since("7.0.0"),
        run: Run::Reply(|server, conn, args| {
            let spared = match args[2].to_ascii_lowercase().as_slice() {
                b"on" => Spared::Yes,
                b"off" => Spared::No,
                _ => return Err(Reply::syntax_error()),
            };
            server.client_mut(conn).expect(CONNECTED).spared = spared;
            Ok(Reply::ok())
        }),
    },
    command::TRACKING,
    command::TRACKINGINFO,
    command::GETREDIR,
    command::CACHING,
    ServerRow {
        spec: admin(spec("client|unblock", -3, "client-id [TIMEOUT|ERROR]", "Wake a client."))
            .since("5.0.0"),
        run: Run::Reply(blocking::unblock),
    },
    ServerRow {
        spec: spec("client|id", 2, "", "The number of this connection.").since("5.0.0"),
        run: Run::Reply(|server, conn, _| {
            Ok(Reply::Integer(server.client(conn).expect(CONNECTED).id as i64))
        }),
    },
    ServerRow {
        spec: admin(spec("client|pause", -3, "timeout [WRITE|ALL]", "Have calls wait."))
            .since("2.9.50"),
        run: Run::Reply(pause),
    },
    ServerRow {
        spec: spec("client|reply", 3, "<ON|OFF|SKIP>", "Whether calls are answered.")
            .since("3.2.0"),
        run: Run::Answer(reply),
    },
    ServerRow {
        spec: spec("client|setname", 3, "connection-name", "Name this connection.").since("2.6.9"),
        run: Run::Reply(set_name),
    },
    ServerRow {
        spec: admin(spec("client|unpause", 2, "", "Let calls that wait go on.")).since("6.2.0"),
        run: Run::Reply(|server, _, _| {
            server.unpause_clients(Purpose::Command);
            Ok(Reply::ok())
        }),
    },
];

/// CLIENT SETINFO and CLIENT NO-TOUCH (Redis 7.2). Both are validated but have no effect.
pub(in crate::server) const SINCE_7_2: &[ServerRow] = &[
    ServerRow {
        spec: spec(
            "client|setinfo",
            4,
            "<LIB-NAME libname|LIB-VER libver>",
            "Tell which library this client uses.",
        )
        .since("7.2.0"),
        run: Run::Reply(|_, _, args| {
            let is_known =
                [&b"lib-name"[..], b"lib-ver"].contains(&&args[2].to_ascii_lowercase()[..]);
            if !is_known {
                let option = typed(&args[2]);
                return Err(Reply::error(format!("ERR Unrecognized option '{option}'")));
            }
            check_name(&args[3]).map(|()| Reply::ok())
        }),
    },
    ServerRow {
        spec: spec("client|no-touch", 3, "<ON|OFF>", "Have no use of keys remembered.")
            .since("7.2.0"),
        run: Run::Reply(|_, _, args| match &args[2].to_ascii_lowercase()[..] {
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
        return Err(wrong_subcommand(args));
    }
    let kind = match args.get(3) {
        None => Kind::All,
        Some(word) if word.eq_ignore_ascii_case(b"all") => Kind::All,
        Some(word) if word.eq_ignore_ascii_case(b"write") => Kind::Writes,
        Some(_) => return Err(Reply::error("ERR CLIENT PAUSE mode must be WRITE or ALL")),
    };
    let until_ms = read_timeout(&args[2], server.now_ms())?;
    server.pause_clients(Purpose::Command, kind, until_ms.try_into().unwrap_or(0));
    Ok(Reply::ok())
}

/// Parses a timeout in milliseconds into an absolute deadline; 0 means none. On overflow the result
/// wraps to a negative value, as in Redis (`timeout.c: getTimeoutFromObjectOrReply`).
pub fn read_timeout(text: &[u8], now_ms: u64) -> Result<i64, Reply> {
    match hashslot_store::parse_integer(text) {
        None => Err(Reply::error("ERR timeout is not an integer or out of range")),
        Some(..0) => Err(Reply::error("ERR timeout is negative")),
        Some(0) => Ok(0),
        Some(timeout_ms) => Ok(timeout_ms.wrapping_add(now_ms as i64)),
    }
}

fn reply(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Done {
    let client = server.client_mut(conn).expect(CONNECTED);
    client.mute = match args[2].to_ascii_lowercase().as_slice() {
        b"on" => Mute::Never,
        b"off" => Mute::Always,
        b"skip" if client.mute == Mute::Always => Mute::Always,
        b"skip" => Mute::Next,
        _ => return Err(Reply::syntax_error()),
    };
    Ok(if client.mute == Mute::Never { Reply::ok().into() } else { Answer::Nothing })
}
