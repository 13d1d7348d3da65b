//! The obstacles that held up a failover before the present one did.
//!
//! One obstacle creates the next: while its elections fail, a replica's data gets too old. So the
//! search for the present obstacle is repeated on the world before each later step of the user, and
//! failed elections are read from the trace. If a replica's data is too old, its link is examined
//! on the world before the master failed.

use hashslot_base::SimDuration;
use hashslot_node::{Fact, VoteRefused};
use hashslot_sim::EventKind;

use super::{Explained, Obstacle};
use crate::evidence::Context;
use crate::evidence::past::Past;
use crate::evidence::world::Cluster;
use crate::finding::{Finding, Outlook};
use crate::problem::replication_down;
use crate::sorting::Arrange;
use crate::{Cause, Problem, cause, failure_timeout};

/// The maximum number of past worlds that are replayed.
const SAMPLES_MAX: usize = 8;
/// The time for which a state must last to have mattered.
const LASTS_MIN: SimDuration = SimDuration::from_secs(1);

/// Finds the other obstacles that a blocked failover has had, oldest first, each with the causes
/// that `finding` does not name.
pub fn of(finding: &Finding, cluster: &Cluster, past: &Past) -> Vec<(Obstacle, Vec<Cause>)> {
    let problem = &finding.problem;
    let (Outlook::Blocked { obstacle: present, causes }, Some(since)) =
        (&finding.outlook, finding.causes.iter().map(|cause| cause.position()).max())
    else {
        return Vec::new();
    };
    if !matches!(problem, Problem::MasterLost(_) | Problem::MonitoredMasterDown(_)) {
        return Vec::new();
    }
    let steps = steps_after_a_wait(since, failure_timeout(cluster.world), past).into_iter();
    let mut found: Vec<(usize, Explained)> =
        steps.filter_map(|step| Some((step, before(step, problem, past)?))).collect();
    let explains_votes = |obstacle: &Obstacle| {
        matches!(obstacle, Obstacle::VotesBlocked { .. } | Obstacle::NoMajority { .. })
    };
    if !explains_votes(present) && !found.iter().any(|(_, (past, _))| explains_votes(past)) {
        found.extend(failed_election(problem, cluster, past).filter(|&(end, _)| end > since));
    }
    if let Some((obstacle, mut positions)) = broken_link(problem, present, since, cluster, past) {
        positions.retain(|&at| causes.iter().all(|cause| cause.position() != at));
        found.push((since, (obstacle, positions)));
    }
    found.arrange_by(|&(end, _)| end);
    let mut kinds = vec![std::mem::discriminant(present)];
    let mut earlier = Vec::new();
    for (end, (obstacle, mut positions)) in found {
        if !kinds.contains(&std::mem::discriminant(&obstacle)) {
            kinds.push(std::mem::discriminant(&obstacle));
            let is_named = |at| finding.causes.iter().any(|cause| cause.position() == at);
            positions.retain(|&at| at < end && !is_named(at));
            earlier.push((obstacle, Cause::select(&positions, past)));
        }
    }
    earlier
}

/// The trace positions of the user's last steps that end a lasting state, and that come more than
/// `timeout` after the event at `since`.
fn steps_after_a_wait(since: usize, timeout: SimDuration, past: &Past) -> Vec<usize> {
    let Some(start) = past.trace().get(since).map(|event| event.at) else { return Vec::new() };
    let (mut steps, mut changed) = (Vec::new(), start);
    for position in since + 1..past.session.position() {
        let Some(event) = past.trace().get(position) else { continue };
        if matches!(&event.kind, EventKind::Step(step) if !step.only_waits()) {
            if event.at.since(changed) >= LASTS_MIN && event.at.since(start) > timeout {
                steps.push(position);
            }
            changed = event.at;
        }
    }
    steps.split_off(steps.len().saturating_sub(SAMPLES_MAX))
}

/// The obstacle of `problem` just before the event at `position`.
fn before(position: usize, problem: &Problem, past: &Past) -> Option<Explained> {
    let world = past.world_before(position)?;
    let cluster = Cluster::around(&world, problem.subject())?;
    let subject = cluster.member(problem.subject())?;
    if subject.is_running() {
        return problem.rules().obstacle(Context { cluster: &cluster, subject, past }, None);
    }
    let sentinels = || cluster.members().filter(|member| member.node().is_sentinel());
    (subject.node().is_sentinel() && sentinels().all(|sentinel| sentinel.is_stopped())).then(|| {
        let causes = sentinels().flat_map(|sentinel| cause::of_absence(sentinel, past));
        (Obstacle::NoSentinel, causes.collect())
    })
}

/// The reason why a replica whose data is too old had no link even before its master failed, at
/// the trace position `failure`.
fn broken_link(
    problem: &Problem,
    present: &Obstacle,
    failure: usize,
    cluster: &Cluster,
    past: &Past,
) -> Option<Explained> {
    let port = match (present, problem) {
        (
            Obstacle::LinkLostEarly { peer: port, .. } | Obstacle::DataTooOld { node: port, .. },
            _,
        ) => *port,
        (_, Problem::MasterLost(lost)) => {
            let candidate = cluster.best_replica_of(lost.master.id)?;
            candidate.node().replication().was_never_linked().then_some(candidate.port)?
        }
        _ => return None,
    };
    let world = past.world_before(failure)?;
    let cluster = &Cluster::around(&world, port)?;
    let subject = cluster.member(port).filter(|replica| replica.is_running())?;
    let master = cluster.current(subject.node().master()?).filter(|master| master.is_running())?;
    replication_down::at(cluster, subject)?;
    let past = &past.before(past.trace().get(failure)?.at);
    replication_down::link_obstacle(Context { cluster, subject, past }, master)
}

/// The last election that the best replica of a lost master has lost, with the position of its end.
fn failed_election(
    problem: &Problem,
    cluster: &Cluster,
    past: &Past,
) -> Option<(usize, Explained)> {
    let Problem::MasterLost(lost) = problem else { return None };
    let candidate = cluster.best_replica_of(lost.master.id)?;
    let mut back = past.at(candidate);
    let end = back.own_fact(|fact| matches!(fact, Fact::ElectionExpired { .. }))?;
    let &Fact::ElectionExpired { epoch, have, needed, .. } = past.fact_at(end)? else {
        return None;
    };
    back.position = end;
    // A node without slots refuses every request, so its refusal explains nothing.
    let is_refusal = |&at: &usize| match past.fact_at(at) {
        Some(Fact::VoteRefused { why, .. }) => *why != VoteRefused::NoSlots,
        _ => false,
    };
    let refusal = back.failed_election(epoch).beside.into_iter().find(is_refusal);
    let obstacle = Obstacle::ElectionsFail { node: candidate.port, have, needed };
    // A master ignores the request of a node that it has forgotten.
    let voters = candidate.voters().filter_map(|voter| cluster.current(voter.id));
    let strangers = voters.filter(|voter| voter.is_running() && !voter.knows(candidate));
    let mut causes = past.with_root(refusal);
    causes.extend(strangers.flat_map(|voter| past.command(voter, "forget")));
    Some((end, (obstacle, causes)))
}
