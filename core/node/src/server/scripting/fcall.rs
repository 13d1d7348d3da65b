//! FCALL and FCALL_RO: calls to library functions.
//!
//! The rule (Redis 7.0, `functions.c: fcallCommandGeneric`): like EVAL, but the function must
//! already be loaded and always has declared flags.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Group, Reply, Spec, parse_integer};

use super::busy::Kind;
use super::eval::{keys, runs, runs_reading};
use super::functions::metadata;
use super::lua::{self, Task};
use super::run::Rights;
use super::start::{Order, start};
use crate::server::Server;
use crate::server::commands::{Done, Run as Runs, ServerRow};
use crate::server::mode::Mode;

const fn spec(name: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        arity: -3,
        usage: "function numkeys [key [key ...]] [arg [arg ...]]",
        since: "7.0.0",
        group: Group::Scripting,
        ..Spec::BLANK
    };
    Spec { name, summary, ..COMMON }
}

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: runs(spec("fcall", "Call a function.")),
        run: Runs::Asks(|server, mode, conn, args| fcall(server, mode, conn, args, Rights::Write)),
    },
    ServerRow {
        spec: runs_reading(spec("fcall_ro", "Call a function that only reads.")),
        run: Runs::Asks(|server, mode, conn, args| fcall(server, mode, conn, args, Rights::Read)),
    },
];

fn fcall(
    server: &mut Server,
    mode: &mut dyn Mode,
    conn: ConnId,
    args: &[Bytes],
    rights: Rights,
) -> Done {
    server.show_call_of_script(conn, args);
    let found = server.keyspace.libraries().function(&args[1]);
    let (library, function) = found.ok_or_else(|| Reply::error("ERR Function not found"))?;
    if parse_integer(&args[2]).is_none() {
        return Err(Reply::error("ERR Bad number of keys provided"));
    }
    let (code, name) = (library.code.clone(), function.name.clone());
    let abilities = function.abilities;
    let (keys, rest) = keys(args)?;
    let (_, text) = metadata(&code).map_err(Reply::error)?;
    let name = String::from_utf8_lossy(&name);
    let task = Task { name: &name, text, keys, args: rest };
    let kind = Kind::Function;
    let order = Order { conn, kind, name: &name, call: args, rights, keys };
    start(server, mode, &order, Some(abilities), |run| lua::fcall(run, &task))
}
