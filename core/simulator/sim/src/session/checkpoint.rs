//! Checkpoints: saved states from which a run can be replayed.
//!
//! Any time in a long run must be reachable within one frame, with bounded memory. So the world is
//! cloned about once a simulated second, and the times in between are replayed. When the budget is
//! exceeded, every second checkpoint in the older half is dropped, so that recent times stay quick
//! to reach and old ones take a little longer. The first checkpoint stays, unless the script after
//! it is discarded.
//!
//! A clone costs as much as a few hundred events, so none is taken while there is no input and
//! little activity, which replays quickly. A world larger than the budget has only its first
//! checkpoint. A reshard writes all over the key trees, and so copies them after each clone: while
//! redis-cli works, the interval grows with the number of keys.
//!
//! Clones share unchanged state, so the size of a checkpoint is what changed since the previous
//! one: the node state that changes every second, the keys that clients can have touched, and each
//! new large value. The estimate is an upper bound.

use std::sync::Arc;

use hashslot_base::{SimDuration, Time};
use hashslot_store::Keyspace;

use super::replay::ReplayState;
use crate::redis_cli::Status;

/// The simulated time between checkpoints.
const INTERVAL: SimDuration = SimDuration::from_secs(1);
/// Without input, a checkpoint is deferred until this many events have happened, or for at most
/// `QUIET_MAX`.
const QUIET_EVENTS: u64 = 1_000;
const QUIET_MAX: SimDuration = SimDuration::from_secs(10);
/// While redis-cli works, this many keys add one `INTERVAL`.
const KEYS_PER_INTERVAL: u64 = 5_000;

/// The maximum overhead of a key, excluding its value, across all trees that index it.
const KEY_BYTES: u64 = 512;
/// The maximum number of bytes of key trees that one script entry changes.
const ENTRY_BYTES: u64 = 32 << 10;
/// The bytes that a node stores per client.
const CLIENT_BYTES: u64 = 1 << 10;
/// The bytes that change per pair of nodes, including their connection.
const PAIR_BYTES: u64 = 448;
/// The remaining bytes per node.
const NODE_BYTES: u64 = 16 << 10;

/// The checkpoints of one branch, oldest first. Branches share those before the fork.
#[derive(Clone, Debug)]
pub struct Checkpoints {
    list: Vec<Checkpoint>,
    /// The last time at which a checkpoint was considered.
    considered_at: Time,
    bytes_max: u64,
    /// Whether one clone fits in the budget.
    has_room: bool,
    dropped: u64,
}

#[derive(Clone, Debug)]
struct Checkpoint {
    at: Time,
    moment: Arc<ReplayState>,
    /// The cumulative size of the script at this checkpoint, in bytes.
    script_bytes: u64,
    /// The estimated size of the checkpoint, in bytes.
    bytes: u64,
}

impl Checkpoints {
    pub fn new(first: ReplayState, bytes_max: u64) -> Checkpoints {
        let (at, bytes) = (first.world.now(), nodes_bytes(&first));
        let list = vec![Checkpoint { at, moment: Arc::new(first), script_bytes: 0, bytes }];
        Checkpoints { list, considered_at: at, bytes_max, has_room: bytes <= bytes_max, dropped: 0 }
    }

    /// The earliest time of the next checkpoint; `Time::MAX` if none fits in the budget.
    pub fn due_at(&self) -> Time {
        if self.has_room { self.considered_at + INTERVAL } else { Time::MAX }
    }

    /// Takes a checkpoint if one is due. `script_bytes` is the script's cumulative size.
    pub fn save_if_due(&mut self, moment: &ReplayState, script_bytes: u64) {
        let now = moment.world.now();
        if now < self.due_at() {
            return;
        }
        self.considered_at = now;
        let last = self.list.last().expect("the last checkpoint always stays");
        let is_quiet = script_bytes == last.script_bytes
            && moment.entries() == last.moment.entries()
            && moment.world.event_count() < last.moment.world.event_count() + QUIET_EVENTS;
        if is_redis_cli_working(moment)
            && now.since(last.at).micros() / INTERVAL.micros() < keys(moment) / KEYS_PER_INTERVAL
        {
            return;
        }
        if !is_quiet || now >= last.at + QUIET_MAX {
            self.save(moment, script_bytes);
        }
    }

