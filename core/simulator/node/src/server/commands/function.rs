//! The FUNCTION command: loads, lists, dumps and restores function libraries.
//!
//! redis-cli copies the functions of an existing node to a node that it adds. The rule (Redis 7.0,
//! `functions.c`): LIST, DUMP, RESTORE and FLUSH act on all libraries. Subcommands that modify
//! libraries are propagated verbatim.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Function, Group, Libraries, Library, Reply, Spec, glob_matches};

use crate::server::Server;
use crate::server::commands::{
    Handler, LOADING_STALE, ServerCommand, arg_text, help, subcommand_syntax_error,
};
use crate::server::scripting::busy::{self, ScriptKind};
use crate::server::scripting::functions::{self, OnConflict};

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec =
        Spec { flags: Flags::NOSCRIPT, since: "7.0.0", group: Group::Scripting, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

/// Marks a subcommand as a write that clients send to all shards.
const fn write_spec(spec: Spec) -> Spec {
    Spec { flags: spec.flags.with(Flags::WRITE), ..spec }.tips(ALL_SHARDS_TIPS)
}

/// Marks a subcommand as a write that can use more memory (`denyoom`).
const fn denyoom_spec(spec: Spec) -> Spec {
    write_spec(Spec { flags: spec.flags.with(Flags::DENYOOM), ..spec })
}

const ALL_SHARDS_TIPS: &[&str] = &["request_policy:all_shards", "response_policy:all_succeeded"];

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec(
            "function|list",
            -2,
            "[LIBRARYNAME library-name-pattern] [WITHCODE]",
            "List function libraries.",
        )
        .tips(&["nondeterministic_output_order"]),
        run: Handler::Reply(|server, _, args| list(server, &args[2..])),
    },
    ServerCommand {
        spec: spec("function|dump", 2, "", "Serialize all libraries."),
        run: Handler::Reply(|server, _, _| Ok(Reply::Bulk(server.keyspace.libraries().payload()))),
    },
    ServerCommand {
        spec: denyoom_spec(spec(
            "function|restore",
            -3,
            "serialized-value [FLUSH|APPEND|REPLACE]",
            "Restore libraries from a dump.",
        )),
        run: Handler::Reply(restore),
    },
    ServerCommand {
        spec: write_spec(spec("function|flush", -2, "[ASYNC|SYNC]", "Delete all libraries.")),
        run: Handler::Reply(flush),
    },
    ServerCommand {
        spec: write_spec(spec("function|delete", 3, "library-name", "Delete a library.")),
        run: Handler::Reply(delete),
    },
    ServerCommand {
        spec: denyoom_spec(spec("function|load", -3, "[REPLACE] function-code", "Load a library.")),
        run: Handler::Reply(load),
    },
    ServerCommand {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::ALLOW_BUSY),
            ..spec("function|kill", 2, "", "Kill the running function.")
        }
        .tips(&["request_policy:all_shards", "response_policy:one_succeeded"]),
        run: Handler::WithMode(|server, mode, _, _| busy::kill(server, mode, ScriptKind::Function)),
    },
    ServerCommand {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::ALLOW_BUSY),
            ..spec("function|stats", 2, "", "Get the running function and engine statistics.")
        }
        .tips(&[
            "nondeterministic_output",
            "request_policy:all_shards",
            "response_policy:special",
        ]),
        run: Handler::Reply(|server, _, _| stats(server)),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            ..spec("function|help", 2, "", "List the subcommands.")
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::FUNCTION))),
    },
];

