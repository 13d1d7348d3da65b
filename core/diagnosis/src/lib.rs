//! Diagnosis: what is wrong at a node, what caused it, why it persists, and what would repair it.
//!
//! A diagnosis reads the session and changes nothing:
//! 1. Detectors find the most severe problem in the present state (`outage`, `warning`,
//!    `sentinel`), or else a past loss in the trace (`history`).
//! 2. `cause` finds the steps that led to it.
//! 3. A copy of the world runs on (`trial`). If the problem persists, `obstacle` names the reason.
//! 4. `remedy` plans repairs from `repair`, plays each on a copy, and keeps those that work. `loss`
//!    counts the keys that a repair would delete.
//!
//! [`diagnose`] does this for the most severe problem of one node, and [`overview`] for all
//! problems of a cluster.

#![warn(missing_docs)]

mod addresses;
mod barrier;
mod cause;
pub mod compat;
mod failover;
mod history;
mod loss;
mod members;
mod migration;
mod obstacle;
mod outage;
mod overview;
mod problem;
mod remedy;
mod repair;
mod sentinel;
mod severity;
pub mod survival;
mod text;
mod trial;
mod versions;
mod warning;
mod work;

use hashslot_base::SimDuration;
use hashslot_message::Sentence;
use hashslot_sim::Session;
use hashslot_sim::step::Port;
use hashslot_view::{self as view, EventDescription, Names, Reason};
use serde::{Deserialize, Serialize};

use cause::Past;
use members::{Cluster, Member};
use problem::{Detected, Problem};
use trial::{Budget, Forecast};

pub use overview::{ClusterFinding, overview};

pub use problem::listed;
pub use severity::{Certainty, Severity};
pub use text::timed;
pub use trial::{failure_timeout, longest_wait};

/// The explanation of one node's state at one instant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Diagnosis {
    /// The node's port.
    pub node: u16,
    /// The instant, as the time since the cluster was formed.
    pub elapsed: SimDuration,
    /// The node's role and state.
    pub status: Sentence,
    /// The most severe problem that affects the node; `None` if there is none.
    pub finding: Option<Finding>,
    /// The causal chain of the node's last change, effect first; empty if there was no change.
    pub last_change: Vec<Reason>,
}

/// A problem, with its evidence and remedies.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Finding {
    /// How the problem affects clients.
    pub severity: compat::Severity,
    /// What is wrong. The sentence's key identifies the kind of problem.
    pub problem: Sentence,
    /// The events that caused the problem, back to the user's steps.
    pub causes: Vec<EventDescription>,
    /// What happens if nobody intervenes.
    pub outlook: Outlook,
    /// Why a problem that heals by itself takes longer than it should.
    pub delay: Option<Sentence>,
    /// The repairs, best first. One that deletes data is listed only if all do.
    pub remedies: Vec<Remedy>,
    /// What to do that no step can show, or how to avoid the problem.
    pub advice: Option<Sentence>,
}

/// The course of a problem if nobody intervenes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Outlook {
    /// The problem ends by itself after this time.
    Heals(SimDuration),
    /// The problem persists; the obstacle is `None` if no rule explains why.
    Persists(Option<Obstacle>),
    /// The cluster is too large or too slow to simulate far enough.
    Unknown,
    /// The problem is over, and only its consequences remain.
    Over,
}

/// The reason why a problem does not end by itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Obstacle {
    /// The reason. The sentence's key identifies the kind of obstacle.
    pub reason: Sentence,
    /// The events that caused the obstacle, except those that caused the problem.
    pub causes: Vec<EventDescription>,
}

/// A repair: steps after which every running node serves or redirects every slot.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Remedy {
    /// What the steps do, in order.
    pub actions: Vec<Sentence>,
    /// The steps, as lines of a script. They include the wait until the repair has taken effect.
    pub steps: Vec<String>,
    /// Whether the steps were played on a copy of the world. If the cluster is too large for that,
    /// the remedy only undoes the faults.
    pub is_tried: bool,
    /// The data that the repair deletes, if any.
    pub loss: Option<Sentence>,
}

