//! The effect of the next failure on a repaired cluster.
//!
//! Three kinds of failure are tried on copies of the run: every permanent loss of `survival`, a
//! failover of each master, and a rolling restart. After a failover and after each restart, no
//! further data may be missing, all nodes must recover, and the checks must pass again.
//!
//! The restarts share one copy. A master with much data fails over while it loads, so an unsaved
//! setting of both nodes shows only at the second restart.

use hashslot_base::SimDuration;
use hashslot_diagnosis::{failure_timeout, listed, longest_wait, survival};
use hashslot_node::{Health, Node};
use hashslot_sim::actor::Process;
use hashslot_sim::condition::Condition;
use hashslot_sim::step::{DiskState, Port, Step};
use hashslot_sim::{Session, World};
use serde::{Deserialize, Serialize};

use super::checks::{CheckResult, LASTS, described, round};
use super::run::Run;
use super::written::{alive, serves};

/// The most nodes whose failover or restart is tried.
const TRIED_NODES_MAX: usize = 12;
const POLL_INTERVAL: SimDuration = SimDuration::from_millis(250);

/// What the next failure would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NextFailure {
    /// The cluster survives each failure that was tried.
    Survives,
    /// It does not, or the symptom would come back; the text says when and why.
    Fails(String),
    /// No failure was played, because the cluster does not work or is too large.
    Unknown,
}

/// A failure that was played on a copy of the repaired cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TriedFailure {
    /// The permanent loss of each node, machine and zone, as in `$ survival`.
    Losses,
    /// This master is killed, and starts again after a replica has taken over.
    Failover(Port),
    /// This node is stopped with SIGTERM, and starts again at once; after the restarts before it.
    Restart(Port),
}

/// A copy of the repaired run.
#[derive(Clone)]
struct Trial {
    session: Session,
    run: Run,
}

/// Plays failures until the cluster does not survive one. Returns the result and these failures.
pub fn try_all(session: &Session, run: &Run) -> (NextFailure, Vec<TriedFailure>) {
    let mut repaired = Trial { session: session.clone(), run: run.clone() };
    // A node that is busy with a slow command would count as lost.
    repaired.wait_until(LASTS, |world| {
        world.servers().all(|(.., server)| !matches!(server.process, Process::Busy(_)))
    });
    let Ok(losses) = survival::without_repair(repaired.world()) else {
        return (NextFailure::Unknown, Vec::new());
    };
    let mut tried = vec![TriedFailure::Losses];
    if let Some(worst) = losses.worst() {
        let why = format!("{} {}", losses.headline().english(), worst.reason.english());
        return (NextFailure::Fails(why), tried);
    }
    let nodes = repaired.nodes_to_try();
    let masters = nodes.iter().filter(|(_, node)| serves(repaired.world(), node));
    let mut failovers = masters.map(|&(master, _)| master);
    let harm = failovers.find_map(|master| {
        tried.push(TriedFailure::Failover(master));
        repaired.harm_of_failover(master)
    });
    let harm = harm.or_else(|| {
        let mut trial = repaired.clone();
        (1..=nodes.len()).find_map(|count| {
            let (node, restarted) = (nodes[count - 1].0, nodes[..count].iter().map(|node| node.0));
            tried.push(TriedFailure::Restart(node));
            let harm = trial.harm_of_restart(node, &repaired)?;
            Some(format!("After a restart of {}, {harm}", listed(restarted)))
        })
    });
    (harm.map_or(NextFailure::Survives, NextFailure::Fails), tried)
}

/// Says in a sentence which failures were tried.
pub fn describe(tried: &[TriedFailure]) -> String {
    let (mut masters, mut nodes) = (Vec::new(), Vec::new());
    for failure in tried {
        match *failure {
            TriedFailure::Losses => {}
            TriedFailure::Failover(master) => masters.push(master),
            TriedFailure::Restart(node) => nodes.push(node),
        }
    }
    let mut text = "The check tried the loss of each node".to_owned();
    for (failure, ports) in [("a failover", masters), ("a restart", nodes)] {
        if !ports.is_empty() {
            text += &format!("; {failure} of {}", listed(ports));
        }
    }
    text + "."
}

impl Trial {
    fn world(&self) -> &World {
        self.session.world()
    }

    /// Returns the running nodes; first those of the incident, and their replicas.
    fn nodes_to_try(&self) -> Vec<(Port, &Node)> {
        let involved = alive(self.world()).filter(|&(port, _)| self.run.involves(port));
        let involved: Vec<_> = involved.map(|(_, node)| node.known_as()).collect();
        let mut nodes: Vec<(Port, &Node)> = running(self.world()).collect();
        nodes.sort_by_key(|(_, node)| {
            !involved.iter().any(|&id| id == node.known_as() || Some(id) == node.master())
        });
        nodes.truncate(TRIED_NODES_MAX);
        nodes
    }

