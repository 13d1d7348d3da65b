//! The problems of a real cluster, found and explained from its tables alone.
//!
//! This needs no simulated copy, so it also serves for a cluster that is too large, a table that is
//! incomplete, and tables that contradict each other. The repairs are untried.

use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::Port;

use crate::action::NodeAction;
use crate::evidence::{NodeTable, Peer, Roster};
use crate::problem::{Detector, FAULTS, RISKS, SLOT_OUTAGES};
use crate::{Action, Advice, Obstacle, Problem, Severity};

/// A problem of a real cluster.
#[derive(Clone, Debug)]
pub struct PasteFinding {
    /// The effect on clients.
    pub severity: Severity,
    /// The problem.
    pub problem: Problem,
    /// The node whose table shows the problem.
    pub observer: Port,
    /// The nodes that the problem is about, the main one first.
    pub nodes: Vec<Port>,
    /// Further nodes with the same problem.
    pub others: Vec<Port>,
    /// The reason why the problem persists, if the tables suggest one.
    pub cause: Option<Obstacle>,
    /// Whether the tables allow no other cause.
    pub is_cause_certain: bool,
    /// The repair; empty if there is none.
    pub actions: Vec<Action>,
    /// Manual steps or prevention.
    pub advice: Option<Advice>,
}

/// The problem-specific fields of a [`PasteFinding`]: cause, repair, advice and nodes.
#[derive(Default)]
pub(crate) struct Assessment {
    /// The node whose table shows the problem; `None` stands for `Problem::subject`.
    pub observer: Option<Port>,
    /// The nodes that the problem is about; `None` stands for `Problem::nodes`.
    pub nodes: Option<Vec<Port>>,
    pub others: Vec<Port>,
    pub cause: Option<Obstacle>,
    pub is_cause_certain: bool,
    pub actions: Vec<Action>,
    pub advice: Option<Advice>,
}

/// Runs the detectors on pasted node tables. `tables` are the individual tables that `roster`
/// merges. Causes precede their consequences, and risks come last. Duplicates are not removed.
pub fn findings(roster: &Roster, tables: impl Iterator<Item = NodeTable>) -> Vec<PasteFinding> {
    let outages = SLOT_OUTAGES.iter().map(|&detector| (detector, Severity::Outage));
    let faults: Vec<(Detector, Severity)> = outages.chain(FAULTS.iter().copied()).collect();
    let in_table = |(detector, severity), table: &NodeTable| match detector {
        Detector::Table(find) => find(table).map(|found| assess(found, severity, table, roster)),
        Detector::Merged(_) | Detector::World(_) | Detector::Paste(_) => None,
    };
    let in_roster = |(detector, severity)| -> Vec<PasteFinding> {
        let problems = match detector {
            Detector::Merged(find) => find(&roster.table),
            Detector::Paste(find) => find(roster),
            Detector::World(_) | Detector::Table(_) => Vec::new(),
        };
        problems.into_iter().map(|found| PasteFinding::new(found, severity, roster)).collect()
    };
    let mut by_detector: Vec<Vec<PasteFinding>> = faults.iter().copied().map(in_roster).collect();
    // The tables of a large cluster do not all fit in memory, so each is read once.
    for table in tables {
        for (found, &row) in by_detector.iter_mut().zip(&faults) {
            found.extend(in_table(row, &table));
        }
    }
    let risks = |&row| in_roster(row).into_iter().chain(in_table(row, &roster.table));
    by_detector.into_iter().flatten().chain(RISKS.iter().flat_map(risks)).collect()
}

impl PasteFinding {
    /// Derives the cause, repair and advice for `problem` from the merged node tables.
    pub fn new(problem: Problem, severity: Severity, roster: &Roster) -> PasteFinding {
        assess(problem, severity, &roster.table, roster)
    }
}

fn assess(
    problem: Problem,
    severity: Severity,
    table: &NodeTable,
    roster: &Roster,
) -> PasteFinding {
    let Assessment { observer, nodes, others, cause, is_cause_certain, actions, advice } =
        problem.rules().assess(table, roster);
    let observer = observer.unwrap_or_else(|| problem.subject());
    let nodes = nodes.unwrap_or_else(|| problem.nodes());
    PasteFinding {
        severity,
        problem,
        observer,
        nodes,
        others,
        cause,
        is_cause_certain,
        actions,
        advice,
    }
}

impl Assessment {
    pub fn new(cause: Obstacle, actions: Vec<Action>) -> Assessment {
        Assessment { cause: Some(cause), actions, ..Assessment::default() }
    }

    pub fn with_advice(self, advice: Advice) -> Assessment {
        Assessment { advice: Some(advice), ..self }
    }

    /// Explains why `node` does not reach the running node `peer`: it has moved, or the network is
    /// cut.
    pub fn of_separation(roster: &Roster, node: Port, peer: Port) -> Assessment {
        let Some(old) = roster.node(peer).former_addr else {
            return Assessment::new(Obstacle::Cut { node, peer }, vec![Action::Heal]);
        };
        let moved = roster.nodes.iter().filter(|other| other.former_addr.is_some());
        let peers: Vec<Peer> =
            moved.map(|other| other.peer).filter(|other| other.port != node).collect();
        let (old, address) = (endpoint_of(old), endpoint_of(roster.node(peer).peer.addr));
        let cause = Obstacle::OldAddress { node, peer, old, address };
        Assessment::new(cause, vec![NodeAction::Locate(peers).on(node)])
    }
}
