//! CLUSTER MIGRATION IMPORT, STATUS and CANCEL.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId, Slot, SlotSet};
use hashslot_store::Reply;

use super::source::sync_slots;
use super::task::{Operation, State, Task};
use crate::cluster::Cluster;
use crate::cluster::commands::{CommandResult, Subcommand, parse_slot, spec};
use crate::cluster::peers::{MYSELF, PeerIdx};
use crate::server::Server;

pub(in crate::cluster) const SUBCOMMANDS: &[Subcommand] = &[
    Subcommand {
        spec: spec(
            "cluster|migration",
            -4,
            "IMPORT start-slot end-slot [start-slot end-slot ...] | STATUS ALL | STATUS ID task-id \
             | CANCEL ALL | CANCEL ID task-id",
            "Start, cancel or inspect an atomic slot import.",
        )
        .since("8.4.0"),
        run: migration,
    },
    Subcommand {
        spec: spec("cluster|syncslots", -3, "", "Internal: coordinate a slot migration.")
            .tips(&["nondeterministic_output"])
            .since("8.4.0"),
        run: sync_slots,
    },
];

pub(super) fn error<T>(text: impl AsRef<str>) -> Result<T, Reply> {
    Err(Reply::error(format!("ERR {}", text.as_ref())))
}

fn wrong_arity<T>() -> Result<T, Reply> {
    error("wrong number of arguments for 'cluster|migration' command")
}

fn migration(
    cluster: &mut Cluster,
    _: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    match &args[2].to_ascii_uppercase()[..] {
        b"IMPORT" => import(cluster, parse_slots(&args[3..])?, server),
        b"STATUS" => {
            let id = parse_selection(&args[3..])?;
            let tasks = cluster.migration_tasks.all().filter(|task| is_selected(task, id));
            let len_max = if id.is_some() { 1 } else { usize::MAX };
            Ok(Reply::Array(tasks.take(len_max).map(Task::reply).collect()))
        }
        b"CANCEL" => {
            let id = parse_selection(&args[3..])?;
            let current = cluster.migration_tasks.current.as_ref();
            let is_meant = current.is_some_and(|task| is_selected(task, id));
            if is_meant {
                cluster.cancel_task("user request", server);
            }
            Ok(Reply::Integer(is_meant.into()))
        }
        _ => error("unknown argument"),
    }
}

/// Parses `ID task-id`, or `ALL` as `None`.
fn parse_selection(words: &[Bytes]) -> Result<Option<&Bytes>, Reply> {
    match (&words[0].to_ascii_uppercase()[..], &words[1..]) {
        (b"ALL", []) => Ok(None),
        (b"ID", [id]) => Ok(Some(id)),
        (b"ALL" | b"ID", _) => wrong_arity(),
        _ => error("unknown argument"),
    }
}

fn is_selected(task: &Task, id: Option<&Bytes>) -> bool {
    id.is_none_or(|id| *id == task.id.to_string())
}

/// Parses pairs of a first and a last slot.
pub(super) fn parse_slots(words: &[Bytes]) -> Result<SlotSet, Reply> {
    if words.is_empty() || words.len() % 2 == 1 {
        return wrong_arity();
    }
    let bounds: Vec<Slot> = words.iter().map(|word| parse_slot(word)).collect::<Result<_, _>>()?;
    let mut slots = SlotSet::default();
    for &[first, last] in bounds.as_chunks().0 {
        if first > last {
            return error(format!(
                "start slot number {first} is greater than end slot number {last}"
            ));
        }
        let mut range = (first.number()..=last.number()).filter_map(|it| Slot::new(it.into()));
        if let Some(slot) = range.find(|&slot| !slots.insert(slot)) {
            return error(format!("Slot {slot} specified multiple times"));
        }
    }
    Ok(slots)
}

fn import(cluster: &mut Cluster, slots: SlotSet, server: &mut Server) -> CommandResult {
    let owner = find_owner(cluster, &slots)?;
    if owner == MYSELF {
        return error("this node is already the owner of the slot range");
    }
    if cluster.migration_tasks.current.as_ref().is_some_and(|task| task.state != State::Failed) {
        return error("another ASM task is already in progress");
    }
    cluster.cancel_task("new import requested", server);
    let (id, nodes) = (NodeId::random(server.rng()), (cluster.peers[owner].id, cluster.id()));
    let task = Task::new(id, slots, nodes, Operation::Import, server.now_ms());
    cluster.migration_tasks.current = Some(task);
    cluster.connect_to_source(server);
    Ok(Reply::bulk(id.to_string()))
}

/// Checks that this node can take part in a migration of the slots, and returns their one owner.
pub(super) fn find_owner(cluster: &Cluster, slots: &SlotSet) -> Result<PeerIdx, Reply> {
    if !cluster.is_master() {
        return error("slot migration not allowed on replica.");
    }
    if !cluster.open.importing.is_empty() || !cluster.open.migrating.is_empty() {
        return error("all slot states must be STABLE to start a slot migration task.");
    }
    let current = cluster.migration_tasks.current.as_ref();
    if let Some(task) = current.filter(|task| task.operation == Operation::Import) {
        let common = slots.common_with(&task.slots).iter().next();
        let mut ranges = slots.ranges().into_iter();
        if let Some(range) = common.and_then(|slot| ranges.find(|range| slot <= range.last)) {
            let (first, last) = (range.first, range.last);
            return error(format!("overlapping import exists for slot range: {first}-{last}"));
        }
    }
    let mut found = None;
    for slot in slots.iter() {
        match cluster.slots.owner(slot) {
            None => return error(format!("slot has no owner: {slot}")),
            owner if found.is_some() && owner != found => {
                return error("slots belong to different source nodes");
            }
            owner => found = owner,
        }
    }
    Ok(found.expect("a range has a slot"))
}
