//! Masks the parts of a reply that may differ between two correct servers.
//!
//! IDs, addresses and ports already match, because the adapter translates them. Times, offsets and
//! counters grow with real time and are masked. Topology views, settings and channels are sorted,
//! because Redis lists them in hash table order. Nothing else changes: texts, reply types and field
//! order are kept.

use bytes::Bytes;
use hashslot_core::store::Reply;

/// Returns the reply to the command `call` with its nondeterministic parts masked or sorted.
pub fn masked(call: &[Bytes], reply: Reply) -> Reply {
    match mask_of(call) {
        Some(mask) if !reply.is_error() => mask(reply),
        _ => reply,
    }
}

/// Whether the reply to the command `call` has nondeterministic parts.
pub fn is_masked(call: &[Bytes]) -> bool {
    mask_of(call).is_some()
}

fn mask_of(call: &[Bytes]) -> Option<Mask> {
    let words: Vec<String> = call
        .iter()
        .take(2)
        .map(|word| String::from_utf8_lossy(word).to_ascii_lowercase())
        .collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    MASKS.iter().find(|row| words.starts_with(row.0)).map(|row| row.1)
}

type Mask = fn(Reply) -> Reply;

/// The mask for each command, by lowercase command prefix. The first match applies.
const MASKS: &[(&[&str], Mask)] = &[
    (&["cluster", "nodes"], |reply| text(reply, nodes)),
    (&["cluster", "replicas"], |reply| sorted_list(reply, |item| text(item, nodes))),
    (&["cluster", "slaves"], |reply| sorted_list(reply, |item| text(item, nodes))),
    (&["cluster", "info"], |reply| text(reply, cluster_info)),
    (&["cluster", "slots"], |reply| sorted_list(reply, sort_replicas)),
    (&["cluster", "shards"], |reply| sorted_list(reply, shard)),
    (&["cluster", "myshardid"], mask_value),
    (&["cluster", "getslotmigrations"], |reply| sorted_list(reply, slot_migration)),
    (&["cluster", "migration"], migration),
    (&["cluster", "slot-stats"], slot_stats),
    (&["cluster", "links"], |reply| sorted_list(reply, link)),
    (&["config", "get"], |reply| sort_pairs(zero_fields(reply, &["dir"]))),
    (&["pubsub", "channels"], |reply| sorted_list(reply, |item| item)),
    (&["pubsub", "shardchannels"], |reply| sorted_list(reply, |item| item)),
    (&["role"], role),
    (&["sentinel", "master"], instance),
    (&["sentinel", "masters"], |reply| sorted_list(reply, instance)),
    (&["sentinel", "replicas"], |reply| sorted_list(reply, instance)),
    (&["sentinel", "slaves"], |reply| sorted_list(reply, instance)),
    (&["sentinel", "sentinels"], |reply| sorted_list(reply, instance)),
    (&["hello"], |reply| zero_fields(reply, &["id"])),
    (&["info"], |reply| text(reply, info)),
    (&["keys"], |reply| sorted_list(reply, |item| item)),
    (&["smembers"], |reply| sorted_list(reply, |item| item)),
    (&["sinter"], |reply| sorted_list(reply, |item| item)),
    (&["sunion"], |reply| sorted_list(reply, |item| item)),
    (&["sdiff"], |reply| sorted_list(reply, |item| item)),
    (&["hkeys"], |reply| sorted_list(reply, |item| item)),
    (&["hvals"], |reply| sorted_list(reply, |item| item)),
    (&["hgetall"], sort_pairs),
    (&["srandmember"], size),
    (&["hrandfield"], size),
    (&["zrandmember"], size),
    (&["spop"], size),
    // Stream entry IDs and pending times depend on the clock.
    (&["xadd"], mask_value),
    (&["xrange"], without_times),
    (&["xrevrange"], without_times),
    (&["xread"], without_times),
    (&["xreadgroup"], without_times),
    (&["xclaim"], without_times),
    (&["xautoclaim"], without_times),
    (&["xpending"], without_times),
    (&["xinfo"], without_times),
    (&["randomkey"], mask_value),
    (&["time"], |_| Reply::simple("a time")),
    (&["client", "id"], mask_value),
    (&["client", "list"], |reply| text(reply, client_list)),
    (&["client", "info"], |reply| text(reply, client_list)),
    (&["scan"], |_| Reply::simple("a page")),
    (&["dump"], mask_value),
    (&["lastsave"], mask_value),
    (&["wait"], mask_value),
    (&["object", "idletime"], mask_value),
    // These depend on how the value was built.
    (&["object", "encoding"], mask_value),
    (&["object", "refcount"], mask_value),
    (&["memory", "usage"], mask_value),
    // The simulator implements fewer commands.
    (&["command", "getkeys"], |reply| reply),
    (&["command", "getkeysandflags"], |reply| reply),
    (&["command", "help"], |reply| reply),
    (&["command"], |_| Reply::simple("commands")),
    (&["acl", "cat"], |_| Reply::simple("categories, or commands")),
    (&["slowlog", "get"], |_| Reply::simple("slow calls")),
    (&["slowlog", "len"], mask_value),
    (&["latency", "latest"], |_| Reply::simple("what took long")),
    (&["latency", "history"], |_| Reply::simple("when it took long")),
];

