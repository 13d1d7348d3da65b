//! Merges the findings from node tables with the symptoms in logs, INFO, settings and errors.
//!
//! A table shows the present state of the whole cluster, so its finding stays. A symptom of the
//! same problem adds its lines, and its cause if the table leaves that open. `symptoms::weigh`
//! decides both.

use hashslot_diagnosis::Problem;
use hashslot_diagnosis::sorting::Arrange;
use hashslot_message::message;

use super::{Cause, quotes};
use crate::report::{Certainty, Finding, Text};
use crate::symptoms::SymptomFinding;

/// A finding from node tables, with the typed data needed to merge it with findings from logs,
/// INFO, settings and errors.
pub struct TableFinding {
    pub finding: Finding<Text>,
    problem: Problem,
    /// The cause that the tables suggest, until a symptom has settled it.
    open_cause: Option<Cause>,
}

impl TableFinding {
    pub(super) fn new(
        problem: Problem,
        cause: Option<&Cause>,
        finding: Finding<Text>,
    ) -> TableFinding {
        TableFinding { finding, problem, open_cause: cause.cloned() }
    }

    fn absorb(&mut self, symptom: SymptomFinding) {
        let settles = match (&self.open_cause, &self.finding.cause) {
            (Some(Cause::Obstacle(obstacle)), Some(own)) => {
                symptom.settles(Some(obstacle), own.certainty)
            }
            (Some(Cause::Heals(_)), _) => symptom.settles(None, Certainty::Possible),
            _ => false,
        };
        self.open_cause.take_if(|_| settles && !symptom.is_provisional());
        let is_all_refused =
            symptom.is_cluster_down() && matches!(self.problem, Problem::MasterLost(_));
        let (finding, symptom) = (&mut self.finding, symptom.finding);
        // The table names some slots, but the client may have asked for a key of another.
        if let (true, Text::Messages(problem)) = (is_all_refused, &mut finding.problem.text) {
            let all = message!(
                "All other slots are refused too, because cluster-require-full-coverage is yes."
            );
            problem.extend((!problem.contains(&all)).then_some(all));
        }
        // A client has met the address that the table shows only as a risk.
        if matches!(self.problem, Problem::LoopbackListed(_)) {
            finding.severity = finding.severity.min(symptom.severity);
        }
        let (own, new) = (std::mem::take(&mut finding.evidence), symptom.evidence);
        let proof = new.iter().rev().take(if settles { 2 } else { 0 });
        finding.evidence = quotes::distinct(proof.chain(&own).chain(new.last()));
        if settles {
            (finding.cause, finding.other_causes) = (symptom.cause, symptom.other_causes);
            finding.question = symptom.question;
            finding.advice = symptom.advice.or(finding.advice.take());
        }
    }
}

/// Returns all findings, the worst first. Among equals, those of tables come first.
pub fn merge(
    mut of_tables: Vec<TableFinding>,
    symptoms: Vec<SymptomFinding>,
) -> Vec<Finding<Text>> {
    // The two tables are those of one node at two times.
    if symptoms.iter().any(SymptomFinding::is_forgotten_cluster) {
        of_tables.retain(|found| !matches!(found.problem, Problem::SeparateClusters(_)));
    }

    let mut others = Vec::new();
    for symptom in symptoms {
        match of_tables.iter_mut().find(|found| symptom.follows_from(&found.problem)) {
            Some(found) => found.absorb(symptom),
            None => others.push(symptom.finding),
        }
    }
    let mut findings: Vec<_> =
        of_tables.into_iter().map(|found| found.finding).chain(others).collect();
    findings.arrange_by(|finding| finding.severity);
    findings
}
