//! The one builder of gestures: it turns a move into the steps that an operator would take.
//!
//! A click, a drag, a typed gesture and a line of a solution all name a [`Move`]. Whether an
//! exercise offers it is decided elsewhere.

use std::net::SocketAddrV4;

use hashslot_base::{SimDuration, Slot, quote_arg};
use hashslot_node::{Open, Opinion};
use hashslot_sim::step::{AddressStep, Port, Step};
use hashslot_sim::{Level, Trace, World};
use hashslot_view::{RoleOnStage, is_stranger};

use super::gesture_lines::{self, manage};
use super::roles::Roles;
use crate::format::{Gesture, Move, Object, Play};
use crate::incident::{Contact, KnownNode, Surprise};
use crate::{Refusal, refusal};

/// The time allowed for a node to exit on SIGTERM. A master first waits for its replicas' offsets.
pub(super) const SHUTDOWN_WAIT: SimDuration = SimDuration::from_millis(500);

/// The time for a handshake, in which each node connects at its next tick of 100 ms.
const HANDSHAKE_WAIT: SimDuration = SimDuration::from_millis(250);

/// Builds the steps of moves in one world.
#[derive(Clone, Copy)]
pub struct Operator<'a> {
    world: &'a World,
    setting: Setting<'a>,
    /// The port for a new node, if it is not the next free one.
    new_node: Option<Port>,
}

#[derive(Clone, Copy)]
enum Setting<'a> {
    Free,
    /// A task has a fixed set of machines, so a new node must run on one of them.
    Task,
    /// The steps may depend only on what the learner has found out about these nodes.
    Incident(&'a [KnownNode]),
}

impl<'a> Operator<'a> {
    /// An operator who sees the whole cluster.
    pub fn of(world: &'a World) -> Operator<'a> {
        Operator { world, setting: Setting::Free, new_node: None }
    }

    pub(crate) fn in_task(world: &'a World) -> Operator<'a> {
        Operator { setting: Setting::Task, ..Operator::of(world) }
    }

    pub(crate) fn in_incident(world: &'a World, known: &'a [KnownNode]) -> Operator<'a> {
        Operator { setting: Setting::Incident(known), ..Operator::of(world) }
    }

    /// Chooses the port of a node that a gesture adds; `None` for the next free one.
    #[must_use]
    pub fn with_new_node(self, new_node: Option<Port>) -> Operator<'a> {
        Operator { new_node, ..self }
    }

    /// Returns the steps of a move.
    ///
    /// # Errors
    ///
    /// If the move belongs to a task, or makes no sense in this cluster.
    pub fn steps_of(self, what: &Move) -> Result<Vec<Step>, Refusal> {
        let name = what.to_string();
        let play = match what {
            Move::Step(step) | Move::Broadcast(step) => return Ok(vec![step.clone()]),
            Move::Gesture(play) if !matches!(play.gesture, Gesture::Ask | Gesture::Wait) => play,
            _ => return Err(refusal!("only a level has `{name}`: type a command or a verb", name)),
        };
        if self.is_in_incident() && reads_hidden_state(play.gesture) {
            return Err(refusal!(
                "during an incident, type the commands of `{name}` yourself",
                name
            ));
        }

        let lines = self.lines_of(play).ok_or_else(|| match (play.gesture, play.node) {
            (Gesture::MoveKey | Gesture::HandOver, Some(node))
                if self.migration_of(node).is_none() =>
            {
                refusal!("{node} is not giving a slot away: name the node that is MIGRATING", node)
            }
            _ => refusal!("`{name}` does not fit this cluster now: check its nodes", name),
        })?;
        lines.iter().map(|line| Ok(Step::parse(line)?)).collect()
    }

