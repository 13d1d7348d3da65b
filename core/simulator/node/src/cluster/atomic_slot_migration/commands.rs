//! The CLUSTER subcommands for atomic slot migration, including the internal SYNCSLOTS.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId, Slot};
use hashslot_store::{Reply, Spec};

use super::job::{Direction, Job, Ranges, State};
use crate::cluster::Cluster;
use crate::cluster::commands::{CommandResult, Subcommand, parse_slot, spec, varying_query};
use crate::cluster::peers::{MYSELF, PeerIdx};
use crate::server::Server;

pub(in crate::cluster) const SUBCOMMANDS: &[Subcommand] = &[
    Subcommand {
        spec: since_9(spec(
            "cluster|migrateslots",
            -4,
            "SLOTSRANGE start-slot end-slot [start-slot end-slot ...] NODE node-id",
            "Migrate slots atomically to another master.",
        )),
        run: migrate_slots,
    },
    Subcommand {
        spec: since_9(varying_query(spec(
            "cluster|getslotmigrations",
            2,
            "",
            "List slot migrations and their state.",
        ))),
        run: |cluster, _, _, _| {
            Ok(Reply::Array(cluster.slot_migrations.all().iter().map(Job::reply).collect()))
        },
    },
    Subcommand {
        spec: since_9(spec(
            "cluster|cancelslotmigrations",
            2,
            "",
            "Cancel outgoing slot migrations.",
        )),
        run: cancel,
    },
    Subcommand {
        spec: since_9(spec("cluster|syncslots", -3, "", "Internal: coordinate a slot migration.")),
        run: sync_slots,
    },
];

/// The length of a node id, in hex digits.
const ID_LEN: usize = 40;

const fn since_9(spec: Spec) -> Spec {
    spec.since("9.0.0")
}

fn error<T>(text: impl Into<String>) -> Result<T, Reply> {
    Err(Reply::error(format!("ERR {}", text.into())))
}

fn check_can_migrate(cluster: &Cluster) -> Result<(), Reply> {
    if !cluster.is_master() {
        return error("Slot migration can only be used on primary nodes.");
    }
    if !cluster.open.importing.is_empty() {
        return error("Slots are being manually imported");
    }
    if !cluster.open.migrating.is_empty() {
        return error("Slots are being manually migrated");
    }
    Ok(())
}

fn migrate_slots(
    cluster: &mut Cluster,
    _: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    check_can_migrate(cluster)?;
    let mut requests: Vec<(Ranges, PeerIdx)> = Vec::new();
    let mut remaining = &args[2..];
    while let [word, rest @ ..] = remaining {
        if !word.eq_ignore_ascii_case(b"SLOTSRANGE") {
            return Err(Reply::syntax_error());
        }
        let (ranges, rest) = parse_ranges(rest)?;
        check_exportable(cluster, &ranges)?;
        let before = requests.iter().flat_map(|(ranges, _)| ranges);
        if before.into_iter().any(|range| ranges.iter().any(|other| overlap(range, other))) {
            return error("Slot ranges in migrations overlap");
        }
        let [word, id, rest @ ..] = rest else { return Err(Reply::syntax_error()) };
        if !word.eq_ignore_ascii_case(b"NODE") {
            return Err(Reply::syntax_error());
        }
        requests.push((ranges, find_target(cluster, id)?));
        remaining = rest;
    }
    for (ranges, to) in requests {
        let name = NodeId::random(server.rng());
        let nodes = (cluster.id(), cluster.peers[to].id);
        let direction = Direction::Export { conn: ConnId(0), ends_ms: 0 };
        let job = Job::new(name, ranges, nodes, direction, server.now().seconds());
        cluster.begin_export(job, to, server);
    }
    Ok(Reply::ok())
}

/// Parses the leading slot ranges of the arguments, and returns them with the remaining arguments.
fn parse_ranges(mut remaining: &[Bytes]) -> Result<(Ranges, &[Bytes]), Reply> {
    let mut ranges: Ranges = Vec::new();
    while let [first, rest @ ..] = remaining
        && hashslot_store::parse_integer(first).is_some()
    {
        let first = parse_slot(first)?;
        let [last, rest @ ..] = rest else { return error("No end slot for final slot range") };
        let range = (first, parse_slot(last)?);
        if range.0 > range.1 {
            let (first, last) = range;
            return error(format!(
                "Start slot number {first} is greater than end slot number {last}."
            ));
        }
        if let Some((from, to)) = ranges.iter().find(|other| overlap(&range, other)) {
            let (first, last) = range;
            return error(format!(
                "Slot range {first}-{last} overlaps with previous range {from}-{to}."
            ));
        }
        ranges.push(range);
        remaining = rest;
    }
    if ranges.is_empty() { error("No slot ranges specified") } else { Ok((ranges, remaining)) }
}