/// Reduces `CLIENT LIST` or `CLIENT INFO` output to the field names of its first line.
fn client_list(text: &str) -> String {
    let first = text.lines().next().unwrap_or_default();
    let names = first.split(' ').map(|field| field.split('=').next().unwrap_or_default());
    names.collect::<Vec<_>>().join(" ")
}

fn mask_value(reply: Reply) -> Reply {
    match reply {
        Reply::Bulk(_) | Reply::Integer(_) => Reply::simple("something"),
        other => other,
    }
}

/// Reduces a randomly sampled reply to its number of elements.
fn size(reply: Reply) -> Reply {
    match reply {
        Reply::Array(items) | Reply::Set(items) => Reply::Integer(items.len() as i64),
        other => mask_value(other),
    }
}

/// Masks clock-generated stream entry IDs and the idle and seen times of consumers.
fn without_times(reply: Reply) -> Reply {
    const MILLIS_DIGITS: usize = 13;
    let is_id = |text: &[u8]| {
        let digits = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
        digits == MILLIS_DIGITS && text.get(digits) == Some(&b'-')
    };
    let all = |items: Vec<Reply>| items.into_iter().map(without_times).collect();
    let both = |(name, value)| (without_times(name), without_times(value));
    match reply {
        Reply::Bulk(text) if is_id(&text) => Reply::bulk("<id>"),
        Reply::Array(items) => match &items[..] {
            // An XPENDING entry: ID, consumer, idle time, delivery count.
            [Reply::Bulk(id), Reply::Bulk(_), Reply::Integer(_), Reply::Integer(_)]
                if id.contains(&b'-') =>
            {
                Reply::Array(all(vec![items[0].clone(), items[1].clone(), items[3].clone()]))
            }
            _ => zero_fields(Reply::Array(all(items)), &["idle", "seen-time"]),
        },
        Reply::Map(pairs) => {
            zero_fields(Reply::Map(pairs.into_iter().map(both).collect()), &["idle", "seen-time"])
        }
        other => other,
    }
}

fn text(reply: Reply, mask: fn(&str) -> String) -> Reply {
    let masked = |text: &Bytes| mask(&String::from_utf8_lossy(text)).into();
    match reply {
        Reply::Bulk(text) => Reply::Bulk(masked(&text)),
        Reply::Verbatim { format, text } => Reply::Verbatim { format, text: masked(&text) },
        other => other,
    }
}

