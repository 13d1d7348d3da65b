//! Why's answer at a node: what clients lost or were refused, joined with the cluster's problem.
//!
//! The record of requests and the state of the nodes are examined separately. Two findings belong
//! together if their causes share a step, so an unrelated fault is never blamed for a refusal.

use hashslot_base::Time;

use crate::command::Explanation;
use crate::evidence::Context;
use crate::finding::{self, Finding, Outlook};
use crate::obstacle::{Explained, membership, ownership, sentinel};
use crate::problem::{
    client_mistake, failover_undone, replies_lost, requests_failed, takeover_unheard, writes_lost,
};
use crate::{Cause, Problem, Severity};

/// The maximum number of events that lost writes in one answer.
const LOSSES_MAX: usize = 3;

/// The findings at one node. If there is none, nothing is wrong.
#[derive(Default)]
pub struct Answer {
    /// What `main` has done to clients.
    pub impact: Vec<Problem>,
    pub main: Option<Finding>,
    /// The node's own problem, if it is not the main one.
    pub other: Option<Finding>,
    /// The rest of what happened to clients.
    pub of_clients: Vec<Finding>,
}

pub fn at(context: Context) -> Answer {
    let Context { cluster, subject, past } = context;
    let mut seen = of_clients(context);
    let own = finding::find(cluster, subject, past).map(|own| refine(own, context));
    let first = seen.iter().position(|found| outranks(found, own.as_ref()));
    let first = first.map(|index| seen.remove(index));
    let mut answer = match first.or_else(|| behind_resync(own.as_ref()?, context)) {
        Some(main) => Answer { main: Some(main), other: own, ..Answer::default() },
        None => Answer { main: own, ..Answer::default() },
    };
    for found in seen {
        answer.add(found, context);
    }
    answer
}

/// Adds what only the history of the run shows. The doctor shares the detectors but not this,
/// because its copy of a real cluster has a made-up history.
fn refine(mut own: Finding, context: Context) -> Finding {
    if let Some(takeover) = takeover_unheard::behind(&own, context) {
        let subject = context.cluster.member(own.problem.subject()).unwrap_or(context.subject);
        let unheard = ownership::unheard_claim(Context { subject, ..context }, &takeover.slots());
        match &mut own.outlook {
            Outlook::Blocked { .. } => {
                own.outlook = unheard.map_or(Outlook::Persists, |found| blocked(found, context));
            }
            Outlook::Chance { obstacle, .. } => *obstacle = unheard.map(|(found, _)| found),
            _ => {}
        }
        own.problem = takeover;
    }
    if let Problem::SlotOpen(open) = &mut own.problem {
        open.find_origin(context);
    }
    if let Some(found) = sentinel::unknown_replicas(&own, context) {
        own.outlook = blocked(found, context);
    }
    membership::refine(own, context)
}

fn blocked((obstacle, causes): Explained, context: Context) -> Outlook {
    Outlook::Blocked { obstacle, causes: Cause::select(&causes, context.past) }
}

impl Answer {
    /// Leaves the first place to a failed command, and drops what its explanation repeats.
    pub fn make_room(&mut self, failed: &Explanation) {
        match self.main.take() {
            Some(main) if main.problem.is_about_requests() => self.of_clients.insert(0, main),
            Some(main) => self.other = Some(main),
            None => {}
        }

        // Two different ways to build one cluster would only confuse.
        let alone = self.other.as_mut().filter(|other| matches!(other.problem, Problem::Alone(_)));
        if let Some(alone) = alone.filter(|_| failed.remedy.is_some()) {
            alone.remedies.clear();
        }
        self.of_clients.retain(|found| match (&found.problem, failed.refusal) {
            (Problem::RequestsFailed(requests), Some(kind)) => !requests.is_single(kind),
            _ => true,
        });
    }

    /// Adds a finding on clients, unless it was over before a present fault began.
    fn add(&mut self, mut found: Finding, context: Context) {
        let Some(main) = &self.main else { return self.of_clients.push(found) };
        // Of several faults that stop a cluster together, each finding may name another one.
        let is_same_outage = [main.severity, found.severity] == [Severity::Outage; 2]
            && matches!(&found.problem, Problem::RequestsFailed(all) if all.has_cluster_down());
        if is_same_outage || steps(&found).any(|step| steps(main).any(|own| own == step)) {
            if last_seen(&main.problem).is_none() {
                return self.impact.push(found.problem);
            }
            found.causes.retain(|cause| !main.causes.contains(cause));
        }
        let began = steps(main).next().and_then(|step| context.past.trace().get(step));
        let is_older = began.zip(last_seen(&found.problem)).is_some_and(|(at, last)| last < at.at);
        if !is_older || matches!(main.outlook, Outlook::Over) || main.severity == Severity::Risk {
            self.of_clients.push(found);
        }
    }
}

/// Explains what the record of requests shows: losses first, then refusals, then mistakes.
fn of_clients(context: Context) -> Vec<Finding> {
    let Context { cluster, past, .. } = context;
    let mut problems: Vec<Problem> = Vec::new();
    problems.extend(writes_lost::in_record(context, LOSSES_MAX).into_iter().map(Problem::from));
    problems.extend(requests_failed::in_record(context).into_iter().map(Problem::from));
    problems.extend(requests_failed::in_counts(context).into_iter().map(Problem::from));
    problems.extend(replies_lost::in_record(context).map(Problem::from));
    problems.extend(client_mistake::in_record(context).into_iter().map(Problem::from));
    let explain = |problem: Problem| {
        let severity = match &problem {
            Problem::WritesLost(_) => Severity::Loss,
            Problem::RequestsFailed(failed) if failed.continues(cluster) => Severity::Outage,
            _ => Severity::Warning,
        };
        finding::explain_incident(problem, severity, cluster, past)
    };
    problems.into_iter().map(explain).collect()
}

/// Whether `found`, a finding on clients, matters more than the node's `own` problem.
fn outranks(found: &Finding, own: Option<&Finding>) -> bool {
    match &found.problem {
        Problem::WritesLost(lost) => own.is_none_or(|own| {
            matches!(own.severity, Severity::Warning | Severity::Risk)
                && steps(own).all(|step| Some(step) <= lost.trigger())
        }),
        _ => {
            found.severity == Severity::Outage
                && own.is_none_or(|own| own.severity == Severity::Risk)
        }
    }
}

/// Explains the undone failover that has led to `own`, if that is a broken replication link.
fn behind_resync(own: &Finding, context: Context) -> Option<Finding> {
    let Problem::ReplicationDown(_) = own.problem else { return None };
    let undone = failover_undone::in_trace(context)?;
    let found = finding::explain_incident(undone, Severity::Loss, context.cluster, context.past);
    steps(&found).eq(steps(own)).then_some(found)
}

/// The trace positions of the steps that caused `found`, oldest first.
fn steps(found: &Finding) -> impl Iterator<Item = usize> {
    let steps = found.causes.iter().filter(|cause| matches!(cause, Cause::Step(_)));
    steps.map(|step| step.position())
}

/// The time at which a client last saw `problem`; `None` if the record has no such time.
fn last_seen(problem: &Problem) -> Option<Time> {
    match problem {
        Problem::WritesLost(lost) => Some(lost.last_at()),
        Problem::RequestsFailed(failed) => failed.last_at(),
        Problem::RepliesLost(lost) => Some(lost.last_at()),
        _ => None,
    }
}
