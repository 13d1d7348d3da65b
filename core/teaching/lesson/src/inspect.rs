//! Read-only queries: `$ events`, `$ why`, `$ beliefs`, `$ writes`, `$ invariants`, `$ digest`,
//! `$ nodes.conf`, `$ facts`, `$ log`, `$ survival`.

use hashslot_base::SimDuration;
use hashslot_diagnosis::report::write_lines;
use hashslot_diagnosis::survival::survival;
use hashslot_diagnosis::{diagnose, timed};
use hashslot_node::Opinion;
use hashslot_sim::World;
use hashslot_sim::checker::Auditor;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::session::Session;
use hashslot_sim::step::{Port, Query};
use hashslot_view::{self as view, BeliefOf, Names, ProcessStatus, RoleOnStage};

use crate::transcript::Output;

/// Runs a query and returns its output lines. A failure is a single `(refused)` line.
pub fn inspect(session: &Session, ask: &Query) -> Vec<String> {
    try_inspect(session, ask).unwrap_or_else(|reason| Output::refused(reason).lines)
}

/// Runs a query and returns its output lines, or the reason why it is rejected.
pub(crate) fn try_inspect(session: &Session, ask: &Query) -> Lines {
    match ask {
        Query::Events { node, last } => events(session, *node, *last as usize),
        Query::Why(node) => diagnose(session, *node).map(|found| found.lines()).ok_or(NO_NODE),
        Query::Survival => {
            Ok(survival(session.world())
                .map_or_else(|why| vec![why.english()], |found| found.lines()))
        }
        Query::Beliefs(node) => Ok(beliefs(session, *node)),
        Query::Writes => Ok(write_lines(session.world())),
        Query::Invariants => Ok(invariants(session)),
        Query::Digest => Ok(vec![format!("{:016x}", session.world().digest())]),
        Query::NodesConf(node) => nodes_conf(session, *node),
        Query::Facts(node) => facts(session, *node),
        Query::Log(node) => log(session, *node),
    }
}

/// Output lines, or the reason why the query was rejected.
type Lines = Result<Vec<String>, &'static str>;

const NO_NODE: &str = "there is no such node";

/// Formats events as timestamped lines.
fn event_lines<'a>(world: &World, events: impl Iterator<Item = &'a Event>) -> Vec<String> {
    let names = Names::of(world);
    let line = |event: &Event| {
        timed(event.at.since(world.origin()), &view::sentence_of(event, &names).english())
    };
    events.map(line).collect()
}

fn events(session: &Session, node: Option<Port>, last: usize) -> Lines {
    let (world, trace) = (session.world(), session.trace());
    let until = trace.at(world.now() + SimDuration::from_micros(1));
    let owner = node.map(|port| world.find(port).ok_or(NO_NODE)).transpose()?;
    let shown = |event: &&Event| {
        view::is_notable(event) && owner.is_none_or(|owner| event.id.owner == owner)
    };
    let past = (trace.start()..until).rev().filter_map(|position| trace.get(position));
    let mut found = event_lines(world, past.filter(shown).take(last));
    found.reverse();
    Ok(found)
}

/// Returns one line per node, with its view of each other node.
fn beliefs(session: &Session, node: Option<Port>) -> Vec<String> {
    let rows = view::beliefs(session.world());
    let wanted = rows.iter().filter(|row| node.is_none_or(|port| port.number() == row.by));
    wanted.map(belief_line).collect()
}

fn belief_line(row: &view::Beliefs) -> String {
    if row.truth == ProcessStatus::Gone {
        return format!("{} is gone, and believes nothing", row.by);
    }
    let thoughts: Vec<String> = row
        .of
        .iter()
        .filter(|belief| belief.port != row.by)
        .map(|BeliefOf { port, opinion, .. }| {
            let judged = match opinion.opinion {
                Opinion::Ok => "ok",
                Opinion::Pfail => "PFAIL",
                Opinion::Fail => "FAIL",
                Opinion::Handshake => "handshake",
                Opinion::Sdown => "SDOWN",
                Opinion::Odown => "ODOWN",
            };
            let role = match opinion.role {
                RoleOnStage::Master => "master".to_owned(),
                RoleOnStage::Replica { of: Some(of) } => format!("replica of {of}"),
                RoleOnStage::Replica { of: None } => "replica".to_owned(),
                RoleOnStage::Sentinel => "Sentinel".to_owned(),
            };
            format!("{port} {judged} ({role}, epoch {})", opinion.config_epoch)
        })
        .collect();
    format!("{} thinks: {}", row.by, thoughts.join("; "))
}

fn invariants(session: &Session) -> Vec<String> {
    let world = session.world();
    let broken = Auditor::default().violations(world, session.trace());
    if broken.is_empty() {
        return vec!["no invariant is broken".to_owned()];
    }
    let lines = broken.iter().map(|one| {
        timed(one.at.since(world.origin()), &format!("Broken: {}: {}", one.name, one.detail))
    });
    lines.collect()
}

fn nodes_conf(session: &Session, node: Port) -> Lines {
    let node = session.world().node(node).ok_or(NO_NODE)?;
    if node.is_standalone() {
        return Err("a server without a cluster has no nodes.conf");
    }
    Ok(node.nodes_conf().text().lines().map(str::to_owned).collect())
}

/// Returns a node's log, as a real server would have written it.
fn log(session: &Session, node: Port) -> Lines {
    let owner = session.world().find(node).ok_or(NO_NODE)?;
    Ok(view::log_of(session.world(), session.trace(), owner, node.number()))
}

/// Returns a node's facts and process lifecycle events, oldest first.
fn facts(session: &Session, node: Port) -> Lines {
    let owner = session.world().find(node).ok_or(NO_NODE)?;
    let is_noticed = |event: &&Event| match &event.kind {
        EventKind::Fact(fact) => !fact.is_logged_only(),
        kind => matches!(kind, EventKind::Life(_)),
    };
    let trace = session.trace();
    let own = trace.from(trace.start()).filter(|event| event.id.owner == owner);
    Ok(event_lines(session.world(), own.filter(is_noticed)))
}
