//! Detects the mistakes of real clients from what the nodes can see.
//!
//! The rules prefer a missed mistake to a false one. Unnamed connections may belong to one program
//! or to many, requests may be in flight when a redirect arrives, and libraries refresh their slot
//! map in the background. Every table is bounded.

mod evidence;
mod failovers;
mod redirects;
mod unfollowed;
mod waits;

use hashslot_base::{SimDuration, Time};

use super::{Answer, ClientId, KeyPair, Observation, Refusal, Request, Seen};
use crate::step::Port;
use evidence::Evidence;
use failovers::Failovers;
use redirects::Redirects;
use unfollowed::Unfollowed;
pub use waits::TIMEOUT_MAX;
use waits::Waits;

/// A kind of mistake in a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MistakeKind {
    /// It follows MOVED, but asks the wrong node again the next time.
    NoSlotMap,
    /// It follows ASK without sending ASKING.
    NoAsking,
    /// It takes the target of an ASK for the slot's owner.
    AskKeptInMap,
    /// It stays with a master that has been replaced.
    NoRefresh,
    /// It waits for a reply for [`TIMEOUT_MAX`] or longer.
    NoTimeout,
    /// It repeats a write that was executed but not answered.
    BlindRetry,
    /// It sends a command with keys of several slots.
    CrossSlot,
    /// It does not follow MOVED at all.
    NoClusterClient,
    /// It uses a database other than 0.
    OtherDatabase,
    /// Its script uses an undeclared key of another node or slot.
    UndeclaredKey,
    /// It sends SORT with a BY or GET pattern that a cluster refuses.
    SortPattern,
}

impl MistakeKind {
    /// All kinds.
    pub const ALL: [MistakeKind; 11] = [
        MistakeKind::NoSlotMap,
        MistakeKind::NoAsking,
        MistakeKind::AskKeptInMap,
        MistakeKind::NoRefresh,
        MistakeKind::NoTimeout,
        MistakeKind::BlindRetry,
        MistakeKind::CrossSlot,
        MistakeKind::NoClusterClient,
        MistakeKind::OtherDatabase,
        MistakeKind::UndeclaredKey,
        MistakeKind::SortPattern,
    ];

    /// The name in JSON and metrics.
    pub fn name(self) -> &'static str {
        match self {
            MistakeKind::NoSlotMap => "no_slot_map",
            MistakeKind::NoAsking => "no_asking",
            MistakeKind::AskKeptInMap => "ask_kept_in_map",
            MistakeKind::NoRefresh => "no_refresh",
            MistakeKind::NoTimeout => "no_timeout",
            MistakeKind::BlindRetry => "blind_retry",
            MistakeKind::CrossSlot => "cross_slot",
            MistakeKind::NoClusterClient => "no_cluster_client",
            MistakeKind::OtherDatabase => "other_database",
            MistakeKind::UndeclaredKey => "undeclared_key",
            MistakeKind::SortPattern => "sort_pattern",
        }
    }

    /// Whether a healthy cluster refuses the request, wherever the client sends it.
    pub fn is_incompatibility(self) -> bool {
        use MistakeKind::{CrossSlot, OtherDatabase, SortPattern, UndeclaredKey};
        matches!(self, CrossSlot | OtherDatabase | UndeclaredKey | SortPattern)
    }

    /// False if a correct client can look the same: it may have a long timeout, or mean to send
    /// the same write twice.
    pub fn is_certain(self) -> bool {
        !matches!(self, MistakeKind::NoTimeout | MistakeKind::BlindRetry)
    }
}

/// A mistake of one program, with the evidence of its first occurrence.
#[derive(Clone, Debug, PartialEq)]
pub struct Mistake {
    /// The client that made it first.
    pub client: ClientId,
    /// What it did wrong.
    pub kind: MistakeKind,
    /// The number of occurrences.
    pub count: u64,
    /// The time of the first occurrence.
    pub first_at: Time,
    /// The time of the last occurrence.
    pub last_at: Time,
    /// The node to which the request was sent.
    pub node: Port,
    /// The owner of its slot, if that is another node.
    pub other: Option<Port>,
    /// The request; `None` if no node has seen one.
    pub request: Option<Request>,
    /// For `NoTimeout` the wait; for `NoRefresh` the time since the failover.
    pub waited: Option<SimDuration>,
    /// For `CrossSlot`, an example of each command and pattern of keys, up to a limit.
    pub pairs: Vec<KeyPair>,
}

