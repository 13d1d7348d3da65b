//! The candidates for the solution of an incident, written with the tools of an operator.

use hashslot_diagnosis as diagnosis;
use hashslot_lesson::format::incident_refusal;
use hashslot_sim::actor::Process;
use hashslot_sim::condition::Condition;
use hashslot_sim::step::{Line, Port, Step};
use hashslot_sim::{Session, World};
use hashslot_view as view;

use super::changes::{master_of, running};

/// The wait that replaces `$ run until`, which an operator does not have.
const WAIT: &str = "$ run 20s";
/// The number of nodes whose remedies are tried.
const NODES_ASKED: usize = 6;

/// The ports of the nodes without a process.
pub fn stopped(world: &World) -> Vec<Port> {
    let ended = world.servers().filter(|(.., it)| matches!(it.process, Process::Ended));
    ended.map(|(_, port, _)| port).collect()
}

/// Returns lists of lines that may repair what `faults` have done, if the nodes `gone` stay away.
pub fn candidates(session: &Session, faults: &[Step], gone: &[Port]) -> Vec<Vec<String>> {
    let world = session.world();
    let mut all = vec![undo(world, faults, gone)];
    for node in running(world).into_iter().take(NODES_ASKED) {
        let finding = diagnosis::diagnose(session, node).and_then(|it| it.finding);
        for remedy in finding.into_iter().flat_map(|it| it.remedies) {
            let lines = remedy.steps.iter().flat_map(|line| for_operator(line, world)).collect();
            if !all.contains(&lines) {
                all.push(lines);
            }
        }
    }
    all.push([undo(world, faults, gone), takeovers(world, gone)].concat());
    all.push(new_replicas(world));
    all.extend(cover_slots(world).map(|line| vec![line]));
    let is_allowed =
        |line: &String| Line::parse(line).is_ok_and(|it| incident_refusal(&it).is_none());
    all.retain(|lines| !lines.is_empty() && lines.iter().all(is_allowed));
    for lines in all.iter_mut().filter(|lines| lines.last().is_some_and(|last| last != WAIT)) {
        lines.push(WAIT.to_owned());
    }
    all
}

fn for_operator(line: &str, world: &World) -> Vec<String> {
    match Step::parse(line) {
        Ok(Step::RunUntil { .. }) => vec![WAIT.to_owned()],
        Ok(Step::Heal(None) | Step::Undrop) => heals(world),
        _ => vec![line.to_owned()],
    }
}

fn heals(world: &World) -> Vec<String> {
    let heal =
        |it: view::Fault| format!("$ heal {} <-> {}", it.from.min(it.to), it.from.max(it.to));
    let mut lines: Vec<String> = view::stage(world).faults.into_iter().map(heal).collect();
    lines.sort();
    lines.dedup();
    lines
}

/// The lines that end each fault.
fn undo(world: &World, faults: &[Step], gone: &[Port]) -> Vec<String> {
    let inverse = |step: &Step| {
        let line = step.to_string();
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["$", "pause", node] => Some(format!("$ resume {node}")),
            ["$", "close", node, ..] => Some(format!("$ open {node}")),
            ["$", "disk", node, "full"] => Some(format!("$ disk {node} free")),
            _ => None,
        }
    };
    let restarts = stopped(world).into_iter().filter(|node| !gone.contains(node));
    let mut lines = heals(world);
    lines.extend(faults.iter().filter_map(inverse));
    lines.extend(restarts.map(|node| format!("$ restart {node}")));
    lines
}

/// The lines that give a new replica to each master without one.
fn new_replicas(world: &World) -> Vec<String> {
    let nodes = running(world);
    let mut owners: Vec<u16> = view::stage(world).ring.iter().filter_map(|it| it.owner).collect();
    owners.sort_unstable();
    owners.dedup();
    let is_alone = |&master: &Port| {
        world.holds(&Condition::IsMaster(master))
            && nodes.iter().all(|&node| master_of(world, node) != Some(master))
    };
    let free = world.servers().map(|(_, port, _)| port.number() + 1).max().unwrap_or_default()..;
    let add = |(master, new): (Port, u16)| {
        let address = world.addr_of(master)?;
        Some([
            format!("$ add node {new}"),
            format!("{new}> CLUSTER MEET {} {}", address.ip, address.port),
            "$ run 5s".to_owned(),
            format!("{new}> CLUSTER REPLICATE <id {master}>"),
        ])
    };
    owners
        .into_iter()
        .filter_map(Port::new)
        .filter(is_alone)
        .zip(free)
        .filter_map(add)
        .flatten()
        .collect()
}

/// The lines that promote one replica of each master that is gone.
fn takeovers(world: &World, gone: &[Port]) -> Vec<String> {
    let takeover = |&master: &Port| {
        let mut left = world.servers().map(|(_, port, _)| port).filter(|it| !gone.contains(it));
        let replica = left.find(|&node| master_of(world, node) == Some(master))?;
        Some(["$ run 5s".to_owned(), format!("{replica}> CLUSTER FAILOVER TAKEOVER")])
    };
    gone.iter().filter_map(takeover).flatten().collect()
}

/// The line that gives all slots to masters that answer, without the lost keys.
fn cover_slots(world: &World) -> Option<String> {
    let address = world.addr_of(*running(world).first()?)?;
    Some(format!(
        "$ yes yes | redis-cli --cluster fix {}:{} --cluster-fix-with-unreachable-masters",
        address.ip, address.port
    ))
}
