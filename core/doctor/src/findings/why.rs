//! The findings of Why on the copy.
//!
//! Their causes in the trace are dropped: these are the copy's steps, not what really happened.

use hashslot_diagnosis::{self as diagnosis, ClusterFinding, Outlook, Remedy, overview};
use hashslot_message::Sentence;
use hashslot_sim::step::Port;

use super::{Draft, Plan, nodes_in, plans, tables};
use crate::case::{Case, port_in_copy};
use crate::copy::snapshot::{is_flagged, slot_set};
use crate::report::Severity;

/// The most problems for which trials are run.
const TRIED_MAX: usize = 4;

/// The problems that tables show. Others, such as the wait after a restart, come from the steps.
const SHOWN_BY_TABLES: [&str; 15] = [
    "problem-absent",
    "problem-disowned",
    "problem-estranged",
    "problem-master-ended",
    "problem-master-new-id",
    "problem-master-silent",
    "problem-master-unreachable",
    "problem-minority",
    "problem-old-id",
    "problem-own-master",
    "problem-peer-unreachable",
    "problem-port-closed",
    "problem-slot-open",
    "problem-superseded",
    "problem-unassigned",
];

pub fn drafts(case: &Case) -> Vec<Draft> {
    let (layout, Some(copy)) = (&case.layout, case.diagnosable_copy()) else { return Vec::new() };
    // Why would give all slots to one node of a cluster that has not been created.
    if layout.shape.nodes.iter().all(|node| node.slots.is_empty()) {
        return Vec::new();
    }
    let migrating = layout.select(|row| !row.open_slots.is_empty());
    let observers: Vec<_> =
        layout.observers.iter().chain(&migrating).filter_map(|&node| port_in_copy(node)).collect();
    let found = overview(&copy.session, &observers, TRIED_MAX);
    let mut drafts: Vec<Draft> = found.into_iter().filter_map(|it| draft(case, it)).collect();
    // The remedy of a lesser problem would also end the outage, and perhaps in another way.
    if drafts.iter().any(|draft| draft.severity == Severity::Outage) {
        drafts.retain(|draft| draft.severity == Severity::Outage);
    }
    drafts
}

fn draft(case: &Case, found: ClusterFinding) -> Option<Draft> {
    let (layout, finding) = (&case.layout, found.finding);
    let index = |port: &Port| layout.index_at(port.number().into());
    let (subject, key) = (index(&found.subject)?, finding.problem.key.clone());
    let nodes: Vec<usize> = found.nodes.iter().filter_map(index).collect();
    let main = *nodes.first()?;
    // The copy has no two entries with one address: there, the old one could be started again.
    if !SHOWN_BY_TABLES.contains(&key.as_str()) || tables::has_lost_its_address(layout, main) {
        return None;
    }
    // The copy has stopped a node of which the text shows only a closed link.
    if !layout.members[main].is_up() && !is_flagged(layout.row(main)) {
        return None;
    }
    let severity = match finding.severity {
        diagnosis::compat::Severity::Outage if key != "problem-absent" => Severity::Outage,
        _ => Severity::Warning,
    };
    let mut draft = Draft {
        plan: choose(case, &finding.remedies),
        cause: match &finding.outlook {
            Outlook::Persists(obstacle) => obstacle.as_ref().map(|it| it.reason.clone()),
            outlook @ Outlook::Heals(_) => outlook.sentence(),
            _ => None,
        },
        advice: finding.advice,
        ..Draft::new(severity, finding.problem, subject, nodes)
    };
    let slots_of = |node: usize| slot_set(&layout.row(node).slots);
    match key.as_str() {
        "problem-absent" => return Some(Draft { plan: draft.plan, ..tables::absent(case, main) }),
        "problem-old-id" => draft.others = tables::other_old_ids(layout, main),
        "problem-slot-open" => return tables::open_slot(case),
        "problem-unassigned" => draft.slots = layout.view_of(subject).unassigned(),
        "problem-superseded" => draft.slots = slots_of(subject).common_with(&slots_of(main)),
        "problem-disowned" => {
            let believed = layout.view_of(subject).row(layout.row(main).id)?;
            draft.slots = slot_set(&believed.slots).without(&slots_of(main));
        }
        key if key.starts_with("problem-master-") => draft.slots = slots_of(main),
        _ => {}
    }
    Some(draft)
}

/// The copy lacks the real keys, so Why does not see that a master without files would empty its
/// replicas. A failover is safer, unless the masters keep their data or the replica has none.
fn choose(case: &Case, remedies: &[Remedy]) -> Option<Plan> {
    let snapshot = &case.layout.snapshot;
    let has_aof = snapshot.directive("appendonly") == Some("yes")
        || snapshot
            .paste
            .infos
            .iter()
            .any(|info| info.fields.get("aof_enabled").is_some_and(|field| field.value == "1"));
    let is_safe_failover = |action: &Sentence| {
        let has_data = |&node: &usize| !snapshot.was_never_linked(case.layout.row(node).id);
        ["action-force", "action-takeover"].contains(&action.key.as_str())
            && nodes_in(case, action, "node").iter().all(has_data)
    };
    let failover = remedies.iter().find(|it| !has_aof && it.actions.iter().any(is_safe_failover));
    let remedy = failover.or(remedies.first()).filter(|remedy| remedy.is_tried)?;
    let only_waits = remedy.steps.iter().all(|step| step.starts_with("$ run "));
    // Why's steps for an open slot depend on where the keys are. `open_slots` has a repair for any.
    let ends_move =
        |action: &Sentence| ["action-close-slot", "action-finish-move"].contains(&&*action.key);
    if only_waits || remedy.actions.iter().any(ends_move) {
        return None;
    }
    let is_stated = |action: &&Sentence| match action.key.as_str() {
        // Without a failover, whether a replica takes over meanwhile depends on the copy's timing.
        "remedy-promotes" => failover.is_some(),
        // This counts sample keys.
        "remedy-no-wait" => false,
        _ => true,
    };
    let plan = Plan {
        actions: remedy.actions.iter().filter(is_stated).cloned().collect(),
        steps: remedy.steps.clone(),
        is_tried: true,
        migrations: Vec::new(),
    };
    plans::with_fix(case, plan)
}
