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
mod auditor;
pub mod hazard;
pub mod invariant;
pub mod ledger;
mod locks;
mod lost_writes;
mod replica_reads;
pub mod slot_owner_candidates;

pub use auditor::{Auditor, rest};

use hashslot_base::{ActorId, EventId, NodeId, SlotSet};
use hashslot_node::{Fact, Health};

use crate::actor::Server;
use crate::client::{ClientNote, KeyNumber};
use crate::event::EventKind;
use crate::world::effects::By;
use crate::{Trace, World};
use agreement::{Beliefs, Disagreement, agreement};
use hazard::{Hazards, Moment, Scene, overlap};
use invariant::{Broken, Invariants, Offsets, Seen, Sight, Stance};
use ledger::Ledger;
use locks::Locks;
use lost_writes::writes_at;
use replica_reads::{Outdated, ReplicaReads};

/// The state of the invariant and hazard checks.
#[derive(Clone, Debug, Default)]
pub struct Watch {
    invariants: Invariants,
    hazards: Hazards,
    locks: Locks,
    replica_reads: ReplicaReads,
    /// The first violation of each invariant.
    broken: Vec<Broken>,
    /// The per-server state, indexed by actor; unused for clients.
    seats: Vec<Seat>,
    /// The acknowledged writes held by a node whose process is being replaced.
    had: Vec<KeyNumber>,
}

/// The checker's state for one server.
#[derive(Clone, Copy, Debug, Default)]
struct Seat {
    id: Option<NodeId>,
    incarnation: u32,
    /// The actor of the node's master.
    source: Option<ActorId>,
    /// The new master that has taken slots which this node may still serve.
    outranked_by: Option<ActorId>,
    /// The node's epochs and offsets at the last invariant check.
    stance: Option<Stance>,
}

impl World {
    /// The invariant violations so far, the first of each invariant. Empty in a correct run.
    pub fn broken(&self) -> &[Broken] {
        &self.watch.broken
    }

    /// The state of hazard detection, including the writes known to be lost.
    pub fn hazards(&self) -> &Hazards {
        &self.watch.hazards
    }

    /// Checks that all running nodes agree on slots, roles and epochs.
    pub fn agreement(&self) -> Result<(), Disagreement> {
        self.agreement_but_for(&SlotSet::default())
    }

    /// Checks that all running nodes agree on slots, roles and epochs, ignoring the ownership of
    /// `slots`.
    pub fn agreement_but_for(&self, slots: &SlotSet) -> Result<(), Disagreement> {
        let running = self.servers().filter(|(_, _, server)| server.is_running());
        agreement(running.map(|(actor, _, server)| Beliefs::of(actor, &server.node)), slots)
    }

    /// Records a node's fact or a client's note as an event, and runs the checks that it triggers.
    pub(super) fn note(&mut self, by: By, kind: EventKind, trace: &mut Trace) -> EventId {
        let moment = match &kind {
            EventKind::Fact(fact) => self.watch_fact(by.0, fact),
            EventKind::Client(note) => {
                let stale = self.watch_read(by.0, note);
                // Standalone servers have separate keyspaces, so their locks are independent.
                let is_cluster = self.setup.config.cluster_enabled.is_on();
                let lock = || self.watch.locks.note(by.0, self.now(), note);
                watch_note(note).or_else(|| is_cluster.then(lock)?).or(stale)
            }
            _ => None,
        };
        let event = self.happen(by, kind, trace);
        if let Some(moment) = moment {
            self.watch_moment(moment, Some(event), trace);
        }
        event
    }

    /// Tracks reads from replicas. External clients share one actor, so their replies cannot be
    /// matched and are skipped.
    fn watch_read(&mut self, client: ActorId, note: &ClientNote) -> Option<Moment> {
        if self.door.as_ref().is_some_and(|door| door.actor == client) {
            return None;
        }
        let moment = self.watch.replica_reads.note(client, note);
        if let Some(read) = Outdated::of(self, note) {
            self.watch.replica_reads.expect(client, read);
        }
        moment
    }

    /// Checks the invariants against a node's fact. Returns a hazard trigger if the fact is one.
    fn watch_fact(&mut self, actor: ActorId, fact: &Fact) -> Option<Moment> {
        self.see(actor, Seen::Fact(fact));
        match fact {
            Fact::BecameMaster { .. } => {
                self.outrank(actor);
                Some(Moment::Promoted(actor))
            }
            Fact::FullSyncDone { .. } => Some(Moment::Resynced),
            Fact::SlotGiven { slot, .. } => Some(Moment::Given { slot: *slot, by: actor }),
            Fact::KeysDropped { .. } => Some(Moment::Dropped),
            _ => None,
        }
    }

    /// Records the acknowledged writes that a node holds, before its process is replaced.
    pub(super) fn watch_end(&mut self, actor: ActorId) {
        self.watch.had = writes_at(actor, self);
    }

