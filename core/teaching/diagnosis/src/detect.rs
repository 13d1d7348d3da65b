//! Runs the problem detectors on a simulated cluster, and picks the problem to report at a node.
//!
//! Detectors compare a node's slot table with the true state of the slot owners, so they find an
//! outage before any node has noticed it.

use hashslot_base::NodeId;
use hashslot_sim::World;
use hashslot_sim::step::Port;

use crate::evidence::past::Past;
use crate::evidence::world::{Absence, Cluster, Member};
use crate::evidence::{Context, Observation};
use crate::problem::{
    Detector, FAULTS, INCIDENTS, MasterLost, RISKS, SLOT_OUTAGES, absent, estranged,
    handshake_failed, master_lost, monitored_master_down, refusal, rival_masters, slot_open,
    slots_unassigned,
};
use crate::{Problem, Severity, Wording};

/// A detected problem, with the detector and the node needed to check for it again after a repair.
#[derive(Clone, Debug)]
pub struct Detected {
    pub problem: Problem,
    pub severity: Severity,
    /// The node from which the problem was seen.
    pub observer: Port,
    search: Search,
}

/// The detectors that found a problem. Running them again shows whether the problem is gone.
#[derive(Clone, Copy, Debug)]
enum Search {
    /// All of [`SLOT_OUTAGES`], since one outage often turns into another.
    SlotOutage,
    One(Detector),
}

const ABSENT: Search = Search::One(Detector::World(absent::in_world));

/// Finds the most severe present fault that affects the node `asked`.
pub fn fault(cluster: &Cluster, asked: Member, past: &Past) -> Option<Detected> {
    let seen = Observation::new(cluster, asked);
    let one = |detector, severity| Search::One(Detector::World(detector)).run(&seen, severity);
    if let Some(found) = one(refusal::in_world, Severity::Outage).filter(|_| !asked.is_stopped()) {
        return Some(found);
    }
    if !asked.is_running() {
        let outage =
            |other| Search::SlotOutage.run(&Observation::new(cluster, other), Severity::Outage);
        return cluster.running().find_map(outage).or_else(|| ABSENT.run(&seen, Severity::Outage));
    }
    if let Some(problem) = rival_masters::in_trace(Context { cluster, subject: asked, past }) {
        return Some(Detected { problem, ..one(rival_masters::in_world, Severity::Outage)? });
    }
    let handshake = |severity| {
        let problem = handshake_failed::in_trace(Context { cluster, subject: asked, past })?;
        Some(Detected { problem, severity, observer: asked.port, search: ABSENT })
    };
    let Some(outage) = Search::SlotOutage.run(&seen, Severity::Outage) else {
        return run_all(FAULTS, &seen).next().or_else(|| handshake(Severity::Warning));
    };
    let underlying = match &outage.problem {
        Problem::Alone(_) | Problem::SlotsUnassigned(_) => handshake(Severity::Outage),
        // A `noaddr` master is never flagged as failing, so report the lost address instead.
        Problem::MasterLost(lost)
            if lost.master.absence == Absence::Unreachable && !asked.is_cluster_down() =>
        {
            one(estranged::in_world, Severity::Warning)
        }
        _ => None,
    };
    underlying.or(Some(outage))
}

/// Finds every present fault that affects the node `asked`, and the members that are not running.
/// One fault can be found several times.
pub fn all_faults(cluster: &Cluster, asked: Member, past: &Past) -> Vec<Detected> {
    let seen = Observation::new(cluster, asked);
    let mut all = Vec::from_iter(fault(cluster, asked, past));
    if asked.is_running() && !asked.node().is_standalone() {
        let lost = master_lost::by_urgency(&seen).into_iter();
        let lost = lost.map(|master| MasterLost { node: asked.port, master }.into());
        all.extend(lost.chain(slots_unassigned::gaps_in(seen.table())).map(|problem| Detected {
            problem,
            severity: Severity::Outage,
            observer: asked.port,
            search: Search::SlotOutage,
        }));
        all.extend(run_all(FAULTS, &seen));
    }
    let absent = |member| ABSENT.run(&Observation::new(cluster, member), Severity::Outage);
    all.extend(cluster.members().filter_map(absent));
    all
}

/// Finds a past event, such as a failover with data loss, that explains the state of `asked`, or of
/// the monitored master if `asked` is a Sentinel.
pub fn incident(cluster: &Cluster, asked: Member, past: &Past) -> Option<(Problem, Severity)> {
    let monitored = asked.node().monitored_masters().first().map(|group| NodeId::at(group.addr));
    let subject = monitored.and_then(|id| cluster.current(id)).unwrap_or(asked);
    let context = Context { cluster, subject, past };
    INCIDENTS.iter().find_map(|(detector, severity)| Some((detector(context)?, *severity)))
}