    /// Takes a checkpoint unconditionally, thinning out older ones to fit the budget.
    pub fn save(&mut self, moment: &ReplayState, script_bytes: u64) {
        let at = moment.world.now();
        let bytes = self.list.last().map_or(0, |last| estimate_bytes(moment, script_bytes, last));
        self.list.push(Checkpoint { at, moment: Arc::new(moment.clone()), script_bytes, bytes });
        while self.bytes() > self.bytes_max && self.list.len() > 2 {
            self.thin_out();
        }
    }

    fn bytes(&self) -> u64 {
        self.list.iter().map(|kept| kept.bytes).sum()
    }

    /// The time of the oldest checkpoint.
    pub fn first_at(&self) -> Time {
        self.list.first().map_or(Time::ZERO, |kept| kept.at)
    }

    pub fn newest(&self) -> &ReplayState {
        &self.list.last().expect("the last checkpoint always stays").moment
    }

    /// Drops the checkpoints before this script index. The newest must not be among them.
    pub fn drop_before(&mut self, place: usize) {
        let before = self.list.len();
        self.list.retain(|kept| kept.moment.entries() >= place);
        self.dropped += (before - self.list.len()) as u64;
    }

    /// Returns the last checkpoint at or before `time`, or the first if there is none.
    pub fn nearest(&self, time: Time) -> &ReplayState {
        let after = self.list.partition_point(|kept| kept.at <= time);
        &self.list[after.saturating_sub(1)].moment
    }

    /// The oldest state.
    pub fn first(&self) -> &ReplayState {
        &self.list[0].moment
    }

    /// Iterates over the states, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &ReplayState> {
        self.list.iter().map(|kept| &*kept.moment)
    }

    /// Returns a copy without the checkpoints after `moment`. One of the same time can be later.
    pub fn up_to(&self, moment: &ReplayState) -> Checkpoints {
        let time = moment.world.now();
        let is_earlier =
            |kept: &Checkpoint| kept.at <= time && kept.moment.entries() <= moment.entries();
        let kept = self.list.partition_point(is_earlier).max(1);
        Checkpoints { list: self.list[..kept].to_vec(), considered_at: time, ..*self }
    }

    #[cfg(test)]
    pub fn count(&self) -> usize {
        self.list.len()
    }

    /// The number of checkpoints dropped to meet the budget.
    pub fn dropped(&self) -> u64 {
        self.dropped
    }

    /// Drops every second checkpoint of the older half; at least one if there are three.
    fn thin_out(&mut self) {
        let half = self.list.len().div_ceil(2);
        let before = self.list.len();
        let mut place = 0;
        self.list.retain(|_| {
            place += 1;
            place > half || place % 2 == 1
        });
        self.dropped += (before - self.list.len()) as u64;
    }
}

/// Returns an upper bound on the bytes that a checkpoint adds to the previous one.
fn estimate_bytes(moment: &ReplayState, script_bytes: u64, before: &Checkpoint) -> u64 {
    let world = &moment.world;
    let entries = moment.entries().saturating_sub(before.moment.entries()) as u64;
    let is_resharding = is_redis_cli_working(moment) || is_redis_cli_working(&before.moment);
    let changed = if is_resharding { u64::MAX } else { entries * ENTRY_BYTES };
    nodes_bytes(moment)
        + (keys(moment) * KEY_BYTES).min(changed)
        + large_values(moment, &before.moment)
        + world.requests().bytes_since(before.moment.world.requests())
        + script_bytes.saturating_sub(before.script_bytes)
        + world.external_connections() as u64 * CLIENT_BYTES
}

fn keys(moment: &ReplayState) -> u64 {
    moment.world.servers().map(|(.., server)| server.node.keyspace().len() as u64).sum()
}

fn is_redis_cli_working(moment: &ReplayState) -> bool {
    moment.world.redis_clis().any(|(_, process)| process.status() == Status::Working)
}

/// Returns the bytes of the large values written since `before`.
fn large_values(moment: &ReplayState, before: &ReplayState) -> u64 {
    let none = Keyspace::new();
    let new = |id, now: &Keyspace| {
        let then = before.world.servers().find(|(known, ..)| *known == id);
        now.large_bytes_since(then.map_or(&none, |(.., then)| then.node.keyspace()), ENTRY_BYTES)
    };
    moment.world.servers().map(|(id, _, server)| new(id, server.node.keyspace())).sum()
}

/// Estimates the bytes of all nodes' peer tables and slot maps.
fn nodes_bytes(moment: &ReplayState) -> u64 {
    let nodes = moment.world.servers().count() as u64;
    nodes * (nodes * PAIR_BYTES + NODE_BYTES)
}
