//! Findings: a problem of a simulated cluster, with its causes, its forecast and its repairs.

use hashslot_base::SimDuration;
use hashslot_sim::Session;
use hashslot_sim::step::Port;
use hashslot_view::Names;

use crate::detect::{self, Detected};
use crate::evidence::Context;
use crate::evidence::old_copies::OldCopies;
use crate::evidence::past::Past;
use crate::evidence::world::{Cluster, Member};
use crate::obstacle::Explained;
use crate::planner::{Remedy, search};
use crate::trial::{self, Budget, Forecast, Later, Race};
use crate::{Advice, Cause, Obstacle, Problem, Severity};

/// A problem of a simulated cluster, with its causes, its forecast and its repairs.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The effect on clients.
    pub severity: Severity,
    /// The problem.
    pub problem: Problem,
    /// The events that led to the problem, back to the user's steps.
    pub causes: Vec<Cause>,
    /// How the problem develops if nobody intervenes.
    pub outlook: Outlook,
    /// The repairs, best first. One that deletes data is listed only if all do.
    pub remedies: Vec<Remedy>,
    /// Manual steps or prevention.
    pub advice: Option<Advice>,
    /// The means to look for a present problem in another world; `None` for a past one.
    pub(crate) detected: Option<Detected>,
}

/// The course of a problem if nobody intervenes.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Outlook {
    /// The problem ends by itself `after` this time. It would end sooner without `delay`.
    Heals { after: SimDuration, delay: Option<Obstacle> },
    /// The problem persists because of `obstacle`. `causes` are the events behind the obstacle,
    /// except those already in `Finding::causes`.
    Blocked { obstacle: Obstacle, causes: Vec<Cause> },
    /// The problem persists, and no rule explains why.
    Persists,
    /// The problem has ended in `heals` of `runs` runs under different seeds. `heals_here` is its
    /// end under the world's own seed, and `obstacle` is that of a run in which it has persisted.
    Chance { heals: u64, runs: u64, heals_here: bool, obstacle: Option<Obstacle> },
    /// The cluster is too large or too slow to simulate far enough.
    Unknown,
    /// The problem is over, and only its consequences remain.
    Over,
}

/// Explains the most severe problem that affects `node` at the session's present: a fault, or else
/// a past incident, or else a risk. `None` if there is none, or no such node.
pub fn at_node(session: &Session, node: Port) -> Option<Finding> {
    let (cluster, names) = (Cluster::around(session.world(), node)?, Names::of(session.world()));
    find(&cluster, cluster.member(node)?, &Past::new(session, &names))
}

pub(crate) fn find(cluster: &Cluster, asked: Member, past: &Past) -> Option<Finding> {
    let present = |detected| explain(cluster, &detected, past, &mut Budget::new());
    let incident = || {
        let (problem, severity) = detect::incident(cluster, asked, past)?;
        Some(explain_incident(problem, severity, cluster, past))
    };
    detect::fault(cluster, asked, past)
        .map(present)
        .or_else(|| detect::move_at_master(cluster, asked).map(present))
        .or_else(incident)
        .or_else(|| detect::risk(cluster, asked).map(present))
}

/// Finds the causes and the advice of a problem that needs no forecast.
pub(crate) fn explain_incident(
    problem: Problem,
    severity: Severity,
    cluster: &Cluster,
    past: &Past,
) -> Finding {
    Finding {
        severity,
        causes: Cause::select(&causes_of(&problem, cluster, past), past),
        outlook: Outlook::Over,
        remedies: Vec::new(),
        advice: problem.rules().advice(cluster),
        problem,
        detected: None,
    }
}

/// Finds the causes, forecast and repairs of a current problem. The simulations consume `budget`.
pub(crate) fn explain(
    cluster: &Cluster,
    detected: &Detected,
    past: &Past,
    budget: &mut Budget,
) -> Finding {
    let cluster = &cluster.clone().with_old_copies(OldCopies::find(cluster, past));
    let problem = &detected.problem;
    let causes = causes_of(problem, cluster, past);
    let forecast = trial::forecast(cluster.world, detected, budget);
    let blocked = |later| {
        let (obstacle, mut positions) = obstacle_of(detected, cluster, later, past)?;
        positions.retain(|position| !causes.contains(position));
        Some(Outlook::Blocked { obstacle, causes: Cause::select(&positions, past) })
    };
    let outlook = match &forecast {
        Forecast::Heals(after) => {
            let delay = context(problem, cluster, past).and_then(|at| problem.rules().delay(at));
            Outlook::Heals { after: *after, delay: delay.map(|(obstacle, _)| obstacle) }
        }
        Forecast::Persists(later) => blocked(Some(later)).unwrap_or(Outlook::Persists),
        Forecast::Chance(Race { heals, runs, heals_here, unhealed }) => Outlook::Chance {
            heals: *heals,
            runs: *runs,
            heals_here: *heals_here,
            obstacle: obstacle_of(detected, cluster, Some(unhealed), past).map(|(found, _)| found),
        },
        Forecast::Unknown => blocked(None).unwrap_or(Outlook::Unknown),
    };
    let advice = problem.rules().advice(cluster).or_else(|| match &outlook {
        Outlook::Blocked { obstacle, .. } => obstacle.advice(),
        Outlook::Heals { delay, .. } => delay.as_ref()?.advice(),
        Outlook::Chance { .. } | Outlook::Persists | Outlook::Unknown | Outlook::Over => None,
    });
    Finding {
        severity: detected.severity,
        problem: problem.clone(),
        causes: Cause::select(&causes, past),
        remedies: search::remedies(cluster, detected, &forecast, budget),
        outlook,
        advice,
        detected: Some(detected.clone()),
    }
}

fn obstacle_of(
    detected: &Detected,
    cluster: &Cluster,
    later: Option<&Later>,
    past: &Past,
) -> Option<Explained> {
    let problem = &detected.problem;
    let own = context(problem, cluster, past).and_then(|at| problem.rules().obstacle(at, later));
    own.or_else(|| {
        let next = detected.successor_in(&later?.world)?;
        let causes = causes_of(&next, cluster, past);
        Some((Obstacle::NextProblem(Box::new(next)), causes))
    })
}

fn causes_of(problem: &Problem, cluster: &Cluster, past: &Past) -> Vec<usize> {
    context(problem, cluster, past).and_then(|at| problem.rules().causes(at)).unwrap_or_default()
}

fn context<'a>(problem: &Problem, cluster: &'a Cluster, past: &'a Past) -> Option<Context<'a>> {
    Some(Context { cluster, subject: cluster.member(problem.subject())?, past })
}
