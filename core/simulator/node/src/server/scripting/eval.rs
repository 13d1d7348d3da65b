//! EVAL, EVALSHA, their read-only variants, and SCRIPT.
//!
//! The rule (Redis 7.0, `eval.c: evalGenericCommand, scriptCommand`, `script.c:
//! scriptPrepareForRun`): a script is cached under its SHA1 from its first run. A script with
//! shebang flags is rejected up front if the server's state does not permit them; any other script
//! fails at the offending command.
//!
//! How we differ: there is no debugger.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, KeyRule, KeyUse, Reply, Spec};

use super::busy::{self, ScriptKind};
use super::lua::{self, ScriptInput};
use super::run::ScriptAccess;
use super::shebang;
use super::start::{RunRequest, run_script};
use crate::server::Server;
use crate::server::commands::{
    CommandResult, Handler, Invocation, LOADING_STALE, ServerCommand, help,
};
use crate::server::mode::Mode;

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec =
        Spec { flags: Flags::NOSCRIPT, since: "2.6.0", group: Group::Scripting, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

/// The flags shared by all commands that run a script.
pub(in crate::server) const SCRIPT_FLAGS: Flags = Flags::NOSCRIPT
    .with(Flags::SKIP_MONITOR)
    .with(Flags::NO_MANDATORY_KEYS)
    .with(Flags::STALE)
    .with(Flags::MOVABLE_KEYS);

const CHANGES: KeyUse = KeyUse {
    flags: &["RW", "access", "update"],
    note: Some("We cannot tell how the keys will be used so we assume the worst, RW and UPDATE"),
};
const READS: KeyUse = KeyUse {
    flags: &["RO", "access"],
    note: Some("We cannot tell how the keys will be used so we assume the worst, RO and ACCESS"),
};

/// Completes the spec of a command that runs a script and may write.
pub(super) const fn script_spec(spec: Spec) -> Spec {
    const RULES: &[KeyRule] = &[KeyRule::counted(2, CHANGES)];
    Spec { flags: SCRIPT_FLAGS.with(Flags::MAY_REPLICATE), rules: RULES, ..spec }
}

/// Completes the spec of a command that runs a read-only script.
pub(super) const fn read_only_script_spec(spec: Spec) -> Spec {
    const RULES: &[KeyRule] = &[KeyRule::counted(2, READS)];
    Spec { flags: SCRIPT_FLAGS.with(Flags::READONLY), since: "7.0.0", rules: RULES, ..spec }
}

const EVAL_USAGE: &str = "script numkeys [key [key ...]] [arg [arg ...]]";
const EVALSHA_USAGE: &str = "sha1 numkeys [key [key ...]] [arg [arg ...]]";

pub(in crate::server) const COMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: script_spec(spec("eval", -3, EVAL_USAGE, "Run a Lua script.")),
        run: Handler::WithMode(|server, mode, conn, args| {
            eval(server, mode, conn, args, ScriptAccess::Write)
        }),
    },
    ServerCommand {
        spec: read_only_script_spec(spec("eval_ro", -3, EVAL_USAGE, "Run a read-only Lua script.")),
        run: Handler::WithMode(|server, mode, conn, args| {
            eval(server, mode, conn, args, ScriptAccess::Read)
        }),
    },
    ServerCommand {
        spec: Spec {
            rules: &[KeyRule::counted(2, KeyUse::CHANGES)],
            ..script_spec(spec("evalsha", -3, EVALSHA_USAGE, "Run a cached script by its SHA1."))
        },
        run: Handler::WithMode(|server, mode, conn, args| {
            evalsha(server, mode, conn, args, ScriptAccess::Write)
        }),
    },
    ServerCommand {
        spec: Spec {
            rules: &[KeyRule::counted(2, KeyUse::READS)],
            ..read_only_script_spec(spec(
                "evalsha_ro",
                -3,
                EVALSHA_USAGE,
                "Run a cached read-only script by its SHA1.",
            ))
        },
        run: Handler::WithMode(|server, mode, conn, args| {
            evalsha(server, mode, conn, args, ScriptAccess::Read)
        }),
    },
];

const ALL_NODES_TIPS: &[&str] = &["request_policy:all_nodes", "response_policy:all_succeeded"];

