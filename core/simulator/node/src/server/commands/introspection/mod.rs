//! COMMAND and its subcommands: introspection of the command table.
//!
//! The problem: a cluster client must find the keys of a command before sending it, even for
//! commands it was not written for. The idea: the table that validates commands also describes
//! them, so the two cannot diverge; a command without a table entry is not listed.
//!
//! The rule (Redis 7.0, `server.c: commandCommand, commandListCommand, commandDocsCommand`, `db.c:
//! getKeysSubcommandImpl`): a subcommand's full name has the form `config|get`. COUNT, and INFO and
//! DOCS without names, treat a container command and its subcommands as one; LIST also names
//! subcommands. An unknown command is null in INFO and omitted in DOCS.
//!
//! How we differ: Redis lists commands in hash table order, we in command table order. The texts of
//! DOCS are our own, and its arguments are parsed from the usage string.

mod arguments;
mod docs;
mod info;
mod key_uses;

use bytes::Bytes;
use hashslot_store::{Categories, Group, Reply, Spec, glob_matches};

use crate::server::commands::container::CONTAINERS;
use crate::server::commands::{self, Handler, LOADING_STALE, ServerCommand, TABLES, help};
use crate::server::connection::Response;
use crate::server::mode::Mode;
use key_uses::is_keyless;

pub(in crate::server) use key_uses::keys_with_flags;

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: LOADING_STALE,
        since: "2.8.13",
        group: Group::Server,
        categories: Some(Categories::CONNECTION),
        ..Spec::BLANK
    };
    Spec { name, arity, usage, summary, ..COMMON }
}

const ANY_ORDER: &[&str] = &["nondeterministic_output_order"];

/// COMMAND without a subcommand.
pub(super) const COMMAND: ServerCommand = ServerCommand {
    spec: spec("command", -1, "", "Get all command metadata.").tips(ANY_ORDER),
    run: Handler::WithMode(|_, mode, _, _| Ok(all(mode).into())),
};

pub(super) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("command|count", 2, "", "Count the supported commands."),
        run: Handler::WithMode(|_, mode, _, _| {
            Ok(Reply::Integer(commands(mode).count() as i64).into())
        }),
    },
    ServerCommand {
        spec: spec(
            "command|info",
            -2,
            "[command-name [command-name ...]]",
            "Get command metadata.",
        )
        .tips(ANY_ORDER),
        run: Handler::WithMode(|_, mode, _, args| {
            let info = |spec| info::entry(mode, spec);
            let info_of = |name: &Bytes| lookup(mode, name).map_or(Reply::Null, info);
            Ok(Response::Reply(match &args[2..] {
                [] => all(mode),
                names => Reply::Array(names.iter().map(info_of).collect()),
            }))
        }),
    },
    ServerCommand {
        spec: Spec {
            since: "7.0.0",
            ..spec(
                "command|docs",
                -2,
                "[command-name [command-name ...]]",
                "Get command documentation.",
            )
        }
        .tips(ANY_ORDER),
        run: Handler::WithMode(|_, mode, _, args| {
            let found: Vec<&Spec> = match &args[2..] {
                [] => commands(mode).collect(),
                names => names.iter().filter_map(|name| lookup(mode, name)).collect(),
            };
            let docs = found.into_iter().map(|spec| docs::entry(mode, spec));
            Ok(Reply::Map(docs.collect()).into())
        }),
    },
    ServerCommand {
        spec: Spec {
            since: "7.0.0",
            ..spec(
                "command|list",
                -2,
                "[FILTERBY MODULE module-name|ACLCAT category|PATTERN pattern]",
                "List command names.",
            )
        }
        .tips(ANY_ORDER),
        run: Handler::WithMode(|_, mode, _, args| list(mode, &args[2..]).map(Response::Reply)),
    },
    ServerCommand {
        spec: spec("command|getkeys", -4, "command [argument ...]", "Extract a command's keys."),
        run: Handler::WithMode(|_, mode, _, args| {
            let keys = get_keys(mode, &args[2..])?.into_iter();
            Ok(Reply::Array(keys.map(|(key, _)| Reply::Bulk(key)).collect()).into())
        }),
    },
    ServerCommand {
        spec: Spec {
            since: "7.0.0",
            ..spec(
                "command|getkeysandflags",
                -4,
                "command [argument ...]",
                "Extract a command's keys and their access flags.",
            )
        },
        run: Handler::WithMode(|_, mode, _, args| {
            let keys = get_keys(mode, &args[2..])?.into_iter();
            Ok(Reply::Array(keys.map(with_flags).collect()).into())
        }),
    },
    ServerCommand {
        spec: Spec { since: "5.0.0", ..spec("command|help", 2, "", "List the subcommands.") },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::COMMAND))),
    },
];

