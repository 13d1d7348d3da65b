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

use super::Member;
use super::commands::{MemberRow, Replied, parse_slot, spec};
use super::peers::MYSELF;
use crate::io::fact::Fact;
use crate::server::Server;

pub(super) static ROWS: &[MemberRow] = &[
    MemberRow {
        spec: spec("cluster|addslots", -3, "slot [slot ...]", "Take slots that nobody owns."),
        run: |member, _, args, server| member.change_slots(Change::Add, listed(args), server),
    },
    MemberRow {
        spec: of_ranges("cluster|addslotsrange", "Take ranges of slots that nobody owns."),
        run: |member, _, args, server| member.change_slots(Change::Add, ranged(args), server),
    },
    MemberRow {
        spec: spec("cluster|delslots", -3, "slot [slot ...]", "Forget who owns slots."),
        run: |member, _, args, server| member.change_slots(Change::Delete, listed(args), server),
    },
    MemberRow {
        spec: of_ranges("cluster|delslotsrange", "Forget who owns ranges of slots."),
        run: |member, _, args, server| member.change_slots(Change::Delete, ranged(args), server),
    },
    MemberRow {
        spec: spec("cluster|flushslots", 2, "", "Let go of all slots of this node."),
        run: flush_slots,
    },
];

const fn of_ranges(name: &'static str, summary: &'static str) -> Spec {
    spec(name, -4, "start-slot end-slot [start-slot end-slot ...]", summary).since("7.0.0")
}

/// Whether a command assigns or unassigns its slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Add,
    Delete,
}

/// Slots that are parsed together and validated before the next batch, or their parse error.
type Group = Result<Vec<Slot>, Reply>;

/// Parses the arguments of ADDSLOTS or DELSLOTS as a single batch.
fn listed(args: &[Bytes]) -> Vec<Group> {
    vec![args[2..].iter().map(|arg| parse_slot(arg)).collect()]
}

/// Parses the arguments of ADDSLOTSRANGE or DELSLOTSRANGE, one batch per range.
fn ranged(args: &[Bytes]) -> Vec<Group> {
    if args.len() % 2 == 1 {
        let name = String::from_utf8_lossy(&args[1]).to_ascii_lowercase();
        let error = format!("ERR wrong number of arguments for 'cluster|{name}' command");
        return vec![Err(Reply::error(error))];
    }
    args[2..].chunks_exact(2).map(|pair| range(&pair[0], &pair[1])).collect()
}

fn range(first: &Bytes, last: &Bytes) -> Group {
    let (first, last) = (parse_slot(first)?, parse_slot(last)?);
    if first > last {
        return Err(Reply::error(format!(
            "ERR start slot number {first} is greater than end slot number {last}"
        )));
    }
    Ok(Slot::all().skip(first.index()).take(last.index() - first.index() + 1).collect())
}

fn flush_slots(member: &mut Member, _: ConnId, _: &[Bytes], server: &mut Server) -> Replied {
    if !server.keyspace().is_empty() {
        return Err(Reply::error("ERR DB must be empty to perform CLUSTER FLUSHSLOTS."));
    }
    let slots = member.peers.cold(MYSELF).slots().clone();
    member.slots.free_all_of(&mut member.peers, MYSELF);
    member.slots_changed(Change::Delete, &slots, server);
    Ok(Reply::ok())
}

impl Member {
    /// Assigns the slots to this node, or unassigns them; all or none.
    fn change_slots(&mut self, change: Change, groups: Vec<Group>, server: &mut Server) -> Replied {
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
    fn check_slots(&self, change: Change, groups: Vec<Group>) -> Result<SlotSet, Reply> {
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