pub(in crate::server) const SCRIPT_SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("script|debug", 3, "<YES|SYNC|NO>", "Set the script debug mode (unsupported).")
            .since("3.2.0"),
        run: Handler::Reply(debug),
    },
    ServerCommand {
        spec: spec("script|exists", -3, "sha1 [sha1 ...]", "Check whether scripts are cached.")
            .tips(&["request_policy:all_shards", "response_policy:agg_logical_and"]),
        run: Handler::Reply(|server, _, args| {
            let is_known = |digest: &Bytes| server.scripts.has(digest);
            let known = args[2..].iter().map(|digest| Reply::Integer(is_known(digest).into()));
            Ok(Reply::Array(known.collect()))
        }),
    },
    ServerCommand {
        spec: spec("script|flush", -2, "[ASYNC|SYNC]", "Flush the script cache.")
            .tips(ALL_NODES_TIPS),
        run: Handler::Reply(flush),
    },
    ServerCommand {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::ALLOW_BUSY),
            ..spec("script|kill", 2, "", "Kill the running script.")
        }
        .tips(&["request_policy:all_shards", "response_policy:one_succeeded"]),
        run: Handler::WithMode(|server, mode, _, _| busy::kill(server, mode, ScriptKind::Script)),
    },
    ServerCommand {
        spec: Spec {
            flags: Flags::NOSCRIPT.with(Flags::STALE),
            ..spec("script|load", 3, "script", "Add a script to the cache.")
        }
        .tips(ALL_NODES_TIPS),
        run: Handler::Reply(|server, _, args| server.scripts.add(&args[2]).map(Reply::Bulk)),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            since: "5.0.0",
            ..spec("script|help", 2, "", "List the subcommands.")
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::SCRIPT))),
    },
];

fn debug(_: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    match &*args[2].to_ascii_lowercase() {
        b"no" => Ok(Reply::ok()),
        b"yes" | b"sync" => Err(Reply::error("ERR The debugger of scripts is not simulated")),
        _ => Err(Reply::error("ERR Use SCRIPT DEBUG YES/SYNC/NO")),
    }
}

fn flush(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let known = |how: &Bytes| matches!(&*how.to_ascii_lowercase(), b"sync" | b"async");
    match &args[2..] {
        [] => {}
        [how] if known(how) => {}
        _ => return Err(Reply::error("ERR SCRIPT FLUSH only support SYNC|ASYNC option")),
    }
    server.scripts.flush();
    Ok(Reply::ok())
}

fn eval(
    server: &mut Server,
    mode: &mut dyn Mode,
    conn: ConnId,
    args: &[Bytes],
    access: ScriptAccess,
) -> CommandResult {
    server.feed_monitors_script_start(conn, args);
    let (keys, rest) = split_keys(args)?;
    let digest = server.scripts.add(&args[1])?;
    run(server, mode, &digest, (conn, args, access), (keys, rest))
}

fn evalsha(
    server: &mut Server,
    mode: &mut dyn Mode,
    conn: ConnId,
    args: &[Bytes],
    access: ScriptAccess,
) -> CommandResult {
    server.feed_monitors_script_start(conn, args);
    let missing = || Reply::error("NOSCRIPT No matching script. Please use EVAL.");
    if args[1].len() != DIGEST_LEN {
        return Err(missing());
    }
    let (keys, rest) = split_keys(args)?;
    if server.scripts.find(&args[1]).is_none() {
        return Err(missing());
    }
    let digest = Bytes::from(args[1].to_ascii_lowercase());
    run(server, mode, &digest, (conn, args, access), (keys, rest))
}

const DIGEST_LEN: usize = 40;

/// Splits the arguments after `numkeys` into keys and other arguments. `Err` is the error reply.
pub(super) fn split_keys(args: &[Bytes]) -> Result<(&[Bytes], &[Bytes]), Reply> {
    let (rest, error) = (&args[3..], |text: &str| Err(Reply::error(text)));
    match hashslot_store::integer_argument(&args[2])? {
        count if count > rest.len() as i64 => {
            error("ERR Number of keys can't be greater than number of args")
        }
        count if count < 0 => error("ERR Number of keys can't be negative"),
        count => Ok(rest.split_at(count as usize)),
    }
}

/// Runs a script that is in the script cache.
fn run(
    server: &mut Server,
    mode: &mut dyn Mode,
    digest: &Bytes,
    (conn, call, access): (ConnId, &[Bytes], ScriptAccess),
    (keys, rest): (&[Bytes], &[Bytes]),
) -> CommandResult {
    let script = server.scripts.find(digest).expect("it was found or added").clone();
    let (_, text) = shebang::parse(&script.body).map_err(Reply::error)?;
    let name = String::from_utf8_lossy(digest);
    let task =
        ScriptInput { name: &name, text, keys, args: rest, identity: server.profile().speech };
    let request = RunRequest { conn, kind: ScriptKind::Script, name: &name, call, access, keys };
    run_script(server, mode, &request, script.abilities, |run| lua::eval(run, &task))
}