/// Iterates over the top-level commands.
fn commands(mode: &dyn Mode) -> impl Iterator<Item = &'static Spec> + use<> {
    let additions = mode.additions();
    let of_data = hashslot_store::data_commands().map(|row| &row.spec);
    let own = TABLES.iter().copied().flatten().map(|row| &row.spec);
    let is_changed = move |spec: &Spec| additions.specs().any(|other| other.name == spec.name);
    let common = of_data.chain(own).filter(move |spec| !is_changed(spec));
    let single = additions.specs().chain(common).filter(|spec| !spec.name.contains('|'));
    let all = single.chain(CONTAINERS.iter().map(|family| &family.spec));
    let mut kept: Vec<_> =
        all.filter(|spec| mode.uses_server_command(spec.name.as_bytes())).collect();
    kept.extend(mode.commands().into_iter().filter(|spec| !spec.name.contains('|')));
    kept.into_iter()
}

/// Returns the subcommands of a container command.
fn subcommands(mode: &dyn Mode, spec: &Spec) -> Vec<&'static Spec> {
    let parent = spec.name;
    let is_own = move |spec: &&Spec| spec.name.split_once('|').is_some_and(|(of, _)| of == parent);
    let Some(family) = commands::container(parent.as_bytes()) else {
        return mode.commands().into_iter().filter(is_own).collect();
    };
    family.subcommands(mode).chain(mode.additions().specs().filter(is_own)).collect()
}

/// Iterates over all commands, each followed by its subcommands.
pub(in crate::server) fn all_specs(mode: &dyn Mode) -> impl Iterator<Item = &'static Spec> + '_ {
    commands(mode).flat_map(|spec| std::iter::once(spec).chain(subcommands(mode, spec)))
}

/// Looks up a command or subcommand by its full name, ignoring case.
fn lookup(mode: &dyn Mode, name: &[u8]) -> Option<&'static Spec> {
    all_specs(mode).find(|spec| name.eq_ignore_ascii_case(spec.name.as_bytes()))
}

fn all(mode: &dyn Mode) -> Reply {
    Reply::Array(commands(mode).map(|spec| info::entry(mode, spec)).collect())
}

/// Returns the names of all commands in an ACL category.
pub(in crate::server) fn names_in(mode: &dyn Mode, category: Categories) -> Vec<Reply> {
    let found = all_specs(mode).filter(|spec| spec.all_categories().contains(category));
    found.map(|spec| Reply::bulk(spec.name)).collect()
}

fn list(mode: &dyn Mode, words: &[Bytes]) -> Result<Reply, Reply> {
    let name = |spec: &'static Spec| Reply::bulk(spec.name);
    let (kind, wanted) = match words {
        [] => return Ok(Reply::Array(all_specs(mode).map(name).collect())),
        [filter, kind, wanted] if filter.eq_ignore_ascii_case(b"filterby") => (kind, wanted),
        _ => return Err(Reply::syntax_error()),
    };
    let wanted = wanted.to_ascii_lowercase();
    Ok(Reply::Array(match kind.to_ascii_lowercase().as_slice() {
        b"module" => Vec::new(),
        b"aclcat" => {
            let category = Categories::named(&wanted);
            category.map(|category| names_in(mode, category)).unwrap_or_default()
        }
        b"pattern" => {
            let matches = |spec: &&Spec| glob_matches(&wanted, spec.name.as_bytes());
            all_specs(mode).filter(matches).map(name).collect()
        }
        _ => return Err(Reply::syntax_error()),
    }))
}

/// A key with its access flags.
type Key = (Bytes, &'static [&'static str]);

/// Extracts the keys of a command without executing it. `Err` is the error reply.
fn get_keys(mode: &dyn Mode, args: &[Bytes]) -> Result<Vec<Key>, Reply> {
    let invalid = |what| Reply::error(format!("ERR Invalid {what}"));
    let spec = commands::lookup_command(args, Some(mode))
        .map_err(|_| invalid("command specified"))?
        .spec();
    if is_keyless(spec) {
        return Err(Reply::error("ERR The command has no key arguments"));
    }
    if spec.check_arity(args).is_some() {
        return Err(invalid("number of arguments specified for command"));
    }
    let keys = keys_with_flags(spec, args).into_iter();
    Ok(keys.map(|(position, flags)| (args[position].clone(), flags)).collect())
}

fn with_flags((key, flags): Key) -> Reply {
    let flags = flags.iter().map(|&flag| Reply::simple(flag)).collect();
    Reply::Array(vec![Reply::Bulk(key), Reply::Set(flags)])
}
