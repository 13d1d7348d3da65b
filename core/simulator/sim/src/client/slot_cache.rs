//! The slot map cache of a cluster-aware client.
//!
//! A client that sends commands to an arbitrary node pays two round trips for most keys. So it
//! fetches the whole map once (CLUSTER SLOTS), caches it, and updates single slots on MOVED. The
//! cache may be stale; the nodes are authoritative.
//!
//! It is a sorted, copy-on-write list of disjoint slot ranges, as CLUSTER SLOTS returns them: three
//! entries for a healthy cluster of three masters.

use std::sync::Arc;

use hashslot_base::{Slot, SlotRange};
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use super::Endpoint;
use crate::directory::Hosts;

/// A slot range and its cached owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CachedRange {
    /// The slots, as an inclusive range.
    pub slots: SlotRange,
    /// The address of the owner.
    pub by: Endpoint,
}

/// A client's cached slot map. Empty until the first refresh.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SlotCache(Arc<Vec<CachedRange>>);

impl SlotCache {
    /// Returns whether no slot has a cached owner.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The slot ranges, in ascending order.
    pub fn runs(&self) -> &[CachedRange] {
        &self.0
    }

    /// Returns the cached owner of a slot.
    pub fn owner(&self, slot: Slot) -> Option<Endpoint> {
        let after = self.0.partition_point(|run| run.slots.first <= slot);
        let run = self.0[..after].last()?;
        (slot <= run.slots.last).then_some(run.by)
    }

    /// Sets the owner of one slot, as after a MOVED redirect.
    pub fn learn(&mut self, slot: Slot, by: Endpoint) {
        if self.owner(slot) == Some(by) {
            return;
        }
        let mut runs = Vec::with_capacity(self.0.len() + 2);
        for &run in self.0.iter() {
            runs.extend(before(run, slot));
            runs.extend(after(run, slot));
        }
        let place = runs.partition_point(|run: &CachedRange| run.slots.first < slot);
        runs.insert(place, CachedRange { slots: SlotRange { first: slot, last: slot }, by });
        self.0 = Arc::new(join(runs));
    }

    /// Parses a CLUSTER SLOTS reply: arrays of first slot, last slot, master and replicas, where a
    /// node is an array that starts with host and port. An empty host means that of `asked`. `None`
    /// if malformed.
    pub fn from_reply(reply: &Reply, asked: Endpoint) -> Option<SlotCache> {
        SlotCache::resolving(reply, asked, &Hosts::default())
    }

    /// Like [`SlotCache::from_reply`], with these host names.
    pub(crate) fn resolving(reply: &Reply, asked: Endpoint, hosts: &Hosts) -> Option<SlotCache> {
        let mut runs = Vec::new();
        for entry in elements(reply)? {
            let [first, last, master, ..] = elements(entry)? else {
                return None;
            };
            let slots = SlotRange { first: slot(first)?, last: slot(last)? };
            runs.push(CachedRange { slots, by: endpoint(master, asked, hosts)? });
        }
        runs.sort_by_key(|run| run.slots.first);
        Some(SlotCache(Arc::new(join(runs))))
    }

    /// Returns the distinct owners, ordered by their first slot.
    pub fn nodes(&self) -> Vec<Endpoint> {
        let mut nodes = Vec::new();
        for run in self.0.iter() {
            if !nodes.contains(&run.by) {
                nodes.push(run.by);
            }
        }
        nodes
    }
}

/// Returns the part of a range below `slot`, if any.
fn before(run: CachedRange, slot: Slot) -> Option<CachedRange> {
    let below = Slot::new(u64::from(slot.number()).checked_sub(1)?)?;
    let last = run.slots.last.min(below);
    (run.slots.first <= last)
        .then_some(CachedRange { slots: SlotRange { last, ..run.slots }, ..run })
}