/// Applies `mask` to each element of an array or set reply, and sorts the elements.
fn sorted_list(reply: Reply, mask: Mask) -> Reply {
    let sorted = |items: Vec<Reply>| {
        let mut items: Vec<Reply> = items.into_iter().map(mask).collect();
        items.sort_by_key(|item| format!("{item:?}"));
        items
    };
    match reply {
        Reply::Array(items) => Reply::Array(sorted(items)),
        Reply::Set(items) => Reply::Set(sorted(items)),
        other => other,
    }
}

/// Sorts the pairs of a flat key/value reply (`CONFIG GET`, `HGETALL`).
fn sort_pairs(reply: Reply) -> Reply {
    let Reply::Array(items) = reply else { return reply };
    let mut pairs: Vec<&[Reply]> = items.chunks(2).collect();
    pairs.sort_by_key(|pair| format!("{pair:?}"));
    Reply::Array(pairs.concat())
}

/// Sorts the lines of `CLUSTER NODES` or nodes.conf, and masks their ping and pong times.
pub fn nodes(text: &str) -> String {
    let line = |line: &str| {
        let mut words: Vec<&str> = line.split(' ').collect();
        if words[0] == "vars" {
            return format!("{line}\n");
        }
        words.iter_mut().skip(4).take(2).for_each(|word| *word = "<time>");
        words.join(" ") + "\n"
    };
    let mut lines: Vec<String> = text.lines().map(line).collect();
    lines.sort();
    lines.concat()
}

/// Masks the message totals of `CLUSTER INFO` and drops the per-type counters, whose presence also
/// depends on time.
fn cluster_info(text: &str) -> String {
    let is_counter = |line: &&str| {
        let totals = ["cluster_stats_messages_sent:", "cluster_stats_messages_received:"];
        line.starts_with("cluster_stats_messages_") && !totals.iter().any(|t| line.starts_with(t))
    };
    let line = |line: &str| match line.strip_prefix("cluster_stats_messages_") {
        Some(rest) => format!("{}\n", rest.split(':').next().unwrap_or_default()),
        None => format!("{line}\n"),
    };
    text.lines().filter(|line| !is_counter(line)).map(line).collect()
}

/// Sorts the replicas in one slot range of a `CLUSTER SLOTS` reply.
fn sort_replicas(run: Reply) -> Reply {
    match run {
        Reply::Array(mut parts) if parts.len() > 3 => {
            parts[3..].sort_by_key(|part| format!("{part:?}"));
            Reply::Array(parts)
        }
        other => other,
    }
}

/// Masks the ages, offsets and run ID in a Sentinel's description of an instance.
fn instance(instance: Reply) -> Reply {
    #[rustfmt::skip]
    const VOLATILE: &[&str] = &[
        "runid", "link-pending-commands", "last-ping-sent", "last-ok-ping-reply", "last-ping-reply",
        "s-down-time", "o-down-time", "info-refresh", "role-reported-time", "last-hello-message",
        "master-link-down-time", "slave-repl-offset",
    ];
    zero_fields(instance, VOLATILE)
}

/// Masks the random name, timestamps and sizes of a slot migration job.
fn slot_migration(job: Reply) -> Reply {
    let times = ["create_time", "last_update_time", "last_ack_time"];
    zero_fields(zero_fields(job, &times), &["name", "cow_size", "remaining_repl_size"])
}

/// Masks the ID of a new task, or the IDs, times and attempts in a list of tasks.
fn migration(reply: Reply) -> Reply {
    const VOLATILE: &[&str] =
        &["id", "retries", "create_time", "start_time", "end_time", "write_pause_ms"];
    match reply {
        Reply::Array(tasks) => {
            Reply::Array(tasks.into_iter().map(|task| zero_fields(task, VOLATILE)).collect())
        }
        Reply::Bulk(_) => mask_value(reply),
        other => other,
    }
}

/// Masks the CPU time and the memory of each slot.
fn slot_stats(reply: Reply) -> Reply {
    match zero_fields(reply, &["cpu-usec", "memory-bytes"]) {
        Reply::Array(parts) => Reply::Array(parts.into_iter().map(slot_stats).collect()),
        other => other,
    }
}

