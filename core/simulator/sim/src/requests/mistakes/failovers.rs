//! Finds programs that stay with a replaced master.
//!
//! If the old master runs or hangs, it sees their requests. A dead one sees nothing, since the
//! kernel refuses the connections. The evidence is then a program that was using it when it died,
//! and stays busy at other nodes, but neither fetches the map nor reaches the new master.

use std::collections::BTreeMap;

use hashslot_base::{SimDuration, Time};

use super::evidence::{Clue, Evidence, HINT};
use super::{Mistake, MistakeKind};
use crate::requests::{ClientId, Observation, Request};
use crate::step::Port;

/// How long after a failover a fresh map may still name the old master.
const PROPAGATION: SimDuration = SimDuration::from_millis(500);
/// How long a busy program may take to reach the successor of a dead master.
const ABSENCE_MAX: SimDuration = SimDuration::from_secs(8);
/// A program is using a node if it was served there this often, and this recently.
const IN_USE_REQUESTS: u64 = 10;
const IN_USE_WITHIN: SimDuration = SimDuration::from_secs(1);

#[derive(Clone, Copy, Debug)]
struct Failover {
    at: Time,
    new: Port,
}

/// One program's use of one node.
#[derive(Clone, Copy, Debug)]
struct Usage {
    client: ClientId,
    served: u64,
    served_at: Time,
    /// The node closed the connection while it was in use.
    is_cut_short: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Failovers {
    /// The last failover of each replaced master.
    replaced: BTreeMap<Port, Failover>,
    usage: BTreeMap<(ClientId, Port), Usage>,
    /// When each program last failed at a replaced master.
    failed_at: BTreeMap<ClientId, Time>,
    map_fetched_at: Option<Time>,
}

impl Failovers {
    pub(super) fn insert(&mut self, at: Time, old: Port, new: Port) {
        self.replaced.retain(|&node, failover| node != new && failover.new != old);
        self.replaced.insert(old, Failover { at, new });
    }

    pub(super) fn on_served(&mut self, seen: &Observation) {
        let new = Usage { client: seen.client, served: 0, served_at: seen.at, is_cut_short: false };
        let usage = self.usage.entry((seen.program, seen.node)).or_insert(new);
        *usage = Usage { served: usage.served + 1, ..new };
    }

    pub(super) fn on_disconnected(&mut self, seen: &Observation) {
        if let Some(usage) = self.usage.get_mut(&(seen.program, seen.node)) {
            usage.is_cut_short |=
                usage.served >= IN_USE_REQUESTS && seen.at <= usage.served_at + IN_USE_WITHIN;
        }
    }

    pub(super) fn on_map_fetched(&mut self, at: Time) {
        self.map_fetched_at = Some(at);
    }

    /// Takes note of a request that got READONLY or no reply. Concurrent requests count once.
    pub(super) fn on_failed(
        &mut self,
        seen: &Observation,
        request: Request,
        waited: SimDuration,
        evidence: &mut Evidence,
    ) {
        let Some(failover) = self.replaced.get(&seen.node) else { return };
        let sent_after = |time: Time| time + waited <= seen.at && time < seen.at;
        let last = self.failed_at.get(&seen.program).copied();
        if sent_after(failover.at + PROPAGATION) && last.is_none_or(sent_after) {
            self.failed_at.insert(seen.program, seen.at);
            let mistake = Mistake {
                other: Some(failover.new),
                waited: Some(seen.at.since(failover.at)),
                ..Mistake::new(MistakeKind::NoRefresh, seen, Some(request))
            };
            let stale_since = Some(seen.at);
            evidence.add(Clue { program: seen.program, mistake, weight: HINT, stale_since });
        }
    }

    /// Repeated MOVED from a replaced master to its successor shows a stale map, not a missing one.
    pub(super) fn attribute(&self, mistake: &mut Mistake) {
        if let Some(failover) = self.replaced.get(&mistake.node)
            && (mistake.kind, mistake.other) == (MistakeKind::NoSlotMap, Some(failover.new))
        {
            mistake.kind = MistakeKind::NoRefresh;
            mistake.waited = Some(mistake.first_at.since(failover.at));
        }
    }

    /// Whether the successor of `node` has served `program` after `since`.
    pub(super) fn has_moved_on(&self, program: ClientId, node: Port, since: Time) -> bool {
        let usage = self.replaced.get(&node).and_then(|by| self.usage.get(&(program, by.new)));
        usage.is_some_and(|usage| usage.served_at > since)
    }

    /// When a node last served `program`, or any program.
    pub(super) fn last_served(&self, program: Option<ClientId>) -> Option<Time> {
        let all = self.usage.iter();
        let own = all.filter(|((user, _), _)| program.is_none_or(|program| program == *user));
        own.map(|(_, usage)| usage.served_at).max()
    }

    /// The programs that have not yet found the successor of a dead master.
    pub(super) fn missed(&self) -> impl Iterator<Item = (ClientId, Mistake)> {
        self.usage.iter().filter_map(|(&(program, node), usage)| {
            let failover = self.replaced.get(&node).filter(|_| usage.is_cut_short)?;
            let (first_at, last_at) = (failover.at + ABSENCE_MAX, self.last_served(Some(program))?);
            let is_missed = last_at >= first_at
                && self.map_fetched_at.is_none_or(|at| at < failover.at)
                && !self.has_moved_on(program, node, usage.served_at);
            let mistake = Mistake {
                client: usage.client,
                kind: MistakeKind::NoRefresh,
                count: 1,
                first_at,
                last_at,
                node,
                other: Some(failover.new),
                request: None,
                pairs: Vec::new(),
                waited: Some(last_at.since(failover.at)),
            };
            is_missed.then_some((program, mistake))
        })
    }

    pub(super) fn forget(&mut self, program: ClientId) {
        self.usage.retain(|&(user, _), _| user != program);
        self.failed_at.remove(&program);
    }
}
