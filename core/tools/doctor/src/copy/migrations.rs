//! Infers slot migrations from MIGRATING and IMPORTING states, and provides keys to simulate them.

use std::collections::BTreeSet;

use hashslot_base::{Slot, SlotSet, slot_of_key};
use hashslot_diagnosis::evidence::MoveStage;

use super::layout::Layout;
use super::snapshot::slot_set;
use super::stale_owners::Successor;
use crate::paste::OpenSlot;

/// The maximum number of slot migrations that are simulated with keys, and that a repair finishes.
pub const MIGRATIONS_MAX: usize = 10;

/// The move of a slot between two running masters.
#[derive(Clone, Copy)]
pub struct Migration {
    pub slot: Slot,
    pub source: usize,
    pub target: usize,
    pub stage: MoveStage,
    /// Whether only the target is known to have the slot open, for no reason that the paste shows.
    pub is_one_sided: bool,
}

/// The simulated keys of an open slot. Most have migrated, which is the worst case for a repair.
pub struct SampleKeys {
    pub left: String,
    pub moved: [String; 2],
}

impl SampleKeys {
    pub fn of(slot: Slot) -> SampleKeys {
        let mut tags = (0_u32..).map(|number| number.to_string());
        let tag = tags.find(|tag| slot_of_key(tag.as_bytes()) == slot);
        let tag = tag.expect("each slot has a number");
        let key = |name| format!("{{{tag}}}:{name}");
        SampleKeys { left: key("left"), moved: [key("moved:1"), key("moved:2")] }
    }
}

/// All MIGRATING and IMPORTING states, each with the index of its node.
pub fn marks<'a>(layout: &'a Layout) -> impl Iterator<Item = (usize, &'a OpenSlot)> {
    let members = layout.members.iter().enumerate();
    members.flat_map(|(node, member)| member.row.open_slots.iter().map(move |open| (node, open)))
}

pub fn open_slots(layout: &Layout) -> SlotSet {
    marks(layout).map(|(_, open)| open.slot).collect()
}

pub fn owner(layout: &Layout, slot: Slot) -> Option<usize> {
    let mut nodes = layout.shape.nodes.iter();
    nodes.position(|node| node.slots.iter().any(|range| (range.first..=range.last).contains(&slot)))
}

/// The migration of `slot`, if only its source has finished it.
pub fn released(layout: &Layout, slot: Slot) -> Option<Migration> {
    of(layout, slot).filter(|open| open.stage == MoveStage::Released)
}

/// Infers the migration of `slot` from its MIGRATING and IMPORTING states; `None` if they are
/// ambiguous, or the source or target is down. A replica stands for its master.
pub fn of(layout: &Layout, slot: Slot) -> Option<Migration> {
    let master = |node: usize| layout.shape.nodes[node].master.unwrap_or(node);
    let owner = owner(layout, slot)?;
    let (mut sources, mut targets, mut named) = (BTreeSet::new(), BTreeSet::new(), None);
    for (node, open) in marks(layout).filter(|(_, open)| open.slot == slot) {
        let peer = open.peer.and_then(|id| layout.index_of(id));
        if open.is_importing {
            targets.insert(master(node));
            named = named.or(peer);
        } else {
            sources.insert(master(node));
            targets.extend(peer.map(master));
        }
    }
    let has_source_mark = !sources.is_empty();
    let only = |nodes: BTreeSet<usize>| nodes.first().copied().filter(|_| nodes.len() == 1);
    let target = only(targets)?;
    sources.extend(if owner == target { named.map(master) } else { Some(owner) });
    let source = only(sources).filter(|&source| source != target)?;
    let believed = layout.view_of(target).row(layout.row(source).id);
    let knows_owner = named.is_none_or(|named| named == source)
        && believed.is_some_and(|row| slot_set(&row.slots).contains(slot));
    let given = layout.view_of(source).row(layout.row(target).id);
    let is_released = layout.members[source].view.is_some()
        && given.is_some_and(|row| slot_set(&row.slots).contains(slot));
    let successor = named.and_then(|named| layout.successor_of(named));
    let stage = match knows_owner {
        _ if owner == target => MoveStage::Owned,
        true if is_released => MoveStage::Released,
        true => MoveStage::Importing,
        false if matches!(successor, Some(Successor::Guessed(_))) => MoveStage::OwnerGuessed,
        false => MoveStage::OwnerMissed,
    };
    let are_up = layout.members[source].is_up() && layout.members[target].is_up();
    let is_one_sided = stage == MoveStage::Importing && !has_source_mark;
    are_up.then_some(Migration { slot, source, target, stage, is_one_sided })
}