/// Masks the random ID and the replication offsets of a `CLUSTER SHARDS` entry, and sorts its
/// nodes.
fn shard(shard: Reply) -> Reply {
    let shard = zero_fields(shard, &["id"]);
    let nodes =
        |nodes: Reply| sorted_list(nodes, |node| zero_fields(node, &["replication-offset"]));
    match shard {
        Reply::Array(parts) => Reply::Array(
            parts
                .into_iter()
                .enumerate()
                .map(|(index, part)| if index == 3 { nodes(part) } else { part })
                .collect(),
        ),
        Reply::Map(pairs) => {
            let pair = |(name, value)| match name == Reply::bulk("nodes") {
                true => (name, nodes(value)),
                false => (name, value),
            };
            Reply::Map(pairs.into_iter().map(pair).collect())
        }
        other => other,
    }
}

/// Masks the transient fields of a `CLUSTER LINKS` entry: creation time, events and send buffer
/// sizes.
fn link(link: Reply) -> Reply {
    zero_fields(link, &["create-time", "events", "send-buffer-allocated", "send-buffer-used"])
}

/// Sets the named fields to 0 in a map reply or a flat key/value array.
fn zero_fields(reply: Reply, names: &[&str]) -> Reply {
    let is_named =
        |name: &Reply| names.iter().any(|known| *name == Reply::bulk((*known).to_owned()));
    match reply {
        Reply::Map(pairs) => {
            let pair = |(name, value)| match is_named(&name) {
                true => (name, Reply::Integer(0)),
                false => (name, value),
            };
            Reply::Map(pairs.into_iter().map(pair).collect())
        }
        Reply::Array(mut parts) => {
            for index in (0..parts.len()).step_by(2) {
                if is_named(&parts[index]) && index + 1 < parts.len() {
                    parts[index + 1] = Reply::Integer(0);
                }
            }
            Reply::Array(parts)
        }
        other => other,
    }
}

/// Masks the replication offsets in a `ROLE` reply, and sorts a master's replicas.
fn role(reply: Reply) -> Reply {
    let Reply::Array(mut parts) = reply else { return reply };
    if parts.first() == Some(&Reply::bulk("sentinel")) {
        return Reply::Array(parts);
    }
    if parts.first() == Some(&Reply::bulk("slave")) {
        parts.iter_mut().skip(4).for_each(|offset| *offset = Reply::Integer(0));
        return Reply::Array(parts);
    }
    parts.iter_mut().skip(1).take(1).for_each(|offset| *offset = Reply::Integer(0));
    if let Some(Reply::Array(replicas)) = parts.get_mut(2) {
        for replica in replicas.iter_mut() {
            if let Reply::Array(fields) = replica {
                fields.iter_mut().skip(2).for_each(|offset| *offset = Reply::bulk("0"));
            }
        }
        replicas.sort_by_key(|replica| format!("{replica:?}"));
    }
    Reply::Array(parts)
}

/// The fields of INFO whose values follow from the script, and not from time or machine.
const INFO_COMPARED: &[&str] = &[
    "role",
    "connected_slaves",
    "master_host",
    "master_port",
    "master_link_status",
    "master_sync_in_progress",
    "slave_read_only",
    "replica_announced",
    "slave_priority",
    "master_failover_state",
    "cluster_enabled",
    "redis_version",
    "redis_mode",
    "repl_backlog_active",
    "repl_backlog_size",
    "db0",
    "sentinel_masters",
    "sentinel_tilt",
    "master0",
];

/// Masks an `INFO` reply: keeps all field names in order, but only the values in [`INFO_COMPARED`].
fn info(text: &str) -> String {
    let line = |line: &str| match line.split_once(':') {
        Some(("db0", value)) => format!("db0:{}\n", value.split(',').next().unwrap_or_default()),
        Some((name, value)) if INFO_COMPARED.contains(&name) => format!("{name}:{value}\n"),
        Some((name, _)) => format!("{name}\n"),
        None => format!("{line}\n"),
    };
    text.lines().map(line).collect()
}
