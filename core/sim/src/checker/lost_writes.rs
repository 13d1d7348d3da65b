//! Detection of lost writes: acknowledged writes that can no longer survive.
//!
//! A write that the slot's owner lacks is not always lost: during a migration the key may be at the
//! target already, and after a master restarts empty its replicas still have it. A client may also
//! have deleted the key. So a write is lost when the last copy at an owner candidate disappears, or
//! its node stops being a candidate. Each trigger identifies the node whose copy is endangered, and
//! only that node's writes are looked up at the others. Writes that the owner lacks but another
//! candidate holds are *at risk*, and are rechecked at every later trigger.

use hashslot_base::{ActorId, Slot};

use super::hazard::{Hazard, Hazards, LostHow, Moment, Scene};
use super::ledger::{Ledger, key_number};
use crate::World;
use crate::checker::slot_owner_candidates::{Member, Members};
use crate::client::KeyNumber;

/// Returns the writes newly lost at this trigger, in key order.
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
    /// Classifies a key's newest write as safe, at risk or lost. Returns a hazard only if it is
    /// newly lost.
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

    /// Returns the acknowledged writes that the slot's previous owner holds. A losing claim is
    /// dropped only when its node learns of the better one, so if `by` is that node, they are
    /// marked at risk instead.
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

/// Returns the acknowledged writes that a master holds as an owner candidate, before its process is
/// replaced.
pub(super) fn writes_at(actor: ActorId, world: &World) -> Vec<KeyNumber> {
    let Some((_, workload)) = world.workload() else { return Vec::new() };
    let (members, ledger) = (world.members(), workload.ledger());
    let Some(node) = members.find(actor).filter(|node| node.is_master) else { return Vec::new() };
    let counts = |key: &KeyNumber| {
        ledger.get(*key).is_some_and(|promise| members.is_heir(node, promise.slot))
    };
    kept(node, ledger).into_iter().filter(counts).collect()
}

/// Returns the keys whose newest acknowledged write the node holds.
fn kept(node: &Member, ledger: &Ledger) -> Vec<KeyNumber> {
    let keys = ledger.iter().map(|(key, _)| key);
    keys.filter(|&key| is_kept(node, key, ledger)).collect()
}

fn is_kept(node: &Member, key: KeyNumber, ledger: &Ledger) -> bool {
    ledger.get(key).is_some_and(|promise| node.value(key) >= Some(promise.value))
}
