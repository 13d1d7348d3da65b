//! Hazards: what Redis Cluster permits, and lessons teach.
//!
//! The problem: replication is asynchronous and an election needs no word from the old master, so a
//! promise can be broken although every node keeps to the rules. None of this is an error of the
//! simulator, and nobody inside of the cluster notices it. The idea: the world, which sees all
//! nodes and the ledger of the workload, recognises each hazard by name at the moment in which it
//! comes true and records it as an event.
//!
//! The rules behind them (Redis 7.0): a master answers before its replicas have the write
//! (`networking.c: afterCommand, replicationFeedSlaves`); of two masters with one slot the greater
//! config epoch wins, and the other one serves until it hears of that, or until it misses the
//! majority for node-timeout (`cluster.c: clusterUpdateState`); a master that comes back empty is
//! followed by its replicas (`replication.c`).

use bytes::Bytes;
use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

use super::lost_writes::lost_writes;
use crate::words::{ActorId, NodeId, Slot, SlotSet, Time};
use crate::world::client::{Endpoint, KeyNumber};
use crate::world::heirs::Members;
use crate::world::ledger::Ledger;

#[allow(deprecated)]
#[doc(hidden)]
pub use crate::compat::replaced::Master;

/// One hazard: its name, what it means, and how it is recognised.
pub struct Row {
    pub name: &'static str,
    pub sentence: &'static str,
    check: fn(&mut Hazards, &Scene) -> Vec<Hazard>,
}

/// All hazards.
pub const HAZARDS: &[Row] = &[
    Row {
        name: "write-lost",
        sentence: "A write was acknowledged, and no node that may own its slot has it.",
        check: lost_writes,
    },
    Row {
        name: "two-masters",
        sentence: "Two masters serve the same slot at the same time.",
        check: two_masters,
    },
    Row {
        name: "stale-read",
        sentence: "A read was answered with an older value than one that was acknowledged before.",
        check: stale_read,
    },
    Row {
        name: "lock-held-twice",
        sentence: "Two programs were told that they have the same lock.",
        check: lock_held_twice,
    },
];

/// A hazard that came true.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Hazard {
    WriteLost {
        key: KeyNumber,
        value: u64,
        acknowledged_by: Endpoint,
        acknowledged_at: Time,
        /// What the owner has instead.
        found: Option<u64>,
        owner: NodeId,
        how: LostHow,
    },
    /// `outdated` does not know that `owner` has the slot, and others, with a greater epoch.
    TwoMasters {
        slot: Slot,
        count: u16,
        outdated: NodeId,
        owner: NodeId,
    },
    StaleRead {
        by: Endpoint,
        key: KeyNumber,
        value: Option<u64>,
        acknowledged: u64,
    },
    /// A replica answers with a value that its master has replaced.
    StaleReplica {
        by: Endpoint,
        key: Box<str>,
    },
    /// Programs are named by the value that each has given to the lock.
    LockHeldTwice {
        key: Box<str>,
        first: Box<str>,
        second: Box<str>,
    },
}

/// What took a write away.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LostHow {
    /// The new master had not received it.
    Promotion,
    /// A full resync replaced it.
    FullSync,
    /// The master started again without it.
    Restart,
    /// A master that was master no longer acknowledged it.
    OutdatedMaster,
    /// The slot went to a node that did not have it.
    Given,
}

impl Hazard {
    /// All the ways in which a hazard comes true.
    pub const WAYS: [&str; 6] = [
        "write lost: failover",
        "write lost: minority",
        "write lost: empty master",
        "two masters",
        "stale read",
        "lock held twice",
    ];

    /// Which of [`Hazard::WAYS`] this is.
    pub fn way(&self) -> &'static str {
        let place = match self {
            // In both cases the slot's new owner did not have it.
            Hazard::WriteLost { how: LostHow::Promotion | LostHow::Given, .. } => 0,
            Hazard::WriteLost { how: LostHow::OutdatedMaster, .. } => 1,
            Hazard::WriteLost { how: LostHow::FullSync | LostHow::Restart, .. } => 2,
            Hazard::TwoMasters { .. } => 3,
            Hazard::StaleRead { .. } | Hazard::StaleReplica { .. } => 4,
            Hazard::LockHeldTwice { .. } => 5,
        };
        Hazard::WAYS[place]
    }

    /// The name of its row in [`HAZARDS`].
    pub fn name(&self) -> &'static str {
        match self {
            Hazard::WriteLost { .. } => "write-lost",
            Hazard::TwoMasters { .. } => "two-masters",
            Hazard::StaleRead { .. } | Hazard::StaleReplica { .. } => "stale-read",
            Hazard::LockHeldTwice { .. } => "lock-held-twice",
        }
    }
}

