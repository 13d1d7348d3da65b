//! The pub/sub commands (Redis 7.0, `pubsub.c`).
//!
//! A subscribed RESP2 client may run only a few commands, because messages and replies look alike
//! in RESP2, and its PING reply has a different form. RESP3 marks push messages, so it has no such
//! restriction.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Flags, Group, KeySpec, KeyUse, Reply, Spec, glob_matches};

use crate::io::bus_message::Publication;
use crate::server::Server;
use crate::server::commands::{ANY_DATA, Done, Run, ServerRow, help, wrong_subcommand};
use crate::server::connection::Answer;
use crate::server::mode::{Mode, Reach};
use crate::server::pubsub::Kind;

const PUBSUB: Flags = ANY_DATA.with(Flags::PUBSUB);
const LISTEN: Flags = PUBSUB.with(Flags::NOSCRIPT).with(Flags::LISTENING);
const PUBLISH: Flags = PUBSUB.with(Flags::FAST).with(Flags::MAY_REPLICATE);

const fn spec(
    name: &'static str,
    arity: i32,
    flags: Flags,
    usage: &'static str,
    summary: &'static str,
) -> Spec {
    let (since, group) = ("2.0.0", Group::PubSub);
    Spec { name, arity, flags, usage, summary, since, group, ..Spec::BLANK }
}

const fn shard_spec(spec: Spec, keys: KeySpec) -> Spec {
    Spec { keys, since: "7.0.0", uses: &[KeyUse::NO_KEY], ..spec }
}

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: spec("subscribe", -2, LISTEN, "channel [channel ...]", "Listen to channels."),
        run: Run::Answer(|server, conn, args| subscribe(server, conn, Kind::Channel, args)),
    },
    ServerRow {
        spec: spec(
            "unsubscribe",
            -1,
            LISTEN,
            "[channel [channel ...]]",
            "Stop listening to channels, or to all of them.",
        ),
        run: Run::Answer(|server, conn, args| unsubscribe(server, conn, Kind::Channel, args)),
    },
    ServerRow {
        spec: spec(
            "psubscribe",
            -2,
            LISTEN,
            "pattern [pattern ...]",
            "Listen to all channels whose names match.",
        ),
        run: Run::Answer(|server, conn, args| subscribe(server, conn, Kind::Pattern, args)),
    },
    ServerRow {
        spec: spec(
            "punsubscribe",
            -1,
            LISTEN,
            "[pattern [pattern ...]]",
            "Stop listening to patterns, or to all of them.",
        ),
        run: Run::Answer(|server, conn, args| unsubscribe(server, conn, Kind::Pattern, args)),
    },
    ServerRow {
        spec: spec(
            "publish",
            3,
            PUBLISH,
            "channel message",
            "Say something on a channel, at all nodes.",
        ),
        run: Run::Asks(|server, mode, _, args| publish(server, mode, Reach::Everybody, args)),
    },
    ServerRow {
        spec: shard_spec(
            spec(
                "ssubscribe",
                -2,
                LISTEN,
                "shardchannel [shardchannel ...]",
                "Listen to channels of one slot's shard.",
            ),
            KeySpec::ALL,
        ),
        run: Run::Answer(|server, conn, args| subscribe(server, conn, Kind::Shard, args)),
    },
    ServerRow {
        spec: shard_spec(
            spec(
                "sunsubscribe",
                -1,
                LISTEN,
                "[shardchannel [shardchannel ...]]",
                "Stop listening to channels of a shard.",
            ),
            KeySpec::ALL,
        ),
        run: Run::Answer(|server, conn, args| unsubscribe(server, conn, Kind::Shard, args)),
    },
    ServerRow {
        spec: shard_spec(
            spec(
                "spublish",
                3,
                PUBLISH,
                "shardchannel message",
                "Say something on a channel of a shard, at its nodes.",
            ),
            KeySpec::ONE,
        ),
        run: Run::Asks(|server, mode, _, args| publish(server, mode, Reach::Shard, args)),
    },
];

