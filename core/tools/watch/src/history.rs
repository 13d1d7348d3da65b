//! The moments and events that were seen, in bounded memory.
//!
//! Over budget, every second moment without an event is dropped from the older half. If that is not
//! enough, the oldest moments are dropped with their events.

use std::collections::{BTreeSet, VecDeque};

use hashslot_message::Message;
use hashslot_stage::observed::{ObservedCluster, ObservedNode};

use crate::cluster::Cluster;
use crate::events::Detector;
use crate::{Event, EventKind, Evidence, Frame, Poll, projection, status};

const AGE_MS_MAX: u64 = 3_600_000;
const EVENTS_MAX: usize = 200;
/// The time in which the same move of slots is not reported again: a reshard repeats it every poll.
const REPEAT_MS: u64 = 15_000;
/// An estimate of the memory of a note.
const NOTE_BYTES: usize = 1_024;

/// The last hour of a watched cluster.
#[derive(Default)]
pub struct History {
    cluster: Cluster,
    detector: Detector,
    moments: VecDeque<Moment>,
    events: Vec<Event>,
    bytes: usize,
}

struct Moment {
    time_ms: u64,
    cluster: ObservedCluster,
    releases: Vec<String>,
    notes: Vec<Message>,
    evidence: Evidence,
}

impl History {
    /// The budget of [`History::bytes`]. The newest moment is kept even if it is larger.
    pub const BYTES_MAX: usize = 16 << 20;

    /// Adds the moment that `poll` has seen. There is none until a node has replied.
    pub fn record(&mut self, poll: &Poll) {
        self.cluster.apply(poll);
        if self.cluster.nodes.is_empty() {
            return;
        }
        let moment = Moment::of(&self.cluster);
        let before = &self.moments.back().unwrap_or(&moment).cluster;
        let mut events = self.detector.detect(&self.cluster, before, &moment.cluster);
        // The first poll shows a state of unknown age, not a change.
        events.retain(|event| !self.moments.is_empty() && !self.repeats(event));
        self.events.extend(events);
        self.bytes += moment.bytes();
        self.moments.push_back(moment);
        self.shrink();
    }

    /// The last moment up to `at_ms`, or the oldest one. `None` asks for the newest.
    pub fn frame(&self, at_ms: Option<u64>) -> Option<Frame> {
        let Moment { time_ms, cluster, releases, notes, .. } = self.moment(at_ms)?;
        Some(Frame {
            time_ms: *time_ms,
            first_ms: self.moments.front()?.time_ms,
            last_ms: self.moments.back()?.time_ms,
            cluster: cluster.clone(),
            releases: releases.clone(),
            answered: cluster.nodes.iter().filter(|node| status::answers(node)).count(),
            caption: status::caption(cluster, &self.events, *time_ms),
            notes: notes.clone(),
            events: self.events.clone(),
        })
    }

    /// The replies behind the [`frame`](History::frame) of `at_ms`.
    pub fn evidence(&self, at_ms: Option<u64>) -> Option<Evidence> {
        Some(self.moment(at_ms)?.evidence.clone())
    }

    /// An estimate of the memory that the moments take.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn moment(&self, at_ms: Option<u64>) -> Option<&Moment> {
        let at_ms = at_ms.unwrap_or(u64::MAX);
        let count = self.moments.partition_point(|moment| moment.time_ms <= at_ms);
        self.moments.get(count.saturating_sub(1))
    }

    fn repeats(&self, event: &Event) -> bool {
        let is_recent = |old: &&Event| event.time_ms - old.time_ms < REPEAT_MS;
        matches!(event.kind, EventKind::SlotOpened | EventKind::SlotsMoved)
            && self.events.iter().rev().take_while(is_recent).any(|old| old.text == event.text)
    }

    fn shrink(&mut self) {
        self.events.drain(..self.events.len().saturating_sub(EVENTS_MAX));
        if self.bytes > History::BYTES_MAX {
            self.thin();
        }
        while self.moments.len() > 1 {
            let oldest = &self.moments[0];
            let time_ms = oldest.time_ms;
            if self.bytes <= History::BYTES_MAX && self.cluster.now_ms - time_ms <= AGE_MS_MAX {
                break;
            }
            self.bytes -= oldest.bytes();
            self.events.retain(|event| event.time_ms > time_ms);
            self.moments.pop_front();
        }
    }

    fn thin(&mut self) {
        let eventful: BTreeSet<u64> = self.events.iter().map(|event| event.time_ms).collect();
        let middle_ms = self.moments[self.moments.len() / 2].time_ms;
        let mut is_kept = false;
        self.moments.retain(|moment| {
            if moment.time_ms >= middle_ms || eventful.contains(&moment.time_ms) {
                return true;
            }
            is_kept = !is_kept;
            is_kept
        });
        self.bytes = self.moments.iter().map(Moment::bytes).sum();
    }
}

impl Moment {
    fn of(cluster: &Cluster) -> Moment {
        let observed = projection::project(cluster);
        let releases: BTreeSet<_> = cluster.nodes.values().flat_map(|node| &node.release).collect();
        Moment {
            time_ms: cluster.now_ms,
            releases: releases.into_iter().cloned().collect(),
            notes: status::notes(cluster),
            evidence: Evidence::new(cluster, &observed),
            cluster: observed,
        }
    }

    fn bytes(&self) -> usize {
        let of_node = |node: &ObservedNode| {
            let slots = size_of_val(&*node.slots) + size_of_val(&*node.open);
            let views = size_of_val(&*node.opinions) + size_of_val(&*node.dissent);
            size_of_val(node) + node.name.len() + node.address.len() + slots + views
        };
        size_of_val(self)
            + size_of_val(&*self.cluster.ring)
            + self.cluster.nodes.iter().map(of_node).sum::<usize>()
            + self.notes.len() * NOTE_BYTES
            + self.evidence.bytes()
    }
}
