//! The `Mode` implementation of a Sentinel: command lookup and dispatch.
//!
//! The rule (Redis 7.0, `server.c: populateCommandTable`): a Sentinel has no keys. It supports only
//! SENTINEL and a few connection and Pub/Sub commands; all others are unknown.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Reply, Spec};

use super::{Sentinel, commands};
use crate::server::{Additions, Mode, Server};

/// The ordinary server commands that a Sentinel supports unchanged.
#[rustfmt::skip]
const SERVER_COMMANDS: &[&str] = &[
    "acl", "auth", "client", "command", "hello", "ping", "psubscribe", "punsubscribe", "shutdown",
    "subscribe", "unsubscribe",
];

impl Mode for Sentinel {
    fn uses_server_command(&self, command: &[u8]) -> bool {
        SERVER_COMMANDS.iter().any(|name| command.eq_ignore_ascii_case(name.as_bytes()))
    }

    fn lookup_command(&self, args: &[Bytes]) -> Result<&'static Spec, Reply> {
        commands::find(args).ok_or_else(|| match args {
            [name, ..] if !name.eq_ignore_ascii_case(b"sentinel") => {
                hashslot_store::unknown_command(args)
            }
            [_] => commands::SENTINEL_SPEC.wrong_arity(),
            _ => hashslot_store::unknown_subcommand(args),
        })
    }

    fn commands(&self) -> Vec<&'static Spec> {
        commands::specs().chain([&commands::SENTINEL_SPEC]).collect()
    }

    fn run(
        &mut self,
        server: &mut Server,
        command: &'static Spec,
        client: ConnId,
        args: &[Bytes],
    ) -> Reply {
        commands::run(self, server, command, client, args)
    }

    fn additions(&self) -> Additions {
        Additions::NONE
    }
}