fn list(server: &Server, mut words: &[Bytes]) -> Result<Reply, Reply> {
    let (mut pattern, mut with_code) = (None, false);
    while let [word, rest @ ..] = words {
        words = rest;
        match word.to_ascii_lowercase().as_slice() {
            b"withcode" if !with_code => with_code = true,
            b"libraryname" if pattern.is_none() => match rest {
                [] => return Err(Reply::error("ERR library name argument was not given")),
                [named, rest @ ..] => (pattern, words) = (Some(named), rest),
            },
            _ => return Err(Reply::error(format!("ERR Unknown argument {}", arg_text(word)))),
        }
    }
    let is_meant = |library: &&Library| {
        let lower = |text: &[u8]| text.to_ascii_lowercase();
        pattern.is_none_or(|named| glob_matches(&lower(named), &lower(&library.name)))
    };
    let shown = server.keyspace.libraries().iter().filter(is_meant).map(|library| {
        let mut parts = vec![
            (Reply::bulk("library_name"), Reply::Bulk(library.name.clone())),
            (Reply::bulk("engine"), Reply::bulk("LUA")),
            (
                Reply::bulk("functions"),
                Reply::Array(library.functions.iter().map(describe_function).collect()),
            ),
        ];
        if with_code {
            parts.push((Reply::bulk("library_code"), Reply::Bulk(library.code.clone())));
        }
        Reply::Map(parts)
    });
    Ok(Reply::Array(shown.collect()))
}

fn describe_function(function: &Function) -> Reply {
    let description = function.description.clone().map_or(Reply::Null, Reply::Bulk);
    let flags = function.abilities.names().map(Reply::simple).collect();
    Reply::Map(vec![
        (Reply::bulk("name"), Reply::Bulk(function.name.clone())),
        (Reply::bulk("description"), description),
        (Reply::bulk("flags"), Reply::Set(flags)),
    ])
}

fn restore(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let policy = match &args[3..] {
        [] => None,
        [policy] => Some(policy.to_ascii_lowercase()),
        _ => return Err(subcommand_syntax_error(args)),
    };
    let mut libraries = server.keyspace.libraries().clone();
    let taken = match policy.as_deref() {
        None | Some(b"append") => OnConflict::Reject,
        Some(b"replace") => OnConflict::Replace,
        Some(b"flush") => {
            libraries = Libraries::default();
            OnConflict::Reject
        }
        Some(_) => {
            return Err(Reply::error(
                "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.",
            ));
        }
    };
    functions::restore(&mut libraries, &args[2], taken, &server.profile().speech).map_err(error)?;
    *server.keyspace.libraries_mut() = libraries;
    Ok(propagate_change(server, args))
}

fn error(text: String) -> Reply {
    Reply::error(format!("ERR {text}"))
}

fn flush(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let known = |how: &Bytes| matches!(&*how.to_ascii_lowercase(), b"sync" | b"async");
    match &args[2..] {
        [_, _, ..] => Err(subcommand_syntax_error(args)),
        [how] if !known(how) => {
            Err(Reply::error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"))
        }
        _ => {
            *server.keyspace.libraries_mut() = Libraries::default();
            Ok(propagate_change(server, args))
        }
    }
}

fn delete(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    match server.keyspace.libraries_mut().remove(&args[2]) {
        Some(_) => Ok(propagate_change(server, args)),
        None => Err(Reply::error("ERR Library not found")),
    }
}

/// Propagates a subcommand that modifies libraries, even if it changed nothing, and returns OK.
fn propagate_change(server: &mut Server, args: &[Bytes]) -> Reply {
    server.stats.add_changes(1);
    server.note_change(&[]);
    server.also_propagate(vec![args.into()]);
    Reply::ok()
}

fn load(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let (code, options) = args[2..].split_last().expect("the arity was checked");
    if let Some(option) = options.iter().find(|word| !word.eq_ignore_ascii_case(b"replace")) {
        return Err(Reply::error(format!("ERR Unknown option given: {}", arg_text(option))));
    }
    let taken = if options.is_empty() { OnConflict::Reject } else { OnConflict::Replace };
    let identity = server.profile().speech;
    let name =
        functions::load(server.keyspace.libraries_mut(), code, taken, &identity).map_err(error)?;
    propagate_change(server, args);
    Ok(Reply::Bulk(name))
}

fn stats(server: &Server) -> Result<Reply, Reply> {
    let libraries = server.keyspace.libraries();
    let count = |name, count| (Reply::bulk(name), Reply::Integer(count as i64));
    let counts = vec![
        count("libraries_count", libraries.len()),
        count("functions_count", libraries.functions_len()),
    ];
    let engines = Reply::Map(vec![(Reply::bulk("LUA"), Reply::Map(counts))]);
    Ok(Reply::Map(vec![
        (Reply::bulk("running_script"), busy::running_script(server)?),
        (Reply::bulk("engines"), engines),
    ]))
}
