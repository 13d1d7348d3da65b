//! Proposes solutions for an incident, a troubleshooting exercise that an author records. They use
//! only what the operator of a real cluster can do.

use std::collections::BTreeSet;

use hashslot_base::SimDuration;
use hashslot_sim::actor::Process;
use hashslot_sim::condition::Condition;
use hashslot_sim::step::{Port, Step};
use hashslot_sim::{Session, World};
use hashslot_view as view;

use super::{Plan, Round, faults};
use crate::action::{Failover, NodeAction, Operation};
use crate::evidence::Peer;
use crate::evidence::world::Cluster;
use crate::{Action, finding};

/// The fixed wait that replaces `$ run until CONDITION`, which only a simulator can evaluate.
const WAIT: Operation = Operation::Step(Step::Run(SimDuration::from_secs(20)));
/// The wait before a takeover, in which restarted nodes rejoin.
const TAKEOVER_WAIT: Step = Step::Run(SimDuration::from_secs(5));
/// The maximum number of nodes that are diagnosed to collect candidate repairs.
const NODES_ASKED: usize = 6;

/// Returns sequences of operations that may repair the cluster without restarting the nodes `gone`.
/// Each ends with a wait. The caller must verify them by simulation.
pub fn candidates(session: &Session, gone: &[Port]) -> Vec<Vec<Operation>> {
    let world = session.world();
    let undo = Plan::of(undo(world, gone));
    let mut all = vec![undo.operations()];
    let findings =
        running(world).take(NODES_ASKED).filter_map(|node| finding::at_node(session, node));
    for remedy in findings.flat_map(|finding| finding.remedies) {
        let operations = remedy.plan.operations().into_iter();
        let operations = operations.flat_map(|operation| for_operator(operation, world)).collect();
        if !all.contains(&operations) {
            all.push(operations);
        }
    }
    all.push(with_takeovers(undo, world, gone).operations());
    all.push(Plan::of(new_replicas(world)).operations());
    let via = running(world).next().and_then(|port| peer(world, port));
    all.extend(via.map(|via| Action::Cover { via, gives_up_masters: true }.operations()));
    all.retain(|operations| !operations.is_empty());
    for operations in all.iter_mut().filter(|operations| operations.last() != Some(&WAIT)) {
        operations.push(WAIT);
    }
    all
}

/// The ports of the nodes without a process.
pub fn stopped(world: &World) -> Vec<Port> {
    let ended = world.servers().filter(|(.., server)| matches!(server.process, Process::Ended));
    ended.map(|(_, port, _)| port).collect()
}

/// Replaces a simulator-only operation, such as healing all links at once, by an operator's
/// equivalent.
fn for_operator(operation: Operation, world: &World) -> Vec<Operation> {
    match operation {
        Operation::Step(Step::RunUntil { .. }) => vec![WAIT],
        Operation::Step(Step::Heal(None) | Step::Undrop) => {
            Plan::of(heal_paths(world)).operations()
        }
        _ => vec![operation],
    }
}

fn heal_paths(world: &World) -> Vec<Action> {
    let ends = |fault: view::Fault| {
        Port::new(fault.from.min(fault.to)).zip(Port::new(fault.from.max(fault.to)))
    };
    let paths: BTreeSet<(Port, Port)> =
        view::stage(world).faults.into_iter().filter_map(ends).collect();
    paths.into_iter().map(|(one, other)| Action::HealPath(one, other)).collect()
}

/// The actions that undo every fault, and restart the stopped nodes except those in `gone`.
fn undo(world: &World, gone: &[Port]) -> Vec<Action> {
    let cluster = world.servers().find_map(|(_, port, _)| Cluster::around(world, port));
    let Some(cluster) = cluster else { return Vec::new() };
    let mut at_nodes = faults::undo_all(&cluster);
    at_nodes.retain(|action| action.node().is_some_and(|node| !gone.contains(&node)));
    let ended = cluster.everyone().filter(|node| !node.is_alive() && !gone.contains(&node.port));
    let restarts = ended.map(|node| faults::restart(&cluster, node));
    heal_paths(world).into_iter().chain(at_nodes).chain(restarts).collect()
}

/// Appends a round for each master that is gone, in which one of its replicas takes over.
fn with_takeovers(mut plan: Plan, world: &World, gone: &[Port]) -> Plan {
    for &master in gone {
        let mut left = world.servers().map(|(_, port, _)| port).filter(|port| !gone.contains(port));
        if let Some(replica) = left.find(|&node| is_replica_of(world, node, master)) {
            plan = plan.then(TAKEOVER_WAIT);
            plan.rounds
                .push(Round { actions: vec![Failover::Takeover.by(replica)], waits: Vec::new() });
        }
    }
    plan
}

/// The actions that give a new replica to each master without one.
fn new_replicas(world: &World) -> Vec<Action> {
    let ring = view::stage(world).ring;
    let owners: BTreeSet<Port> = ring.iter().filter_map(|arc| Port::new(arc.owner?)).collect();
    let is_alone = |&master: &Port| {
        world.holds(&Condition::IsMaster(master))
            && !running(world).any(|node| is_replica_of(world, node, master))
    };
    let free = world.servers().map(|(_, port, _)| port.number() + 1).max().unwrap_or_default()..;
    let add =
        |(master, new)| Some(NodeAction::AddAsReplica(peer(world, master)?).on(Port::new(new)?));
    owners.into_iter().filter(is_alone).zip(free).filter_map(add).collect()
}

fn running(world: &World) -> impl Iterator<Item = Port> {
    world.servers().filter(|(.., server)| server.is_running()).map(|(_, port, _)| port)
}

fn is_replica_of(world: &World, replica: Port, master: Port) -> bool {
    let nodes = world.node(replica).zip(world.node(master));
    nodes.is_some_and(|(replica, master)| replica.master() == Some(master.id()))
}

fn peer(world: &World, port: Port) -> Option<Peer> {
    Some(Peer { port, addr: world.addr_of(port)? })
}
