//! SLOWLOG: the log of slow commands.
//!
//! The rule (Redis 7.0, `slowlog.c`; `server.c: call`): a command that took at least
//! `slowlog-log-slower-than` microseconds is logged; 0 logs every command, -1 none. The log holds
//! at most `slowlog-max-len` entries, newest first. Rejected and merely queued commands are not
//! logged, nor are EXEC and a command that waits for replicas. A replica also logs the commands of
//! its master's stream. An entry has at most 32 arguments of at most 128 bytes each, and states how
//! much was omitted. Passwords are redacted.
//!
//! How we differ: durations come from the cost model and are mostly zero.

use std::collections::VecDeque;

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration};
use hashslot_store::{Flags, Group, Reply, Spec};

use super::commands::{Handler, LOADING_STALE, ServerCommand, help, subcommand_syntax_error};
use super::{Config, Server, latency};

const ARGS_MAX: usize = 32;
const ARG_BYTES_MAX: usize = 128;
/// The number of entries that SLOWLOG GET returns by default.
const DEFAULT_COUNT: i64 = 10;

/// The slow log and its settings.
#[derive(Clone, Debug, Default)]
pub(super) struct SlowLog {
    /// The entries, newest first.
    entries: VecDeque<Entry>,
    /// The number of entries ever added, which is the next entry's ID.
    next_id: i64,
    /// The minimum duration of a logged command; `None` disables the log.
    threshold: Option<SimDuration>,
    max_len: usize,
    /// The duration of the current command so far.
    pub(super) current_duration: SimDuration,
}

#[derive(Clone, Debug)]
struct Entry {
    id: i64,
    at_s: u64,
    duration: SimDuration,
    args: Vec<Bytes>,
    from: String,
    name: Bytes,
}

impl SlowLog {
    pub(super) fn new(config: &Config) -> SlowLog {
        let mut log = SlowLog::default();
        log.apply_config(config);
        log
    }

    /// Applies changed settings.
    pub(super) fn apply_config(&mut self, config: &Config) {
        let threshold = config.integer("slowlog-log-slower-than");
        self.threshold = u64::try_from(threshold).ok().map(SimDuration::from_micros);
        self.max_len = usize::try_from(config.integer("slowlog-max-len")).unwrap_or(usize::MAX);
    }
}

impl Server {
    /// Records the duration of an executed command, from a client or the master, and logs the
    /// command if it was slow.
    pub(super) fn log_if_slow(&mut self, conn: ConnId, spec: &Spec, args: &[Bytes]) {
        let duration = std::mem::replace(&mut self.slow_log.current_duration, SimDuration::ZERO);
        if duration > SimDuration::ZERO {
            let is_fast = spec.flags.contains(Flags::FAST);
            latency::add_sample_if_needed(
                self,
                if is_fast { "fast-command" } else { "command" },
                duration,
            );
            self.stats.record_duration(spec.name, duration);
        }
        let is_slow = self.slow_log.threshold.is_some_and(|threshold| duration >= threshold);
        if !is_slow || spec.flags.contains(Flags::SKIP_SLOWLOG) {
            return;
        }
        let Some((from, name)) = self.caller(conn) else { return };
        let (at_s, args) = ((self.now + duration).seconds(), truncate_args(spec, args));
        let log = &mut self.slow_log;
        log.entries.push_front(Entry { id: log.next_id, at_s, duration, args, from, name });
        log.next_id += 1;
        log.entries.truncate(log.max_len);
    }
}

/// Truncates and redacts a command's arguments for a slow log entry.
fn truncate_args(spec: &Spec, args: &[Bytes]) -> Vec<Bytes> {
    let shown = if args.len() > ARGS_MAX { ARGS_MAX - 1 } else { args.len() };
    let of_arg = |(index, arg): (usize, &Bytes)| match arg.len().checked_sub(ARG_BYTES_MAX) {
        _ if (spec.hides)(args, index) => Bytes::from_static(b"(redacted)"),
        None | Some(0) => arg.clone(),
        Some(more) => {
            let more = format!("... ({more} more bytes)");
            [&arg[..ARG_BYTES_MAX], more.as_bytes()].concat().into()
        }
    };
    let mut kept: Vec<Bytes> = args.iter().take(shown).enumerate().map(of_arg).collect();
    if shown < args.len() {
        kept.push(format!("... ({} more arguments)", args.len() - shown).into());
    }
    kept
}

const fn spec(name: &'static str, arity: i32, usage: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        flags: LOADING_STALE.with(Flags::ADMIN),
        since: "2.2.12",
        group: Group::Server,
        ..Spec::BLANK
    };
    Spec { name, arity, usage, ..COMMON }
}