/// The subcommands of PUBSUB.
pub(in crate::server) const INTROSPECTION: &[ServerRow] = &[
    ServerRow {
        spec: spec(
            "pubsub|channels",
            -2,
            PUBSUB,
            "[pattern]",
            "The channels that somebody listens to here.",
        )
        .since("2.8.0"),
        run: Run::Reply(|server, _, args| channels(server, Kind::Channel, args)),
    },
    ServerRow {
        spec: spec("pubsub|numpat", 2, PUBSUB, "", "How many patterns are listened to here.")
            .since("2.8.0"),
        run: Run::Reply(|server, _, _| {
            Ok(Reply::Integer(server.pubsub.active(Kind::Pattern).len() as i64))
        }),
    },
    ServerRow {
        spec: spec(
            "pubsub|numsub",
            -2,
            PUBSUB,
            "[channel [channel ...]]",
            "How many listen to each channel here.",
        )
        .since("2.8.0"),
        run: Run::Reply(|server, _, args| Ok(counts(server, Kind::Channel, args))),
    },
    ServerRow {
        spec: spec(
            "pubsub|shardchannels",
            -2,
            PUBSUB,
            "[pattern]",
            "The channels of the shard that somebody listens to here.",
        )
        .since("7.0.0"),
        run: Run::Reply(|server, _, args| channels(server, Kind::Shard, args)),
    },
    ServerRow {
        spec: spec(
            "pubsub|shardnumsub",
            -2,
            PUBSUB,
            "[shardchannel [shardchannel ...]]",
            "How many listen to each channel of the shard here.",
        )
        .since("7.0.0"),
        run: Run::Reply(|server, _, args| Ok(counts(server, Kind::Shard, args))),
    },
    ServerRow {
        spec: spec("pubsub|help", 2, ANY_DATA, "", "The subcommands and what they do.")
            .since("6.2.0"),
        run: Run::Reply(|_, _, _| Ok(help::lines(help::PUBSUB))),
    },
];

/// Delivers a message to local subscribers and forwards it to other nodes. Replies with the number
/// of local receivers.
fn publish(server: &mut Server, mode: &mut dyn Mode, reach: Reach, args: &[Bytes]) -> Done {
    let said = Publication { channel: args[1].clone(), message: args[2].clone() };
    let heard = server.deliver(reach, &said);
    mode.publish(server, said, reach);
    // In a cluster the message travels over the cluster bus instead of the replication stream.
    if !server.config.cluster_enabled.is_on() {
        server.also_propagate(vec![args.into()]);
    }
    Ok(Reply::Integer(heard as i64).into())
}

/// Subscribes to each name, with one confirmation each. SSUBSCRIBE is rejected inside a
/// transaction, as in Redis.
fn subscribe(server: &mut Server, conn: ConnId, kind: Kind, args: &[Bytes]) -> Done {
    let is_in_transaction = server.client(conn).is_some_and(|client| client.queue().is_some());
    if kind == Kind::Shard && is_in_transaction {
        return Err(Reply::error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client"));
    }
    args[1..].iter().for_each(|name| server.subscribe(conn, kind, name));
    Ok(Answer::Nothing)
}

fn unsubscribe(server: &mut Server, conn: ConnId, kind: Kind, args: &[Bytes]) -> Done {
    match &args[1..] {
        [] => server.unsubscribe_all(conn, kind),
        names => names.iter().for_each(|name| server.unsubscribe(conn, kind, name)),
    }
    Ok(Answer::Nothing)
}

fn channels(server: &Server, kind: Kind, args: &[Bytes]) -> Result<Reply, Reply> {
    if args.len() > 3 {
        return Err(wrong_subcommand(args));
    }
    let wanted = |name: &&Bytes| args.get(2).is_none_or(|pattern| glob_matches(pattern, name));
    let names = server.pubsub.active(kind).filter(wanted);
    Ok(Reply::Array(names.cloned().map(Reply::Bulk).collect()))
}

fn counts(server: &Server, kind: Kind, args: &[Bytes]) -> Reply {
    let count = |name: &Bytes| Reply::Integer(server.pubsub.count(kind, name) as i64);
    let pairs = args[2..].iter().flat_map(|name| [Reply::Bulk(name.clone()), count(name)]);
    Reply::Array(pairs.collect())
}

/// Returns the reply to PING in the subscribed context.
pub(in crate::server) fn pong(spec: &Spec, args: &[Bytes]) -> Reply {
    let message = match args {
        [_] => Bytes::new(),
        [_, message] => message.clone(),
        _ => return spec.wrong_arity(),
    };
    Reply::Array(vec![Reply::bulk("pong"), Reply::Bulk(message)])
}

/// Whether a command takes shard channels. These are routed by slot like keys, but without the
/// check for missing keys.
pub fn is_about_shard_channels(spec: &Spec) -> bool {
    spec.flags.contains(Flags::PUBSUB) && spec.keys != KeySpec::NONE
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::Server;

    #[test]
    fn a_message_goes_to_replicas_if_no_cluster_carries_it() {
        let mut server = Server::start_alone();
        let (replica, client) = (server.connect(), server.connect());
        server.ask(replica, "SYNC");
        server.wait(10_000);
        server.heard(replica);
        assert_eq!(server.ask(client, "PUBLISH channel hello"), ":0\r\n");
        assert!(server.heard(replica).ends_with("PUBLISH\r\n$7\r\nchannel\r\n$5\r\nhello\r\n"));
    }
}
