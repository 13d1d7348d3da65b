//! The findings of tables of nodes.
//!
//! `why` diagnoses the copy. `tables` reads the same problems directly from the tables, for what
//! the copy does not cover, and `risks` adds the weaknesses of the topology. All three produce
//! drafts, which name nodes by their ports in the copy. `causes`, `repair` and `wording` then
//! restate a draft for the real cluster, and `trial` plays its repair under other servers' rules.

mod causes;
mod draft;
mod evidence;
mod merge;
mod open_slots;
mod plans;
mod repair;
mod risks;
mod shell;
mod tables;
mod trial;
mod why;
mod wording;

use crate::case::Case;
use crate::report::{Finding, Question};
use draft::{Draft, Plan, about, field, nodes_in};

pub use merge::{is_routine, merge};
pub use wording::slot_list;

/// The most findings of one kind. The last one names the nodes of the others.
const SAME_KIND_MAX: usize = 3;

/// Returns the findings, and the questions that belong to none of them.
pub fn find(case: &Case) -> (Vec<Finding>, Vec<Question>) {
    let mut drafts: Vec<Draft> = Vec::new();
    for draft in
        why::drafts(case).into_iter().chain(tables::drafts(case)).chain(risks::drafts(case))
    {
        if let Some(earlier) = drafts.iter_mut().find(|earlier| earlier.covers(&draft)) {
            earlier.complete_with(draft);
            continue;
        }
        let mut same = drafts.iter_mut().filter(|it| it.problem.key == draft.problem.key);
        match same.nth(SAME_KIND_MAX - 1) {
            Some(last) => last.others.extend(draft.nodes.first()),
            None => drafts.push(draft),
        }
    }
    let mut findings: Vec<Finding> = Vec::new();
    for draft in &mut drafts {
        open_slots::explain(case, draft);
        open_slots::keep_marks(case, draft);
    }
    for draft in &drafts {
        let mut finding = finish(case, draft);
        // A repair of Why heals the whole cluster, so several findings can get the same.
        finding.repair.take_if(|new| findings.iter().any(|it| it.repair.as_ref() == Some(new)));
        findings.push(finding);
    }
    (findings, causes::open_questions(case, &drafts))
}

fn finish(case: &Case, draft: &Draft) -> Finding {
    let advice = draft.advice.clone().or_else(|| plans::remainder(case, draft));
    let (cause, question) = causes::judge(case, draft);
    Finding {
        severity: draft.severity,
        problem: wording::problem(case, draft),
        evidence: evidence::of(case, draft),
        lesson: Some(wording::lesson(draft).to_owned()),
        repair: draft.plan.as_ref().and_then(|plan| repair::restate(case, draft, plan)),
        advice: advice.map(|advice| wording::statement(case, &advice)),
        cause,
        question,
    }
}
