//! The CONFIG command: reads, changes and persists settings at run time.
//!
//! The rule (Redis 7.0, `config.c: configGetCommand, configSetCommand, configRewriteCommand`): GET
//! takes names and patterns and returns each setting once, under the name that matched first. SET
//! takes pairs and applies all or none: it validates all names, then all values. REWRITE saves the
//! current settings to the file that the next start reads. How we differ: GET replies in table
//! order, Redis in hash table order; there is always a file to rewrite; and a node can listen only
//! on its own port, as if all others were in use.

use bytes::Bytes;
use hashslot_store::{Group, Reply, Spec};

use super::Config;
use super::command_rules::CommandRules;
use super::value::{NamedSetting, Storage};
use crate::io::notice::Notice;
use crate::server::Server;
use crate::server::commands::{ADMIN, Handler, LOADING_STALE, ServerCommand, arg_text, help};
use crate::server::connection::Response;
use crate::server::slot_stats;

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec { flags: ADMIN, since: "2.0.0", group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("config|get", -3, "parameter [parameter ...]", "Get configuration parameters."),
        run: Handler::Reply(|server, _, args| Ok(get(server, &args[2..]))),
    },
    ServerCommand {
        spec: Spec {
            hides: is_secret,
            ..spec(
                "config|set",
                -4,
                "parameter value [parameter value ...]",
                "Set configuration parameters.",
            )
        }
        .tips(&["request_policy:all_nodes", "response_policy:all_succeeded"]),
        run: Handler::WithMode(|server, mode, _, args| {
            let reply = set(server, &args[2..]);
            mode.apply_config(server);
            reply.map(Response::Reply)
        }),
    },
    ServerCommand {
        spec: spec("config|resetstat", 2, "", "Reset the INFO statistics."),
        run: Handler::Reply(|server, _, _| {
            server.stats.reset();
            Ok(Reply::ok())
        }),
    },
    ServerCommand {
        spec: spec("config|rewrite", 2, "", "Persist the running configuration.").since("2.8.0"),
        run: Handler::Reply(|server, _, _| {
            server.config_file = server.config.clone();
            server.config_file.users = server.acl.users_to_persist(&server.config);
            server.log(Notice::ConfigRewritten);
            Ok(Reply::ok())
        }),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            since: "5.0.0",
            ..spec("config|help", 2, "", "List the subcommands.")
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::CONFIG))),
    },
];

/// Whether argument `index` of CONFIG SET is a credential that must be redacted
/// (`config.c: SENSITIVE_CONFIG`).
fn is_secret(args: &[Bytes], index: usize) -> bool {
    const SECRET: [&[u8]; 5] =
        [b"requirepass", b"masterauth", b"masteruser", b"primaryauth", b"primaryuser"];
    let is_value = index >= 3 && index % 2 == 1;
    is_value && SECRET.iter().any(|name| args[index - 1].eq_ignore_ascii_case(name))
}

fn get(server: &Server, patterns: &[Bytes]) -> Reply {
    let mut found: Vec<(Bytes, NamedSetting)> = Vec::new();
    for pattern in patterns {
        let exact = !pattern.iter().any(|byte| matches!(byte, b'[' | b'*' | b'?'));
        let matching = |entry: &NamedSetting| {
            let name = entry.name.as_bytes();
            if exact {
                return name.eq_ignore_ascii_case(pattern);
            }
            let is_hidden = matches!(entry.setting.storage, Storage::Hidden(_));
            !is_hidden && hashslot_store::glob_matches(&pattern.to_ascii_lowercase(), name)
        };
        for entry in NamedSetting::all(Some(server.profile.commands)).filter(matching) {
            if found.iter().all(|(_, known)| known.name != entry.name) {
                let own = Bytes::from_static(entry.name.as_bytes());
                found.push((if exact { pattern.clone() } else { own }, entry));
            }
        }
    }
    let pair = |(name, entry): (Bytes, NamedSetting)| {
        (Reply::Bulk(name), Reply::bulk(entry.setting.read_from_server(server)))
    };
    Reply::Map(found.into_iter().map(pair).collect())
}

fn set(server: &mut Server, args: &[Bytes]) -> Result<Reply, Reply> {
    if args.len() % 2 == 1 {
        return Err(Reply::syntax_error());
    }
    let rules = server.profile.commands;
    let entries = find_all(rules, args)?;
    let mut config: Config = server.config.clone();
    let mut port = None;
    for (entry, value) in entries.iter().zip(args.iter().skip(1).step_by(2)) {
        let value = String::from_utf8_lossy(value);
        let why = |why: String| set_error(entry.name, &why);
        entry.setting.check_for(rules, &value).map_err(why)?;
        match entry.setting.storage {
            Storage::Port => port = Some(entry.setting.kind.check(&value).map_err(why)?),
            _ => entry.setting.write(&mut config, &value).map_err(why)?,
        }
    }
    if port.is_some_and(|port| port != server.listen_addr.port.to_string()) {
        return Err(set_error("port", "Unable to listen on this port. Check server logs."));
    }
    server.check_slot_metrics(&config).map_err(|why| set_error(slot_stats::SETTING, why))?;
    server.config = config;
    server.apply_config();
    Ok(Reply::ok())
}

/// Looks up the settings named in CONFIG SET, rejecting unknown, immutable and duplicate ones.
/// `Err` is the error reply.
fn find_all(rules: &CommandRules, args: &[Bytes]) -> Result<Vec<NamedSetting>, Reply> {
    let mut entries: Vec<NamedSetting> = Vec::new();
    for name in args.iter().step_by(2) {
        let typed = arg_text(name);
        let Some(entry) = NamedSetting::find(Some(rules), name) else {
            return Err(Reply::error(format!(
                "ERR Unknown option or number of arguments for CONFIG SET - '{typed}'"
            )));
        };
        let is_port = matches!(entry.setting.storage, Storage::Port);
        if let Some(why) = entry.setting.immutable_error().filter(|_| !is_port) {
            return Err(set_error(&typed, why));
        }
        if entries.iter().any(|known| known.name == entry.name) {
            return Err(set_error(&typed, "duplicate parameter"));
        }
        entries.push(entry);
    }
    Ok(entries)
}

fn set_error(name: &str, why: &str) -> Reply {
    Reply::error(format!("ERR CONFIG SET failed (possibly related to argument '{name}') - {why}"))
}