pub(super) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("slowlog|get", -2, "[count]")
            .summary("Get the latest slow log entries.")
            .tips(&["request_policy:all_nodes", "nondeterministic_output"]),
        run: Handler::Reply(|server, _, args| slowlog_get(&server.slow_log, args)),
    },
    ServerCommand {
        spec: spec("slowlog|len", 2, "").summary("Count the slow log entries.").tips(&[
            "request_policy:all_nodes",
            "response_policy:agg_sum",
            "nondeterministic_output",
        ]),
        run: Handler::Reply(|server, _, _| {
            Ok(Reply::Integer(server.slow_log.entries.len() as i64))
        }),
    },
    ServerCommand {
        spec: spec("slowlog|reset", 2, "")
            .summary("Clear the slow log.")
            .tips(&["request_policy:all_nodes", "response_policy:all_succeeded"]),
        run: Handler::Reply(|server, _, _| {
            server.slow_log.entries.clear();
            Ok(Reply::ok())
        }),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            summary: "List the subcommands.",
            since: "6.2.0",
            ..spec("slowlog|help", 2, "")
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::SLOWLOG))),
    },
];

fn slowlog_get(log: &SlowLog, args: &[Bytes]) -> Result<Reply, Reply> {
    let count = match &args[2..] {
        [] => DEFAULT_COUNT,
        [count] => hashslot_store::parse_integer(count)
            .filter(|&count| count >= -1)
            .ok_or_else(|| Reply::error("ERR count should be greater than or equal to -1"))?,
        _ => return Err(subcommand_syntax_error(args)),
    };
    let entry = |entry: &Entry| {
        Reply::Array(vec![
            Reply::Integer(entry.id),
            Reply::Integer(entry.at_s as i64),
            Reply::Integer(entry.duration.micros() as i64),
            Reply::Array(entry.args.iter().cloned().map(Reply::Bulk).collect()),
            Reply::bulk(entry.from.clone()),
            Reply::Bulk(entry.name.clone()),
        ])
    };
    let count = usize::try_from(count).unwrap_or(usize::MAX);
    Ok(Reply::Array(log.entries.iter().take(count).map(entry).collect()))
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn with_a_bound_of_zero_every_call_that_ran_is_kept() {
        let mut server = TestServer::start();
        let client = server.connect();
        server.send(client, "PING");
        assert_eq!(server.send(client, "SLOWLOG LEN"), ":0\r\n");
        server.send(client, "CONFIG SET slowlog-log-slower-than 0");
        for call in ["CLIENT SETNAME me", "NOSUCH", "PING 1 2", "AUTH secret", "ECHO hi"] {
            server.send(client, call);
        }
        let call = |number: i64, args: &str, name: &str| {
            format!(
                "*6\r\n:{number}\r\n:1000\r\n:0\r\n{args}$15\r\n127.0.0.1:40001\r\n\
                 ${}\r\n{name}\r\n",
                name.len()
            )
        };
        let shown = [
            call(4, "*2\r\n$4\r\nECHO\r\n$2\r\nhi\r\n", "me"),
            call(3, "*2\r\n$4\r\nAUTH\r\n$10\r\n(redacted)\r\n", "me"),
        ];
        assert_eq!(server.send(client, "SLOWLOG GET 2"), format!("*2\r\n{}", shown.concat()));
        assert_eq!(server.send(client, "SLOWLOG LEN"), ":6\r\n");
        server.send(client, "CONFIG SET slowlog-max-len 2");
        assert_eq!(server.send(client, "SLOWLOG LEN"), ":2\r\n");
        server.send(client, "CONFIG SET slowlog-log-slower-than -1");
        server.send(client, "SLOWLOG RESET");
        assert_eq!(server.send(client, "SLOWLOG LEN"), ":0\r\n");
    }

    #[test]
    fn long_commands_are_truncated_and_passwords_redacted() {
        let mut server = TestServer::start();
        let client = server.connect();
        server.send(client, "CONFIG SET slowlog-log-slower-than 0");
        server.send(client, "CONFIG SET requirepass secret masterauth secret2 save 1");
        let shown = server.send(client, "SLOWLOG GET 1");
        assert!(!shown.contains("secret") && shown.contains("(redacted)"), "{shown}");
        server.send(client, &format!("ECHO {}", "x".repeat(130)));
        let shown = server.send(client, "SLOWLOG GET 1");
        assert!(shown.contains(&format!("\r\n{}... (2 more bytes)\r\n", "x".repeat(128))));
        server.send(client, &format!("DEBUG DIGEST-VALUE {}", "k ".repeat(39)));
        let shown = server.send(client, "SLOWLOG GET 1");
        assert!(shown.contains("*32\r\n") && shown.contains("... (10 more arguments)"), "{shown}");
    }

    #[test]
    fn a_call_that_sleeps_is_slow() {
        let mut server = TestServer::start();
        let client = server.connect();
        server.send(client, "DEBUG SLEEP 0.009");
        server.send(client, "DEBUG SLEEP 0.02");
        let shown = server.send(client, "SLOWLOG GET");
        assert!(shown.starts_with("*1\r\n*6\r\n:0\r\n:1000\r\n:20000\r\n"), "{shown}");
    }
}
