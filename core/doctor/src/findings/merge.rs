//! One list from the findings of tables and those of logs, INFO, settings and errors.
//!
//! A table shows the present state of the whole cluster, so its finding stays. A symptom of the
//! same problem adds its lines, and its cause if the table leaves that open.

use hashslot_message::English;

use super::evidence;
use crate::report::{Certainty, Finding, Severity};
use crate::symptoms::{SymptomCause, SymptomFinding, SymptomKind};

const LOST_MASTER: &[&str] = &[
    "problem-minority",
    "problem-master-ended",
    "problem-master-new-id",
    "problem-master-silent",
    "problem-master-unreachable",
];
const LOST_NODE: &[&str] = &[
    "problem-absent",
    "problem-estranged",
    "problem-own-master",
    "problem-peer-unreachable",
    "problem-port-closed",
];
const NEW_ID: &[&str] = &["problem-master-new-id", "problem-old-id"];
const OWNERSHIP: &[&str] =
    &["problem-alone", "problem-disowned", "problem-superseded", "problem-unassigned"];

/// The symptoms that say the same as a finding of tables, or follow from it.
const SAME_PROBLEM: [(SymptomKind, &[&[&str]]); 14] = [
    (SymptomKind::Alone, &[NEW_ID, &["problem-alone", "problem-separate"]]),
    (SymptomKind::Disagreement, &[OWNERSHIP, LOST_MASTER, &["problem-slot-open"]]),
    (SymptomKind::HandshakeFailed, &[&["problem-handshake"], LOST_MASTER, LOST_NODE]),
    (SymptomKind::LinkTimeouts, &[LOST_MASTER, LOST_NODE]),
    (SymptomKind::MarkedFailed, &[LOST_MASTER, LOST_NODE, NEW_ID]),
    (SymptomKind::MigrateFailed, &[&["problem-slot-open"]]),
    (SymptomKind::NotReplaced, &[LOST_MASTER]),
    (SymptomKind::OldId, &[NEW_ID, LOST_MASTER]),
    (SymptomKind::OwnMaster, &[&["problem-own-master", "problem-minority"]]),
    (
        SymptomKind::ReplicationDown,
        &[LOST_MASTER, &["problem-estranged", "problem-peer-unreachable"]],
    ),
    (SymptomKind::SlotOpen, &[&["problem-slot-open"]]),
    (SymptomKind::SlotsFailed, &[LOST_MASTER]),
    (SymptomKind::Unassigned, &[OWNERSHIP, LOST_MASTER]),
    (SymptomKind::ClusterDown, &[LOST_MASTER, OWNERSHIP, NEW_ID, &["problem-peer-unreachable"]]),
];

/// The causes that a table leaves open, and the symptom that can settle each. A replica's log does
/// not settle others: without a majority, its data becomes too old as well.
const SETTLED_BY: [(&str, SymptomKind); 4] = [
    ("obstacle-never-linked", SymptomKind::NotReplaced),
    ("obstacle-no-election", SymptomKind::NotReplaced),
    ("obstacle-slot-open", SymptomKind::MigrateFailed),
    ("outlook-heals", SymptomKind::NotReplaced),
];

/// Returns all findings, the worst first. Among equals, those of tables come first.
pub fn merge(mut findings: Vec<Finding>, symptoms: Vec<SymptomFinding>) -> Vec<Finding> {
    let count = findings.len();
    for symptom in symptoms {
        match findings[..count].iter_mut().find(|finding| is_same_problem(finding, &symptom)) {
            Some(finding) => absorb(finding, symptom.kind, symptom.finding.render(&English)),
            None => findings.push(symptom.finding.render(&English)),
        }
    }
    findings.sort_by_key(|finding| finding.severity);
    findings
}

/// Whether a symptom is only the trace of a restart or a failover that went as it should.
pub fn is_routine(symptom: &SymptomFinding) -> bool {
    (symptom.is_over || symptom.kind == SymptomKind::Failover)
        && symptom.finding.severity == Severity::Warning
        && matches!(
            symptom.cause,
            None | Some(SymptomCause::FailoverPause | SymptomCause::MasterRefuses)
        )
}

fn is_same_problem(finding: &Finding, symptom: &SymptomFinding) -> bool {
    let certainty = symptom.finding.cause.as_ref().map(|cause| cause.certainty);
    // A master that refuses its replica is a problem of its own.
    let is_refusal =
        symptom.kind == SymptomKind::ReplicationDown && certainty == Some(Certainty::Certain);
    if is_refusal || symptom.is_over {
        return false;
    }
    let related = SAME_PROBLEM.iter().filter(|(kind, _)| *kind == symptom.kind);
    related.flat_map(|(_, groups)| *groups).any(|kinds| kinds.contains(&&*finding.problem.kind))
}

fn absorb(finding: &mut Finding, kind: SymptomKind, symptom: Finding) {
    let settles = finding.cause.as_ref().zip(symptom.cause.as_ref()).is_some_and(|(own, new)| {
        SETTLED_BY.contains(&(&own.statement.kind, kind)) && new.certainty <= own.certainty
    });
    let (own, new) = (std::mem::take(&mut finding.evidence), symptom.evidence);
    let proof = new.iter().rev().take(if settles { 2 } else { 0 });
    finding.evidence = evidence::distinct(proof.chain(&own).chain(new.last()));
    if settles {
        finding.cause = symptom.cause;
        finding.question = symptom.question;
        finding.advice = symptom.advice.or(finding.advice.take());
    }
}