    fn harm_of_failover(&self, master: Port) -> Option<String> {
        let id = self.world().node(master)?.known_as();
        let replicas = running(self.world()).filter(|(_, node)| node.master() == Some(id));
        let replicas: Vec<Port> = replicas.map(|(port, _)| port).collect();
        let promoted = |world: &World| {
            replicas.iter().copied().find(|&replica| world.holds(&Condition::IsMaster(replica)))
        };
        let mut trial = self.clone();
        trial.session.apply(&Step::Kill(master));
        trial.wait_until(longest_wait(self.world()), |world| promoted(world).is_some());
        let Some(successor) = promoted(trial.world()) else {
            return Some(format!("If {master} fails, no replica takes over."));
        };
        trial.run.wait(&mut trial.session, failure_timeout(self.world()));
        trial.session.apply(&Step::Restart { node: master, data: DiskState::Keep });
        let harm = trial.harm_since(self, Some(master))?;
        Some(format!("If {successor} takes over from {master}, {harm}"))
    }

    /// Restarts a node as a service manager does: with SIGTERM, and if necessary with SIGKILL.
    fn harm_of_restart(&mut self, node: Port, before: &Trial) -> Option<String> {
        let master = self.world().holds(&Condition::IsMaster(node)).then_some(node);
        self.session.apply(&Step::Terminate(node));
        let has_ended = |world: &World| alive(world).all(|(port, _)| port != node);
        self.wait_until(Step::UPGRADE_SHUTDOWN_MAX, has_ended);
        if !has_ended(self.world()) {
            self.session.apply(&Step::Kill(node));
        }
        self.session.apply(&Step::Restart { node, data: DiskState::Keep });
        self.harm_since(before, master)
    }

    /// Lets the nodes recover, and lets the clients of `master` follow if it has become a replica.
    /// Returns the end of a sentence if anything is worse than `before`.
    fn harm_since(&mut self, before: &Trial, master: Option<Port>) -> Option<String> {
        self.run.wait(&mut self.session, SimDuration::from_secs(1));
        let limit = longest_wait(before.world());
        self.wait_until(limit, |world| setback(before.world(), world).is_none());
        let written = &self.run.written;
        let lost = written.missing(self.world()).without(&written.missing(before.world()));
        if !lost.is_empty() {
            return Some(format!("this data is lost: {}.", lost.describe()));
        }
        if let Some(setback) = setback(before.world(), self.world()) {
            return Some(setback);
        }
        let id = master.and_then(|master| self.world().node(master)?.master());
        let successor = running(self.world()).find(|(_, node)| Some(node.known_as()) == id);
        if let Some((old, new)) = master.zip(successor.map(|(port, _)| port)) {
            self.run.follow_failover(&mut self.session, old, new);
        }
        self.run.reconnect(&mut self.session);
        let results = round(self.session.clone(), self.run.clone());
        described(&before.run.incident, &results).into_iter().find_map(|check| match check.result {
            CheckResult::Failed(got) => {
                let got = got.lines().last().unwrap_or_default().trim_end_matches('.');
                Some(format!("the check \"{}\" fails: {got}.", check.text.trim_end_matches('.')))
            }
            CheckResult::Passed | CheckResult::Untried => None,
        })
    }

    fn wait_until(&mut self, limit: SimDuration, holds: impl Fn(&World) -> bool) {
        let end = self.session.now() + limit;
        while !holds(self.world()) && self.session.now() < end {
            self.run.wait(&mut self.session, POLL_INTERVAL);
        }
    }
}

/// Returns the end of a sentence if a node has not come back to the state that it had `before`.
fn setback(before: &World, world: &World) -> Option<String> {
    let lacks_copy = |node: &Node| node.master().is_some() && !node.replication().is_connected();
    for (port, old) in running(before) {
        let server = world.server(world.find(port)?)?;
        if !server.is_running() || world.work_status(server).loading.is_some() {
            return Some(format!("{port} does not answer again."));
        }
        if lacks_copy(&server.node) && !lacks_copy(old) {
            return Some(format!("the replica {port} gets no copy of its master's data."));
        }
        if server.node.health() != Health::Ok && old.health() == Health::Ok {
            return Some(format!("{port} keeps answering CLUSTERDOWN."));
        }
    }
    let masters = |world: &World| running(world).filter(|(_, node)| node.is_master()).count();
    let disagree = masters(world) > masters(before)
        || !world.holds(&Condition::Settled) && before.holds(&Condition::Settled);
    disagree.then(|| "the nodes do not agree on their roles again.".to_owned())
}

fn running(world: &World) -> impl Iterator<Item = (Port, &Node)> {
    let servers = world.servers().filter(|(.., server)| server.is_running());
    servers.map(|(_, port, server)| (port, &server.node))
}
