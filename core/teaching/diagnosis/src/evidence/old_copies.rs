//! Old copies: keys that a master loads from a snapshot, in slots that it has given away since.
//!
//! Redis 7.0 marks such slots as importing, which looks like an interrupted migration. To finish it
//! would revive keys that clients have deleted at the owner. But the snapshot can also hold the
//! last copy of a key that the owner has lost, and only the history tells the two apart.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

use bytes::Bytes;
use hashslot_base::{Slot, SlotSet, slot_of_key};
use hashslot_node::{Fact, FailureScope, ImportReason, Node};
use hashslot_sim::World;
use hashslot_sim::step::Port;
use hashslot_store::Keyspace;
use hashslot_view::lookback::fact_of;

use super::past::Past;
use super::world::{Cluster, Member};

/// The most events of one node that are examined. Each costs two replays.
const EVENTS_MAX: usize = 8;

/// The old copies of each master. Deleting them loses nothing.
#[derive(Clone, Debug, Default)]
pub struct OldCopies(BTreeMap<(Port, Slot), BTreeSet<Bytes>>);

impl OldCopies {
    /// Finds the old copies that masters have loaded, or will load at their next start.
    pub fn find(cluster: &Cluster, past: &Past) -> OldCopies {
        let mut found = OldCopies::default();
        let is_master = |it: &Member| it.node().is_master() && !it.node().is_standalone();
        for member in cluster.members().filter(is_master) {
            let mut keys = returned_keys(member, past);
            if keys.is_empty() {
                continue;
            }

            drop_last_copies(&mut keys, member, cluster, past);
            for key in keys {
                found.0.entry((member.port, slot_of_key(&key))).or_default().insert(key);
            }
        }
        found
    }

    pub fn contains(&self, node: Port, key: &Bytes) -> bool {
        self.0.get(&(node, slot_of_key(key))).is_some_and(|keys| keys.contains(key))
    }

    /// The old copies in `slot` that `member` still has.
    pub fn in_slot(&self, member: Member, slot: Slot) -> Vec<Bytes> {
        let keys = self.0.get(&(member.port, slot)).into_iter().flatten();
        keys.filter(|key| member.node().keyspace().get_stored(key).is_some()).cloned().collect()
    }

    /// Whether `member` has keys in `slot`, and all of them are old copies.
    pub fn fill(&self, member: Member, slot: Slot) -> bool {
        let count = self.in_slot(member, slot).len() as u64;
        count > 0 && count == member.node().keyspace().count_in_slot(slot)
    }
}

/// Whether a node has opened a slot at its start, because it found keys in it.
pub fn is_opened_at_start(fact: &Fact) -> bool {
    matches!(fact, Fact::SlotImporting { why: ImportReason::KeysFound, .. })
}

/// The keys in foreign slots that a start of `member` has brought back, or will.
fn returned_keys(member: Member, past: &Past) -> BTreeSet<Bytes> {
    let node = member.node();
    if !member.is_alive() {
        return gained(node, &node.on_disk(FailureScope::Process).keyspace).collect();
    }
    if node.keyspace().used_slots().all(|slot| node.own_slots().contains(slot)) {
        return BTreeSet::new();
    }

    let last_opening = |past: &Past| past.at(member).own_fact(is_opened_at_start);
    let earlier = |&at: &usize| last_opening(&past.before(past.trace().get(at)?.at));
    let mut keys = BTreeSet::new();
    for opening in successors(last_opening(past), earlier).take(EVENTS_MAX) {
        let Some((before, after)) = past.worlds_around(opening) else { break };
        let Some((ended, started)) = before.node(member.port).zip(after.node(member.port)) else {
            break;
        };

        // A key that has arrived since is the live one, even if its value is the same.
        let migrated = migrated_since(opening, past);
        keys.extend(gained(ended, started.keyspace()).filter(|key| {
            started.keyspace().get_stored(key) == node.keyspace().get_stored(key)
                && !migrated.contains(slot_of_key(key))
                && !node.own_slots().contains(slot_of_key(key))
        }));
    }
    keys
}

