//! The invariant and hazard checker, which runs after every event.
//!
//! Only the world sees all nodes at once. It checks the invariants after each input to a node, and
//! checks for hazards at the few points where one can arise (a promotion, a resync, a restart, a
//! reply to the workload). A hazard becomes an event, caused by its trigger; an invariant violation
//! is stored for the caller.
//!
//! The checks take constant time per event: each replica's master is cached by actor, and two
//! masters are compared only after a promotion has taken slots from one of them.

pub mod agreement;
pub(crate) mod auditor;
pub mod hazard;
pub mod invariant;
pub mod ledger;
mod locks;
mod lost_writes;
mod replica_reads;
pub mod slot_owner_candidates;

pub use auditor::{Auditor, settle_time};

use hashslot_base::{ActorId, Digest, EventId, NodeId, SlotSet};
use hashslot_node::{Fact, Health};

use crate::actor::Server;
use crate::client::{ClientNote, KeyNumber};
use crate::event::EventKind;
use crate::requests::NodeChange;
use crate::world::effects::CausedBy;
use crate::{Trace, World};
use agreement::{AgreementView, Disagreement, agreement};
use hazard::{HazardContext, HazardDetector, HazardTrigger, overlap};
use invariant::{Invariants, NodeCounters, NodeObservation, ObservationKind, Offsets, Violation};
use ledger::Ledger;
use locks::Locks;
use lost_writes::writes_at;
use replica_reads::{ReplicaReads, StaleReply};

/// The state of the invariant and hazard checks.
#[derive(Clone, Debug, Default)]
pub struct InvariantChecker {
    invariants: Invariants,
    hazards: HazardDetector,
    locks: Locks,
    replica_reads: ReplicaReads,
    /// The first violation of each invariant.
    violations: Vec<Violation>,
    /// The per-server state, indexed by actor; unused for clients.
    servers: Vec<ServerRecord>,
    /// The acknowledged writes held by a node whose process is being replaced.
    writes_before_restart: Vec<KeyNumber>,
}

/// The checker's state for one server.
#[derive(Clone, Copy, Debug, Default)]
struct ServerRecord {
    id: Option<NodeId>,
    incarnation: u32,
    /// The actor of the node's master.
    master: Option<ActorId>,
    /// The new master that has taken slots which this node may still serve.
    superseded_by: Option<ActorId>,
    /// The node's epochs and offsets at the last invariant check.
    counters: Option<NodeCounters>,
}

impl World {
    /// The invariant violations so far, the first of each invariant. Empty in a correct run.
    pub fn violations(&self) -> &[Violation] {
        &self.checker.violations
    }

    /// The state of hazard detection, including the writes known to be lost.
    pub fn hazards(&self) -> &HazardDetector {
        &self.checker.hazards
    }

    /// Checks that all running nodes agree on slots, roles and epochs.
    pub fn agreement(&self) -> Result<(), Disagreement> {
        self.agreement_but_for(&SlotSet::default())
    }

    /// Checks that all running nodes agree on slots, roles and epochs, ignoring the ownership of
    /// `slots`.
    pub fn agreement_but_for(&self, slots: &SlotSet) -> Result<(), Disagreement> {
        let running = self.servers().filter(|(_, _, server)| server.is_running());
        agreement(running.map(|(actor, _, server)| AgreementView::of(actor, &server.node)), slots)
    }

    /// Records a node's fact or a client's note as an event, and runs the checks that it triggers.
    pub(super) fn record_and_check(
        &mut self,
        by: CausedBy,
        kind: EventKind,
        trace: &mut Trace,
    ) -> EventId {
        let trigger = match &kind {
            EventKind::Fact(fact) => self.check_fact(by.0, fact),
            EventKind::Client(note) => {
                let stale = self.check_read(by.0, note);
                // Standalone servers have separate keyspaces, so their locks are independent.
                let is_cluster = self.setup.config.cluster_enabled.is_on();
                let lock = || self.checker.locks.note(by.0, self.now(), note);
                workload_trigger(note).or_else(|| is_cluster.then(lock)?).or(stale)
            }
            _ => None,
        };
        let change = if let EventKind::Fact(fact) = &kind { NodeChange::of(fact) } else { None };
        let event = self.emit(by, kind, trace);
        if let Some(change) = change {
            self.observe_change(by.0, change, event);
        }
        if let Some(trigger) = trigger {
            self.check_hazards(trigger, Some(event), trace);
        }
        event
    }

