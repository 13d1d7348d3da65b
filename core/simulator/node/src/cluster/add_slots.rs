//! CLUSTER ADDSLOTS, DELSLOTS, their RANGE variants, and FLUSHSLOTS.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand, checkSlotAssignmentsOrReply,
//! clusterUpdateSlots`): a list of slots is parsed completely before any is validated, while ranges
//! are parsed and validated one at a time; all slots are validated before any changes. An added
//! slot must be unassigned, a deleted one must be assigned (to any node), and none may be given
//! twice. Either way its importing state is cleared. Neither keys in the slot nor the node's role
//! are checked; only FLUSHSLOTS, which unassigns all of this node's slots, requires an empty
//! keyspace.
//!
//! A deletion is not announced: other nodes see that the owner no longer claims the slot, keep it
//! bound to that owner, and let any other node claim it.

use bytes::Bytes;
use hashslot_base::{ConnId, Slot, SlotSet};
use hashslot_store::{Reply, Spec};

use super::Cluster;
use super::commands::{CommandResult, Subcommand, parse_slot, spec};
use super::peers::MYSELF;
use crate::io::fact::Fact;
use crate::server::Server;

pub(super) static SUBCOMMANDS: &[Subcommand] = &[
    Subcommand {
        spec: spec(
            "cluster|addslots",
            -3,
            "slot [slot ...]",
            "Assign unassigned slots to this node.",
        ),
        run: |cluster, _, args, server| {
            cluster.change_slots(Change::Add, parse_slot_list(args), server)
        },
    },
    Subcommand {
        spec: range_spec("cluster|addslotsrange", "Assign unassigned slot ranges to this node."),
        run: |cluster, _, args, server| {
            cluster.change_slots(Change::Add, parse_slot_ranges(args), server)
        },
    },
    Subcommand {
        spec: spec(
            "cluster|delslots",
            -3,
            "slot [slot ...]",
            "Mark slots as unassigned on this node.",
        ),
        run: |cluster, _, args, server| {
            cluster.change_slots(Change::Delete, parse_slot_list(args), server)
        },
    },
    Subcommand {
        spec: range_spec("cluster|delslotsrange", "Mark slot ranges as unassigned on this node."),
        run: |cluster, _, args, server| {
            cluster.change_slots(Change::Delete, parse_slot_ranges(args), server)
        },
    },
    Subcommand {
        spec: spec("cluster|flushslots", 2, "", "Unassign all slots of this node."),
        run: flush_slots,
    },
];

const fn range_spec(name: &'static str, summary: &'static str) -> Spec {
    spec(name, -4, "start-slot end-slot [start-slot end-slot ...]", summary).since("7.0.0")
}

/// Whether a command assigns or unassigns its slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Add,
    Delete,
}

/// Slots that are parsed together and validated before the next batch, or their parse error.
type SlotBatch = Result<Vec<Slot>, Reply>;

/// Parses the arguments of ADDSLOTS or DELSLOTS as a single batch.
fn parse_slot_list(args: &[Bytes]) -> Vec<SlotBatch> {
    vec![args[2..].iter().map(|arg| parse_slot(arg)).collect()]
}

/// Parses the arguments of ADDSLOTSRANGE or DELSLOTSRANGE, one batch per range.
fn parse_slot_ranges(args: &[Bytes]) -> Vec<SlotBatch> {
    if args.len() % 2 == 1 {
        let name = String::from_utf8_lossy(&args[1]).to_ascii_lowercase();
        let error = format!("ERR wrong number of arguments for 'cluster|{name}' command");
        return vec![Err(Reply::error(error))];
    }
    args[2..].as_chunks().0.iter().map(|[first, last]| parse_range(first, last)).collect()
}

fn parse_range(first: &Bytes, last: &Bytes) -> SlotBatch {
    let (first, last) = (parse_slot(first)?, parse_slot(last)?);
    if first > last {
        return Err(Reply::error(format!(
            "ERR start slot number {first} is greater than end slot number {last}"
        )));
    }
    Ok(Slot::all().skip(first.index()).take(last.index() - first.index() + 1).collect())
}

fn flush_slots(
    cluster: &mut Cluster,
    _: ConnId,
    _: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    if !server.keyspace().is_empty() {
        return Err(Reply::error("ERR DB must be empty to perform CLUSTER FLUSHSLOTS."));
    }
    let slots = cluster.peers.cold(MYSELF).slots().clone();
    cluster.slots.free_all_of(&mut cluster.peers, MYSELF);
    cluster.slots_changed(Change::Delete, &slots, server);
    Ok(Reply::ok())
}

impl Cluster {
    /// Assigns the slots to this node, or unassigns them; all or none.
    fn change_slots(
        &mut self,
        change: Change,
        groups: Vec<SlotBatch>,
        server: &mut Server,
    ) -> CommandResult {
        let named = self.check_slots(change, groups)?;
        for slot in named.iter() {
            self.open.importing.remove(&slot);
            match change {
                Change::Add => self.slots.bind(&mut self.peers, slot, MYSELF),
                Change::Delete => self.slots.free(&mut self.peers, slot),
            }
        }
        self.slots_changed(change, &named, server);
        Ok(Reply::ok())
    }

    /// Validates all slots and returns them as a set (`checkSlotAssignmentsOrReply`).
    fn check_slots(&self, change: Change, groups: Vec<SlotBatch>) -> Result<SlotSet, Reply> {
        let mut named = SlotSet::default();
        for group in groups {
            for slot in group? {
                self.check_slot(change, slot)?;
                if !named.insert(slot) {
                    return Err(Reply::error(format!("ERR Slot {slot} specified multiple times")));
                }
            }
        }
        Ok(named)
    }

    fn check_slot(&self, change: Change, slot: Slot) -> Result<(), Reply> {
        let why = match (change, self.slots.owner(slot)) {
            (Change::Add, Some(_)) => "already busy",
            (Change::Delete, None) => "already unassigned",
            (Change::Add, None) | (Change::Delete, Some(_)) => return Ok(()),
        };
        Err(Reply::error(format!("ERR Slot {slot} is {why}")))
    }

    fn slots_changed(&mut self, change: Change, slots: &SlotSet, server: &mut Server) {
        if let Some(first) = slots.iter().next() {
            let count = slots.len();
            server.out().note(match change {
                Change::Add => Fact::SlotsAssigned { count, first },
                Change::Delete => Fact::SlotsFreed { count, first },
            });
        }
        self.todo.update_state_and_save();
    }
}