/// A moment at which a hazard may come true, and all that there is to see then.
pub struct Scene<'a> {
    pub moment: Moment,
    pub members: &'a Members<'a>,
    pub ledger: &'a Ledger,
}

#[derive(Clone, Debug)]
pub enum Moment {
    /// A replica has become master.
    Promoted(ActorId),
    /// A replica has thrown away what it had, for what its master has.
    Resynced,
    /// A process has started again. Before that its node had these writes, and its copy counted.
    Restarted { had: Vec<KeyNumber> },
    /// This node was told whose the slot is.
    Given { slot: Slot, by: ActorId },
    /// A node has deleted the keys of slots that went to others.
    Dropped,
    /// `outdated` serves, and so does `owner`, which has taken slots from it.
    BothServe { outdated: ActorId, owner: ActorId },
    /// The workload had this write acknowledged.
    Acknowledged { key: KeyNumber, value: u64, by: Endpoint },
    /// The workload had this read answered.
    Answered { key: KeyNumber, value: Option<u64>, acknowledged: Option<u64>, by: Endpoint },
    /// A replica has answered from a copy that is behind.
    ReadBehind { key: Bytes, by: Endpoint },
    /// A program got a lock that another one still has.
    LockedAgain { key: Bytes, first: Bytes, second: Bytes },
}

/// The watch over all hazards. A clone shares the tables.
#[derive(Clone, Debug, Default)]
pub struct Hazards {
    /// The greatest value of each key that is known to be lost, so that no loss is told twice.
    pub(in crate::world) lost: OrdMap<KeyNumber, u64>,
    /// Keys whose newest write the owner of the slot does not have, while another heir does.
    pub(in crate::world) adrift: OrdSet<KeyNumber>,
}

impl Hazards {
    /// The hazards that come true in this scene.
    pub fn see(&mut self, scene: &Scene) -> Vec<Hazard> {
        let mut seen: Vec<Hazard> = Vec::new();
        HAZARDS.iter().for_each(|row| seen.extend((row.check)(self, scene)));
        for hazard in &seen {
            if let Hazard::WriteLost { key, value, .. } = hazard {
                self.lost.insert(*key, *value);
            }
        }
        seen
    }

    /// The greatest lost value of each key that lost one.
    pub fn lost(&self) -> impl Iterator<Item = (KeyNumber, u64)> {
        self.lost.iter().map(|(&key, &value)| (key, value))
    }

    pub(in crate::world) fn is_lost(&self, key: KeyNumber, value: u64) -> bool {
        self.lost.get(&key).is_some_and(|&lost| lost >= value)
    }
}

fn two_masters(_: &mut Hazards, scene: &Scene) -> Vec<Hazard> {
    let Moment::BothServe { outdated, owner } = scene.moment else {
        return Vec::new();
    };
    let find = |actor| scene.members.find(actor);
    let (Some(outdated), Some(owner)) = (find(outdated), find(owner)) else {
        return Vec::new();
    };
    let Some((slot, count)) = overlap(outdated.slots, owner.slots) else {
        return Vec::new();
    };
    vec![Hazard::TwoMasters { slot, count, outdated: outdated.id, owner: owner.id }]
}

fn stale_read(known: &mut Hazards, scene: &Scene) -> Vec<Hazard> {
    if let Moment::ReadBehind { key, by } = &scene.moment {
        return vec![Hazard::StaleReplica { by: *by, key: String::from_utf8_lossy(key).into() }];
    }
    let Moment::Answered { key, value, acknowledged: Some(acknowledged), by } = scene.moment else {
        return Vec::new();
    };
    let is_fresh = value.is_some_and(|value| value >= acknowledged);
    if is_fresh || known.is_lost(key, acknowledged) {
        return Vec::new();
    }
    vec![Hazard::StaleRead { by, key, value, acknowledged }]
}