/// Returns the part of a range above `slot`, if any.
fn after(run: CachedRange, slot: Slot) -> Option<CachedRange> {
    let above = Slot::new(u64::from(slot.number()) + 1)?;
    let first = run.slots.first.max(above);
    (first <= run.slots.last)
        .then_some(CachedRange { slots: SlotRange { first, ..run.slots }, ..run })
}

/// Merges adjacent ranges with the same owner.
fn join(runs: Vec<CachedRange>) -> Vec<CachedRange> {
    let mut joined: Vec<CachedRange> = Vec::with_capacity(runs.len());
    for run in runs {
        match joined.last_mut() {
            Some(last)
                if last.by == run.by
                    && last.slots.last.number() + 1 == run.slots.first.number() =>
            {
                last.slots.last = run.slots.last;
            }
            _ => joined.push(run),
        }
    }
    joined
}

pub(super) fn elements(reply: &Reply) -> Option<&[Reply]> {
    match reply {
        Reply::Array(elements) => Some(elements),
        _ => None,
    }
}

fn slot(reply: &Reply) -> Option<Slot> {
    match reply {
        Reply::Integer(number) => Slot::new(u64::try_from(*number).ok()?),
        _ => None,
    }
}

pub(super) fn endpoint(reply: &Reply, asked: Endpoint, hosts: &Hosts) -> Option<Endpoint> {
    let [host, Reply::Integer(port), ..] = elements(reply)? else {
        return None;
    };
    let ip = match host {
        Reply::Bulk(text) => hosts.resolve(std::str::from_utf8(text).ok()?, *asked.ip())?,
        _ => *asked.ip(),
    };
    Some(Endpoint::new(ip, u16::try_from(*port).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn slot_number(number: u64) -> Slot {
        Slot::new(number).unwrap()
    }

    fn node(port: u16) -> Endpoint {
        Endpoint::new(std::net::Ipv4Addr::LOCALHOST, port)
    }

    fn three_masters() -> SlotCache {
        let entry = |first, last, port| {
            let master = vec![Reply::Bulk("127.0.0.1".into()), Reply::Integer(port)];
            Reply::Array(vec![Reply::Integer(first), Reply::Integer(last), Reply::Array(master)])
        };
        let reply = Reply::Array(vec![
            entry(5461, 10922, 7001),
            entry(0, 5460, 7000),
            entry(10923, 16383, 7002),
        ]);
        SlotCache::from_reply(&reply, node(7000)).unwrap()
    }

    #[test]
    fn it_reads_cluster_slots() {
        let cache = three_masters();
        assert_eq!(cache.owner(slot_number(5460)), Some(node(7000)));
        assert_eq!(cache.owner(slot_number(5461)), Some(node(7001)));
        assert_eq!(cache.owner(slot_number(16383)), Some(node(7002)));
        assert_eq!(cache.nodes(), [node(7000), node(7001), node(7002)]);
        assert_eq!(SlotCache::default().owner(slot_number(1)), None);
    }

    #[test]
    fn a_moved_changes_one_slot() {
        let mut cache = three_masters();
        for slot in [0, 5460, 5461, 7000, 16383] {
            cache.learn(slot_number(slot), node(7004));
            assert_eq!(cache.owner(slot_number(slot)), Some(node(7004)), "{slot}");
        }
        assert_eq!(cache.owner(slot_number(6999)), Some(node(7001)));
        assert_eq!(cache.owner(slot_number(16382)), Some(node(7002)));
        let total: u32 = cache
            .runs()
            .iter()
            .map(|run| u32::from(run.slots.last.number() - run.slots.first.number()) + 1)
            .sum();
        assert_eq!(total, 16_384);
    }

    #[test]
    fn learning_back_joins_the_runs_again() {
        let mut cache = three_masters();
        cache.learn(slot_number(7000), node(7004));
        cache.learn(slot_number(7000), node(7001));
        assert_eq!(cache, three_masters());
    }
}
