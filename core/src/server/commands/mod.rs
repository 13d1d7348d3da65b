//! The commands that need a server, as rows; with those of `data` and those of the server's mode
//! they are one registry.

pub(in crate::server) mod additions;
pub(in crate::server) mod catalogue;
pub(in crate::server) mod client;
pub(in crate::server) mod client_memory;
pub(in crate::server) mod databases;
pub(in crate::server) mod family;
pub(in crate::server) mod function;
pub(in crate::server) mod help;
pub(in crate::server) mod lolwut;
pub(in crate::server) mod module;
pub(in crate::server) mod pubsub;
pub(in crate::server) mod replicaof;
pub(in crate::server) mod role;

use std::borrow::Cow;
use std::sync::LazyLock;

use bytes::Bytes;

use crate::data::{self, Categories, Flags, Group, Reply, Row, Spec};
use crate::server::Server;
use crate::server::client::{Asking, Reads};
use crate::server::connection::Answer;
use crate::server::mode::Mode;
use crate::server::{
    debug, info, login, migrate, monitor, persistence, replication, script, transaction, wait,
};
use crate::words::{ByName, ConnId};
use family::{FAMILIES, Family};

/// One command of a server.
#[derive(Debug)]
pub(in crate::server) struct ServerRow {
    pub spec: Spec,
    pub run: Run,
}

/// What a row's function gives; `Err` is an error reply.
pub(in crate::server) type Done = Result<Answer, Reply>;

/// The function that does a row's command for a client, whose number of arguments was checked.
#[derive(Clone, Copy, Debug)]
pub(in crate::server) enum Run {
    /// It gives the one reply.
    Reply(fn(&mut Server, ConnId, &[Bytes]) -> Result<Reply, Reply>),
    /// It gives any number of replies, or blocks the client.
    Answer(fn(&mut Server, ConnId, &[Bytes]) -> Done),
    /// The same, and it asks for more than the server knows.
    Asks(fn(&mut Server, &mut dyn Mode, ConnId, &[Bytes]) -> Done),
}

/// A command of any table.
#[derive(Clone, Copy, Debug)]
pub(in crate::server) enum Command {
    Data(&'static Row),
    Server(&'static ServerRow),
    /// The mode knows how it is run.
    Mode(&'static Spec),
}

impl Command {
    pub(in crate::server) fn spec(self) -> &'static Spec {
        match self {
            Command::Data(row) => &row.spec,
            Command::Server(row) => &row.spec,
            Command::Mode(spec) => spec,
        }
    }
}

/// A call, and what its table says of its command.
#[derive(Clone, Copy)]
pub struct Asked<'a> {
    pub spec: &'static Spec,
    pub args: &'a [Bytes],
}

impl<'a> Asked<'a> {
    pub fn keys(&self) -> impl Iterator<Item = &'a Bytes> + use<'a> {
        self.spec.keys_of(self.args)
    }
}

/// The tables of commands without subcommands.
pub(in crate::server) const TABLES: &[&[ServerRow]] = &[
    ROWS,
    login::ROWS,
    databases::ROWS,
    lolwut::ROWS,
    replicaof::ROWS,
    migrate::ROWS,
    transaction::ROWS,
    pubsub::ROWS,
    debug::ROWS,
    persistence::ROWS,
    script::eval::ROWS,
    script::fcall::ROWS,
    replication::ROWS,
];

/// A word as errors repeat it.
pub(in crate::server) fn typed(word: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(data::c_text(word, word.len()))
}

/// The error of a subcommand that takes a varying number of arguments, but not this many
/// (`networking.c: addReplySubcommandSyntaxError`).
pub fn wrong_subcommand(args: &[Bytes]) -> Reply {
    let text = |arg: &Bytes| String::from_utf8_lossy(data::c_text(arg, 128)).into_owned();
    let (command, typed) = (text(&args[0]).to_ascii_uppercase(), text(&args[1]));
    Reply::error(format!(
        "ERR unknown subcommand or wrong number of arguments for '{typed}'. Try {command} HELP."
    ))
}

/// Every command of a server, subcommands included, and no command that only has them.
pub fn specs() -> impl Iterator<Item = &'static Spec> {
    let own =
        TABLES.iter().copied().flatten().chain(FAMILIES.iter().flat_map(|family| family.rows));
    data::rows().map(|row| &row.spec).chain(own.map(|row| &row.spec))
}

/// The command that a call names; the error is the reply. Without a mode, only those are found
/// that may be in a stream of writes.
pub(in crate::server) fn find(args: &[Bytes], mode: Option<&dyn Mode>) -> Result<Command, Reply> {
    let name = args.first().expect("a call has a name");
    if let Some(mode) = mode.filter(|mode| !mode.keeps(name)) {
        return mode.find(args).map(Command::Mode);
    }
    if let Some(command) = mode.and_then(|mode| mode.additions().find(args)) {
        return Ok(command);
    }
    if let Some(row) = data::row(name) {
        return Ok(Command::Data(row));
    }
    if let Some(family) = family(name) {
        return family.find(args, mode);
    }
    static BY_NAME: LazyLock<ByName<&'static ServerRow>> = LazyLock::new(|| {
        ByName::of(TABLES.iter().copied().flatten().map(|row| (row.spec.name, row)).collect())
    });
    BY_NAME.get(name).map(Command::Server).ok_or_else(|| data::unknown_command(args))
}

/// The command with subcommands that has this name, in any case.
pub(in crate::server) fn family(name: &[u8]) -> Option<&'static Family> {
    FAMILIES.iter().find(|family| name.eq_ignore_ascii_case(family.spec.name.as_bytes()))
}