/// The keys of `loaded` that the `ended` process did not have, in slots that it did not use.
fn gained(ended: &Node, loaded: &Keyspace) -> impl Iterator<Item = Bytes> {
    let open: SlotSet = ended.open_slots().map(|(slot, _)| slot).collect();
    let used = open.with(ended.own_slots());
    let is_gained = move |key: &&Bytes| {
        !used.contains(slot_of_key(key)) && ended.keyspace().get_stored(key).is_none()
    };
    loaded.names().filter(is_gained).cloned()
}

/// The slots of which any node has migrated keys since the event at `position`.
fn migrated_since(position: usize, past: &Past) -> SlotSet {
    let events = (position..past.session.position()).filter_map(|at| past.trace().get(at));
    let slots = events.filter_map(|event| match fact_of(event)? {
        Fact::KeysMigrated { slot, .. } => Some(*slot),
        _ => None,
    });
    slots.collect()
}

/// Removes the keys that their owner lacks for another reason than a client's command.
fn drop_last_copies(keys: &mut BTreeSet<Bytes>, member: Member, cluster: &Cluster, past: &Past) {
    let mut missing: BTreeMap<Option<Port>, Vec<Bytes>> = BTreeMap::new();
    for key in keys.iter().filter(|key| !is_at_owner(cluster.world, key)) {
        let owner = owner_of(cluster.world, key).map(|(port, _)| port);
        missing.entry(owner).or_default().push(key.clone());
    }

    // A master that loses a slot without a migration deletes its keys.
    let dropped = past.at(member).own_fact(|fact| matches!(fact, Fact::KeysDropped { .. }));
    if let Some(before) = dropped.and_then(|position| past.world_before(position)) {
        let had = |key: &Bytes| before.node(member.port).is_some_and(|node| has(node, key));
        missing.values().flatten().filter(|key| had(key)).for_each(|key| _ = keys.remove(key));
    }

    for (owner, missing) in missing {
        let owner = owner.and_then(|port| cluster.member(port));
        let risks = owner.and_then(|owner| restarts_and_promotions(owner, past));
        let is_lost = |key: &Bytes| {
            let loses = |(before, after): &(World, World)| {
                is_at_owner(before, key) && !is_at_owner(after, key)
            };
            risks.as_ref().is_none_or(|risks| risks.iter().any(loses))
        };
        missing.iter().filter(|key| is_lost(key)).for_each(|key| _ = keys.remove(key));
    }
}

/// The worlds around each event in which `owner` can have lost keys; `None` if some are unknown.
fn restarts_and_promotions(owner: Member, past: &Past) -> Option<Vec<(World, World)>> {
    let earlier = |&at: &usize| past.before(past.trace().get(at)?.at).last_new_role(owner);
    let is_after_setup = |&at: &usize| past.trace().get(at).is_some_and(|it| it.at.micros() > 0);
    let events = successors(past.last_new_role(owner), earlier).take_while(is_after_setup);
    let events: Vec<usize> = events.take(EVENTS_MAX + 1).collect();
    if events.len() > EVENTS_MAX {
        return None;
    }
    events.into_iter().map(|position| past.worlds_around(position)).collect()
}

/// The master with the newest claim to the slot of `key`, even if its process has ended.
fn owner_of<'a>(world: &'a World, key: &Bytes) -> Option<(Port, &'a Node)> {
    let nodes = world.servers().map(|(_, port, server)| (port, &server.node));
    let claimants = nodes.filter(|(_, node)| node.own_slots().contains(slot_of_key(key)));
    claimants.max_by_key(|(_, node)| node.config_epoch())
}

fn is_at_owner(world: &World, key: &Bytes) -> bool {
    owner_of(world, key).is_some_and(|(_, node)| has(node, key))
}

fn has(node: &Node, key: &Bytes) -> bool {
    node.keyspace().get_stored(key).is_some()
}
