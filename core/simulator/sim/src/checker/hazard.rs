//! Hazards: anomalies that Redis Cluster permits and that the lessons teach.
//!
//! Replication is asynchronous and an election does not involve the old master, so a client's
//! expectations can be violated although every node follows the protocol. This is not a simulator
//! bug, and no node can detect it. The world sees all nodes and the workload's ledger, so it
//! detects each hazard as it occurs and records it as an event.
//!
//! The underlying rules (Redis 7.0): a master replies before its replicas have the write
//! (`networking.c: afterCommand, replicationFeedSlaves`); of two masters that claim a slot the
//! greater config epoch wins, and the other keeps serving until it learns of that or loses the
//! majority for the node timeout (`cluster.c: clusterUpdateState`); a master that restarts empty is
//! replicated by its replicas (`replication.c`).

use bytes::Bytes;
use hashslot_base::{ActorId, NodeId, Slot, SlotSet, Time};
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

use super::lost_writes::lost_writes;
use crate::checker::ledger::Ledger;
use crate::checker::slot_owner_candidates::ClusterClaims;
use crate::client::{Endpoint, KeyNumber};

/// The definition of a hazard: its name, description and detector.
pub struct HazardSpec {
    /// The hazard's identifier, such as `write-lost`.
    pub name: &'static str,
    /// A one-sentence description for users.
    pub sentence: &'static str,
    check: fn(&mut HazardDetector, &HazardContext) -> Vec<Hazard>,
}

/// The definitions of all hazards.
pub const HAZARDS: &[HazardSpec] = &[
    HazardSpec {
        name: "write-lost",
        sentence: "A write was acknowledged, and no node that may own its slot has it.",
        check: lost_writes,
    },
    HazardSpec {
        name: "two-masters",
        sentence: "Two masters serve the same slot at the same time.",
        check: two_masters,
    },
    HazardSpec {
        name: "stale-read",
        sentence: "A read was answered with an older value than one that was acknowledged before.",
        check: stale_read,
    },
    HazardSpec {
        name: "lock-held-twice",
        sentence: "Two programs were told that they have the same lock.",
        check: lock_held_twice,
    },
];

/// An occurrence of a hazard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Hazard {
    /// An acknowledged write is no longer held by any node that may own its slot.
    WriteLost {
        key: KeyNumber,
        value: u64,
        acknowledged_by: Endpoint,
        acknowledged_at: Time,
        /// The value that the slot's owner has instead.
        found: Option<u64>,
        owner: NodeId,
        how: WriteLossCause,
    },
    /// Two masters serve the same `count` slots, of which `slot` is the lowest; `outdated` has not
    /// learned of the greater epoch of `owner`.
    TwoMasters { slot: Slot, count: u16, outdated: NodeId, owner: NodeId },
    /// A workload read returned an older value than one acknowledged before it.
    StaleRead { by: Endpoint, key: KeyNumber, value: Option<u64>, acknowledged: u64 },
    /// A replica returned a value that its master has already replaced.
    StaleReplica { by: Endpoint, key: Box<str> },
    /// Two clients hold the same lock; each is identified by the value it stored.
    LockHeldTwice { key: Box<str>, first: Box<str>, second: Box<str> },
}

/// The cause of a lost write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteLossCause {
    /// The promoted replica had not received the write.
    Promotion,
    /// A full resync overwrote the last copy.
    FullSync,
    /// The master restarted without the write.
    Restart,
    /// The write was acknowledged by a master that had already been superseded.
    OutdatedMaster,
    /// The slot was assigned to a node that did not have the write.
    Given,
}

impl Hazard {
    /// The names of the hazard categories, with lost writes split by cause.
    pub const CATEGORIES: [&str; 6] = [
        "write lost: failover",
        "write lost: minority",
        "write lost: empty master",
        "two masters",
        "stale read",
        "lock held twice",
    ];

    /// Returns this hazard's category in [`Hazard::CATEGORIES`].
    pub fn category(&self) -> &'static str {
        let place = match self {
            // In both cases the slot's new owner lacked the write.
            Hazard::WriteLost {
                how: WriteLossCause::Promotion | WriteLossCause::Given, ..
            } => 0,
            Hazard::WriteLost { how: WriteLossCause::OutdatedMaster, .. } => 1,
            Hazard::WriteLost {
                how: WriteLossCause::FullSync | WriteLossCause::Restart, ..
            } => 2,
            Hazard::TwoMasters { .. } => 3,
            Hazard::StaleRead { .. } | Hazard::StaleReplica { .. } => 4,
            Hazard::LockHeldTwice { .. } => 5,
        };
        Hazard::CATEGORIES[place]
    }

    /// The name of the hazard's entry in [`HAZARDS`].
    pub fn name(&self) -> &'static str {
        match self {
            Hazard::WriteLost { .. } => "write-lost",
            Hazard::TwoMasters { .. } => "two-masters",
            Hazard::StaleRead { .. } | Hazard::StaleReplica { .. } => "stale-read",
            Hazard::LockHeldTwice { .. } => "lock-held-twice",
        }
    }
}