/// The name under which a call counts; a family's own if no subcommand is named.
pub(in crate::server) fn name(args: &[Bytes], mode: &dyn Mode) -> Option<&'static str> {
    match (find(args, Some(mode)), args) {
        (Ok(command), _) => Some(command.spec().name),
        (Err(_), [name]) => family(name).map(|family| family.spec.name),
        (Err(_), _) => None,
    }
}

/// A row's function runs while its client is there.
pub(in crate::server) const CONNECTED: &str = "the client of a call is connected";

/// What needs neither loaded nor fresh data.
pub(in crate::server) const ANY_DATA: Flags = Flags::LOADING.with(Flags::STALE);
/// The same, of what administrators say.
pub(in crate::server) const ADMIN: Flags = ANY_DATA.with(Flags::ADMIN).with(Flags::NOSCRIPT);
/// What administrators say once the data is loaded.
pub(in crate::server) const ADMIN_WITH_DATA: Flags =
    Flags::ADMIN.with(Flags::NOSCRIPT).with(Flags::NO_ASYNC_LOADING);
/// What anybody may say, whatever data there is, also while a script runs.
pub(in crate::server) const QUICK: Flags =
    ANY_DATA.with(Flags::NOSCRIPT).with(Flags::FAST).with(Flags::ALLOW_BUSY);
/// The same, also before a password is given.
pub(in crate::server) const ANY_TIME: Flags = QUICK.with(Flags::NO_AUTH);

const fn spec(name: &'static str, arity: i32, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: ANY_DATA.with(Flags::FAST),
        since: "3.0.0",
        group: Group::Cluster,
        ..Spec::BLANK
    };
    Spec { name, arity, summary, ..COMMON }
}

const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: Spec {
            flags: Flags::FAST.with(Flags::MARKS_NEXT),
            ..spec("asking", 1, "Have an importing slot serve the next call.")
        }
        .within(Categories::CONNECTION),
        run: Run::Reply(|server, conn, _| {
            server.client_mut(conn).expect(CONNECTED).asking = Asking::Yes;
            Ok(Reply::ok())
        }),
    },
    ServerRow {
        spec: spec("readonly", 1, "Accept reads from a replica of the slot's owner.")
            .within(Categories::CONNECTION),
        run: Run::Reply(|server, conn, _| {
            server.client_mut(conn).expect(CONNECTED).reads = Reads::FromReplica;
            Ok(Reply::ok())
        }),
    },
    ServerRow {
        spec: spec("readwrite", 1, "Accept reads from masters only.")
            .within(Categories::CONNECTION),
        run: Run::Reply(|server, conn, _| {
            server.client_mut(conn).expect(CONNECTED).reads = Reads::FromMaster;
            Ok(Reply::ok())
        }),
    },
    ServerRow {
        spec: Spec {
            flags: Flags::NOSCRIPT,
            usage: "numreplicas timeout",
            group: Group::Generic,
            tips: &["request_policy:all_shards", "response_policy:agg_min"],
            categories: Some(Categories::CONNECTION),
            ..spec("wait", 3, "Wait until replicas have this client's writes.")
        },
        run: Run::Answer(wait::wait),
    },
    ServerRow {
        spec: Spec {
            flags: ADMIN,
            since: "1.0.0",
            group: Group::Server,
            ..spec("monitor", 1, "See the calls of all clients.")
        },
        run: Run::Answer(monitor::monitor),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_TIME.with(Flags::AT_ONCE).with(Flags::LISTENING),
            since: "1.0.0",
            group: Group::Connection,
            ..spec("quit", -1, "Close the connection.")
        },
        run: Run::Answer(|server, conn, _| {
            server.reply_to_client(conn, &Reply::ok());
            server.close_after_reply(conn);
            Ok(Answer::Nothing)
        }),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_TIME.with(Flags::AT_ONCE).with(Flags::LISTENING),
            since: "6.2.0",
            group: Group::Connection,
            ..spec("reset", 1, "Have the connection as it was when it was new.")
        },
        run: Run::Reply(|server, conn, _| {
            if server.replication.has_replica(conn) {
                return Err(Reply::error("ERR can only reset normal client connections"));
            }
            server.renew_client(conn);
            Ok(Reply::simple("RESET"))
        }),
    },
    databases::SELECT,
    ServerRow {
        spec: Spec {
            flags: Flags::READONLY.with(Flags::TOUCHES_ARBITRARY_KEYS),
            since: "1.0.0",
            group: Group::Generic,
            tips: &["request_policy:all_shards", "nondeterministic_output"],
            ..spec("randomkey", 1, "A key at random.")
        },
        run: Run::Reply(|server, _, _| Ok(server.random_key())),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_DATA.with(Flags::NOSCRIPT).with(Flags::FAST),
            since: "2.8.12",
            group: Group::Server,
            categories: Some(Categories::ADMIN.with(Categories::DANGEROUS)),
            ..spec("role", 1, "The node's part in replication.")
        },
        run: Run::Reply(|server, client, _| Ok(role::role(server, client))),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_DATA,
            usage: "[section [section ...]]",
            since: "1.0.0",
            group: Group::Server,
            tips: &[
                "nondeterministic_output",
                "request_policy:all_shards",
                "response_policy:special",
            ],
            categories: Some(Categories::DANGEROUS),
            ..spec("info", -1, "What the server says of itself.")
        },
        run: Run::Asks(|server, mode, _, args| {
            Ok(info::server_info(server, mode, &args[1..]).into())
        }),
    },
];
