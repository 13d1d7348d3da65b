//! DEBUG subcommands for server internals, as used by the Redis test suite.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`): LISTPACK and QUICKLIST print a value to stdout
//! and reply only with a confirmation. CHANGE-REPL-ID starts a new replication history, so a
//! reconnecting replica needs a full resync. REPLICATE propagates a command without executing it.
//! SEGFAULT, PANIC, ASSERT and OOM crash the process, without a snapshot or a reply.
//!
//! How we differ: nothing is printed. Switches for features that are not simulated, such as
//! PAUSE-CRON, are accepted and ignored. The process cannot restart itself, so there is no RESTART,
//! and there are no hash table statistics.

use bytes::Bytes;
use hashslot_base::NodeId;
use hashslot_store::{Reply, Value};

use crate::server::Server;

/// Subcommands with one argument that are accepted and ignored.
const IGNORED: [&[u8]; 5] = [
    b"aof-flush-sleep",
    b"leak",
    b"pause-cron",
    b"set-disable-deny-scripts",
    b"set-skip-checksum-validation",
];

/// Whether a DEBUG subcommand crashes the process without a reply.
pub(in crate::server) fn is_crash(name: &[u8]) -> bool {
    const CRASHES: [&str; 4] = ["segfault", "panic", "assert", "oom"];
    CRASHES.iter().any(|fault| name.eq_ignore_ascii_case(fault.as_bytes()))
}

/// Executes a DEBUG subcommand for internals; `None` if `args` names none.
pub(in crate::server) fn debug_internals(server: &mut Server, args: &[Bytes]) -> Option<Reply> {
    let name = args[1].to_ascii_lowercase();
    Some(match (name.as_slice(), &args[2..]) {
        (name, [_]) if IGNORED.contains(&name) => Reply::ok(),
        (b"replybuffer", [what, value]) => return reply_buffer(what, value),
        (b"quicklist-packed-threshold", [size]) => packed_threshold(size),
        (b"change-repl-id", []) => {
            server.replication.replid = NodeId::random(&mut server.rng);
            server.replication.previous = None;
            Reply::ok()
        }
        (b"replicate", [_, ..]) => {
            if server.replication.backlog.is_some() {
                server.feed_replication_stream(args[2..].into());
            }
            Reply::ok()
        }
        (b"config-rewrite-force-all", []) => {
            server.config_file = server.config.clone();
            Reply::ok()
        }
        (b"listpack", [key]) => {
            let is_listpack = |value: &Value| value.encoding() == "listpack";
            print_reply(server, key, is_listpack, ("a listpack", "Listpack"))
        }
        (b"quicklist", [key] | [key, _]) => {
            let is_list = |value: &Value| value.encoding() == "quicklist";
            print_reply(server, key, is_list, ("a quicklist", "Quicklist"))
        }
        (b"sdslen", [key]) => {
            let line = hashslot_store::debug_sdslen(&server.keyspace, key);
            line.map_or_else(|error| error, |line| Reply::Simple(line.into()))
        }
        (b"structsize", []) => Reply::bulk(
            "bits:64 robj:16 dictentry:24 sdshdr5:1 sdshdr8:3 sdshdr16:5 sdshdr32:9 sdshdr64:17 ",
        ),
        (b"stringmatch-test", []) => Reply::simple("Apparently Redis did not crash: test passed"),
        (b"client-eviction", []) => Reply::error("ERR maxmemory-clients is disabled."),
        _ => return None,
    })
}

fn reply_buffer(what: &[u8], value: &[u8]) -> Option<Reply> {
    let is_word = |word: &str| value.eq_ignore_ascii_case(word.as_bytes());
    match what.to_ascii_lowercase().as_slice() {
        b"resizing" => Some(Reply::ok()),
        b"peak-reset-time" if is_word("never") || is_word("reset") => Some(Reply::ok()),
        b"peak-reset-time" => {
            let number = hashslot_store::integer_argument(value);
            Some(number.map_or_else(|error| error, |_| Reply::ok()))
        }
        _ => None,
    }
}

fn packed_threshold(size: &[u8]) -> Reply {
    const MAX: i64 = 1 << 32;
    match hashslot_store::parse_integer(size) {
        Some(0..MAX) => Reply::ok(),
        _ => Reply::error("ERR argument must be a memory value bigger than 1 and smaller than 4gb"),
    }
}

fn print_reply(
    server: &Server,
    key: &[u8],
    fits: impl Fn(&Value) -> bool,
    (form, title): (&str, &str),
) -> Reply {
    match server.keyspace.get_stored(key) {
        None => Reply::error("ERR no such key"),
        Some(value) if fits(value) => {
            Reply::Simple(format!("{title} structure printed on stdout").into())
        }
        Some(_) => Reply::error(format!("ERR Not {form} encoded object.")),
    }
}