/// Finds an open slot at the master of the replica `asked`.
pub fn move_at_master(cluster: &Cluster, asked: Member) -> Option<Detected> {
    let search = Search::One(Detector::World(slot_open::at_master));
    search.run(&Observation::new(cluster, asked), Severity::Warning)
}

/// Finds a weakness of the topology that `asked` sees.
pub fn risk(cluster: &Cluster, asked: Member) -> Option<Detected> {
    run_all(RISKS, &Observation::new(cluster, asked)).next()
}

/// Finds unserved slots in the node table of the running `member`; for a Sentinel, a monitored
/// master that is down.
pub fn own_outage(cluster: &Cluster, member: Member) -> Option<Problem> {
    if member.node().is_standalone() {
        return monitored_master_down::at_sentinel(cluster, member);
    }
    let seen = Observation::new(cluster, member);
    SLOT_OUTAGES.iter().find_map(|detector| run(*detector, &seen))
}

/// Finds an outage at `observer`, or at a master to which it redirects. For a standalone server,
/// asks the Sentinels that monitor it.
pub fn outage_seen_from(cluster: &Cluster, observer: Member) -> Option<Problem> {
    let at = |member| own_outage(cluster, member);
    let node = observer.node();
    if node.is_standalone() && !node.is_sentinel() {
        return cluster.running().filter(|sentinel| sentinel.knows(observer)).find_map(at);
    }
    let masters = observer.owners().filter_map(|owner| cluster.current(owner.id));
    at(observer).or_else(|| masters.filter(|master| master.is_cluster_down()).find_map(at))
}

fn run(detector: Detector, seen: &Observation) -> Option<Problem> {
    match detector {
        Detector::Table(find) => find(seen.table()),
        Detector::Merged(find) => find(seen.table())
            .into_iter()
            .min_by_key(|found| found.rules().precedence(seen.cluster)),
        Detector::World(find) => find(seen),
        Detector::Paste(_) => None,
    }
}

fn run_all(
    detectors: &[(Detector, Severity)],
    seen: &Observation,
) -> impl Iterator<Item = Detected> {
    detectors.iter().filter_map(|&(detector, severity)| Search::One(detector).run(seen, severity))
}

impl Search {
    fn run(self, seen: &Observation, severity: Severity) -> Option<Detected> {
        let problem = match self {
            Search::SlotOutage => outage_seen_from(seen.cluster, seen.observer),
            Search::One(detector) => run(detector, seen),
        }?;
        Some(Detected { problem, severity, observer: seen.observer.port, search: self })
    }
}

impl Detected {
    /// Whether the problem is an outage that [`own_outage`] finds.
    pub fn is_slot_outage(&self) -> bool {
        matches!(self.search, Search::SlotOutage)
    }

    /// Whether the problem is gone in `world`.
    pub fn is_solved_in(&self, world: &World) -> bool {
        Cluster::around(world, self.observer).is_some_and(|cluster| self.is_solved(&cluster))
    }

    /// Whether the problem is gone in `world`, and no running member has an outage.
    pub fn is_repaired_in(&self, world: &World) -> bool {
        let Some(cluster) = Cluster::around(world, self.observer) else { return false };
        // A new cluster has no slots yet, so after a repaired handshake that is no outage.
        let is_new = matches!(self.problem, Problem::HandshakeFailed(_))
            && cluster.members().all(|member| member.node().own_slots().is_empty());
        self.is_solved(&cluster)
            && (is_new || cluster.running().all(|member| own_outage(&cluster, member).is_none()))
    }

    /// Runs the same detectors on `world`, a later state, and returns their problem if it is a new
    /// one.
    pub fn successor_in(&self, world: &World) -> Option<Problem> {
        let cluster = Cluster::around(world, self.observer)?;
        let found = self.search_again(&cluster, cluster.member(self.observer)?)?;
        // Two problems with the same description count as the same problem.
        let [before, after] = [&self.problem, &found].map(|both| both.sentence(Wording::World));
        (before.message() != after.message()).then_some(found)
    }

    fn is_solved(&self, cluster: &Cluster) -> bool {
        if let Problem::HandshakeFailed(handshake) = &self.problem {
            return handshake.is_complete(cluster);
        }
        let observer = cluster.member(self.observer).filter(|observer| observer.is_running());
        observer.is_some_and(|observer| self.search_again(cluster, observer).is_none())
    }

    fn search_again(&self, cluster: &Cluster, observer: Member) -> Option<Problem> {
        Some(self.search.run(&Observation::new(cluster, observer), self.severity)?.problem)
    }
}
