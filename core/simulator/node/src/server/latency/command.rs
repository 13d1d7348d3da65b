//! The subcommands of LATENCY (Redis 7.0, `latency.c: latencyCommand`).

use bytes::Bytes;
use hashslot_store::{Flags, Group, Reply, Spec};

use super::{Series, doctor, graph};
use crate::server::Server;
use crate::server::commands::{ADMIN, Handler, LOADING_STALE, ServerCommand, arg_text, help};

const ALL_SUCCEEDED_TIPS: &[&str] = &["request_policy:all_nodes", "response_policy:all_succeeded"];
const PER_NODE_TIPS: &[&str] =
    &["nondeterministic_output", "request_policy:all_nodes", "response_policy:special"];

const fn spec(name: &'static str, arity: i32, usage: &'static str, flags: Flags) -> Spec {
    const COMMON: Spec = Spec { since: "2.8.13", group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, flags, tips: PER_NODE_TIPS, ..COMMON }
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("latency|latest", 2, "", ADMIN)
            .summary("Get the latest latency spike of each event."),
        run: Handler::Reply(|server, _, _| Ok(latest(server))),
    },
    ServerCommand {
        spec: spec("latency|history", 3, "event", ADMIN)
            .summary("Get the latency samples of an event."),
        run: Handler::Reply(|server, _, args| {
            Ok(Reply::Array(series(server, &args[2]).map_or_else(Vec::new, history)))
        }),
    },
    ServerCommand {
        spec: spec("latency|reset", -2, "[event [event ...]]", ADMIN)
            .summary("Clear the latency samples of some or all events.")
            .tips(ALL_SUCCEEDED_TIPS),
        run: Handler::Reply(|server, _, args| Ok(reset(server, &args[2..]))),
    },
    ServerCommand {
        spec: spec("latency|graph", 3, "event", ADMIN)
            .summary("Plot the latency samples of an event."),
        run: Handler::Reply(|server, _, args| {
            let event = arg_text(&args[2]);
            let found = series(server, &args[2]);
            let series = found.ok_or_else(|| {
                Reply::error(format!("ERR No samples available for event '{event}'"))
            })?;
            Ok(Reply::verbatim(graph::graph(&event, series, server.now.seconds())))
        }),
    },
    ServerCommand {
        spec: spec("latency|doctor", 2, "", ADMIN).summary("Diagnose latency spikes."),
        run: Handler::Reply(|server, _, _| Ok(Reply::verbatim(doctor::report(server)))),
    },
    ServerCommand {
        spec: spec("latency|histogram", -2, "[command [command ...]]", ADMIN)
            .summary("Get cumulative latency histograms per command.")
            .since("7.0.0"),
        run: Handler::Reply(|server, _, args| Ok(histogram(server, &args[2..]))),
    },
    ServerCommand {
        spec: spec("latency|help", 2, "", LOADING_STALE).summary("List the subcommands.").tips(&[]),
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::LATENCY))),
    },
];

fn series<'a>(server: &'a Server, event: &[u8]) -> Option<&'a Series> {
    let mut all = server.latency.0.iter();
    all.find(|(name, _)| name.as_bytes() == event).map(|(_, series)| series)
}

fn latest(server: &Server) -> Reply {
    let line = |(event, series): (&&'static str, &Series)| {
        let last = series.samples.back().expect("a series begins with a sample");
        let numbers = [last.at_s, last.latency_ms, series.max_ms];
        let numbers = numbers.map(|number| Reply::Integer(number as i64));
        Reply::Array([Reply::bulk(*event)].into_iter().chain(numbers).collect())
    };
    Reply::Array(server.latency.0.iter().map(line).collect())
}

fn history(series: &Series) -> Vec<Reply> {
    let pair = |numbers: [u64; 2]| {
        Reply::Array(numbers.map(|number| Reply::Integer(number as i64)).to_vec())
    };
    series.samples.iter().map(|sample| pair([sample.at_s, sample.latency_ms])).collect()
}

/// LATENCY RESET: clears the named events, or all. Replies with the number cleared.
fn reset(server: &mut Server, named: &[Bytes]) -> Reply {
    let events = &mut server.latency.0;
    let is_named = |event: &str| {
        named.is_empty() || named.iter().any(|name| name.eq_ignore_ascii_case(event.as_bytes()))
    };
    let gone: Vec<&'static str> = events.keys().copied().filter(|event| is_named(event)).collect();
    gone.iter().for_each(|event| drop(events.remove(event)));
    Reply::Integer(gone.len() as i64)
}

/// LATENCY HISTOGRAM for the named commands and their subcommands, or for all commands.
fn histogram(server: &Server, named: &[Bytes]) -> Reply {
    let ran: Vec<(&str, u64)> = server
        .stats
        .commands()
        .filter(|(_, calls)| calls.calls > 0 && server.config.latency_tracking.is_on())
        .map(|(name, calls)| (name, calls.calls))
        .collect();
    let line = |&(name, calls): &(&str, u64)| {
        let number = |number: u64| Reply::Integer(number as i64);
        let levels = server.stats.histograms().cdf(name, calls);
        let levels = levels.into_iter().map(|(us, count)| (number(us), number(count))).collect();
        let fields = vec![
            (Reply::bulk("calls"), number(calls)),
            (Reply::bulk("histogram_usec"), Reply::Map(levels)),
        ];
        (Reply::bulk(name.to_owned()), Reply::Map(fields))
    };
    if named.is_empty() {
        return Reply::Map(ran.iter().map(line).collect());
    }
    let is_of = |name: &str, wanted: &[u8]| {
        let parent = name.split('|').next().unwrap_or(name);
        [name, parent].iter().any(|name| wanted.eq_ignore_ascii_case(name.as_bytes()))
    };
    let of = |wanted: &Bytes| {
        let own = ran.iter().filter(|(name, _)| is_of(name, wanted));
        own.map(line).collect::<Vec<_>>()
    };
    Reply::Map(named.iter().flat_map(of).collect())
}
