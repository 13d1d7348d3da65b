//! The MODULE command, for a server without modules.
//!
//! Tools and clients send these subcommands as part of other tasks. The rule (Redis 7.0,
//! `module.c: moduleCommand`). How we differ: there are no modules.

use hashslot_store::{Flags, Group, Reply, Spec};

use crate::server::commands::{ADMIN_WITH_DATA, Handler, ServerCommand, help};

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    Spec { name, arity, usage, summary, group: Group::Server, ..Spec::BLANK }
}

const fn empty_list() -> Handler {
    Handler::Reply(|_, _, _| Ok(Reply::Array(Vec::new())))
}

const fn module(name: &'static str, arity: i32, usage: &'static str, since: &'static str) -> Spec {
    Spec { flags: ADMIN_WITH_DATA, since, ..spec(name, arity, usage, "Load a module (disabled).") }
}

/// A handler that returns the error of a server started without `enable-module-command`.
const fn not_allowed() -> Handler {
    Handler::Reply(|_, _, _| {
        Err(Reply::error(
            "ERR MODULE command not allowed. If the enable-module-command option is set to \
             \"local\", you can run it from a local connection, otherwise you need to set this \
             option in the configuration file, and then restart the server.",
        ))
    })
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: Spec {
            flags: Flags::ADMIN.with(Flags::NOSCRIPT),
            since: "4.0.0",
            ..spec("module|list", 2, "", "List loaded modules (always empty).")
        }
        .tips(&["nondeterministic_output_order"]),
        run: empty_list(),
    },
    ServerCommand {
        spec: module("module|load", -3, "path [arg [arg ...]]", "4.0.0"),
        run: not_allowed(),
    },
    ServerCommand {
        spec: module(
            "module|loadex",
            -3,
            "path [CONFIG name value [CONFIG name value ...]] [ARGS args [args ...]]",
            "7.0.0",
        ),
        run: not_allowed(),
    },
    ServerCommand {
        spec: module("module|unload", 3, "name", "4.0.0").summary("Unload a module (disabled)."),
        run: not_allowed(),
    },
    ServerCommand {
        spec: help::spec("module|help", Group::Server, "5.0.0"),
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::MODULE))),
    },
];
