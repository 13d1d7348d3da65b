//! Data loss: the keys that some node has before an event or repair, and no master has afterwards.
//!
//! Keys with an expiry are not counted, since they may end by themselves.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::slot_of_key;
use hashslot_message::{Message, plural};
use hashslot_node::{FailureScope, Node};
use hashslot_sim::checker::ledger::{key_number, read_value};
use hashslot_sim::step::Port;
use hashslot_store::{Keyspace, Value};

use crate::evidence::past::Past;
use crate::evidence::world::{Cluster, Member};

/// The keys that a repair deletes or reverts to an older value.
#[derive(Clone, Debug, Default)]
pub struct Loss {
    /// The number of keys.
    pub keys: usize,
    /// The nodes that hold the lost keys before the repair.
    pub holders: Vec<Port>,
}

/// Whether a key counts as lost if it still exists with another value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compare {
    /// Only the key's existence counts, because a replica's value may be older than the master's.
    Names,
    Values,
}

/// Formats a count as `1 key` or `5 keys`.
pub fn key_count(keys: usize) -> Message {
    plural!(keys, "{count} key", "{count} keys")
}

/// The number of keys that `member` had before the event at `position`, and that no master has
/// got back; `None` if there are none.
pub fn at_event(member: Member, position: usize, past: &Past) -> Option<usize> {
    let (before, after) = past.worlds_around(position)?;
    let had = before.node(member.port)?.keyspace();
    let mut lost = lost_keys(had, &Cluster::around(&after, member.port)?, Compare::Names);

    // A node that starts without nodes.conf has left the cluster in which its successor serves.
    let serves = |node: &Node, key: &Bytes| {
        node.own_slots().contains(slot_of_key(key)) && node.keyspace().get_stored(key).is_some()
    };
    lost.retain(|key| !after.servers().any(|(.., it)| it.is_running() && serves(&it.node, key)));

    // A replica that had a key then can have been promoted since.
    let is_rescued = |key: &Bytes| {
        past.session.world().servers().any(|(_, port, now)| {
            let then = after.node(port).and_then(|node| node.keyspace().get_stored(key));
            now.is_running() && serves(&now.node, key) && then.is_some()
        })
    };
    lost.retain(|key| !is_rescued(key));
    Some(lost.len()).filter(|&count| count > 0)
}

/// Counts the keys that are recoverable `before` a repair, and that no master serves `after` it.
pub fn of_repair(before: &Cluster, after: &Cluster) -> Loss {
    let (mut keys, mut holders) = (BTreeSet::new(), Vec::new());
    let is_member = |member: Member| before.contains(member.port) || after.contains(member.port);
    // Include the replicas of a master that restarted with a new id: they still replicate its
    // address.
    let is_replica = |member: Member| {
        member.node().master().and_then(|id| before.holder(id)).is_some_and(is_member)
    };
    for member in before.everyone().filter(|&node| is_member(node) || is_replica(node)) {
        let Some(compare) = comparison(before, member, after) else { continue };
        let mut lost = lost_keys(&data_of(before, member), after, compare);
        lost.retain(|key| !before.old_copies.contains(member.port, key));
        holders.extend((!lost.is_empty()).then_some(member.port));
        keys.extend(lost);
    }
    Loss { keys: keys.len(), holders }
}

/// The keys of `data` that no running master of `after` serves.
pub fn lost_keys(data: &Keyspace, after: &Cluster, compare: Compare) -> Vec<Bytes> {
    let masters: Vec<Member> = after.running().filter(|member| member.node().is_master()).collect();
    let has_workload = after.world.workload().is_some();
    let is_kept = |key: &Bytes, value: &Value| {
        let slot = slot_of_key(key);
        let serves = |master: &&Member| {
            let node = master.node();
            node.is_standalone()
                || node.own_slots().contains(slot)
                || node.open_slots().any(|(open, _)| open == slot)
        };
        let mut copies = masters
            .iter()
            .filter(serves)
            .filter_map(|master| master.node().keyspace().get_stored(key));
        copies.any(|copy| {
            compare == Compare::Names
                || copy == value
                || has_workload && is_overwritten(key, value, copy)
        })
    };
    let lost = data.iter().filter(|(key, value, expiry)| expiry.is_none() && !is_kept(key, value));
    lost.map(|(key, ..)| key.clone()).collect()
}

/// Whether `copy` is a later write of the workload than `value`.
fn is_overwritten(key: &[u8], value: &Value, copy: &Value) -> bool {
    let number = |value: &Value| read_value(value.text()?);
    key_number(key).is_some() && number(copy) >= number(value)
}

/// How to check the keys of `member` for loss; `None` to skip them, because its master has newer
/// data, or because the node stays down and keeps them on disk.
fn comparison(before: &Cluster, member: Member, after: &Cluster) -> Option<Compare> {
    let node = member.node();
    let is_kept_on_disk = !after.member(member.port)?.is_alive();
    let Some(id) = node.master() else {
        let is_owner = |observer: Member| {
            node.is_standalone() || observer.owners().any(|view| view.id == node.id())
        };
        let is_current = member.is_alive() || before.running().all(is_owner);
        return if is_current {
            Some(Compare::Values)
        } else {
            (!is_kept_on_disk).then_some(Compare::Names)
        };
    };
    let is_superseded = before.current(id).is_some_and(|master| match master.is_alive() {
        true => {
            let is_serving = node.is_standalone() || !master.node().own_slots().is_empty();
            is_serving && master.node().replication().id() == node.replication().id()
        }
        false => !data_of(before, master).is_empty(),
    });
    (!is_superseded && !is_kept_on_disk).then_some(Compare::Names)
}

/// A node's keys: in memory, or on disk if its process has ended.
fn data_of(cluster: &Cluster, member: Member) -> Keyspace {
    if member.is_alive() {
        return member.node().keyspace().clone();
    }
    let has_crashed = cluster.world.network().paths().is_down(member.actor);
    let scope = if has_crashed { FailureScope::Machine } else { FailureScope::Process };
    member.node().on_disk(scope).keyspace
}
