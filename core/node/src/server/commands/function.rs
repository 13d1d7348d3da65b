//! The FUNCTION command: loads, lists, dumps and restores function libraries.
//!
//! redis-cli copies the functions of an existing node to a node that it adds. The rule (Redis 7.0,
//! `functions.c`): LIST, DUMP, RESTORE and FLUSH act on all libraries. Subcommands that modify
//! libraries are propagated verbatim.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Function, Group, Libraries, Library, Reply, Spec, glob_matches};

use crate::server::Server;
use crate::server::commands::{ANY_DATA, Run, ServerRow, help, typed, wrong_subcommand};
use crate::server::scripting::busy::{self, Kind};
use crate::server::scripting::functions::{self, Taken};

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec =
        Spec { flags: Flags::NOSCRIPT, since: "7.0.0", group: Group::Scripting, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

/// Marks a subcommand as a write that clients send to all shards.
const fn changes(spec: Spec) -> Spec {
    Spec { flags: spec.flags.with(Flags::WRITE), ..spec }.tips(EVERYWHERE)
}

/// Marks a subcommand as a write that can use more memory (`denyoom`).
const fn adds(spec: Spec) -> Spec {
    changes(Spec { flags: spec.flags.with(Flags::DENYOOM), ..spec })
}

const EVERYWHERE: &[&str] = &["request_policy:all_shards", "response_policy:all_succeeded"];

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: spec(
            "function|list",
            -2,
            "[LIBRARYNAME library-name-pattern] [WITHCODE]",
            "The libraries.",
        )
        .tips(&["nondeterministic_output_order"]),
        run: Run::Reply(|server, _, args| list(server, &args[2..])),
    },
    ServerRow {
        spec: spec("function|dump", 2, "", "All libraries as a payload."),
        run: Run::Reply(|server, _, _| Ok(Reply::Bulk(server.keyspace.libraries().payload()))),
    },
    ServerRow {
        spec: adds(spec(
            "function|restore",
            -3,
            "serialized-value [FLUSH|APPEND|REPLACE]",
            "Take libraries from a payload.",
        )),
        run: Run::Reply(restore),
    },
    ServerRow {
        spec: changes(spec("function|flush", -2, "[ASYNC|SYNC]", "Remove all libraries.")),
        run: Run::Reply(flush),
    },
    ServerRow {
        spec: changes(spec("function|delete", 3, "library-name", "Remove a library.")),
        run: Run::Reply(delete),
    },
    ServerRow {
        spec: adds(spec("function|load", -3, "[REPLACE] function-code", "Make a library.")),
        run: Run::Reply(load),
    },
    ServerRow {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::ALLOW_BUSY),
            ..spec("function|kill", 2, "", "End the function that runs.")
        }
        .tips(&["request_policy:all_shards", "response_policy:one_succeeded"]),
        run: Run::Asks(|server, mode, _, _| busy::kill(server, mode, Kind::Function)),
    },
    ServerRow {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::ALLOW_BUSY),
            ..spec("function|stats", 2, "", "Which function runs, and how many there are.")
        }
        .tips(&[
            "nondeterministic_output",
            "request_policy:all_shards",
            "response_policy:special",
        ]),
        run: Run::Reply(|server, _, _| stats(server)),
    },
    ServerRow {
        spec: Spec {
            flags: ANY_DATA,
            ..spec("function|help", 2, "", "What there is of FUNCTION.")
        },
        run: Run::Reply(|_, _, _| Ok(help::lines(help::FUNCTION))),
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
            _ => return Err(Reply::error(format!("ERR Unknown argument {}", typed(word)))),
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
                Reply::Array(library.functions.iter().map(described).collect()),
            ),
        ];
        if with_code {
            parts.push((Reply::bulk("library_code"), Reply::Bulk(library.code.clone())));
        }
        Reply::Map(parts)
    });
    Ok(Reply::Array(shown.collect()))
}

fn described(function: &Function) -> Reply {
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
        _ => return Err(wrong_subcommand(args)),
    };
    let mut libraries = server.keyspace.libraries().clone();
    let taken = match policy.as_deref() {
        None | Some(b"append") => Taken::Refused,
        Some(b"replace") => Taken::Replaced,
        Some(b"flush") => {
            libraries = Libraries::default();
            Taken::Refused
        }
        Some(_) => {
            return Err(Reply::error(
                "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.",
            ));
        }
    };
    functions::restore(&mut libraries, &args[2], taken).map_err(error)?;
    *server.keyspace.libraries_mut() = libraries;
    Ok(changed(server, args))
}

fn error(text: String) -> Reply {
    Reply::error(format!("ERR {text}"))
}

fn flush(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let known = |how: &Bytes| matches!(&*how.to_ascii_lowercase(), b"sync" | b"async");
    match &args[2..] {
        [_, _, ..] => Err(wrong_subcommand(args)),
        [how] if !known(how) => {
            Err(Reply::error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"))
        }
        _ => {
            *server.keyspace.libraries_mut() = Libraries::default();
            Ok(changed(server, args))
        }
    }
}

fn delete(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    match server.keyspace.libraries_mut().remove(&args[2]) {
        Some(_) => Ok(changed(server, args)),
        None => Err(Reply::error("ERR Library not found")),
    }
}

/// Propagates a subcommand that modifies libraries, even if it changed nothing, and returns OK.
fn changed(server: &mut Server, args: &[Bytes]) -> Reply {
    server.stats.changed(1);
    server.also_propagate(vec![args.into()]);
    Reply::ok()
}

fn load(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let (code, options) = args[2..].split_last().expect("the arity was checked");
    if let Some(option) = options.iter().find(|word| !word.eq_ignore_ascii_case(b"replace")) {
        return Err(Reply::error(format!("ERR Unknown option given: {}", typed(option))));
    }
    let taken = if options.is_empty() { Taken::Refused } else { Taken::Replaced };
    let name = functions::load(server.keyspace.libraries_mut(), code, taken).map_err(error)?;
    changed(server, args);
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
        (Reply::bulk("running_script"), busy::running(server)?),
        (Reply::bulk("engines"), engines),
    ]))
}
