//! Lost writes: promises that nobody can keep any more.
//!
//! The problem: a write that the owner of its slot does not have is not always lost. While a slot
//! moves, its keys are at the new owner already; when a master starts again empty, its replicas
//! still have them. And a key may be gone because a client deleted it. The idea: a write is lost at
//! the moment in which the last copy that counts (`world::heirs`) goes away or counts no
//! longer. So each moment names the node whose copy is in danger, and only what that node had is
//! looked for at the others. Writes that the owner does not have, but another heir does, are
//! *adrift*: each later moment looks at them again.

use super::hazard::{Hazard, Hazards, LostHow, Moment, Scene};
use super::ledger::{Ledger, key_number};
use crate::words::{ActorId, Slot};
use crate::world::World;
use crate::world::client::KeyNumber;
use crate::world::heirs::{Member, Members};

/// The writes that are lost since this moment, by key.
pub(super) fn lost_writes(known: &mut Hazards, scene: &Scene) -> Vec<Hazard> {
    let Scene { members, ledger, .. } = scene;
    let (how, suspects) = match &scene.moment {
        Moment::BothServe { .. }
        | Moment::Answered { .. }
        | Moment::ReadBehind { .. }
        | Moment::LockedAgain { .. } => {
            return Vec::new();
        }
        Moment::Acknowledged { key, by, .. } => {
            let slot = ledger.get(*key).map(|promise| promise.slot);
            let is_owner =
                slot.and_then(|slot| members.owner(slot)).is_none_or(|at| at.addr == *by);
            if is_owner {
                return Vec::new();
            }
            return known.judge(*key, LostHow::OutdatedMaster, scene).into_iter().collect();
        }
        Moment::Promoted(actor) => {
            let past = members.predecessor(*actor);
            (LostHow::Promotion, past.map_or_else(Vec::new, |past| kept(past, ledger)))
        }
        Moment::Restarted { had } => (LostHow::Restart, had.clone()),
        Moment::Resynced => (LostHow::FullSync, Vec::new()),
        Moment::Dropped => (LostHow::Given, Vec::new()),
        Moment::Given { slot, by } => (LostHow::Given, known.give(*slot, *by, members, ledger)),
    };
    let mut keys: Vec<KeyNumber> =
        suspects.into_iter().chain(known.adrift.iter().copied()).collect();
    keys.sort();
    keys.dedup();
    keys.into_iter().filter_map(|key| known.judge(key, how, scene)).collect()
}

impl Hazards {
    /// What becomes of the newest write of a key that the owner of its slot may not have.
    fn judge(&mut self, key: KeyNumber, how: LostHow, scene: &Scene) -> Option<Hazard> {
        let Scene { members, ledger, .. } = scene;
        let promise = ledger.get(key)?;
        if self.is_lost(key, promise.value) {
            return None;
        }
        let has_it = |member: &Member| member.value(key) >= Some(promise.value);
        let owner = members.owner(promise.slot);
        if owner.is_some_and(has_it) {
            self.adrift.remove(&key);
            return None;
        }
        let mut heirs = members.0.iter().filter(|member| members.is_heir(member, promise.slot));
        let Some(owner) = owner.filter(|_| !heirs.any(has_it)) else {
            self.adrift.insert(key);
            return None;
        };
        self.adrift.remove(&key);
        Some(Hazard::WriteLost {
            key,
            value: promise.value,
            acknowledged_by: promise.by,
            acknowledged_at: promise.at,
            found: owner.value(key),
            owner: owner.id,
            how,
        })
    }

    /// The writes of a slot that its past owner had. A claim that does not win is given up only
    /// when its node hears of the better one: what it had is adrift until then.
    fn give(
        &mut self,
        slot: Slot,
        by: ActorId,
        members: &Members,
        ledger: &Ledger,
    ) -> Vec<KeyNumber> {
        let Some(past) = members.past_owner(slot) else { return Vec::new() };
        let names = past.keyspace.keys_in_slot(slot, u64::MAX);
        let keys = names.iter().filter_map(|name| key_number(name));
        let kept = keys.filter(|&key| is_kept(past, key, ledger)).collect();
        if past.actor == by {
            self.adrift.extend(kept);
            return Vec::new();
        }
        kept
    }
}

/// The writes that a node has and that count: its process is about to be replaced.
pub(super) fn writes_at(actor: ActorId, world: &World) -> Vec<KeyNumber> {
    let Some((_, workload)) = world.workload() else { return Vec::new() };
    let (members, ledger) = (world.members(), workload.ledger());
    let Some(node) = members.find(actor).filter(|node| node.is_master) else { return Vec::new() };
    let counts = |key: &KeyNumber| {
        ledger.get(*key).is_some_and(|promise| members.is_heir(node, promise.slot))
    };
    kept(node, ledger).into_iter().filter(counts).collect()
}

/// The keys whose newest write a node has.
fn kept(node: &Member, ledger: &Ledger) -> Vec<KeyNumber> {
    let keys = ledger.iter().map(|(key, _)| key);
    keys.filter(|&key| is_kept(node, key, ledger)).collect()
}

fn is_kept(node: &Member, key: KeyNumber, ledger: &Ledger) -> bool {
    ledger.get(key).is_some_and(|promise| node.value(key) >= Some(promise.value))
}
