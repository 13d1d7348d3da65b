//! The look back: what has changed for a node, although nothing is broken.
//!
//! A user who asks about a healthy node usually wonders about such a change, as when a master has
//! become a replica.

use hashslot_base::{NodeId, SlotSet};
use hashslot_sim::World;
use hashslot_sim::step::Port;

use super::symptom::{Ending, GoodEnd, sees_outage};
use crate::evidence::world::{Cluster, Member};

/// Something that is true of a node.
#[derive(Clone, Debug, PartialEq)]
pub enum State {
    Master,
    ReplicaOf(Port),
    /// The node is a Sentinel, and names this master.
    Monitors(Port),
    Owns(Box<SlotSet>),
    Knows(Port),
    HasReplica(Port),
    HasKeys,
    /// The node is a master with slots.
    Serves,
}

/// A state that a node had, and has no longer.
pub struct Change {
    pub before: State,
    /// Whether the cluster served clients while the node was in that state.
    pub was_serving: bool,
    role_now: Option<State>,
}

impl State {
    /// The rank of a change of this state; a lower one is more important.
    fn rank(&self) -> u8 {
        match self {
            State::Master | State::ReplicaOf(_) | State::Monitors(_) => 0,
            State::Owns(_) => 1,
            State::Knows(_) => 2,
            State::HasKeys => 3,
            State::HasReplica(_) => 4,
            State::Serves => 5,
        }
    }

    fn is_role(&self) -> bool {
        self.rank() == 0
    }
}

impl Change {
    /// Finds the most important state that `node` had in one of the `earlier` worlds, and has lost
    /// by `now`. Among equals, it is the latest.
    pub fn find(node: Port, earlier: &[&World], now: &World) -> Option<Change> {
        let present = states(node, now);
        let past: Vec<Vec<State>> = earlier.iter().map(|world| states(node, world)).collect();
        let lost = past.iter().rev().flatten().filter(|state| !present.contains(state));
        let before = lost.min_by_key(|state| state.rank())?.clone();

        let mut then = earlier.iter().zip(&past).filter(|(_, states)| states.contains(&before));
        let was_serving = then.any(|(world, _)| !sees_outage(node, world));
        Some(Change { before, was_serving, role_now: present.into_iter().find(State::is_role) })
    }

    /// The loss of the state `before` in a working cluster; `None` if `node` has it `now`.
    pub fn of(before: State, node: Port, now: &World) -> Option<Change> {
        let present = states(node, now);
        let role_now = present.iter().find(|state| state.is_role()).cloned();
        (!present.contains(&before)).then_some(Change { before, was_serving: true, role_now })
    }

    pub fn judge(&self, node: Port, world: &World) -> Ending {
        let is_running = world.servers().any(|(_, port, one)| port == node && one.is_running());
        let states = states(node, world);
        let has_third_role = states.iter().find(|state| state.is_role()) != self.role_now.as_ref();
        match states.contains(&self.before) {
            true if is_running => Ending::Good(GoodEnd::Gone),
            false if !(self.before.is_role() && has_third_role) => Ending::Same,
            _ => Ending::Other,
        }
    }
}

/// The states of `node`; empty if it does not exist.
fn states(node: Port, world: &World) -> Vec<State> {
    let of_member = |cluster: Cluster| Some(states_of(cluster.member(node)?, &cluster));
    Cluster::around(world, node).and_then(of_member).unwrap_or_default()
}

fn states_of(member: Member, cluster: &Cluster) -> Vec<State> {
    let node = member.node();
    let port_of = |id: NodeId| Some(cluster.holder(id)?.port);
    if node.is_sentinel() {
        let masters = node.monitored_masters().into_iter().map(|group| NodeId::at(group.addr));
        return masters.filter_map(port_of).map(State::Monitors).collect();
    }

    let mut states = Vec::new();
    states
        .extend(node.master().map_or(Some(State::Master), |id| port_of(id).map(State::ReplicaOf)));
    states.extend((!node.keyspace().is_empty()).then_some(State::HasKeys));
    let replicas = cluster.replicas_of(node.known_as()).filter(|replica| replica.is_running());
    states.extend(replicas.map(|replica| State::HasReplica(replica.port)));
    if !node.is_standalone() {
        states.extend((!node.own_slots().is_empty()).then_some(State::Serves));
        states.push(State::Owns(Box::new(node.own_slots().clone())));
        let peers = cluster.everyone().filter(|&peer| peer.port != member.port);
        states.extend(peers.filter(|&peer| member.knows(peer)).map(|peer| State::Knows(peer.port)));
    }
    states
}
