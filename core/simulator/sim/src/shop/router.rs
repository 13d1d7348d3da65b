//! The choice of a node for each request: the shared slot map, and a rate limit per server.
//!
//! The map comes from one node until something fails. So the shop keeps using a master that is cut
//! off for as long as that answers, and does not return to it afterwards.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Slot, Time};
use hashslot_store::Reply;

use crate::client::Endpoint;
use crate::client::read_balancer::ReadBalancer;
use crate::client::slot_cache::SlotCache;
use crate::directory::Hosts;

const REFRESH_PERIOD: SimDuration = SimDuration::from_millis(500);
/// The minimum time between two refreshes.
const REFRESH_GAP: SimDuration = SimDuration::from_millis(100);
/// The work that a server may be behind before requests are shed.
const BURST: SimDuration = SimDuration::from_secs(1);

#[derive(Clone, Debug, Default)]
pub(super) struct Router {
    pub map: SlotCache,
    /// The latest polled map that differs from `map`.
    rival: Option<SlotCache>,
    /// The number of polls so far, which selects the next node to poll.
    polls: usize,
    /// Whether the last new customer followed `rival`.
    was_rivals_turn: bool,
    /// Whether a node has replied to CLUSTER SLOTS since the opening.
    pub is_ready: bool,
    shards: ReadBalancer,
    /// The known nodes; the map is fetched from the first. Not empty once the shop has opened.
    sources: Vec<Endpoint>,
    asked_at: Option<Time>,
    /// The node that failed last since the previous refresh.
    suspect: Option<Endpoint>,
    /// The theoretical arrival time of each server's rate limiter (GCRA).
    busy_until: BTreeMap<Endpoint, Time>,
}

impl Router {
    pub fn new(seeds: Vec<Endpoint>) -> Router {
        Router { sources: seeds, ..Router::default() }
    }

    /// The time of the next refresh. `is_awaited` tells that a customer needs it.
    pub fn refresh_due(&self, is_awaited: bool) -> Time {
        let gap = if is_awaited || self.suspect.is_some() { REFRESH_GAP } else { REFRESH_PERIOD };
        self.asked_at.map_or(Time::ZERO, |at| at + gap)
    }

    /// Whether no map was asked for yet, or a node has failed since.
    pub fn doubts_map(&self) -> bool {
        self.asked_at.is_none() || self.suspect.is_some()
    }

    /// Returns the node to ask for the map: after a failure, another one than before.
    pub fn begin_refresh(&mut self, is_awaited: bool, now: Time) -> Endpoint {
        let suspect = self.suspect.take();
        if is_awaited || suspect.is_some() {
            self.sources.rotate_left(1);
        }
        if suspect == Some(self.sources[0]) {
            self.sources.rotate_left(1);
        }
        self.asked_at = Some(now);
        self.sources[0]
    }

    /// Takes a reply to CLUSTER SLOTS. Returns false if another node should be asked.
    pub fn on_map(&mut self, reply: &Reply, from: Endpoint, hosts: &Hosts, now: Time) -> bool {
        self.is_ready = true;
        let Some(map) = SlotCache::resolving(reply, from, hosts).filter(|map| !map.is_empty())
        else {
            self.on_failure(from);
            return self.map.is_empty();
        };
        self.shards.refresh(reply, from, hosts, now);
        for node in map.nodes() {
            if !self.sources.contains(&node) {
                self.sources.push(node);
            }
        }
        (self.map, self.rival) = (map, None);
        true
    }

    /// Returns the next node to poll for its map.
    pub fn begin_poll(&mut self, now: Time) -> Endpoint {
        self.polls += 1;
        self.asked_at = Some(now);
        self.sources[self.polls % self.sources.len()]
    }

    /// Takes the reply to a poll.
    pub fn on_poll(&mut self, reply: &Reply, from: Endpoint, hosts: &Hosts) {
        let map = SlotCache::resolving(reply, from, hosts);
        if let Some(map) = map.filter(|map| !map.is_empty() && *map != self.map) {
            self.rival = Some(map);
        }
    }

    /// The master for a new customer, who follows the rival map every second time.
    pub fn next_master_of(&mut self, slot: Slot) -> Endpoint {
        let own = self.master_of(slot);
        let rival = self.rival.as_ref().and_then(|rival| rival.owner(slot));
        let Some(rival) = rival.filter(|&rival| rival != own) else { return own };

        self.was_rivals_turn = !self.was_rivals_turn;
        if self.was_rivals_turn { rival } else { own }
    }

    pub fn on_failure(&mut self, node: Endpoint) {
        self.suspect = Some(node);
    }

    pub fn master_of(&self, slot: Slot) -> Endpoint {
        self.map.owner(slot).unwrap_or(self.sources[0])
    }

    /// Returns the least busy node of the slot's shard, except `failed`. Ties go round-robin.
    pub fn reader_of(&mut self, slot: Slot, failed: Option<Endpoint>, now: Time) -> Endpoint {
        let master = self.master_of(slot);
        let free_at = |node: &Endpoint| self.busy_until.get(node).map_or(now, |&at| at.max(now));
        let candidates = self.shards.rotate(master).filter(|&node| Some(node) != failed);
        candidates.min_by_key(free_at).unwrap_or(master)
    }

    /// Counts a request against the `capacity` per second of `node`; false if it exceeds that.
    pub fn admit(&mut self, node: Endpoint, capacity: u32, now: Time) -> bool {
        let until = self.busy_until.entry(node).or_insert(now);
        let has_room = *until <= now + BURST;
        if has_room {
            let cost = SimDuration::from_micros(1_000_000 / u64::from(capacity.max(1)));
            *until = now.max(*until) + cost;
        }
        has_room
    }
}