    /// Runs the checks on a node after it has handled an input and its effects are performed.
    pub(super) fn watch_server(&mut self, (actor, cause): By, trace: &mut Trace) {
        let Some(server) = self.server(actor) else { return };
        let (id, incarnation) = (server.node.id(), server.incarnation);
        let seat = self.seat_mut(actor);
        let past = seat.id.replace(id).filter(|&known| known != id);
        let is_restarted = std::mem::replace(&mut seat.incarnation, incarnation) != incarnation;
        if past.is_some() || is_restarted {
            seat.stance = None;
        }
        if let Some(past) = past {
            if !is_restarted {
                self.past_ids.push((actor, past));
            }
            self.see(actor, Seen::ConfigLost);
        } else if is_restarted {
            self.see(actor, Seen::Restarted);
        }
        self.watch_stance(actor);
        if is_restarted {
            let had = std::mem::take(&mut self.watch.had);
            self.watch_moment(Moment::Restarted { had }, cause, trace);
        }
        if let Some(owner) = self.seat(actor).outranked_by {
            self.watch_outranked((actor, cause), owner, trace);
        }
    }

    /// Checks the invariants on a node's epochs and offsets, if they have changed.
    fn watch_stance(&mut self, actor: ActorId) {
        let offsets = self.offsets(actor);
        let Some(Server { node, .. }) = self.server(actor) else { return };
        let (current_epoch, saved_epoch) = (node.current_epoch(), node.saved_epoch());
        let stance = Stance { current_epoch, saved_epoch, offsets };
        if self.seat_mut(actor).stance.replace(stance) != Some(stance) {
            self.see(actor, Seen::Stance(stance));
        }
    }

    /// Records the hazards that a trigger reveals.
    fn watch_moment(&mut self, moment: Moment, cause: Option<EventId>, trace: &mut Trace) {
        let none = Ledger::default();
        let mut hazards = std::mem::take(&mut self.watch.hazards);
        let ledger = self.workload().map_or(&none, |(_, workload)| workload.ledger());
        let members = self.members();
        let seen = hazards.see(&Scene { moment, members: &members, ledger });
        self.watch.hazards = hazards;
        for hazard in seen {
            let kind = EventKind::Hazard(Box::new(hazard));
            self.happen((ActorId::WORLD, cause), kind, trace);
        }
    }

    /// Marks the masters whose slots the newly promoted `owner` has taken.
    fn outrank(&mut self, owner: ActorId) {
        let Some(Server { node: heir, .. }) = self.server(owner) else { return };
        let others = self.servers().filter(|&(actor, _, _)| actor != owner);
        let outranked = others.filter(|(_, _, Server { node, .. })| {
            node.is_master() && overlap(node.own_slots(), heir.own_slots()).is_some()
        });
        let outranked: Vec<ActorId> = outranked.map(|(actor, _, _)| actor).collect();
        for actor in outranked {
            self.seat_mut(actor).outranked_by = Some(owner);
        }
    }

    /// Checks a superseded master: clears the mark if it has stepped down, or reports two masters
    /// if both serve.
    fn watch_outranked(&mut self, (actor, cause): By, owner: ActorId, trace: &mut Trace) {
        let (Some(one), Some(other)) = (self.server(actor), self.server(owner)) else { return };
        let share = overlap(one.node.own_slots(), other.node.own_slots()).is_some();
        let is_over = !share || !one.node.is_master() || !other.node.is_master();
        let both_serve = !is_over && serves(one) && serves(other);
        if is_over || both_serve {
            self.seat_mut(actor).outranked_by = None;
        }
        if both_serve {
            self.watch_moment(Moment::BothServe { outdated: actor, owner }, cause, trace);
        }
    }

    fn see(&mut self, node: ActorId, what: Seen) {
        let sight = Sight { at: self.now(), node, what };
        if let Some(broken) = self.watch.invariants.see(&sight)
            && !self.watch.broken.iter().any(|known| known.name == broken.name)
        {
            let detail = format!("{} {}", self.name(node), broken.detail);
            self.watch.broken.push(Broken { detail, ..broken });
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
        let known = self.seat(actor).source.filter(is_it);
        let source = known.or_else(|| self.actors().find(is_it))?;
        self.seat_mut(actor).source = Some(source);
        let mine = self.server(actor)?.node.replication();
        let of_source = self.server(source)?.node.replication();
        (mine.id() == of_source.id())
            .then(|| Offsets { mine: mine.offset(), of_source: of_source.offset() })
    }

    fn seat(&self, actor: ActorId) -> Seat {
        self.watch.seats.get(usize::from(actor.0)).copied().unwrap_or_default()
    }

    fn seat_mut(&mut self, actor: ActorId) -> &mut Seat {
        let place = usize::from(actor.0);
        if self.watch.seats.len() <= place {
            self.watch.seats.resize(place + 1, Seat::default());
        }
        &mut self.watch.seats[place]
    }
}

/// Returns the hazard trigger for a workload note, if it is one.
fn watch_note(note: &ClientNote) -> Option<Moment> {
    match *note {
        ClientNote::WriteAcknowledged { by, key, value, .. } => {
            Some(Moment::Acknowledged { key, value, by })
        }
        ClientNote::ReadAnswered { by, key, value, acknowledged, .. } if value < acknowledged => {
            Some(Moment::Answered { key, value, acknowledged, by })
        }
        _ => None,
    }
}

fn serves(server: &Server) -> bool {
    server.is_running() && server.node.health() == Health::Ok
}
