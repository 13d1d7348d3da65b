//! The slot map: slot owners, nodes whose view differs, and key counts.

use hashslot_base::{NodeId, Slot, SlotRange};
use hashslot_node::Open;
use hashslot_sim::World;
use hashslot_sim::actor::Server;
use serde::{Deserialize, Serialize};

use crate::stage::{Ports, ProcessStatus, SlotArc, Stage, process_status};

/// The ownership of all slots, overall and in each node's view.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SlotMap {
    /// The slot ranges and their owners, as on the stage.
    pub ring: Vec<SlotArc>,
    /// The port of each node whose own slot map differs from `ring`, with the ranges that differ.
    pub otherwise: Vec<(u16, Vec<SlotArc>)>,
    /// Each non-empty slot, with the number of keys that its owning master stores in it.
    pub keys: Vec<(Slot, u64)>,
    /// The migrating and importing slots, as `(node port, slot, state with the peer's port)`.
    pub open: Vec<(u16, Slot, Open<Option<u16>>)>,
}

/// Builds the slot map for `stage`.
pub fn slot_map(world: &World, stage: &Stage) -> SlotMap {
    let ports = Ports::of(world);
    let mut otherwise: Vec<(u16, Vec<SlotArc>)> = world
        .servers()
        .filter(|(_, _, server)| process_status(server) != ProcessStatus::Gone)
        .map(|(_, port, server)| (port.number(), differing(server, &stage.ring, &ports)))
        .filter(|(_, runs)| !runs.is_empty())
        .collect();
    otherwise.sort_by_key(|&(port, _)| port);
    let mut keys: Vec<(Slot, u64)> = world
        .servers()
        .flat_map(|(_, port, server)| keys_of(server, port.number(), stage))
        .collect();
    keys.sort();
    SlotMap { ring: stage.ring.clone(), otherwise, keys, open: open_slots(world, &ports) }
}

/// Returns the migrating and importing slots of all nodes whose process exists.
fn open_slots(world: &World, ports: &Ports) -> Vec<(u16, Slot, Open<Option<u16>>)> {
    let alive =
        world.servers().filter(|(_, _, server)| process_status(server) != ProcessStatus::Gone);
    let mut open: Vec<_> = alive
        .flat_map(|(_, port, server)| {
            let named = |open: Open<NodeId>| open.map(|id| ports.get(id));
            server.node.open_slots().map(move |(slot, open)| (port.number(), slot, named(open)))
        })
        .collect();
    open.sort_by_key(|&(port, slot, _)| (port, slot));
    open
}

/// Returns the key count of each non-empty slot that the node owns on `stage`.
fn keys_of(server: &Server, port: u16, stage: &Stage) -> Vec<(Slot, u64)> {
    let owns = |slot: &Slot| owner_in(&stage.ring, *slot) == Some(port);
    let keyspace = server.node.keyspace();
    keyspace.used_slots().filter(owns).map(|slot| (slot, keyspace.count_in_slot(slot))).collect()
}

/// Returns the port of the owner of `slot` in `ring`, if it has one.
pub fn owner_in(ring: &[SlotArc], slot: Slot) -> Option<u16> {
    let run = ring.partition_point(|arc| arc.slots.last < slot);
    ring.get(run).and_then(|arc| arc.owner)
}

/// Returns the ranges for which a node's slot map differs from `ring`.
fn differing(server: &Server, ring: &[SlotArc], ports: &Ports) -> Vec<SlotArc> {
    let mut runs: Vec<SlotArc> = Vec::new();
    for arc in ring {
        for number in arc.slots.first.number()..=arc.slots.last.number() {
            let Some(slot) = Slot::new(u64::from(number)) else { continue };
            let owner = server.node.owner_of(slot).and_then(|id| ports.get(id));
            if owner == arc.owner {
                continue;
            }
            match runs.last_mut() {
                Some(run) if run.owner == owner && run.slots.last.number() + 1 == number => {
                    run.slots.last = slot;
                }
                _ => runs.push(SlotArc { slots: SlotRange { first: slot, last: slot }, owner }),
            }
        }
    }
    runs
}
