//! Finds clients that take MOVED for an ordinary error, as a client for one server does.
//!
//! A client is suspected from its first MOVED until there is any sign of routing: its program uses
//! another node, or somebody fetches the map or tries the target soon afterwards.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{ConnId, Slot, Time};

use super::evidence::{Evidence, REFRESH_GRACE};
use super::{Mistake, MistakeKind};
use crate::client::Redirect;
use crate::requests::{Answer, ClientId, Observation, Seen};

/// This many round trips with MOVED need no waiting time, which a manual clock would not give.
const ROUNDS_MIN: u64 = 10;
/// Fewer redirects on an open connection may be probes.
const REDIRECTS_MIN: u64 = 3;

#[derive(Clone, Debug)]
struct Suspect {
    program: ClientId,
    mistake: Mistake,
    /// The slot and the connection of the first MOVED.
    slot: Slot,
    conn: ConnId,
    /// The number of batches with a MOVED on that connection, and the last of them.
    rounds: u64,
    batch: Option<u64>,
    has_left: bool,
}

impl Suspect {
    fn is_overdue(&self, now: Time) -> bool {
        now > self.mistake.first_at + REFRESH_GRACE
    }

    /// Whether later routing must be that of another process, and so excuses nothing.
    fn is_final(&self, now: Time) -> bool {
        self.rounds >= ROUNDS_MIN && (self.has_left || self.is_overdue(now))
    }

    fn has_given_up(&self, now: Time) -> bool {
        self.rounds >= ROUNDS_MIN
            || self.is_overdue(now) && (self.has_left || self.mistake.count >= REDIRECTS_MIN)
    }

    /// The connections of one library can have different names, or none before their handshake.
    fn is_routing(&self, seen: &Observation) -> bool {
        let is_own = seen.program == self.program;
        let is_target = Some(seen.node) == self.mistake.other;
        let is_prompt = !self.is_overdue(seen.at);
        match seen.what {
            Seen::MapFetched => is_own || is_prompt,
            Seen::ConnectFailed | Seen::Waiting { request: None } => is_target,
            Seen::Replied { request, .. } | Seen::Waiting { request: Some(request) } => {
                is_own && seen.node != self.mistake.node
                    || is_target && is_prompt && request.slot() == Some(self.slot)
            }
            _ => false,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Unfollowed {
    suspects: BTreeMap<ClientId, Suspect>,
    /// The clients that have fetched the slot map. Only final evidence counts against them.
    with_map: BTreeSet<ClientId>,
}

impl Unfollowed {
    pub(super) fn observe(&mut self, seen: &Observation, evidence: &mut Evidence) {
        self.suspects.retain(|&client, suspect| {
            let is_routing = suspect.is_routing(seen);
            if is_routing && suspect.is_final(seen.at) {
                evidence.prove(client, suspect.mistake.clone());
            }
            !is_routing
        });

        match seen.what {
            Seen::MapFetched => _ = self.with_map.insert(seen.client),
            Seen::Closed { by_client: true, .. } => {
                if let Some(suspect) = self.suspects.get_mut(&seen.client) {
                    suspect.has_left |= suspect.conn == seen.conn;
                }
            }
            _ => self.count_moved(seen),
        }
    }

    /// An attempt to reach a dead node is invisible, so a redirect to one proves nothing.
    fn count_moved(&mut self, seen: &Observation) {
        let Seen::Replied { request, answer, batch, .. } = seen.what else { return };
        let Answer::Redirected { kind: Redirect::Moved, slot, to, is_up: true } = answer else {
            return;
        };

        let first = Mistake::new(MistakeKind::NoClusterClient, seen, Some(request));
        let suspect = self.suspects.entry(seen.client).or_insert(Suspect {
            program: seen.program,
            mistake: Mistake { count: 0, other: to, ..first },
            slot,
            conn: seen.conn,
            rounds: 0,
            batch: None,
            has_left: false,
        });
        suspect.mistake.count += 1;
        suspect.mistake.last_at = seen.at;
        if suspect.conn == seen.conn && suspect.batch.replace(batch) != Some(batch) {
            suspect.rounds += 1;
        }
    }

    pub(super) fn proven(&self, now: Time) -> impl Iterator<Item = (ClientId, Mistake)> {
        let proven = self.suspects.iter().filter(move |(client, suspect)| {
            suspect.is_final(now) || suspect.has_given_up(now) && !self.with_map.contains(client)
        });
        proven.map(|(&client, suspect)| (client, suspect.mistake.clone()))
    }

    /// Passes the suspicion against a client that has lost its record on to the others.
    pub(super) fn fold(&mut self, client: ClientId) {
        self.with_map.remove(&client);
        if let Some(suspect) = self.suspects.remove(&client) {
            let others = self.suspects.entry(ClientId::OTHERS);
            others.and_modify(|all| all.mistake.merge(&suspect.mistake)).or_insert(suspect);
        }
    }
}
