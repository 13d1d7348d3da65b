//! Mistakes with MOVED and ASK, by the rules of the cluster specification.
//!
//! A redirect is *followed* when the same request arrives at its target, on whichever connection.
//! Only what a program does after it was served there counts against it. So pipelines, redirect
//! loops and redirects to a dead node are not its fault.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{ConnId, SimDuration, Slot, Time};

use super::evidence::{Clue, HINT, PROOF};
use super::{Mistake, MistakeKind};
use crate::client::Redirect;
use crate::requests::{ClientId, Observation, Request};
use crate::step::Port;

/// The capacity of each table of hops.
const ENTRIES_MAX: usize = 512;
/// A request that reaches the target later than this does not follow the redirect.
const FOLLOW_WITHIN: SimDuration = SimDuration::from_secs(30);
/// A clue from a new connection weighs less by this factor: it may be a new process.
const NEW_CONNECTION_DISCOUNT: u32 = 4;

/// A MOVED or ASK reply.
pub(super) struct Redirected {
    pub(super) request: Request,
    pub(super) kind: Redirect,
    pub(super) slot: Slot,
    pub(super) to: Port,
    pub(super) is_asking: bool,
}

/// A redirect that a program was given.
#[derive(Clone, Copy, Debug)]
struct Hop {
    program: ClientId,
    kind: Redirect,
    slot: Slot,
    from: Port,
    to: Port,
    /// The connection on which a faulty program will get its next MOVED.
    conn: ConnId,
    /// When the program first got this redirect.
    told_at: Time,
    /// When it last got or followed it.
    at: Time,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Redirects {
    /// The redirects not yet followed, by the request's fingerprint and the target.
    pending: BTreeMap<(u64, Port), Hop>,
    followed: BTreeMap<(ClientId, Slot, Redirect), Hop>,
    /// The open connections that were part of a hop.
    open: BTreeSet<ConnId>,
    /// When a connection to each node last failed. After that, it is right to ask another node.
    failed_at: BTreeMap<Port, Time>,
}

impl Redirects {
    pub(super) fn on_served(&mut self, seen: &Observation, request: &Request) {
        let Some(mut hop) = self.take_pending(seen, request) else { return };
        hop.at = seen.at;
        if hop.kind == Redirect::Ask {
            (hop.program, hop.conn) = (seen.program, seen.conn);
            self.open.insert(seen.conn);
        }
        insert_bounded(&mut self.followed, (hop.program, hop.slot, hop.kind), hop);
    }

    /// After an error such as TRYAGAIN, a client may retry at any node.
    pub(super) fn on_refused(&mut self, seen: &Observation, request: &Request) {
        self.take_pending(seen, request);
        if let Some(slot) = request.slot() {
            self.followed.remove(&(seen.program, slot, Redirect::Moved));
            self.followed.remove(&(seen.program, slot, Redirect::Ask));
        }
    }

    pub(super) fn on_closed(&mut self, seen: &Observation, has_failed: bool) {
        self.open.remove(&seen.conn);
        if has_failed {
            self.failed_at.insert(seen.node, seen.at);
        }
    }

    pub(super) fn on_redirect(
        &mut self,
        seen: &Observation,
        reply: &Redirected,
        waited: SimDuration,
    ) -> Option<Clue> {
        let Observation { at, program, conn, node: from, .. } = *seen;
        let Redirected { request, kind, slot, to, .. } = *reply;
        let previous = self.take_pending(seen, &request);
        let clue = match kind {
            Redirect::Moved if !reply.is_asking => self.judge_moved(seen, reply, previous, waited),
            Redirect::Moved | Redirect::Ask => None,
        };
        let told_at = clue.as_ref().and_then(|clue| clue.stale_since).unwrap_or(at);
        let hop = Hop { program, kind, slot, from, to, conn, told_at, at };
        insert_bounded(&mut self.pending, (request.fingerprint, to), hop);
        self.open.insert(conn);
        clue
    }

    /// Judges a request that got MOVED. `previous` is the redirect that sent it to this node.
    fn judge_moved(
        &mut self,
        seen: &Observation,
        reply: &Redirected,
        previous: Option<Hop>,
        waited: SimDuration,
    ) -> Option<Clue> {
        let clue = |kind, weight, stale_since| {
            let mistake = Mistake::new(kind, seen, Some(reply.request));
            let mistake = Mistake { other: Some(reply.to), ..mistake };
            Clue { program: seen.program, mistake, weight, stale_since }
        };
        if let Some(hop) = previous {
            let is_sent_back = hop.kind == Redirect::Ask && hop.from == reply.to;
            return (is_sent_back && self.is_undisturbed(&hop))
                .then(|| clue(MistakeKind::NoAsking, PROOF, None));
        }
        let mut take = |kind, way: (Port, Port), weight: u32| {
            let key = (seen.program, reply.slot, kind);
            let hop = *self.followed.get(&key)?;
            let weight = match hop.conn == seen.conn {
                true => weight,
                false if self.open.contains(&hop.conn) => return None,
                false => weight / NEW_CONNECTION_DISCOUNT,
            };
            self.followed.remove(&key);
            let knew_better = (hop.from, hop.to) == way && hop.at + waited <= seen.at;
            (knew_better && self.is_undisturbed(&hop)).then_some((weight, hop.told_at))
        };
        if let Some((weight, _)) = take(Redirect::Ask, (reply.to, seen.node), PROOF) {
            return Some(clue(MistakeKind::AskKeptInMap, weight, None));
        }
        let (weight, told_at) = take(Redirect::Moved, (seen.node, reply.to), HINT)?;
        Some(clue(MistakeKind::NoSlotMap, weight, Some(told_at)))
    }

    fn is_undisturbed(&self, hop: &Hop) -> bool {
        [hop.from, hop.to].iter().all(|node| self.failed_at.get(node).is_none_or(|&at| at < hop.at))
    }

    fn take_pending(&mut self, seen: &Observation, request: &Request) -> Option<Hop> {
        if self.pending.is_empty() {
            return None;
        }
        let hop = self.pending.remove(&(request.fingerprint, seen.node))?;
        (seen.at <= hop.at + FOLLOW_WITHIN).then_some(hop)
    }
}

/// A full table keeps its lowest keys, a stable sample however many slots a program cycles
/// through. It is cleared when that sample has gone out of use.
fn insert_bounded<K: Ord>(table: &mut BTreeMap<K, Hop>, key: K, hop: Hop) {
    if table.len() >= ENTRIES_MAX {
        match table.first_key_value() {
            Some((_, first)) if hop.at > first.at + FOLLOW_WITHIN => table.clear(),
            _ => _ = table.pop_last(),
        }
    }
    table.insert(key, hop);
}
