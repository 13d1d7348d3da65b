//! The CLUSTER subcommands for atomic slot migration, including the internal SYNCSLOTS.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId, Slot};
use hashslot_store::{Reply, Spec};

use super::job::{Job, Part, Ranges, State};
use crate::cluster::Member;
use crate::cluster::commands::{MemberRow, Replied, parse_slot, shows, spec};
use crate::cluster::peers::{MYSELF, PeerIdx};
use crate::server::Server;

pub(in crate::cluster) const ROWS: &[MemberRow] = &[
    MemberRow {
        spec: since_9(spec(
            "cluster|migrateslots",
            -4,
            "SLOTSRANGE start-slot end-slot [start-slot end-slot ...] NODE node-id",
            "Move slots to another master, with all their keys.",
        )),
        run: migrate_slots,
    },
    MemberRow {
        spec: since_9(shows(spec(
            "cluster|getslotmigrations",
            2,
            "",
            "The moves of slots, and how far they are.",
        ))),
        run: |member, _, _, _| Ok(Reply::Array(member.jobs.all().iter().map(Job::reply).collect())),
    },
    MemberRow {
        spec: since_9(spec("cluster|cancelslotmigrations", 2, "", "Stop moving slots away.")),
        run: cancel,
    },
    MemberRow {
        spec: since_9(spec("cluster|syncslots", -3, "", "For nodes that move slots.")),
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

fn unless_hindered(member: &Member) -> Result<(), Reply> {
    if !member.is_master() {
        return error("Slot migration can only be used on primary nodes.");
    }
    if !member.open.importing.is_empty() {
        return error("Slots are being manually imported");
    }
    if !member.open.migrating.is_empty() {
        return error("Slots are being manually migrated");
    }
    Ok(())
}

fn migrate_slots(member: &mut Member, _: ConnId, args: &[Bytes], server: &mut Server) -> Replied {
    unless_hindered(member)?;
    let mut orders: Vec<(Ranges, PeerIdx)> = Vec::new();
    let mut words = &args[2..];
    while let [word, rest @ ..] = words {
        if !word.eq_ignore_ascii_case(b"SLOTSRANGE") {
            return Err(Reply::syntax_error());
        }
        let (ranges, rest) = read_ranges(rest)?;
        unless_moving(member, &ranges)?;
        let before = orders.iter().flat_map(|(ranges, _)| ranges);
        if before.into_iter().any(|range| ranges.iter().any(|other| overlap(range, other))) {
            return error("Slot ranges in migrations overlap");
        }
        let [word, id, rest @ ..] = rest else { return Err(Reply::syntax_error()) };
        if !word.eq_ignore_ascii_case(b"NODE") {
            return Err(Reply::syntax_error());
        }
        orders.push((ranges, find_target(member, id)?));
        words = rest;
    }
    for (ranges, to) in orders {
        let name = NodeId::random(server.dice());
        let nodes = (member.id(), member.peers[to].id);
        let part = Part::Export { conn: ConnId(0), ends_ms: 0 };
        let job = Job::new(name, ranges, nodes, part, server.now().seconds());
        member.begin_export(job, to, server);
    }
    Ok(Reply::ok())
}

/// Parses the leading slot ranges of the arguments, and returns them with the remaining arguments.
fn read_ranges(mut words: &[Bytes]) -> Result<(Ranges, &[Bytes]), Reply> {
    let mut ranges: Ranges = Vec::new();
    while let [first, rest @ ..] = words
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
        words = rest;
    }
    if ranges.is_empty() { error("No slot ranges specified") } else { Ok((ranges, words)) }
}

fn overlap(one: &(Slot, Slot), other: &(Slot, Slot)) -> bool {
    one.0 <= other.1 && other.0 <= one.1
}

/// Checks that this node owns all the slots and is not already exporting any of them.
fn unless_moving(member: &Member, ranges: &[(Slot, Slot)]) -> Result<(), Reply> {
    let all =
        || Slot::all().filter(|slot| ranges.iter().any(|range| overlap(range, &(*slot, *slot))));
    let mut owner = None;
    for slot in all() {
        match (member.slots.owner(slot), owner) {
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
    match all().find(|&slot| member.jobs.operation_on(slot) == Some("export")) {
        Some(slot) => error(format!("I am already migrating slot {slot}.")),
        None => Ok(()),
    }
}

fn find_target(member: &Member, id: &[u8]) -> Result<PeerIdx, Reply> {
    let typed = String::from_utf8_lossy(id);
    if id.len() != ID_LEN {
        return error(format!("Invalid node name: {typed}"));
    }
    match NodeId::parse(id).and_then(|id| member.peers.find(id)) {
        None => error(format!("Unknown node name: {typed}")),
        Some(MYSELF) => error("Target node can not be this node."),
        Some(index) => Ok(index),
    }
}

fn cancel(member: &mut Member, _: ConnId, _: &[Bytes], server: &mut Server) -> Replied {
    let now_s = server.now().seconds();
    let exports = member.jobs.under_way().filter(|job| matches!(job.part, Part::Export { .. }));
    let cancelled = exports.map(|job| job.enter(State::Cancelled, now_s)).count();
    if cancelled == 0 { error("No migrations ongoing") } else { Ok(Reply::ok()) }
}

/// CLUSTER SYNCSLOTS, sent by the source: ESTABLISH announces the slots, CALL carries a command
/// that restores a key, and FAILOVER-GRANTED hands the slots over.
fn sync_slots(member: &mut Member, conn: ConnId, args: &[Bytes], server: &mut Server) -> Replied {
    match &args[2..] {
        [word, from, source, called, name, slots, ranges @ ..]
            if word.eq_ignore_ascii_case(b"ESTABLISH")
                && from.eq_ignore_ascii_case(b"SOURCE")
                && called.eq_ignore_ascii_case(b"NAME")
                && slots.eq_ignore_ascii_case(b"SLOTSRANGE") =>
        {
            unless_hindered(member)?;
            let ids = NodeId::parse(source).zip(NodeId::parse(name));
            let (source, name) = ids.ok_or_else(Reply::syntax_error)?;
            let (ranges, []) = read_ranges(ranges)? else { return Err(Reply::syntax_error()) };
            let part = Part::Import { from: conn, calls: Vec::new() };
            let nodes = (source, member.id());
            member.jobs.add(Job::new(name, ranges, nodes, part, server.now().seconds()));
        }
        [word, call @ ..] if word.eq_ignore_ascii_case(b"CALL") => {
            let job = member.jobs.import_on(conn);
            job.and_then(|job| job.keep(call)).ok_or_else(Reply::syntax_error)?;
        }
        [word] if word.eq_ignore_ascii_case(b"FAILOVER-GRANTED") => {
            member.take_slots(conn, server);
        }
        _ => return Err(Reply::syntax_error()),
    }
    Ok(Reply::ok())
}