/// Explains the state of `node` at the session's present; `None` if there is no such node.
///
/// # Examples
///
/// ```
/// # use hashslot_lab::diagnosis::diagnose;
/// # use hashslot_sim::{Error, Session, Setup, step::Port};
/// let mut session = Session::start(Setup { replicas: 0, ..Setup::default() })?;
/// session.execute("$ kill 7001")?;
///
/// let diagnosis = Port::new(7000).and_then(|node| diagnose(&session, node));
/// let finding = diagnosis.and_then(|it| it.finding).expect("a third of the slots is not served");
/// assert_eq!(finding.causes[0].text, "You: $ kill 7001");
/// assert_eq!(finding.remedies[0].steps[0], "$ restart 7001");
/// # Ok::<(), Error>(())
/// ```
pub fn diagnose(session: &Session, node: Port) -> Option<Diagnosis> {
    let cluster = Cluster::around(session.world(), node)?;
    let (asked, names) = (cluster.member(node)?, Names::of(session.world()));
    let past = Past::new(session, &names);
    let finding = match problem::detect(&cluster, asked, &past) {
        Some(detected) => Some(explain(&cluster, &detected, &past, &mut Budget::new())),
        None => history::finding(&cluster, asked, &past),
    };
    let change = view::why_node(session.trace(), asked.actor, session.position());
    let last_change = change.map_or_else(Vec::new, |at| Reason::chain(session, &names, at));
    Some(Diagnosis {
        node: node.number(),
        elapsed: session.world().elapsed(),
        status: work::loading_status(&cluster, asked).unwrap_or_else(|| status(asked, &names)),
        finding,
        last_change,
    })
}

fn explain(cluster: &Cluster, detected: &Detected, past: &Past, budget: &mut Budget) -> Finding {
    let causes = cause::of(cluster, detected, past);
    let forecast = trial::forecast(cluster.world, detected, budget);
    let obstacle = |later| {
        let (reason, mut positions) = obstacle::of(cluster, detected, later, past)?;
        positions.retain(|position| !causes.contains(position));
        Some(Obstacle { reason, causes: past.describe(&positions) })
    };
    let outlook = match &forecast {
        Forecast::Heals(after) => Outlook::Heals(*after),
        Forecast::Persists(later) => Outlook::Persists(obstacle(Some(later))),
        Forecast::Unknown => {
            obstacle(None).map_or(Outlook::Unknown, |found| Outlook::Persists(Some(found)))
        }
    };
    let heals = matches!(outlook, Outlook::Heals(_));
    let delay = heals.then(|| sentinel::delay(cluster, detected, past)).flatten();
    let advice = match (&detected.problem, &outlook) {
        (Problem::Refuses(refusal), _) => refusal.advice(cluster),
        (_, Outlook::Persists(Some(obstacle))) => obstacle::advice(&obstacle.reason),
        (_, Outlook::Heals(_)) => delay.as_ref().and_then(obstacle::advice),
        (_, Outlook::Persists(None) | Outlook::Unknown | Outlook::Over) => None,
    };
    Finding {
        severity: detected.severity.into(),
        problem: detected.sentence(),
        causes: past.describe(&causes),
        remedies: remedy::plan(cluster, detected, &forecast, budget),
        outlook,
        delay,
        advice,
    }
}

fn status(member: Member, names: &Names) -> Sentence {
    let (node, say) = (member.node(), |key| Sentence::new(key).with("node", member.port));
    if let Some(absence) = member.absence() {
        return absence.sentence(member.port);
    }
    match node.master() {
        _ if node.is_sentinel() => say("status-sentinel"),
        _ if member.is_cluster_down() => say("status-clusterdown"),
        Some(master) => say("status-replica").with("peer", names.node(master)),
        None if node.is_standalone() => say("status-standalone"),
        None => say("status-master").with("slots", problem::slot_count(node.own_slots())),
    }
}