fn lock_held_twice(_: &mut Hazards, scene: &Scene) -> Vec<Hazard> {
    let Moment::LockedAgain { key, first, second } = &scene.moment else {
        return Vec::new();
    };
    let text = |bytes: &Bytes| String::from_utf8_lossy(bytes).into();
    vec![Hazard::LockHeldTwice { key: text(key), first: text(first), second: text(second) }]
}

/// The lowest slot that both have, and how many both have.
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
    use super::*;
    use crate::data::{Keyspace, Value};
    use crate::words::{Dice, slot_of_key};
    use crate::world::heirs::Member;
    use crate::world::ledger::key_name;

    fn addr(port: u16) -> Endpoint {
        Endpoint::new(std::net::Ipv4Addr::LOCALHOST, port)
    }

    fn holds(key: KeyNumber, value: u64) -> Keyspace {
        let mut keyspace = Keyspace::new();
        keyspace.insert(key_name(key), Value::String(Bytes::from(value.to_string())));
        keyspace
    }

    /// Two nodes that claim all slots: the old master, and its successor with a greater epoch.
    struct Split {
        slots: SlotSet,
        old: Keyspace,
        new: Keyspace,
        ledger: Ledger,
    }

    impl Split {
        fn new(old: u64, new: u64) -> Split {
            let mut ledger = Ledger::default();
            ledger.record(1, 5, addr(7001), Time::ZERO);
            let slots = Slot::all().collect();
            Split { slots, old: holds(1, old), new: holds(1, new), ledger }
        }

        fn see(&self, known: &mut Hazards, moment: Moment) -> Vec<&'static str> {
            let master = |number: u16, keyspace| Member {
                actor: ActorId(number),
                addr: addr(7000 + number),
                id: NodeId::random(&mut Dice::new(1, &number.to_string(), 0)),
                is_master: true,
                master: None,
                config_epoch: u64::from(number),
                slots: &self.slots,
                keyspace,
            };
            let members = Members(vec![master(1, &self.old), master(4, &self.new)]);
            let scene = Scene { moment, members: &members, ledger: &self.ledger };
            known.see(&scene).iter().map(Hazard::name).collect()
        }
    }

    #[test]
    fn a_promotion_without_the_last_write_loses_it_once() {
        let mut known = Hazards::default();
        let promoted = || Moment::Promoted(ActorId(4));
        assert_eq!(Split::new(5, 5).see(&mut known, promoted()), [""; 0]);
        assert_eq!(Split::new(5, 3).see(&mut known, promoted()), ["write-lost"]);
        assert_eq!(Split::new(5, 3).see(&mut known, promoted()), [""; 0]);
        assert_eq!(known.lost().collect::<Vec<_>>(), [(1, 5)]);
    }

    #[test]
    fn an_acknowledgement_of_an_outdated_master_is_lost() {
        let mut known = Hazards::default();
        let split = Split::new(5, 3);
        let by = |port| Moment::Acknowledged { key: 1, value: 5, by: addr(port) };
        assert_eq!(split.see(&mut known, by(7004)), [""; 0]);
        assert_eq!(split.see(&mut known, by(7001)), ["write-lost"]);
        assert_eq!(slot_of_key(b"key:1"), split.ledger.get(1).unwrap().slot);
    }

    #[test]
    fn an_old_answer_is_stale_unless_the_write_is_known_to_be_lost() {
        let mut known = Hazards::default();
        let split = Split::new(3, 5);
        let read = |value| Moment::Answered {
            key: 1,
            value: Some(value),
            acknowledged: Some(5),
            by: addr(7001),
        };
        assert_eq!(split.see(&mut known, read(5)), [""; 0]);
        assert_eq!(split.see(&mut known, read(3)), ["stale-read"]);
        Split::new(5, 3).see(&mut known, Moment::Promoted(ActorId(4)));
        assert_eq!(split.see(&mut known, read(3)), [""; 0]);
    }

    #[test]
    fn two_masters_share_slots() {
        let mut known = Hazards::default();
        let both = Moment::BothServe { outdated: ActorId(1), owner: ActorId(4) };
        assert_eq!(Split::new(5, 5).see(&mut known, both), ["two-masters"]);
        let slots = |range: std::ops::Range<u64>| range.filter_map(Slot::new).collect();
        let found = overlap(&slots(0..100), &slots(90..200));
        assert_eq!(found, Some((Slot::new(90).unwrap(), 10)));
        assert_eq!(overlap(&slots(0..10), &slots(10..20)), None);
    }
}