/// The input of a hazard check: the trigger and the global state at that time.
pub struct HazardContext<'a> {
    /// The occurrence that triggered the check.
    pub moment: HazardTrigger,
    /// The roles, slot claims and keyspaces of all nodes.
    pub members: &'a ClusterClaims<'a>,
    /// The workload's acknowledged writes.
    pub ledger: &'a Ledger,
}

/// An occurrence that triggers a hazard check.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum HazardTrigger {
    /// A replica was promoted to master.
    Promoted(ActorId),
    /// A replica replaced its data in a full resync.
    Resynced,
    /// A process restarted; `had` lists the acknowledged writes that it held as an owner candidate.
    Restarted { had: Vec<KeyNumber> },
    /// The node `by` was told to assign the slot to a new owner.
    Given { slot: Slot, by: ActorId },
    /// A node deleted the keys of slots that it had lost.
    Dropped,
    /// `outdated` is still serving, and so is `owner`, which has taken slots from it.
    BothServe { outdated: ActorId, owner: ActorId },
    /// A workload write was acknowledged.
    Acknowledged { key: KeyNumber, value: u64, by: Endpoint },
    /// A workload read was answered.
    Answered { key: KeyNumber, value: Option<u64>, acknowledged: Option<u64>, by: Endpoint },
    /// A replica answered a read from a stale copy.
    ReadBehind { key: Bytes, by: Endpoint },
    /// A client acquired a lock that another client still holds.
    LockedAgain { key: Bytes, first: Bytes, second: Bytes },
}

/// The state of hazard detection. Clones share the maps.
#[derive(Clone, Debug, Default)]
pub struct HazardDetector {
    /// The greatest lost value of each key, so that no loss is reported twice.
    pub(crate) lost: OrdMap<KeyNumber, u64>,
    /// Keys whose newest write is missing at the slot's owner but present at another owner
    /// candidate.
    pub(crate) at_risk: OrdSet<KeyNumber>,
}

impl HazardDetector {
    /// Runs all detectors and returns the hazards found.
    pub fn detect(&mut self, ctx: &HazardContext) -> Vec<Hazard> {
        let mut seen: Vec<Hazard> = Vec::new();
        HAZARDS.iter().for_each(|row| seen.extend((row.check)(self, ctx)));
        for hazard in &seen {
            if let Hazard::WriteLost { key, value, .. } = hazard {
                self.lost.insert(*key, *value);
            }
        }
        seen
    }

    /// Iterates over the keys that lost a write, each with its greatest lost value.
    pub fn lost(&self) -> impl Iterator<Item = (KeyNumber, u64)> {
        self.lost.iter().map(|(&key, &value)| (key, value))
    }

    pub(crate) fn is_lost(&self, key: KeyNumber, value: u64) -> bool {
        self.lost.get(&key).is_some_and(|&lost| lost >= value)
    }
}

fn two_masters(_: &mut HazardDetector, ctx: &HazardContext) -> Vec<Hazard> {
    let HazardTrigger::BothServe { outdated, owner } = ctx.moment else {
        return Vec::new();
    };
    let find = |actor| ctx.members.find(actor);
    let (Some(outdated), Some(owner)) = (find(outdated), find(owner)) else {
        return Vec::new();
    };
    let Some((slot, count)) = overlap(outdated.slots, owner.slots) else {
        return Vec::new();
    };
    vec![Hazard::TwoMasters { slot, count, outdated: outdated.id, owner: owner.id }]
}

fn stale_read(detector: &mut HazardDetector, ctx: &HazardContext) -> Vec<Hazard> {
    if let HazardTrigger::ReadBehind { key, by } = &ctx.moment {
        return vec![Hazard::StaleReplica { by: *by, key: String::from_utf8_lossy(key).into() }];
    }
    let HazardTrigger::Answered { key, value, acknowledged: Some(acknowledged), by } = ctx.moment
    else {
        return Vec::new();
    };
    let is_fresh = value.is_some_and(|value| value >= acknowledged);
    if is_fresh || detector.is_lost(key, acknowledged) {
        return Vec::new();
    }
    vec![Hazard::StaleRead { by, key, value, acknowledged }]
}

fn lock_held_twice(_: &mut HazardDetector, ctx: &HazardContext) -> Vec<Hazard> {
    let HazardTrigger::LockedAgain { key, first, second } = &ctx.moment else {
        return Vec::new();
    };
    let text = |bytes: &Bytes| String::from_utf8_lossy(bytes).into();
    vec![Hazard::LockHeldTwice { key: text(key), first: text(first), second: text(second) }]
}