/// Returns the command flags, adjusted for the declared flags of the script or function it runs.
pub(super) fn command_flags(server: &Server, call: &Invocation<'_>, flags: Flags) -> Flags {
    let Some(text) = call.args.get(1) else { return flags };
    let script_flags = match call.spec.name {
        "eval" | "eval_ro" => shebang::parse(text).ok().and_then(|(script_flags, _)| script_flags),
        "fcall" | "fcall_ro" => {
            let found = server.keyspace.libraries().function(text);
            found.map(|(_, function)| function.abilities)
        }
        _ => server.scripts.find(text).and_then(|script| script.abilities),
    };
    script_flags.map_or(flags, |script_flags| script_flags.command_flags(flags))
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn a_script_answers_by_the_type_of_what_it_returns() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        for (script, answer) in [
            (
                "return {KEYS[1],ARGV[1],3.9,true,false,nil,1}",
                "*5\r\n$1\r\nk\r\n$1\r\na\r\n:3\r\n:1\r\n$-1\r\n",
            ),
            ("return {ok='fine'}", "+fine\r\n"),
            ("return redis.error_reply('MY bad')", "-MY bad\r\n"),
            ("return redis.call('set',KEYS[1],5)", "+OK\r\n"),
            ("return redis.call('incr',KEYS[1])", ":6\r\n"),
            ("return type(redis.call('get','nothing'))", "$7\r\nboolean\r\n"),
            (
                "local t={} for k in pairs({a=1,b=2,c=3}) do t[#t+1]=k end return t",
                "*3\r\n$1\r\na\r\n$1\r\nc\r\n$1\r\nb\r\n",
            ),
        ] {
            assert_eq!(
                server.send(client, &format!("EVAL \"{script}\" 1 k a")),
                answer,
                "{script}"
            );
        }
    }

    #[test]
    fn an_error_names_the_script_and_the_line() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        for (script, error) in [
            (
                "return a.b",
                "ERR user_script:1: Script attempted to access nonexistent global variable 'a'",
            ),
            ("return redis.call('a')", "ERR Unknown Redis command called from script"),
            (
                "return redis.call('lpop','s')",
                "WRONGTYPE Operation against a key holding the wrong kind of value",
            ),
        ] {
            server.send(client, "SET s 1");
            let digest = hashslot_store::sha1_hex(script.as_bytes());
            let answer = format!("-{error} script: {digest}, on @user_script:1.\r\n");
            assert_eq!(server.send(client, &format!("EVAL \"{script}\" 0")), answer);
        }
    }

    #[test]
    fn a_script_that_never_ends_is_killed() {
        let mut server = TestServer::start_standalone();
        let (client, other) = (server.connect(), server.connect());
        for script in [
            "while true do pcall(function() while true do end end) end",
            "while true do coroutine.wrap(function() for i=1,1e5 do end end)() end",
            "local f = coroutine.create(function() while true do end end) \
             while true do coroutine.resume(f) end",
        ] {
            assert_eq!(server.send(client, &format!("EVAL \"{script}\" 0")), "");
            assert!(server.send(other, "GET k").starts_with("-BUSY "));
            assert_eq!(server.send(other, "SCRIPT KILL"), "+OK\r\n");
            let said = server.output(client);
            assert!(said.starts_with("-ERR Script killed by user with SCRIPT KILL..."), "{said}");
        }
        let said = server.send(client, "EVAL \"local s='x' while true do s=s..s end\" 0");
        assert!(said.starts_with("-ERR not enough memory"), "{said}");
        assert_eq!(server.send(client, "EVAL \"return 1\" 0"), ":1\r\n");
    }

    #[test]
    fn a_call_takes_as_many_values_as_fit_on_the_stack() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        let push = |count: u32| {
            let list = format!("local a = {{}} for i = 1, {count} do a[i] = i end");
            format!("EVAL \"{list} return redis.call('rpush', KEYS[1], unpack(a))\" 1 k")
        };
        assert_eq!(server.send(client, &push(7_999)), ":7999\r\n");
        assert!(server.send(client, &push(8_000)).contains("too many results to unpack"));
    }

    #[test]
    fn a_function_that_never_ends_is_shown_and_killed() {
        let mut server = TestServer::start_standalone();
        let (client, other) = (server.connect(), server.connect());
        let library = "#!lua name=l\\nredis.register_function('f', function() while 1 do end end)";
        server.send(client, &format!("FUNCTION LOAD \"{library}\""));
        server.send(client, "FCALL f 1 k");
        let shown = server.send(other, "FUNCTION STATS");
        assert!(shown.contains("$7\r\ncommand\r\n*4\r\n$5\r\nFCALL\r\n$1\r\nf\r\n"), "{shown}");
        assert!(server.send(other, "SCRIPT KILL").contains("only call FUNCTION KILL"));
        assert_eq!(server.send(other, "FUNCTION KILL"), "+OK\r\n");
        assert!(server.output(client).ends_with("script: f, on @user_function:2.\r\n"));
        assert!(server.send(other, "FUNCTION STATS").contains("running_script\r\n$-1\r\n"));
    }

    #[test]
    fn a_script_that_makes_a_million_calls_ends() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        let script = "for i = 1, 1e6 do redis.call('ping') end return 1";
        assert_eq!(server.send(client, &format!("EVAL \"{script}\" 0")), ":1\r\n");
    }

    #[test]
    fn a_script_runs_inside_of_a_transaction() {
        let mut server = TestServer::start_standalone();
        let client = server.connect();
        server.send(client, "MULTI");
        assert_eq!(server.send(client, "EVAL \"return redis.call('incr','n')\" 0"), "+QUEUED\r\n");
        server.send(client, "INCR n");
        assert_eq!(server.send(client, "EXEC"), "*2\r\n:1\r\n:2\r\n");
    }
}
