//! The auditor: invariants that need a run's history or the state of all nodes.
//!
//! The world checks the constant-time invariants after every event. These are more expensive, and
//! are checked on demand:
//!
//! - a node replies ASK only for a migrating slot (Redis 7.0, `cluster.c: getNodeByQuery`);
//! - TCP never loses an individual message; only `$ drop` does;
//! - a master that is connected to a node that knows its successor gives up its slots, because that
//!   node sends it an UPDATE (`clusterProcessPacket`). This takes time, so it is checked only once
//!   the cluster has settled.

use hashslot_base::{ActorId, SimDuration, SlotSet, Time};
use hashslot_node::{Fact, Linked, Node, Opinion};

use crate::checker::invariant::Violation;
use crate::client::{ClientNote, Redirect};
use crate::event::LossReason;
use crate::step::Step;
use crate::{Event, EventKind, Setup, Trace, World};

/// An incremental checker of the invariants that depend on a run's history.
#[derive(Clone, Debug, Default)]
pub struct Auditor {
    read: usize,
    /// The slots that have ever been migrating.
    opened: SlotSet,
    has_dropped: bool,
    /// The time of the last step or failover.
    last_change_at: Time,
    /// The first violation of each invariant.
    violations_found: Vec<Violation>,
}

/// Returns the time without steps or failovers after which all changes have propagated.
pub fn settle_time(setup: &Setup) -> SimDuration {
    SimDuration::from_millis(setup.config.node_timeout_ms) * 4 + SimDuration::from_secs(5)
}

impl Auditor {
    /// Returns all violations up to the world's current time, reading only the events added since
    /// the last call.
    pub fn violations(&mut self, world: &World, trace: &Trace) -> Vec<Violation> {
        // Discarded events might justify later ones, so only the world's own checks apply.
        if trace.start() > self.read {
            return world.violations().to_vec();
        }
        for event in trace.from(self.read).take_while(|event| event.at <= world.now()) {
            self.read += 1;
            if let Some((name, detail)) = self.check_event(world, event) {
                self.record(name, event.at, detail);
            }
        }
        let is_at_rest =
            self.read > 0 && world.now() >= self.last_change_at + settle_time(world.setup());
        if is_at_rest && let Some(detail) = outdated_master(world) {
            self.record("outdated-master-yields", world.now(), detail);
        }
        [world.violations(), &self.violations_found].concat()
    }

    /// Processes an event. Returns the name and description of an invariant that it violates.
    fn check_event(&mut self, world: &World, event: &Event) -> Option<(&'static str, String)> {
        match &event.kind {
            EventKind::Step(step) if !step.only_waits() => {
                self.last_change_at = event.at;
                self.has_dropped |= matches!(**step, Step::Drop { .. });
            }
            EventKind::Fact(fact) => match **fact {
                Fact::BecameMaster { .. } => self.last_change_at = event.at,
                Fact::SlotMigrating { slot, .. } => {
                    self.opened.insert(slot);
                }
                _ => {}
            },
            EventKind::Lost { from, to, why: LossReason::Filtered, .. } if !self.has_dropped => {
                let (from, to) = (world.name(*from), world.name(*to));
                let detail = format!("a message from {from} to {to} is gone, and the link is open");
                return Some(("no-gaps-in-tcp", detail));
            }
            EventKind::Client(note) => {
                if let ClientNote::Redirected { kind: Redirect::Ask, slot, .. } = **note
                    && !self.opened.contains(slot)
                {
                    let detail = format!("a client gets ASK for slot {slot}, which does not move");
                    return Some(("ask-only-while-moving", detail));
                }
            }
            _ => {}
        }
        None
    }

    fn record(&mut self, name: &str, at: Time, detail: String) {
        if !self.violations_found.iter().any(|known| known.name == name) {
            self.violations_found.push(Violation { name: name.to_owned(), at, detail });
        }
    }
}

/// Describes a master that keeps its slots although a node with a fault-free path to it knows their
/// new owner.
fn outdated_master(world: &World) -> Option<String> {
    let running = || world.servers().filter(|(_, _, server)| server.is_running());
    let is_good = |one: ActorId, other: ActorId| {
        let mut faults = world.network().paths().faults();
        !faults.any(|fault| [(one, other), (other, one)].contains(&(fault.from, fault.to)))
    };
    running().find_map(|(actor, port, master)| {
        let (_, witness, _) = running().find(|&(other, _, server)| {
            knows_newer_owner(&server.node, &master.node) == Some(true) && is_good(actor, other)
        })?;
        Some(format!("{port} keeps its slots, although {witness} knows its successor"))
    })
}

/// Returns whether `witness` is connected to `master` and knows a newer owner of its slots.
fn knows_newer_owner(witness: &Node, master: &Node) -> Option<bool> {
    let slot = master.own_slots().iter().next()?;
    let successor = witness.peer_view(witness.owner_of(slot).filter(|&id| id != master.id())?)?;
    let talks = |one: &Node, other: &Node| {
        let belief = one.peer_view(other.id());
        belief.is_some_and(|it| it.linked == Linked::Yes && it.opinion == Opinion::Ok)
    };
    // A node ignores an UPDATE about an unknown node, or about slots that it has open.
    let listens = master.peer_view(successor.id).is_some() && master.open_slots().next().is_none();
    let is_newer = successor.config_epoch > master.config_epoch();
    Some(is_newer && listens && talks(witness, master) && talks(master, witness))
}
