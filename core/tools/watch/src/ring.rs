//! Slot maps as sorted ranges that cover all slots.

use std::collections::{BTreeSet, BinaryHeap};

use hashslot_base::{SLOT_COUNT, Slot, SlotRange};
use hashslot_view::SlotArc;

/// Gives each slot to the claim with the highest rank. A claim is a range, a rank and an owner.
pub fn resolve<R: Ord>(claims: impl Iterator<Item = (SlotRange, R, u16)>) -> Vec<SlotArc> {
    let claims: BTreeSet<_> = claims.collect();
    let edges = claims.iter().flat_map(|(range, ..)| [range.first.number(), end(range)]);
    let edges: BTreeSet<u16> = edges.chain([0, SLOT_COUNT]).collect();
    let slot = |number: u16| Slot::new(number.into()).expect("no edge is above the slot count");
    let mut claims = claims.into_iter().peekable();
    let (mut active, mut ring) = (BinaryHeap::new(), Vec::<SlotArc>::new());
    for (&first, &next) in edges.iter().zip(edges.iter().skip(1)) {
        while let Some((range, rank, owner)) = claims.next_if(|claim| claim.0.first == slot(first))
        {
            active.push((rank, owner, end(&range)));
        }
        while active.peek().is_some_and(|&(_, _, end)| end <= first) {
            active.pop();
        }
        let (owner, last) = (active.peek().map(|&(_, owner, _)| owner), slot(next - 1));
        match ring.last_mut() {
            Some(arc) if arc.owner == owner => arc.slots.last = last,
            _ => ring.push(SlotArc { slots: SlotRange { first: slot(first), last }, owner }),
        }
    }
    ring
}

/// The parts of `other` that have another owner in `base`, each with that owner.
pub fn differences(base: &[SlotArc], other: &[SlotArc]) -> Vec<(SlotArc, Option<u16>)> {
    let mut found = Vec::new();
    for arc in other {
        let rest = &base[base.partition_point(|known| known.slots.last < arc.slots.first)..];
        let overlapping = rest.iter().take_while(|known| known.slots.first <= arc.slots.last);
        for known in overlapping.filter(|known| known.owner != arc.owner) {
            let first = known.slots.first.max(arc.slots.first);
            let last = known.slots.last.min(arc.slots.last);
            found.push((SlotArc { slots: SlotRange { first, last }, ..*arc }, known.owner));
        }
    }
    found
}

/// The first slot of the node `port`.
pub fn first_slot(ring: &[SlotArc], port: u16) -> Option<Slot> {
    ring.iter().find(|arc| arc.owner == Some(port)).map(|arc| arc.slots.first)
}

fn end(range: &SlotRange) -> u16 {
    range.last.number() + 1
}