    /// Tracks reads from replicas. External clients share one actor, so their replies cannot be
    /// matched and are skipped.
    fn check_read(&mut self, client: ActorId, note: &ClientNote) -> Option<HazardTrigger> {
        if self.external.as_ref().is_some_and(|external| external.actor == client) {
            return None;
        }
        let trigger = self.checker.replica_reads.note(client, note);
        if let Some(read) = StaleReply::of(self, note) {
            self.checker.replica_reads.expect(client, read);
        }
        trigger
    }

    /// Checks the invariants against a node's fact. Returns a hazard trigger if the fact is one.
    fn check_fact(&mut self, actor: ActorId, fact: &Fact) -> Option<HazardTrigger> {
        if let (Fact::ElectionWon { .. }, Some(server)) = (fact, self.server(actor)) {
            let known = membership(server);
            self.check_invariants(actor, ObservationKind::Membership(known));
        }
        self.check_invariants(actor, ObservationKind::Fact(fact));
        match fact {
            Fact::BecameMaster { .. } => {
                self.mark_superseded(actor);
                Some(HazardTrigger::Promoted(actor))
            }
            Fact::FullSyncDone { .. } => Some(HazardTrigger::Resynced),
            Fact::SlotGiven { slot, .. } => Some(HazardTrigger::Given { slot: *slot, by: actor }),
            Fact::KeysDropped { .. } => Some(HazardTrigger::Dropped),
            _ => None,
        }
    }

    /// Records the acknowledged writes that a node holds, before its process is replaced.
    pub(super) fn save_writes_before_restart(&mut self, actor: ActorId) {
        self.checker.writes_before_restart = writes_at(actor, self);
    }

    /// Runs the checks on a node after it has handled an input and its effects are performed.
    pub(super) fn check_server(&mut self, (actor, cause): CausedBy, trace: &mut Trace) {
        let Some(server) = self.server(actor) else { return };
        let (id, incarnation) = (server.node.id(), server.incarnation);
        let record = self.server_record_mut(actor);
        let past = record.id.replace(id).filter(|&known| known != id);
        let is_restarted = std::mem::replace(&mut record.incarnation, incarnation) != incarnation;
        if past.is_some() || is_restarted {
            record.counters = None;
        }
        if let Some(past) = past {
            if !is_restarted {
                self.past_ids.push((actor, past));
            }
            self.check_invariants(actor, ObservationKind::ConfigLost);
        } else if is_restarted {
            self.check_invariants(actor, ObservationKind::Restarted);
        }
        self.check_counters(actor);
        if is_restarted {
            let had = std::mem::take(&mut self.checker.writes_before_restart);
            self.check_hazards(HazardTrigger::Restarted { had }, cause, trace);
        }
        if let Some(owner) = self.server_record(actor).superseded_by {
            self.check_superseded((actor, cause), owner, trace);
        }
    }

    /// Checks the invariants on a node's epochs and offsets, if they have changed.
    fn check_counters(&mut self, actor: ActorId) {
        let offsets = self.offsets(actor);
        let Some(Server { node, .. }) = self.server(actor) else { return };
        let (current_epoch, saved_epoch) = (node.current_epoch(), node.saved_epoch());
        let counters = NodeCounters { current_epoch, saved_epoch, offsets };
        if self.server_record_mut(actor).counters.replace(counters) != Some(counters) {
            self.check_invariants(actor, ObservationKind::Stance(counters));
        }
    }

    /// Records the hazards that a trigger reveals.
    fn check_hazards(&mut self, trigger: HazardTrigger, cause: Option<EventId>, trace: &mut Trace) {
        let none = Ledger::default();
        let mut hazards = std::mem::take(&mut self.checker.hazards);
        let ledger = self.workload().map_or(&none, |(_, workload)| workload.ledger());
        let members = self.claims();
        let seen = hazards.detect(&HazardContext { moment: trigger, members: &members, ledger });
        self.checker.hazards = hazards;
        for hazard in seen {
            let kind = EventKind::Hazard(Box::new(hazard));
            self.emit((ActorId::WORLD, cause), kind, trace);
        }
    }