    fn lines_of(self, play: &Play) -> Option<Vec<String>> {
        use Gesture::*;
        let line = match (play.gesture, play.node, &play.object) {
            (AddMaster, ..) => return self.add(None),
            (AddReplica, Some(master), _) => return self.add(Some(master)),
            (Place, Some(node), Object::Machine(name)) => return Some(self.place(node, name)),
            (FailOver, Some(node), _) => return Some(self.fail_over(node)),
            (Introduce, Some(node), &Object::Peer(peer)) => {
                let address = self.roles().address(peer)?;
                let meet = format!("{node}> CLUSTER MEET {} {}", address.ip(), address.port());
                return Some(vec![meet, format!("$ run {HANDSHAKE_WAIT}")]);
            }
            (HandOver, Some(source), _) => {
                let (slot, target) = self.migration_of(source)?;
                // The target must learn it first.
                let line = |node| format!("{node}> CLUSTER SETSLOT {slot} NODE <id {target}>");
                return Some(vec![line(target), line(source)]);
            }

            (Stop, Some(node), _) => format!("$ kill {node}"),
            (Start, Some(node), _) => format!("$ restart {node}"),
            (PowerOff, _, Object::Machine(name)) => format!("$ crash machine {name}"),
            (PowerOn, _, Object::Machine(name)) => format!("$ restore machine {name}"),

            (Heal, ..) => "$ heal".to_owned(),
            (CutOff, Some(node), _) => self.cut_off(node),
            (CutBetween, Some(node), Object::Peer(peer)) => format!("$ cut {node} <-> {peer}"),
            (Mend, Some(node), Object::Peer(peer)) => format!("$ heal {node} <-> {peer}"),
            (ClosePort, Some(node), &Object::Service(service)) => {
                Step::Address(AddressStep::Close { node, only: Some(service) }).to_string()
            }
            (OpenPort, Some(node), &Object::Service(service)) => {
                Step::Address(AddressStep::Open { node, only: Some(service) }).to_string()
            }
            (CutLink, Some(node), _) => {
                format!("$ cut {} <-> {node}", self.roles().master_of(self.world.node(node)?)?)
            }

            (Replicate, Some(node), &Object::Master(master)) => self.replicate(node, master)?,
            (Remove, Some(node), _) => {
                manage(&format!("del-node {} <id {node}>", self.seed(Some(node))?))
            }

            (Balance, ..) => {
                manage(&format!("rebalance {} --cluster-use-empty-masters", self.seed(None)?))
            }
            (Drain, Some(node), _) => {
                let seed = self.seed(Some(node))?;
                manage(&format!("rebalance {seed} --cluster-weight <id {node}>=0"))
            }
            (MoveKey, Some(source), key) => self.move_key(source, key)?,
            (MoveSlots, Some(source), &Object::Slots { target, count }) => {
                gesture_lines::reshard(self.seed(None)?, source, target, count)
            }
            (MoveSlots, Some(source), &Object::Range { target, count, first }) => {
                let reshard = gesture_lines::reshard(self.seed(None)?, source, target, count);
                format!("{reshard} --sim-first-slot {first}")
            }
            _ => return None,
        };
        Some(vec![line])
    }

