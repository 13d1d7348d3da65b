//! Detection of lost writes: acknowledged writes that can no longer survive.
//!
//! A write that the slot's owner lacks is not always lost: during a migration the key may be at the
//! target already, and after a master restarts empty its replicas still have it. A client may also
//! have deleted the key. So a write is lost when the last copy at an owner candidate disappears, or
//! its node stops being a candidate. Each trigger identifies the node whose copy is endangered, and
//! only that node's writes are looked up at the others. Writes that the owner lacks but another
//! candidate holds are *at risk*, and are rechecked at every later trigger.

use hashslot_base::{ActorId, Slot};

use super::hazard::{Hazard, HazardContext, HazardDetector, HazardTrigger, WriteLossCause};
use super::ledger::{Ledger, key_number};
use crate::World;
use crate::checker::slot_owner_candidates::{ClusterClaims, NodeClaims};
use crate::client::KeyNumber;

/// Returns the writes newly lost at this trigger, in key order.
pub(super) fn lost_writes(detector: &mut HazardDetector, ctx: &HazardContext) -> Vec<Hazard> {
    let HazardContext { members, ledger, .. } = ctx;
    let (how, suspects) = match &ctx.moment {
        HazardTrigger::BothServe { .. }
        | HazardTrigger::Answered { .. }
        | HazardTrigger::ReadBehind { .. }
        | HazardTrigger::LockedAgain { .. } => {
            return Vec::new();
        }
        HazardTrigger::Acknowledged { key, by, .. } => {
            let slot = ledger.get(*key).map(|acked| acked.slot);
            let is_owner =
                slot.and_then(|slot| members.owner(slot)).is_none_or(|at| at.addr == *by);
            if is_owner {
                return Vec::new();
            }
            return detector
                .check_write(*key, WriteLossCause::OutdatedMaster, ctx)
                .into_iter()
                .collect();
        }
        HazardTrigger::Promoted(actor) => {
            let past = members.predecessor(*actor);
            (WriteLossCause::Promotion, past.map_or_else(Vec::new, |past| kept(past, ledger)))
        }
        HazardTrigger::Restarted { had } => (WriteLossCause::Restart, had.clone()),
        HazardTrigger::Resynced => (WriteLossCause::FullSync, Vec::new()),
        HazardTrigger::Dropped => (WriteLossCause::Given, Vec::new()),
        HazardTrigger::Given { slot, by } => {
            (WriteLossCause::Given, detector.on_slot_assigned(*slot, *by, members, ledger))
        }
    };
    let mut keys: Vec<KeyNumber> =
        suspects.into_iter().chain(detector.at_risk.iter().copied()).collect();
    keys.sort();
    keys.dedup();
    keys.into_iter().filter_map(|key| detector.check_write(key, how, ctx)).collect()
}

impl HazardDetector {
    /// Classifies a key's newest write as safe, at risk or lost. Returns a hazard only if it is
    /// newly lost.
    fn check_write(
        &mut self,
        key: KeyNumber,
        how: WriteLossCause,
        ctx: &HazardContext,
    ) -> Option<Hazard> {
        let HazardContext { members, ledger, .. } = ctx;
        let acked = ledger.get(key)?;
        if self.is_lost(key, acked.value) {
            return None;
        }
        let has_it = |member: &NodeClaims| member.value(key) >= Some(acked.value);
        let owner = members.owner(acked.slot);
        if owner.is_some_and(has_it) {
            self.at_risk.remove(&key);
            return None;
        }
        let mut candidates =
            members.0.iter().filter(|member| members.is_candidate(member, acked.slot));
        let Some(owner) = owner.filter(|_| !candidates.any(has_it)) else {
            self.at_risk.insert(key);
            return None;
        };
        self.at_risk.remove(&key);
        Some(Hazard::WriteLost {
            key,
            value: acked.value,
            acknowledged_by: acked.by,
            acknowledged_at: acked.at,
            found: owner.value(key),
            owner: owner.id,
            how,
        })
    }

    /// Returns the acknowledged writes that the slot's previous owner holds. A losing claim is
    /// dropped only when its node learns of the better one, so if `by` is that node, they are
    /// marked at risk instead.
    fn on_slot_assigned(
        &mut self,
        slot: Slot,
        by: ActorId,
        members: &ClusterClaims,
        ledger: &Ledger,
    ) -> Vec<KeyNumber> {
        let Some(past) = members.past_owner(slot) else { return Vec::new() };
        let names = past.keyspace.keys_in_slot(slot, u64::MAX);
        let keys = names.iter().filter_map(|name| key_number(name));
        let kept = keys.filter(|&key| is_kept(past, key, ledger)).collect();
        if past.actor == by {
            self.at_risk.extend(kept);
            return Vec::new();
        }
        kept
    }
}

/// Returns the acknowledged writes that a master holds as an owner candidate, before its process is
/// replaced.
pub(super) fn writes_at(actor: ActorId, world: &World) -> Vec<KeyNumber> {
    let Some((_, workload)) = world.workload() else { return Vec::new() };
    let (members, ledger) = (world.claims(), workload.ledger());
    let Some(node) = members.find(actor).filter(|node| node.is_master) else { return Vec::new() };
    let counts = |key: &KeyNumber| {
        ledger.get(*key).is_some_and(|acked| members.is_candidate(node, acked.slot))
    };
    kept(node, ledger).into_iter().filter(counts).collect()
}

/// Returns the keys whose newest acknowledged write the node holds.
fn kept(node: &NodeClaims, ledger: &Ledger) -> Vec<KeyNumber> {
    let keys = ledger.iter().map(|(key, _)| key);
    keys.filter(|&key| is_kept(node, key, ledger)).collect()
}

fn is_kept(node: &NodeClaims, key: KeyNumber, ledger: &Ledger) -> bool {
    ledger.get(key).is_some_and(|acked| node.value(key) >= Some(acked.value))
}
