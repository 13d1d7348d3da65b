//! The LOLWUT command, which prints the server version.
//!
//! The rule (Redis 7.0, `lolwut.c: lolwutCommand`): a version without its own artwork prints only
//! the version string. How we differ: the artwork of versions 5 and 6 is not implemented either.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, Reply, Spec};

use crate::server::Server;
use crate::server::commands::{Handler, ServerCommand};

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[ServerCommand {
    spec: Spec {
        name: "lolwut",
        arity: -1,
        flags: Flags::READONLY.with(Flags::FAST),
        usage: "[VERSION version]",
        summary: "Show the server version.",
        since: "5.0.0",
        group: Group::Server,
        ..Spec::BLANK
    },
    run: Handler::Reply(lolwut),
}];

fn lolwut(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    if let [_, word, version, ..] = args
        && word.eq_ignore_ascii_case(b"version")
    {
        hashslot_store::integer_argument(version)?;
    }
    let release = server.profile().speech.release;
    Ok(Reply::verbatim(format!("Redis ver. {release}\n")))
}