    fn roles(self) -> Roles<'a> {
        Roles(self.world)
    }

    fn is_in_incident(self) -> bool {
        matches!(self.setting, Setting::Incident(_))
    }

    /// Whether the learner of an incident has seen that a node has failed or does not answer.
    fn knows_of_failed_node(self) -> bool {
        let Setting::Incident(known) = self.setting else { return false };
        let mut surprises = known.iter().flat_map(|node| &node.surprises);
        surprises
            .any(|seen| matches!(seen.value, Surprise::Silent | Surprise::Flagged(Opinion::Fail)))
    }

    /// The address of a member other than `except`, through which redis-cli finds the cluster.
    fn seed(self, except: Option<Port>) -> Option<SocketAddrV4> {
        let roles = self.roles();
        if let Setting::Incident(known) = self.setting {
            let others = known.iter().filter(|node| Port::new(node.port) != except);
            return roles.address(Port::new(others.min_by_key(|node| doubt(node))?.port)?);
        }

        let members =
            roles.live().filter(|&(port, node)| Some(port) != except && !is_stranger(node));
        let best = members
            .min_by_key(|&(port, node)| (!roles.is_running(port), node.own_slots().is_empty()));
        roles.address(best?.0)
    }

    /// Starts a node, and lets it join as a replica of `master`, or without slots.
    fn add(self, master: Option<Port>) -> Option<Vec<String>> {
        let roles = self.roles();
        let next = roles.ports().max().map_or(self.world.setup().first_port, |it| it.number() + 1);
        let node = self.new_node.or(Port::new(next))?;
        let addresses = roles.ports().filter_map(|port| roles.address(port));
        let (start, address) = gesture_lines::start(node.number(), addresses);
        let mut lines = vec![start];

        if matches!(self.setting, Setting::Task) {
            let beside = master.and_then(|master| self.world.placement().machine_of(master));
            let machine = beside.or(roles.machines().pop_first());
            lines.extend(machine.map(|machine| format!("$ place {node} on {}", machine.as_str())));
        }

        // `redis-cli --cluster add-node` asks every member, and waits minutes for a dead machine.
        if let Some(master) = master.filter(|_| self.knows_of_failed_node()) {
            let address = roles.address(master)?;
            lines.push(format!("{node}> CLUSTER MEET {} {}", address.ip(), address.port()));
            lines.push(format!("{node}> CLUSTER REPLICATE <id {master}>"));
            return Some(lines);
        }

        // Before there is a cluster, the node stays alone.
        let has_cluster = roles.live().any(|(_, node)| !node.own_slots().is_empty());
        let seed = match master {
            Some(master) if self.is_in_incident() => roles.address(master),
            None if !has_cluster && matches!(self.setting, Setting::Free) => return Some(lines),
            _ => self.seed(None),
        };
        lines.push(gesture_lines::join(seed?, address, master.map(Port::number)));
        Some(lines)
    }

    /// In an incident, a known replica is asked again, so that the cards show the new roles.
    fn fail_over(self, node: Port) -> Vec<String> {
        let known = if let Setting::Incident(known) = self.setting { known } else { &[] };
        let role = known.iter().find(|it| it.port == node.number()).and_then(|it| it.role.as_ref());
        let is_replica = role.is_some_and(|role| matches!(role.value, RoleOnStage::Replica { .. }));
        let check = is_replica.then(|| format!("{node}> CLUSTER NODES"));
        [format!("{node}> CLUSTER FAILOVER")].into_iter().chain(check).collect()
    }

    /// Makes `node` a replica of `master`, in whatever way its state needs.
    fn replicate(self, node: Port, master: Port) -> Option<String> {
        let (own, address) = (self.world.node(node)?, self.roles().address(master)?);
        Some(if own.is_standalone() {
            format!("{node}> REPLICAOF {} {}", address.ip(), address.port())
        } else if is_stranger(own) && !self.is_in_incident() {
            gesture_lines::join(address, self.roles().address(node)?, Some(master.number()))
        } else {
            format!("{node}> CLUSTER REPLICATE <id {master}>")
        })
    }

    fn cut_off(self, node: Port) -> String {
        let others = self.roles().ports().filter(|&port| port != node).map(|it| it.to_string());
        format!("$ partition {node} | {}", others.collect::<Vec<_>>().join(" "))
    }

    /// The slot that `source` is giving away, and its target.
    pub(super) fn migration_of(self, source: Port) -> Option<(Slot, Port)> {
        self.world.node(source)?.open_slots().find_map(|(slot, open)| match open {
            Open::MigratingTo(id) => Some((slot, self.roles().port_of(id)?)),
            Open::ImportingFrom(_) => None,
        })
    }

    /// Migrates the named key, or else any key of the open slot.
    fn move_key(self, source: Port, key: &Object) -> Option<String> {
        let (slot, target) = self.migration_of(source)?;
        let key = match key {
            Object::Key(key) => key.clone(),
            _ => {
                quote_arg(self.world.node(source)?.keyspace().keys_in_slot(slot, u64::MAX).last()?)
            }
        };
        let target = self.roles().address(target)?;
        Some(format!("{source}> MIGRATE {} {} {key} 0 5000", target.ip(), target.port()))
    }

    /// Puts a node on a machine. One that runs on another is shut down, and started there.
    fn place(self, node: Port, machine: &str) -> Vec<String> {
        let has_process = self.roles().live().any(|(port, _)| port == node);
        let place = format!("$ place {node} on {machine}");
        if !has_process || self.world.placement().machine_of(node).is_none() {
            return vec![place];
        }

        let verb = if self.shuts_down_slowly(node) { "kill" } else { "terminate" };
        let (stop, start) = (format!("$ {verb} {node}"), format!("$ restart {node}"));
        vec![stop, format!("$ run {SHUTDOWN_WAIT}"), place, start]
    }

    /// Whether `node` would still have a process when the gesture's time after SIGTERM is up. A
    /// master waits for a replica that is behind, and a paused process handles no signal.
    fn shuts_down_slowly(self, node: Port) -> bool {
        let roles = self.roles();
        let has_replica = roles.live().any(|(_, other)| roles.master_of(other) == Some(node));
        if !has_replica && roles.is_running(node) {
            return false;
        }

        let (mut copy, mut trace) = (self.world.clone(), Trace::new(Level::Off));
        copy.apply(&Step::Terminate(node), &mut trace);
        copy.run_for(SHUTDOWN_WAIT, &mut trace);
        Roles(&copy).live().any(|(port, _)| port == node)
    }
}

/// Whether the steps of a gesture, or its failure, would tell something about a node's state.
fn reads_hidden_state(gesture: Gesture) -> bool {
    matches!(gesture, Gesture::MoveKey | Gesture::HandOver | Gesture::CutLink | Gesture::Place)
}

/// Ranks a node of an incident by how likely it is not to answer, as far as the learner knows.
fn doubt(node: &KnownNode) -> (u8, usize) {
    let contact = match node.contact.as_ref().map(|contact| &contact.value) {
        Some(Contact::Answers | Contact::Error(_)) => 0,
        None => 1,
        Some(_) => 2,
    };
    (contact, node.surprises.len())
}