/// Returns the lowest slot and the size of the intersection of two slot sets; `None` if they are
/// disjoint.
pub fn overlap(one: &SlotSet, other: &SlotSet) -> Option<(Slot, u16)> {
    let pairs = one.words().iter().zip(other.words()).map(|(one, other)| one & other);
    let mut first = None;
    let mut count = 0;
    for (index, both) in pairs.enumerate() {
        count += both.count_ones() as u16;
        if both != 0 && first.is_none() {
            first = Slot::new(index as u64 * 64 + u64::from(both.trailing_zeros()));
        }
    }
    first.map(|first| (first, count))
}

#[cfg(test)]
mod tests {
    use hashslot_base::{SimRng, slot_of_key};
    use hashslot_store::{Keyspace, Value};

    use super::*;
    use crate::checker::ledger::key_name;
    use crate::checker::slot_owner_candidates::NodeClaims;

    fn addr(port: u16) -> Endpoint {
        Endpoint::new(std::net::Ipv4Addr::LOCALHOST, port)
    }

    fn holds(key: KeyNumber, value: u64) -> Keyspace {
        let mut keyspace = Keyspace::new();
        keyspace.insert(key_name(key), Value::String(Bytes::from(value.to_string())));
        keyspace
    }

    /// Two masters that claim all slots: the old one, and its successor with a greater epoch.
    struct SplitBrain {
        slots: SlotSet,
        old: Keyspace,
        new: Keyspace,
        ledger: Ledger,
    }

    impl SplitBrain {
        fn new(old: u64, new: u64) -> SplitBrain {
            let mut ledger = Ledger::default();
            ledger.record(1, 5, addr(7001), Time::ZERO);
            let slots = Slot::all().collect();
            SplitBrain { slots, old: holds(1, old), new: holds(1, new), ledger }
        }

        fn detect(
            &self,
            detector: &mut HazardDetector,
            moment: HazardTrigger,
        ) -> Vec<&'static str> {
            let master = |number: u16, keyspace| NodeClaims {
                actor: ActorId(number),
                addr: addr(7000 + number),
                id: NodeId::random(&mut SimRng::new(1, &number.to_string(), 0)),
                is_master: true,
                master: None,
                config_epoch: u64::from(number),
                slots: &self.slots,
                keyspace,
            };
            let members = ClusterClaims(vec![master(1, &self.old), master(4, &self.new)]);
            let ctx = HazardContext { moment, members: &members, ledger: &self.ledger };
            detector.detect(&ctx).iter().map(Hazard::name).collect()
        }
    }

    #[test]
    fn a_promotion_without_the_last_write_loses_it_once() {
        let mut detector = HazardDetector::default();
        let promoted = || HazardTrigger::Promoted(ActorId(4));
        assert_eq!(SplitBrain::new(5, 5).detect(&mut detector, promoted()), [""; 0]);
        assert_eq!(SplitBrain::new(5, 3).detect(&mut detector, promoted()), ["write-lost"]);
        assert_eq!(SplitBrain::new(5, 3).detect(&mut detector, promoted()), [""; 0]);
        assert_eq!(detector.lost().collect::<Vec<_>>(), [(1, 5)]);
    }

    #[test]
    fn an_acknowledgement_of_an_outdated_master_is_lost() {
        let mut detector = HazardDetector::default();
        let split = SplitBrain::new(5, 3);
        let by = |port| HazardTrigger::Acknowledged { key: 1, value: 5, by: addr(port) };
        assert_eq!(split.detect(&mut detector, by(7004)), [""; 0]);
        assert_eq!(split.detect(&mut detector, by(7001)), ["write-lost"]);
        assert_eq!(slot_of_key(b"key:1"), split.ledger.get(1).unwrap().slot);
    }

    #[test]
    fn an_old_answer_is_stale_unless_the_write_is_known_to_be_lost() {
        let mut detector = HazardDetector::default();
        let split = SplitBrain::new(3, 5);
        let read = |value| HazardTrigger::Answered {
            key: 1,
            value: Some(value),
            acknowledged: Some(5),
            by: addr(7001),
        };
        assert_eq!(split.detect(&mut detector, read(5)), [""; 0]);
        assert_eq!(split.detect(&mut detector, read(3)), ["stale-read"]);
        SplitBrain::new(5, 3).detect(&mut detector, HazardTrigger::Promoted(ActorId(4)));
        assert_eq!(split.detect(&mut detector, read(3)), [""; 0]);
    }

    #[test]
    fn two_masters_share_slots() {
        let mut detector = HazardDetector::default();
        let both = HazardTrigger::BothServe { outdated: ActorId(1), owner: ActorId(4) };
        assert_eq!(SplitBrain::new(5, 5).detect(&mut detector, both), ["two-masters"]);
        let slots = |range: std::ops::Range<u64>| range.filter_map(Slot::new).collect();
        let found = overlap(&slots(0..100), &slots(90..200));
        assert_eq!(found, Some((Slot::new(90).unwrap(), 10)));
        assert_eq!(overlap(&slots(0..10), &slots(10..20)), None);
    }
}
