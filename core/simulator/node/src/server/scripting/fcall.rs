//! FCALL and FCALL_RO: calls to library functions.
//!
//! The rule (Redis 7.0, `functions.c: fcallCommandGeneric`): like EVAL, but the function must
//! already be loaded and always has declared flags.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Group, Reply, Spec, parse_integer};

use super::busy::ScriptKind;
use super::eval::{read_only_script_spec, script_spec, split_keys};
use super::functions::parse_metadata;
use super::lua::{self, ScriptInput};
use super::run::ScriptAccess;
use super::start::{RunRequest, run_script};
use crate::server::Server;
use crate::server::commands::{CommandResult, Handler, ServerCommand};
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

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: script_spec(spec("fcall", "Call a function.")),
        run: Handler::WithMode(|server, mode, conn, args| {
            fcall(server, mode, conn, args, ScriptAccess::Write)
        }),
    },
    ServerCommand {
        spec: read_only_script_spec(spec("fcall_ro", "Call a read-only function.")),
        run: Handler::WithMode(|server, mode, conn, args| {
            fcall(server, mode, conn, args, ScriptAccess::Read)
        }),
    },
];

fn fcall(
    server: &mut Server,
    mode: &mut dyn Mode,
    conn: ConnId,
    args: &[Bytes],
    access: ScriptAccess,
) -> CommandResult {
    server.feed_monitors_script_start(conn, args);
    let found = server.keyspace.libraries().function(&args[1]);
    let (library, function) = found.ok_or_else(|| Reply::error("ERR Function not found"))?;
    if parse_integer(&args[2]).is_none() {
        return Err(Reply::error("ERR Bad number of keys provided"));
    }
    let (code, name) = (library.code.clone(), function.name.clone());
    let abilities = function.abilities;
    let (keys, rest) = split_keys(args)?;
    let (_, text) = parse_metadata(&code).map_err(Reply::error)?;
    let name = String::from_utf8_lossy(&name);
    let task =
        ScriptInput { name: &name, text, keys, args: rest, identity: server.profile().speech };
    let kind = ScriptKind::Function;
    let request = RunRequest { conn, kind, name: &name, call: args, access, keys };
    run_script(server, mode, &request, Some(abilities), |run| lua::fcall(run, &task))
}
