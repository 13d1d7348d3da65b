//! CLUSTER SLOT-STATS (Valkey 8.1, `cluster_slot_stats.c`; Redis 8.8 replies alike).
//!
//! The rule: a node lists only the slots of its own shard. ORDERBY sorts by one metric, descending
//! unless ASC is given, and lists equal values by slot number.

use std::cmp::Reverse;

use bytes::Bytes;
use hashslot_base::{SLOT_COUNT, Slot};
use hashslot_store::{Reply, parse_integer};

use crate::cluster::Cluster;
use crate::cluster::commands::{CommandResult, parse_slot};
use crate::cluster::peers::MYSELF;
use crate::server::{Server, SlotMetric, subcommand_syntax_error};

pub(in crate::cluster) fn slot_stats(
    cluster: &Cluster,
    args: &[Bytes],
    server: &Server,
) -> CommandResult {
    let master = cluster.peers.shard_master(MYSELF).unwrap_or(MYSELF);
    let own = cluster.peers.cold(master).slots().iter();
    let slots = match &args[2..] {
        [word, first, last] if word.eq_ignore_ascii_case(b"SLOTSRANGE") => {
            let (first, last) = (parse_slot(first)?, parse_slot(last)?);
            if first > last {
                return Err(Reply::error(format!(
                    "ERR Start slot number {first} is greater than end slot number {last}"
                )));
            }
            own.filter(|slot| (first..=last).contains(slot)).collect()
        }
        [word, metric, options @ ..] if word.eq_ignore_ascii_case(b"ORDERBY") => {
            order_by(own.collect(), metric, options, server)?
        }
        _ => return Err(subcommand_syntax_error(args)),
    };
    Ok(Reply::Array(slots.into_iter().map(|slot| entry(slot, server)).collect()))
}

fn order_by(
    mut slots: Vec<Slot>,
    metric: &[u8],
    mut options: &[Bytes],
    server: &Server,
) -> Result<Vec<Slot>, Reply> {
    let metric = server.slot_metrics().find(|it| metric.eq_ignore_ascii_case(it.name().as_bytes()));
    let metric = metric.ok_or(Reply::error("ERR Unrecognized sort metric for ORDERBY."))?;
    let (mut limit, mut is_ascending) = (None, None);
    while let [word, rest @ ..] = options {
        options = rest;
        let is_repeated = match (&word.to_ascii_uppercase()[..], rest) {
            (b"LIMIT", [count, rest @ ..]) => {
                options = rest;
                limit.replace(parse_limit(count)?).is_some()
            }
            (b"ASC", _) => is_ascending.replace(true).is_some(),
            (b"DESC", _) => is_ascending.replace(false).is_some(),
            _ => return Err(Reply::syntax_error()),
        };
        if is_repeated {
            return Err(Reply::error("ERR Multiple filters of the same type are disallowed."));
        }
    }
    match is_ascending {
        Some(true) => slots.sort_by_cached_key(|&slot| server.slot_stat(slot, metric)),
        _ => slots.sort_by_cached_key(|&slot| Reverse(server.slot_stat(slot, metric))),
    }
    slots.truncate(limit.unwrap_or(usize::MAX));
    Ok(slots)
}

fn parse_limit(text: &[u8]) -> Result<usize, Reply> {
    let count = parse_integer(text).filter(|count| (1..=i64::from(SLOT_COUNT)).contains(count));
    count.map(|count| count as usize).ok_or(Reply::error(
        "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).",
    ))
}

fn entry(slot: Slot, server: &Server) -> Reply {
    let field = |metric: SlotMetric| {
        (Reply::bulk(metric.name()), Reply::Integer(server.slot_stat(slot, metric) as i64))
    };
    let fields = Reply::Map(server.slot_metrics().map(field).collect());
    Reply::Array(vec![Reply::Integer(slot.number().into()), fields])
}
