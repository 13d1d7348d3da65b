//! Server-wide commands: PING, ECHO, TIME, DBSIZE, FLUSHALL and FLUSHDB.
//!
//! The rule (Redis 7.0, `server.c: pingCommand`, `echoCommand`, `timeCommand`;
//! `db.c: flushallCommand`): DBSIZE counts expired keys that are not yet deleted. FLUSHALL and
//! FLUSHDB are propagated verbatim even if there was nothing to flush; ASYNC and SYNC make no
//! observable difference.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::types::string::READ_FAST;
use crate::{Categories, DataCommand, Flags, Group, Reply, Spec};

/// The defaults for the specs of server-wide commands.
const SERVER: Spec = Spec { group: Group::Server, ..Spec::BLANK };

const ANY_TIME_FAST: Flags = Flags::LOADING.with(Flags::STALE).with(Flags::FAST);

const FLUSHALL: Spec = Spec {
    name: "flushall",
    arity: -1,
    flags: Flags::WRITE,
    usage: "[ASYNC|SYNC]",
    summary: "Remove all keys from all databases",
    tips: &["request_policy:all_shards", "response_policy:all_succeeded"],
    categories: Some(Categories::KEYSPACE.with(Categories::DANGEROUS)),
    ..SERVER
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "ping",
            arity: -1,
            flags: Flags::FAST.with(Flags::ALLOW_SUBSCRIBED),
            usage: "[message]",
            summary: "Ping the server",
            group: Group::Connection,
            tips: &["request_policy:all_shards", "response_policy:all_succeeded"],
            ..SERVER
        },
        run: ping,
    },
    DataCommand {
        spec: Spec {
            name: "echo",
            arity: 2,
            flags: ANY_TIME_FAST,
            usage: "message",
            summary: "Echo the given string",
            group: Group::Connection,
            ..SERVER
        },
        run: |call| Ok(Reply::Bulk(call.args[1].clone()).into()),
    },
    DataCommand {
        spec: Spec {
            name: "time",
            arity: 1,
            flags: ANY_TIME_FAST,
            summary: "Return the current server time",
            since: "2.6.0",
            tips: &["nondeterministic_output"],
            ..SERVER
        },
        run: time,
    },
    DataCommand {
        spec: Spec {
            name: "dbsize",
            arity: 1,
            flags: READ_FAST,
            summary: "Return the number of keys in the selected database",
            tips: &["request_policy:all_shards", "response_policy:agg_sum"],
            categories: Some(Categories::KEYSPACE),
            ..SERVER
        },
        run: |call| Ok(Reply::Integer(call.keyspace.len() as i64).into()),
    },
    DataCommand { spec: FLUSHALL, run: flush },
    DataCommand {
        spec: Spec {
            name: "flushdb",
            summary: "Remove all keys from the current database",
            ..FLUSHALL
        },
        run: flush,
    },
];

fn ping(call: &mut Call) -> CommandResult {
    match &call.args[..] {
        [_] => Ok(Reply::simple("PONG").into()),
        [_, message] => Ok(Reply::Bulk(message.clone()).into()),
        _ => Err(Spec { name: "ping", ..SERVER }.wrong_arity()),
    }
}

/// TIME: the Unix time as seconds and microseconds.
fn time(call: &mut Call) -> CommandResult {
    let now = call.context.now;
    let parts = [now.seconds(), now.micros() % 1_000_000];
    Ok(Reply::Array(parts.map(|part| Reply::bulk(part.to_string())).into()).into())
}

fn flush(call: &mut Call) -> CommandResult {
    let known =
        |word: &Bytes| word.eq_ignore_ascii_case(b"ASYNC") || word.eq_ignore_ascii_case(b"SYNC");
    if call.args.len() > 2 || !call.args[1..].iter().all(known) {
        return Err(Reply::syntax_error());
    }
    let touched = call.keyspace.names().cloned().collect();
    let streams = call.keyspace.iter().filter(|(_, value, _)| value.has_groups());
    call.context.ready.extend(streams.map(|(key, ..)| (Group::Stream, key.clone())));
    call.keyspace.clear();
    Ok(call.changed(Reply::ok(), touched))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn the_server_answers_for_itself() {
        let syntax = "(error) ERR syntax error";
        Server::master().replies(&[
            ("PING", "PONG"),
            ("PING hello", r#""hello""#),
            ("PING a b", "(error) ERR wrong number of arguments for 'ping' command"),
            ("ECHO \"a\\x00\"", r#""a\x00""#),
            ("TIME", "1) \"1000000\"\n2) \"0\""),
            ("SET e v PXAT 1", "OK"),
            ("DBSIZE", "(integer) 1"),
            ("FLUSHALL async sync", syntax),
            ("FLUSHDB x", syntax),
            ("FLUSHALL async", "OK"),
            ("DBSIZE", "(integer) 0"),
        ]);
    }

    #[test]
    fn an_empty_flush_is_propagated() {
        let mut server = Server::master();
        server.propagates(&[("flushall", "flushall"), ("flushdb async", "flushdb async")]);
        server.run("MSET a 1 b 2");
        assert_eq!(server.run("FLUSHALL").touched, ["b", "a"]);
    }
}
