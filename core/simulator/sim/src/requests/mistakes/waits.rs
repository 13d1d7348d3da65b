//! Finds programs that probably wait for a reply without a timeout.

use std::collections::BTreeMap;

use hashslot_base::{ConnId, SimDuration, Time};

use super::evidence::Evidence;
use super::failovers::Failovers;
use super::{Mistake, MistakeKind};
use crate::requests::{ClientId, Observation, Request};

/// A client that waits this long probably has no timeout. Common timeouts are up to 10 seconds.
pub const TIMEOUT_MAX: SimDuration = SimDuration::from_secs(12);

#[derive(Clone, Debug)]
struct Wait {
    program: ClientId,
    /// What the wait becomes if it lasts; `first_at` is its start.
    mistake: Mistake,
}

impl Wait {
    /// Some libraries give a command up but leave its connection open. So a wait does not count if
    /// the program has reached the node's successor. A health check or a handshake counts only
    /// while nothing else is served.
    fn overdue(&self, now: Time, failovers: &Failovers) -> Option<(ClientId, Mistake)> {
        let Mistake { first_at, node, request, .. } = self.mistake;
        let waited = now.since(first_at);
        let is_abandoned = || match request {
            Some(_) => failovers.has_moved_on(self.program, node, first_at),
            None => failovers.last_served(None).is_some_and(|at| now.since(at) < TIMEOUT_MAX),
        };
        (waited >= TIMEOUT_MAX && !is_abandoned()).then(|| {
            (self.program, Mistake { last_at: now, waited: Some(waited), ..self.mistake.clone() })
        })
    }
}

/// The open connections with an outstanding reply.
#[derive(Clone, Debug, Default)]
pub(super) struct Waits(BTreeMap<ConnId, Wait>);

impl Waits {
    pub(super) fn begin(&mut self, seen: &Observation, request: Option<Request>) {
        let mistake = Mistake::new(MistakeKind::NoTimeout, seen, request);
        self.0.entry(seen.conn).or_insert(Wait { program: seen.program, mistake });
    }

    /// Ends the connection's wait, if any, and returns its request.
    pub(super) fn end(
        &mut self,
        seen: &Observation,
        failovers: &Failovers,
        evidence: &mut Evidence,
    ) -> Option<Request> {
        let wait = self.0.remove(&seen.conn)?;
        if let Some((_, mistake)) = wait.overdue(seen.at, failovers) {
            evidence.prove(seen.program, mistake);
        }
        wait.mistake.request
    }

    pub(super) fn overdue(
        &self,
        now: Time,
        failovers: &Failovers,
    ) -> impl Iterator<Item = (ClientId, Mistake)> {
        self.0.values().filter_map(move |wait| wait.overdue(now, failovers))
    }
}