    /// Marks the masters whose slots the newly promoted `owner` has taken.
    fn mark_superseded(&mut self, owner: ActorId) {
        let Some(Server { node: promoted, .. }) = self.server(owner) else { return };
        let others = self.servers().filter(|&(actor, _, _)| actor != owner);
        let superseded = others.filter(|(_, _, Server { node, .. })| {
            node.is_master() && overlap(node.own_slots(), promoted.own_slots()).is_some()
        });
        let superseded: Vec<ActorId> = superseded.map(|(actor, _, _)| actor).collect();
        for actor in superseded {
            self.server_record_mut(actor).superseded_by = Some(owner);
        }
    }

    /// Checks a superseded master: clears the mark if it has stepped down, or reports two masters
    /// if both serve.
    fn check_superseded(&mut self, (actor, cause): CausedBy, owner: ActorId, trace: &mut Trace) {
        let (Some(one), Some(other)) = (self.server(actor), self.server(owner)) else { return };
        let share = overlap(one.node.own_slots(), other.node.own_slots()).is_some();
        let is_over = !share || !one.node.is_master() || !other.node.is_master();
        let both_serve = !is_over && serves(one) && serves(other);
        if is_over || both_serve {
            self.server_record_mut(actor).superseded_by = None;
        }
        if both_serve {
            self.check_hazards(HazardTrigger::BothServe { outdated: actor, owner }, cause, trace);
        }
    }

    fn check_invariants(&mut self, node: ActorId, what: ObservationKind) {
        let observation = NodeObservation { at: self.now(), node, what };
        if let Some(broken) = self.checker.invariants.observe(&observation) {
            self.record_violation(node, broken);
        }
    }

    /// Records a violation by `node`, unless its invariant was violated before.
    pub(crate) fn record_violation(&mut self, node: ActorId, broken: Violation) {
        if !self.checker.violations.iter().any(|known| known.name == broken.name) {
            let detail = format!("{} {}", self.name(node), broken.detail);
            self.checker.violations.push(Violation { detail, ..broken });
        }
    }

    /// Returns the replication offsets of a connected replica and its master, if they share a
    /// replication ID. A replica that has just switched masters may be ahead until they
    /// synchronise.
    fn offsets(&mut self, actor: ActorId) -> Option<Offsets> {
        let node = &self.server(actor)?.node;
        if !node.replication().is_connected() {
            return None;
        }
        let id = node.master()?;
        let is_it =
            |&at: &ActorId| self.server(at).is_some_and(|server| server.node.known_as() == id);
        let known = self.server_record(actor).master.filter(is_it);
        let source = known.or_else(|| self.actors().find(is_it))?;
        self.server_record_mut(actor).master = Some(source);
        let mine = self.server(actor)?.node.replication();
        let of_source = self.server(source)?.node.replication();
        // A master that has just become a replica reports 0 until it has synchronised.
        let has_offset = of_source.link_phase().is_none() || of_source.is_connected();
        (has_offset && mine.id() == of_source.id())
            .then(|| Offsets { mine: mine.offset(), of_source: of_source.offset() })
    }

    fn server_record(&self, actor: ActorId) -> ServerRecord {
        self.checker.servers.get(usize::from(actor.0)).copied().unwrap_or_default()
    }

    fn server_record_mut(&mut self, actor: ActorId) -> &mut ServerRecord {
        let place = usize::from(actor.0);
        if self.checker.servers.len() <= place {
            self.checker.servers.resize(place + 1, ServerRecord::default());
        }
        &mut self.checker.servers[place]
    }
}

/// Returns the hazard trigger for a workload note, if it is one.
fn workload_trigger(note: &ClientNote) -> Option<HazardTrigger> {
    match *note {
        ClientNote::WriteAcknowledged { by, key, value, .. } => {
            Some(HazardTrigger::Acknowledged { key, value, by })
        }
        ClientNote::ReadAnswered { by, key, value, acknowledged, .. } if value < acknowledged => {
            Some(HazardTrigger::Answered { key, value, acknowledged, by })
        }
        _ => None,
    }
}

fn serves(server: &Server) -> bool {
    server.is_running() && server.node.health() == Health::Ok
}

/// A fingerprint of the set of nodes that a server knows.
fn membership(server: &Server) -> u64 {
    let fingerprint = |id: NodeId| {
        let mut digest = Digest::default();
        digest.bytes(id.as_bytes());
        digest.value()
    };
    server.node.peer_views().fold(0, |all, view| all ^ fingerprint(view.id))
}
