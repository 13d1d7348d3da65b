//! The MEMORY command: memory statistics and diagnostics.
//!
//! The rule (Redis 7.0, `object.c: memoryCommand, getMemoryDoctorReport`): STATS reports the
//! numbers of INFO plus the hash table overheads. DOCTOR does not analyze a server that uses less
//! than 5 MB; above that it looks for oversized buffers, script caches and fragmentation. USAGE is
//! a data command.
//!
//! How we differ: no allocator is modeled, so there is no fragmentation, PURGE does nothing, and
//! MALLOC-STATS replies like a server built without jemalloc.

use hashslot_store::{Group, Reply, SLOT_LINK_BYTES, Spec};

use super::{FUNCTIONS, MemoryStats};
use crate::server::Server;
use crate::server::commands::{Handler, LOADING_STALE, ServerCommand, help};

const PER_SHARD_TIPS: &[&str] =
    &["nondeterministic_output", "request_policy:all_shards", "response_policy:special"];

const fn spec(name: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec {
        arity: 2,
        since: "4.0.0",
        group: Group::Server,
        tips: PER_SHARD_TIPS,
        ..Spec::BLANK
    };
    Spec { name, summary, ..COMMON }
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: spec("memory|stats", "Get a breakdown of memory usage."),
        run: Handler::Reply(|server, _, _| Ok(stats(server))),
    },
    ServerCommand {
        spec: spec("memory|doctor", "Diagnose memory problems."),
        run: Handler::Reply(|server, _, _| {
            Ok(Reply::verbatim(doctor_report(&MemoryStats::of(server))))
        }),
    },
    ServerCommand {
        spec: spec("memory|malloc-stats", "Get allocator statistics."),
        run: Handler::Reply(|_, _, _| {
            Ok(Reply::bulk("Stats not supported for the current allocator"))
        }),
    },
    ServerCommand {
        spec: spec("memory|purge", "Release unused allocator memory.")
            .tips(&["request_policy:all_shards", "response_policy:all_succeeded"]),
        run: Handler::Reply(|_, _, _| Ok(Reply::ok())),
    },
    ServerCommand {
        spec: Spec {
            flags: LOADING_STALE,
            ..spec("memory|help", "List the subcommands.").tips(&[])
        },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::MEMORY))),
    },
];

fn stats(server: &Server) -> Reply {
    let usage = MemoryStats::of(server);
    let (used, resident) = (usage.used(), usage.resident());
    let number = |name: &'static str, value: u64| (name, Reply::Integer(value as i64));
    // Redis computes these ratios as 32-bit floats.
    let share = |part: f64, whole: u64| Reply::Double(f64::from((part / whole as f64) as f32));
    let mut lines = vec![
        number("peak.allocated", used),
        number("total.allocated", used),
        number("startup.allocated", usage.startup),
        number("replication.backlog", usage.backlog),
        number("clients.slaves", 0),
        number("clients.normal", usage.clients),
        number("cluster.links", 0),
        number("aof.buffer", 0),
        number("lua.caches", 0),
        number("functions.caches", FUNCTIONS),
    ];
    if usage.keys > 0 {
        lines.push(("db.0", Reply::Map(hashtable_overhead(server, &usage))));
    }
    lines.extend([
        number("overhead.total", usage.overhead()),
        number("keys.count", usage.keys),
        number("keys.bytes-per-key", usage.net_usage().checked_div(usage.keys).unwrap_or(0)),
        number("dataset.bytes", usage.dataset()),
        ("dataset.percentage", share(usage.dataset() as f64 * 100.0, usage.net_usage())),
        ("peak.percentage", Reply::Double(100.0)),
        number("allocator.allocated", used),
        number("allocator.active", used),
        number("allocator.resident", used),
        ("allocator-fragmentation.ratio", Reply::Double(1.0)),
        number("allocator-fragmentation.bytes", 0),
        ("allocator-rss.ratio", Reply::Double(1.0)),
        number("allocator-rss.bytes", 0),
        ("rss-overhead.ratio", share(resident as f64, used)),
        number("rss-overhead.bytes", resident - used),
        ("fragmentation", share(resident as f64, used)),
        number("fragmentation.bytes", resident - used),
    ]);
    Reply::Map(lines.into_iter().map(|(name, value)| (Reply::bulk(name), value)).collect())
}

fn hashtable_overhead(server: &Server, usage: &MemoryStats) -> Vec<(Reply, Reply)> {
    let ties = if server.config.cluster_enabled.is_on() { usage.keys * SLOT_LINK_BYTES } else { 0 };
    let tables =
        [("main", usage.weight.table), ("expires", usage.weight.expiries), ("slot-to-keys", ties)];
    let line = |(name, bytes): (&str, u64)| {
        (Reply::bulk(format!("overhead.hashtable.{name}")), Reply::Integer(bytes as i64))
    };
    tables.into_iter().map(line).collect()
}

fn doctor_report(usage: &MemoryStats) -> &'static str {
    const MIN_BYTES: u64 = 5 << 20;
    if usage.used() < MIN_BYTES {
        return "Hi Sam, this instance is empty or is using very little memory, my issues detector \
                can't be used in these conditions. Please, leave for your mission on Earth and \
                fill it with some data. The new Sam and I will be back to our programming as soon \
                as I finished rebooting.\n";
    }
    "Hi Sam, I can't find any memory issue in your instance. I can only account for what occurs on \
     this base.\n"
}