fn overlap(one: &(Slot, Slot), other: &(Slot, Slot)) -> bool {
    one.0 <= other.1 && other.0 <= one.1
}

/// Checks that this node owns all the slots and is not already exporting any of them.
fn check_exportable(cluster: &Cluster, ranges: &[(Slot, Slot)]) -> Result<(), Reply> {
    let all =
        || Slot::all().filter(|slot| ranges.iter().any(|range| overlap(range, &(*slot, *slot))));
    let mut owner = None;
    for slot in all() {
        match (cluster.slots.owner(slot), owner) {
            (None, _) => return error(format!("Slot {slot} has no node served.")),
            (Some(one), Some(other)) if one != other => {
                return error("Requested slots span multiple shards");
            }
            (one, _) => owner = one,
        }
    }
    if owner != Some(MYSELF) {
        return error("Slots are not served by this node.");
    }
    match all().find(|&slot| cluster.slot_migrations.operation_on(slot) == Some("export")) {
        Some(slot) => error(format!("I am already migrating slot {slot}.")),
        None => Ok(()),
    }
}

fn find_target(cluster: &Cluster, id: &[u8]) -> Result<PeerIdx, Reply> {
    let typed = String::from_utf8_lossy(id);
    if id.len() != ID_LEN {
        return error(format!("Invalid node name: {typed}"));
    }
    match NodeId::parse(id).and_then(|id| cluster.peers.find(id)) {
        None => error(format!("Unknown node name: {typed}")),
        Some(MYSELF) => error("Target node can not be this node."),
        Some(index) => Ok(index),
    }
}

fn cancel(cluster: &mut Cluster, _: ConnId, _: &[Bytes], server: &mut Server) -> CommandResult {
    let now_s = server.now().seconds();
    let exports = cluster
        .slot_migrations
        .in_progress()
        .filter(|job| matches!(job.direction, Direction::Export { .. }));
    let cancelled = exports.map(|job| job.set_state(State::Cancelled, now_s)).count();
    if cancelled == 0 { error("No migrations ongoing") } else { Ok(Reply::ok()) }
}

/// CLUSTER SYNCSLOTS, sent by the source: ESTABLISH announces the slots, CALL carries a command
/// that restores a key, and FAILOVER-GRANTED hands the slots over.
fn sync_slots(
    cluster: &mut Cluster,
    conn: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    match &args[2..] {
        [word, from, source, called, name, slots, ranges @ ..]
            if word.eq_ignore_ascii_case(b"ESTABLISH")
                && from.eq_ignore_ascii_case(b"SOURCE")
                && called.eq_ignore_ascii_case(b"NAME")
                && slots.eq_ignore_ascii_case(b"SLOTSRANGE") =>
        {
            check_can_migrate(cluster)?;
            let ids = NodeId::parse(source).zip(NodeId::parse(name));
            let (source, name) = ids.ok_or_else(Reply::syntax_error)?;
            let (ranges, []) = parse_ranges(ranges)? else { return Err(Reply::syntax_error()) };
            let direction = Direction::Import { from: conn, buffered: Vec::new() };
            let nodes = (source, cluster.id());
            cluster.slot_migrations.add(Job::new(
                name,
                ranges,
                nodes,
                direction,
                server.now().seconds(),
            ));
        }
        [word, command @ ..] if word.eq_ignore_ascii_case(b"CALL") => {
            let job = cluster.slot_migrations.import_on(conn);
            job.and_then(|job| job.buffer_command(command)).ok_or_else(Reply::syntax_error)?;
        }
        [word] if word.eq_ignore_ascii_case(b"FAILOVER-GRANTED") => {
            cluster.finish_import(conn, server);
        }
        _ => return Err(Reply::syntax_error()),
    }
    Ok(Reply::ok())
}