impl Mistake {
    fn new(kind: MistakeKind, seen: &Observation, request: Option<Request>) -> Mistake {
        let Observation { at, client, node, .. } = *seen;
        Mistake {
            client,
            kind,
            count: 1,
            first_at: at,
            last_at: at,
            node,
            other: None,
            request,
            waited: None,
            pairs: Vec::new(),
        }
    }

    /// Adds the occurrences of a `later` mistake of the same kind.
    pub fn merge(&mut self, later: &Mistake) {
        self.count += later.count;
        self.last_at = self.last_at.max(later.last_at);
        later.pairs.iter().for_each(|pair| pair.add_to(&mut self.pairs));
    }
}

/// The state of all rules.
#[derive(Clone, Debug, Default)]
pub(super) struct Detector {
    redirects: Redirects,
    failovers: Failovers,
    unfollowed: Unfollowed,
    waits: Waits,
    evidence: Evidence,
}

impl Detector {
    pub(super) fn observe(&mut self, seen: &Observation) {
        let Detector { redirects, failovers, unfollowed, waits, evidence } = self;
        unfollowed.observe(seen, evidence);
        match seen.what {
            Seen::Replied { request, answer, is_asking, waited, .. } => match answer {
                Answer::Served => {
                    failovers.on_served(seen);
                    redirects.on_served(seen, &request);
                }
                Answer::Redirected { kind, slot, to: Some(to), .. } => {
                    let reply = redirects::Redirected { request, kind, slot, to, is_asking };
                    if let Some(mut clue) = redirects.on_redirect(seen, &reply, waited) {
                        failovers.attribute(&mut clue.mistake);
                        evidence.add(clue);
                    }
                }
                Answer::Redirected { to: None, .. } | Answer::Refused(Refusal::CrossSlot) => {}
                Answer::ScriptNeeded => redirects.on_refused(seen, &request),
                Answer::Refused(refusal) => {
                    redirects.on_refused(seen, &request);
                    if refusal == Refusal::ReadOnly {
                        failovers.on_failed(seen, request, waited, evidence);
                    }
                }
            },
            Seen::Incompatible { kind, request, pair } => {
                let mistake = Mistake::new(kind, seen, Some(request));
                evidence.prove(seen.program, Mistake { pairs: Vec::from_iter(pair), ..mistake });
            }
            Seen::MapFetched => {
                failovers.on_map_fetched(seen.at);
                evidence.on_map_fetched(seen.at);
            }
            Seen::Waiting { request } => waits.begin(seen, request),
            Seen::Resumed { .. } => _ = waits.end(seen, failovers, evidence),
            Seen::Closed { by_client, waited } => {
                redirects.on_closed(seen, !by_client || waited.is_some());
                if let Some((request, waited)) = waits.end(seen, failovers, evidence).zip(waited) {
                    failovers.on_failed(seen, request, waited, evidence);
                }
                if !by_client {
                    failovers.on_disconnected(seen);
                }
            }
            // Correct libraries reconnect to a dead node in the background.
            Seen::ConnectFailed => redirects.on_closed(seen, true),
            Seen::DoneTwice { request, .. } => {
                let mistake = Mistake::new(MistakeKind::BlindRetry, seen, Some(request));
                evidence.prove(seen.program, mistake);
            }
        }
    }

    pub(super) fn on_failover(&mut self, at: Time, old: Port, new: Port) {
        self.failovers.insert(at, old, new);
    }

    /// Drops the state of a client that no longer has a record. Its mistakes go to the others.
    pub(super) fn forget(&mut self, client: ClientId) {
        self.failovers.forget(client);
        self.unfollowed.fold(client);
        self.evidence.fold(client);
    }

    /// Returns at most one mistake of each kind for each program,
    /// but `NoClusterClient` for each client.
    pub(super) fn findings(&self, now: Time) -> Vec<Mistake> {
        let mut evidence = self.evidence.clone();
        let ongoing = self.waits.overdue(now, &self.failovers).chain(self.failovers.missed());
        for (program, mistake) in ongoing.chain(self.unfollowed.proven(now)) {
            evidence.prove(program, mistake);
        }
        evidence.mistakes()
    }
}
